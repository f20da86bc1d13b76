package io.triadmq.broker.cluster.catalog;

import io.triadmq.broker.service.catalog.copy.CatalogFailure;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.protocol.env.Environment;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Drives the catalog's periodic work from the timer thread. On the leader, the ticker runs the {@link
 * CatalogLeaderLoop}. On a follower that is behind, the ticker waits until the leader has caught up and this node has
 * applied the leader's log.
 *
 * <p>The catalog is the cluster-wide metadata, such as topics, consumer groups and users. It <i>has an owner</i> once a
 * single broker group decides its changes; before that, the broker group is new or is importing old data. A
 * node is <i>behind</i> after a start, a pause or the loss of its leader, when its copy may be stale.
 */
public final class CatalogTicker {

    private static final long TICK_MILLIS = 50;

    /** A new broker group has a catalog within this time, unless one of its nodes is down. */
    private static final long START_MILLIS = 3_000;

    /** What the ticker needs from the rest of the node. */
    public interface Node {

        /**
         * On a follower: completes when the leader has caught up with the cluster, and this node has applied the
         * leader's log up to then.
         */
        CompletableFuture<?> awaitLeader(String address);
    }

    private final Catalog catalog;
    private final Leadership leadership;
    private final CatchUp catchUp;
    private final CatalogLeaderLoop leaderLoop;
    private final MemberClient memberClient;
    private final Importer importer;
    private final Node node;

    private CompletableFuture<?> following = CompletableFuture.allOf();
    private boolean led;
    private final Queue<CompletableFuture<Boolean>> awaitingStart = new ConcurrentLinkedQueue<>();

    /** Whether this node has applied all committed entries at least once since its start. */
    private volatile boolean wasCurrent;

    public CatalogTicker(
            Catalog catalog,
            Leadership leadership,
            CatchUp catchUp,
            CatalogLeaderLoop leaderLoop,
            MemberClient memberClient,
            Importer importer,
            Node node) {
        this.catalog = catalog;
        this.leadership = leadership;
        this.catchUp = catchUp;
        this.leaderLoop = leaderLoop;
        this.memberClient = memberClient;
        this.importer = importer;
        this.node = node;
    }

    /** Call once, when the node has begun to register. */
    public void start(ScheduledExecutorService timer) {
        var unused = timer.scheduleWithFixedDelay(this::tick, 0, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void tick() {
        catchUp.tick();
        Leadership.View view = leadership.current();

        if (view.leading()) {
            wasCurrent = true;
            leaderLoop.tick();
        } else {
            follow(view.leaderAddress());
        }
        led = view.leading();
        while (!awaitingStart.isEmpty() && !(led && isStarting())) {
            awaitingStart.remove().complete(true);
        }
    }

    private boolean isStarting() {
        return !catalog.hasOwner() && importer.obstacle() == null;
    }

    /** Why this node refuses clients and changes of the catalog; null once the catalog has an owner. Any thread. */
    public @Nullable String refusal() {
        if (catalog.hasOwner()) {
            return null;
        }
        if (!importer.isPending()) {
            return "this broker group is starting, and has no catalog yet; try again, or see triad status";
        }
        return "this broker group is importing the data of an older release: "
                + Objects.requireNonNullElse(importer.obstacle(), "try again, or see triad status");
    }

    /** Runs work that needs a catalog with an owner. Fails with the {@link #refusal} if there is none soon. Any thread. */
    public <T> CompletableFuture<T> withOwner(Supplier<CompletableFuture<T>> work) {
        return started().thenCompose(started -> {
            String refusal = refusal();
            if (refusal != null) {
                throw CatalogFailure.retryable(refusal);
            }
            return work.get();
        });
    }

    /**
     * Completes at once in the usual case. If the catalog is about to get its owner, waits up to 3 s for
     * that. Any thread.
     */
    private CompletableFuture<?> started() {
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        if (isStarting()) {
            awaitingStart.add(
                    Environment.current().completeOnTimeout(started, false, START_MILLIS, TimeUnit.MILLISECONDS));
        } else {
            started.complete(true);
        }
        return started;
    }

    private void follow(@Nullable String leader) {
        long now = Environment.current().nanoTime();

        if (led) {
            memberClient.reset();
        }
        if (leader != null && (catchUp.isBehind() || !wasCurrent) && following.isDone()) {
            following = node.awaitLeader(leader).whenComplete((applied, failure) -> {
                if (failure == null) {
                    wasCurrent = true;
                }
                if (failure == null || catchUp.isOverdue()) {
                    catchUp.finished(now);
                }
            });
        }
    }

    /** Whether this node leads, or has caught up with a leader at least once since its start. Any thread. */
    public boolean wasCurrent() {
        return wasCurrent || leadership.current().leading();
    }
}
