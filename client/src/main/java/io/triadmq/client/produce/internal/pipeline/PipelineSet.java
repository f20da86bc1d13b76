package io.triadmq.client.produce.internal.pipeline;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.produce.internal.send.MessageSink;
import io.triadmq.client.produce.internal.send.PendingSend;
import io.triadmq.client.route.BrokerGroup;
import io.triadmq.client.route.RouteListener;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Passes each send to the pipeline of its queue, and creates the pipelines on demand. One timer serves them all, and
 * runs only while sends are pending. Thread-safe.
 */
public final class PipelineSet implements MessageSink, RouteListener {
    /** The resolution of deadlines and retry delays. */
    private static final long TICK_MILLIS = 10;

    /** From this many queues on, a release wakes the event loop once. Fewer requests are large, and each is worth a write. */
    private static final int COALESCED_REQUESTS = 16;

    private record TopicInGroup(String topic, String brokerGroup) {}

    private final PipelineLimits limits;
    private final PipelineRunner.Shared shared;
    private final ScheduledExecutorService timer;
    private final Executor coalescing;
    private final Map<MessageQueue, PipelineRunner> pipelines = new ConcurrentHashMap<>();
    private final Map<TopicInGroup, SendGatherer> gatherers = new ConcurrentHashMap<>();

    /** The pipelines that may need ticks, for themselves or their gatherers. Most of a producer's queues are idle. */
    private final Map<MessageQueue, PipelineRunner> busy = new ConcurrentHashMap<>();

    private final AtomicBoolean ticking = new AtomicBoolean();

    /** The reason for the abort; null before it. Later sends start no timer. */
    private volatile @Nullable String aborted;

    /** @param coalescing runs a task on the calling thread, and writes the task's requests together */
    public PipelineSet(
            PipelineLimits limits, PipelineRunner.Shared shared, ScheduledExecutorService timer, Executor coalescing) {
        this.coalescing = coalescing;
        this.limits = limits;
        this.shared = shared;
        this.timer = timer;
    }

    @Override
    public void send(PendingSend message) {
        MessageQueue queue = message.queue();
        PipelineRunner pipeline = pipelineOf(queue);
        pipeline.gatherer().send(message);
        if (aborted != null) {
            pipeline.gatherer().flush();
        } else {
            if (!busy.containsKey(queue)) {
                busy.put(queue, pipeline);
            }
            keepTicking();
        }
    }

    /** Every pipeline gets all its messages before it runs, so that they share a request. */
    private void release(Deque<PendingSend> messages) {
        List<PipelineRunner> toRun = new ArrayList<>(messages.size());
        try {
            for (; !messages.isEmpty(); messages.removeFirst()) {
                PendingSend message = messages.getFirst();
                PipelineRunner pipeline = pipelineOf(message.queue());
                if (pipeline.offer(message)) {
                    toRun.add(pipeline);
                }
                String why = aborted; // after the offer, so that no message follows a pipeline's last abort
                if (why != null) {
                    pipeline.abort(why);
                }
            }
        } finally {
            if (toRun.size() >= COALESCED_REQUESTS) {
                coalescing.execute(() -> toRun.forEach(PipelineRunner::work));
            } else {
                toRun.forEach(PipelineRunner::work);
            }
        }
    }

    private PipelineRunner pipelineOf(MessageQueue queue) {
        PipelineRunner pipeline = pipelines.get(queue);
        return pipeline == null ? pipelines.computeIfAbsent(queue, this::open) : pipeline;
    }

    private void keepTicking() {
        if (!ticking.get() && ticking.compareAndSet(false, true)) {
            scheduleTick();
        }
    }

    private PipelineRunner open(MessageQueue queue) {
        BrokerGroup group = shared.requests().routes().group(queue.brokerName());
        SendGatherer gatherer = gatherers.computeIfAbsent(
                new TopicInGroup(queue.topic(), queue.brokerName()),
                unused -> new SendGatherer(this::release, shared.clock()));
        gatherer.addQueue();
        return new PipelineRunner(queue, group, gatherer, limits, shared);
    }

    private void scheduleTick() {
        try {
            timer.schedule(this::tick, TICK_MILLIS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            abort("the producer is closed");
        } catch (Error e) {
            ticking.set(false); // lets a later send restart the timer
            throw e;
        }
    }

    private void tick() {
        ticking.set(false); // first, so that a concurrent send schedules the next tick
        long now = shared.clock().getAsLong();
        busy.forEach((queue, pipeline) -> {
            if (!tickQueue(pipeline, now)) {
                busy.remove(queue);
                if (tickQueue(pipeline, now)) { // a concurrent send may have found the entry still there
                    busy.put(queue, pipeline);
                }
            }
        });
        if (!busy.isEmpty()) {
            keepTicking();
        }
    }

    /** Returns whether the pipeline needs another tick. */
    private static boolean tickQueue(PipelineRunner pipeline, long now) {
        boolean holds = pipeline.gatherer().tick(); // first, because its sends make the pipeline active
        boolean active = pipeline.isActive();
        if (active) {
            pipeline.tick(now);
        }
        return holds || active;
    }

    @Override
    public void leaderChanged(BrokerGroup group) {
        String leader = group.leader();
        for (PipelineRunner pipeline : pipelines.values()) {
            if (pipeline.group() == group) {
                pipeline.leaderChanged(leader);
            }
        }
    }

    @Override
    public void abort(String why) {
        aborted = why; // first, because a concurrent send checks it after its offer
        pipelines.values().forEach(pipeline -> pipeline.abort(why));
        gatherers.values().forEach(SendGatherer::flush);
    }
}
