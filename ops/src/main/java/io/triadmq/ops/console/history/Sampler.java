package io.triadmq.ops.console.history;

import io.triadmq.client.RequestFailedException;
import io.triadmq.client.TriadClientException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupMembers;
import io.triadmq.client.admin.Permissions;
import io.triadmq.client.admin.QueueContent;
import io.triadmq.client.admin.QueueProgress;
import io.triadmq.ops.cluster.Answer;
import io.triadmq.ops.cluster.NodeProbe;
import io.triadmq.ops.cluster.Visibility;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.command.ResponseCode;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads rates, lag, disk use and election steps from a cluster every 5 s, on its own thread. It asks only for what its
 * user may see, because each refusal would go to the audit trail. Thread-safe.
 *
 * <p>Charts keep the last hour since the console started. A broker user's history starts at the sign-in, unless the
 * user has {@code Get} on the cluster, and the console needs no sign-in and has a {@code TRIAD_ACCESS_KEY}. The console
 * samples 30 topics and 30 consumer groups, preferring those whose pages were opened last, and the first page's lag
 * covers only these. A chart shows the 6 lines with the highest peaks. Lag comes from saved offsets, so a busy consumer
 * group never shows 0.
 */
public final class Sampler implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Sampler.class);
    private static final Duration PAUSE = Duration.ofSeconds(5);
    /** The lists of all topics and consumer groups can be long, so only every 6th round reads them. */
    private static final int ROUNDS_PER_LISTING = 6;

    private final Admin admin;
    private final NodeProbe probe;
    private final boolean signs;
    private final Clock clock;
    private final Samples samples = new Samples();
    private final StepArchive steps = new StepArchive();
    private final Watchlist topics = new Watchlist();
    private final Watchlist consumerGroups = new Watchlist();
    private final PollingThread thread = new PollingThread("console-sampler", PAUSE, this::round);

    // Only the sampler's thread uses these two fields.
    private final Rates rates = new Rates();
    private int roundsUntilListing;

    /** Uses {@code admin} and {@code probe}, and closes neither. {@code signs} says whether they have a user. */
    public Sampler(Admin admin, NodeProbe probe, boolean signs, Clock clock) {
        this.signs = signs;
        this.admin = admin;
        this.probe = probe;
        this.clock = clock;
    }

    /** Does nothing if the sampler runs already. */
    public void start() {
        thread.start();
    }

    public Samples samples() {
        return samples;
    }

    public StepArchive steps() {
        return steps;
    }

    public void watchTopic(String topic) {
        topics.watch(topic);
    }

    public void watchConsumerGroup(String group) {
        consumerGroups.watch(group);
    }

    private void round() {
        long began = clock.millis();
        Map<Samples.Key, Double> values = new HashMap<>();
        try {
            List<NodeStatus> nodes = new ArrayList<>();
            for (GroupMembers group : admin.groups()) {
                nodes.addAll(readNodes(group, values));
            }
            if (signs || Visibility.of(nodes) == Visibility.WHOLE_CLUSTER) {
                readApplications(values);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (TriadClientException e) {
            LOG.debug("sampling failed, so the charts will have a gap: {}", e.getMessage());
        } catch (RuntimeException e) { // an uncaught exception would end the thread
            LOG.warn("cannot sample the cluster", e);
        }
        rates.endRound();
        samples.add(new Samples.Sample(began, values));
    }

    private void readApplications(Map<Samples.Key, Double> values) {
        if (roundsUntilListing <= 0) {
            Permissions rights = admin.permissions();
            unlessRefused(() -> topics.update(new TreeSet<>(rights.topicsWithGet(InternalNames.userTopics(admin)))));
            unlessRefused(
                    () -> consumerGroups.update(new TreeSet<>(rights.groupsWithGet(InternalNames.userGroups(admin)))));
            roundsUntilListing = ROUNDS_PER_LISTING;
        }
        roundsUntilListing--;
        consumerGroups.names().forEach(group -> unlessRefused(() -> readConsumerGroup(group, values)));
        topics.names().forEach(topic -> unlessRefused(() -> readTopic(topic, values)));
    }

    /**
     * Skips a topic or consumer group whose request is refused. An unavailable broker ends the round, because each
     * further request would time out too.
     */
    private void unlessRefused(Runnable reading) {
        try {
            reading.run();
        } catch (RequestFailedException e) {
            if (e.code() == RequestFailedException.NO_ANSWER || e.code() == ResponseCode.SERVICE_NOT_AVAILABLE) {
                throw e;
            }
            if (e.code() == ResponseCode.NO_PERMISSION) {
                roundsUntilListing = 0; // a rule was removed, and the next round must not ask again
            }
            LOG.debug("not sampled: {}", e.getMessage());
        }
    }

    /** Returns the nodes that have answered. */
    private List<NodeStatus> readNodes(GroupMembers group, Map<Samples.Key, Double> values)
            throws InterruptedException {
        List<String> addresses = List.copyOf(group.addresses().values());
        Map<String, NodeStatus> statuses = probe.statuses(addresses);
        List<NodeStatus> answered = List.copyOf(statuses.values());
        statuses.values().removeIf(status -> Visibility.of(status) != Visibility.WHOLE_CLUSTER);
        List<String> alive = List.copyOf(statuses.keySet());
        Map<String, Answer<Map<String, String>>> answers = probe.numbers(alive);
        long now = clock.millis();
        statuses.forEach((address, status) -> {
            Map<String, String> numbers =
                    Objects.requireNonNull(answers.get(address)).value();
            if (numbers == null) {
                return;
            }
            String process = address + "@" + status.startMillis();
            long in = Long.parseLong(numbers.getOrDefault("msgPutTotalTodayNow", "0"));
            long out = Long.parseLong(numbers.getOrDefault("msgGetTotalTodayNow", "0"));
            add(values, Metric.SENT, "", rates.of("in " + process, in, now));
            add(values, Metric.DELIVERED, "", rates.of("out " + process, out, now));
            double disk = Double.parseDouble(numbers.getOrDefault("commitLogDiskRatio", "-1"));
            add(values, Metric.DISK, status.group() + "/" + status.nodeId(), disk < 0 ? null : disk * 100);
        });
        steps.read(group.brokerName(), statuses.values(), probe);
        return answered;
    }

    private void readConsumerGroup(String group, Map<Samples.Key, Double> values) {
        List<QueueProgress> queues = admin.progress(group, null);
        if (queues.isEmpty() && !admin.catalog().offlineGroups().isEmpty()) {
            return; // The lag is unknown, and not 0.
        }
        long saved = queues.stream()
                .mapToLong(queue -> queue.savedOffset() + queue.acknowledgedAhead() - queue.expiredUnread())
                .sum();
        add(values, Metric.LAG, group, (double)
                queues.stream().mapToLong(QueueProgress::lag).sum());
        // A queue that joins or leaves the sum is not traffic, so the number of queues is part of the counter's name.
        add(
                values,
                Metric.GROUP_CONSUMED,
                group,
                rates.of("group " + group + " " + queues.size(), saved, clock.millis()));
    }

    private void readTopic(String topic, Map<Samples.Key, Double> values) {
        List<QueueContent> queues = admin.content(topic);
        long end = queues.stream().mapToLong(QueueContent::endOffset).sum();
        add(values, Metric.TOPIC_SENT, topic, rates.of("topic " + topic + " " + queues.size(), end, clock.millis()));
    }

    private static void add(Map<Samples.Key, Double> values, Metric metric, String subject, @Nullable Double value) {
        if (value != null) {
            values.merge(new Samples.Key(metric, subject), value, Double::sum);
        }
    }

    @Override
    public void close() {
        thread.close();
    }
}
