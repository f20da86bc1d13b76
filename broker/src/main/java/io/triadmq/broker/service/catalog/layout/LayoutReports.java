package io.triadmq.broker.service.catalog.layout;

import io.triadmq.broker.service.catalog.copy.KeyedTopics;
import io.triadmq.broker.service.catalog.copy.Placements;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.catalog.Topic;
import io.triadmq.broker.store.model.HalfMessage;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.QueueRange;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.HalfMessages;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.attribute.TopicAttributes;
import io.triadmq.protocol.body.OrderedTopicEntry;
import io.triadmq.protocol.layout.LayoutChange;
import io.triadmq.protocol.layout.LayoutStatus;
import io.triadmq.protocol.message.SystemTopic;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds this broker group's {@link LayoutStatus} of a topic. The layout is the list of queues that the topic's
 * sharding keys are hashed over. The status tells the other broker groups whether the topic needs key order, and
 * whether its layout can change now. It also gives each consumer group's progress towards the "barriers", the queues'
 * end offsets at earlier changes. Runs on the leader and reads from disk. Thread-safe.
 */
public final class LayoutReports {
    /** Each change adds two barriers, which stay until retention has deleted the messages before them. */
    private static final int MAX_BARRIERS = 200;

    private static final int HALVES_PER_PAGE = 1_000;

    /**
     * The "import" is the upgrade step that built the catalog, the cluster-wide metadata, from an older release's data.
     * Messages count as imported until this long after it, because its time comes from another broker group's clock,
     * and this one may have copied the first catalog later.
     */
    private static final Duration IMPORT_MARGIN = Duration.ofDays(1);

    private final String ownGroup;
    private final TopicTable topics;
    private final ConsumeQueueIndex index;
    private final HalfMessages halves;
    private final Catalog catalog;
    private final LayoutStore store;
    private final Placements placements;
    private final BooleanSupplier draining;
    private final BarrierProgress barriers;
    private final OrderedReads orderedReads;

    public LayoutReports(
            String ownGroup,
            TopicTable topics,
            ConsumeQueueIndex index,
            HalfMessages halves,
            Catalog catalog,
            LayoutStore store,
            Placements placements,
            BarrierProgress barriers,
            OrderedReads orderedReads,
            BooleanSupplier draining) {
        this.ownGroup = ownGroup;
        this.topics = topics;
        this.index = index;
        this.halves = halves;
        this.catalog = catalog;
        this.store = store;
        this.placements = placements;
        this.draining = draining;
        this.barriers = barriers;
        this.orderedReads = orderedReads;
    }

    public LayoutStatus status(String name) {
        LayoutState now = store.get(name);
        TopicSettings topic = topics.get(name);
        Topic shared = catalog.topic(name);
        Topic.Part part = shared == null ? null : shared.parts().get(ownGroup);
        long pending = pendingId(name, now);
        Map<String, LayoutStatus.Progress> groups = new TreeMap<>();
        if (topic != null) {
            barriers.consumerGroups(topic.id()).forEach(group -> groups.put(group, progress(group, topic, now)));
        }
        return new LayoutStatus(
                shared == null && now.epoch() > 0
                        ? now.layout()
                        : placements.layout(name).toString(),
                now.epoch(),
                now.committed() ? pending : now.changeId(),
                pending,
                topic == null ? 0 : topic.writeQueues(),
                part == null ? now.drainedQueues() : part.drainedQueues(),
                isDraining(),
                topic != null && (now.epoch() > 0 || isOrdered(topic)),
                topic != null && index.usedQueues(topic.id()) > 0,
                /* supported= */ true,
                obstacle(now),
                groups,
                progress("", topic, now));
    }

    /** The id of the change that stops the topic's keyed sends here; 0 if there is none. */
    long pendingId(String name, LayoutState now) {
        Topic shared = catalog.topic(name);
        if (shared == null) {
            LayoutChange pending = now.pending();
            return pending == null ? 0 : pending.id();
        }
        Topic.Seal seal = shared.seal();
        return seal != null
                ? seal.id()
                : shared.parts().containsKey(ownGroup)
                                && now.epoch() < shared.move().epoch()
                        ? shared.move().id()
                        : 0;
    }

    /**
     * The topics whose keys may move only behind a barrier. The set includes the topics with an order entry, whose keys
     * leave a broker group in no other way.
     */
    public Set<String> orderedTopics() {
        Map<String, String> entries = placements.orderEntries();
        return topics.all().stream()
                .filter(topic -> isOrdered(topic)
                        || (hasKeys(topic.name())
                                && !OrderedTopicEntry.parse(entries.get(topic.name()))
                                        .isEmpty()))
                .map(TopicSettings::name)
                .collect(Collectors.toSet());
    }

    public boolean isDraining() {
        return draining.getAsBoolean();
    }

    public static boolean hasKeys(String topic) {
        return !SystemTopic.isSystem(topic) && !SystemTopic.isRetry(topic) && !SystemTopic.isDeadLetter(topic);
    }

    private boolean isOrdered(TopicSettings topic) {
        return hasKeys(topic.name())
                && (TopicAttributes.isFifo(topic.attributes())
                        || Optional.ofNullable(catalog.topic(topic.name()))
                                .filter(Topic::keepsOrder)
                                .isPresent()
                        || store.get(topic.name()).epoch() > 0
                        || orderedReads.includes(topic)
                        || hasMessagesFromBeforeTheImport(topic));
    }

    /**
     * Whether the topic has messages from before the import. The older release did not record keyed sends, so any such
     * message may have a key. Once retention has deleted them all, the markers of {@link KeyedTopics} are complete.
     */
    private boolean hasMessagesFromBeforeTheImport(TopicSettings topic) {
        Topic shared = catalog.topic(topic.name());
        if (shared == null || !shared.isImported()) {
            return false;
        }
        long notedFrom = catalog.cluster().founded() + IMPORT_MARGIN.toMillis();
        for (int number = 0; number < index.usedQueues(topic.id()); number++) {
            QueueId queue = new QueueId(topic.id(), number);
            QueueRange range = index.range(queue);
            IndexRow oldest = range.next() > range.min() ? index.get(queue, range.min()) : null;
            if (oldest != null && oldest.storeTime() < notedFrom) {
                return true;
            }
        }
        return pendingHalves()
                .takeWhile(half -> half.storeTime() < notedFrom)
                .anyMatch(half -> half.queue().topicId() == topic.id());
    }

    @Nullable
    public String obstacle(LayoutState now) {
        if (now.pending() != null) {
            return "another change of the topic is in progress in " + ownGroup;
        }
        if (now.openQueue() >= 0) {
            return "half messages from before the topic's last change are unresolved in " + ownGroup;
        }
        return now.barriers().size() >= MAX_BARRIERS
                ? ownGroup + " still has messages from before the topic's last " + MAX_BARRIERS / 2 + " changes"
                : null;
    }

    private LayoutStatus.Progress progress(String consumerGroup, @Nullable TopicSettings topic, LayoutState now) {
        for (LayoutState.Barrier barrier : now.barriers()) {
            String left = topic == null
                            || barrier.number()
                                    <= store.release(topic.name(), consumerGroup)
                                            .forced()
                    ? null
                    : barriers.leftBefore(barrier, consumerGroup, topic);
            if (left != null) {
                return new LayoutStatus.Progress(barrier.number() - 1, left);
            }
        }
        return topic == null || pendingId(topic.name(), now) == 0
                ? LayoutStatus.Progress.COMPLETE
                : new LayoutStatus.Progress(now.lastBarrier(), "the end of the change in " + ownGroup);
    }

    /**
     * The topic's pending half messages, oldest first, read lazily. Delayed messages are left out, because they keep no
     * order.
     */
    public Stream<HalfMessage> pendingHalves(int topicId) {
        return pendingHalves().filter(half -> half.queue().topicId() == topicId);
    }

    private Stream<HalfMessage> pendingHalves() {
        return Stream.iterate(
                        halves.unresolved(0, HALVES_PER_PAGE),
                        page -> !page.isEmpty(),
                        page -> page.size() < HALVES_PER_PAGE
                                ? List.of()
                                : halves.unresolved(page.get(page.size() - 1).position() + 1, HALVES_PER_PAGE))
                .flatMap(List::stream)
                .filter(half -> !half.isDelayed());
    }
}
