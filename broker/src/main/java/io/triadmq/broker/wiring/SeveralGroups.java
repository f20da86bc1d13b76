package io.triadmq.broker.wiring;

import io.triadmq.broker.cluster.catalog.DisplacementPoll;
import io.triadmq.broker.cluster.peer.FollowerStates;
import io.triadmq.broker.cluster.peer.SettingComparison;
import io.triadmq.broker.cluster.upkeep.groups.GroupReporter;
import io.triadmq.broker.cluster.upkeep.groups.LeaderSpreading;
import io.triadmq.broker.cluster.upkeep.groups.ManualTransfers;
import io.triadmq.broker.cluster.upkeep.groups.NamespaceSwitch;
import io.triadmq.broker.service.catalog.copy.Placements;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.service.upkeep.drain.DrainService;
import io.triadmq.broker.service.upkeep.drain.DrainState;
import io.triadmq.broker.service.upkeep.drain.Remains;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.protocol.cluster.DrainStatus;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.raftlog.LogStatus;
import java.time.Clock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assembles what a cluster of several broker groups needs: draining a broker group before its removal, the cluster
 * settings and the spreading of leaders.
 */
final class SeveralGroups {
    private static final Logger LOG = LoggerFactory.getLogger(SeveralGroups.class);

    /** The leader judges a drain also when no operator asks. */
    private static final long DRAIN_CHECK_MILLIS = 5_000;

    final DrainService drains;
    final CatalogAssembly catalog;
    final CatalogGates gates;
    final NamespaceSwitch namespaces;
    final GroupReporter reporter;

    private final NodeBase node;
    private final ServiceLayer services;
    private final Supplier<NodeStatus> status;
    private final DrainState drain;
    private final ManualTransfers manual;
    private final LeaderSpreading spreading;

    SeveralGroups(NodeBase node, ClusterLayer cluster, ServiceLayer services, Supplier<NodeStatus> status) {
        this.node = node;
        this.services = services;
        this.status = status;
        ReplicaState state = node.state();
        ScheduledExecutorService registration = node.threads().registration();
        Clock clock = node.clock();
        Placements placements = services.layouts.placements();
        drain = new DrainState(state.settings(), clock);
        Remains remains = new Remains(
                state.topics(),
                state.index(),
                state.shared(),
                state.halves(),
                state.timers(),
                services.consuming.readServices.progress,
                services.consuming.readServices.lanes,
                node.identity(),
                placements::orderEntries);
        catalog = new CatalogAssembly(node, cluster, services, drain, this::reporter);
        gates = new CatalogGates(node, cluster, services, catalog);
        namespaces = new NamespaceSwitch(
                node.identity().group(),
                state.levels(),
                state.terms(),
                new NamespaceStore(),
                placements,
                this::listBacklog);
        drains = new DrainService(drain, remains, services.proposer, catalog::leave, clock);
        manual = new ManualTransfers(state.settings(), services.proposer, clock);
        spreading = new LeaderSpreading(
                node.live().machineName(),
                status,
                () -> cluster.followers.ask(TriadCode.WILLING_TO_LEAD),
                () -> node.live().spreadLeaders() && !manual.isRecent(),
                services.leaderTransfer::start,
                registration,
                Environment.current()::nanoTime);
        reporter = new GroupReporter(
                cluster.rpc(),
                state.catalog(),
                state.leadership(),
                cluster.clusterIdentity::claim,
                spreading,
                registration);
    }

    private GroupReporter reporter() {
        return reporter;
    }

    private final class NamespaceStore implements NamespaceSwitch.Store {

        @Override
        public boolean isOn() {
            Catalog owned = node.state().catalog();
            return owned.hasOwner()
                    ? owned.cluster().namespaces()
                    : services.legacyRules.ofEmptyGroup().namespaces();
        }

        @Override
        public void change(boolean separate, Consumer<Outcome<?>> done) {
            catalog.router.separateNamespaces(separate, done);
        }
    }

    private void listBacklog(Consumer<Outcome<DrainStatus>> done) {
        if (!node.threads().pools().queries().tryExecute(() -> drains.status(done))) {
            done.accept(Outcome.refused(Cause.OVERLOADED, "too many queries are waiting; try again"));
        }
    }

    void start() {
        catalog.ticker.start(node.threads().timer());
        services.conditions.watch(() -> drains.conditions(node.identity().group()));
        // The check shares its state with the reports to the NameServers, and reads no topic or consumer group.
        var unused = node.threads()
                .registration()
                .scheduleWithFixedDelay(
                        spreading::check,
                        LeaderSpreading.CHECK_MILLIS,
                        LeaderSpreading.CHECK_MILLIS,
                        TimeUnit.MILLISECONDS);
        every(DisplacementPoll.POLL_MILLIS, () -> {
            catalog.displacements.poll();
            catalog.rollouts.repeat(services.consumers.directory().groups());
        });

        every(DRAIN_CHECK_MILLIS, () -> {
            if (node.leadership().current().leading() && node.state().catalog().hasOwner() && drain.refusesSends()) {
                node.threads()
                        .pools()
                        .queries()
                        .tryExecute(() -> drains.status(outcome -> LOG.debug("drain: {}", outcome)));
            }
        });
    }

    private void every(long millis, Runnable work) {
        var unused = node.threads().timer().scheduleWithFixedDelay(work, millis, millis, TimeUnit.MILLISECONDS);
    }

    /** An operator's transfer of leadership, which spreading must not reverse. */
    CompletableFuture<Void> handOverManually(String target) {
        return handOver(target, ManualTransfers.HOLD);
    }

    /** A transfer that spreading may reverse once the node has had time to stop. */
    CompletableFuture<Void> handOverBeforeStop(String target) {
        return handOver(target, ManualTransfers.HOLD_BEFORE_STOP);
    }

    private CompletableFuture<Void> handOver(String target, Duration hold) {
        return spreading.spansMachines(status.get())
                ? manual.record(hold)
                        .thenComposeAsync(
                                recorded -> services.leaderTransfer.start(target),
                                node.threads().timer())
                : services.leaderTransfer.start(target);
    }

    /** Handles some of the requests that arrive on the connections that this node opens, and passes the others on. */
    RequestHandler before(RequestHandler others) {
        RequestHandler next = catalog.router.fromNameServers(others);
        return (connection, request, responder) -> {
            switch (request.code()) {
                case TriadCode.SETTINGS_CHANGED -> reporter.changed();
                case TriadCode.WILLING_TO_LEAD -> responder.respond(willingness(request));
                default -> next.handle(connection, request, responder);
            }
        };
    }

    private Command willingness(Command request) {
        NodeStatus self = status.get();
        boolean willing = node.identity().mayLead()
                && node.live().spreadLeaders()
                && self.role().equals(LogStatus.Role.FOLLOWER.name())
                && self.refuses() == null
                && !SettingComparison.isUnfit(self);
        return Command.response(request, ResponseCode.SUCCESS)
                .with(FollowerStates.MACHINE, node.live().machineName())
                .withBody(willing ? self.toJson() : null);
    }
}
