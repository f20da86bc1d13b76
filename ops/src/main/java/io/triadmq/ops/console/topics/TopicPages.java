package io.triadmq.ops.console.topics;

import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.Messages;
import io.triadmq.client.admin.QueueContent;
import io.triadmq.client.admin.QueueProgress;
import io.triadmq.client.admin.Traffic;
import io.triadmq.ops.console.forms.Inputs;
import io.triadmq.ops.console.history.InternalNames;
import io.triadmq.ops.console.messages.ScheduledCounts;
import io.triadmq.ops.console.web.ClusterClient;
import io.triadmq.ops.console.web.ConsoleRequest;
import io.triadmq.ops.console.web.FilteredRows;
import io.triadmq.ops.console.web.Formats;
import io.triadmq.ops.console.web.Links;
import io.triadmq.ops.console.web.Page;
import io.triadmq.ops.console.web.Reply;
import io.triadmq.ops.console.web.TeamLink;
import io.triadmq.ops.console.web.Templates;
import io.triadmq.protocol.attribute.TopicAttributes;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.command.ResponseCode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Shows the list of topics, and a detail page with one topic's settings, queues and consumer groups.
 *
 * <p>"Sent in the last 24 h" counts stored messages, so it survives restarts but leaves out what retention has deleted.
 * A topic's size is one replica's records, estimated from about 256 messages in each broker group.
 */
public final class TopicPages implements Page {

    private final Templates templates;

    public TopicPages(Templates templates) {
        this.templates = templates;
    }

    record Topic(
            String name,
            int queues,
            String brokers,
            @Nullable String type,
            String permission,
            @Nullable TeamLink team) {
        String link() {
            return Links.to("topics", name);
        }

        /** Merges in the same topic's row from another broker group. */
        Topic and(Topic other) {
            return new Topic(name, queues + other.queues, brokers + ", " + other.brokers, type, permission, team);
        }
    }

    /** @param volume null without the right to read it, and while the topic's broker groups are down */
    record Row(Topic topic, Messages.@Nullable Volume volume, String scheduled) {
        String size() {
            return sizeOf(volume);
        }
    }

    /** @param inADay messages stored in the last 24 hours that the log still has */
    record One(
            String name,
            @Nullable TeamLink team,
            boolean internal,
            double perSecond,
            String size,
            long inADay,
            ScheduledCounts timers,
            List<Settings> settings,
            List<Queue> queues,
            List<Reader> readers,
            boolean hidesReaders) {
        String encoded() {
            return Links.encoded(name);
        }

        String scheduled() {
            return timers.text(name);
        }

        boolean hasScheduled() {
            return timers.foundIn(name);
        }

        long stored() {
            return queues.stream().mapToLong(Queue::messages).sum();
        }

        int queueCount() {
            return queues.size();
        }
    }

    record Settings(String broker, int writeQueues, int readQueues, String permission, String attributes) {}

    record Queue(
            String broker,
            int number,
            long begin,
            long end,
            @Nullable Instant lastStored) {
        static Queue of(QueueContent content) {
            return new Queue(
                    content.queue().brokerName(),
                    content.queue().queueId(),
                    content.beginOffset(),
                    content.endOffset(),
                    content.lastStoredMillis() == 0 ? null : Instant.ofEpochMilli(content.lastStoredMillis()));
        }

        long messages() {
            return end - begin;
        }
    }

    record Reader(String group, long left, Traffic out) {
        String link() {
            return Links.to("groups", group);
        }
    }

    @Override
    public Reply answer(ConsoleRequest request) {
        String topic = request.pathSegment(1);
        return topic.isEmpty() ? all(request) : templates.page(request, "topic", one(topic, request));
    }

    private Reply all(ConsoleRequest request) {
        Admin admin = request.admin();
        InternalNames internal = new InternalNames(admin.groups());
        Predicate<String> onThisTab = topic -> internal.isTopic(topic) == request.wantsSystem();
        Map<String, List<String>> holders = new HashMap<>();
        FilteredRows<Topic> found = FilteredRows.among(
                everyTopic(request, holders).stream()
                        .filter(topic -> onThisTab.test(topic.name()))
                        .toList(),
                Topic::name,
                request);
        Set<String> withGet = Set.copyOf(admin.permissions()
                .topicsWithGet(found.rows().stream().map(Topic::name).toList()));
        boolean seesAllTimers = request.cluster().seesWholeCluster();
        Optional<ScheduledCounts> scheduled =
                ClusterClient.ifAvailable(() -> ScheduledCounts.ofAll(admin, ScheduledCounts.QUICK_SCAN));
        return templates.page(
                request,
                "topics",
                found.map(topic -> new Row(
                        topic,
                        withGet.contains(topic.name()) ? volume(admin, topic.name(), holders.get(topic.name())) : null,
                        scheduled
                                .filter(counts -> seesAllTimers || withGet.contains(topic.name()))
                                .map(counts -> counts.text(topic.name()))
                                .orElse("?"))));
    }

    /** @param holders gets each topic's running broker groups */
    private static Collection<Topic> everyTopic(ConsoleRequest request, Map<String, List<String>> holders) {
        Admin admin = request.admin();
        Map<String, Topic> topics = new TreeMap<>();
        Map<String, SortedMap<String, TopicConfig>> running = admin.catalog().readEach(admin::topicSettings);
        Map<String, SortedMap<String, TopicConfig>> byGroup = admin.catalog().offlineTopics();
        Set<String> offline = Set.copyOf(byGroup.keySet());
        byGroup.putAll(running);
        for (Map.Entry<String, SortedMap<String, TopicConfig>> group : byGroup.entrySet()) {
            for (TopicConfig topic : group.getValue().values()) {
                topics.merge(
                        topic.topicName(),
                        new Topic(
                                topic.topicName(),
                                topic.writeQueueNums(),
                                TopicEditor.label(request, group.getKey(), offline),
                                topic.attributes().get(TopicAttributes.MESSAGE_TYPE.name()),
                                TopicEditor.permissionOf(topic, request.words()),
                                teamOf(topic)),
                        Topic::and);
            }
        }
        running.forEach((group, own) -> own.keySet()
                .forEach(name -> holders.computeIfAbsent(name, absent -> new ArrayList<>())
                        .add(group)));
        return topics.values();
    }

    private static @Nullable TeamLink teamOf(TopicConfig topic) {
        return TeamLink.of(TopicAttributes.TEAM.read(topic.attributes()));
    }

    private static Messages.@Nullable Volume volume(Admin admin, String topic, @Nullable List<String> groups) {
        try {
            return groups == null || groups.isEmpty() ? null : admin.messages().volume(topic, groups);
        } catch (RequestFailedException e) {
            if (e.code() != ResponseCode.NO_PERMISSION && e.code() != ResponseCode.TOPIC_NOT_EXIST) {
                throw e;
            }
            return null;
        }
    }

    private static String sizeOf(Messages.@Nullable Volume volume) {
        return volume == null || volume.bytes() < 0
                ? "–"
                : (volume.bytes() > 0 ? "≈ " : "") + Formats.size(volume.bytes());
    }

    private static One one(String topic, ConsoleRequest request) {
        request.cluster().requireGetOnTopic(topic);
        Admin admin = request.admin();
        Map<String, TopicConfig> placement = TopicEditor.settingsOf(request, topic);
        Set<String> offline = admin.catalog().offline(topic).keySet();
        List<String> running = placement.keySet().stream()
                .filter(broker -> !offline.contains(broker))
                .toList();
        List<QueueContent> content = admin.content(topic, running);
        Messages.Volume volume = admin.messages().volume(topic, running);
        request.cluster().sampler().watchTopic(topic);
        List<Settings> settings = new ArrayList<>();
        placement.forEach((broker, each) -> settings.add(new Settings(
                TopicEditor.label(request, broker, offline),
                each.writeQueueNums(),
                each.readQueueNums(),
                TopicEditor.permissionOf(each, request.words()),
                Inputs.lines(each.attributes()))));
        List<Reader> readers = new ArrayList<>();
        Set<String> consumers = admin.consumersOf(topic);
        for (String group : admin.permissions().groupsWithGet(consumers)) {
            long left = admin.progress(group, topic).stream()
                    .mapToLong(QueueProgress::lag)
                    .sum();
            readers.add(new Reader(group, left, admin.traffic(topic, group)));
        }
        return new One(
                topic,
                teamOf(placement.values().iterator().next()),
                new InternalNames(admin.groups()).isTopic(topic),
                volume.sentPerSecond(),
                sizeOf(volume),
                storedInADay(admin, content),
                ScheduledCounts.ofTopic(admin, topic, ScheduledCounts.QUICK_SCAN),
                settings,
                content.stream().map(Queue::of).toList(),
                readers,
                readers.size() < consumers.size());
    }

    /** Counted from the queues' offsets, which survive a restart and a failover. A node's own counters do not. */
    private static long storedInADay(Admin admin, List<QueueContent> content) {
        long dayAgo = System.currentTimeMillis() - Duration.ofDays(1).toMillis();
        long stored = 0;
        for (QueueContent queue : content) {
            if (queue.endOffset() > queue.beginOffset()) {
                stored += Math.max(0, queue.endOffset() - admin.messages().firstOffsetAt(queue.queue(), dayAgo));
            }
        }
        return stored;
    }
}
