package io.triadmq.broker.wiring;

import io.triadmq.broker.grpc.base.Forwarder;
import io.triadmq.broker.grpc.send.EndTransactionCall;
import io.triadmq.broker.grpc.send.HalfMessageGate;
import io.triadmq.broker.grpc.send.RecallCall;
import io.triadmq.broker.grpc.send.SendCall;
import io.triadmq.broker.grpc.send.SendExecution;
import io.triadmq.broker.grpc.send.SendTargets;
import io.triadmq.broker.grpc.session.GrpcSessions;
import io.triadmq.broker.service.access.HalfTopics;
import io.triadmq.broker.service.messaging.produce.LeaderCheck;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.broker.threads.PullPool;

/** Assembles the gRPC calls of producers. */
final class GrpcSendAssembly {
    private GrpcSendAssembly() {}

    static void register(GrpcLayer.Parts parts) {
        NodeBase node = parts.node();
        ReplicaState state = node.state();
        ServiceLayer services = parts.services();
        ProducerServices producing = services.producing;
        Forwarder forwarder = parts.forwarder();
        GrpcSessions sessions = parts.sessions();
        PullPool pool = node.threads().pools().clients();
        String group = node.identity().group();

        Catalog catalog = state.catalog();

        SendTargets targets = new SendTargets(group, parts.routes(), catalog, parts.cluster()::route, sessions);
        SendExecution execution = new SendExecution(
                parts.sending().produce,
                state.topics(),
                pool,
                group,
                node.config().sends().maxMessageBytes());
        new SendCall(
                        state.topics(),
                        targets,
                        parts.sending().restrictions,
                        sessions,
                        forwarder,
                        execution,
                        new HalfMessageGate(
                                topic -> producing.producerChecks.canAsk(topic, topic),
                                node.threads().timer()),
                        node.threads().timer(),
                        node.clock())
                .addTo(parts.table());

        LeaderCheck leader = new LeaderCheck(services.raftRead, pool, services.proposer.outcomes());
        new RecallCall(forwarder, leader, producing.recalls).addTo(parts.table());

        HalfTopics halves = new HalfTopics(state.halves(), state.topics(), services.raftRead::await, pool::tryExecute);
        new EndTransactionCall(forwarder, sessions, halves, producing.transactions).addTo(parts.table());
    }
}
