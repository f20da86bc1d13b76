package io.triadmq.client.route;

import io.triadmq.client.MessageQueue;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.PullField;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts the messages that have expired in a consumer, until its next pull or pop carries the count to their broker group. A count is
 * sent only once, so a lost request makes the broker's metric too low, and never too high. Thread-safe.
 */
public final class UnreportedExpiries {
    private record Source(String topic, String brokerName) {}

    private final Map<Source, Long> counts = new ConcurrentHashMap<>();

    public void add(MessageQueue queue) {
        counts.merge(new Source(queue.topic(), queue.brokerName()), 1L, Long::sum);
    }

    /** Moves the count of a topic in a broker group into a pull or a pop of that topic, and returns the request. */
    public Command moveInto(Command request, String topic, String brokerName) {
        Long count = counts.isEmpty() ? null : counts.remove(new Source(topic, brokerName));
        return count == null ? request : request.with(PullField.EXPIRED_IN_CONSUMER, count.longValue());
    }
}
