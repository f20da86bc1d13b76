package io.triadmq.client.consume.internal.fetch;

import io.triadmq.client.Filter;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.consume.internal.offset.LocalOffsets;
import io.triadmq.client.consume.internal.offset.OffsetCalls;
import io.triadmq.client.consume.internal.offset.OffsetCorrection;
import io.triadmq.client.route.BrokerGroup;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.client.route.LastingWork;
import io.triadmq.protocol.body.SubscriptionData;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.PullField;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.SerializeType;
import io.triadmq.protocol.command.TriadCode.OffsetField;
import io.triadmq.protocol.internal.ExpiryStamp;
import io.triadmq.protocol.internal.LaneNames;
import io.triadmq.protocol.message.BodyCompression;
import io.triadmq.protocol.message.CodecUnavailableException;
import io.triadmq.protocol.message.StoredMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches one queue's messages with long polls, and passes them to a {@link FetchSink}. One pull is in flight at a
 * time. After a failure the fetcher tries another node, but only the leader can reset its offset.
 *
 * <p>Two values in each pull detect an outdated offset. The <i>queue epoch</i> changes when the topic is deleted and
 * created again. The <i>reset number</i> identifies the last offset reset that this consumer has followed. A response
 * flagged AFTER_LOSS means that the broker group may have lost its newest messages, as in a restore, so the fetcher
 * rewinds.
 *
 * <p>The fetcher keeps the queue's {@link FlowLimits} in step with the {@link ReadAheadBudget}. A long poll reserves no memory, so it
 * asks only for the queue's guaranteed size. A larger pull needs a known backlog, reserves its size, and is not held by the broker.
 *
 * <p>Thread-safe. The lock guards the state below; the sink gets messages without it, one call at a time, in order.
 */
public final class QueueFetcher {
    private static final Logger LOG = LoggerFactory.getLogger(QueueFetcher.class);

    /** The timeout of a pull that the broker does not hold. */
    private static final Duration QUESTION_TIMEOUT = Duration.ofSeconds(5);

    /** How long pulls name no zone after a follower has failed. The leader may still reach that follower, and would suggest it again. */
    private static final long WITHOUT_ZONE_MILLIS = 30_000;

    /** An empty response within this time was no long poll, so the next pull is delayed. */
    private static final long HASTY_MILLIS = 50;

    private static final long SHORT_PAUSE_MILLIS = 20;
    private static final long LONG_PAUSE_MILLIS = 1_000;

    /** A quota's bucket holds one second, so a pause far below that loses none of the allowed rate. */
    private static final long THROTTLED_PAUSE_MILLIS = 100;

    /** How soon the budget learns that a buffer has shrunk, and a paused queue learns that the budget has room. */
    private static final long BUDGET_UPDATE_MILLIS = 250;

    private static final int SYS_FLAG_HOLD = 2;
    private static final int SYS_FLAG_SUBSCRIPTION = 4;

    private final ClientRuntime runtime;
    private final String consumerGroup;
    private final MessageQueue queue;
    private final BrokerGroup group;
    private final Filter filter;
    private final PullSettings settings;
    private final FlowLimits limits;
    private final PullPacer pacer;
    private final FetchSink sink;
    private final OffsetCalls offsets;
    private final OffsetCorrection correction;
    private final FetchFailures failures;

    private long nextOffset;

    /** Numbers the pulls, so that the responses and timers of earlier pulls can be ignored. */
    private long round;

    private boolean running;
    private boolean stopped;

    /** Whether the buffer is full, so that no request is sent until {@link #resume}. */
    private boolean full;

    /** Whether the last response has left messages at the broker. */
    private boolean hasBacklog;

    /** The budget that the pull in flight has reserved for its response. */
    private int reservedBytes;

    private boolean budgetUpdateScheduled;

    private long suggestedNode;
    private @Nullable String target;
    private long sentAt;

    /** Whether the pull in flight has named the consumer's zone to a suggested follower. */
    private boolean pullsInZone;

    private long withoutZoneUntil = Long.MIN_VALUE;

    public QueueFetcher(
            ClientRuntime runtime,
            String consumerGroup,
            MessageQueue queue,
            Filter filter,
            PullSettings settings,
            FlowLimits limits,
            PullPacer pacer,
            OffsetCalls offsets,
            FetchSink sink) {
        this.runtime = runtime;
        this.consumerGroup = consumerGroup;
        this.queue = queue;
        this.group = runtime.routes().group(queue.brokerName());
        this.filter = filter;
        this.settings = settings;
        this.limits = limits;
        this.pacer = pacer;
        this.sink = sink;
        this.offsets = offsets;
        this.correction = new OffsetCorrection(queue);
        this.failures = new FetchFailures(LOG, consumerGroup, queue.toString(), ClientRuntime::monotonicMillis);
    }

    MessageQueue queue() {
        return queue;
    }

    BrokerGroup group() {
        return group;
    }

    /**
     * Starts fetching at this offset. Called once; a seek needs a new fetcher. Does nothing if another thread has
     * already called {@link #stop}.
     */
    public synchronized void start(long offset) {
        running = !stopped;
        if (running) {
            limits.joinBudget();
        }
        nextOffset = offset;
        offsets.setEpoch(queue, null);
        later(0);
    }

    /** Stops fetching. A delivery to the sink that has already started may still finish. */
    public synchronized void stop() {
        running = false;
        stopped = true;
        round++;
        limits.leaveBudget();
    }

    /** Resumes fetching after buffer space was freed. */
    public synchronized void resume() {
        if (full) {
            full = false;
            later(0);
        }
    }

    /** Replaces the pull in flight, which the broker may hold for long. */
    public synchronized void pullAgain() {
        full = false;
        round++;
        later(0);
    }

    /** Whether fetching is paused because the buffer is full. */
    public synchronized boolean isFull() {
        return full;
    }

    /** Sends a request to the new leader, instead of waiting for a long poll at a node that may be dead. */
    public synchronized void leaderChanged() {
        if (running && !full && target != null && !target.equals(group.leader())) {
            suggestedNode = 0; // the suggested node may be partitioned from its broker group
            round++;
            later(0);
        }
    }

    /**
     * Asks the leader whether the filter rejects all messages in a range of offsets, and blocks for the answer. The pull in flight
     * cannot tell, because the broker holds it until a message matches.
     */
    public boolean rejectsAll(long from, long end) {
        int bytes = limits.longPollBytes(settings.batchBytes());
        Command answer = runtime.calls()
                .callAndWait(group, () -> request(from, bytes, /* held= */ false, PullTiming.USUAL), QUESTION_TIMEOUT);
        boolean foundNothing =
                answer.code() == ResponseCode.PULL_NOT_FOUND || answer.code() == ResponseCode.PULL_RETRY_IMMEDIATELY;
        return foundNothing && answer.fields().longOr("nextBeginOffset", -1) >= end;
    }

    private void later(long millis) {
        long requestRound = round;
        schedule(() -> pull(requestRound), millis);
    }

    private void schedule(Runnable task, long millis) {
        try {
            var unused = runtime.timer().schedule(task, millis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.trace("{} is not read any more, the consumer is closed", queue);
        }
    }

    /** The update repeats while the buffer is large, so that a listener's thread never has to call the budget. */
    private synchronized void updateBudget() {
        if (running && limits.update(sink, reservedBytes) && !budgetUpdateScheduled) {
            schedule(this::repeatBudgetUpdate, BUDGET_UPDATE_MILLIS);
            budgetUpdateScheduled = true;
        }
    }

    private void repeatBudgetUpdate() {
        synchronized (this) {
            budgetUpdateScheduled = false;
            updateBudget();
        }
        if (sink.hasRoom()) {
            resume();
        }
    }

    private void pull(long wanted) {
        try {
            ask(wanted);
        } catch (Throwable e) { // even an Error must not end the fetch loop
            LastingWork.failed(LOG, "cannot pull messages of {}", queue, e);
            synchronized (this) {
                failed(round, e.toString(), /* lasting= */ true);
            }
        }
    }

    private void ask(long wanted) {
        Command request;
        String to;
        long requestRound;
        PullTiming timing;
        synchronized (this) {
            if (!running || full || wanted != round) {
                return;
            }
            requestRound = ++round;
            nextOffset = sink.readFrom(nextOffset);
            boolean probes = failures.isFailing() && runtime.requests().isPaced(group, RequestCode.PULL_MESSAGE);
            int bytes = reservePull();
            String suggested = suggestedNode == 0 ? null : group.member(suggestedNode);
            to = group.reader(suggested);
            target = to;
            sentAt = ClientRuntime.monotonicMillis();
            String zone = sentAt < withoutZoneUntil ? null : settings.zone();
            pullsInZone = zone != null && suggested != null && suggested.equals(to);
            timing = pullsInZone ? PullTiming.IN_ZONE : PullTiming.USUAL;
            boolean held = !probes && reservedBytes == 0;
            request = offsets.stamp(request(nextOffset, bytes, held, timing).with(PullField.ZONE, zone), queue);
        }
        request = runtime.expiries().moveInto(request, queue.topic(), queue.brokerName());
        Duration timeout = timing.timeout();
        if (to == null) {
            runtime.requests()
                    .toLeader(group, request, timeout, (answer, failure) -> answered(requestRound, answer, failure));
        } else {
            runtime.requests()
                    .to(group, to, request, timeout, (answer, failure) -> answered(requestRound, answer, failure));
        }
    }

    /** Returns the size of the next pull, and reserves that size if it exceeds a long poll's. The caller holds the lock. */
    private int reservePull() {
        reservedBytes = hasBacklog ? limits.reserveBacklogPull(settings.batchBytes()) : 0;
        hasBacklog = false;
        if (reservedBytes == 0) {
            return limits.longPollBytes(settings.batchBytes());
        }
        updateBudget();
        return reservedBytes;
    }

    private Command request(long offset, int bytes, boolean held, PullTiming timing) {
        return Command.request(RequestCode.PULL_MESSAGE)
                .withSerializeType(SerializeType.BINARY)
                .with("consumerGroup", consumerGroup)
                .with("topic", queue.topic())
                .with("queueId", queue.queueId())
                .with("queueOffset", offset)
                .with("maxMsgNums", settings.batchMessages())
                .with("sysFlag", (held ? SYS_FLAG_HOLD : 0) | SYS_FLAG_SUBSCRIPTION)
                .with("commitOffset", 0)
                .with("suspendTimeoutMillis", timing.holdMillis())
                .with("subscription", filter.expression())
                .with("subVersion", 0)
                .with("expressionType", filter.isSql() ? SubscriptionData.SQL92 : SubscriptionData.TAG)
                .with("maxMsgBytes", bytes);
    }

    private void answered(long requestRound, @Nullable Command answer, @Nullable Throwable failure) {
        try {
            if (answer == null) {
                failed(requestRound, failure == null ? "no answer" : failure.getMessage(), /* lasting= */ false);
                return;
            }
            String epoch = answer.fields().get(OffsetField.QUEUE_EPOCH);
            if (epoch != null && isOutdated(epoch, answer)) {
                startOver(requestRound, answer, epoch);
                return;
            }
            synchronized (this) {
                if (epoch != null && requestRound == round) {
                    offsets.setEpoch(queue, epoch);
                }
            }
            switch (answer.code()) {
                case ResponseCode.SUCCESS -> found(requestRound, answer);
                case ResponseCode.PULL_NOT_FOUND, ResponseCode.PULL_RETRY_IMMEDIATELY -> nothing(requestRound, answer);
                case ResponseCode.PULL_OFFSET_MOVED -> {
                    if (answer.fields().booleanOr(OffsetField.AFTER_LOSS, false)) {
                        rewind(
                                requestRound,
                                answer,
                                "nextBeginOffset",
                                "the broker group may have lost its newest messages",
                                () -> offsets.follow(queue, answer.fields().requiredLong(OffsetField.LAST_RESET)));
                    } else {
                        offsetMoved(requestRound, answer);
                    }
                }
                case ResponseCode.FLOW_CONTROL -> throttled(requestRound);
                default ->
                    failed(
                            requestRound,
                            "code " + answer.code() + " " + answer.remark(),
                            FetchFailures.isRefusal(answer.code()));
            }
        } catch (Throwable e) { // even an Error must not end the fetch loop
            LastingWork.failed(LOG, "cannot process the messages pulled from {}", queue, e);
            failed(requestRound, e.toString(), /* lasting= */ true);
        }
    }

    private void found(long requestRound, Command answer) {
        boolean lanesInUse = answer.fields().booleanOr(LaneNames.IN_USE_FIELD, false);
        byte[] body = answer.body();
        long next = answer.fields().requiredLong("nextBeginOffset");
        List<ReceivedMessage> messages = new ArrayList<>();
        // Reading a tag decodes the message's properties. Only a filter without tags accepts a missing tag.
        boolean acceptsAllTags = filter.acceptsTag(null);
        ResponseTime time = null;
        int end = 0;
        for (StoredMessage record : body == null ? List.<StoredMessage>of() : StoredMessage.decodeAll(body)) {
            end += record.recordSize();
            if (!acceptsAllTags && !filter.acceptsTag(record.tag())) {
                continue;
            }
            // A listener would fail on a message that this host cannot expand, and make a valid message a dead letter.
            CodecUnavailableException fault = BodyCompression.hostFault(record.sysFlag());
            if (fault != null && messages.isEmpty()) {
                sink.blockedBy(fault);
                failed(requestRound, fault.getMessage(), /* lasting= */ true);
                return;
            }
            if (fault != null) {
                next = record.queueOffset();
                break;
            }
            ReceivedMessage message = runtime.namespace().received(record, queue, lanesInUse);
            if (body != null && ExpiryStamp.mayEndWithStamp(body, end)) {
                time = time == null ? timeOf(answer) : time;
                message = time.withDeadline(message);
            }
            messages.add(message);
        }
        deliver(requestRound, answer, messages, next);
    }

    private synchronized ResponseTime timeOf(Command answer) {
        return ResponseTime.of(answer, sentAt, 0);
    }

    private void deliver(long requestRound, Command answer, List<ReceivedMessage> messages, long next) {
        boolean caughtUp = next >= answer.fields().longOr("maxOffset", Long.MAX_VALUE);
        long from;
        synchronized (this) {
            if (requestRound != round) {
                return;
            }
            if (next <= nextOffset) {
                failed(requestRound, "messages at " + nextOffset + " but next offset " + next, /* lasting= */ true);
                return;
            }
            from = nextOffset;
            nextOffset = next;
            hasBacklog = !caughtUp;
            progress(answer);
        }
        passOn(requestRound, from, messages, next, caughtUp && messages.size() < PullPacer.LARGE_RESPONSE_MESSAGES);
    }

    /**
     * Runs without the lock. No other pull is in flight, so only this thread calls the sink.
     *
     * @param paced whether the {@link PullPacer} may delay the next pull
     */
    private void passOn(long requestRound, long from, List<ReceivedMessage> messages, long next, boolean paced) {
        try {
            sink.accept(from, messages, next);
        } catch (Throwable e) {
            LOG.error("the messages of {} before {} are pulled again", queue.describe(), next, e);
            long again = sink.discardUnfinished();
            synchronized (this) {
                nextOffset = again;
                round++; // another pull may have been sent meanwhile, to a new leader
                failed(round, e.toString(), /* lasting= */ true);
            }
            return;
        }
        updateBudget();
        if (paced && sink.hasRoom()) {
            pacer.pace(() -> pull(requestRound));
        } else {
            pullIfRoom(requestRound);
        }
    }

    private void pullIfRoom(long requestRound) {
        if (sink.hasRoom()) {
            pull(requestRound);
            return;
        }
        synchronized (this) {
            full |= requestRound == round;
        }
        if (sink.hasRoom()) {
            resume(); // the sink freed space before the flag was set
        }
    }

    private void nothing(long requestRound, Command answer) {
        long next = answer.fields().longOr("nextBeginOffset", -1);
        boolean moved;
        long pause;
        long position;
        long from;
        synchronized (this) {
            if (requestRound != round) {
                return;
            }
            moved = next > nextOffset; // the broker skipped messages that the filter rejects
            position = moved ? next : nextOffset;
            from = nextOffset;
            nextOffset = position;
            boolean hasty = ClientRuntime.monotonicMillis() - sentAt < HASTY_MILLIS;
            long number = answer.fields().longOr(OffsetField.LAST_RESET, -1);
            if (number >= 0) {
                offsets.follow(queue, number); // The pull had no reset number, and asked for it.
            }
            pause = moved || !hasty || number >= 0 ? 0 : SHORT_PAUSE_MILLIS;
            progress(answer);
        }
        if (moved) {
            passOn(requestRound, from, List.of(), position, /* paced= */ false);
        } else if (pause == 0) {
            pull(requestRound);
        } else {
            later(pause);
        }
    }

    private void progress(Command answer) {
        failures.succeeded();
        reservedBytes = 0;
        suggestedNode = answer.fields().longOr("suggestWhichBrokerId", 0);
    }

    /** Whether the read offset lies in an earlier topic of this name, and the answer does not move it. */
    private boolean isOutdated(String epoch, Command answer) {
        boolean afterLoss = answer.fields().booleanOr(OffsetField.AFTER_LOSS, false);
        LocalOffsets local = offsets.local();
        if (local != null) {
            return local.isOutdated(queue, epoch, afterLoss);
        }
        // A new topic resets only the consumer groups that the brokers knew when they created it.
        boolean moved = answer.code() == ResponseCode.PULL_OFFSET_MOVED
                && answer.fields().longOr(OffsetField.LAST_RESET, 0) > 0;
        String known = offsets.epoch(queue);
        return known != null && !known.equals(epoch) && !afterLoss && !moved;
    }

    /** A follower may still have the topic from before, so only the leader's epoch counts. */
    private void startOver(long requestRound, Command answer, String epoch) {
        synchronized (this) {
            if (target != null && !target.equals(group.leader())) {
                failed(requestRound, "a follower has another topic of this name", /* lasting= */ false);
                return;
            }
        }
        rewind(requestRound, answer, "minOffset", "the topic was created again", () -> {
            offsets.follow(queue, -1);
            offsets.setEpoch(queue, epoch);
            LocalOffsets local = offsets.local();
            if (local != null) {
                local.setEpoch(queue, epoch);
            }
        });
    }

    /** Moves back to the offset in a field of the leader's answer. That skips nothing, so it needs no confirmation. */
    private void rewind(long requestRound, Command answer, String field, String reason, Runnable moved) {
        long safe = answer.fields().requiredLong(field);
        synchronized (this) {
            if (requestRound != round) {
                return;
            }
            target = null; // A change of leader must not start another pull during the move.
            progress(answer);
        }
        long next = Math.min(safe, sink.discardUnfinished());
        LOG.warn("{}: {}; continuing at offset {}", queue.describe(), reason, next);
        sink.reset(next);
        synchronized (this) {
            nextOffset = next;
            if (requestRound == round) {
                moved.run();
            }
        }
        pullIfRoom(requestRound);
    }

    private void offsetMoved(long requestRound, Command answer) {
        long next = answer.fields().longOr("nextBeginOffset", -1);
        long reset = answer.fields().longOr(OffsetField.LAST_RESET, 0);
        long offset;
        boolean fromLeader;
        synchronized (this) {
            if (requestRound != round) {
                return;
            }
            offset = nextOffset;
            fromLeader = target != null && target.equals(group.leader());
            suggestedNode = 0;
        }
        correction.check(offsets, offset, fromLeader ? next : -1).whenComplete((corrected, failure) -> {
            // A reset to the current offset must be recorded too.
            boolean follows = fromLeader && reset > 0 && corrected != null && corrected >= next;
            synchronized (this) {
                if (requestRound != round) {
                    return;
                }
                if (corrected == null || (corrected == offset && !follows)) {
                    later(failure == null ? SHORT_PAUSE_MILLIS : LONG_PAUSE_MILLIS);
                    return;
                }
                nextOffset = corrected;
            }
            if (follows) {
                sink.reset(corrected);
                offsets.follow(queue, reset); // after the move, because a commit reads this number first
            } else {
                sink.moved(corrected);
            }
            pullIfRoom(requestRound);
        });
    }

    /** Being over a quota is no failure: the broker works, and the consumer reads at the allowed rate. */
    private synchronized void throttled(long requestRound) {
        if (requestRound == round) {
            failures.succeeded();
            later(THROTTLED_PAUSE_MILLIS);
        }
    }

    private synchronized void failed(long requestRound, @Nullable String why, boolean lasting) {
        if (requestRound != round) {
            return;
        }
        suggestedNode = 0;
        if (pullsInZone) {
            pullsInZone = false;
            withoutZoneUntil = ClientRuntime.monotonicMillis() + WITHOUT_ZONE_MILLIS;
        }
        int inARow = failures.failed(why, lasting);
        if (lasting) {
            later(LONG_PAUSE_MILLIS);
        } else {
            long pause = Math.min(100, SHORT_PAUSE_MILLIS * (inARow - 1));
            runtime.requests().retry(group, RequestCode.PULL_MESSAGE, pause, () -> pull(requestRound));
        }
    }
}
