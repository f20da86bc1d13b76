package io.triadmq.broker.wiring;

import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.config.LiveConfig;
import io.triadmq.broker.config.NodeIdentity;
import io.triadmq.broker.service.catalog.setting.AgreedSettings;
import io.triadmq.broker.service.catalog.setting.SharedSettings;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.state.LiveRoster;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.broker.store.sequencer.GroupClock;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.broker.threads.BrokerThreads;
import io.triadmq.protocol.message.DelayLevels;
import io.triadmq.protocol.message.HostAddress;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The objects from which every layer of a node is built. Only this package's assembly classes see the record; they pass
 * each service and handler the few parts that it needs.
 *
 * @param live the settings that can change while the broker runs
 * @param clientAddress this node's {@code host:port} for clients
 * @param storeHost the same address, as message records hold it
 * @param roster the current members of the broker group
 */
record NodeBase(
        BrokerConfig config,
        LiveConfig live,
        Replica replica,
        BrokerThreads threads,
        String clientAddress,
        HostAddress storeHost,
        LiveRoster roster,
        AgreedSettings agreed) {
    /** For a broker group of one node. */
    NodeBase(
            BrokerConfig config,
            LiveConfig live,
            Replica replica,
            BrokerThreads threads,
            String clientAddress,
            HostAddress storeHost) {
        this(
                config,
                live,
                replica,
                threads,
                clientAddress,
                storeHost,
                LiveRoster.of(config.identity(), replica.log()),
                new AgreedSettings(
                        replica.state().settings(),
                        replica.state().leadership(),
                        replica.state().terms(),
                        () -> true));
    }

    NodeIdentity identity() {
        return config.identity();
    }

    /** The broker group's time. */
    GroupClock clock() {
        return replica.clock();
    }

    /** Why a majority of the voters is too few copies for the settings; null if it is enough. */
    @Nullable
    String tooFewCopies() {
        int wanted = config.sends().minCopies();
        int majority = wanted <= 1 ? 1 : roster.current().voters().size() / 2 + 1;
        return majority >= wanted
                ? null
                : "inSyncReplicas or minInSyncReplicas asks for " + wanted + " copies, and a majority of the voters is "
                        + majority;
    }

    /** This node's values of the settings on which its broker group must agree. */
    Map<String, String> sharedSettings() {
        return SharedSettings.of(live);
    }

    ReplicaState state() {
        return replica.state();
    }

    long logEnd() {
        return replica.log().status().endPosition();
    }

    Leadership leadership() {
        return replica.state().leadership();
    }

    /** The replicated delay levels, or the configured ones until a leader has stored them. */
    DelayLevels delayLevels() {
        return Objects.requireNonNullElse(state().levels().get(), config.delayLevels());
    }
}
