package io.triadmq.broker.cluster.upkeep.groups;

import io.triadmq.broker.config.GrpcConfig;
import io.triadmq.broker.service.catalog.copy.Placements;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.store.state.TermHistory;
import io.triadmq.protocol.cluster.DrainStatus;
import io.triadmq.protocol.message.DelayLevels;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads and changes the cluster's setting {@code separateGrpcNamespaces}. Thread-safe, never blocks.
 *
 * <p>The setting decides whether a gRPC client's namespace becomes a prefix of its topic names, or is ignored. A change
 * points those clients at other topics, so it is refused while it could strand unconsumed messages.
 *
 * <p>All broker groups follow a change within seconds, in either direction.
 */
public final class NamespaceSwitch {

    /** Where the setting is kept. */
    public interface Store {

        boolean isOn();

        void change(boolean separate, Consumer<Outcome<?>> done);
    }

    private final String group;
    private final Supplier<@Nullable DelayLevels> delayLevels;
    private final TermHistory terms;
    private final Store store;
    private final Placements placements;
    private final Consumer<Consumer<Outcome<DrainStatus>>> backlog;

    /** @param backlog lists the messages that this broker group has yet to deliver; must not block */
    public NamespaceSwitch(
            String group,
            Supplier<@Nullable DelayLevels> delayLevels,
            TermHistory terms,
            Store store,
            Placements placements,
            Consumer<Consumer<Outcome<DrainStatus>>> backlog) {
        this.backlog = backlog;
        this.group = group;
        this.delayLevels = delayLevels;
        this.terms = terms;
        this.store = store;
        this.placements = placements;
    }

    /**
     * False until this node has applied the first entries of its broker group, which store its creation time and its
     * delay levels.
     */
    public boolean isKnown() {
        return delayLevels.get() != null && terms.founded() != 0;
    }

    public boolean isOn() {
        return store.isOn();
    }

    /** Runs on the leader. */
    public void change(String value, Consumer<Outcome<?>> done) {
        String flag = value.replace(NamespaceBacklog.CHECKED, "").strip().toLowerCase(Locale.ROOT);
        boolean separate = Boolean.parseBoolean(flag);
        if (!flag.equals("true") && !flag.equals("false")) {
            done.accept(Outcome.refused(
                    Cause.INVALID_REQUEST, GrpcConfig.NAMESPACES + " is '" + value + "', expected true or false"));
        } else if (value.endsWith(NamespaceBacklog.CHECKED) || separate == isOn()) {
            store.change(separate, done);
        } else {
            backlog.accept(outcome -> {
                if (outcome instanceof Outcome.Done<DrainStatus> listed) {
                    NamespaceBacklog.refusal(separate, listed.value().items())
                            .or(this::uncheckedGroups)
                            .ifPresentOrElse(
                                    reason -> done.accept(Outcome.refused(Cause.INVALID_REQUEST, reason)),
                                    () -> store.change(separate, done));
                } else {
                    done.accept(outcome);
                }
            });
        }
    }

    private Optional<String> uncheckedGroups() {
        return placements.expected().keySet().stream()
                .filter(name -> !name.equals(group))
                .findFirst()
                .map(name -> "the change could hide messages in broker group " + name
                        + "; use triad broker config, which checks every broker group");
    }
}
