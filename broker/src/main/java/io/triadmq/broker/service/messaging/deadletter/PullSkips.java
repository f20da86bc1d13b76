package io.triadmq.broker.service.messaging.deadletter;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.messaging.group.GroupMembership;
import io.triadmq.broker.service.messaging.lane.LaneScans;
import io.triadmq.broker.service.messaging.offset.StalledListeners;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.store.entry.ConsumerCommand.SaveOffsets;
import io.triadmq.broker.store.entry.ConsumerCommand.SaveProgress;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.state.QueueLocks;
import io.triadmq.protocol.body.FinishedOffsets;
import io.triadmq.protocol.deadletter.SkipAnswer;
import io.triadmq.protocol.deadletter.SkipResult;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Moves a message that blocks an orderly pull consumer to the dead letters, at an operator's request. The method
 * depends on the "owner", the consumer that holds the queue's lock:
 *
 * <ul>
 *   <li>TriadMQ's consumer stores the dead letter itself. It alone knows which later messages it has finished.
 *   <li>For RocketMQ's own ("stock") consumer, the leader stores the dead letter and
 *       resets the queue.
 *   <li>Without members, the leader stores the dead letter and advances the saved progress.
 * </ul>
 *
 * <p>Thread-safe.
 */
public final class PullSkips {
    /**
     * A message can be skipped only between two listener calls. The leader asks RocketMQ's consumer this many times to
     * catch such a pause. That takes about 1.5 s, as long as TriadMQ's consumer waits for one.
     */
    private static final int STOCK_LOOKS = 15;

    private static final long STOCK_LOOK_MILLIS = 100;

    /** A filter spreads the messages of a batch over many offsets. The limit bounds the memory for a list of those offsets. */
    private static final int MAX_BATCH_SPAN = 500_000;

    private final ConsumeQueueIndex index;
    private final LaneScans lanes;
    private final ConsumerOffsets offsets;
    private final QueueLocks locks;
    private final GroupMembership membership;
    private final MemberCalls members;
    private final StalledListeners stalls;
    private final DeadLetterWriter letters;
    private final LongSupplier logTime;
    private final ScheduledExecutorService timer;
    private final Executor pool;

    /** @param pool reads the index */
    public PullSkips(
            ConsumeQueueIndex index,
            LaneScans lanes,
            ConsumerOffsets offsets,
            QueueLocks locks,
            GroupMembership membership,
            MemberCalls members,
            StalledListeners stalls,
            DeadLetterWriter letters,
            LongSupplier logTime,
            ScheduledExecutorService timer,
            Executor pool) {
        this.index = index;
        this.lanes = lanes;
        this.offsets = offsets;
        this.locks = locks;
        this.membership = membership;
        this.members = members;
        this.stalls = stalls;
        this.letters = letters;
        this.logTime = logTime;
        this.timer = timer;
        this.pool = pool;
    }

    CompletableFuture<Outcome<SkipResult>> skip(QueuedMessage message) {
        QueueLocks.Lock lock = locks.get(message.group(), message.queue());
        boolean stock = lock != null && locks.hasStockOwner(message.group(), message.queue());
        if (savedProgress(message).isFinished(message.offset())) {
            if (lock != null && stock && isResetUnnoticed(message)) {
                members.continueAfter(lock.owner(), message); // The leader that stored the skip may have died first.
            }
            return completedFuture(Outcome.done(SkipResult.ALREADY_FINISHED));
        }
        Optional<List<ConsumerMember>> known = membership.members(message.group());
        if (known.isEmpty()) {
            return completedFuture(PopSkips.membersUnknown(message));
        }
        if (lock == null
                || known.get().stream().noneMatch(member -> member.clientId().equals(lock.owner()))) {
            return withoutOwner(message, lock, known.get());
        }
        String owner = lock.owner();
        return stock
                ? askStockConsumer(owner, message, STOCK_LOOKS)
                : ask(
                        owner,
                        members.skip(owner, message),
                        answer -> answer.isPresent()
                                ? completedFuture(outcomeOf(answer.get(), owner, message))
                                : completedFuture(SkipService.refused("the client of member " + owner
                                        + " cannot skip a message; stop the consumers and repeat the command")));
    }

    /** A member without an answer may still act on the request, so the outcome is unknown, and the tool retries. */
    private <T> CompletableFuture<Outcome<SkipResult>> ask(
            String owner, CompletableFuture<T> answer, Function<T, CompletableFuture<Outcome<SkipResult>>> next) {
        return answer.<Outcome<T>>handle((value, failure) -> failure == null
                        ? Outcome.done(value)
                        : new Outcome.Unknown<>("member " + owner
                                + " has not confirmed the skip, so repeat the command: " + failure.getMessage()))
                .thenComposeAsync(
                        outcome -> outcome instanceof Outcome.Done<T> done
                                ? next.apply(done.value())
                                : completedFuture(outcome.failure()),
                        pool);
    }

    private Outcome<SkipResult> outcomeOf(SkipAnswer answer, String owner, QueuedMessage message) {
        return switch (answer) {
            case SKIPPED -> Outcome.done(SkipResult.SKIPPED);
            case FINISHED -> Outcome.done(SkipResult.ALREADY_FINISHED);
            case RUNNING -> SkipService.running(owner, message);
            case NOT_BLOCKING -> notBlocking(owner, message);
            case EARLIER_FAILS ->
                SkipService.refused("the listener of " + owner + " also fails on the messages before "
                        + message.describe() + " in its batch; skip the first bad message first");
        };
    }

    private CompletableFuture<Outcome<SkipResult>> askStockConsumer(String owner, QueuedMessage message, int looks) {
        MemberCalls.Queue queue =
                new MemberCalls.Queue(message.topic(), message.queue().number());
        return ask(owner, members.heads(message.group(), owner), heads -> {
            MemberCalls.Head head = heads.byQueue().get(queue);
            if (looks == 1 || head == null || head.offset() != message.offset() || !head.running()) {
                return inStockConsumer(owner, message, head);
            }
            CompletableFuture<Void> pause = new CompletableFuture<>();
            var unused = timer.schedule(() -> pause.complete(null), STOCK_LOOK_MILLIS, TimeUnit.MILLISECONDS);
            return pause.thenCompose(over -> askStockConsumer(owner, message, looks - 1));
        });
    }

    private CompletableFuture<Outcome<SkipResult>> inStockConsumer(
            String owner, QueuedMessage message, MemberCalls.@Nullable Head head) {
        if (head == null || head.offset() != message.offset()) {
            return completedFuture(notBlocking(owner, message));
        }
        if (head.running()) {
            return completedFuture(SkipService.running(owner, message));
        }
        return resetAfter(message).thenApply(outcome -> {
            if (outcome instanceof Outcome.Done<SkipResult>) {
                // A blocked consumer with a full cache sends no pull, from whose response it would learn of the reset.
                members.continueAfter(owner, message);
            }
            return outcome;
        });
    }

    private CompletableFuture<Outcome<SkipResult>> withoutOwner(
            QueuedMessage message, QueueLocks.@Nullable Lock lock, List<ConsumerMember> known) {
        if (known.stream().anyMatch(member -> member.subscriptions().containsKey(message.topic()))) {
            return completedFuture(SkipService.refused("no orderly member of consumer group " + message.group()
                    + " holds the lock of that queue, so " + message.describe() + " blocks nothing;"
                    + " if the members are starting, repeat the command"));
        }
        if (lock != null && lock.expiresAt() > logTime.getAsLong()) {
            // The leader releases the lock 1 s after the owner has gone. A closed consumer keeps it while its call
            // runs.
            return completedFuture(Outcome.refused(
                    Cause.OVERLOADED,
                    "the former member " + lock.owner()
                            + " still holds the queue's lock; its listener call may be running"));
        }
        FinishedOffsets progress = savedProgress(message);
        if (progress.offset() < 0) {
            return completedFuture(SkipService.refused(
                    "consumer group " + message.group() + " has no offset in that queue of topic " + message.topic()));
        }
        boolean isAhead = message.offset() > progress.offset() && message.offset() >= progress.end();
        if (isAhead && !hasHungInBatch(message, progress)) {
            return completedFuture(SkipService.refused("consumer group " + message.group() + " is at offset "
                    + progress.offset() + ", so " + message.describe()
                    + " blocks nothing; if it has hung in a batch, run the consumers until"
                    + " triad status names it again, stop them, and repeat the command"));
        }
        return store(message, progress.isEmpty() && !isAhead ? reset(message) : finishing(message, progress));
    }

    /** A hung call keeps the earlier messages of its batch from committing, so the consumer offset never reaches its message. */
    private boolean hasHungInBatch(QueuedMessage message, FinishedOffsets progress) {
        return stalls.hasHung(message.group(), message.topic(), message.queue().number(), message.offset())
                && message.offset() - progress.end() <= MAX_BATCH_SPAN
                && withFinished(progress, message.offset()).isFinished(message.offset());
    }

    private static FinishedOffsets withFinished(FinishedOffsets progress, long offset) {
        List<Long> unfinished = new ArrayList<>();
        progress.forEachUnfinished(unfinished::add);
        unfinished.remove(Long.valueOf(offset));
        LongStream.range(progress.end(), offset).forEach(unfinished::add);
        return FinishedOffsets.of(unfinished, Math.max(progress.end(), offset + 1));
    }

    /** Keeps the finished offsets of {@code keysInParallel}, which a reset would discard. */
    private GroupCommand finishing(QueuedMessage message, FinishedOffsets progress) {
        FinishedOffsets next = withFinished(progress, message.offset());
        long lastReset = offsets.lastReset(message.group(), message.queue());
        return new SaveProgress(
                new SaveOffsets.Offset(message.group(), message.queue(), next.offset(), "", 0, lastReset), next.runs());
    }

    private CompletableFuture<Outcome<SkipResult>> resetAfter(QueuedMessage message) {
        return store(message, reset(message));
    }

    private static GroupCommand reset(QueuedMessage message) {
        return new SaveOffsets(
                List.of(new SaveOffsets.Offset(message.group(), message.queue(), message.offset() + 1, "", 0, 0)),
                /* reset= */ true,
                /* whileConsumed= */ true);
    }

    private CompletableFuture<Outcome<SkipResult>> store(QueuedMessage message, GroupCommand ending) {
        IndexRow row = index.get(message.queue(), message.offset());
        if (row == null) {
            return completedFuture(SkipService.refused("retention has deleted " + message.describe()
                    + ", so it cannot become a dead letter; restart the consumer to drop its copy"));
        }
        try {
            if (lanes.countOthers(message.group(), message.topic(), message.queue(), List.of(row)) > 0) {
                // A resend of the dead letter would deliver another lane's message to this consumer group.
                return letters.storeWithoutLetter(ending)
                        .thenApply(outcome -> outcome.map(result -> SkipResult.ALREADY_FINISHED));
            }
        } catch (IOException e) {
            return completedFuture(Outcome.refused(
                    Cause.READ_FAILED, "cannot read the lane of " + message.describe() + ": " + e.getMessage()));
        }
        return letters.store(message.group(), row, ending)
                .thenApply(outcome -> outcome.map(result -> SkipResult.SKIPPED));
    }

    /** Its offset is -1 if the consumer group has saved none. */
    private FinishedOffsets savedProgress(QueuedMessage message) {
        long offset = offsets.get(message.group(), message.queue()).orElse(-1);
        return new FinishedOffsets(offset, offsets.finished(message.group(), message.queue(), offset));
    }

    private boolean isResetUnnoticed(QueuedMessage message) {
        return offsets.resetTo(message.group(), message.queue()).equals(OptionalLong.of(message.offset() + 1));
    }

    private static Outcome<SkipResult> notBlocking(String owner, QueuedMessage message) {
        return SkipService.refused("no orderly listener of " + owner + " is at " + message.describe()
                + "; triad status names the message that blocks the queue");
    }
}
