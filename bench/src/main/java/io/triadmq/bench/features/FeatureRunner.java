package io.triadmq.bench.features;

import io.triadmq.bench.cluster.Cluster;
import io.triadmq.bench.own.Topics;
import io.triadmq.protocol.transport.RpcClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the trials of each row in turn, each under a time limit. Used by one thread. */
public final class FeatureRunner {
    private static final Logger LOG = LoggerFactory.getLogger(FeatureRunner.class);

    private final Cluster ours;
    private final @Nullable Cluster peer;
    private final RpcClient rpc;
    private final Duration limit;
    private final Map<Measured, Outcome> baselines = new HashMap<>();
    private int trials;

    private record Measured(Baseline baseline, int items) {}

    /**
     * @param peer null if no row has a {@link Baseline.Peer}
     * @param limit of a trial, with its preparation
     */
    public FeatureRunner(Cluster ours, @Nullable Cluster peer, RpcClient rpc, Duration limit) {
        this.ours = ours;
        this.peer = peer;
        this.rpc = rpc;
        this.limit = limit;
    }

    /** Runs the row and its peer with the large input, and drops the outcomes. */
    public void warmUp(Feature feature) throws InterruptedException {
        run(feature.task(), feature.largeItems(), ours);
        if (peer != null && feature.baseline() instanceof Baseline.Peer(Task task)) {
            run(task, feature.largeItems(), peer);
        }
    }

    public FeatureResult measure(Feature feature) throws InterruptedException {
        Outcome small = run(feature.task(), feature.smallItems(), ours);
        Outcome smallBaseline = baseline(feature, feature.smallItems());
        Outcome large = run(feature.task(), feature.largeItems(), ours);
        return new FeatureResult(feature, small, large, smallBaseline, baseline(feature, feature.largeItems()));
    }

    private Outcome baseline(Feature feature, int items) throws InterruptedException {
        Baseline baseline = feature.baseline();
        Measured key = new Measured(baseline, items);
        Outcome outcome = baselines.get(key);
        if (outcome == null) {
            Cluster cluster = baseline instanceof Baseline.Peer ? Objects.requireNonNull(peer) : ours;
            outcome = run(baseline.task(), items, cluster);
            baselines.put(key, outcome);
        }
        return outcome;
    }

    private Outcome run(Task task, int items, Cluster cluster) throws InterruptedException {
        Trial trial = new Trial(cluster, new Topics(rpc, cluster.nameServers()), "f" + ++trials, items);
        Outcome outcome = within(task, () -> task.run(trial));
        if (within(task, trial::closeResources) != null) {
            LOG.warn("the clients of trial {} did not close", trials);
        }
        return outcome == null ? trial.outcome() : outcome;
    }

    /** Returns null if the work ended well. */
    private @Nullable Outcome within(Task task, Trial.Work work) throws InterruptedException {
        FutureTask<Boolean> running = new FutureTask<>(() -> {
            work.run();
            return true;
        });
        Thread thread = Thread.ofPlatform().name("bench-trial").daemon().unstarted(running);
        thread.setContextClassLoader(task.getClass().getClassLoader()); // a peer's client finds its services there
        thread.start();
        try {
            running.get(limit.toNanos(), TimeUnit.NANOSECONDS);
            return null;
        } catch (TimeoutException _) {
            return new Outcome.TooSlow(limit);
        } catch (ExecutionException e) {
            LOG.error("trial {} failed", trials, e.getCause());
            return new Outcome.Failed(String.valueOf(e.getCause()));
        } finally {
            running.cancel(true);
        }
    }
}
