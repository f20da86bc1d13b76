package io.triadmq.client.consume.internal.polled;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.TriadClientException;
import io.triadmq.client.consume.internal.assignment.LockedQueue;
import io.triadmq.client.consume.internal.fetch.FetchSink;
import io.triadmq.client.consume.internal.fetch.FlowLimits;
import io.triadmq.client.consume.internal.fetch.QueueFetcher;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.protocol.message.CodecUnavailableException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Buffers one queue's messages until the application polls. A subscribed queue returns messages only while its queue
 * lock is valid. Only the application knows which messages it has processed, so this class never advances the committed
 * offset.
 *
 * <p>Thread-safe, as {@code AssignedQueue}.
 */
public final class PolledQueue extends LockedQueue {
    private final FlowLimits limits;
    private final Runnable wakePoll;
    private final ArrayDeque<ReceivedMessage> buffer = new ArrayDeque<>();
    private long bytes;

    /** Whether the application may be processing messages of this queue. A revocation waits until this is false. */
    private boolean inUse;

    /** Whether the application has called seek since its last commit. */
    private boolean sought;

    /** Why the fetcher cannot go on, until a poll has reported it. */
    private @Nullable CodecUnavailableException hostFault;

    /** @param wakePoll wakes a waiting poll after new messages or a change of the assignment; must not block */
    PolledQueue(
            MessageQueue queue, FlowLimits limits, Function<FetchSink, QueueFetcher> newFetcher, Runnable wakePoll) {
        super(queue, newFetcher, ClientRuntime::monotonicMillis);
        this.limits = limits;
        this.wakePoll = wakePoll;
    }

    @Override
    public void accept(List<ReceivedMessage> fetched, long nextOffset) {
        synchronized (this) {
            if (isReleased()) {
                return;
            }
            for (ReceivedMessage message : fetched) {
                buffer.add(message);
                bytes += message.storeSize();
            }
            fetched(nextOffset);
            hostFault = null;
        }
        wakePoll.run();
    }

    @Override
    public synchronized void blockedBy(CodecUnavailableException fault) {
        hostFault = fault;
    }

    /** Throws once for each failure of the fetcher that is this host's fault. */
    synchronized void reportHostFault() {
        CodecUnavailableException fault = hostFault;
        hostFault = null;
        if (fault != null) {
            throw new TriadClientException("cannot read " + queue().describe() + ": " + fault.getMessage(), fault);
        }
    }

    @Override
    public synchronized long bufferedBytes() {
        return bytes;
    }

    @Override
    public synchronized boolean hasRoom() {
        return limits.leaveRoom(buffer.size(), bytes, 0);
    }

    /** Makes the queue visible to the application. Returns false if the queue is revoked or not locked. */
    synchronized boolean enter() {
        inUse = !isReleased() && !lockHasLapsed();
        return inUse;
    }

    /** Marks this object as the replacement of a visible queue after a seek. */
    synchronized void enterSought() {
        inUse = true;
        sought = true;
    }

    /** Records that the application no longer uses the queue. */
    synchronized void leave() {
        inUse = false;
    }

    /** Whether the queue is revoked. */
    synchronized boolean isLeaving() {
        return isReleased();
    }

    /**
     * Returns and clears the flag that lets the commit after a seek move the offset back. The caller restores the flag
     * if that commit fails.
     *
     * @throws RequestFailedException if the flag is set but the lock has expired. A commit without the flag is no
     *     alternative, because the broker would ignore a lower offset as stale
     */
    public synchronized boolean takeSought() {
        if (sought && lockHasLapsed()) {
            throw new RequestFailedException(
                    RequestFailedException.NO_ANSWER,
                    "the offset of " + queue()
                            + " is not saved: the broker has not recently confirmed that this consumer owns the queue");
        }
        boolean was = sought;
        sought = false;
        return was;
    }

    public synchronized void giveBackSought() {
        sought = true;
    }

    /** Moves up to {@code max} messages to {@code into}; the position follows. */
    void take(int max, List<ReceivedMessage> into) {
        boolean madeRoom;
        synchronized (this) {
            if (isReleased() || lockHasLapsed()) {
                return;
            }
            boolean wasFull = !hasRoom();
            for (int left = Math.min(max, buffer.size()); left > 0; left--) {
                ReceivedMessage next = buffer.removeFirst();
                bytes -= next.storeSize();
                into.add(next);
            }
            madeRoom = wasFull && hasRoom();
        }
        resumeIf(madeRoom);
    }

    /** Offset of the next message for the application; -1 while the start is not known. */
    public synchronized long position() {
        ReceivedMessage first = buffer.peekFirst();
        return first == null ? fetchedBefore() : first.queueOffset();
    }

    @Override
    public long unfinishedFrom() {
        return position();
    }

    @Override
    public void forgetFetched() {
        buffer.clear();
        bytes = 0;
    }

    @Override
    public void wake() {
        wakePoll.run();
    }

    @Override
    public void released() {
        wakePoll.run();
    }

    @Override
    public synchronized boolean isQuiet() {
        return !inUse;
    }

    @Override
    public long doneBefore() {
        return saved();
    }
}
