package io.triadmq.broker.wiring;

import io.triadmq.broker.service.catalog.copy.KeyedTopics;
import io.triadmq.broker.service.catalog.layout.MovedNames;
import io.triadmq.broker.service.catalog.layout.SendFence;
import io.triadmq.broker.service.catalog.topic.TopicCreation;
import io.triadmq.broker.service.messaging.produce.ProduceService;
import io.triadmq.broker.service.messaging.produce.ResentLetters;
import io.triadmq.broker.service.messaging.produce.RetriedSends;
import io.triadmq.broker.service.messaging.produce.SendRestrictions;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.upkeep.drain.DrainState;
import io.triadmq.broker.store.state.ReplicaState;

/**
 * Assembles the services that accept a producer's send. They are built after those of the catalog (the cluster's shared
 * metadata), which create a missing topic and decide which queues may take the send.
 */
final class SendServices {
    final TopicCreation creation;
    final SendRestrictions restrictions;
    final ProduceService produce;
    final MovedNames movedNames;

    SendServices(NodeBase node, ServiceLayer services, TopicCreation.Cluster cluster) {
        ReplicaState state = node.state();
        CommandProposer proposer = services.proposer;
        LayoutAssembly.Base layouts = services.layouts;
        SendFence fence = new SendFence(
                layouts.membershipState(),
                state.catalog(),
                layouts.store(),
                new KeyedTopics(state.settings(), proposer),
                layouts.admission());
        creation = new TopicCreation(services.topicMaker, proposer.outcomes(), services.announcer, cluster);
        restrictions = new SendRestrictions(
                node.live()::restrictions,
                node::tooFewCopies,
                state.topics(),
                new DrainState(state.settings(), node.clock()),
                fence);
        produce = new ProduceService(
                creation,
                services.consumers.clients(),
                new RetriedSends(state.groups(), state.locks(), node.replica().logClock()::millis, services.traffic),
                services.producing.records,
                services.producing.sendProposer,
                proposer,
                services.limiter,
                fence,
                services.producing.deletions,
                new ResentLetters(state.topics(), state.index(), state.featureLevel()));
        movedNames = new MovedNames(
                node.identity().group(),
                state.catalog(),
                state.topics(),
                state.timers(),
                state.halves(),
                layouts.store(),
                layouts.admission(),
                node.threads().pools().clients()::tryExecute);
    }
}
