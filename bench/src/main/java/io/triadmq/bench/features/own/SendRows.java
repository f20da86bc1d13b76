package io.triadmq.bench.features.own;

import io.triadmq.bench.features.Baseline;
import io.triadmq.bench.features.Feature;
import io.triadmq.bench.features.Patterns;
import io.triadmq.bench.features.Trial;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.produce.LocalTransaction;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.TransactionCheck;
import io.triadmq.client.produce.TransactionProducer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** The rows of {@link Producer} and {@link TransactionProducer}. */
public final class SendRows {
    public static final int SYNC_ITEMS = 16;
    public static final int ASYNC_ITEMS = 200;
    public static final int BATCH_MESSAGES = 100;

    public static final Baseline.Floor SYNC =
            new Baseline.Floor("plain `send`", trial -> send(trial, SendRows::sync, SendRows::plain));
    public static final Baseline.Floor ASYNC =
            new Baseline.Floor("plain `sendAsync`", trial -> send(trial, SendRows::async, SendRows::plain));
    public static final Baseline.Floor IN_TURN =
            new Baseline.Floor("plain `send`, 1 thread", trial -> send(trial, SendRows::inTurn, SendRows::plain));

    /** Longer than a run. */
    private static final Duration DELAY = Duration.ofHours(1);

    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(10);

    /** Turns the plain message of an item into the row's kind of message. */
    @FunctionalInterface
    interface Shape {
        Message of(Message plain, int item);
    }

    @FunctionalInterface
    private interface Sender {
        void send(Producer producer, int items, IntFunction<Message> message) throws Exception;
    }

    private SendRows() {}

    /** @param peers gives the baseline of the row {@code rocketmq/NAME} */
    public static List<Feature> all(Function<String, Baseline> peers) {
        Shape delayed = (message, _) -> message.withDelay(DELAY);
        Shape expiring = (message, _) -> message.withTimeToLive(DELAY);
        return List.of(
                new Feature("java/send-sync", SYNC_ITEMS, SYNC.task(), peers.apply("send-sync")),
                new Feature("java/send-async", ASYNC_ITEMS, ASYNC.task(), peers.apply("send-async")),
                new Feature(
                        "java/send-batch",
                        BATCH_MESSAGES,
                        trial -> send(trial, SendRows::batches, SendRows::plain),
                        peers.apply("send-batch")),
                new Feature(
                        "java/ordered-sync", SYNC_ITEMS, trial -> send(trial, SendRows::sync, SendRows::keyed), SYNC),
                new Feature(
                        "java/ordered-async",
                        ASYNC_ITEMS,
                        trial -> send(trial, SendRows::async, SendRows::keyed),
                        ASYNC),
                new Feature("java/strict-order-async", ASYNC_ITEMS, SendRows::strictOrder, ASYNC),
                new Feature("java/expiring-async", ASYNC_ITEMS, trial -> send(trial, SendRows::async, expiring), ASYNC),
                new Feature("java/delayed-sync", SYNC_ITEMS, trial -> schedule(trial, SendRows::sync, delayed), SYNC),
                new Feature(
                        "java/delayed-async", ASYNC_ITEMS, trial -> schedule(trial, SendRows::async, delayed), ASYNC),
                new Feature(
                        "java/named-async",
                        ASYNC_ITEMS,
                        trial -> schedule(trial, SendRows::async, SendRows::named),
                        ASYNC),
                new Feature("java/cancel-async", ASYNC_ITEMS, SendRows::cancel, ASYNC),
                new Feature("java/transaction-sync", SYNC_ITEMS, trial -> transact(trial, false), SYNC),
                new Feature("java/transaction-resolve-async", SYNC_ITEMS, trial -> transact(trial, true), SYNC),
                new Feature("java/request-reply", SYNC_ITEMS, SendRows::requestReply, SYNC));
    }

    static Message plain(Message message, int item) {
        return message;
    }

    static Message keyed(Message message, int item) {
        return message.withShardingKey(Trial.keyOf(item));
    }

    private static Message named(Message message, int item) {
        return message.withDelay(DELAY).withName("timeout-" + item);
    }

    private static void sync(Producer producer, int items, IntFunction<Message> message) throws Exception {
        Patterns.inThreads(items, item -> producer.send(message.apply(item)));
    }

    private static void inTurn(Producer producer, int items, IntFunction<Message> message) throws Exception {
        Patterns.inTurn(items, item -> producer.send(message.apply(item)));
    }

    private static void async(Producer producer, int items, IntFunction<Message> message) throws Exception {
        Patterns.inLoop(items, item -> producer.sendAsync(message.apply(item)));
    }

    private static void batches(Producer producer, int items, IntFunction<Message> message) throws Exception {
        Patterns.inTurn(
                items / BATCH_MESSAGES,
                _ -> producer.send(
                        IntStream.range(0, BATCH_MESSAGES).mapToObj(message).toList()));
    }

    /** Returns the topic. */
    private static String time(Trial trial, Producer producer, Sender sender, Shape shape) throws Exception {
        String topic = trial.newTopic();
        trial.time(() ->
                sender.send(producer, trial.items(), item -> shape.of(new Message(topic, trial.body()), item)));
        return topic;
    }

    private static void send(Trial trial, Sender sender, Shape shape) throws Exception {
        String topic = time(trial, Plain.producer(trial), sender, shape);
        trial.expect("stored messages", trial.items(), Plain.stored(trial, topic));
    }

    private static void strictOrder(Trial trial) throws Exception {
        Producer producer = trial.closeAtEnd(Producer.builder(trial.newName())
                .nameServers(trial.nameServers())
                .strictOrder()
                .build());
        String topic = time(trial, producer, SendRows::async, SendRows::keyed);
        trial.expect("stored messages", trial.items(), Plain.stored(trial, topic));
    }

    private static void schedule(Trial trial, Sender sender, Shape shape) throws Exception {
        String topic = time(trial, Plain.producer(trial), sender, shape);
        trial.expect("delayed messages", trial.items(), scheduled(trial, topic));
    }

    private static long scheduled(Trial trial, String topic) {
        return Plain.admin(trial).scheduled().count(topic).of(topic);
    }

    private static void cancel(Trial trial) throws Exception {
        String topic = trial.newTopic();
        Plain.fill(trial, trial.items(), item -> named(new Message(topic, trial.body()), item));
        trial.expect("delayed messages", trial.items(), scheduled(trial, topic));
        Producer producer = Plain.producer(trial);
        trial.time(() -> Patterns.inLoop(trial.items(), item -> producer.cancelAsync(topic, "timeout-" + item)));
        trial.expect("delayed messages", 0, scheduled(trial, topic));
    }

    private static void transact(Trial trial, boolean resolveAsync) throws Exception {
        String topic = trial.newTopic();
        Admin admin = Plain.admin(trial);
        TransactionCheck check = (_, _) -> Resolution.COMMIT;
        LocalTransaction commit = (_, _) -> Resolution.COMMIT;
        TransactionProducer producer = trial.closeAtEnd(TransactionProducer.builder(trial.newName())
                .nameServers(trial.nameServers())
                .check(check)
                .build());
        trial.time(() -> {
            Patterns.inThreads(trial.items(), _ -> {
                Message message = new Message(topic, trial.body());
                var _ = resolveAsync ? producer.sendAndResolveAsync(message, commit) : producer.send(message, commit);
            });
            Plain.awaitStored(trial, admin, topic);
        });
        trial.expect("committed messages", trial.items(), Plain.stored(trial, topic));
    }

    private static void requestReply(Trial trial) throws Exception {
        String topic = trial.newTopic();
        Producer replier = Plain.producer(trial);
        trial.closeAtEnd(ConsumeRows.push(trial, topic, trial.newGroup(topic)).startConcurrent(requests -> {
            requests.forEach(request -> replier.reply(request, request.body()));
            return ConcurrentListener.Result.SUCCESS;
        }));
        Producer requester = Plain.producer(trial);
        AtomicLong bytes = new AtomicLong();
        trial.time(() -> Patterns.inThreads(
                trial.items(),
                _ -> bytes.addAndGet(requester
                        .request(new Message(topic, trial.body()), REPLY_TIMEOUT)
                        .body()
                        .length)));
        trial.expect("bytes of replies", (long) trial.items() * trial.body().length, bytes.get());
    }
}
