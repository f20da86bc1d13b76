package io.triadmq.client.admin;

import io.triadmq.client.RequestFailedException;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.ClientConnection;
import io.triadmq.protocol.body.ConsumerConnection;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that consumer groups have no members, before a change that would disturb running consumers. A refused lookup fails the check.
 * A broker group that is down is left out if another one shares its catalog. Thread-safe; blocks.
 */
final class MemberGuard {
    private final AdminCalls calls;

    MemberGuard(AdminCalls calls) {
        this.calls = calls;
    }

    /** Returns the consumer groups that have or may have members, each with the reason. The lookups run together. */
    Map<String, RequestFailedException> check(List<String> groups) {
        Map<String, RequestFailedException> refusals = new LinkedHashMap<>();
        Map<String, Set<String>> clients = new HashMap<>();
        var _ = calls.catalog().readEach(brokerName -> {
            calls.callAll(groups.stream()
                    .map(group -> new AdminCalls.Call(
                                    brokerName,
                                    () -> lookup(group),
                                    answer -> clients.computeIfAbsent(group, _ -> new HashSet<>())
                                            .addAll(clientsIn(answer, group)))
                            .onRefusal(refusal -> refusals.put(group, refusal)))
                    .toList());
            return brokerName;
        });
        for (String group : groups) {
            int members = clients.getOrDefault(group, Set.of()).size();
            if (members > 0) {
                refusals.put(
                        group,
                        new RequestFailedException(
                                ResponseCode.ILLEGAL_OPERATION,
                                group + " has " + members + " member(s); stop them first"));
            }
        }
        return refusals;
    }

    private static List<String> clientsIn(Command answer, String group) {
        return connectionsIn(answer, group).stream()
                .flatMap(found -> found.connectionSet().stream())
                .map(ClientConnection::clientId)
                .toList();
    }

    static Command lookup(String group) {
        return Command.request(RequestCode.GET_CONSUMER_CONNECTION_LIST).with("consumerGroup", group);
    }

    /** Empty if the answer to a {@link #lookup} says that no member is connected. Throws for any other error. */
    static Optional<ConsumerConnection> connectionsIn(Command answer, String group) {
        return answer.code() == ResponseCode.CONSUMER_NOT_ONLINE
                ? Optional.empty()
                : Optional.of(BodyCodec.decode(
                        AdminCalls.require(answer, "the members of " + group).body(), ConsumerConnection.class));
    }
}
