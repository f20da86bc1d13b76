package io.triadmq.broker.wiring;

import io.triadmq.broker.remoting.explain.ExplainHandlers;
import io.triadmq.broker.remoting.explain.InspectionFrames;
import io.triadmq.broker.service.access.Logins;
import io.triadmq.broker.service.messaging.explain.ExpiryVerdicts;
import io.triadmq.broker.service.messaging.explain.FilterVerdicts;
import io.triadmq.broker.service.messaging.explain.IndexLookup;
import io.triadmq.broker.service.messaging.explain.LaneVerdicts;
import io.triadmq.broker.service.messaging.explain.ListenerVerdicts;
import io.triadmq.broker.service.messaging.explain.MemberInspection;
import io.triadmq.broker.service.messaging.explain.QueueVerdicts;
import io.triadmq.broker.service.messaging.explain.RetryVerdicts;
import io.triadmq.broker.service.messaging.explain.StorySearch;
import io.triadmq.broker.service.messaging.explain.StoryService;
import io.triadmq.broker.service.messaging.explain.Trails;
import io.triadmq.broker.service.messaging.rollout.RolloutFacts;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.broker.store.state.ReplicaState;

/** Assembles the services that find the messages of a key and explain them. */
final class ExplainAssembly {
    private ExplainAssembly() {}

    static ExplainHandlers handlers(NodeBase node, ServiceLayer services, Logins logins) {
        ReplicaState state = node.state();
        Replica replica = node.replica();
        IndexLookup lookup = new IndexLookup(state.topics(), state.keys(), state.timers());
        Trails trails = new Trails(
                state.topics(),
                state.halves(),
                state.timers(),
                state.keys(),
                replica.waitingLookup(),
                lookup,
                services.producing.producerChecks::canAsk,
                node.identity().group());
        StorySearch search = new StorySearch(
                state.topics(),
                state.index(),
                replica.log(),
                replica::appliedPosition,
                replica.reader(),
                lookup,
                trails,
                services.searchTurns);
        RetryVerdicts retries = new RetryVerdicts(
                state.topics(),
                state.timers(),
                state.deadLetters(),
                replica.failures(),
                replica.readHistories(),
                state.shared(),
                replica.waitingReader(),
                replica.waitingLookup());
        StoryService stories = new StoryService(
                state.offsets(),
                state.starts(),
                services.consumers.directory(),
                trails,
                queueVerdicts(node, services, trails),
                retries,
                new ExpiryVerdicts(
                        state.index(),
                        replica.readHistories(),
                        services.consumers.groupReads(),
                        state.shared(),
                        services.consuming.readNotes),
                new LaneVerdicts(state.groups().lanes(), state.index(), replica.waitingReader()),
                services.consuming.health.states::waitIn,
                services.raftRead,
                node.threads().pools().queries());
        return new ExplainHandlers(search, stories, services.failures, logins);
    }

    private static QueueVerdicts queueVerdicts(NodeBase node, ServiceLayer services, Trails trails) {
        ReplicaState state = node.state();
        Replica replica = node.replica();
        ConsumerServices consuming = services.consuming;
        FilterVerdicts filters = new FilterVerdicts(
                replica.readHistories(),
                replica.waitingReader(),
                consuming.filters,
                new RolloutFacts(consuming.rollouts.tracker),
                consuming.readNotes,
                state.losses());
        MemberInspection members = new InspectionFrames(
                services.consumers.clients(),
                state.locks(),
                node.threads().timer(),
                node.identity().group());
        ListenerVerdicts listeners = new ListenerVerdicts(
                state.index(),
                state.locks(),
                state.shared(),
                replica.failures(),
                consuming.lockServices.stalls,
                members,
                trails,
                replica.logClock()::millis);
        return new QueueVerdicts(
                state.topics(),
                state.groups(),
                state.index(),
                state.offsets(),
                consuming.rollouts.recorded,
                state.shared(),
                services.consumers.groupReads(),
                consuming.readServices.barriers,
                services.consumers.membership(),
                filters,
                listeners);
    }
}
