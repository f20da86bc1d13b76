package io.triadmq.client.jdbc.internal.cleanup;

import io.triadmq.client.RequestFailedException;
import io.triadmq.client.jdbc.internal.binding.ClusterView;
import io.triadmq.client.jdbc.internal.outcome.TransactionIds;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.client.route.RetryingCalls;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.KVTable;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.internal.ClusterDescription;
import io.triadmq.protocol.message.SystemTopic;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Asks all broker groups for the time of the oldest message that they may still check or deliver. {@link TableCleaner}
 * keeps the rows from that time on. Times are milliseconds since 1970. Thread-safe; blocks.
 */
public final class OldestMessageQuery {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final ClientRuntime runtime;
    private final ClusterCheck clusterCheck;

    /** Throws if the database's rows belong to another cluster than the one that has answered. */
    interface ClusterCheck {
        void require(ClusterView answered) throws SQLException;
    }

    OldestMessageQuery(ClientRuntime runtime, ClusterCheck clusterCheck) {
        this.runtime = runtime;
        this.clusterCheck = clusterCheck;
    }

    /**
     * Returns the start of the oldest transaction with an unresolved half message, or the current time if there is
     * none.
     */
    long ofProducerGroup(String group) throws SQLException {
        return ask("producerGroup", group, /* mustBeKnown= */ true);
    }

    /**
     * Returns the time of the oldest message that a retry, a resent dead letter or an offset reset could deliver.
     * Throws if no broker group knows the consumer group.
     */
    long ofConsumerGroup(String group) throws SQLException {
        return ask("consumerGroup", group, /* mustBeKnown= */ true);
    }

    /**
     * As {@link #ofConsumerGroup}, for a consumer group that these brokers once knew. Returns the current time if the
     * consumer group was deleted since.
     */
    long ofRetiredConsumerGroup(String group) throws SQLException {
        return ask("consumerGroup", group, /* mustBeKnown= */ false);
    }

    /**
     * Returns the earliest time that any broker group reports. Throws a {@link RequestFailedException} unless every
     * broker group answers, because a silent one may hold an older message.
     *
     * @param mustBeKnown whether to throw also if no broker group knows the group
     */
    private long ask(String field, String group, boolean mustBeKnown) throws SQLException {
        long start = System.currentTimeMillis();
        long oldest = start;
        boolean known = !mustBeKnown;
        SortedMap<String, ClusterDescription> clusters = new TreeMap<>();
        for (String brokerName : brokerGroups(runtime, TIMEOUT)) {
            Command answer = askLeader(runtime, brokerName, field, group, TIMEOUT);
            clusters.put(brokerName, ClusterDescription.of(answer));
            known |= answer.fields().booleanOr("known", true);
            long time = answer.fields().requiredLong("oldest");
            long age = answer.fields().requiredLong("now") - time;
            // Take the earlier of the times by the broker's clock and by the local clock.
            // One clock that is ahead then cannot cause an early deletion.
            oldest = Math.min(oldest, Math.min(time, start - age));
            String lowestId = answer.fields().get("lowestId");
            if (lowestId != null && TransactionIds.isValid(lowestId)) {
                oldest = Math.min(oldest, TransactionIds.millisOf(lowestId));
            }
        }
        clusterCheck.require(new ClusterView(clusters, /* complete= */ true));
        if (!known || oldest <= 0) {
            throw new RequestFailedException(
                    RequestFailedException.NO_ANSWER,
                    known
                            ? "the brokers hold too many retries, dead letters or half messages to search them"
                            : "the brokers have no offsets of " + group);
        }
        return oldest;
    }

    /** Returns one broker group's answer, or throws a {@link RequestFailedException}. */
    public static Command askLeader(
            ClientRuntime runtime, String brokerName, String field, String group, Duration timeout) {
        return requireSuccess(
                "broker group " + brokerName,
                runtime.calls()
                        .callAndWait(
                                runtime.routes().group(brokerName),
                                () -> Command.request(TriadCode.GET_OLDEST_MESSAGE_TIME)
                                        .with(field, group),
                                timeout));
    }

    /**
     * Returns the names of all broker groups that the NameServer expects or routes to, including those that are down.
     */
    public static Set<String> brokerGroups(ClientRuntime runtime, Duration timeout) {
        if (RetryingCalls.await(runtime.routes().lookUp(SystemTopic.SELF_TEST, timeout), timeout)
                .isEmpty()) {
            throw new RequestFailedException(RequestFailedException.NO_ANSWER, "no broker group has registered");
        }
        Command expected = requireSuccess(
                "the NameServer",
                RetryingCalls.await(
                        runtime.nameServers().ask(() -> Command.request(TriadCode.EXPECTED_GROUPS), timeout), timeout));
        Set<String> names = new TreeSet<>(
                BodyCodec.decode(expected.body(), KVTable.class).table().keySet());
        runtime.routes().groups().stream()
                .filter(group -> !group.members().isEmpty())
                .forEach(group -> names.add(group.name()));
        return names;
    }

    private static Command requireSuccess(String server, Command answer) {
        if (answer.code() != ResponseCode.SUCCESS) {
            throw new RequestFailedException(
                    answer.code(), server + " answered with code " + answer.code() + " " + answer.remark());
        }
        return answer;
    }
}
