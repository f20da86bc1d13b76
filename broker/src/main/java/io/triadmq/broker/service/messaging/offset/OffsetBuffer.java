package io.triadmq.broker.service.messaging.offset;

import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.ConsumerCommand.SaveOffsets;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.sequencer.Proposals;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.protocol.env.Environment;
import io.triadmq.raftlog.AppendOutcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Buffers consumers' offset commits, and writes them to the log in batches every 200 ms. If the leader fails, the
 * buffered offsets are lost, and a few messages are delivered again. Consumers accept that anyway, because they commit
 * only every 5 s.
 *
 * <p>Of several offsets for one queue, the highest is saved. Only {@link #reset} and {@link #seek} lower an offset.
 *
 * <p>Runs on the leader. A former leader passes its buffered offsets to {@code elsewhere}. Thread-safe.
 *
 * <p>"Apply" below is the execution of the committed log entry. It refuses offsets from a former holder of the queue
 * lock, and from before a reset. Resets are numbered for that purpose.
 */
public final class OffsetBuffer {
    /** How often {@link #flush} should be called. */
    public static final long FLUSH_MILLIS = 200;

    private static final Logger LOG = LoggerFactory.getLogger(OffsetBuffer.class);

    /** Offsets in one entry: about 64 KiB. */
    private static final int OFFSETS_PER_ENTRY = 1000;

    /** Limits the buffered offsets. At the limit, a new offset is refused and the buffer is flushed at once. */
    private final int maxWaiting = Environment.current().tableSize(200_000, 100);

    private final Proposals proposals;
    private final ConsumerOffsets saved;
    private final ToLongFunction<QueueId> ends;
    private final Predicate<SaveOffsets.Offset> elsewhere;

    // Guarded by this.
    private Map<Key, Long> waiting = new HashMap<>();
    private List<Waiter> waiters = new ArrayList<>();
    private final Set<CompletableFuture<Void>> flushing = new LinkedHashSet<>();

    /** Keeps offsets from different lock owners or resets apart, because only apply can decide which are valid. */
    private record Key(String group, QueueId queue, String savedBy, long lockEpoch, long lastReset) {
        static Key of(SaveOffsets.Offset offset) {
            return new Key(offset.group(), offset.queue(), offset.savedBy(), offset.lockEpoch(), offset.lastReset());
        }

        SaveOffsets.Offset at(long offset) {
            return new SaveOffsets.Offset(group, queue, offset, savedBy, lockEpoch, lastReset);
        }
    }

    /** A caller that waits for the outcome of its offset commit. */
    private record Waiter(Key key, CompletableFuture<AppendOutcome<CommandResult>> outcome) {}

    /**
     * One flush in progress.
     *
     * @param notOwned the offsets that apply refused because another member has locked the queue
     */
    private record Flush(List<Waiter> told, Set<Key> notOwned, CompletableFuture<Void> ended) {}

    /**
     * @param ends gives the offset of a queue's next message
     * @param elsewhere forwards an offset after this node has lost leadership, without blocking; if it returns false,
     *     the offset stays buffered
     */
    public OffsetBuffer(
            Proposals proposals,
            ConsumerOffsets saved,
            ToLongFunction<QueueId> ends,
            Predicate<SaveOffsets.Offset> elsewhere) {
        this.proposals = proposals;
        this.saved = saved;
        this.ends = ends;
        this.elsewhere = elsewhere;
    }

    /** As {@link #save(SaveOffsets.Offset)}, without a client id or lock epoch. */
    public boolean save(String group, QueueId queue, long offset) {
        return save(new SaveOffsets.Offset(group, queue, offset));
    }

    /** Buffers an offset for the next flush. Returns false if the buffer is full. */
    public boolean save(SaveOffsets.Offset offset) {
        OptionalLong reset = saved.resetTo(offset.group(), offset.queue());
        if (reset.isPresent()) {
            // After a reset, commits are ignored until a member commits exactly the reset's offset.
            if (offset.offset() == reset.getAsLong()) {
                noticed(offset);
            }
            return true;
        }
        if (saved.get(offset.group(), offset.queue()).orElse(-1) >= offset.offset()) {
            return true;
        }
        synchronized (this) {
            if (waiting.size() < maxWaiting) {
                gather(offset);
                return true;
            }
        }
        flush();
        return false;
    }

    /**
     * Keeps the higher offset, unless the buffered one is beyond the queue's end and so belongs to a deleted topic of
     * the same name. The caller holds the lock.
     */
    private void gather(SaveOffsets.Offset offset) {
        waiting.merge(
                Key.of(offset),
                offset.offset(),
                (before, now) ->
                        before > now && before > ends.applyAsLong(offset.queue()) ? now : Math.max(before, now));
    }

    /**
     * Confirms a reset in a command of its own. A higher offset in the same batch would hide the confirmation, and a
     * buffered one would undo the reset.
     */
    private CompletableFuture<AppendOutcome<CommandResult>> noticed(SaveOffsets.Offset offset) {
        return alone(new SaveOffsets(List.of(offset), /* reset= */ false));
    }

    private synchronized void dropWaiting(SaveOffsets.Offset offset) {
        waiting.keySet()
                .removeIf(
                        key -> key.queue().equals(offset.queue()) && key.group().equals(offset.group()));
    }

    /** Saves an offset at once. The result is {@link CommandResult.NotOwned} if another member has locked the queue. */
    public CompletableFuture<AppendOutcome<CommandResult>> saveNow(SaveOffsets.Offset offset) {
        OptionalLong reset = saved.resetTo(offset.group(), offset.queue());
        if (reset.isPresent() && reset.getAsLong() == offset.offset()) {
            return noticed(offset);
        }
        CompletableFuture<AppendOutcome<CommandResult>> outcome = new CompletableFuture<>();
        synchronized (this) {
            gather(offset);
            waiters.add(new Waiter(Key.of(offset), outcome));
        }
        flush();
        return outcome;
    }

    /** Resets the offsets of a consumer group without members, and drops the buffered offsets of these queues. */
    public CompletableFuture<AppendOutcome<CommandResult>> reset(List<SaveOffsets.Offset> offsets) {
        return reset(offsets, /* whileConsumed= */ false);
    }

    /** @param whileConsumed whether the consumer group has running members, which must follow the reset */
    public CompletableFuture<AppendOutcome<CommandResult>> reset(
            List<SaveOffsets.Offset> offsets, boolean whileConsumed) {
        return alone(new SaveOffsets(
                offsets.stream().map(OffsetBuffer::numbered).toList(), /* reset= */ true, whileConsumed));
    }

    /**
     * Saves the offset of a consumer's seek, backward or forward. A seek gets no reset number, so it redirects no other
     * member.
     */
    public CompletableFuture<AppendOutcome<CommandResult>> seek(SaveOffsets.Offset offset) {
        boolean late = offset.lastReset() != SaveOffsets.Offset.NOT_SAID
                && offset.lastReset() < saved.lastReset(offset.group(), offset.queue());
        return late
                ? saveNow(offset)
                : alone(new SaveOffsets(
                        List.of(new SaveOffsets.Offset(
                                offset.group(),
                                offset.queue(),
                                offset.offset(),
                                offset.savedBy(),
                                offset.lockEpoch(),
                                SaveOffsets.Offset.NOT_SAID)),
                        /* reset= */ true));
    }

    /** Proposes the command at once, and drops the buffered offsets of its queues. */
    private CompletableFuture<AppendOutcome<CommandResult>> alone(SaveOffsets command) {
        command.offsets().forEach(this::dropWaiting);
        CompletableFuture<AppendOutcome<CommandResult>> outcome = new CompletableFuture<>();
        proposals.propose(command, outcome::complete);
        return outcome;
    }

    /** Marks the offset so that apply gives the reset a number. */
    static SaveOffsets.Offset numbered(SaveOffsets.Offset offset) {
        return new SaveOffsets.Offset(
                offset.group(), offset.queue(), offset.offset(), offset.savedBy(), offset.lockEpoch(), 0);
    }

    /** Flushes, and completes when all offsets that were buffered before this call are saved or have failed. */
    public CompletableFuture<Void> settle() {
        flush();
        synchronized (this) {
            return CompletableFuture.allOf(flushing.toArray(CompletableFuture<?>[]::new));
        }
    }

    /** Whether no offset is buffered, and no flush is in progress. */
    public synchronized boolean isEmpty() {
        return waiting.isEmpty() && flushing.isEmpty();
    }

    /** Proposes the buffered offsets to the log. */
    public void flush() {
        Map<Key, Long> taken;
        List<Waiter> told;
        CompletableFuture<Void> ended = new CompletableFuture<>();
        synchronized (this) {
            // A caller whose offset a reset has dropped still needs an outcome, so an empty command is proposed for it.
            if (waiting.isEmpty() && waiters.isEmpty()) {
                return;
            }
            taken = waiting;
            waiting = new HashMap<>();
            told = waiters;
            waiters = new ArrayList<>();
            flushing.add(ended);
        }
        propose(taken.entrySet().iterator(), new Flush(told, new HashSet<>(), ended));
    }

    /**
     * Proposes the batches one at a time, so that the last batch's outcome holds for the whole flush, except for
     * offsets that were not owned.
     */
    private void propose(Iterator<Map.Entry<Key, Long>> rest, Flush flush) {
        List<SaveOffsets.Offset> offsets = new ArrayList<>();
        while (rest.hasNext() && offsets.size() < OFFSETS_PER_ENTRY) {
            Map.Entry<Key, Long> entry = rest.next();
            offsets.add(entry.getKey().at(entry.getValue()));
        }
        proposals.propose(new SaveOffsets(offsets, /* reset= */ false), outcome -> {
            if (outcome instanceof AppendOutcome.Applied<CommandResult> applied) {
                if (applied.result() instanceof CommandResult.NotOwned refused) {
                    refused.offsets().forEach(offset -> flush.notOwned().add(Key.of(offset)));
                }
                if (rest.hasNext()) {
                    propose(rest, flush);
                    return;
                }
            } else {
                rest.forEachRemaining(entry -> offsets.add(entry.getKey().at(entry.getValue())));
                notSaved(offsets, outcome);
            }
            ended(flush, outcome);
        });
    }

    private void notSaved(List<SaveOffsets.Offset> offsets, AppendOutcome<CommandResult> outcome) {
        LOG.debug("{} offsets not saved: {}", offsets.size(), outcome);
        boolean tryAgainHere = outcome instanceof AppendOutcome.Refused<CommandResult> refused
                && (refused.reason() == AppendOutcome.Reason.BUSY
                        || refused.reason() == AppendOutcome.Reason.DISK_FULL);
        List<SaveOffsets.Offset> remaining = tryAgainHere
                ? offsets
                : offsets.stream().filter(elsewhere.negate()).toList();
        synchronized (this) {
            remaining.forEach(this::gather);
        }
    }

    /** Derives one offset's outcome from that of the flush, because apply refuses offsets individually. */
    private static AppendOutcome<CommandResult> outcomeOf(
            Key key, Set<Key> notOwned, AppendOutcome<CommandResult> outcome) {
        if (!(outcome instanceof AppendOutcome.Applied<CommandResult> applied)) {
            return outcome;
        }
        CommandResult result =
                notOwned.contains(key) ? new CommandResult.NotOwned(Set.of(key.at(0))) : new CommandResult.Done();
        return new AppendOutcome.Applied<>(applied.logIndex(), applied.position(), result);
    }

    private void ended(Flush flush, AppendOutcome<CommandResult> outcome) {
        synchronized (this) {
            flushing.remove(flush.ended());
        }
        flush.told().forEach(waiter -> waiter.outcome().complete(outcomeOf(waiter.key(), flush.notOwned(), outcome)));
        flush.ended().complete(null);
    }
}
