package io.triadmq.broker.compat.settings;

import io.triadmq.broker.cluster.upkeep.groups.GroupReporter;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.state.TermHistory;
import io.triadmq.protocol.cluster.ClusterSetting;
import io.triadmq.protocol.cluster.ClusterSettings;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.message.DelayLevels;
import io.triadmq.protocol.transport.RpcClient;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Synchronizes the last-writer-wins cluster settings between this broker group and the NameServers. Owned by the
 * registration thread, except for {@link #change}.
 *
 * <p>Those settings hold the write bans and the entries of ORDER_TOPIC_CONFIG. They apply until an upgrade moves them
 * into the catalog, the cluster-wide metadata that one broker group owns.
 */
public final class SettingsSync implements GroupReporter.WithoutOwner {

    private static final long CORRECTION_NANOS = Duration.ofMillis(800).toNanos();
    private static final long RETRY_MILLIS = 20;
    private static final int ATTEMPTS = 100;

    private final String group;
    private final Supplier<@Nullable DelayLevels> delayLevels;
    private final Catalog catalog;
    private final Leadership leadership;
    private final TermHistory terms;
    private final StoredSettings stored;
    private final OwnEntry ownEntry;
    private final RpcClient rpc;
    private final ScheduledExecutorService timer;
    private final Clock clock;

    /** A correction reads all topics, and a client that creates many causes up to 100 claims a second. */
    private long correctedNanos = Environment.current().nanoTime() - CORRECTION_NANOS;

    public SettingsSync(
            String group,
            Supplier<@Nullable DelayLevels> delayLevels,
            Catalog catalog,
            Leadership leadership,
            TermHistory terms,
            StoredSettings stored,
            OwnEntry ownEntry,
            RpcClient rpc,
            ScheduledExecutorService timer,
            Clock clock) {
        this.group = group;
        this.delayLevels = delayLevels;
        this.catalog = catalog;
        this.leadership = leadership;
        this.terms = terms;
        this.stored = stored;
        this.ownEntry = ownEntry;
        this.rpc = rpc;
        this.timer = timer;
        this.clock = clock;
    }

    /**
     * The command that a new broker group needs before its other defaults; empty for any other broker group. The first leader of every
     * release stores the delay levels, so only a new broker group lacks them.
     */
    public static Optional<GroupCommand> foundingCommand(
            String group, Supplier<@Nullable DelayLevels> delayLevels, TermHistory terms) {
        return delayLevels.get() != null
                ? Optional.empty()
                : Optional.of(StoredSettings.row(new NamespaceDefaults(group, terms.founded()).atFounding()));
    }

    @Override
    public long digest() {
        return stored.current().digest();
    }

    @Override
    public void correct(Runnable changed) {
        long now = Environment.current().nanoTime();
        if (now - correctedNanos >= CORRECTION_NANOS && leadership.current().leading()) {
            correctedNanos = now;
            ClusterSettings current = stored.current();
            Optional<ClusterSetting> namespaces =
                    delayLevels.get() == null ? Optional.empty() : defaults().correction(current);
            store(
                    Stream.concat(ownEntry.correction(current).stream(), namespaces.stream())
                            .toList(),
                    changed);
        }
    }

    @Override
    public CompletableFuture<?> exchange(String nameServer, Runnable changed) {
        return new SettingsTransfer(rpc, nameServer, timer)
                .exchange(stored.current())
                .thenAcceptAsync(theirs -> store(theirs, changed), timer);
    }

    private void store(List<ClusterSetting> versions, Runnable changed) {
        if (!versions.isEmpty() && leadership.current().leading() && !catalog.hasOwner()) {
            stored.store(versions, changed);
        }
    }

    private NamespaceDefaults defaults() {
        return new NamespaceDefaults(group, terms.founded());
    }

    public boolean separatesNamespaces() {
        return defaults().separates(stored.current());
    }

    /** Switches the separation of namespaces. The other broker groups learn of it through the NameServers. */
    public void change(boolean separate, Consumer<Outcome<?>> done) {
        change(separate, ATTEMPTS, done);
    }

    private void change(boolean separate, int attempts, Consumer<Outcome<?>> done) {
        ClusterSetting version =
                stored.current().nextVersion(NamespaceDefaults.KEY, Boolean.toString(separate), clock.instant());
        if (attempts == 0) {
            done.accept(Outcome.refused(Cause.OVERLOADED, "other cluster settings are being stored; try again"));
        } else if (!stored.tryStore(List.of(version), done)) {
            var unused =
                    timer.schedule(() -> change(separate, attempts - 1, done), RETRY_MILLIS, TimeUnit.MILLISECONDS);
        }
    }
}
