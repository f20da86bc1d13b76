package io.triadmq.broker.wiring;

import io.triadmq.broker.archive.ArchivePlace;
import io.triadmq.broker.archive.Archiver;
import io.triadmq.broker.cluster.peer.FollowerStates;
import io.triadmq.broker.config.ArchiveConfig;
import io.triadmq.broker.config.StoreConfig;
import io.triadmq.broker.service.upkeep.backup.BackupService;
import io.triadmq.broker.service.upkeep.backup.OpenSnapshots;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.env.Environment;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Assembles the archiver of a node that has an {@code archiveUrl}.
 *
 * <p>The archiver continuously copies the leader's log and state to a bucket or shared directory.
 */
final class ArchiveAssembly {

    private ArchiveAssembly() {}

    static Optional<Archiver> of(
            NodeBase node, ServiceLayer services, FollowerStates followers, Supplier<NodeStatus> status) {
        ArchiveConfig config = ArchiveConfig.of(node.config());
        if (config == null) {
            services.conditions.watch(() -> node.replica().wholeLog().archived().end() == 0
                    ? List.of()
                    : List.of(ConditionKind.ARCHIVE_UNREADABLE.of(
                            node.identity().nodeId(),
                            node.identity().nodeId()
                                    + " has no archiveUrl, but its broker group keeps older messages in an archive",
                            "set archiveUrl to that archive again, and restart this node")));
            return Optional.empty();
        }
        StoreConfig store = node.config().store();
        // Not those of the backups, which expire when they are idle, as during a slow upload.
        OpenSnapshots snapshots = new OpenSnapshots(
                store.stateDirectory().resolve("archive-staging"),
                node.replica().wholeLog()::snapshot,
                Environment.current()::nanoTime);
        Archiver archiver = new Archiver(
                config,
                node.config(),
                node.replica(),
                node.state().leadership(),
                new Archiver.History(node.state().terms(), node.state().losses()),
                new BackupService(
                        node.replica(),
                        node.state().terms(),
                        node.state().settings(),
                        node.state().featureLevel(),
                        snapshots,
                        status,
                        store.segmentBytes()),
                () -> Stream.concat(
                                Stream.of(node.clientAddress()),
                                Environment.current().join(followers.ask()).stream()
                                        .map(NodeStatus::address))
                        .toList(),
                new Archiver.Expiry(
                        () -> Math.min(node.replica().appliedTime(), services.clocks.expiryMillis()),
                        () -> node.live().archiveKeep(config)),
                new ArchivePlace(
                        config.url(),
                        node.identity(),
                        node.replica().proposals(),
                        node.state().terms(),
                        node.state().settings(),
                        node.agreed()));
        services.conditions.watch(archiver::conditions);
        return Optional.of(archiver);
    }
}
