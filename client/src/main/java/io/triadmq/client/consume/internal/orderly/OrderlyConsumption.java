package io.triadmq.client.consume.internal.orderly;

import io.triadmq.client.Fate;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.consume.internal.assignment.SkipOrders;
import io.triadmq.client.consume.internal.listener.BatchWatch;
import io.triadmq.client.consume.internal.listener.ExpiredMessages;
import io.triadmq.client.consume.internal.listener.SendBack;
import io.triadmq.client.consume.internal.listener.WorkPool;
import io.triadmq.client.internal.batch.CallProgress;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.client.route.LastingWork;
import io.triadmq.client.route.Settings;
import io.triadmq.protocol.deadletter.SkipAnswer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls an {@link OrderlyListener} for each {@link OrderlyLine}: a queue, or one sharding key in it. A failed message
 * blocks its line, and is retried until it succeeds or becomes a dead letter. Thread-safe.
 */
public final class OrderlyConsumption {
    private static final Logger LOG = LoggerFactory.getLogger(OrderlyConsumption.class);

    /** After so many batches a thread lets other lines have a turn. */
    private static final int BATCHES_PER_TURN = 64;

    private final OrderlyListener listener;
    private final @Nullable BatchWatch watch;
    private final IntSupplier callSize;
    private final WorkPool pool;
    private final ClientRuntime runtime;
    private final SendBack sendBack;
    private final ExpiredMessages expired;
    private final SkipOrders skips;
    private final int maxReconsumeTimes;
    private final long suspendMillis;

    /** The messages that one key has given to a call of several keys. */
    private record Share(OrderlyLine line, List<ReceivedMessage> messages) {}

    /**
     * @param callSize gives the most messages for the next call
     * @param maxReconsumeTimes attempts after the first before a message goes to the dead-letter topic; -1: no limit
     */
    public OrderlyConsumption(
            OrderlyListener listener,
            @Nullable BatchWatch watch,
            IntSupplier callSize,
            WorkPool pool,
            ClientRuntime runtime,
            SendBack sendBack,
            ExpiredMessages expired,
            SkipOrders skips,
            int maxReconsumeTimes,
            long suspendMillis) {
        this.listener = listener;
        this.watch = watch;
        this.callSize = callSize;
        this.pool = pool;
        this.runtime = runtime;
        this.sendBack = sendBack;
        this.expired = expired;
        this.skips = skips;
        this.maxReconsumeTimes = maxReconsumeTimes;
        this.suspendMillis = suspendMillis;
    }

    public void schedule(OrderlyLine line) {
        pool.submit(() -> work(line));
    }

    /** Returns a replacement of {@link #schedule} for the keys of one queue, which lets several keys share a call. */
    public Consumer<OrderlyLine> newSharingScheduler() {
        ReadyKeys ready = new ReadyKeys(keys -> pool.submit(() -> workTogether(keys)));
        return line -> {
            if (line.attempts() == 0) {
                ready.add(line);
            } else {
                schedule(line); // A key that has failed runs alone, and takes the operator's skip orders there.
            }
        };
    }

    /** Makes one call with the next messages of several keys. Each key then queues up again behind the other ready keys. */
    private void workTogether(ReadyKeys ready) {
        List<Share> shares = takeShares(ready);
        if (shares.isEmpty()) {
            return;
        }
        List<ReceivedMessage> batch = new ArrayList<>();
        shares.forEach(share -> batch.addAll(share.messages));
        batch.sort(Comparator.comparingLong(ReceivedMessage::queueOffset));
        OrderlyListener.Result result = call(shares, batch);
        long endOffset = batch.stream()
                .filter(message -> !result.of(message).isConsumed() && !result.isLeftForNextCall(message))
                .mapToLong(ReceivedMessage::queueOffset)
                .findFirst()
                .orElse(Long.MAX_VALUE);
        List<OrderlyLine> continuing = new ArrayList<>();
        for (Share share : shares) {
            if (settle(share.line, share.messages, result, endOffset)) {
                share.line.leave();
                continuing.add(share.line);
            }
        }
        continuing.forEach(OrderlyLine::wake);
    }

    private List<Share> takeShares(ReadyKeys ready) {
        List<Share> shares = new ArrayList<>();
        try {
            for (int room = callSize.getAsInt(); room > 0; ) {
                OrderlyLine line = ready.take();
                if (line == null) {
                    break;
                }
                List<ReceivedMessage> messages = nextLive(line, room);
                if (messages.isEmpty()) {
                    line.wake();
                } else {
                    shares.add(new Share(line, messages));
                    room -= messages.size();
                }
            }
        } finally {
            ready.endTaking();
        }
        return shares;
    }

    /** As {@link OrderlyLine#nextBatch(int)}. Finishes the line's first messages if they are expired, and ends before a later expired one. */
    private List<ReceivedMessage> nextLive(OrderlyLine line, int limit) {
        while (true) {
            List<ReceivedMessage> batch = line.nextBatch(limit);
            int live = ExpiredMessages.liveAtStart(batch);
            if (live == batch.size()) {
                return batch;
            }
            if (live > 0) {
                return batch.subList(0, live);
            }
            int dropped = 0;
            while (dropped < batch.size() && expired.drop(batch.get(dropped))) {
                dropped++;
            }
            line.settle(dropped);
            line.endCall();
        }
    }

    private void work(OrderlyLine line) {
        for (int i = 0; i < BATCHES_PER_TURN; i++) {
            List<ReceivedMessage> batch = nextLive(line, callSize.getAsInt());
            if (batch.isEmpty()) {
                line.wake(); // a message may have arrived since nextBatch()
                return;
            }
            SkipOrders.Order order = skips.firstIn(line.queue(), batch);
            if (order != null && line.attempts() > 0) {
                skip(line, batch, order);
                return;
            }
            if (!consume(line, batch)) {
                return;
            }
        }
        schedule(line);
    }

    /** Returns false if the listener has failed. The thread has then left the line. */
    private boolean consume(OrderlyLine line, List<ReceivedMessage> batch) {
        OrderlyListener.Result result = call(List.of(new Share(line, batch)), batch);
        return settle(line, batch, result, Long.MAX_VALUE);
    }

    private static int consumedCount(List<ReceivedMessage> batch, OrderlyListener.Result result) {
        int done = 0;
        while (done < batch.size() && result.of(batch.get(done)).isConsumed()) {
            done++;
        }
        return done;
    }

    /**
     * Applies the result of a call to one line's messages. Returns false if one of them has failed. The thread has then left the line.
     *
     * @param endOffset where a result with an outcome for each message has ended. Later messages count as not begun
     */
    private boolean settle(
            OrderlyLine line, List<ReceivedMessage> batch, OrderlyListener.Result result, long endOffset) {
        int done = consumedCount(batch, result);
        line.settle(done);
        if (done == batch.size()) {
            line.endCall(); // The line's batch is longer if it has an expired message.
            return true;
        }
        ReceivedMessage next = batch.get(done);
        boolean notBegun = result.isLeftForNextCall(next) || (!result.isCommon() && next.queueOffset() > endOffset);
        if (!notBegun) {
            stop(line, batch.subList(done, result.isCommon() ? batch.size() : done + 1), result.of(next));
            return false;
        }
        line.endCall();
        return true;
    }

    /**
     * Dead-letters one message of a failed batch. The listener first gets the messages before it, which makes it the
     * line's first.
     */
    private void skip(OrderlyLine line, List<ReceivedMessage> batch, SkipOrders.Order order) {
        List<ReceivedMessage> before = batch.stream()
                .takeWhile(message -> message.queueOffset() != order.offset())
                .toList();
        if (before.isEmpty() && order.take()) {
            var unused = deadLetter(line, batch.subList(0, 1), sendBack::skip)
                    .whenComplete((done, failure) -> order.buried(failure));
        } else if (before.isEmpty() || consume(line, before)) {
            line.leave();
            line.wake();
        } else {
            order.withdraw(SkipAnswer.EARLIER_FAILS);
        }
    }

    /** @param shares loses the keys that go to other threads during the call */
    private OrderlyListener.Result call(List<Share> shares, List<ReceivedMessage> batch) {
        var unused = Thread.interrupted(); // clears an interrupt left by the previous call
        try {
            return Settings.given("the listener's result", callListener(shares, Collections.unmodifiableList(batch)));
        } catch (Throwable e) { // an Error also leads to a retry
            LastingWork.failed(LOG, "the listener failed on {}", batch.get(0), e);
            return OrderlyListener.Result.SUSPEND;
        }
    }

    private OrderlyListener.Result callListener(List<Share> shares, List<ReceivedMessage> batch) throws Exception {
        OrderlyLine first = shares.get(0).line;
        pool.beginCall(batch.get(0), batch.size());
        if (watch == null) {
            return listener.consume(batch, first.context());
        }
        CallProgress progress = watch.newProgress(batch, first::isEnding);
        shares.forEach(share -> share.line.follow(progress));
        return watch.call(
                progress,
                () -> listener.consume(batch, first.context()),
                undecided -> releaseOtherKeys(shares, progress, undecided));
    }

    /** Lets the keys go on that a stalled call no longer owns. The listener has consumed their messages before the undecided ones. */
    private static void releaseOtherKeys(List<Share> shares, CallProgress progress, List<ReceivedMessage> undecided) {
        long firstUndecided =
                undecided.isEmpty() ? Long.MAX_VALUE : undecided.get(0).queueOffset();
        for (Share share : List.copyOf(shares)) {
            if (!progress.owns(share.messages.get(0))) {
                shares.remove(share);
                share.line.settle((int) share.messages.stream()
                        .filter(message -> message.queueOffset() < firstUndecided)
                        .count());
                share.line.leave();
                share.line.wake();
            }
        }
    }

    /** @param failed the next messages of the line, which were not consumed */
    private void stop(OrderlyLine line, List<ReceivedMessage> failed, Fate fate) {
        boolean triedEnough = !fate.held() && maxReconsumeTimes >= 0 && line.attempts() >= maxReconsumeTimes;
        if ((triedEnough || fate.kind() == Fate.Kind.DEAD_LETTER) && line.isHeld()) {
            var unused = deadLetter(line, failed, message -> sendBack.deadLetter(message, fate));
        } else {
            Duration pause = Objects.requireNonNullElse(fate.delay(), Duration.ofMillis(suspendMillis));
            suspend(
                    line,
                    failed.size(),
                    ExpiredMessages.pauseWithinLife(pause, failed.get(0)).toMillis());
        }
    }

    private void suspend(OrderlyLine line, int failed, long millis) {
        line.suspend(failed, ClientRuntime.monotonicMillis() + millis);
        line.leave();
        try {
            runtime.timer().schedule(line::wake, millis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("closed: consumption of {} stops", line.queue());
        }
    }

    private CompletableFuture<Void> deadLetter(
            OrderlyLine line, List<ReceivedMessage> failed, Function<ReceivedMessage, CompletableFuture<Void>> send) {
        List<CompletableFuture<Void>> buried = new ArrayList<>();
        failed.forEach(message -> buried.add(send.apply(message)));
        return CompletableFuture.allOf(buried.toArray(CompletableFuture[]::new)).whenComplete((done, failure) -> {
            if (failure == null) {
                LOG.warn(
                        "{} message(s) of {} went to the dead-letter topic",
                        failed.size(),
                        line.queue().describe());
                line.settle(failed.size());
                line.leave();
                line.wake();
            } else {
                LOG.warn(
                        "{}: dead-letter topic not reached, trying again: {}",
                        line.queue().describe(),
                        failure.getMessage());
                suspend(line, failed.size(), suspendMillis);
            }
        });
    }
}
