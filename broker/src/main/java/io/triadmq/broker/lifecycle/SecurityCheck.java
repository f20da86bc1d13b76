package io.triadmq.broker.lifecycle;

import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.config.BrokerSecurity;
import io.triadmq.broker.config.ConfigException;
import io.triadmq.broker.store.apply.StoppedState;
import io.triadmq.broker.store.kv.StoreException;
import io.triadmq.protocol.internal.access.StartVerdict;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;

/**
 * Judges a broker's security settings before it opens a port. A broker that would fall back to loopback by default does
 * not start if its store has served other machines, because their clients would be cut off without notice.
 */
public final class SecurityCheck {
    /** A running node replaces the files of its state, which can fail a read. */
    private static final int READ_ATTEMPTS = 3;

    private SecurityCheck() {}

    /** @throws ConfigException if the broker must not start */
    public static StartVerdict.Starts require(BrokerConfig config) {
        StartVerdict.Starts verdict = BrokerSecurity.require(config);
        if (!verdict.isLoopbackOnly() || !config.access().bindAddressUnset()) {
            return verdict;
        }
        return BrokerSecurity.require(
                config, config.replicated(), servedAddresses(config.store().stateDirectory()));
    }

    /** As of the state's last flush. Empty for a state that cannot be read, because a start rebuilds that from the log. */
    private static Collection<String> servedAddresses(Path stateDirectory) {
        for (int attempt = 0; attempt < READ_ATTEMPTS && Files.isDirectory(stateDirectory); attempt++) {
            try (StoppedState state = new StoppedState(stateDirectory)) {
                return state.leaderAddresses();
            } catch (StoreException unreadable) {
                // The next attempt opens the new files.
            }
        }
        return List.of();
    }
}
