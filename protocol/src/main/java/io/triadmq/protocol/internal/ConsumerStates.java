package io.triadmq.protocol.internal;

import io.triadmq.protocol.body.Body;
import io.triadmq.protocol.explain.ConsumerWait;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The answer to GET_CONSUMER_STATES.
 *
 * @param groups leaves out the consumer groups that are {@linkplain Entry#IDLE idle}, and those that the sender may not see
 * @param counting whether a new leader still counts the waiting retries, so that their numbers are lower bounds
 */
public record ConsumerStates(Map<String, Entry> groups, boolean counting) implements Body {
    public ConsumerStates {
        groups = groups == null ? Map.of() : groups;
    }

    /** Adds the broker group to each detail that has its counts or queues, because {@link Entry#plus} keeps only one detail of a topic. */
    public ConsumerStates naming(String brokerGroup) {
        Map<String, Entry> named = new LinkedHashMap<>();
        groups.forEach((name, entry) -> named.put(
                name,
                new Entry(
                        entry.state(),
                        entry.backlog(),
                        entry.lagMillis(),
                        entry.waitingRetries(),
                        entry.failedOften(),
                        entry.error(),
                        entry.waits().stream()
                                .map(wait -> naming(wait, brokerGroup))
                                .toList())));
        return new ConsumerStates(named, counting);
    }

    private static ConsumerWait naming(ConsumerWait wait, String brokerGroup) {
        boolean general = WaitCause.find(wait.cause())
                .map(WaitCause::meaning)
                .filter(wait.detail()::equals)
                .isPresent();
        return general
                ? wait
                : new ConsumerWait(
                        wait.topic(),
                        wait.state(),
                        wait.cause(),
                        wait.detail() + " (seen in " + brokerGroup + ")",
                        wait.error());
    }

    /**
     * One consumer group.
     *
     * @param state null while a new leader cannot tell yet, and for a state of a later release
     * @param lagMillis the age of the oldest unconsumed message
     * @param waitingRetries the failed messages that wait for another attempt
     * @param failedOften those of them that have failed 3 times or more
     * @param error a recent exception of its listener; null if there is none, or if the sender may not read its message
     * @param waits one for each topic that is not ok, the worst first. A leader of 0.8.0 sends none
     */
    public record Entry(
            @Nullable ConsumerState state,
            long backlog,
            long lagMillis,
            long waitingRetries,
            long failedOften,
            @Nullable String error,
            List<ConsumerWait> waits) {
        public static final Entry IDLE = new Entry(ConsumerState.OK, 0, 0, 0, 0, null, List.of());

        public Entry {
            waits = waits == null ? List.of() : waits;
        }

        /** Empty if the consumer group is ok in the topic, or if no leader has named a cause. */
        public Optional<ConsumerWait> waitIn(String topic) {
            return waits.stream().filter(wait -> wait.topic().equals(topic)).findFirst();
        }

        /** Combines the entries of two broker groups. The worse state counts. */
        public Entry plus(Entry other) {
            Map<String, ConsumerWait> worstByTopic = new LinkedHashMap<>();
            Stream.concat(waits.stream(), other.waits.stream())
                    .sorted(WaitCause.WORST_FIRST)
                    .forEach(wait -> worstByTopic.putIfAbsent(wait.topic(), wait));
            return new Entry(
                    worse(state, other.state),
                    backlog + other.backlog,
                    Math.max(lagMillis, other.lagMillis),
                    waitingRetries + other.waitingRetries,
                    failedOften + other.failedOften,
                    error == null ? other.error : error,
                    List.copyOf(worstByTopic.values()));
        }

        private static @Nullable ConsumerState worse(@Nullable ConsumerState one, @Nullable ConsumerState other) {
            if (one == null || other == null) {
                ConsumerState known = one == null ? other : one;
                return known != null && known.isBad() ? known : null;
            }
            return one.isWorseThan(other) ? one : other;
        }
    }
}
