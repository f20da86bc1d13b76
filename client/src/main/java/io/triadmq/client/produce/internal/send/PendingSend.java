package io.triadmq.client.produce.internal.send;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.SendException;
import io.triadmq.client.SendRefusedException;
import io.triadmq.client.SendResult;
import io.triadmq.client.SendUnknownException;
import io.triadmq.protocol.layout.NameHolders;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.SysFlag;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Holds an encoded message and its state, from the send call to the outcome. It is also the caller's future, which
 * saves an allocation. The content never changes; the comments of the mutable fields name their owners.
 *
 * <p>A <i>fence</i> is the request by which the send pipeline closes its epoch at the broker, and learns whether
 * unanswered attempts were stored. A stored message <i>waits for its key</i> while an earlier transaction with its
 * sharding key is unresolved. A <i>named</i> message is a delayed one that can be replaced or cancelled by its name.
 */
public class PendingSend extends CompletableFuture<SendResult> {
    /** What a message costs in memory besides its bytes: this object, the future's callback, queue nodes. */
    public static final int OVERHEAD_BYTES = 200;

    /** With less time than this a fence and another attempt after it have no chance. */
    private static final long SHORTEST_SETTLING_MILLIS = 100;

    private final String msgId;
    private final byte[] body;
    private final String properties;
    private final int flag;
    private final int sysFlag;
    private final long bornTimestamp;
    private final long deadline;
    private final boolean callerWaits;
    /** The budget in which this send holds one unit until it has an outcome. */
    private @Nullable SendBudget slots;

    /** When to fence, to find the outcome of unanswered attempts. Owned by the pipeline. */
    private long settleFrom;

    /** Whether the message needs a request of its own. Owned by the pipeline. */
    private boolean alone;

    /** Whether the outcome was reported. Owned by the pipeline. */
    private boolean settled;

    /**
     * A broker's rejection, which applies unless a fence shows that an earlier attempt was stored. Owned by the
     * pipeline.
     */
    private @Nullable Refusal verdict;

    /** Whether an attempt had no response, and the broker has lost its record of that time. Owned by the pipeline. */
    private boolean unverifiable;

    /** The sink sets either this or {@link #failure} before {@link #publish}. */
    private @Nullable SendResult result;

    private @Nullable SendException failure;

    /** The {@link KeyRouter} changes these two only while no sink has the send. */
    private MessageQueue queue;

    private KeyRouter.@Nullable Dispatch dispatch;

    /** Set before the send is launched. */
    private QueueChoice.@Nullable ByKey choice;

    /** Of a strict producer's send with a key. Set before the send is launched. */
    private StrictKeys.@Nullable Ticket ticket;

    /** Set before the send is launched. */
    private boolean keepsKeyOrder;

    /** Null unless the send keeps its key's order, and may wait for its offset. Set before the send is launched. */
    private @Nullable WaitingSends waitingSends;

    /** Completes with the outcome, before {@link #publish}. Set before the send is launched. */
    private @Nullable CompletableFuture<Void> outcome;

    /** Set with the result; from {@link #publish} on it belongs to {@link WaitingSends}. */
    private long waitingAt = -1;

    /** Set before the send is launched. */
    private boolean named;

    /** Set with the result of a named send, unless the answer does not say. */
    private @Nullable NameHolders holders;

    /**
     * @param deadline when the send times out, in milliseconds of the producer's monotonic clock
     * @param settleFrom when the pipeline fences to find the outcome of unanswered attempts, at most {@code deadline}
     * @param alone must not share a request
     * @param callerWaits a thread is blocked on this future and no application callback is attached
     */
    public PendingSend(
            MessageQueue queue,
            String msgId,
            byte[] body,
            String properties,
            int flag,
            int sysFlag,
            long bornTimestamp,
            long deadline,
            long settleFrom,
            boolean alone,
            boolean callerWaits) {
        this.queue = queue;
        this.msgId = msgId;
        this.body = body;
        this.properties = properties;
        this.flag = flag;
        this.sysFlag = sysFlag;
        this.bornTimestamp = bornTimestamp;
        this.deadline = deadline;
        this.settleFrom = settleFrom;
        this.alone = alone;
        this.callerWaits = callerWaits;
    }

    public MessageQueue queue() {
        return queue;
    }

    void moveTo(MessageQueue other) {
        queue = other;
    }

    /** Null if no key has chosen the queue. */
    QueueChoice.@Nullable ByKey choice() {
        return choice;
    }

    public void setChoice(QueueChoice.@Nullable ByKey value) {
        choice = value;
    }

    public KeyRouter.@Nullable Dispatch dispatch() {
        return dispatch;
    }

    void dispatchAs(KeyRouter.Dispatch next) {
        dispatch = next;
        settled = false;
    }

    public String msgId() {
        return msgId;
    }

    public byte[] body() {
        return body;
    }

    public String properties() {
        return properties;
    }

    public int flag() {
        return flag;
    }

    public int sysFlag() {
        return sysFlag;
    }

    public long bornTimestamp() {
        return bornTimestamp;
    }

    public long deadline() {
        return deadline;
    }

    public long settleFrom() {
        return settleFrom;
    }

    /** Postpones the next fence by half the remaining time, after a fence has shown that the message is not stored. */
    public void delaySettling(long now) {
        if (settleFrom <= now) {
            long left = deadline - now;
            settleFrom = left < SHORTEST_SETTLING_MILLIS ? deadline : now + left / 2;
        }
    }

    public StrictKeys.@Nullable Ticket ticket() {
        return ticket;
    }

    public void setTicket(StrictKeys.@Nullable Ticket value) {
        ticket = value;
    }

    /** Why the send must not get a sequence number; null if it may. */
    public @Nullable Refusal cancellation() {
        Refusal paused = ticket == null ? null : ticket.cancellation();
        return paused == null && dispatch != null && dispatch.isOutdated() ? KeyRouter.MOVED : paused;
    }

    /** Notes that the caller is told of a failure while the send is still in flight, and returns that failure. */
    public SendException abandon(SendException why) {
        if (ticket != null) {
            ticket.pause(why);
        }
        return why;
    }

    public boolean callerWaits() {
        return callerWaits;
    }

    /** Returns the approximate size in memory and on the wire. */
    public int bytes() {
        return body.length + properties.length() + OVERHEAD_BYTES;
    }

    /** Returns how many sequence numbers the send uses. */
    public int numbers() {
        return 1;
    }

    public boolean isHalf() {
        return SysFlag.transaction(sysFlag) == SysFlag.TRANSACTION_PREPARED;
    }

    /** Whether it is a half message that the broker must check until it is resolved. */
    public boolean untilResolved() {
        return isHalf() && MessageProperties.get(properties, PropertyName.CHECK_UNTIL_RESOLVED) != null;
    }

    /** Whether it sets or cancels a named message. */
    public boolean isNamed() {
        return named;
    }

    public void markNamed() {
        named = true;
    }

    public @Nullable NameHolders holders() {
        return holders;
    }

    /**
     * The send that cancels this one's name in another broker group. It has this one's id and content, so a transaction check
     * cannot tell the two apart.
     */
    public PendingSend cancellingIn(String brokerGroup) {
        PendingSend cancel = new PendingSend(
                new MessageQueue(queue.topic(), brokerGroup, 0),
                msgId,
                body,
                MessageProperties.append(properties, PropertyName.CANCELS_MOVED_NAME, "true"),
                flag,
                sysFlag,
                bornTimestamp,
                deadline,
                settleFrom,
                /* alone= */ true,
                callerWaits);
        cancel.markNamed();
        return cancel;
    }

    public boolean isDelayedHalf() {
        return isHalf()
                && PropertyName.DELAYS.stream().anyMatch(name -> MessageProperties.get(properties, name) != null);
    }

    /** Whether the brokers must keep it behind the pending transactions of its key. */
    public boolean keepsKeyOrder() {
        return keepsKeyOrder;
    }

    /** @param offsets finds the queue offset if the message is stored as waiting; null to succeed without one */
    public void keepKeyOrder(@Nullable WaitingSends offsets) {
        keepsKeyOrder = true;
        waitingSends = offsets;
    }

    /** @param signal completes as soon as the send is stored or has failed */
    public void reportOutcomeTo(CompletableFuture<Void> signal) {
        outcome = signal;
    }

    /** Makes the outcome release one unit of this budget, which the caller has acquired. */
    public void holdSlot(SendBudget budget) {
        slots = budget;
    }

    private void reportOutcome() {
        if (slots != null) {
            slots.release(1);
            slots = null;
        }
        if (outcome != null) {
            outcome.complete(null);
        }
    }

    /** The messages that have results of their own. */
    List<PendingSend> parts() {
        return List.of(this);
    }

    /** The log position while the message is known to wait for its key; else -1. */
    long waitingAt() {
        return waitingAt;
    }

    /** @param queueOffset negative if the message has none in this queue */
    void stopWaiting(long queueOffset) {
        SendResult stored = result;
        waitingAt = -1;
        if (stored != null && queueOffset >= 0) {
            result = new SendResult(
                    stored.status(), msgId, stored.offsetMsgId(), queue, queueOffset, stored.duplicate());
        }
    }

    public boolean mayShareRequestWith(PendingSend other) {
        return sysFlag == other.sysFlag && untilResolved() == other.untilResolved();
    }

    public boolean isAlone() {
        return alone;
    }

    public void keepAlone() {
        alone = true;
    }

    public boolean isSettled() {
        return settled;
    }

    /** Marks the outcome as reported. Returns false if it already was. */
    public boolean settle() {
        boolean first = !settled;
        settled = true;
        return first;
    }

    public @Nullable Refusal verdict() {
        return verdict;
    }

    public void judge(Refusal refusal) {
        verdict = refusal;
    }

    /** @param index number of the message in the request that {@code answer} is about */
    public void succeed(AttemptResult.Stored answer, int index) {
        result = new SendResult(
                answer.status(),
                msgId,
                answer.offsetMsgId(index),
                queue,
                answer.queueOffset(index),
                answer.duplicate(),
                answer.recallHandle());
        waitingAt = answer.waitingAt(index);
        holders = answer.holders();
        if (ticket != null) {
            ticket.finish();
        }
        if (dispatch != null) {
            dispatch.end(/* answered= */ true);
        }
        reportOutcome();
    }

    /** No refusal proves any more that the message was never stored, so {@link #fail} reports it as unknown. */
    public void markUnverifiable() {
        unverifiable = true;
    }

    public void fail(SendException cause) {
        SendException why = unverifiable && cause instanceof SendRefusedException
                ? new SendUnknownException("message " + msgId
                        + " may have been stored before its broker group lost messages or its topic; the last attempt: "
                        + cause.getMessage())
                : cause;
        failure = why;
        if (ticket != null) {
            ticket.fail(why);
        }
        if (dispatch != null) {
            dispatch.end(/* answered= */ false);
        }
        reportOutcome();
    }

    /** Completes the future: now, or when a message that waits for its key has a queue offset. */
    public final void publish() {
        if (waitingAt < 0 || waitingSends == null || !waitingSends.hold(this)) {
            publishNow();
        }
    }

    /** Completes the future, which runs the application's callbacks. */
    void publishNow() {
        if (failure != null) {
            completeExceptionally(failure);
        } else {
            complete(result);
        }
    }
}
