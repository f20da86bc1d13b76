package io.triadmq.broker.service.messaging.rollout;

import io.triadmq.broker.service.messaging.group.Coverage;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Times how long a consumer group's readers have waited for a wider version that has no member. A grace normally ends that wait, but it
 * begins only when the leader knows all members. Times are log times. Thread-safe.
 */
final class AbsentVersionWait {
    /** Covers the time in which a new leader collects the member lists. */
    private static final Duration MARGIN = Duration.ofSeconds(5);

    private static final long NOT_WAITING = Long.MAX_VALUE;

    /** The topics whose covering filter no member has. */
    private List<String> topics = List.of();

    private long sinceMillis = NOT_WAITING;

    synchronized void look(Map<String, TopicRollout> rollouts, Coverage members) {
        List<String> found = rollouts.entrySet().stream()
                .filter(each -> each.getValue().lacksCoveringMember(each.getKey(), members))
                .map(Map.Entry::getKey)
                .toList();
        if (!found.equals(topics)) {
            topics = found;
            sinceMillis = NOT_WAITING;
        }
    }

    synchronized void readerStopped(long nowMillis) {
        sinceMillis = Math.min(sinceMillis, nowMillis);
    }

    /** Returns the topics if the wait has outlasted a grace. */
    synchronized List<String> overdueTopics(Duration grace, long nowMillis) {
        return sinceMillis < nowMillis - grace.plus(MARGIN).toMillis() ? topics : List.of();
    }
}
