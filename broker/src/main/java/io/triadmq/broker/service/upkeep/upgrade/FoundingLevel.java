package io.triadmq.broker.service.upkeep.upgrade;

import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.sequencer.Proposals;
import io.triadmq.broker.store.state.TermHistory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises a new broker group from {@link FeatureLevel#FLOOR} to the highest feature level that all its members know.
 *
 * <p>The group's first leader does so in its first term. Leadership can change before all members have answered, so a
 * later leader does so too, if it already ran when the group was founded and that is less than a minute ago. An upgrade
 * restarts a node, so a group that an older version founded never raises its level here. The lowest level that a member
 * has ever reported is the limit: upgrading that member later must not end rollback without an operator. Thread-safe,
 * does not block.
 *
 * <p>The feature level says which formats a broker group may write into its log. A broker group is founded when its
 * first term begins.
 */
public final class FoundingLevel {
    /** How often to call {@link #check}. */
    public static final long CHECK_MILLIS = 100;

    private static final long NEW_MILLIS = 60_000;

    /** The log runs a moment before the node's start time, and the founder's clock may differ from this node's. */
    private static final long START_MILLIS = 3_000;

    private static final Logger LOG = LoggerFactory.getLogger(FoundingLevel.class);

    private final Leadership leadership;
    private final TermHistory terms;
    private final FeatureLevel level;
    private final Supplier<CompletableFuture<MemberLevels>> members;
    private final Proposals proposals;
    private final LongSupplier wallClock;
    private final long startMillis;
    private final AtomicInteger limit = new AtomicInteger(FeatureLevel.KNOWN);
    private final AtomicBoolean inFlight = new AtomicBoolean();

    /**
     * @param members asks the members, this node included
     * @param startMillis when this node had opened its log. On a slow machine, its checks begin many seconds later.
     */
    public FoundingLevel(
            Leadership leadership,
            TermHistory terms,
            FeatureLevel level,
            Supplier<CompletableFuture<MemberLevels>> members,
            Proposals proposals,
            LongSupplier wallClock,
            long startMillis) {
        this.leadership = leadership;
        this.terms = terms;
        this.level = level;
        this.members = members;
        this.proposals = proposals;
        this.wallClock = wallClock;
        this.startMillis = startMillis;
    }

    /** Asks the members and raises the level, if that is still to be done. */
    public void check() {
        if (level.current() >= limit.get() || !leadsNewGroup() || !inFlight.compareAndSet(false, true)) {
            return;
        }
        var unused = members.get().thenAccept(this::raise).exceptionally(failure -> {
            LOG.warn("the members' feature levels are not known yet: {}", failure.toString());
            inFlight.set(false);
            return null;
        });
    }

    private void raise(MemberLevels answers) {
        int target = limit.updateAndGet(answers::lowest);
        if (target > level.current() && answers.obstacles(target).isEmpty() && leadsNewGroup()) {
            LOG.info(
                    "this broker group is new and all its members know feature level {}: it starts at that level",
                    target);
            proposals.propose(new GroupCommand.RaiseFeatureLevel(target), outcome -> inFlight.set(false));
        } else {
            inFlight.set(false);
        }
    }

    private boolean leadsNewGroup() {
        Leadership.View view = leadership.current();
        if (!view.leading()) {
            return false;
        }
        List<TermHistory.Term> all = terms.terms();
        long founded = terms.founded();
        return (all.size() == 1 && all.get(0).term() == view.term())
                || (founded >= startMillis - START_MILLIS && wallClock.getAsLong() - founded < NEW_MILLIS);
    }
}
