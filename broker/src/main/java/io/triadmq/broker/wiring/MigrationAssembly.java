package io.triadmq.broker.wiring;

import io.triadmq.broker.cluster.messaging.migration.RegistrationFrames;
import io.triadmq.broker.cluster.messaging.migration.RocketMqRegistrar;
import io.triadmq.broker.remoting.migration.MigrationHandlers;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.upkeep.migration.MemberArrival;
import io.triadmq.broker.service.upkeep.migration.MigrationService;
import io.triadmq.broker.service.upkeep.migration.MigrationState;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.transport.NettyRpcClient;
import io.triadmq.protocol.transport.RequestRouter;
import io.triadmq.protocol.transport.RpcClient;
import java.util.function.IntSupplier;

/** Assembles the broker's part of a migration from RocketMQ. */
final class MigrationAssembly {
    private MigrationAssembly() {}

    /** @param permission the mask that this node registers at TriadMQ's NameServers */
    static RocketMqRegistrar registrar(NodeBase node, MemberArrival arrival, IntSupplier permission) {
        MigrationState state = stateOf(node);
        RegistrationFrames frames = new RegistrationFrames(
                node.roster(),
                node.clientAddress(),
                node.leadership(),
                node.state().topics(),
                state,
                permission);
        return new RocketMqRegistrar(
                state,
                arrival,
                frames,
                node.roster(),
                node.leadership(),
                MigrationAssembly::plainClient,
                node.threads().registration());
    }

    static MemberArrival arrival(NodeBase node) {
        return new MemberArrival(Environment.current()::nanoTime, stateOf(node)::includes, name -> {
            TopicSettings topic = node.state().topics().get(name);
            return topic != null && topic.readable();
        });
    }

    static MigrationHandlers handlers(NodeBase node, CommandProposer proposer) {
        return new MigrationHandlers(
                new MigrationService(stateOf(node), node.state().topics(), proposer));
    }

    static MigrationState stateOf(NodeBase node) {
        return new MigrationState(node.state().settings(), node.state().terms());
    }

    /** RocketMQ's NameServers check no signature, and have no certificate that this cluster trusts. */
    private static RpcClient plainClient() {
        return Environment.current()
                .newRpcClient(
                        NettyRpcClient.DEFAULT_CONNECT_TIMEOUT,
                        RequestRouter.builder().build(),
                        RpcClient.DisconnectListener.NONE,
                        null);
    }
}
