package io.triadmq.client.internal;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The listener call that runs on this thread. A framework uses it when it makes the call wait before the application's code begins. If
 * the consumer stops, pauses or loses the queue meanwhile, the call is withdrawn. Its messages then come again, and use no attempt.
 *
 * <p>Owned by the calling thread.
 */
public final class ListenerCall implements AutoCloseable {
    private static final ThreadLocal<@Nullable ListenerCall> CURRENT = new ThreadLocal<>();

    private final BooleanSupplier wanted;
    private final Runnable waiting;
    private boolean withdrawn;
    private boolean orderedByBroker;

    /** By the identity of the message; null until one fails. */
    private @Nullable IdentityHashMap<Object, Throwable> failures;

    /** Null until the application drops a message. */
    private @Nullable Set<Object> dropped;

    /** Null until the listener leaves out an expired message. */
    private @Nullable Set<Object> expired;

    private ListenerCall(BooleanSupplier wanted, Runnable waiting) {
        this.wanted = wanted;
        this.waiting = waiting;
    }

    /**
     * @param wanted whether the consumer would still begin this call
     * @param waiting runs at each {@link #reportWaiting}
     */
    public static ListenerCall open(BooleanSupplier wanted, Runnable waiting) {
        ListenerCall call = new ListenerCall(wanted, waiting);
        CURRENT.set(call);
        return call;
    }

    /** Outside a consumer's delivery, the result is a call that is never withdrawn. */
    public static ListenerCall current() {
        ListenerCall call = CURRENT.get();
        return call != null ? call : new ListenerCall(() -> true, () -> {});
    }

    /** Notes that the broker holds back later messages until the call's message is finished. */
    public void markOrderedByBroker() {
        orderedByBroker = true;
    }

    /** Whether a dead letter of a shared consumer's call would let later messages of its key overtake it. */
    public boolean isOrderedByBroker() {
        return orderedByBroker;
    }

    /** Tells the consumer that the call still waits, so that the consumer does not take it for hung. */
    public void reportWaiting() {
        waiting.run();
    }

    /**
     * Withdraws the call if the consumer no longer wants it, and returns whether it is withdrawn. An orderly listener must then
     * answer {@code HOLD} for the waiting message. The other consumers ignore the listener's result.
     */
    public boolean withdrawIfUnwanted() {
        withdrawn = withdrawn || !wanted.getAsBoolean();
        return withdrawn;
    }

    /** Tells the consumer of an exception that the listener has caught, and has turned into the result for one message. */
    public void failed(Object message, Throwable failure) {
        if (failures == null) {
            failures = new IdentityHashMap<>();
        }
        failures.put(message, failure);
    }

    /** Tells the consumer that the application counts a {@linkplain #failed failed} message as consumed. */
    public void dropped(Object message) {
        if (dropped == null) {
            dropped = Collections.newSetFromMap(new IdentityHashMap<>());
        }
        dropped.add(message);
    }

    public boolean isDropped(Object message) {
        return dropped != null && dropped.contains(message);
    }

    /** Tells the consumer that the listener has kept a message from the application, because it has expired during the call. */
    public void expired(Object message) {
        if (expired == null) {
            expired = Collections.newSetFromMap(new IdentityHashMap<>());
        }
        expired.add(message);
    }

    /** Whether the listener has left out any message as expired. */
    public boolean hasExpired() {
        return expired != null;
    }

    public boolean isExpired(Object message) {
        return expired != null && expired.contains(message);
    }

    public boolean hasFailures() {
        return failures != null;
    }

    public @Nullable Throwable failureOf(Object message) {
        return failures == null ? null : failures.get(message);
    }

    public boolean isWithdrawn() {
        return withdrawn;
    }

    @Override
    public void close() {
        CURRENT.set(null); // Cheaper than remove(), and the thread belongs to the consumer.
    }
}
