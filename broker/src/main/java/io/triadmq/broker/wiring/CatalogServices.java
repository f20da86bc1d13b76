package io.triadmq.broker.wiring;

import io.triadmq.broker.cluster.catalog.SyncCheckpoint;
import io.triadmq.broker.service.access.sealing.UserRecords;
import io.triadmq.broker.service.catalog.copy.CatalogWriter;
import io.triadmq.broker.service.catalog.copy.LocalEffects;
import io.triadmq.broker.service.catalog.copy.MembershipState;
import io.triadmq.broker.service.catalog.layout.BarrierProgress;
import io.triadmq.broker.service.catalog.layout.LateQueues;
import io.triadmq.broker.service.catalog.layout.LayoutAdoption;
import io.triadmq.broker.service.catalog.layout.LayoutReports;
import io.triadmq.broker.service.catalog.layout.OrderedReads;
import io.triadmq.broker.service.catalog.topic.TopicService;
import io.triadmq.broker.service.catalog.trash.TrashService;
import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.service.messaging.offset.OffsetBuffer;
import io.triadmq.broker.service.messaging.pull.QueueReader;
import io.triadmq.broker.service.upkeep.drain.DrainState;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.protocol.env.Environment;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The part of {@link ServiceLayer} that keeps this broker group's copy of the catalog, the cluster's shared metadata,
 * and updates the local topics to match it.
 */
final class CatalogServices implements LocalEffects.Node {

    final LocalEffects effects;
    final CatalogWriter writer;
    final SyncCheckpoint checkpoint;
    final OrderedReads orderedReads;
    final LayoutReports layoutReports;
    final LateQueues lateQueues;
    final LayoutAdoption adoption;
    final TrashService trash;

    private final TopicService topics;
    private final GroupDirectory directory;
    private final OffsetBuffer offsets;

    CatalogServices(
            NodeBase node,
            ServiceLayer.Shared shared,
            TopicService topics,
            ConsumerServices consuming,
            UserRecords users) {
        ReplicaState state = node.state();
        LayoutAssembly.Base layouts = shared.layouts();
        MembershipState membershipState = layouts.membershipState();
        this.topics = topics;
        this.directory = shared.consumers().directory();
        this.offsets = consuming.offsetServices.offsetBuffer;
        effects = new LocalEffects(
                state.topics(),
                state.index(),
                state.halves(),
                state.timers(),
                state.settings(),
                state.catalog(),
                state.featureLevel(),
                membershipState,
                users,
                this,
                Environment.current().clock());
        writer = new CatalogWriter(
                state.settings(),
                state.catalog(),
                state.leadership(),
                membershipState,
                effects,
                users,
                shared.proposer(),
                node.threads().catalogWriter());
        checkpoint = new SyncCheckpoint(state.catalog(), state::store, writer, node::logEnd);
        orderedReads = new OrderedReads(
                state.topics(), state.groups(), state.offsets(), state.locks(), state.settings(), state.catalog());
        layoutReports = new LayoutReports(
                membershipState.group(),
                state.topics(),
                state.index(),
                state.halves(),
                state.catalog(),
                layouts.store(),
                layouts.placements(),
                new BarrierProgress(
                        membershipState.group(),
                        state.index(),
                        state.offsets(),
                        node.replica().readHistories(),
                        consuming.readServices.barriers,
                        new QueueReader(state.index(), node.replica().reader())),
                orderedReads,
                new DrainState(state.settings(), node.clock())::isOrdered);
        lateQueues = new LateQueues(state.topics(), state.index(), layouts.store(), layoutReports);
        adoption = new LayoutAdoption(
                state.topics(),
                state.index(),
                state.catalog(),
                membershipState,
                layouts.store(),
                layouts.admission(),
                layoutReports,
                writer,
                node.replica().waitingLookup(),
                node::logEnd);
        trash = new TrashService(
                membershipState.group(),
                state.topics(),
                state.groups(),
                state.index(),
                state.offsets(),
                layouts.placements(),
                shared.proposer(),
                node.replica().wholeLog()::minPosition);
    }

    @Override
    public List<GroupCommand> putting(TopicSettings wanted, List<String> awaitedBy) {
        return topics.putting(wanted, awaitedBy);
    }

    @Override
    public List<String> readersOf(String topic) {
        return directory.groupsSharing(topic);
    }

    @Override
    public boolean hasMembers(String consumerGroup) {
        return !directory.members(consumerGroup).isEmpty();
    }

    @Override
    public CompletableFuture<?> flushOffsets() {
        return offsets.settle();
    }

    @Override
    public boolean inContact() {
        return checkpoint.isRecent();
    }
}
