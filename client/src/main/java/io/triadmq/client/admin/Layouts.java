package io.triadmq.client.admin;

import io.triadmq.client.RequestFailedException;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.client.route.OrderConf;
import io.triadmq.protocol.body.Body;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.QueueData;
import io.triadmq.protocol.body.TopicList;
import io.triadmq.protocol.body.TopicRouteData;
import io.triadmq.protocol.cluster.UserTopics;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.layout.LayoutStatus;
import io.triadmq.protocol.layout.QueueLayout;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves a topic's sharding keys to other queues or broker groups, and keeps each key's order. A layout is the number of
 * write queues by broker group. Every call blocks and throws {@link RequestFailedException} when it fails. Thread-safe.
 *
 * <p>A new layout hashes keys to other queues. So the brokers record the queues' end offsets at the change, called a
 * <i>barrier</i>, and orderly consumers finish the messages before it first. Each such change raises the layout's
 * epoch, which starts at 0.
 */
public final class Layouts {
    /** RocketMQ's producers read their routes every 30 s. */
    public static final Duration DEFAULT_PAUSE = Duration.ofSeconds(35);

    private static final Logger LOG = LoggerFactory.getLogger(Layouts.class);
    private static final long RETRY_MILLIS = 1_000;
    /** The write bit of a topic's permission. */
    private static final int WRITE = 2;

    private final AdminCalls calls;

    Layouts(AdminCalls calls) {
        this.calls = calls;
    }

    /** The topic's layout, with broker groups that are down and without those that are being drained. The caller may change the map. */
    public Map<String, Integer> of(String topic) {
        Map<String, LayoutStatus> statuses = status(topic);
        LayoutStatus newest = statuses.values().stream()
                .max(Comparator.comparingLong(LayoutStatus::epoch))
                .orElseThrow(() -> unsupported(topic));
        Map<String, Integer> queues =
                new LinkedHashMap<>(QueueLayout.parse(newest.layout()).queues());
        boolean hasEntry = route(topic).orderTopicConf() != null;
        statuses.forEach((group, status) -> {
            if (status.draining()) {
                queues.remove(group);
            } else if (!hasEntry && newest.epoch() == 0) {
                queues.put(group, status.writeQueues());
            }
        });
        return queues;
    }

    /** False if one of the topic's broker groups is RocketMQ's, unless the topic was changed by {@link #change} before. */
    public boolean isSupported(String topic) {
        List<Optional<LayoutStatus>> answers = route(topic).queueDatas().stream()
                .map(queues -> statusIn(queues.brokerName(), topic))
                .toList();
        return answers.stream()
                        .allMatch(
                                answer -> answer.filter(LayoutStatus::supported).isPresent())
                || answers.stream().flatMap(Optional::stream).anyMatch(status -> status.epoch() > 0);
    }

    /**
     * Whether the topic's keys move in order by default. That needs {@link #isSupported}, and a topic that is of type FIFO, has had
     * orderly consumers, or was changed by {@link #change} before.
     */
    public boolean isOrdered(String topic) {
        return status(topic).values().stream().anyMatch(LayoutStatus::ordered) && isSupported(topic);
    }

    /** Returns the layout's status in each broker group of the topic's route, except RocketMQ's. */
    public SortedMap<String, LayoutStatus> status(String topic) {
        SortedMap<String, LayoutStatus> statuses = new TreeMap<>();
        for (QueueData queues : route(topic).queueDatas()) {
            statusIn(queues.brokerName(), topic).ifPresent(status -> statuses.put(queues.brokerName(), status));
        }
        return statuses;
    }

    /**
     * The consumer groups that pull from the topic and have never committed their progress. They stop at a barrier until
     * they commit or are {@linkplain #release released}. Each broker group names at most 50.
     */
    public SortedSet<String> uncommittedReaders(String topic) {
        SortedSet<String> groups = new TreeSet<>();
        for (QueueData queues : route(topic).queueDatas()) {
            Command answer = calls.call(
                    queues.brokerName(),
                    () -> Command.request(ClusterCode.GET_LAYOUT)
                            .with("topic", topic)
                            .with(ClusterCode.LayoutField.UNCOMMITTED_READERS, "true"),
                    "the readers of " + topic);
            String names = answer.fields().get(ClusterCode.LayoutField.UNCOMMITTED_READERS);
            if (names != null && !names.isEmpty()) {
                groups.addAll(List.of(names.split(",", -1)));
            }
        }
        return groups;
    }

    private Optional<LayoutStatus> statusIn(String group, String topic) {
        return ask(group, () -> Command.request(ClusterCode.GET_LAYOUT).with("topic", topic), LayoutStatus.class);
    }

    private <T extends Body> Optional<T> ask(String group, Supplier<Command> request, Class<T> type) {
        Command answer = calls.ask(group, request);
        return answer.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED
                ? Optional.empty()
                : Optional.of(BodyCodec.decode(
                        AdminCalls.require(answer, "the layouts in " + group).body(), type));
    }

    /**
     * Gives a topic another layout, and creates it in the broker groups that lack it. Queues that leave the layout stay
     * readable. TriadMQ's producers and gRPC clients keep sending. Consumers get newer messages after they have consumed
     * all older ones.
     *
     * <p>All broker groups of the topic must run. After a failure the brokers complete or abort the change by themselves,
     * and calling again is safe.
     *
     * @param pause how long the brokers refuse RocketMQ's remoting producers, which choose queues from a route that they
     *     poll
     */
    public void change(String topic, Map<String, Integer> queues, Duration pause) {
        requireWritable(topic, queues);
        change(topic, queues, pause, /* drain= */ false);
    }

    private void change(String topic, Map<String, Integer> queues, Duration pause, boolean drain) {
        QueueLayout layout = new QueueLayout(queues).withoutEmptyGroups();
        requireRunning(topic, layout.queues().keySet());
        String coordinator = route(topic).queueDatas().stream()
                .map(QueueData::brokerName)
                .min(Comparator.comparing(group -> layout.queuesIn(group) == 0))
                .orElseThrow();
        long deadline = ClientRuntime.monotonicMillis() + calls.timeout().toMillis();
        while (true) {
            Command answer = calls.ask(
                    coordinator,
                    () -> Command.request(ClusterCode.CHANGE_LAYOUT)
                            .with("topic", topic)
                            .with("layout", layout.toString())
                            .with("pauseMillis", pause.toMillis())
                            .with("drain", Boolean.toString(drain)));
            if (answer.code() != ResponseCode.SYSTEM_ERROR
                    || ClientRuntime.monotonicMillis() + RETRY_MILLIS >= deadline) {
                AdminCalls.require(answer, "changing the queues of " + topic);
                break;
            }
            sleep(RETRY_MILLIS);
        }
        // The NameServers get an ordered topic's entry with the leaders' next report.
        new TopicSettings(calls)
                .awaitOrderEntry(
                        topic,
                        entry -> entry.equals(OrderConf.NONE) || entry.queues().equals(layout.queues()));
    }

    private void requireRunning(String topic, Set<String> groups) {
        try {
            calls.requireKnown(groups);
        } catch (RequestFailedException unknown) {
            for (String group : new ClusterCatalog(calls).offline(topic).keySet()) {
                if (groups.contains(group)) {
                    throw new RequestFailedException(
                            unknown.code(),
                            "broker group " + group + " is down, so the keys of " + topic
                                    + " cannot move in order; start it, or run triad broker forget if it is gone for good");
                }
            }
            throw unknown;
        }
    }

    /**
     * Refuses to give keys to a broker group whose writes are turned off. RocketMQ's producers would leave it out, and
     * so hash keys to other queues than the layout says.
     */
    private void requireWritable(String topic, Map<String, Integer> queues) {
        TopicRouteData route = route(topic);
        List<String> closed = route.queueDatas().stream()
                .filter(group -> (group.perm() & WRITE) == 0)
                .map(QueueData::brokerName)
                .toList();
        for (String group : closed) {
            if (route.orderTopicConf() == null
                    && closed.size() < route.queueDatas().size()
                    && queues.getOrDefault(group, 0) > 0) {
                throw new RequestFailedException(
                        ResponseCode.NO_PERMISSION,
                        group + " takes no writes for " + topic
                                + ", so it can take no keys; turn its writes on, or drain it first");
            }
        }
    }

    /** Lets a consumer group read beyond the topic's current barriers. It may then get a key's messages out of order. */
    public void release(String topic, String consumerGroup) {
        for (QueueData queues : route(topic).queueDatas()) {
            calls.call(
                    queues.brokerName(),
                    () -> Command.request(ClusterCode.RELEASE_BARRIERS)
                            .with("topic", topic)
                            .with("group", consumerGroup),
                    "releasing the barriers of " + topic);
        }
    }

    /** Moves the keys of the chosen topics away from a broker group, as far as they have another one. */
    void leave(String group, BrokerGroups.KeyOrder order, Duration pause) {
        Set<String> topics = orderedTopics(group);
        for (GroupMembers other : calls.groups()) {
            try {
                topics.addAll(orderedTopics(other.brokerName()));
            } catch (RequestFailedException e) {
                LOG.warn("the drain does not know the orderly consumers of {}: {}", other.brokerName(), e.getMessage());
            }
        }
        if (order == BrokerGroups.KeyOrder.ALL_TOPICS) {
            String cluster = calls.groups().stream()
                    .filter(each -> each.brokerName().equals(group))
                    .map(GroupMembers::cluster)
                    .findFirst()
                    .orElse("");
            new TopicSettings(calls)
                    .all(group).keySet().stream()
                            .filter(topic -> UserTopics.includes(topic, cluster, group))
                            .forEach(topics::add);
        }
        for (String topic : topics) {
            Optional<LayoutStatus> here = statusIn(group, topic);
            if (here.isEmpty() && order == BrokerGroups.KeyOrder.ALL_TOPICS) {
                throw unsupported(topic);
            }
            // The brokers enforce the layout of a topic that was changed before, so its keys cannot leave in any other
            // way.
            if (here.filter(status ->
                            status.writeQueues() > 0 && (order != BrokerGroups.KeyOrder.NONE || status.epoch() > 0))
                    .isPresent()) {
                if (order != BrokerGroups.KeyOrder.ALL_TOPICS && !isSupported(topic)) {
                    LOG.warn(
                            "the drain does not keep the key order of {}, because RocketMQ's brokers have it too",
                            topic);
                    continue;
                }
                Map<String, Integer> queues = of(topic);
                queues.remove(group);
                if (!queues.isEmpty()) {
                    requireWritable(topic, queues);
                    change(topic, queues, pause, /* drain= */ true);
                }
            }
        }
    }

    /** Reverses {@link #leave}. */
    void rejoin(String group, Duration pause) {
        for (String topic : orderedTopics(group)) {
            int drained =
                    statusIn(group, topic).map(LayoutStatus::drainedQueues).orElse(0);
            if (drained > 0) {
                Map<String, Integer> queues = of(topic);
                // The last broker group with a topic's keys keeps them when it is drained and switched off.
                List<String> active = calls.catalog().members(group);
                List<String> running = calls.catalog().registered();
                queues.keySet()
                        .removeIf(other -> !active.isEmpty() && !active.contains(other) && !running.contains(other));
                queues.put(group, drained);
                change(topic, queues, pause, /* drain= */ false);
            }
        }
    }

    private Set<String> orderedTopics(String group) {
        return new TreeSet<>(ask(group, () -> Command.request(ClusterCode.LIST_ORDERED_TOPICS), TopicList.class)
                .map(TopicList::topicList)
                .orElse(Set.of()));
    }

    private TopicRouteData route(String topic) {
        return new TopicSettings(calls)
                .route(topic)
                .orElseThrow(() -> new RequestFailedException(
                        ResponseCode.TOPIC_NOT_EXIST, "no running broker group has topic " + topic));
    }

    private static RequestFailedException unsupported(String topic) {
        return new RequestFailedException(
                ResponseCode.REQUEST_CODE_NOT_SUPPORTED, "the brokers of " + topic + " cannot keep key order");
    }

    private static void sleep(long millis) {
        try {
            Environment.current().sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RequestFailedException("interrupted while changing a layout", e);
        }
    }
}
