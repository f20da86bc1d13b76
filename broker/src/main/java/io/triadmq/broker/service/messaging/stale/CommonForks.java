package io.triadmq.broker.service.messaging.stale;

import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.entry.ConsumerCommand.SaveOffsets;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.MetadataCommand.PutSetting;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.state.Losses;
import io.triadmq.broker.store.state.Settings;
import io.triadmq.broker.store.state.TermHistory;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.raftlog.Takeover;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns consumers to the <em>common fork</em> after both sites have taken over. That is the point at which the two histories parted.
 *
 * <p>The loss that ends such a split records the queues' ends of that later moment, which are too high for a consumer of the other
 * history. Such a consumer may also have come here during the split, and raised its consumer group's offset. So every node looks up the
 * queues' ends at the common fork, and the leader resets all higher offsets to them, once. The replicated setting {@code fork/TERM}
 * then holds the number of the loss, and the time of the fork.
 *
 * <p>Thread-safe; never blocks. The lookups run in a pool.
 */
public final class CommonForks implements AbandonedHistories {
    private static final Logger LOG = LoggerFactory.getLogger(CommonForks.class);

    public static final long TICK_MILLIS = 500;

    private static final String PREFIX = "fork/";

    /**
     * Each site may have begun with entries that were not committed, and that the other site lacked. A leader without a majority
     * appends those for an election timeout at most.
     */
    private static final Duration UNCOMMITTED_TAIL = Duration.ofMinutes(1);

    private static final int OFFSETS_PER_ENTRY = 1_000;

    /** The loss number of a fork whose setting is not written yet. Every consumer's number is lower. */
    private static final long UNRECORDED = Long.MAX_VALUE;

    /** @param term of the takeover that gave the other history up */
    private record CommonFork(long term, long loss, long timeMillis) {
        static CommonFork parse(String name, String text) {
            String[] words = text.split(" ", 2);
            return new CommonFork(
                    Long.parseLong(name.substring(PREFIX.length())),
                    Long.parseLong(words[0]),
                    Long.parseLong(words[1]));
        }

        PutSetting recordedWith(long lossNumber) {
            return new PutSetting(PREFIX + term, lossNumber + " " + timeMillis);
        }
    }

    private final Supplier<List<Takeover>> takeovers;
    private final Settings settings;
    private final TermHistory terms;
    private final TopicTable topics;
    private final ConsumeQueueIndex index;
    private final ConsumerOffsets offsets;
    private final Losses losses;
    private final Leadership leadership;
    private final CommandProposer proposer;
    private final Predicate<Runnable> pool;

    /** By the fork's time. */
    private final Map<Long, Map<QueueId, Long>> ends = new ConcurrentHashMap<>();

    private final AtomicBoolean working = new AtomicBoolean();
    private volatile List<CommonFork> forks = List.of();
    private volatile boolean lastTakeoverLost;

    /** A full disk must not stop consumers, so they wait for the first attempt only. */
    private volatile boolean attemptFailed;

    /** @param pool runs a task that reads from disk, and returns false if it has no room */
    public CommonForks(
            Supplier<List<Takeover>> takeovers,
            Settings settings,
            TermHistory terms,
            TopicTable topics,
            ConsumeQueueIndex index,
            ConsumerOffsets offsets,
            Losses losses,
            Leadership leadership,
            CommandProposer proposer,
            Predicate<Runnable> pool) {
        this.takeovers = takeovers;
        this.settings = settings;
        this.terms = terms;
        this.topics = topics;
        this.index = index;
        this.offsets = offsets;
        this.losses = losses;
        this.leadership = leadership;
        this.proposer = proposer;
        this.pool = pool;
        refresh();
    }

    @Override
    public boolean mayStillServe() {
        return lastTakeoverLost;
    }

    @Override
    public boolean isSettled() {
        return attemptFailed || forks.stream().allMatch(fork -> hasEnds(fork) && fork.loss() != UNRECORDED);
    }

    @Override
    public long endAfter(long number, QueueId queue) {
        return forks.stream()
                .filter(fork -> fork.loss() > number)
                .mapToLong(
                        fork -> ends.getOrDefault(fork.timeMillis(), Map.of()).getOrDefault(queue, 0L))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Begins the work for one fork, if any has work left. */
    public void tick() {
        if (!working.compareAndSet(false, true)) {
            return;
        }
        refresh();
        CommonFork next = forks.stream().filter(this::needsWork).findFirst().orElse(null);
        if (next == null || !pool.test(() -> settle(next))) {
            working.set(false);
        }
    }

    private void refresh() {
        List<Takeover> all = takeovers.get();
        List<CommonFork> found = new ArrayList<>();
        settings.startingWith(PREFIX).forEach((name, text) -> found.add(CommonFork.parse(name, text)));
        for (Takeover takeover : all) {
            if (takeover.sharedUntil().isPresent() && found.stream().noneMatch(it -> it.term() == takeover.term())) {
                Instant time = takeover.sharedUntil().get().minus(UNCOMMITTED_TAIL);
                found.add(new CommonFork(takeover.term(), UNRECORDED, Math.max(0, time.toEpochMilli())));
            }
        }
        forks = List.copyOf(found);
        lastTakeoverLost = !all.isEmpty() && !all.get(all.size() - 1).proven();
    }

    /** A node that has not applied the takeover's term may still lack messages from before the fork. */
    private boolean needsWork(CommonFork fork) {
        if (fork.loss() != UNRECORDED) {
            return !hasEnds(fork);
        }
        return leadership.current().leading() && terms.terms().stream().anyMatch(term -> term.term() >= fork.term());
    }

    private boolean hasEnds(CommonFork fork) {
        return ends.containsKey(fork.timeMillis());
    }

    private void settle(CommonFork fork) {
        try {
            if (!hasEnds(fork)) {
                ends.put(fork.timeMillis(), endsAt(fork.timeMillis()));
            }
            if (fork.loss() == UNRECORDED) {
                propose(rewinding(fork), 0);
            } else {
                working.set(false);
            }
        } catch (RuntimeException e) {
            LOG.error("cannot find the queues' ends at the common fork; trying again", e);
            finish(/* failed= */ true);
        }
    }

    private Map<QueueId, Long> endsAt(long timeMillis) {
        Map<QueueId, Long> found = new HashMap<>();
        for (TopicSettings topic : topics.all()) {
            for (int number = 0; number < index.usedQueues(topic.id()); number++) {
                QueueId queue = new QueueId(topic.id(), number);
                found.put(queue, index.firstOffsetAtOrAfter(queue, timeMillis));
            }
        }
        return found;
    }

    /** The setting comes last, so the next leader repeats resets that were interrupted. */
    private List<GroupCommand> rewinding(CommonFork fork) {
        Map<QueueId, Long> endsAtFork = ends.getOrDefault(fork.timeMillis(), Map.of());
        List<SaveOffsets.Offset> resets = new ArrayList<>();
        for (String group : offsets.groups().stream().sorted().toList()) {
            offsets.ofGroup(group).forEach((queue, saved) -> {
                long end = Math.max(index.range(queue).min(), endsAtFork.getOrDefault(queue, 0L));
                if (saved > end) {
                    // Any reset number but NOT_SAID makes apply number the reset.
                    resets.add(new SaveOffsets.Offset(group, queue, end, "", /* lockEpoch= */ 0, /* lastReset= */ 0));
                }
            });
        }
        LOG.warn(
                "both sites had taken over: resetting {} consumer offsets to {}, before the histories diverged",
                resets.size(),
                Instant.ofEpochMilli(fork.timeMillis()));
        List<GroupCommand> commands = new ArrayList<>();
        for (int from = 0; from < resets.size(); from += OFFSETS_PER_ENTRY) {
            List<SaveOffsets.Offset> batch = resets.subList(from, Math.min(resets.size(), from + OFFSETS_PER_ENTRY));
            commands.add(new SaveOffsets(List.copyOf(batch), /* reset= */ true, /* whileConsumed= */ true));
        }
        commands.add(fork.recordedWith(losses.last()));
        return commands;
    }

    private void propose(List<GroupCommand> commands, int next) {
        proposer.propose(commands.get(next), outcome -> {
            boolean applied = outcome instanceof Outcome.Done;
            if (applied && next + 1 < commands.size()) {
                propose(commands, next + 1);
            } else {
                finish(!applied);
            }
        });
    }

    private void finish(boolean failed) {
        attemptFailed = failed;
        working.set(false);
    }
}
