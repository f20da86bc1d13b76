package io.triadmq.broker.metrics;

import io.triadmq.broker.service.messaging.offset.GroupProgress;
import io.triadmq.broker.service.messaging.offset.QueueLag;
import io.triadmq.broker.service.messaging.stats.NamedTraffic;
import io.triadmq.metrics.BoundedLabel;
import io.triadmq.metrics.Family;
import io.triadmq.metrics.Metric;
import io.triadmq.metrics.Metric.Area;
import io.triadmq.metrics.Readings;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes the lag of consumer groups, in messages and in seconds, by topic and by queue. A scrape of the leader reads
 * at most two index rows for each queue that has a backlog. Thread-safe.
 */
final class LagReadings {
    private static final Logger LOG = LoggerFactory.getLogger(LagReadings.class);

    /** Queues of consumer groups with series of their own, two each. The sums by topic cover all queues. */
    static final int MAX_QUEUES = 5000;

    private static final String TOPIC = "topic";
    private static final String GROUP = "consumer_group";

    private static final Metric CONSUMER_LAG_SECONDS = Metric.gauge(
            Area.CONSUMERS,
            "triad_consumer_lag_seconds",
            "Age of the oldest message that is not consumed yet.",
            TOPIC,
            GROUP);
    private static final Metric CONSUMER_IN_FLIGHT = Metric.gauge(
            Area.CONSUMERS,
            "triad_consumer_in_flight",
            "Messages that the leader delivered and that are not consumed yet.",
            TOPIC,
            GROUP);
    private static final Metric CONSUMER_READY = Metric.gauge(
            Area.CONSUMERS,
            "triad_consumer_ready",
            "Messages of the backlog that the leader has not delivered.",
            TOPIC,
            GROUP);
    private static final Metric CONSUMER_QUEUEING_SECONDS = Metric.gauge(
            Area.CONSUMERS,
            "triad_consumer_queueing_seconds",
            "Age of the oldest message that the leader has not delivered.",
            TOPIC,
            GROUP);
    private static final Metric CONSUMER_QUEUE_BACKLOG = Metric.gauge(
            Area.CONSUMERS,
            "triad_consumer_queue_backlog",
            "Messages of one queue that are not consumed yet.",
            TOPIC,
            GROUP,
            "queue");
    private static final Metric CONSUMER_QUEUE_LAG_SECONDS = Metric.gauge(
            Area.CONSUMERS,
            "triad_consumer_queue_lag_seconds",
            "Age of the oldest message of one queue that is not consumed yet.",
            TOPIC,
            GROUP,
            "queue");

    private final BoundedLabel groupTopics;
    private final BoundedLabel queues = new BoundedLabel(MAX_QUEUES);

    /** @param groupTopics bounds the pairs of topic and consumer group */
    LagReadings(BoundedLabel groupTopics) {
        this.groupTopics = groupTopics;
    }

    void read(GroupProgress progress, long nowMillis, Readings readings) {
        Scrape scrape = scrape(nowMillis, readings);
        for (String group : progress.groups()) {
            try {
                scrape.add(group, progress.lags(group));
            } catch (RuntimeException e) {
                // An index that cannot be read must not take the other metrics with it.
                LOG.warn("cannot read the lag of consumer group {}: {}", group, e.toString());
            }
        }
    }

    Scrape scrape(long nowMillis, Readings readings) {
        return new Scrape(nowMillis, readings);
    }

    /** The metrics of one scrape. Not thread-safe. */
    final class Scrape {
        private final long nowMillis;
        private final Family lag;
        private final Family inFlight;
        private final Family ready;
        private final Family queueing;
        private final Family queueBacklog;
        private final Family queueLag;

        private Scrape(long nowMillis, Readings readings) {
            this.nowMillis = nowMillis;
            lag = readings.family(CONSUMER_LAG_SECONDS);
            inFlight = readings.family(CONSUMER_IN_FLIGHT);
            ready = readings.family(CONSUMER_READY);
            queueing = readings.family(CONSUMER_QUEUEING_SECONDS);
            queueBacklog = readings.family(CONSUMER_QUEUE_BACKLOG);
            queueLag = readings.family(CONSUMER_QUEUE_LAG_SECONDS);
        }

        void add(String group, List<QueueLag> lags) {
            lags.forEach(queue -> add(group, queue));
        }

        private void add(String group, QueueLag queue) {
            String key = NamedTraffic.groupKey(queue.topic(), group);
            boolean named = !groupTopics.of(key).equals(BoundedLabel.OTHERS);
            String topicLabel = named ? queue.topic() : BoundedLabel.OTHERS;
            String groupLabel = named ? group : BoundedLabel.OTHERS;
            boolean numbered = named && !queues.of(queue.queue() + "/" + key).equals(BoundedLabel.OTHERS);
            String queueLabel = numbered ? Integer.toString(queue.queue()) : BoundedLabel.OTHERS;
            lag.max(age(queue.oldestMillis()), topicLabel, groupLabel);
            inFlight.add((double) queue.inFlight(), topicLabel, groupLabel);
            ready.add((double) (queue.backlog() - queue.inFlight()), topicLabel, groupLabel);
            queueing.max(age(queue.oldestUndeliveredMillis()), topicLabel, groupLabel);
            queueBacklog.add((double) queue.backlog(), topicLabel, groupLabel, queueLabel);
            queueLag.max(age(queue.oldestMillis()), topicLabel, groupLabel, queueLabel);
        }

        /**
         * A message's age in seconds. The leader that stamped it may have had a clock ahead of this node's, hence the
         * minimum of 0.
         */
        private double age(long millis) {
            return millis == 0 ? 0 : Math.max(0, nowMillis - millis) / 1e3;
        }
    }
}
