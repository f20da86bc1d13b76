package io.triadmq.broker.lifecycle;

import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.config.ConfigException;
import io.triadmq.broker.service.catalog.setting.SharedSettings;
import io.triadmq.broker.store.apply.StoppedState;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.catalog.LocalRecord;
import io.triadmq.broker.store.kv.StoreException;
import io.triadmq.broker.store.state.TermHistory;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a configured {@code brokerClusterName} that differs from the cluster name in the node's data, unless the
 * operator asks for a rename.
 *
 * <p>The stored name is part of the catalog, the cluster-wide metadata, so a new node has none. Data that was restored
 * from a backup has none either until it has served, and so takes the configured name.
 *
 * <p>{@code triad config check} reports such a difference too. A node with an empty store learns the name from its
 * broker group, and stops with exit code 2 if it differs. Broker groups that were renamed and get their old name back
 * rejoin the others with all their messages.
 */
public final class ClusterName {
    /** A running node replaces the files of its state, which can fail a read. */
    private static final int READ_ATTEMPTS = 3;

    private ClusterName() {}

    /** Null if the store has no name. */
    public static @Nullable String of(Catalog ownedCatalog, TermHistory terms) {
        return of(ownedCatalog, terms.founded());
    }

    private static @Nullable String of(Catalog catalog, long founded) {
        return catalog.readConsistently(() -> {
            LocalRecord.Home home = catalog.local(LocalRecord.Home.class);
            // A restore gives the broker group a new founding time. A record with another time is the original's.
            boolean named = catalog.hasOwner() && home != null && home.store().founded() == founded;
            return named ? catalog.cluster().name() : null;
        });
    }

    /** As of the state's last flush. Null also for a state that cannot be read, because a start rebuilds that from the log. */
    static @Nullable String inDirectory(Path stateDirectory) {
        for (int attempt = 0; attempt < READ_ATTEMPTS && Files.isDirectory(stateDirectory); attempt++) {
            try (StoppedState state = new StoppedState(stateDirectory)) {
                return of(state.catalog(), state.founded());
            } catch (StoreException unreadable) {
                // The next attempt opens the new files.
            }
        }
        return null;
    }

    /** @throws ConfigException the store has another name, and the settings do not ask to rename it */
    public static void require(BrokerConfig config, @Nullable String stored) {
        if (!allows(config, stored)) {
            throw refusal(config, String.valueOf(stored));
        }
    }

    static boolean allows(BrokerConfig config, @Nullable String stored) {
        return stored == null
                || stored.equals(config.identity().cluster())
                || stored.equals(config.effective().get(SharedSettings.PREVIOUS_CLUSTER_NAME));
    }

    static ConfigException refusal(BrokerConfig config, String stored) {
        return new ConfigException(
                "key 'brokerClusterName' is '" + config.identity().cluster() + "', but the store of "
                        + config.identity().group() + " belongs to the cluster '" + stored + "'; set brokerClusterName="
                        + stored
                        + ". To rename the cluster, give all its nodes the new name and previousClusterName=" + stored);
    }
}
