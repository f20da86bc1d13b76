package io.triadmq.client.internal.batch;

import io.triadmq.client.CallResult;
import io.triadmq.client.ReceivedMessage;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Shares the progress of one batched listener call between the listener and its consumer. The consumer learns which
 * message is running, and the listener learns which messages it may still begin. An <i>effect</i> is the application's
 * work for a message. A <i>line</i> is a set of messages that must run in order: the queue, one sharding key, or a
 * single message.
 *
 * <p>If a message hangs, the consumer {@linkplain #takeBack takes back} the messages of other lines, for another
 * thread. The hung thread may still commit some of them. Their deduplication rows (marks) then make the other thread
 * wait and skip them, which keeps the order.
 *
 * <p>The consumer's timer may call {@link #owns}, {@link #currentOffset} and {@link #takeBack}. The other methods
 * belong to the calling thread.
 */
public final class CallProgress {
    private static final ThreadLocal<CallProgress> CURRENT = new ThreadLocal<>();

    /** Which messages must wait for each other. */
    public enum Order {
        QUEUE,
        KEY,
        NONE;

        private Object lineOf(ReceivedMessage message) {
            return switch (this) {
                case QUEUE -> this;
                case KEY -> Objects.requireNonNullElse(message.shardingKey(), "");
                case NONE -> message.queueOffset();
            };
        }
    }

    /** The listener's work on the messages of a call, by their index. */
    public interface Steps<R> {
        /** Whether the transaction of an earlier message has decided this one too. */
        boolean isDecided(int index);

        /** Whether an orderly call should end before this message, so that its offsets are saved. */
        boolean isOutOfTime(int index);

        R deliver(int index) throws Exception;
    }

    private static final class TakenBackException extends RuntimeException {
        private static final long serialVersionUID = 1;

        TakenBackException() {
            super("another thread has taken messages of this batch over");
        }
    }

    private final List<ReceivedMessage> messages;
    private final Order order;
    private final BooleanSupplier mustStop;
    private final @Nullable CallTraces traces;

    private int nextIndex;
    private boolean ended;

    /** The messages of the running effect. Guarded by this. */
    private List<ReceivedMessage> current = List.of();

    private final AtomicLong currentOffset = new AtomicLong();

    /** The messages before this index have their outcome. Guarded by this. */
    private int firstUndecided;

    /** The lines that stay with the listener after {@link #takeBack}; null until then. Written under the lock. */
    private volatile @Nullable Set<Object> keptLines;

    /** Whether a {@link StallGuard} has yet to release the locks on the marks, for which another thread would only wait. */
    private volatile boolean guarded;

    /** @param mustStop whether the consumer has given the queue up */
    public CallProgress(
            List<ReceivedMessage> messages, Order order, BooleanSupplier mustStop, @Nullable CallTraces traces) {
        this.messages = messages;
        this.order = order;
        this.mustStop = mustStop;
        this.traces = traces;
        if (!messages.isEmpty()) {
            setCurrent(List.of(messages.get(0)));
        }
    }

    /** Returns the progress of the consumer's call with this list. If the application calls the listener, nothing observes the result. */
    @SuppressWarnings("ReferenceEquality")
    public static CallProgress of(List<ReceivedMessage> messages) {
        CallProgress progress = CURRENT.get();
        return progress != null && progress.messages == messages
                ? progress
                : new CallProgress(messages, Order.QUEUE, () -> false, null);
    }

    /** Calls the listener, which finds this object with {@link #of}. */
    public <R> R during(Callable<R> listener) throws Exception {
        CURRENT.set(this);
        try {
            return listener.call();
        } finally {
            CURRENT.remove();
        }
    }

    /**
     * Delivers the call's next message, unless the listener must leave it.
     *
     * @param leave the result for a message that is not begun
     */
    public <R extends CallResult> R deliverNext(Steps<R> steps, R leave) throws Exception {
        int index = nextIndex++;
        if (steps.isDecided(index)) {
            return steps.deliver(index);
        }
        // An orderly consumer has just decided that the first message may begin.
        boolean mayEnd = index > 0 || order == Order.NONE;
        // The consumer drops an expired message when it begins the next call.
        ended = ended
                || (mayEnd && mustStop.getAsBoolean())
                || (index > 0
                        && (steps.isOutOfTime(index) || messages.get(index).isExpired()));
        if (ended || !advanceTo(index)) {
            return leave;
        }
        boolean consumed = false;
        try {
            R result = steps.deliver(index);
            consumed = result.of(messages.get(index)).isConsumed();
            return result;
        } catch (TakenBackException e) {
            return leave;
        } finally {
            endTraces(consumed);
        }
    }

    private synchronized boolean advanceTo(int index) {
        if (!owns(messages.get(index))) {
            return false;
        }
        firstUndecided = index;
        setCurrent(List.of(messages.get(index)));
        return true;
    }

    /** Whether the listener may still begin this message. */
    public boolean owns(ReceivedMessage message) {
        Set<Object> kept = keptLines;
        return kept == null || kept.contains(order.lineOf(message));
    }

    /** Announces the effect of these messages, and begins its trace. Throws if the consumer has taken one of them back. */
    public void beginEffect(List<ReceivedMessage> some) {
        synchronized (this) {
            if (keptLines != null && !some.stream().allMatch(this::owns)) {
                throw new TakenBackException();
            }
            setCurrent(some);
        }
        if (traces != null) {
            traces.begin(some);
        }
    }

    /** Ends the traces of a transaction's effects. */
    public void endTraces(boolean committed) {
        if (traces != null) {
            traces.endAll(committed);
        }
    }

    /** Whether some of these messages need not wait for the first one. */
    public boolean hasSeveralLines(List<ReceivedMessage> batch) {
        Object first = order.lineOf(batch.get(0));
        return order != Order.QUEUE
                && batch.stream().anyMatch(message -> !order.lineOf(message).equals(first));
    }

    void setGuarded(boolean guarded) {
        this.guarded = guarded;
    }

    /** Gives the offset of the message that the listener works on. The result keeps no message in memory. */
    public LongSupplier currentOffset() {
        return currentOffset::get;
    }

    private void setCurrent(List<ReceivedMessage> some) {
        current = some;
        currentOffset.set(some.get(0).queueOffset());
    }

    /**
     * Leaves the listener only the current messages and those that must wait for them.
     *
     * @return the other messages that have no outcome yet; null if that has happened before, or cannot happen yet
     */
    public synchronized @Nullable List<ReceivedMessage> takeBack() {
        if (guarded || keptLines != null) {
            return null;
        }
        keptLines = current.stream().map(order::lineOf).collect(Collectors.toSet());
        return messages.subList(firstUndecided, messages.size()).stream()
                .filter(message -> !owns(message))
                .toList();
    }
}
