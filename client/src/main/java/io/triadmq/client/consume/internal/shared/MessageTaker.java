package io.triadmq.client.consume.internal.shared;

import io.triadmq.client.Filter;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.consume.internal.fetch.FetchFailures;
import io.triadmq.client.consume.internal.fetch.ResponseTime;
import io.triadmq.client.route.BrokerGroup;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.client.route.Heartbeats;
import io.triadmq.client.route.LastingWork;
import io.triadmq.protocol.body.SubscriptionData;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode.PopField;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.internal.LaneNames;
import io.triadmq.protocol.message.BodyCompression;
import io.triadmq.protocol.message.CodecUnavailableException;
import io.triadmq.protocol.message.StoredMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leases one topic's messages from one broker group with POP long polls, while the consumer has buffer space. One
 * request is in flight at a time, and covers all queues.
 *
 * <p>Each request takes messages, so a late response is used too. The messages of a lost response come again when their
 * leases end. With order per key they would block their keys until then, so a later request repeats the failed one's
 * attempt id.
 *
 * <p>Thread-safe, never blocks; the lock guards the state below and is not held while anything is called.
 */
public final class MessageTaker {
    private static final Logger LOG = LoggerFactory.getLogger(MessageTaker.class);

    /** How long a broker may hold a request. */
    private static final long HOLD_MILLIS = 15_000;

    /** Added to the long poll's duration to give the request timeout. */
    private static final long SLACK_MILLIS = 5_000;

    private static final long SHORT_PAUSE_MILLIS = 20;
    private static final long THROTTLED_PAUSE_MILLIS = 100;
    private static final long LONG_PAUSE_MILLIS = 1_000;
    private static final int ANY_QUEUE = -1;

    /** RocketMQ's limit on {@code maxMsgNums}. Brokers that do not know {@link PopField#LARGE_BATCH} grant no more. */
    private static final int SMALL_BATCH = 32;

    /**
     * The start in a queue without a committed offset. Such a queue is new, because the consumer commits its start in
     * all existing queues.
     */
    private static final int FROM_FIRST = 0;

    /**
     * The settings of a POP request.
     *
     * @param lease the initial invisible time of the messages
     */
    public record TakeSettings(String consumerGroup, Duration lease) {}

    /**
     * @param firstAskedAt when the first request with this id was sent; a repeated request may get that one's leases
     * @param messages how many the last request with this id asked for
     */
    private record Attempt(String id, long firstAskedAt, int messages) {
        /** The read-ahead shrinks during an outage, but the repetition must have room for all leases of a large batch. */
        Attempt repeated(int wanted) {
            return new Attempt(id, firstAskedAt, messages > SMALL_BATCH ? Math.max(messages, wanted) : wanted);
        }
    }

    private final ClientRuntime runtime;
    private final TakeSettings settings;
    private final String topic;
    private final Filter filter;
    private final BrokerGroup group;
    private final Heartbeats heartbeats;
    private final LeaseCalls calls;
    private final SharedConsumption consumption;
    private final FetchFailures failures;

    /** Numbers the requests. Only the response to the latest one triggers another request. */
    private long round;

    /** The attempt ids of failed requests. An id is never in flight twice, or the member could get a message twice at once. */
    private final Queue<Attempt> failedAttempts = new ConcurrentLinkedQueue<>();

    private boolean running;
    private boolean stopped;

    /** Whether the buffer is full, so that no request is sent until {@link #resume}. */
    private boolean full;

    private @Nullable String target;

    /**
     * The sysFlag of the last message that this host could not expand. The member takes nothing while that lasts, so that the
     * other members get the messages.
     */
    private volatile int blockingSysFlag;

    public MessageTaker(
            ClientRuntime runtime,
            TakeSettings settings,
            String topic,
            Filter filter,
            BrokerGroup group,
            Heartbeats heartbeats,
            LeaseCalls calls,
            SharedConsumption consumption) {
        this.runtime = runtime;
        this.settings = settings;
        this.topic = topic;
        this.filter = filter;
        this.group = group;
        this.heartbeats = heartbeats;
        this.calls = calls;
        this.consumption = consumption;
        this.failures = new FetchFailures(
                LOG, settings.consumerGroup(), topic + " in " + group.name(), ClientRuntime::monotonicMillis);
    }

    BrokerGroup group() {
        return group;
    }

    /** Starts polling, unless {@link #stop} was called first. */
    synchronized void start() {
        running = !stopped;
        later(0);
    }

    /** Sends no more requests. A request in flight may still bring messages. */
    synchronized void stop() {
        stopped = true;
        running = false;
    }

    synchronized boolean isStopped() {
        return stopped;
    }

    /** Resumes fetching after buffer space was freed. */
    synchronized void resume() {
        if (full) {
            full = false;
            later(0);
        }
    }

    /** Sends a request to the new leader, instead of waiting for a long poll at a node that may be dead. */
    synchronized void leaderChanged() {
        if (running && !full && target != null && !target.equals(group.leader())) {
            round++;
            later(0);
        }
    }

    private void later(long millis) {
        long requestRound = round;
        try {
            var unused = runtime.timer().schedule(() -> take(requestRound), millis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.trace("stopped receiving from {}: the consumer is closed", group);
        }
    }

    private void take(long last) {
        guarded(() -> askOnceKnown(last));
    }

    private void guarded(Runnable asking) {
        try {
            asking.run();
        } catch (Throwable e) { // even an Error must not end the fetch loop
            LastingWork.failed(LOG, "cannot ask {} for messages", group, e);
            synchronized (this) {
                later(failed(round, e.toString(), ResponseCode.SYSTEM_ERROR));
            }
        }
    }

    /** Sends a heartbeat first, because a node needs it to decide whether to admit this member. */
    private void askOnceKnown(long last) {
        CompletableFuture<?> told = heartbeats.whenTold(group.target());
        if (told.isDone()) {
            ask(last);
        } else {
            told.whenComplete((refusal, failure) -> guarded(() -> ask(last)));
        }
    }

    private void ask(long last) {
        int room = consumption.room();
        CodecUnavailableException fault = BodyCompression.hostFault(blockingSysFlag);
        long requestRound;
        synchronized (this) {
            if (!running || last != round) {
                return;
            }
            if (fault != null) {
                failures.failed(fault.getMessage(), /* refused= */ true);
                round++;
                later(LONG_PAUSE_MILLIS);
                return;
            }
            full = room == 0;
            requestRound = full ? round : ++round;
        }
        if (room > 0 && consumption.beginRequest()) {
            Duration timeout = Duration.ofMillis(HOLD_MILLIS + SLACK_MILLIS);
            Attempt attempt = nextAttempt(Math.min(room, consumption.batch()));
            long sentAt = ClientRuntime.monotonicMillis();
            Command request = runtime.expiries().moveInto(request(attempt), topic, group.name());
            String asked = runtime.requests().toLeader(group, request, timeout, (answer, failure) -> {
                if (answer == null
                        || (answer.code() != ResponseCode.SUCCESS && answer.code() != ResponseCode.POLLING_TIMEOUT)) {
                    failedAttempts.add(attempt);
                }
                answered(requestRound, attempt, sentAt, answer, failure);
                consumption.endRequest();
            });
            synchronized (this) {
                target = requestRound == round ? asked : target;
            }
        } else if (consumption.room() > 0) {
            resume(); // space was freed before the flag was set
        }
    }

    private Attempt nextAttempt(int messages) {
        Attempt failed = failedAttempts.poll();
        return failed != null
                ? failed.repeated(messages)
                : new Attempt(Environment.current().randomUuid().toString(), ClientRuntime.monotonicMillis(), messages);
    }

    /** Whether the next request is a retry for whose response other retries may wait. */
    private synchronized boolean probes() {
        return failures.isFailing() && runtime.requests().isPaced(group, RequestCode.POP_MESSAGE);
    }

    private Command request(Attempt attempt) {
        return Command.request(RequestCode.POP_MESSAGE)
                .with("consumerGroup", settings.consumerGroup())
                .with("topic", topic)
                .with("queueId", ANY_QUEUE)
                .with("maxMsgNums", Math.min(attempt.messages(), SMALL_BATCH))
                .with(
                        PopField.LARGE_BATCH,
                        attempt.messages() > SMALL_BATCH ? Integer.toString(attempt.messages()) : null)
                .with("invisibleTime", settings.lease().toMillis())
                .with("pollTime", probes() ? 0 : HOLD_MILLIS)
                .with("bornTime", Environment.current().currentTimeMillis())
                .with("initMode", FROM_FIRST)
                .with("expType", filter.isSql() ? SubscriptionData.SQL92 : SubscriptionData.TAG)
                .with("exp", filter.expression())
                .with("attemptId", attempt.id())
                .with("order", "false");
    }

    private void answered(
            long requestRound, Attempt attempt, long sentAt, @Nullable Command answer, @Nullable Throwable failure) {
        long pause;
        if (answer == null) {
            pause = failed(
                    requestRound,
                    failure == null ? "no answer" : failure.getMessage(),
                    ResponseCode.SERVICE_NOT_AVAILABLE);
        } else {
            pause = switch (answer.code()) {
                case ResponseCode.SUCCESS -> found(requestRound, attempt, sentAt, answer);
                case ResponseCode.POLLING_TIMEOUT, ResponseCode.PULL_NOT_FOUND -> worked(SHORT_PAUSE_MILLIS);
                case ResponseCode.POLLING_FULL -> worked(LONG_PAUSE_MILLIS);
                case ResponseCode.FLOW_CONTROL -> worked(THROTTLED_PAUSE_MILLIS);
                default -> failed(requestRound, "code " + answer.code() + " " + answer.remark(), answer.code());
            };
        }
        if (pause == 0) {
            take(requestRound);
            return;
        }
        synchronized (this) {
            if (requestRound != round) {
                return;
            }
            if (answer == null || answer.code() == ResponseCode.SERVICE_NOT_AVAILABLE) {
                runtime.requests().retry(group, RequestCode.POP_MESSAGE, pause, () -> take(requestRound));
            } else {
                later(pause);
            }
        }
    }

    private long found(long requestRound, Attempt attempt, long sentAt, Command answer) {
        byte[] body = answer.body();
        try {
            long popTime = answer.fields().requiredLong("popTime");
            passOn(
                    body == null ? List.of() : StoredMessage.decodeAll(body),
                    popTime,
                    answer.fields().booleanOr(PopField.ORDERED, false),
                    answer.fields().booleanOr(LaneNames.IN_USE_FIELD, false),
                    attempt.firstAskedAt(),
                    ResponseTime.of(answer, sentAt, popTime));
            return worked(0);
        } catch (Throwable e) { // even an Error must not end the fetch loop
            LOG.error("cannot process messages of {} from {}", topic, group, e);
            return failed(requestRound, e.toString(), ResponseCode.SYSTEM_ERROR);
        }
    }

    private void passOn(
            List<StoredMessage> records,
            long popTime,
            boolean ordered,
            boolean lanesInUse,
            long askedAt,
            ResponseTime time) {
        long now = ClientRuntime.monotonicMillis();
        List<LeasedMessage> wanted = new ArrayList<>(records.size());
        boolean blocked = false;
        for (StoredMessage record : records) {
            MessageQueue queue = new MessageQueue(topic, group.name(), record.queueId());
            LeasedMessage message = new LeasedMessage(
                    time.withDeadline(runtime.namespace().received(record, queue, lanesInUse)),
                    popTime,
                    ordered,
                    calls,
                    settings.lease(),
                    askedAt,
                    now);
            if (!filter.acceptsTag(record.tag())) {
                var unused = message.acknowledge(); // another tag with the same hash
                continue;
            }
            if (!blocked && BodyCompression.hostFault(record.sysFlag()) != null) {
                blocked = true;
                blockingSysFlag = record.sysFlag();
            }
            if (blocked) {
                var unused = message.giveBack(); // The later ones too: they may have the same key.
            } else {
                wanted.add(message);
            }
        }
        consumption.accept(wanted);
    }

    private synchronized long worked(long pause) {
        failures.succeeded();
        return pause;
    }

    /** @param code of the answer; SERVICE_NOT_AVAILABLE if there was none, SYSTEM_ERROR for a failure of this client */
    private synchronized long failed(long requestRound, @Nullable String why, int code) {
        int inARow = requestRound == round ? failures.failed(why, FetchFailures.isRefusal(code)) : 1;
        return code == ResponseCode.SERVICE_NOT_AVAILABLE
                ? Math.min(100, SHORT_PAUSE_MILLIS * inARow)
                : LONG_PAUSE_MILLIS;
    }
}
