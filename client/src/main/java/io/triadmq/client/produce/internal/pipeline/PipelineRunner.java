package io.triadmq.client.produce.internal.pipeline;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.SendRefusedException;
import io.triadmq.client.SendUnknownException;
import io.triadmq.client.produce.internal.send.AttemptResult;
import io.triadmq.client.produce.internal.send.KeyRouter;
import io.triadmq.client.produce.internal.send.MessageEncoder;
import io.triadmq.client.produce.internal.send.PendingSend;
import io.triadmq.client.produce.internal.send.Refusal;
import io.triadmq.client.produce.internal.send.SendBudget;
import io.triadmq.client.route.BrokerGroup;
import io.triadmq.client.route.GroupRequests;
import io.triadmq.client.route.LastingWork;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects one {@link SendPipeline} to the network and the clock, and passes it events one at a time.
 *
 * <p>The runner has no thread. The thread that posts an event to an idle runner handles it, and all events that arrive
 * meanwhile. So a single send goes out on the caller's thread, and under load the event loop sends the waiting
 * messages. Thread-safe; never blocks.
 */
public final class PipelineRunner implements PipelineOutlet {
    private static final Logger LOG = LoggerFactory.getLogger(PipelineRunner.class);

    /**
     * How long an attempt in flight may take to fail as "not sent" after an operator has removed ("forgotten") its
     * broker group. Its messages can then go to another queue.
     */
    private static final long LAST_ATTEMPT_MILLIS = 500;

    /** An input for the pipeline. New messages enter the event queue without this wrapper. */
    private interface Event {
        void happen(SendPipeline pipeline, long now);
    }

    /** What all pipelines of a producer share. */
    public record Shared(
            GroupRequests requests,
            SendCommands commands,
            Duration attemptTimeout,
            SendBudget budget,
            Executor callbacks,
            LongSupplier clock) {}

    private final MessageQueue queue;
    private final BrokerGroup group;
    private final SendGatherer gatherer;
    private final Shared shared;
    /**
     * Each pipeline has its own id, because two can reach one queue: by the topic's name with and without its
     * namespace.
     */
    private final long producerId = MessageEncoder.newProducerId();

    private final SendPipeline pipeline;
    private final AdaptiveTimeout adaptiveTimeout;
    private final Queue<Object> events = new ConcurrentLinkedQueue<>();
    private final AtomicInteger waitingEvents = new AtomicInteger();
    private volatile boolean active;

    /** Before this time, a tick changes nothing. With 1,000 queues, such ticks would outnumber the messages. */
    private volatile long quietUntil = Long.MIN_VALUE;

    /** The finished asynchronous sends, for the callback executor. Owned by the thread that handles events. */
    private List<PendingSend> finished = new ArrayList<>();

    private @Nullable String lastTarget;

    /** Whether requests went to several nodes since the last leader change. */
    private boolean severalTargets;

    private int openAttempts;
    private long forgottenSince = Long.MAX_VALUE;

    PipelineRunner(MessageQueue queue, BrokerGroup group, SendGatherer gatherer, PipelineLimits limits, Shared shared) {
        this.queue = queue;
        this.group = group;
        this.gatherer = gatherer;
        this.shared = shared;
        this.pipeline = new SendPipeline(limits, this);
        this.adaptiveTimeout =
                new AdaptiveTimeout(Math.max(1, shared.attemptTimeout().toMillis()));
    }

    /** Adds a message without sending it. If the result is true, the caller must call {@link #work}. */
    boolean offer(PendingSend message) {
        active = true;
        return add(message);
    }

    void tick(long now) {
        if (now >= quietUntil || group.isForgotten()) {
            post((Event) SendPipeline::tick);
        }
    }

    /** Resends the requests in flight to the new leader, unless all of them already went there. */
    void leaderChanged(@Nullable String leader) {
        post((Event) (l, now) -> {
            if (leader != null && (severalTargets || !leader.equals(lastTarget))) {
                severalTargets = false;
                adaptiveTimeout.forget();
                l.leaderChanged(now);
            }
        });
    }

    void abort(String why) {
        post((Event) (l, now) -> l.abort(why, now));
    }

    /** Whether the pipeline needs timer ticks. */
    boolean isActive() {
        // Read in this order: work() sets active before it decrements waitingEvents.
        return waitingEvents.get() > 0 || active;
    }

    BrokerGroup group() {
        return group;
    }

    SendGatherer gatherer() {
        return gatherer;
    }

    private void post(Object event) {
        if (add(event)) {
            work();
        }
    }

    /** Queues an event. Returns true if the runner was idle, so that the caller must call {@link #work}. */
    private boolean add(Object event) {
        events.add(event);
        return waitingEvents.getAndIncrement() == 0;
    }

    /** Handles events until none is left. Only for the thread that {@link #offer} has told to call it. */
    void work() {
        int seen = waitingEvents.get();
        do {
            try {
                takeEvents();
            } catch (Throwable e) { // even an Error must not end the loop, because no thread would restart it
                active = true;
                quietUntil = Long.MIN_VALUE;
                LastingWork.failed(LOG, "sending to {} failed; retrying", queue, e);
            }
            seen = waitingEvents.addAndGet(-seen);
        } while (seen != 0);
    }

    private void takeEvents() {
        long now = shared.clock().getAsLong();
        for (Object event = events.poll(); event != null; event = events.poll()) {
            if (event instanceof PendingSend message) {
                pipeline.offer(message, now);
            } else {
                ((Event) event).happen(pipeline, now);
            }
        }
        abortIfForgotten(now);
        pipeline.tick(now);
        quietUntil = pipeline.quietUntil();
        active = !pipeline.isIdle();
        handOver();
    }

    /**
     * Aborts the sends to a broker group that was removed from the cluster. No response will come, and one unanswered
     * send would hold all keys of its topic until its deadline.
     */
    private void abortIfForgotten(long now) {
        forgottenSince = group.isForgotten() ? Math.min(forgottenSince, now) : Long.MAX_VALUE;
        if (forgottenSince <= now && (openAttempts == 0 || now - forgottenSince >= LAST_ATTEMPT_MILLIS)) {
            pipeline.abort(KeyRouter.MOVED, "broker group " + group.name() + " was removed from the cluster", now);
        }
    }

    private void handOver() {
        if (finished.isEmpty()) {
            return;
        }
        List<PendingSend> batch = finished;
        finished = new ArrayList<>(batch.size());
        shared.callbacks().execute(() -> {
            long bytes = 0;
            boolean interrupted = false;
            for (PendingSend message : batch) {
                interrupted |= Thread.interrupted(); // clears an interrupt left by the previous call
                message.publish();
                bytes += message.bytes();
            }
            shared.budget().release(bytes);
            if (interrupted) {
                Thread.currentThread().interrupt(); // the application's executor may be shutting down
            }
        });
    }

    @Override
    public void transmit(PipelineRequest request) {
        int attempt = request.attempt();
        openAttempts++;
        try {
            transmit(request, attempt);
        } catch (Throwable e) { // report a failure, or the pipeline would wait for a response
            LOG.error("an attempt to send to {} failed", queue.describe(), e);
            post((Event) (l, now) -> {
                openAttempts--;
                l.answered(request, attempt, new AttemptResult.Lost(e.toString()), now);
            });
        }
    }

    private void transmit(PipelineRequest request, int attempt) {
        Command command = shared.commands().encode(request, producerId);
        String cluster = shared.commands().cluster().addTo(command);
        long given = adaptiveTimeout.millis();
        long sent = shared.clock().getAsLong();
        long latency = shared.requests().latencyMillis(group, command.code());
        Duration timeout =
                Duration.ofMillis(adaptiveTimeout.millisFor(request.bytes(), latency, request.settleFrom() - sent));
        int messages = attempt == 1 ? request.messages().size() : 0; // new sends need not wait for retries
        long generation = gatherer.transmitted(messages);
        sentTo(shared.requests().toLeader(group, command, timeout, (answer, failure) -> {
            shared.commands().cluster().checkResponse(cluster, answer);
            AttemptResult read = readAnswer(answer, failure);
            post((Event) (l, now) -> {
                openAttempts--;
                adaptiveTimeout.ended(given, now - sent, answer != null);
                if (answer != null
                        && answer.fields().get(TriadCode.TransactionField.BATCHES) != null
                        && !request.messages().getFirst().isAlone()) {
                    l.useLimits(PipelineLimits.DEFAULT);
                }
                l.answered(request, attempt, read, now);
            });
            gatherer.answered(generation, messages);
        }));
    }

    private void sentTo(@Nullable String target) {
        severalTargets |= lastTarget != null && !lastTarget.equals(target);
        lastTarget = target;
    }

    @Override
    public void fence(int newEpoch, int attempt, long offsetsFrom) {
        try {
            transmitFence(newEpoch, attempt, offsetsFrom);
        } catch (Throwable e) { // report a failure, or the pipeline would wait for a response
            LOG.error("an attempt to fence an epoch of {} failed", queue.describe(), e);
            post((Event) (l, now) -> l.fenceAnswered(newEpoch, attempt, new FenceAnswer.Retry(e.toString()), now));
        }
    }

    private void transmitFence(int newEpoch, int attempt, long offsetsFrom) {
        Command command = shared.commands().encodeFence(queue, producerId, newEpoch, offsetsFrom);
        String cluster = shared.commands().cluster().addTo(command);
        long given = adaptiveTimeout.millis();
        long sent = shared.clock().getAsLong();
        sentTo(shared.requests().toLeader(group, command, Duration.ofMillis(given), (answer, failure) -> {
            shared.commands().cluster().checkResponse(cluster, answer);
            FenceAnswer read = readFenceAnswer(answer, failure);
            post((Event) (l, now) -> {
                adaptiveTimeout.ended(given, now - sent, answer != null);
                l.fenceAnswered(newEpoch, attempt, read, now);
            });
        }));
    }

    private AttemptResult readAnswer(@Nullable Command answer, @Nullable Throwable failure) {
        if (answer != null && answer.code() == ResponseCode.TOPIC_NOT_EXIST) {
            shared.requests().routes().forget(queue.topic());
        }
        try {
            return SendCommands.read(answer, failure);
        } catch (Throwable e) {
            return new AttemptResult.Lost("unreadable answer: " + e.getMessage());
        }
    }

    private static FenceAnswer readFenceAnswer(@Nullable Command answer, @Nullable Throwable failure) {
        try {
            return SendCommands.readFence(answer, failure);
        } catch (Throwable e) {
            return new FenceAnswer.Retry("unreadable answer: " + e.getMessage());
        }
    }

    @Override
    public void stored(PendingSend message, AttemptResult.Stored answer, int index) {
        message.succeed(answer, index);
        finish(message);
    }

    @Override
    public void refused(PendingSend message, Refusal refusal) {
        KeyRouter.Dispatch keyed = message.dispatch();
        if (keyed != null && refusal.equals(KeyRouter.MOVED)) {
            keyed.sendAgain();
            return;
        }
        message.fail(new SendRefusedException(
                refusal.reason(), refusal.code(), "not stored in " + queue.describe() + ": " + refusal.why()));
        finish(message);
    }

    @Override
    public void unknown(PendingSend message, String why) {
        message.fail(new SendUnknownException(
                "message " + message.msgId() + " may be stored in " + queue.describe() + ": " + why));
        finish(message);
    }

    private void finish(PendingSend message) {
        if (message.callerWaits()) {
            gatherer.callerReturns();
            message.publish(); // only wakes the caller; runs no application code
            shared.budget().release(message.bytes());
        } else {
            finished.add(message);
        }
    }
}
