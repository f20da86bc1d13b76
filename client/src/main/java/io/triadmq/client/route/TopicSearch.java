package io.triadmq.client.route;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.RequestFailedException;
import io.triadmq.protocol.env.Environment;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Polls for a topic's queues until they exist, or certainly do not.
 *
 * <p>NameServers store nothing, so one that has just started knows no topic. Its "no such topic" therefore counts only
 * after a broker has registered its topics, and the other brokers have had time to do so.
 *
 * <p>Thread-safe; {@link #run} blocks.
 */
public final class TopicSearch {
    /** Brokers report to their NameServers every second, so all that live have done so within this time. */
    static final long OTHER_BROKERS_MILLIS = 2_000;

    private static final long PAUSE_MILLIS = 50;

    private final RouteCache routes;
    private final LongSupplier clock;

    /** @param clock monotonic milliseconds */
    public TopicSearch(RouteCache routes, LongSupplier clock) {
        this.routes = routes;
        this.clock = clock;
    }

    /**
     * @param look asks the NameServers once; empty: not there now
     * @return empty when there are no such queues
     * @throws RequestFailedException when that is not known at the deadline, because no NameServer answers or no broker
     *     has reported to them
     */
    public List<MessageQueue> run(Supplier<List<MessageQueue>> look, long deadline) {
        long certainAt = Long.MAX_VALUE;

        RequestFailedException unknown = null;
        for (boolean first = true; ; first = false) {
            long lookedAt = clock.getAsLong();
            boolean shortOfTime = deadline - lookedAt < RouteLookups.FIRST_TIMEOUT.toMillis();
            try {
                List<MessageQueue> found = look.get();
                if (!found.isEmpty()) {
                    return found;
                }
                if (routes.knowBrokers(Math.max(1, deadline - clock.getAsLong()))) {
                    certainAt = Math.min(certainAt, clock.getAsLong() + OTHER_BROKERS_MILLIS);
                    unknown = null;
                } else {
                    unknown = new RequestFailedException(
                            0,
                            "no broker has reported to NameServer " + routes.nameServers()
                                    + " yet, or all brokers are down");
                }
            } catch (RequestFailedException e) {
                // A lookup that the deadline has cut short says less than the previous one.
                if (first || !shortOfTime || clock.getAsLong() < deadline) {
                    unknown = e;
                }
            }
            if (unknown != null) {
                certainAt = Long.MAX_VALUE; // the NameServer may be restarting
            }
            // A lookup just before the deadline would only time out. A lookup proves nothing about the time after its
            // start.
            long left = Math.min(deadline - clock.getAsLong(), Math.min(deadline, certainAt) - lookedAt);
            if (left < 2 * PAUSE_MILLIS || !pause()) {
                if (unknown != null) {
                    throw unknown;
                }
                return List.of();
            }
        }
    }

    private static boolean pause() {
        try {
            Environment.current().sleep(PAUSE_MILLIS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
