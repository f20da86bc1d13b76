package io.triadmq.client.produce.internal.dispatch;

import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.QueueSelector;
import io.triadmq.client.SendException;
import io.triadmq.client.SendRefusedException;
import io.triadmq.client.SendRefusedException.Reason;
import io.triadmq.client.SendResult;
import io.triadmq.client.SendUnknownException;
import io.triadmq.client.Tracing;
import io.triadmq.client.copy.MessageContent;
import io.triadmq.client.internal.intercept.SendInterceptors;
import io.triadmq.client.produce.internal.send.Callbacks;
import io.triadmq.client.produce.internal.send.MessageEncoder;
import io.triadmq.client.produce.internal.send.MessageSink;
import io.triadmq.client.produce.internal.send.PendingSend;
import io.triadmq.client.produce.internal.send.QueueChoice;
import io.triadmq.client.produce.internal.send.Refusal;
import io.triadmq.client.produce.internal.send.SendBudget;
import io.triadmq.client.produce.internal.send.StrictKeys;
import io.triadmq.client.produce.internal.send.ThreadTransactions;
import io.triadmq.client.produce.internal.send.WaitingSends;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.client.route.Settings;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.PropertyName;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts a send: chooses the queue, opens the trace span, waits for buffer space, and passes the message to a {@link
 * MessageSink}. Thread-safe.
 *
 * <p>Two cases need more steps. A <i>strict</i> producer pauses a sharding key after a failed send ({@link
 * StrictKeys}). A <i>named</i> delayed message replaces the pending one of that name, which may be in another broker
 * group ({@link NamedSends}).
 */
public final class SendDispatcher {
    private static final int MAX_UNBATCHED_SENDS = 8_192;
    /**
     * How long a caller waits beyond the deadline. A pipeline reports a timeout within a few ticks, so only a bug uses
     * this up.
     */
    public static final long OUTCOME_SLACK_MILLIS = 10_000;

    /** A longer key could make a message's properties too large. */
    private static final int MAX_SELECTOR_KEY_CHARS = 1_024;

    private final ProducerConfig config;
    private final ClientRuntime runtime;
    private final QueueChooser chooser;
    private final MessageEncoder pending;
    private final SendBudget budget;
    /**
     * Counts the asynchronous sends that need a request each, such as delayed messages. They leave more slowly, so a loop
     * would fill the buffer with more of them than can be stored within the send timeout. Each broker group has its
     * own count, so one that hangs does not hold up the others.
     */
    private final Map<String, SendBudget> unbatchedByGroup = new ConcurrentHashMap<>();

    private final Callbacks callbacks;
    private final MessageSink sink;

    /** Delayed messages have their own pipelines, because the brokers keep separate sequence numbers for them. */
    private final MessageSink delayed;

    private final WaitingSends waiting;
    private final NamedSends named;
    private final SendFeatures features;
    private final StrictKeys strictKeys = new StrictKeys();

    private final KeysInFlight keysInFlight = new KeysInFlight();
    private volatile boolean closed;

    /** A send's destination: a queue or a selector. Without either, the message's key or round-robin decides. */
    public record Address(
            @Nullable MessageQueue queue,
            @Nullable QueueSelector selector,
            @Nullable Object key) {
        public static final Address OF_THE_MESSAGE = new Address(null, null, null);

        public static Address of(MessageQueue queue) {
            return new Address(Settings.given("queue", queue), null, null);
        }

        public static Address by(QueueSelector selector, @Nullable Object key) {
            return new Address(null, Settings.given("selector", selector), key);
        }

        /**
         * Returns the selector's key if it keeps order and is a valid property value; otherwise null. Brokers then keep
         * the message behind open transactions with that sharding key.
         */
        @Nullable
        String orderKey() {
            return selector != null
                            && selector.keepsOrder()
                            && key instanceof String text
                            && !text.isEmpty()
                            && text.length() <= MAX_SELECTOR_KEY_CHARS
                            && text.indexOf(MessageProperties.NAME_SEPARATOR) < 0
                            && text.indexOf(MessageProperties.PAIR_SEPARATOR) < 0
                    ? text
                    : null;
        }
    }

    public SendDispatcher(
            ProducerConfig config,
            ClientRuntime runtime,
            QueueChooser chooser,
            SendBudget budget,
            Callbacks callbacks,
            MessageSink sink,
            MessageSink delayed) {
        this.config = config;
        this.runtime = runtime;
        this.chooser = chooser;
        this.features = new SendFeatures(runtime);
        this.pending = new MessageEncoder(
                runtime.address(),
                config.maxMessageBytes(),
                config.compressor(),
                config.transactional() ? config.namespace().onWire(config.group()) : null);
        this.budget = budget;
        this.callbacks = callbacks;
        this.sink = sink;
        this.delayed = delayed;
        this.named = new NamedSends(runtime, cancel -> {
            budget.take(cancel.bytes());
            (cancel.isHalf() ? sink : delayed).send(cancel);
        });
        this.waiting = new WaitingSends(
                (broker, request) ->
                        runtime.calls().call(runtime.routes().group(broker), request, config.attemptTimeout()),
                (task, millis) -> {
                    var unused = runtime.timer().schedule(task, millis, TimeUnit.MILLISECONDS);
                },
                ClientRuntime::monotonicMillis,
                budget,
                callbacks);
    }

    /** Sends and waits for the outcome. */
    public SendResult send(Message message, Address address, Duration timeout) {
        PendingSend send = start(message, Map.of(), address, timeout, /* callerWaits= */ true);
        SendResult result = await(send);
        if (send.isNamed()) {
            await(send, named.finish(send));
        }
        return result;
    }

    /** Starts the send. A refusal at the start also fails the future, instead of being thrown. */
    public CompletableFuture<SendResult> sendAsync(Message message, Address address, Duration timeout) {
        try {
            PendingSend send = start(message, Map.of(), address, timeout, /* callerWaits= */ false);
            return send.isNamed() ? finishNamed(send) : send;
        } catch (SendException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** As {@link #sendAsync}, for the content of a stored message. The envelope decides about the queue and the delay. */
    public CompletableFuture<SendResult> sendCopyAsync(
            Message envelope, MessageContent content, Address address, Duration timeout) {
        try {
            PendingSend send =
                    start(List.of(envelope), address, () -> prepareCopy(envelope, content, address, timeout));
            return send.isNamed() ? finishNamed(send) : send;
        } catch (SendException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private PendingSend prepareCopy(Message envelope, MessageContent content, Address address, Duration timeout) {
        long now = ClientRuntime.monotonicMillis();
        long deadline = now + timeout.toMillis();
        QueueChoice choice = chooseQueue(envelope, address, deadline);
        PendingSend send = pending.ofCopy(envelope, content, choice.queue(), now, deadline);
        send.setChoice(choice.byKey());
        if (envelope.name() != null) {
            send.markNamed();
        }
        return send;
    }

    /** The future fails with the send's own exception, and completes on the callback executor. */
    private CompletableFuture<SendResult> finishNamed(PendingSend send) {
        CompletableFuture<SendResult> finished = new CompletableFuture<>();
        var unused = send.thenCompose(stored -> named.finish(send).thenApply(cancelled -> stored))
                .whenComplete((stored, failure) -> {
                    Runnable report = failure == null
                            ? () -> finished.complete(stored)
                            : () -> finished.completeExceptionally(
                                    failure instanceof CompletionException ? failure.getCause() : failure);
                    if (callbacks.isCurrentThread()) {
                        report.run();
                    } else {
                        callbacks.execute(report);
                    }
                });
        return finished;
    }

    /** Launches the half messages that cancel a stored half message's name in other broker groups, and returns them. */
    public List<PendingSend> cancelMoved(PendingSend stored) {
        return stored.isNamed() ? await(stored, named.cancelMoved(stored)) : List.of();
    }

    /**
     * @param added properties that the message gets besides its own
     * @param callerWaits a thread is blocked on the outcome and no application callback is attached
     */
    public PendingSend start(
            Message message, Map<String, String> added, Address address, Duration timeout, boolean callerWaits) {
        return start(
                List.of(Settings.given("message", message)),
                address,
                () -> prepare(message, added, address, timeout, callerWaits));
    }

    /**
     * Builds and launches one send. For a strict producer, any failure in between pauses the key.
     *
     * @param messages of the send, all with the same topic and key
     */
    <S extends PendingSend> S start(List<Message> messages, Address address, Supplier<S> build) {
        Message first = messages.get(0);
        StrictKeys.Ticket ticket = config.strictOrder() ? strictKeys.enter(first, address.key()) : null;
        try {
            Refusal paused = ticket == null ? null : ticket.cancellation();
            if (paused != null) {
                SendRefusedException refusal = new SendRefusedException(paused.reason(), paused.code(), paused.why());
                messages.forEach(message -> traceRefusal(message, refusal));
                throw refusal;
            }
            S send = build.get();
            send.setTicket(ticket);
            keepKeyOrder(send, first, address);
            if (send.keepsKeyOrder() && !send.callerWaits()) {
                String key = first.shardingKey() != null ? first.shardingKey() : address.orderKey();
                send.reportOutcomeTo(keysInFlight.add(first.topic(), Objects.requireNonNull(key)));
            }
            String name = first.name();
            if (name != null && !send.callerWaits()) {
                send.reportOutcomeTo(keysInFlight.add(first.topic(), name));
            }
            launch(send, first.isDelayed() ? delayed : sink);
            return send;
        } catch (RuntimeException | Error e) {
            if (ticket != null) {
                ticket.fail(e);
            }
            throw e;
        }
    }

    /** For a strict producer, pauses the key of a message that failed before {@link #start}. */
    public void failedEarly(Message message, RuntimeException failure) {
        StrictKeys.Ticket ticket = config.strictOrder() ? strictKeys.enter(message, null) : null;
        if (ticket != null) {
            ticket.fail(failure);
        }
    }

    /** See {@code Producer.awaitSends}. */
    public void awaitSends(String topic, String key) {
        long timeout = config.sendTimeout().toMillis() + OUTCOME_SLACK_MILLIS;
        String earlier = "an earlier send of key " + key + " to topic " + topic;
        try {
            Environment.current().get(keysInFlight.outcomes(topic, key), timeout, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SendUnknownException("interrupted while waiting for " + earlier);
        } catch (ExecutionException | TimeoutException e) {
            throw new SendUnknownException(earlier + " has no outcome after " + timeout + " ms");
        }
    }

    public StrictKeys strictKeys() {
        return strictKeys;
    }

    /** Chooses the queue and encodes the message, without sending it. */
    public PendingSend prepare(
            Message given, Map<String, String> added, Address address, Duration timeout, boolean callerWaits) {
        Message message = copyToSend(given);
        long now = ClientRuntime.monotonicMillis();
        long deadline =
                now + Settings.bounded(Settings.given("timeout", timeout)).toMillis();
        QueueChoice queue = queueOf(message, address, deadline);
        return pend(message, withSelectorKey(added, message, address), queue, now, deadline, callerWaits);
    }

    /** Runs the interceptors, and returns a copy that neither they nor the application can change any more. */
    Message copyToSend(Message given) {
        return SendInterceptors.apply(config.interceptors(), Settings.given("message", given))
                .copy();
    }

    /** Waits for buffer space, and starts a prepared send. */
    public void launch(PendingSend send) {
        launch(send, sink);
    }

    private void launch(PendingSend send, MessageSink to) {
        try {
            StrictKeys.Ticket ticket = send.ticket();
            if (ticket != null) {
                ticket.awaitTurn(to, send);
            }
            acquire(send);
            if (closed) {
                budget.release(send.bytes());
                throw closedRefusal();
            }
        } catch (SendRefusedException e) {
            send.fail(e);
            send.publish(); // ends the trace
            throw e;
        }
        to.send(send);
    }

    /** Prepares a one-way send, which the caller transmits itself. */
    public PendingSend once(Message given, Address address, Duration timeout) {
        Message message = copyToSend(given);
        if (message.name() != null) {
            throw new IllegalArgumentException(
                    "a one-way send may be lost or late, so it cannot have a name; use sendAsync");
        }
        if (config.strictOrder() && message.shardingKey() != null) {
            IllegalArgumentException refusal = new IllegalArgumentException(
                    "a one-way send has no outcome, so strictOrder cannot keep its key in order; use sendAsync");
            failedEarly(message, refusal);
            throw refusal;
        }
        long deadline = ClientRuntime.monotonicMillis() + timeout.toMillis();
        PendingSend send = pend(
                message, Map.of(), queueOf(message, address, deadline), deadline, deadline, /* callerWaits= */ false);
        keepKeyOrder(send, message, address);
        return send;
    }

    /** A delayed message keeps no order. */
    private void keepKeyOrder(PendingSend send, Message message, Address address) {
        if ((message.shardingKey() != null || address.orderKey() != null) && !message.isDelayed()) {
            send.keepKeyOrder(ThreadTransactions.anyOpen() ? null : waiting);
        }
    }

    private static Map<String, String> withSelectorKey(Map<String, String> added, Message message, Address address) {
        String key = address.orderKey();
        if (key == null || message.shardingKey() != null || message.isDelayed()) {
            return added;
        }
        Map<String, String> properties = new LinkedHashMap<>(added);
        properties.put(PropertyName.SELECTOR_KEY, key);
        return properties;
    }

    /**
     * Encodes a message, and starts its trace.
     *
     * @param message a {@linkplain Message#copy copy} of the application's, because the send and its trace keep it
     */
    PendingSend pend(
            Message message,
            Map<String, String> added,
            QueueChoice choice,
            long now,
            long deadline,
            boolean callerWaits) {
        Tracing tracing = config.tracing();
        MessageQueue queue = choice.queue();
        PendingSend send = tracing == null
                ? pending.of(message, pending.messageIdFor(added), added, queue, now, deadline, callerWaits)
                : traced(tracing, message, added, queue, now, deadline, callerWaits);
        send.setChoice(choice.byKey());
        if (message.name() != null) {
            send.markNamed();
        }
        return send;
    }

    /** Chooses the queue, and reports a refusal to the tracing. */
    QueueChoice queueOf(Message message, Address address, long deadline) {
        try {
            QueueChoice choice = chooseQueue(message, address, deadline);
            if (!callbacks.isCurrentThread()) { // a callback must not wait for a response
                features.require(message, choice.queue(), deadline);
            }
            return choice;
        } catch (SendRefusedException e) {
            traceRefusal(message, e);
            throw e;
        }
    }

    /** Reports a message that was refused before {@link #pend} began its trace. */
    void traceRefusal(Message message, SendRefusedException refusal) {
        Tracing tracing = config.tracing();
        if (tracing != null) {
            tracing.refused(config.group(), message, refusal);
        }
    }

    private QueueChoice chooseQueue(Message message, Address address, long deadline) {
        requireOpen();
        NamedSends.validate(Settings.given("message", message), address);
        if (!config.idempotent() && message.name() != null) {
            throw new IllegalArgumentException(
                    "the changes of a name must keep their order, which needs idempotence; remove withoutIdempotence");
        }
        MessageQueue queue = address.queue();
        if (queue == null) {
            return chooser.choose(message, address.selector(), address.key(), deadline);
        }
        if (queue.queueId() < 0) {
            throw new IllegalArgumentException("a queue id must be 0 or more, got " + queue);
        }
        if (!queue.topic().equals(message.topic())) {
            throw new IllegalArgumentException("a message for topic " + message.topic() + " cannot go to " + queue);
        }
        if (runtime.routes().cached(message.topic()) == null) {
            chooser.queuesToSendTo(message.topic(), deadline); // Loads the broker group's addresses.
        }
        return new QueueChoice(queue, null);
    }

    private PendingSend traced(
            Tracing tracing,
            Message message,
            Map<String, String> added,
            MessageQueue queue,
            long now,
            long deadline,
            boolean callerWaits) {
        Map<String, String> properties = new LinkedHashMap<>(added);
        String id = pending.messageIdFor(added);
        Tracing.Sending trace = tracing.sending(
                new Tracing.Send(config.group(), runtime.clientId(), message, id, queue, config.transactional()),
                properties::put);
        try {
            PendingSend send = pending.of(message, id, properties, queue, now, deadline, callerWaits);
            var unused = send.whenComplete(trace::ended);
            return send;
        } catch (SendRefusedException e) {
            trace.ended(null, e);
            throw e;
        }
    }

    private void acquire(PendingSend send) {
        try {
            boolean mayWait = !config.failWhenFull() && !callbacks.isCurrentThread();
            if (mayWait && send.isAlone() && !send.callerWaits()) {
                awaitSlot(send);
            }
            if (mayWait ? budget.acquire(send.bytes(), millisLeft(send)) : budget.tryAcquire(send.bytes())) {
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        throw new SendRefusedException(
                Reason.BUFFER_FULL,
                SendRefusedException.NO_CODE,
                "the buffer of " + config.maxBufferBytes() + " bytes has no room for " + send.bytes() + " more");
    }

    private void awaitSlot(PendingSend send) throws InterruptedException {
        String group = send.queue().brokerName();
        SendBudget unbatched = unbatchedByGroup.computeIfAbsent(group, _ -> new SendBudget(MAX_UNBATCHED_SENDS));
        if (!unbatched.acquire(1, millisLeft(send))) {
            throw new SendRefusedException(
                    Reason.BUFFER_FULL,
                    SendRefusedException.NO_CODE,
                    MAX_UNBATCHED_SENDS + " delayed messages, requests or batches to " + group
                            + " have no outcome yet");
        }
        send.holdSlot(unbatched);
    }

    private static long millisLeft(PendingSend send) {
        return send.deadline() - ClientRuntime.monotonicMillis();
    }

    public static SendResult await(PendingSend send) {
        return await(send, send);
    }

    /** Waits for a step of a send, somewhat beyond the send's deadline. */
    private static <T> T await(PendingSend send, CompletableFuture<T> step) {
        long left = send.deadline() - ClientRuntime.monotonicMillis() + OUTCOME_SLACK_MILLIS;
        try {
            return Environment.current().get(step, left, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof SendException outcome ? outcome : new SendUnknownException(e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw send.abandon(new SendUnknownException(
                    "interrupted while waiting for " + send.msgId() + ", which is still in flight"));
        } catch (TimeoutException e) {
            throw send.abandon(new SendUnknownException("no outcome for " + send.msgId() + " long after its deadline"));
        }
    }

    /** @throws SendRefusedException after {@link #close} */
    public void requireOpen() {
        if (closed) {
            throw closedRefusal();
        }
    }

    public static SendRefusedException closedRefusal() {
        return new SendRefusedException(Reason.CLOSED, SendRefusedException.NO_CODE, "the producer is closed");
    }

    /** Refuses new sends. Sends in flight continue. */
    public synchronized void close() {
        closed = true;
    }

    /** Publishes the results of stored sends that still wait for their queue offsets. */
    public void stopWaitingForOffsets() {
        waiting.close();
    }

    /** Fails every pending send at once, as refused or unknown. */
    public void abort(String why) {
        sink.abort(why);
        delayed.abort(why);
    }
}
