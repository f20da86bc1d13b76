package io.triadmq.broker.service.upkeep.drain;

import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.protocol.cluster.DrainOrder;
import io.triadmq.protocol.cluster.DrainStatus;
import io.triadmq.protocol.cluster.DrainStatus.Item;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.condition.ConditionKind;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and ends a drain, and decides when the broker group can be switched off. Runs on the leader. Thread-safe.
 *
 * <p>A drain retires a broker group: sends are refused after a grace period, and consumers empty the queues. The broker
 * group then leaves the catalog, which is the cluster-wide record of broker groups and topics.
 */
public final class DrainService {
    private static final Logger LOG = LoggerFactory.getLogger(DrainService.class);

    /** A send that was accepted at the end of the grace period needs a moment to be applied. */
    private static final long SETTLE_MILLIS = 1_000;

    private static final int MAX_IGNORED = 1_000;
    private static final Pattern TOPIC = Pattern.compile("[%|\\w-]{1,255}");

    private final DrainState drain;
    private final Remains remains;
    private final CommandProposer proposer;
    private final Supplier<CompletableFuture<Boolean>> departure;
    private final Clock clock;

    /** @param departure leaves the catalog, and says whether the other broker groups will learn that without this one */
    public DrainService(
            DrainState drain,
            Remains remains,
            CommandProposer proposer,
            Supplier<CompletableFuture<Boolean>> departure,
            Clock clock) {
        this.departure = departure;
        this.drain = drain;
        this.remains = remains;
        this.proposer = proposer;
        this.clock = clock;
    }

    /** Repeating an order does not extend the grace period. */
    public void order(DrainOrder order, Consumer<Outcome<?>> done) {
        Set<String> ignored = new TreeSet<>(drain.ignoredTopics());
        ignored.addAll(order.ignoredTopics());
        if (order.undo()) {
            LOG.info("event=drain-undone");
            proposer.proposeAll(DrainState.undo(), done);
        } else if (order.graceSeconds() < 0 || order.graceSeconds() > DrainOrder.MAX_GRACE_SECONDS) {
            done.accept(Outcome.refused(
                    Cause.INVALID_PARAMETER,
                    "the grace period is 0 to " + DrainOrder.MAX_GRACE_SECONDS + " s, got " + order.graceSeconds()));
        } else if (ignored.size() > MAX_IGNORED || !ignored.stream().allMatch(TOPIC.asMatchPredicate())) {
            done.accept(Outcome.refused(
                    Cause.INVALID_PARAMETER,
                    "a drain ignores at most " + MAX_IGNORED
                            + " topics, whose names have letters, digits, '%', '|', '_' and '-'"));
        } else {
            List<GroupCommand> commands = new ArrayList<>(List.of(DrainState.ignore(ignored)));
            if (!drain.isOrdered()) {
                LOG.info("event=drain-ordered graceSeconds={}", order.graceSeconds());
                commands.add(DrainState.closeAt(clock.millis() + TimeUnit.SECONDS.toMillis(order.graceSeconds())));
            }
            proposer.proposeAll(commands, done);
        }
    }

    /** Lists what is left. A changed verdict is replicated before it is reported. Reads from disk. */
    public void status(Consumer<Outcome<DrainStatus>> done) {
        long closesAt = drain.closesAt();
        long now = clock.millis();
        List<Item> items = remains.list(drain.ignoredTopics());
        if (!drain.isOrdered()) {
            done.accept(Outcome.done(new DrainStatus(DrainStatus.SERVING, 0, items)));
        } else if (now - SETTLE_MILLIS < closesAt) {
            done.accept(Outcome.done(new DrainStatus(DrainStatus.CLOSING, Math.max(0, closesAt - now), items)));
        } else {
            // One pass can miss a message that a consumer sends back meanwhile, from a queue to the timers.
            judge(closesAt, blocks(items) ? items : remains.list(drain.ignoredTopics()), done);
        }
    }

    private void judge(long closesAt, List<Item> items, Consumer<Outcome<DrainStatus>> done) {
        boolean drained = !blocks(items);
        DrainStatus status = new DrainStatus(drained ? DrainStatus.DRAINED : DrainStatus.DRAINING, 0, items);
        if (drained == drain.isDrained()) {
            report(Outcome.done(status), done);
        } else {
            LOG.info("event=drain-state state={}", status.state());
            proposer.propose(
                    DrainState.verdict(closesAt, drained), outcome -> report(outcome.map(applied -> status), done));
        }
    }

    /**
     * Reports "drained" only after the broker group has left the catalog. After a change of a topic's queues, orderly
     * consumers wait for every broker group that the catalog lists, so a stopped one would block them.
     */
    private void report(Outcome<DrainStatus> verdict, Consumer<Outcome<DrainStatus>> done) {
        if (!drain.isDrained()) {
            done.accept(verdict);
            return;
        }
        var unused = departure
                .get()
                .exceptionally(failure -> false)
                .thenAccept(left -> done.accept(left ? verdict : verdict.map(DrainService::stillAMember)));
    }

    private static DrainStatus stillAMember(DrainStatus status) {
        List<Item> items = new ArrayList<>(status.items());
        items.add(new Item(Item.MEMBERSHIP, null, null, 1, /* blocks= */ true));
        return new DrainStatus(DrainStatus.DRAINING, 0, items);
    }

    private static boolean blocks(List<Item> items) {
        return items.stream().anyMatch(Item::blocks);
    }

    /** A warning while a drain is ordered. Any node; never blocks. */
    public List<NodeCondition> conditions(String group) {
        if (!drain.isOrdered()) {
            return List.of();
        }
        String problem = drain.isDrained()
                ? "the broker group is drained and can be switched off"
                : "the broker group is being drained, so producers are kept away";
        return List.of(ConditionKind.DRAINING.of(
                group, problem, "triad broker drain " + group + " shows what is left, and --undo lets producers back"));
    }
}
