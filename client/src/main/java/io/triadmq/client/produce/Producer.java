package io.triadmq.client.produce;

import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.NoReplyException;
import io.triadmq.client.QueueSelector;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.Reply;
import io.triadmq.client.SendException;
import io.triadmq.client.SendInterceptor;
import io.triadmq.client.SendRefusedException;
import io.triadmq.client.SendResult;
import io.triadmq.client.SendUnknownException;
import io.triadmq.client.copy.MessageContent;
import io.triadmq.client.produce.internal.dispatch.BatchSender;
import io.triadmq.client.produce.internal.dispatch.ProducerConfig;
import io.triadmq.client.produce.internal.dispatch.QueueChooser;
import io.triadmq.client.produce.internal.dispatch.Recall;
import io.triadmq.client.produce.internal.dispatch.SendDispatcher;
import io.triadmq.client.produce.internal.dispatch.SendDispatcher.Address;
import io.triadmq.client.produce.internal.pipeline.PipelineLimits;
import io.triadmq.client.produce.internal.pipeline.PipelineRunner;
import io.triadmq.client.produce.internal.pipeline.PipelineSet;
import io.triadmq.client.produce.internal.pipeline.PlainSender;
import io.triadmq.client.produce.internal.pipeline.RequiredCluster;
import io.triadmq.client.produce.internal.pipeline.SendCommands;
import io.triadmq.client.produce.internal.reply.Replies;
import io.triadmq.client.produce.internal.reply.Requests;
import io.triadmq.client.produce.internal.send.Callbacks;
import io.triadmq.client.produce.internal.send.KeyRouter;
import io.triadmq.client.produce.internal.send.MessageSink;
import io.triadmq.client.produce.internal.send.PendingSend;
import io.triadmq.client.produce.internal.send.SendBudget;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.client.route.Closing;
import io.triadmq.client.route.Heartbeats;
import io.triadmq.client.route.RouteListener;
import io.triadmq.client.route.Settings;
import io.triadmq.protocol.body.HeartbeatData;
import io.triadmq.protocol.body.ProducerData;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends messages. Thread-safe; one per application is enough.
 *
 * <p><b>Outcomes.</b> A send ends in one of three ways: with a {@link SendResult} (stored by a majority of the broker
 * group), with {@link SendRefusedException} (certainly not stored), or with {@link SendUnknownException} (it may be
 * stored).
 *
 * <p><b>Retries.</b> The producer retries a send until it succeeds or its deadline passes. When a node dies or loses
 * leadership, the retries go to another node. The brokers deduplicate retries, so a message is stored at most once. The
 * messages that one producer sends to one queue are stored in the order of their sends.
 *
 * <p><b>Delayed messages</b> enter their queue when they are due, in that order. Until then they can be recalled, see
 * {@link #recall(SendResult)}. One with a name can be replaced or cancelled instead, see {@link #cancel}.
 *
 * <p><b>Blocking.</b> Every send, even an asynchronous one, may block within its timeout: for the route of a topic at its
 * first use, and while the buffer is full. With {@link ProducerBuilder#failWhenBufferFull()}, it fails instead.
 *
 * <p><b>Registration.</b> The producer registers its producer group and {@link #clientId()} at every node of the broker
 * groups that it sends to, so that tools can list it and brokers can send it requests.
 *
 * <p><b>Closing.</b> {@link #close()} waits for the outcomes of all sends, and explicitly fails those that have none by
 * then. It does not wait for replies.
 *
 * <p><b>Choosing a queue.</b> The producer spreads messages without a sharding key round-robin over the queues. Under
 * load, it sticks to one queue for 64 messages or 2 ms, so that each request carries more messages. It does so while
 * about 256 or more messages are in flight to a topic with at least 16 queues.
 *
 * <p><b>Sends behind a transaction.</b> A send with a sharding key, or with a selector and a {@code String} key, never
 * overtakes a pending transaction of that key in its queue. This covers the transactions of a {@code JdbcProducer}, and
 * of a {@code TransactionProducer}. The broker stores the message at once, and puts it into the queue when the
 * transactions before it have ended, usually within milliseconds. A transaction can overtake an asynchronous send that
 * another producer still has in flight. Call {@code producer.awaitSends(topic, key)} before the transaction to prevent
 * that. The Spring starter does so for you.
 *
 * <p>A waiting message has no queue offset yet, so its send normally waits too. The send instead succeeds with the
 * queue offset -1 if its timeout is nearly over, the producer closes, or the topic's queues change. It does so at once
 * if the sending thread is inside a transaction that has stored its half messages, or if 512 sends to one queue or 16
 * MiB of messages already wait for their offsets. The message is stored, and will be delivered.
 *
 * <p>The broker refuses a send that would have to wait only while 100,000 messages of its key, or 300,000 in the broker
 * group, are pending. A small heap lowers both limits. The result of a waiting send can come after the results of later
 * sends. A waiting batch keeps its order, but other keys' messages can come in between.
 *
 * <p><b>Threads.</b> Call the client from virtual threads as from any other, and share one producer between them. The
 * producer joins the waiting sends of a queue into one request. The client's own threads, including those that call
 * listeners and callbacks, are platform threads. Sends of different threads have no order. To keep a sharding key in
 * order, start its next send after the previous call has returned.
 *
 * <p><b>Memory.</b> Each waiting send holds the size of its body and properties, and 200 bytes more, of
 * {@code maxBufferBytes}. The default has room for about 50,000 messages of 1 KiB. Threads get buffer space in arrival
 * order. A send that has used half of its timeout lets newer sends go first, so an overload does not make every send
 * late. At the timeout or at an interrupt, the send is refused with {@code BUFFER_FULL}. Any number of threads may wait
 * in {@code request}, but {@code requestAsync} is refused while 10,000 asynchronous requests wait.
 */
public final class Producer implements AutoCloseable {
    private final ProducerConfig config;
    private final ClientRuntime runtime;
    private final QueueChooser chooser;
    private final SendBudget budget;
    private final Callbacks callbacks;
    private final SendDispatcher dispatcher;
    private final BatchSender batches;
    private final Requests requests;
    private final Replies replies;
    private final RequiredCluster requiredCluster = new RequiredCluster();
    private final List<RouteListener> routeListeners = new ArrayList<>();

    /** Null if the producer borrows its connections from a {@code HalfConnections}, which then sends the heartbeats. */
    private final @Nullable Heartbeats heartbeats;

    private final Closing closing = new Closing("triad-producer-close");

    Producer(ProducerConfig config) {
        this(config, null);
    }

    /** @param borrowed connections that stay open when this producer closes; null to open its own */
    Producer(ProducerConfig config, @Nullable ClientRuntime borrowed) {
        this.config = config;
        this.runtime = borrowed != null
                ? borrowed
                : new ClientRuntime(config.nameServers(), config.credentials(), config.namespace(), config.tls());
        this.budget = new SendBudget(config.maxBufferBytes());
        this.chooser = new QueueChooser(runtime, ClientRuntime::monotonicMillis, budget::usedBytes);
        this.callbacks = new Callbacks(config.callbackExecutor(), runtime.rpc()::afterResponses);
        this.dispatcher = new SendDispatcher(
                config,
                runtime,
                chooser,
                budget,
                callbacks,
                sink(new SendCommands(config.group(), config.transactional(), requiredCluster), config.limits()),
                sink(new SendCommands(config.group(), /* apart= */ true, requiredCluster), PipelineLimits.ALONE));
        this.batches = new BatchSender(dispatcher, config);
        this.requests = new Requests(
                runtime,
                callbacks,
                (message, added, timeout) ->
                        dispatcher.start(message, added, Address.OF_THE_MESSAGE, timeout, /* callerWaits= */ true),
                dispatcher::failedEarly);
        this.replies = new Replies(runtime, config.group());
        this.heartbeats = borrowed == null ? new Heartbeats(runtime, this::heartbeat) : null;
        if (heartbeats != null) {
            heartbeats.start();
        }
    }

    RequiredCluster requiredCluster() {
        return requiredCluster;
    }

    private HeartbeatData heartbeat() {
        String group = config.namespace().onWire(config.group());
        return new HeartbeatData(
                runtime.clientId(), List.of(new ProducerData(group, !config.transactional())), List.of());
    }

    private MessageSink sink(SendCommands commands, PipelineLimits limits) {
        return new KeyRouter(
                config.idempotent()
                        ? pipelines(commands, limits)
                        : new PlainSender(runtime, commands, budget, callbacks),
                runtime.routes()::cached,
                task -> {
                    var unused = runtime.timer().schedule(task, 5, TimeUnit.MILLISECONDS);
                },
                ClientRuntime::monotonicMillis,
                message -> callbacks.publish(message, budget));
    }

    private MessageSink pipelines(SendCommands commands, PipelineLimits limits) {
        PipelineRunner.Shared shared = new PipelineRunner.Shared(
                runtime.requests(),
                commands,
                config.attemptTimeout(),
                budget,
                callbacks,
                ClientRuntime::monotonicMillis);
        PipelineSet pipelines = new PipelineSet(limits, shared, runtime.timer(), runtime.rpc()::coalesce);
        runtime.routes().addListener(pipelines);
        routeListeners.add(pipelines);
        return pipelines;
    }

    /**
     * Returns a builder for a producer.
     *
     * @param group producer group, 1 to 120 characters of {@code A-Za-z0-9_-%|}
     * @throws IllegalArgumentException if the group's name is invalid
     */
    public static ProducerBuilder builder(String group) {
        return new ProducerBuilder(group);
    }

    /**
     * Sends a message, and waits until a majority of the broker group has stored it. The sharding key selects the
     * queue; messages without a key go round-robin.
     *
     * @throws SendRefusedException if the message is certainly not stored
     * @throws SendUnknownException if the message may be stored
     * @throws IllegalArgumentException if the message is null, or is a named message without a delay or with a
     *     different sharding key
     */
    public SendResult send(Message message) {
        return send(message, config.sendTimeout());
    }

    /** As {@link #send(Message)}, with this timeout for all attempts together. */
    public SendResult send(Message message, Duration timeout) {
        return dispatcher.send(message, Address.OF_THE_MESSAGE, timeout);
    }

    /**
     * As {@link #send(Message)}, to this queue.
     *
     * @throws IllegalArgumentException if the queue belongs to another topic or has a negative id, or the message has a
     *     name
     * @throws SendException if the message is not known to be stored
     */
    public SendResult send(Message message, MessageQueue queue) {
        return send(message, queue, config.sendTimeout());
    }

    /** As {@link #send(Message, MessageQueue)}, with this timeout for all attempts together. */
    public SendResult send(Message message, MessageQueue queue, Duration timeout) {
        return dispatcher.send(message, Address.of(queue), timeout);
    }

    /**
     * As {@link #send(Message)}, to the queue that the selector picks.
     *
     * @throws IllegalArgumentException if the selector picks none of the topic's queues, or the message has a name
     * @throws SendException if the message is not known to be stored
     */
    public SendResult send(Message message, QueueSelector selector, @Nullable Object key) {
        return send(message, selector, key, config.sendTimeout());
    }

    /** As {@link #send(Message, QueueSelector, Object)}, with this timeout for all attempts together. */
    public SendResult send(Message message, QueueSelector selector, @Nullable Object key, Duration timeout) {
        return dispatcher.send(message, Address.by(selector, key), timeout);
    }

    /**
     * As {@link #send(Message)}, but does not wait for the outcome. A send that cannot start (no route, buffer full,
     * closed) fails through the future too.
     *
     * <p>Never wait for the future in a callback of another send: by default one thread runs all callbacks, so it would
     * wait for itself. {@link #send(Message)} may be used there.
     *
     * @return completed on the callback executor, never cancelled by the producer; cancelling it has no effect on the
     *     message
     */
    public CompletableFuture<SendResult> sendAsync(Message message) {
        return sendAsync(message, config.sendTimeout());
    }

    /** As {@link #sendAsync(Message)}, with this timeout for all attempts together. */
    public CompletableFuture<SendResult> sendAsync(Message message, Duration timeout) {
        return dispatcher.sendAsync(message, Address.OF_THE_MESSAGE, timeout);
    }

    /**
     * As {@link #sendAsync(Message)}, to this queue.
     *
     * @throws IllegalArgumentException if the queue belongs to another topic or has a negative id
     */
    public CompletableFuture<SendResult> sendAsync(Message message, MessageQueue queue) {
        return sendAsync(message, queue, config.sendTimeout());
    }

    /** As {@link #sendAsync(Message, MessageQueue)}, with this timeout for all attempts together. */
    public CompletableFuture<SendResult> sendAsync(Message message, MessageQueue queue, Duration timeout) {
        return dispatcher.sendAsync(message, Address.of(queue), timeout);
    }

    /**
     * As {@link #sendAsync(Message)}, to the queue that the selector picks.
     *
     * @throws IllegalArgumentException if the selector picks none of the topic's queues
     */
    public CompletableFuture<SendResult> sendAsync(Message message, QueueSelector selector, @Nullable Object key) {
        return sendAsync(message, selector, key, config.sendTimeout());
    }

    /** As {@link #sendAsync(Message, QueueSelector, Object)}, with this timeout for all attempts together. */
    public CompletableFuture<SendResult> sendAsync(
            Message message, QueueSelector selector, @Nullable Object key, Duration timeout) {
        return dispatcher.sendAsync(message, Address.by(selector, key), timeout);
    }

    /**
     * Sends a batch atomically: all of them are stored, next to each other in one queue, or none is. Waits for the
     * outcome.
     *
     * @param batch at least one message; all have the same topic and the same sharding key or none, and none is
     *     delayed. With their properties they have at most {@link ProducerBuilder#maxMessageBytes} bytes together
     * @return the result of each message, in order
     * @throws SendException when they are not known to be stored
     * @throws IllegalArgumentException if the batch is empty, mixes topics, sharding keys or priorities, or has a
     *     delayed or named message
     */
    public List<SendResult> send(List<Message> batch) {
        return batches.send(batch);
    }

    /** As {@link #send(List)}, but does not wait for the outcome; see {@link #sendAsync(Message)}. */
    public CompletableFuture<List<SendResult>> sendAsync(List<Message> batch) {
        return batches.sendAsync(batch);
    }

    /**
     * Waits until the brokers have stored the asynchronous sends of a sharding key that are in flight now, or until these have
     * failed. Call it before another producer, such as a {@code JdbcProducer}, sends the key's next message. A callback may call it.
     *
     * @throws SendUnknownException if the thread is interrupted, or a send still has no outcome long after the send timeout
     */
    public void awaitSends(String topic, String shardingKey) {
        dispatcher.awaitSends(Settings.given("topic", topic), Settings.given("the sharding key", shardingKey));
    }

    /**
     * Sends once without asking for a response. The message may be lost, and keeps no order with other sends.
     *
     * @throws SendRefusedException if the topic has no route, the message is too large, or the producer is closed
     * @throws IllegalArgumentException if the message has a name, or has a sharding key and the producer is strict
     */
    public void sendOneWay(Message message) {
        sendOneWay(message, (MessageQueue) null);
    }

    /**
     * As {@link #sendOneWay(Message)}, to this queue.
     *
     * @param queue null chooses the queue as {@link #send(Message)} does
     */
    public void sendOneWay(Message message, @Nullable MessageQueue queue) {
        Address address = queue == null ? Address.OF_THE_MESSAGE : Address.of(queue);
        PendingSend once = dispatcher.once(message, address, config.sendTimeout());
        runtime.requests()
                .oneWayToLeader(
                        runtime.routes().group(once.queue().brokerName()),
                        new SendCommands(config.group(), config.transactional(), requiredCluster)
                                .encodePlain(once)
                                .withFlag(io.triadmq.protocol.command.Command.FLAG_ONE_WAY));
        once.complete(null); // ends the trace, because no response will come
    }

    /**
     * Sends a message and waits for a consumer's reply, see {@link #reply}. The message is stored like any other, so a
     * consumer may consume it, and even reply, after this call has timed out.
     *
     * @param timeout for the send and the reply together
     * @throws NoReplyException when no reply arrived in time
     * @throws SendRefusedException when the message is certainly not stored
     * @throws IllegalArgumentException if the message is delayed, or the timeout is not positive
     */
    public Reply request(Message message, Duration timeout) {
        return requests.requestAndWait(message, Settings.positive("timeout", timeout));
    }

    /**
     * As {@link #request}, but does not wait. A callback must not wait either, see {@link #sendAsync(Message)}.
     *
     * @return completed on the callback executor; cancelling it has no effect on the message
     */
    public CompletableFuture<Reply> requestAsync(Message message, Duration timeout) {
        try {
            return requests.request(message, Settings.positive("timeout", timeout), /* callerWaits= */ false);
        } catch (SendException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Replies to a message whose sender {@linkplain ReceivedMessage#expectsReply() expects a reply}, with any client. A
     * reply is not stored: the brokers forward it to the sender at once. A redelivered message gets another reply.
     *
     * @param request the received message
     * @return false if the sender has disconnected, so that the reply can never be delivered
     * @throws IllegalArgumentException when the sender expects no reply
     * @throws io.triadmq.client.RequestFailedException when no broker accepted the reply within the send timeout
     * @throws SendRefusedException if the producer is closed
     */
    public boolean reply(ReceivedMessage request, byte[] body) {
        dispatcher.requireOpen();
        return replies.send(
                Settings.given("the request", request),
                Settings.given("the body", body).clone(),
                config.sendTimeout());
    }

    /**
     * Removes the pending message of a {@linkplain Message#withName name}, whichever producer has sent it. Succeeds also if there
     * is none, for example because the message is delivered already. A retry inside this call never removes a later message.
     *
     * @throws SendException when the cancel is not known to be stored
     */
    public void cancel(String topic, String name) {
        send(Message.cancellation(topic, name));
    }

    /** As {@link #cancel}, but does not wait for the outcome; see {@link #sendAsync(Message)}. */
    public CompletableFuture<Void> cancelAsync(String topic, String name) {
        return sendAsync(Message.cancellation(topic, name)).thenAccept(stored -> {});
    }

    /**
     * Recalls a delayed message that is not due yet.
     *
     * @return true if it will never be delivered; false if it is too late
     * @throws IllegalArgumentException when the result has no recall handle
     * @throws io.triadmq.client.RequestFailedException when the outcome is unknown; a retry before the message is due
     *     returns it
     * @throws SendRefusedException if the producer is closed
     */
    public boolean recall(SendResult delayedSend) {
        String handle = Settings.given("the result of a send", delayedSend).recallHandle();
        if (handle == null) {
            throw new IllegalArgumentException(
                    "the message is not delayed, or its position is unknown: " + delayedSend);
        }
        return recall(handle);
    }

    /**
     * As {@link #recall(SendResult)}, by the {@linkplain SendResult#recallHandle() handle} alone.
     *
     * @throws IllegalArgumentException if the handle is malformed
     */
    public boolean recall(String recallHandle) {
        dispatcher.requireOpen();
        return new Recall(runtime, chooser, config.group())
                .run(Settings.given("the handle", recallHandle), config.sendTimeout());
    }

    /**
     * Accepts sends again for a key that {@link ProducerBuilder#strictOrder()} has paused. The sends after the failed one
     * stay cancelled: wait for their outcomes, and send the failed messages again in order.
     *
     * @param key the sharding key, or the key given to the queue selector
     * @return whether this call ended a pause
     */
    public boolean resume(String topic, Object key) {
        return dispatcher.strictKeys().resume(Settings.given("topic", topic), Settings.given("key", key));
    }

    /** As {@link #resume}, for all keys of all topics. */
    public void resumeAll() {
        dispatcher.strictKeys().resumeAll();
    }

    /** The keys of a topic that wait for {@link #resume}. */
    public Set<Object> pausedKeys(String topic) {
        return dispatcher.strictKeys().paused(Settings.given("topic", topic));
    }

    /** This producer's id, unique among all clients. */
    public String clientId() {
        return runtime.clientId();
    }

    /** Returns the {@linkplain ProducerBuilder#interceptor interceptors} in the order in which they run. */
    public List<SendInterceptor> interceptors() {
        return config.interceptors();
    }

    /**
     * The topic's write queues, sorted. Blocks until they are known.
     *
     * @throws SendException if no write queue is found within the send timeout, or the producer is closed
     */
    public List<MessageQueue> queues(String topic) {
        dispatcher.requireOpen();
        return chooser.queues(
                topic, ClientRuntime.monotonicMillis() + config.sendTimeout().toMillis());
    }

    /** The setting {@code zone} of the queue's leader; empty if it is unknown. */
    public String zoneOf(MessageQueue queue) {
        return runtime.routes().group(queue.brokerName()).zone();
    }

    /** See {@link CopyProducer#sendAsync}. */
    CompletableFuture<SendResult> sendCopyAsync(Message envelope, MessageContent content, Address address) {
        return dispatcher.sendCopyAsync(envelope, content, address, config.sendTimeout());
    }

    /**
     * Encodes a message for {@link #launch}, without sending it.
     *
     * @param added further properties for the message
     */
    PendingSend prepare(Message message, Map<String, String> added, Address address) {
        return dispatcher.prepare(message, added, address, config.sendTimeout(), /* callerWaits= */ true);
    }

    /** Starts the send. The caller waits with {@code SendDispatcher.await}. */
    void launch(PendingSend prepared) {
        dispatcher.launch(prepared);
    }

    /** See {@code SendDispatcher.cancelMoved}. */
    List<PendingSend> cancelMoved(PendingSend stored) {
        return dispatcher.cancelMoved(stored);
    }

    /** The connections and routes, which a transactional producer shares. */
    ClientRuntime runtime() {
        return runtime;
    }

    Callbacks callbacks() {
        return callbacks;
    }

    /** The approximate size of the messages in flight, in bytes. */
    public long pendingBytes() {
        return budget.usedBytes();
    }

    /**
     * Refuses new sends, waits up to {@code closeTimeout} for the outcomes of those in flight, and then fails the rest
     * explicitly. If a close is already running, this waits for it.
     *
     * <p>Called from a send's callback, this returns at once and closes on another thread. Otherwise no outcome could be
     * delivered, not even that of the callback's own send.
     */
    @Override
    public void close() {
        dispatcher.close();
        closing.run(this::finish, callbacks.isCurrentThread());
    }

    private void finish() {
        dispatcher.stopWaitingForOffsets();
        settle();
        requests.abort("the producer was closed");
        routeListeners.forEach(runtime.routes()::removeListener);
        if (heartbeats != null) {
            heartbeats.unregister("producerGroup", config.group());
            runtime.close();
        }
        callbacks.close();
    }

    private void settle() {
        try {
            if (!budget.awaitEmpty(config.closeTimeout().toMillis())) {
                dispatcher.abort("the producer was closed and waited " + config.closeTimeout() + " for an answer");
                budget.awaitEmpty(SendDispatcher.OUTCOME_SLACK_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            dispatcher.abort("the producer was closed and interrupted while waiting for an answer");
        }
    }
}
