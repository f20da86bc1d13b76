package io.triadmq.client.consume.internal.polled;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.RebalanceListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.TriadClientException;
import io.triadmq.client.consume.internal.assignment.AssignedQueue;
import io.triadmq.client.consume.internal.assignment.AssignedQueues;
import io.triadmq.client.consume.internal.assignment.QueueLocks;
import io.triadmq.client.consume.internal.fetch.FetchSink;
import io.triadmq.client.consume.internal.fetch.FlowLimits;
import io.triadmq.client.consume.internal.fetch.QueueFetcher;
import io.triadmq.client.consume.internal.offset.OffsetStore;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.protocol.env.Environment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the polls of a {@code PullConsumer}, and keeps the application's view of the assignment. A rebalance changes
 * that view only during a poll, because the application has then processed its earlier messages.
 *
 * <p>Thread-safe; the lock guards the state and is not held while the application is called.
 */
@SuppressWarnings("UndefinedEquals") // A CompletableFuture equals only itself.
public final class PolledQueues {
    private static final Logger LOG = LoggerFactory.getLogger(PolledQueues.class);

    /** Creates the fetcher of a queue. */
    public interface Fetchers {
        QueueFetcher create(MessageQueue queue, FlowLimits limits, FetchSink sink);
    }

    private final Supplier<FlowLimits> newLimits;
    private final Fetchers fetchers;
    private final boolean shared;
    private final @Nullable RebalanceListener listener;
    private final AssignedQueues taken;
    /** The application's view of the assignment. After a rebalance, it lags {@link #taken} until the next poll. */
    private final Map<MessageQueue, PolledQueue> known = new LinkedHashMap<>();

    /** The queues that polls skip. */
    private final Set<MessageQueue> paused = new HashSet<>();

    /**
     * The polls that wait, oldest first. An event wakes only one, and each poll that ends wakes the next. So a fetch costs the
     * same however many threads poll.
     */
    private final SequencedSet<CompletableFuture<Boolean>> waiters = new LinkedHashSet<>();

    /** Whether messages or assignments have changed since a poll last checked. */
    private boolean changed;

    private boolean notifying;
    private int turn;
    private boolean closed;

    /**
     * @param starts supplies the start offsets
     * @param locks null for manually assigned queues
     */
    public PolledQueues(
            ClientRuntime runtime,
            Supplier<FlowLimits> newLimits,
            Fetchers fetchers,
            OffsetStore starts,
            @Nullable QueueLocks locks,
            @Nullable RebalanceListener listener) {
        this.newLimits = newLimits;
        this.fetchers = fetchers;
        this.shared = locks != null;
        this.listener = listener;
        this.taken = new AssignedQueues(runtime, this::make, starts, locks);
    }

    private AssignedQueue make(MessageQueue queue) {
        FlowLimits limits = newLimits.get();
        PolledQueue fresh = new PolledQueue(queue, limits, sink -> fetchers.create(queue, limits, sink), this::wake);
        if (!shared) {
            fresh.needsNoLock();
        }
        return fresh;
    }

    private synchronized void wake() {
        changed = true;
        wakeOne();
    }

    private synchronized void wakeOne() {
        if (!waiters.isEmpty()) {
            waiters.removeFirst().complete(true);
        }
    }

    /** Returns the underlying assignment, which the rebalancer changes. */
    public AssignedQueues taken() {
        return taken;
    }

    public synchronized void requireOpen() {
        if (closed) {
            throw new TriadClientException("the consumer is closed");
        }
    }

    public synchronized Set<MessageQueue> names() {
        requireOpen();
        return new TreeSet<>(known.keySet());
    }

    public synchronized Collection<PolledQueue> all() {
        requireOpen();
        return List.copyOf(known.values());
    }

    /** @throws IllegalArgumentException if the queue is not assigned */
    public synchronized PolledQueue get(MessageQueue queue) {
        requireOpen();
        PolledQueue found = known.get(queue);
        if (found == null) {
            throw new IllegalArgumentException(queue + " is not assigned to this consumer");
        }
        return found;
    }

    /**
     * Replaces the manual assignment.
     *
     * @param keep whether an already assigned queue keeps its position and buffer
     */
    public synchronized void assign(Set<MessageQueue> queues, Predicate<MessageQueue> keep) {
        requireOpen();
        for (PolledQueue old : List.copyOf(known.values())) {
            if (!queues.contains(old.queue()) || !keep.test(old.queue())) {
                forget(old);
                var unused = taken.revoke(old.queue());
            }
        }
        queues.stream().filter(queue -> !known.containsKey(queue)).forEach(taken::take);
        enter();
    }

    private void forget(PolledQueue old) {
        known.remove(old.queue());
        paused.remove(old.queue());
        old.leave();
    }

    /** Makes newly assigned queues visible to the application, and returns them. */
    private Set<MessageQueue> enter() {
        Set<MessageQueue> entered = new TreeSet<>();
        for (AssignedQueue each : taken.all()) {
            if (!known.containsKey(each.queue()) && ((PolledQueue) each).enter()) {
                known.put(each.queue(), (PolledQueue) each);
                entered.add(each.queue());
            }
        }
        return entered;
    }

    /** Moves a queue's position. Does nothing if the queue is being revoked. */
    public synchronized void seek(MessageQueue queue, long offset) {
        PolledQueue old = get(queue);
        PolledQueue fresh = (PolledQueue) taken.seek(old, offset);
        if (fresh != null) {
            fresh.enterSought();
            old.leave();
            known.put(queue, fresh);
        }
    }

    /** @throws IllegalArgumentException if a queue is not assigned; none is paused then */
    public synchronized void pause(Collection<MessageQueue> queues) {
        queues.forEach(this::get);
        paused.addAll(queues);
    }

    public synchronized void resume(Collection<MessageQueue> queues) {
        requireOpen();
        queues.forEach(paused::remove);
        wake();
    }

    /** As {@code PullConsumer.poll}, until {@link Environment#nanoTime} is {@code end}. */
    public List<ReceivedMessage> poll(int max, long end) {
        try {
            return awaitMessages(max, end);
        } finally {
            wakeOne(); // this poll may have left messages or a rebalance
        }
    }

    private List<ReceivedMessage> awaitMessages(int max, long end) {
        List<ReceivedMessage> messages = new ArrayList<>();
        while (true) {
            applyRebalance();
            CompletableFuture<Boolean> woken;
            long left;
            synchronized (this) {
                requireOpen();
                takeInTurn(max, messages);
                left = TimeUnit.NANOSECONDS.toMillis(end - Environment.current().nanoTime());
                if (messages.isEmpty() && left <= 0) {
                    known.values().stream()
                            .filter(queue -> !paused.contains(queue.queue()))
                            .forEach(PolledQueue::reportHostFault);
                }
                if (!messages.isEmpty() || left <= 0) {
                    return messages;
                }
                if (changed && !notifying) {
                    continue;
                }
                woken = new CompletableFuture<>();
                waiters.add(woken);
            }
            if (!await(woken, left)) {
                return messages;
            }
        }
    }

    /** Returns false if the thread is interrupted. */
    private boolean await(CompletableFuture<Boolean> woken, long millis) {
        try {
            return Environment.current().get(woken, millis, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException _) {
            return true;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            synchronized (this) {
                waiters.remove(woken);
            }
        }
    }

    private void takeInTurn(int max, List<ReceivedMessage> messages) {
        List<PolledQueue> all = new ArrayList<>(known.values());
        all.removeIf(queue -> paused.contains(queue.queue()));
        turn++;
        for (int i = 0; i < all.size() && messages.size() < max; i++) {
            all.get(Math.floorMod(turn + i, all.size())).take(max - messages.size(), messages);
        }
    }

    /**
     * Reports revoked and assigned queues to the listener. One thread does this, while others can poll the remaining
     * queues.
     */
    private void applyRebalance() {
        List<PolledQueue> gone;
        synchronized (this) {
            if (notifying || !changed) {
                return;
            }
            notifying = true;
            changed = false;
            gone = known.values().stream().filter(PolledQueue::isLeaving).toList();
        }
        Set<MessageQueue> leaving = new TreeSet<>();
        gone.forEach(queue -> leaving.add(queue.queue()));
        notifyListener(leaving, each -> each.leaving(leaving));
        Set<MessageQueue> entered;
        synchronized (this) {
            gone.forEach(this::forget);
            entered = closed ? Set.of() : enter();
        }
        notifyListener(entered, each -> each.taken(entered));
        synchronized (this) {
            notifying = false;
        }
    }

    private void notifyListener(Set<MessageQueue> queues, Consumer<RebalanceListener> what) {
        if (listener == null || queues.isEmpty()) {
            return;
        }
        wakeOne(); // the listener may take long, and other queues may have messages
        try {
            what.accept(listener);
        } catch (Throwable e) { // an Error of the listener's code must not keep a queue from its next owner
            LOG.warn(
                    "the listener failed when {} was assigned or revoked",
                    queues.stream().map(MessageQueue::describe).collect(Collectors.joining(", ")),
                    e);
        }
    }

    /** Begins to leave all queues. */
    public synchronized void close() {
        closed = true;
        known.values().forEach(PolledQueue::leave);
        while (!waiters.isEmpty()) {
            wakeOne();
        }
    }
}
