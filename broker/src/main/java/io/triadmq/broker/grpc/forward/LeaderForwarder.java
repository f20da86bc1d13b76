package io.triadmq.broker.grpc.forward;

import io.triadmq.broker.grpc.base.Call;
import io.triadmq.broker.grpc.base.CallHandler;
import io.triadmq.broker.grpc.base.CallRefusal;
import io.triadmq.broker.grpc.base.ForwardRetry;
import io.triadmq.broker.grpc.base.Forwarder;
import io.triadmq.broker.grpc.base.Hop;
import io.triadmq.broker.grpc.base.Rpc;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.service.outcome.RefusedException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes a gRPC call locally if this node leads the target broker group, and forwards it otherwise. During an
 * election it holds the call and retries. The package comment of {@code io.triadmq.broker.grpc} has the rules.
 * Thread-safe; never blocks.
 */
public final class LeaderForwarder implements Forwarder {
    /** A held call gives up this long before its deadline, so that the client learns the reason. */
    private static final long GIVE_UP_MILLIS = 100;

    private final LeaderLocator locator;
    private final PeerChannels channels;
    private final Supplier<Duration> holdTime;
    private final BooleanSupplier refusing;
    private final ScheduledExecutorService timer;
    private final HeldCalls held;
    private final OpenAttempts open;
    private final CallBatcher batcher;
    private final LongAdder forwarded = new LongAdder();

    /**
     * @param holdTime how long a call may wait for a leader
     * @param refusing while true, calls fail as if there were no leader
     */
    public LeaderForwarder(
            LeaderLocator locator,
            PeerChannels channels,
            Supplier<Duration> holdTime,
            BooleanSupplier refusing,
            ScheduledExecutorService timer) {
        this.locator = locator;
        this.channels = channels;
        this.holdTime = holdTime;
        this.refusing = refusing;
        this.timer = timer;
        this.held = new HeldCalls(timer);
        this.open = new OpenAttempts(locator);
        this.batcher = new CallBatcher(channels);
    }

    public void start() {
        long period = OpenAttempts.SWEEP_MILLIS;
        var unused = timer.scheduleWithFixedDelay(open::sweep, period, period, TimeUnit.MILLISECONDS);
    }

    @Override
    public String ownGroup() {
        return locator.ownGroup();
    }

    @Override
    public <Q, A> CompletableFuture<Outcome<A>> onLeader(
            Call call, String brokerGroup, Rpc<Q, A> rpc, Q request, ForwardRetry retry, CallHandler<Q, A> local) {
        String group = brokerGroup.isEmpty() ? ownGroup() : brokerGroup;
        if (call.forwarded() && !group.equals(ownGroup())) {
            return CompletableFuture.completedFuture(Outcome.refused(
                    Cause.INVALID_REQUEST, "a call for broker group " + group + " was forwarded to " + ownGroup()));
        }
        if (call.hop() == Hop.LEADER) {
            return locator.leads()
                    ? local.run(call, request)
                    : CompletableFuture.completedFuture(new Outcome.NotLeader<>(null));
        }
        Forwarding<Q, A> forwarding = new Forwarding<>(call, group, rpc, request, retry, local);
        forwarding.attempt();
        return forwarding.result;
    }

    /** Attempts that were sent to another node. */
    public long forwardedCount() {
        return forwarded.sum();
    }

    /** Calls that wait for a leader. */
    public int heldCount() {
        return held.size();
    }

    /** One call on its way to the leader. It has one attempt at a time, and each may end on another thread. */
    private final class Forwarding<Q, A> {
        final CompletableFuture<Outcome<A>> result = new CompletableFuture<>();

        private final Call call;
        private final String group;
        private final Rpc<Q, A> rpc;
        private final Q request;
        private final ForwardRetry retry;
        private final CallHandler<Q, A> local;

        private volatile @Nullable ForwardAttempt<A> current;

        /** The detail of an attempt with an unknown outcome. After one, no failure may claim that nothing was executed. */
        private volatile @Nullable String doubt;

        /** When the first attempt failed. A long poll may have waited at the old leader for much longer than the hold time. */
        private volatile @Nullable Long heldSinceNanos;

        Forwarding(Call call, String group, Rpc<Q, A> rpc, Q request, ForwardRetry retry, CallHandler<Q, A> local) {
            this.call = call;
            this.group = group;
            this.rpc = rpc;
            this.request = request;
            this.retry = retry;
            this.local = local;
        }

        void attempt() {
            if (refusing.getAsBoolean()) {
                giveUp(null);
                return;
            }
            if (call.isCancelled()) {
                giveUp(null); // executed late, it could overtake the client's retry
                return;
            }
            var unused = locator.find(group).thenAccept(this::attemptAt).exceptionally(failure -> {
                Throwable cause = CallHandler.causeOf(failure);
                if (cause instanceof RefusedException refusal) {
                    ended(refusal.outcome(), null, null);
                } else {
                    ended(null, cause, null);
                }
                return null;
            });
        }

        private void attemptAt(NextHop next) {
            if (next instanceof NextHop.Node node) {
                send(node);
            } else if (next instanceof NextHop.Nowhere nowhere) {
                holdOrGiveUp(nowhere.problem());
            } else {
                var unused = local.run(call, request).whenComplete((outcome, failure) -> ended(outcome, failure, null));
            }
        }

        private void send(NextHop.Node node) {
            ForwardAttempt<A> attempt = node.hop() == Hop.LEADER && rpc.isBatchable(request)
                    ? new BatchedAttempt<>(batcher, channels, node, rpc, call, request)
                    : new RemoteAttempt<>(channels, node, rpc, call, request);
            boolean first = current == null;
            current = attempt;
            if (first || call.isCancelled()) {
                call.onCancel(() -> Objects.requireNonNull(current).cancel());
            }
            forwarded.increment();
            CompletableFuture<Outcome<A>> answer = attempt.start();
            open.add(node, attempt);
            var unused = answer.whenComplete((outcome, failure) -> {
                open.remove(node, attempt);
                ended(outcome, failure, attempt.connectProblem());
            });
        }

        private void ended(@Nullable Outcome<A> outcome, @Nullable Throwable failure, @Nullable String problem) {
            if (outcome == null) {
                Throwable cause = CallHandler.causeOf(Objects.requireNonNull(failure));
                if (doubt != null && cause instanceof CallRefusal) {
                    result.complete(inDoubt(String.valueOf(cause.getMessage())));
                } else {
                    result.completeExceptionally(cause);
                }
            } else if (outcome instanceof Outcome.NotLeader<A>) {
                holdOrGiveUp(problem);
            } else if (outcome instanceof Outcome.Unknown<A> unknown && retry == ForwardRetry.SAFE) {
                doubt = unknown.detail();
                holdOrGiveUp(null);
            } else if (outcome instanceof Outcome.Refused<A> refused && doubt != null) {
                result.complete(inDoubt(refused.detail()));
            } else {
                result.complete(outcome);
            }
        }

        private Outcome<A> inDoubt(String refusal) {
            return new Outcome.Unknown<>(
                    "an earlier attempt may have been executed, and the last one was refused: " + refusal);
        }

        private void holdOrGiveUp(@Nullable String problem) {
            long now = System.nanoTime();
            long since = Objects.requireNonNullElse(heldSinceNanos, now);
            heldSinceNanos = since;
            boolean timeLeft = now - since < holdTime.get().toNanos() && call.remainingMillis() > GIVE_UP_MILLIS;
            if (!timeLeft || !held.hold(this::attempt)) {
                giveUp(problem);
            }
        }

        private void giveUp(@Nullable String problem) {
            String unknown = doubt;
            if (unknown != null) {
                result.complete(new Outcome.Unknown<>(unknown));
            } else if (problem != null) {
                result.complete(Outcome.refused(Cause.NOT_READY, problem + "; nothing was executed"));
            } else {
                result.complete(new Outcome.NotLeader<>(null));
            }
        }
    }
}
