package io.triadmq.broker.cluster.peer;

import io.triadmq.broker.service.messaging.group.GroupMembership;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.env.Ordered;
import io.triadmq.protocol.transport.RequestHandler;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * GET_CLUSTER_KEY_ID: the leader asks which cluster keys each follower has. Thread-safe; never blocks.
 *
 * <p>A cluster key encrypts the stored passwords. Each node reads its keys from a local file, so the leader must check
 * that the others have a key before it encrypts with that key.
 */
public final class FollowerKeys {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final String NODE = "node";
    private static final String KEYS = "keys";

    private final GroupMembership membership;
    private final Supplier<? extends Collection<String>> members;
    private final String nodeId;

    /** @param members the ids of all members of the broker group, including this node */
    public FollowerKeys(GroupMembership membership, Supplier<? extends Collection<String>> members, String nodeId) {
        this.membership = membership;
        this.members = members;
        this.nodeId = nodeId;
    }

    /** A follower's side: answers this request and passes all others on. */
    public static RequestHandler answering(String nodeId, List<String> keyIds, RequestHandler next) {
        return (connection, request, responder) -> {
            if (request.code() == TriadCode.GET_CLUSTER_KEY_ID) {
                responder.respond(Command.response(request, ResponseCode.SUCCESS)
                        .with(NODE, nodeId)
                        .with(KEYS, keyIds.isEmpty() ? null : String.join(",", keyIds)));
            } else {
                next.handle(connection, request, responder);
            }
        };
    }

    /** The ids of the other members that do not answer, or whose first key is another one. */
    public CompletableFuture<List<String>> membersWithout(String keyId) {
        return ask(membership)
                .thenApply(keys -> members.get().stream()
                        .filter(id -> !id.equals(nodeId)
                                && keys.getOrDefault(id, List.of()).indexOf(keyId) != 0)
                        .sorted()
                        .toList());
    }

    /** By node id, the key ids of each follower that answers, in the order of its file. */
    public static CompletableFuture<Map<String, List<String>>> ask(GroupMembership membership) {
        Map<String, List<String>> keys = new ConcurrentHashMap<>();
        CompletableFuture<?>[] answers = membership.connectionsOfPeers().stream()
                .map(FollowerConnection::unwrap)
                .map(follower -> follower.invoke(Command.request(TriadCode.GET_CLUSTER_KEY_ID), TIMEOUT)
                        .thenAccept(answer -> keys.put(answer.fields().required(NODE), keyIds(answer))))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(answers).handle((all, someFailed) -> Ordered.copyOf(keys));
    }

    private static List<String> keyIds(Command answer) {
        String all = answer.fields().get(KEYS);
        return all == null ? List.of() : List.of(all.split(",", -1));
    }
}
