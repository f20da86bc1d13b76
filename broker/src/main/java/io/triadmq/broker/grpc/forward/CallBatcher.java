package io.triadmq.broker.grpc.forward;

import apache.rocketmq.v2.Status;
import io.triadmq.broker.grpc.base.Call;
import io.triadmq.broker.grpc.base.CallBatch;
import io.triadmq.broker.grpc.base.Rpc;
import io.triadmq.broker.service.outcome.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Forwards concurrent calls of one method to the leader as a {@link CallBatch}, so that both nodes pay for one gRPC call. A call
 * waits only while earlier ones are in flight, or while its event loop reads the calls that arrived with it. Thread-safe;
 * never blocks.
 */
final class CallBatcher {
    /** Further calls wait for an answer, unless they fill a batch. */
    private static final int MAX_IN_FLIGHT = 2;

    private final PeerChannels channels;

    /** Guarded by this. Has only the queues with a call that waits or is in flight. */
    private final Map<Key, Queue> queues = new HashMap<>();

    private record Key(NextHop.Node node, String method) {}

    private static final class Queue {
        List<BatchedAttempt<?, ?>> waiting = new ArrayList<>();
        int inFlight;

        List<BatchedAttempt<?, ?>> take() {
            List<BatchedAttempt<?, ?>> taken = waiting;
            waiting = new ArrayList<>();
            inFlight++;
            return taken;
        }
    }

    CallBatcher(PeerChannels channels) {
        this.channels = channels;
    }

    void add(NextHop.Node node, Rpc<?, ?> rpc, BatchedAttempt<?, ?> attempt) {
        Key key = new Key(node, rpc.method().getFullMethodName());
        List<BatchedAttempt<?, ?>> full;
        boolean first;
        synchronized (this) {
            Queue queue = queues.computeIfAbsent(key, absent -> new Queue());
            first = queue.waiting.isEmpty() && queue.inFlight < MAX_IN_FLIGHT;
            queue.waiting.add(attempt);
            full = queue.waiting.size() == CallBatch.MAX_ENTRIES ? queue.take() : null;
        }
        if (full != null) {
            send(key, full);
        } else if (first) {
            channels.afterReads(() -> sendNext(key, 0));
        }
    }

    private void send(Key key, List<BatchedAttempt<?, ?>> attempts) {
        CompletableFuture<?> answered = attempts.size() == 1 ? attempts.get(0).sendAlone() : sendBatch(key, attempts);
        var unused = answered.whenComplete((answer, failure) -> sendNext(key, 1));
    }

    private void sendNext(Key key, int answered) {
        List<BatchedAttempt<?, ?>> due;
        synchronized (this) {
            Queue queue = queues.get(key);
            if (queue == null) {
                return;
            }
            queue.inFlight -= answered;
            if (queue.inFlight == 0 && queue.waiting.isEmpty()) {
                queues.remove(key);
            }
            if (queue.inFlight >= MAX_IN_FLIGHT || queue.waiting.isEmpty()) {
                return;
            }
            due = queue.take();
        }
        send(key, due);
    }

    /** The batch has the latest deadline of its calls, and is cancelled when all of them are. */
    private CompletableFuture<?> sendBatch(Key key, List<BatchedAttempt<?, ?>> attempts) {
        CompletableFuture<Boolean> allCancelled = new CompletableFuture<>();
        AtomicInteger wanted = new AtomicInteger(attempts.size());
        Runnable cancelOne = () -> {
            if (wanted.decrementAndGet() == 0) {
                allCancelled.complete(true);
            }
        };
        List<BatchedAttempt<?, ?>> sent = new ArrayList<>(attempts.size());
        List<CallBatch.Entry> entries = new ArrayList<>(attempts.size());
        Call latest = null;
        for (BatchedAttempt<?, ?> attempt : attempts) {
            if (attempt.leave(cancelOne)) {
                sent.add(attempt);
                entries.add(attempt.entry());
                latest = latest == null || attempt.call().outlasts(latest) ? attempt.call() : latest;
            } else {
                cancelOne.run();
            }
        }
        if (latest == null) {
            return allCancelled;
        }
        RemoteAttempt<CallBatch, CallBatch> batch = new RemoteAttempt<>(
                channels,
                key.node(),
                CallBatch.RPC,
                latest,
                new CallBatch(key.method(), Status.getDefaultInstance(), entries));
        var unused = allCancelled.thenRun(batch::cancel);
        return batch.start().whenComplete((outcome, refusal) -> {
            if (refusal != null || outcome instanceof Outcome.Refused<CallBatch>) {
                // Nothing was executed, and the reason need not hold for each call.
                for (BatchedAttempt<?, ?> attempt : sent) {
                    var unusedAlone = attempt.sendAlone();
                }
            } else {
                answer(sent, outcome, batch);
            }
        });
    }

    private static void answer(
            List<BatchedAttempt<?, ?>> sent, Outcome<CallBatch> outcome, ForwardAttempt<CallBatch> batch) {
        if (!(outcome instanceof Outcome.Done<CallBatch> done)) {
            sent.forEach(attempt -> attempt.failed(outcome, batch.connectProblem()));
            return;
        }
        List<CallBatch.Entry> answers = done.value().entries();
        for (int i = 0; i < sent.size(); i++) {
            if (answers.size() == sent.size()) {
                sent.get(i).answered(answers.get(i));
            } else {
                sent.get(i).failed(new Outcome.Unknown<>("the leader did not answer each call of a batch"), null);
            }
        }
    }
}
