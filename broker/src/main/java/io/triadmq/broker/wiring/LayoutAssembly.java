package io.triadmq.broker.wiring;

import io.triadmq.broker.remoting.topic.LayoutHandlers;
import io.triadmq.broker.service.catalog.copy.CatalogPlacements;
import io.triadmq.broker.service.catalog.copy.MembershipState;
import io.triadmq.broker.service.catalog.copy.PeerCall;
import io.triadmq.broker.service.catalog.copy.Placements;
import io.triadmq.broker.service.catalog.layout.BarrierReleases;
import io.triadmq.broker.service.catalog.layout.LayoutMonitor;
import io.triadmq.broker.service.catalog.layout.LayoutPeers;
import io.triadmq.broker.service.catalog.layout.LayoutStore;
import io.triadmq.broker.service.catalog.layout.SendAdmission;
import io.triadmq.broker.service.catalog.layout.UncommittedReaders;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.catalog.Topic;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.protocol.env.Environment;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;

/**
 * Assembles the services that change a topic's layout, the list of queues that its sharding keys are hashed over. To
 * keep key order, a change records the queues' ends as a barrier, and orderly consumers finish the messages before it
 * first.
 */
final class LayoutAssembly {

    private LayoutAssembly() {}

    /** The parts that sends and reads need, before the rest exists. */
    record Base(MembershipState membershipState, LayoutStore store, Placements placements, SendAdmission admission) {

        static Base of(NodeBase node, CommandProposer proposer) {
            ReplicaState state = node.state();
            Catalog catalog = state.catalog();
            MembershipState membershipState = new MembershipState(node.identity(), state.catalog(), state::store);
            LayoutStore store = new LayoutStore(
                    state.settings(), proposer, node.threads().pools().clients());

            return new Base(membershipState, store, new CatalogPlacements(catalog), new SendAdmission());
        }
    }

    static LayoutHandlers start(NodeBase node, ServiceLayer services, CatalogAssembly catalog) {
        ReplicaState state = node.state();
        LayoutStore store = services.layouts.store();

        LayoutPeers peers = (group, name) -> {
            Topic topic = state.catalog().topic(name);
            return catalog.memberClient.ask(group, new PeerCall.Probe(name, topic == null ? 0 : topic.id()));
        };
        BiPredicate<String, String> stillServes = (name, group) -> {
            Topic topic = state.catalog().topic(name);
            return state.catalog().cluster().isDrained(group)
                    && topic != null
                    && topic.parts().containsKey(group)
                    && !catalog.memberClient.hasStopped(group);
        };
        BarrierReleases releases =
                new BarrierReleases(state.offsets(), store, services.layouts.placements(), stillServes);
        LayoutMonitor monitor = new LayoutMonitor(
                state.topics(),
                state.catalog(),
                state.leadership(),
                store,
                services.consuming.readServices.barriers,
                releases,
                services.catalog.adoption,
                services.catalog.layoutReports,
                peers,
                () -> TimeUnit.NANOSECONDS.toMillis(Environment.current().nanoTime()));
        services.conditions.watch(monitor::conditions);
        var unused = node.threads()
                .timer()
                .scheduleWithFixedDelay(
                        () -> {
                            if (!state.catalog().hasOwner()) {
                                return;
                            }
                            if (node.leadership().current().leading()) {
                                services.catalog.lateQueues.tick();
                            }
                            monitor.tick();
                        },
                        LayoutMonitor.TICK_MILLIS,
                        LayoutMonitor.TICK_MILLIS,
                        TimeUnit.MILLISECONDS);
        return new LayoutHandlers(
                node.identity().group(),
                services.catalog.layoutReports,
                releases,
                new UncommittedReaders(
                        state.topics(),
                        state.index(),
                        state.offsets(),
                        node.replica().readHistories(),
                        services.consumers.groupReads(),
                        services.consumers.directory()));
    }
}
