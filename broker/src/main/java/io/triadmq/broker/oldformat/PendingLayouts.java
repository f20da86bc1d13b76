package io.triadmq.broker.oldformat;

import io.triadmq.broker.service.catalog.layout.LayoutReports;
import io.triadmq.broker.service.catalog.layout.LayoutState;
import io.triadmq.broker.service.catalog.layout.LayoutStore;
import io.triadmq.broker.service.catalog.topic.TopicService;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.store.catalog.Topic;
import io.triadmq.broker.store.model.HalfMessage;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.LayoutRows;
import io.triadmq.broker.store.state.Settings;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.cluster.ClusterSetting;
import io.triadmq.protocol.cluster.ClusterSettings;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.layout.LayoutChange;
import io.triadmq.protocol.layout.QueueLayout;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the changes of a topic's layout that an older release has left unfinished in this broker group. Runs on the
 * leader. Every step may be repeated, also by the next leader.
 *
 * <p>A topic's layout is the list of queues that its sharding keys are hashed over. Older releases changed it by
 * two-phase commit: all broker groups paused keyed sends, and then each recorded the ends of its queues as
 * <i>barriers</i>, which orderly consumers must reach first. So a change that one broker group has committed must be
 * committed in all, and any other change can be aborted.
 */
public final class PendingLayouts {

    private static final Logger LOG = LoggerFactory.getLogger(PendingLayouts.class);

    private final String ownGroup;
    private final TopicTable topicTable;
    private final ConsumeQueueIndex index;
    private final Settings settingTable;
    private final LayoutStore store;
    private final LayoutReports reports;
    private final TopicService topics;
    private final CommandProposer proposer;

    public PendingLayouts(
            String ownGroup,
            TopicTable topicTable,
            ConsumeQueueIndex index,
            Settings settingTable,
            LayoutStore store,
            LayoutReports reports,
            TopicService topics,
            CommandProposer proposer) {
        this.ownGroup = ownGroup;
        this.topicTable = topicTable;
        this.index = index;
        this.settingTable = settingTable;
        this.store = store;
        this.reports = reports;
        this.topics = topics;
        this.proposer = proposer;
    }

    boolean isEmpty() {
        return store.topics().stream().allMatch(topic -> store.get(topic).pending() == null);
    }

    /** The id of each topic's last change that this broker group has committed, or has begun to commit. */
    Set<Long> committed() {
        return store.topics().stream()
                .map(store::get)
                .map(layout -> layout.committed() && layout.pending() != null
                        ? layout.pending().id()
                        : layout.changeId())
                .collect(Collectors.toSet());
    }

    /** Commits the pending changes that have one of these ids, and aborts the others. */
    CompletableFuture<?> end(Set<Long> committed) {
        return CompletableFuture.allOf(store.topics().stream()
                .map(topic -> store.runSerially(topic, now -> end(topic, now, committed)))
                .toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<Boolean> end(String name, LayoutState now, Set<Long> committed) {
        LayoutChange change = now.pending();
        if (change == null) {
            return LayoutStore.DONE;
        }
        if (!now.committed() && !committed.contains(change.id())) {
            LOG.info("event=layout-change-aborted topic={} layout={}", name, change.layout());
            return store.put(name, now.withPending(null, /* decided= */ false));
        }
        int queues = QueueLayout.parse(change.layout()).queuesIn(ownGroup);
        return store.put(
                        name,
                        now.withPending(change, /* decided= */ true)
                                .withDrainedQueues(drainedQueues(now, change, queues)))
                .thenCompose(decided -> prepareQueues(name, change, queues))
                .thenCompose(prepared -> replaceOrderEntry(name, change.layout()))
                .thenCompose(replaced -> recordBarriers(name, change));
    }

    private int drainedQueues(LayoutState now, LayoutChange change, int queues) {
        TopicSettings topic = topicTable.get(change.topic().topicName());
        if (queues > 0 || topic == null) {
            return 0;
        }
        return topic.writeQueues() > 0 && (change.drain() || reports.isDraining())
                ? topic.writeQueues()
                : now.drainedQueues();
    }

    /**
     * A pending half message cannot enter its old queue: it would lie behind messages that must wait for it. It enters
     * the first queue that takes no keys instead.
     */
    private CompletableFuture<Boolean> prepareQueues(String name, LayoutChange change, int queues) {
        TopicSettings topic = topicTable.get(name);
        if (topic == null) {
            TopicConfig like = change.topic();
            return queues == 0
                    ? LayoutStore.DONE
                    : put(
                            change,
                            new TopicSettings(
                                    0,
                                    name,
                                    queues,
                                    queues,
                                    like.perm(),
                                    like.topicSysFlag(),
                                    like.order(),
                                    like.attributes()));
        }
        Optional<LayoutRows.LateQueue> late = Optional.ofNullable(store.lateQueue(name))
                .or(() -> reports.pendingHalves(topic.id())
                        .map(HalfMessage::position)
                        .max(Long::compare)
                        .map(last -> new LayoutRows.LateQueue(last + 1, queues, endOf(topic, queues))));
        int readQueues = Math.max(topic.queueCount(), late.isPresent() ? queues + 1 : queues);
        return put(
                        change,
                        new TopicSettings(
                                0,
                                name,
                                readQueues,
                                queues,
                                topic.perm(),
                                topic.sysFlag(),
                                topic.order(),
                                topic.attributes()))
                .thenCompose(changed -> store.putLateQueue(name, late.orElse(null)));
    }

    private CompletableFuture<Boolean> put(LayoutChange change, TopicSettings topic) {
        return store.applied(done -> topics.putForLayout(topic, change.consumerGroups(), done));
    }

    /** Does nothing for a topic without an entry in ORDER_TOPIC_CONFIG. */
    private CompletableFuture<Boolean> replaceOrderEntry(String name, String layout) {
        ClusterSettings settings = StoredSettings.read(settingTable);
        String entry = settings.value(ClusterSetting.Kind.ORDERED_TOPIC, name);
        if (entry == null || entry.equals(layout)) {
            return LayoutStore.DONE;
        }
        ClusterSetting version = settings.nextVersion(
                ClusterSetting.Kind.ORDERED_TOPIC.key(name),
                layout,
                Environment.current().clock().instant());
        return store.applied(done -> proposer.propose(StoredSettings.row(version), done));
    }

    private CompletableFuture<Boolean> recordBarriers(String name, LayoutChange change) {
        TopicSettings topic = topicTable.get(name);
        if (topic == null) {
            return store.put(name, LayoutState.NONE);
        }
        LayoutRows.LateQueue late = store.lateQueue(name);
        int queues = Math.max(index.usedQueues(topic.id()), late == null ? 0 : late.number() + 1);
        List<Long> ends = IntStream.range(0, queues)
                .mapToObj(number -> endOf(topic, number))
                .toList();
        LOG.info("event=layout-changed topic={} epoch={} layout={}", name, change.epoch(), change.layout());
        Topic.Move move =
                new Topic.Move(change.epoch(), change.id(), change.brokerGroups(), change.pauseMillis(), List.of());
        return store.put(name, store.get(name).after(move, change.layout(), ends, late));
    }

    private long endOf(TopicSettings topic, int queue) {
        return index.range(new QueueId(topic.id(), queue)).next();
    }
}
