package io.triadmq.client.produce.internal.send;

import io.triadmq.client.MessageQueue;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.OffsetRuns;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.transaction.SendOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Holds the results of sends that the brokers stored as waiting for their key, and polls for their queue offsets.
 *
 * <p>A message <i>waits for its key</i> while an earlier transaction with the same sharding key is unresolved. It is in
 * the log, but enters its queue only afterwards.
 *
 * <p>These sends have succeeded. They take no room in the producer's buffer or in a pipeline, so they delay no other
 * send. A result is published when it has its offset, near the send's deadline, or when the producer closes.
 * Thread-safe, never blocks; the monitor guards all state.
 */
public final class WaitingSends {
    /** Most transactions are resolved within milliseconds. The pause between polls doubles up to the longest. */
    private static final long FIRST_PAUSE_MILLIS = 1;

    private static final long LONGEST_PAUSE_MILLIS = 64;

    /** Per queue; each costs the leader a read per poll. Further sends succeed at once, without an offset. */
    private static final int MAX_HELD = 512;

    /** The same for the memory of all held sends. */
    private static final long MAX_HELD_BYTES = 16 << 20;

    private final BiFunction<String, Supplier<Command>, CompletableFuture<Command>> leader;
    private final ObjLongConsumer<Runnable> timer;
    private final LongSupplier clock;
    private final SendBudget budget;
    private final Callbacks callbacks;

    private final Map<MessageQueue, Held> queues = new HashMap<>();
    private long heldBytes;
    private boolean closed;

    /** The held sends of one queue. It has one scheduled step as long as it is in {@link #queues}. */
    private static final class Held {
        final List<PendingSend> sends = new ArrayList<>();
        int messages;
        long pauseMillis = FIRST_PAUSE_MILLIS;
        boolean polling;
    }

    /**
     * @param leader sends a request to the leader of a broker group
     * @param timer runs a task after so many milliseconds
     * @param clock monotonic milliseconds
     */
    public WaitingSends(
            BiFunction<String, Supplier<Command>, CompletableFuture<Command>> leader,
            ObjLongConsumer<Runnable> timer,
            LongSupplier clock,
            SendBudget budget,
            Callbacks callbacks) {
        this.leader = leader;
        this.timer = timer;
        this.clock = clock;
        this.budget = budget;
        this.callbacks = callbacks;
    }

    /** Returns false if the caller must publish the result itself. */
    synchronized boolean hold(PendingSend send) {
        Held held = queues.getOrDefault(send.queue(), new Held());
        if (closed || held.messages + send.numbers() > MAX_HELD || heldBytes + send.bytes() > MAX_HELD_BYTES) {
            return false;
        }
        if (!queues.containsKey(send.queue()) && !schedule(send.queue(), held)) {
            return false;
        }
        queues.put(send.queue(), held);
        held.sends.add(send);
        held.messages += send.numbers();
        held.pauseMillis = FIRST_PAUSE_MILLIS;
        heldBytes += send.bytes();
        return true;
    }

    private boolean schedule(MessageQueue queue, Held held) {
        try {
            timer.accept(() -> step(queue, held), held.pauseMillis);
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    private void step(MessageQueue queue, Held held) {
        List<PendingSend> due;
        List<PendingSend> asked = List.of();
        long[] positions = {};
        synchronized (this) {
            long now = clock.getAsLong();
            due = take(held, send -> now >= send.settleFrom());
            held.pauseMillis = Math.min(LONGEST_PAUSE_MILLIS, 2 * held.pauseMillis);
            if (held.sends.isEmpty() || !schedule(queue, held)) {
                due.addAll(take(held, send -> true));
                queues.remove(queue);
            } else if (!held.polling) {
                held.polling = true;
                asked = held.sends.stream()
                        .flatMap(send -> send.parts().stream())
                        .filter(message -> message.waitingAt() >= 0)
                        .toList();
                positions = asked.stream().mapToLong(PendingSend::waitingAt).toArray();
            }
        }
        publish(due);
        if (!asked.isEmpty()) {
            poll(queue, held, asked, OffsetRuns.format(positions));
        }
    }

    private void poll(MessageQueue queue, Held held, List<PendingSend> messages, String positions) {
        Supplier<Command> request = () -> Command.request(TriadCode.GET_SEND_OFFSETS)
                .with("topic", queue.topic())
                .with("queueId", queue.queueId())
                .with("positions", positions);
        var unused = leader.apply(queue.brokerName(), request)
                .thenApply(answer -> offsets(answer, messages.size()))
                .exceptionally(failure -> new long[0])
                .thenAccept(offsets -> publish(answered(held, messages, offsets)));
    }

    private static long[] offsets(Command answer, int max) {
        return OffsetRuns.parse(
                answer.code() == ResponseCode.SUCCESS ? answer.fields().get("offsets") : null, max);
    }

    /** Returns the sends that wait no longer. After a failed poll there are no offsets, and the next step asks again. */
    private synchronized List<PendingSend> answered(Held held, List<PendingSend> messages, long[] offsets) {
        held.polling = false;
        for (int i = 0; i < offsets.length; i++) {
            if (offsets[i] != SendOffset.STILL_WAITING) {
                messages.get(i).stopWaiting(offsets[i]);
            }
        }
        return take(held, send -> send.parts().stream().allMatch(message -> message.waitingAt() < 0));
    }

    private List<PendingSend> take(Held held, Predicate<PendingSend> which) {
        List<PendingSend> taken =
                new ArrayList<>(held.sends.stream().filter(which).toList());
        held.sends.removeIf(which);
        for (PendingSend send : taken) {
            held.messages -= send.numbers();
            heldBytes -= send.bytes();
            send.stopWaiting(-1);
            budget.take(send.bytes()); // Until its callback has returned, which a closing producer waits for.
        }
        return taken;
    }

    private void publish(List<PendingSend> sends) {
        sends.forEach(send -> callbacks.publish(send, budget));
    }

    /** Publishes all held results, without offsets, and holds no more. */
    public void close() {
        List<PendingSend> all = new ArrayList<>();
        synchronized (this) {
            closed = true;
            queues.values().forEach(held -> all.addAll(take(held, send -> true)));
        }
        publish(all);
    }
}
