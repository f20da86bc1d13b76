package io.triadmq.broker.service.messaging.pull;

import io.triadmq.broker.service.messaging.consume.PullResult;
import io.triadmq.broker.service.messaging.group.ClientSession;
import io.triadmq.broker.service.messaging.zone.ZoneRoute;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.QueueRange;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A validated pull that has no result yet. One thread at a time owns it: the thread that takes it from the pool's queue or from
 * the waiting pulls.
 */
public final class Pull implements WaitingPull {
    /** The largest response. */
    public record Size(int maxMessages, int maxBytes) {}

    /**
     * Where the consumer has its offset from.
     *
     * @param lastReset the number of the last offset reset that the consumer has followed; -1 if it does not say
     * @param mayOmitStart whether the consumer may never commit its start, even if it holds the queue's lock
     * @param inspectsReplica whether a tool reads this node's own copy; its offset is no consumer's position
     * @param zoneRoute learns of the pull's reads; null unless the consumer group reads in its zone
     */
    public record Origin(
            long lastReset,
            boolean mayOmitStart,
            boolean inspectsReplica,
            @Nullable ZoneRoute zoneRoute) {
        public static final Origin UNKNOWN =
                new Origin(-1, /* mayOmitStart= */ false, /* inspectsReplica= */ false, null);
    }

    private final PullProcessor processor;
    private final ClientSession session;
    private final String consumerGroup;
    private final String topic;
    private final QueueId queue;
    private final Origin origin;
    private final Selection wanted;
    private final ReadGate gate;
    private final int maxMessages;
    private final int maxBytes;
    private final long deadlineNanos;
    private final Consumer<Outcome<PullResult>> callback;
    /** The next offset to read. It advances past messages that do not match the filter. */
    private volatile long offset;

    /** Whether the pull has passed {@link ReadConfirmation#confirm}. */
    private volatile boolean isConfirmed;

    /**
     * @param offset first offset wanted
     * @param deadlineNanos until when it may wait for messages, {@link System#nanoTime()}; in the past: not at all
     * @param callback called at most once; not at all when the session ends first
     */
    public Pull(
            PullProcessor processor,
            ClientSession session,
            String consumerGroup,
            String topic,
            QueueId queue,
            long offset,
            Origin origin,
            Selection wanted,
            ReadGate gate,
            Size size,
            long deadlineNanos,
            Consumer<Outcome<PullResult>> callback) {
        this.processor = processor;
        this.session = session;
        this.consumerGroup = consumerGroup;
        this.topic = topic;
        this.queue = queue;
        this.offset = offset;
        this.origin = origin;
        this.wanted = wanted;
        this.gate = gate;
        this.maxMessages = size.maxMessages();
        this.maxBytes = size.maxBytes();
        this.deadlineNanos = deadlineNanos;
        this.callback = callback;
    }

    @Override
    public QueueId queue() {
        return queue;
    }

    @Override
    public long offset() {
        return offset;
    }

    @Override
    public long deadlineNanos() {
        return deadlineNanos;
    }

    @Override
    public boolean isWanted() {
        return session.isOpen();
    }

    @Override
    public boolean tryAnswer() {
        return processor.tryAnswer(this);
    }

    @Override
    public void resume() {
        processor.serve(this);
    }

    @Override
    public void giveUp() {
        processor.nothingNew(this);
    }

    boolean isConfirmed() {
        return isConfirmed;
    }

    void markConfirmed() {
        isConfirmed = true;
    }

    public Origin origin() {
        return origin;
    }

    public Selection wanted() {
        return wanted;
    }

    ReadGate gate() {
        return gate;
    }

    int maxMessages() {
        return maxMessages;
    }

    int maxBytes() {
        return maxBytes;
    }

    public String consumerGroup() {
        return consumerGroup;
    }

    ClientSession session() {
        return session;
    }

    public String topic() {
        return topic;
    }

    /** Ends a pull that only the leader can serve. */
    void notLeader(Leadership.View view) {
        callback.accept(new Outcome.NotLeader<>(view.leaderAddress()));
    }

    void advanceTo(long newOffset) {
        offset = newOffset;
    }

    void answer(
            PullResult.Status status, long suggestion, long nextOffset, QueueRange range, byte @Nullable [] records) {
        callback.accept(Outcome.done(new PullResult(status, suggestion, nextOffset, range, records, 0)));
    }

    void fail(Cause cause, String detail) {
        processor.failed(this, detail);
        callback.accept(Outcome.refused(cause, detail));
    }
}
