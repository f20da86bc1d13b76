package io.triadmq.client.produce.internal.send;

import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.SendRefusedException;
import io.triadmq.client.SendRefusedException.Reason;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.protocol.env.Environment;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code ProducerBuilder.strictOrder()}: pauses a sharding key at its first failed send, and cancels the
 * key's later sends.
 *
 * <p>Invariant: a send is stored only if all earlier sends of its key since the last resume are stored. A
 * <i>pipeline</i> numbers and transmits the sends of one queue. Three rules give the invariant:
 *
 * <ul>
 *   <li>A broker stores sequence n+1 of a pipeline only after n. That covers the sends that have a number.
 *   <li>A pipeline gives no number to a cancelled send, also when it renumbers its sends in a new epoch.
 *   <li>The unfinished sends of a key are all in one pipeline. A send for another pipeline waits for them.
 * </ul>
 *
 * <p>Thread-safe. The lock guards all state, and is not held during calls to other objects.
 */
public final class StrictKeys {
    /** One more paused key pauses all keys, so that an outage cannot fill the memory. */
    public static final int MAX_PAUSED = 100_000;

    private record Key(String topic, Object value) {}

    /** The unfinished sends of one key, in the order of their calls. */
    private static final class Unfinished {
        final ArrayDeque<Ticket> tickets = new ArrayDeque<>(2);

        /** How many of them are in the pipeline that {@code sink} has for {@code queue}. */
        int launched;

        @Nullable
        MessageSink sink;

        @Nullable
        MessageQueue queue;

        /** Completes when none is launched any more. Null while no send waits for that. */
        @Nullable
        CompletableFuture<Boolean> drained;
    }

    private final Map<Key, Unfinished> unfinished = new HashMap<>();

    /** The failure that paused each key. */
    private final Map<Key, String> paused = new HashMap<>();

    private boolean allPaused;

    /**
     * Registers a send at the start of its call. The ticket of a paused key is cancelled already.
     *
     * @param selectorKey the key of a message without a sharding key
     * @return null if the send has no key
     */
    public @Nullable Ticket enter(Message message, @Nullable Object selectorKey) {
        Object value = message.shardingKey() != null ? message.shardingKey() : selectorKey;
        return value == null ? null : enter(new Key(message.topic(), value));
    }

    private synchronized Ticket enter(Key key) {
        Ticket ticket = new Ticket(key, unfinished.computeIfAbsent(key, absent -> new Unfinished()));
        ticket.sends.tickets.addLast(ticket);
        ticket.cancelledBy = allPaused
                ? "sends of more than " + MAX_PAUSED + " keys have failed, so all keys need Producer.resumeAll"
                : paused.get(key);
        return ticket;
    }

    /** Cancelled sends stay cancelled. Returns whether this call ended a pause of the key. */
    public synchronized boolean resume(String topic, Object key) {
        return paused.remove(new Key(topic, key)) != null && !allPaused;
    }

    public synchronized void resumeAll() {
        paused.clear();
        allPaused = false;
    }

    public synchronized Set<Object> paused(String topic) {
        return paused.keySet().stream()
                .filter(key -> key.topic.equals(topic))
                .map(Key::value)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** The position of one send among the sends of its key. */
    public final class Ticket {
        private final Key key;
        private final Unfinished sends;
        private boolean launched;
        private boolean finished;

        /** The failure of an earlier send. Pipelines read it without the lock. */
        private volatile @Nullable String cancelledBy;

        private Ticket(Key key, Unfinished sends) {
            this.key = key;
            this.sends = sends;
        }

        /** Why the send must not get a sequence number; null if it may. */
        public @Nullable Refusal cancellation() {
            String cause = cancelledBy;
            return cause == null
                    ? null
                    : new Refusal(
                            Reason.KEY_PAUSED,
                            SendRefusedException.NO_CODE,
                            "key " + key.value + " of topic " + key.topic
                                    + " is paused until Producer.resume, because an earlier send failed: " + cause);
        }

        /**
         * Waits until no other pipeline has a send of the key. Outcomes arrive on event loops, so a callback may wait too.
         *
         * @throws SendRefusedException at the send's deadline, or when the thread is interrupted
         */
        public void awaitTurn(MessageSink sink, PendingSend send) {
            for (CompletableFuture<Boolean> busy = tryLaunch(sink, send); busy != null; busy = tryLaunch(sink, send)) {
                if (!await(busy, send.deadline() - ClientRuntime.monotonicMillis())) {
                    throw new SendRefusedException(
                            Reason.TIMED_OUT,
                            SendRefusedException.NO_CODE,
                            "the earlier sends of key " + key.value + " have no outcome yet");
                }
            }
        }

        /** Returns null if the send may start. Otherwise the result completes when the other pipeline has no send of the key. */
        private @Nullable CompletableFuture<Boolean> tryLaunch(MessageSink sink, PendingSend send) {
            synchronized (StrictKeys.this) {
                if (sends.launched > 0
                        && !(sink.equals(sends.sink) && send.queue().equals(sends.queue))) {
                    if (sends.drained == null) {
                        sends.drained = new CompletableFuture<>();
                    }
                    return sends.drained;
                }
                sends.sink = sink;
                sends.queue = send.queue();
                sends.launched++;
                launched = true;
                return null;
            }
        }

        private static boolean await(CompletableFuture<Boolean> drained, long millis) {
            try {
                return millis > 0 && Environment.current().get(drained, millis, TimeUnit.MILLISECONDS);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                return false;
            } catch (ExecutionException | TimeoutException _) {
                return false;
            }
        }

        /** Pauses the key. A cancelled send does not, because the application may have resumed the key since. */
        void pause(Throwable failure) {
            String cause = failure.toString();
            synchronized (StrictKeys.this) {
                if (finished || cancelledBy != null) {
                    return;
                }
                if (paused.size() < MAX_PAUSED || paused.containsKey(key)) {
                    paused.put(key, cause);
                } else {
                    allPaused = true;
                }
                Iterator<Ticket> newestFirst = sends.tickets.descendingIterator();
                for (Ticket later = newestFirst.next(); !later.equals(this); later = newestFirst.next()) {
                    later.cancelledBy = cause;
                }
            }
        }

        /** Only the first call of this method or of {@link #finish} counts. */
        public void fail(Throwable failure) {
            pause(failure);
            finish();
        }

        void finish() {
            synchronized (StrictKeys.this) {
                if (finished) {
                    return;
                }
                finished = true;
                // A launched send is mostly the oldest, and any other the newest.
                if (launched) {
                    sends.tickets.removeFirstOccurrence(this);
                    if (--sends.launched == 0 && sends.drained != null) {
                        sends.drained.complete(true); // only wakes the waiters of this key
                        sends.drained = null;
                    }
                } else {
                    sends.tickets.removeLastOccurrence(this);
                }
                if (sends.tickets.isEmpty()) {
                    unfinished.remove(key);
                }
            }
        }
    }
}
