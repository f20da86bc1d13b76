package io.triadmq.bench.features.own;

import io.triadmq.bench.features.Baseline;
import io.triadmq.bench.features.Deliveries;
import io.triadmq.bench.features.Feature;
import io.triadmq.bench.features.Patterns;
import io.triadmq.bench.features.Trial;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Filter;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SharedListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.ConsumerGroups;
import io.triadmq.client.admin.DeadLetterQueue;
import io.triadmq.client.admin.DeadLetters;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.consume.PullConsumer;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.PushConsumerBuilder;
import io.triadmq.client.consume.SharedConsumer;
import io.triadmq.client.produce.Producer;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/** The rows of the consumers. Each reads a backlog, and is timed from its start to its last message. */
public final class ConsumeRows {
    public static final int ITEMS = 200;

    /** For consumers that write to the broker for each message. */
    public static final int LEASED_ITEMS = 50;

    public static final Baseline.Floor READ = new Baseline.Floor(
            "plain read", trial -> read(trial, consumerOfBacklog(trial, SendRows::plain), trial.items()));
    private static final Baseline.Floor FORWARD =
            new Baseline.Floor("plain read and `sendAsync`", ConsumeRows::forward);

    /** A filter passes one message in so many. */
    private static final int SELECTIVITY = 10;

    private static final Duration SHORT = Duration.ofMillis(1);

    private static final int BURST_ITEMS = 2_000;

    /** The time allowed for scheduling a burst: a fixed part, and one per timer. */
    private static final Duration BURST_LEAD = Duration.ofSeconds(2);

    private static final Duration BURST_LEAD_PER_ITEM = Duration.ofNanos(75_000);

    private ConsumeRows() {}

    /** @param peers gives the baseline of the row {@code rocketmq/NAME} */
    public static List<Feature> all(Function<String, Baseline> peers) {
        return List.of(
                new Feature("java/consume-concurrent", ITEMS, READ.task(), peers.apply("consume-concurrent")),
                new Feature("java/consume-orderly", ITEMS, trial -> orderly(trial, UnaryOperator.identity()), READ),
                new Feature(
                        "java/consume-keys-in-parallel",
                        ITEMS,
                        trial -> orderly(trial, PushConsumerBuilder::keysInParallel),
                        READ),
                new Feature("java/consume-broadcast", ITEMS, ConsumeRows::broadcast, READ),
                new Feature("java/consume-pull", ITEMS, ConsumeRows::pull, READ),
                new Feature(
                        "java/consume-shared", LEASED_ITEMS, trial -> shared(trial, false), peers.apply("consume-pop")),
                new Feature("java/consume-shared-per-key", LEASED_ITEMS, trial -> shared(trial, true), FORWARD),
                new Feature("java/filter-tags", ITEMS, trial -> filter(trial, Filter.tags("t0")), READ),
                new Feature("java/filter-sql", ITEMS, trial -> filter(trial, Filter.sql("part = 0")), READ),
                new Feature("java/lane", ITEMS, ConsumeRows::lane, READ),
                new Feature("java/skip-expired", ITEMS, ConsumeRows::expired, READ),
                new Feature("java/delayed-delivery", LEASED_ITEMS, ConsumeRows::delayed, FORWARD),
                new Feature("java/due-burst", BURST_ITEMS, ConsumeRows::dueBurst, SendRows.ASYNC),
                new Feature("java/retry", LEASED_ITEMS, ConsumeRows::retry, FORWARD),
                new Feature("java/dead-letter", LEASED_ITEMS, ConsumeRows::deadLetter, FORWARD),
                new Feature("java/commit", 1, ConsumeRows::commit, SendRows.IN_TURN));
    }

    static PushConsumerBuilder push(Trial trial, String topic, String group) {
        return builder(trial, group).subscribe(topic, "*");
    }

    private static PushConsumerBuilder builder(Trial trial, String group) {
        return PushConsumer.builder(group).nameServers(trial.nameServers()).startPosition(StartPosition.first());
    }

    private static String backlog(Trial trial, SendRows.Shape shape) throws Exception {
        String topic = trial.newTopic();
        Plain.fill(trial, trial.items(), item -> shape.of(new Message(topic, trial.body()), item));
        return topic;
    }

    private static ConcurrentListener counting(Deliveries deliveries) {
        return messages -> {
            messages.forEach(message -> deliveries.add(message.msgId()));
            return ConcurrentListener.Result.SUCCESS;
        };
    }

    private static void read(Trial trial, PushConsumerBuilder builder, int expected) throws Exception {
        Deliveries deliveries = new Deliveries(expected);
        deliveries.time(trial, () -> builder.startConcurrent(counting(deliveries)));
    }

    private static PushConsumerBuilder consumerOfBacklog(Trial trial, SendRows.Shape shape) throws Exception {
        String topic = backlog(trial, shape);
        return push(trial, topic, trial.newGroup(topic));
    }

    private static void broadcast(Trial trial) throws Exception {
        read(
                trial,
                consumerOfBacklog(trial, SendRows::plain)
                        .broadcasting(trial.newDirectory().resolve("offsets")),
                trial.items());
    }

    private static void orderly(Trial trial, UnaryOperator<PushConsumerBuilder> settings) throws Exception {
        PushConsumerBuilder builder = settings.apply(consumerOfBacklog(trial, SendRows::keyed));
        Deliveries deliveries = new Deliveries(trial.items());
        deliveries.time(
                trial,
                () -> builder.startOrderly(messages -> {
                    messages.forEach(message -> deliveries.add(message.msgId()));
                    return OrderlyListener.Result.SUCCESS;
                }));
    }

    private static void pull(Trial trial) throws Exception {
        String topic = backlog(trial, SendRows::plain);
        String group = trial.newGroup(topic);
        Deliveries deliveries = new Deliveries(trial.items());
        trial.time(() -> {
            PullConsumer consumer = trial.closeAtEnd(PullConsumer.builder(group)
                    .nameServers(trial.nameServers())
                    .subscribe(topic, "*")
                    .build());
            while (!deliveries.isComplete() && !Thread.currentThread().isInterrupted()) {
                consumer.poll(Duration.ofSeconds(1)).forEach(message -> deliveries.add(message.msgId()));
            }
        });
        deliveries.check(trial);
    }

    private static void shared(Trial trial, boolean orderPerKey) throws Exception {
        String topic = backlog(trial, SendRows::keyed);
        String group = trial.newGroup(topic);
        Plain.admin(trial).consumerGroups().put(GroupSpec.of(group).withOrderPerKey(orderPerKey));
        Deliveries deliveries = new Deliveries(trial.items());
        deliveries.time(
                trial,
                () -> SharedConsumer.builder(group)
                        .nameServers(trial.nameServers())
                        .subscribe(topic, "*")
                        .start(message -> {
                            deliveries.add(message.msgId());
                            return SharedListener.Result.SUCCESS;
                        }));
    }

    private static void filter(Trial trial, Filter filter) throws Exception {
        String topic = backlog(
                trial,
                (message, item) -> message.withTag("t" + item % SELECTIVITY)
                        .putUserProperty("part", Integer.toString(item % SELECTIVITY)));
        read(trial, builder(trial, trial.newGroup(topic)).subscribe(topic, filter), trial.items() / SELECTIVITY);
    }

    private static void lane(Trial trial) throws Exception {
        String topic = trial.newTopic();
        String parent = trial.newGroup(topic);
        String lane = trial.newName();
        ConsumerGroups groups = Plain.admin(trial).consumerGroups();
        groups.put(GroupSpec.of(lane).asLaneOf(parent, "test"));
        trial.closeAtEnd(() -> groups.delete(lane, true)); // later rows run on a cluster without lanes
        Plain.fill(trial, trial.items(), item -> {
            Message message = new Message(topic, trial.body());
            return item % SELECTIVITY == 0 ? message.withLane("test") : message;
        });
        read(trial, push(trial, topic, lane).lane("test"), trial.items() / SELECTIVITY);
    }

    /** The last tenth of the backlog has not expired. */
    private static void expired(Trial trial) throws Exception {
        int live = trial.items() / SELECTIVITY;
        Duration timeToLive = Duration.ofSeconds(1);
        PushConsumerBuilder builder = consumerOfBacklog(
                trial, (message, item) -> item < trial.items() - live ? message.withTimeToLive(timeToLive) : message);
        Thread.sleep(timeToLive.plusMillis(200));
        read(trial, builder, live);
    }

    /** Timed from the first send to the last delivery, with the shortest delay. */
    private static void delayed(Trial trial) throws Exception {
        String topic = trial.newTopic();
        PushConsumerBuilder builder = push(trial, topic, trial.newGroup(topic));
        Deliveries deliveries = new Deliveries(trial.items());
        deliveries.time(trial, () -> {
            Plain.fill(trial, trial.items(), _ -> new Message(topic, trial.body()).withDelay(SHORT));
            return builder.startConcurrent(counting(deliveries));
        });
    }

    /** All items are timers of one topic with one due time. Reports how late another topic's timer arrives, which is due just after them. */
    private static void dueBurst(Trial trial) throws Exception {
        String burst = trial.newTopic();
        String other = trial.newTopic();
        CompletableFuture<Instant> arrival = new CompletableFuture<>();
        trial.closeAtEnd(push(trial, other, trial.newGroup(other)).startConcurrent(_ -> {
            arrival.complete(Instant.now());
            return ConcurrentListener.Result.SUCCESS;
        }));
        Instant burstDue = Instant.now().plus(BURST_LEAD).plus(BURST_LEAD_PER_ITEM.multipliedBy(trial.items()));
        Instant otherDue = burstDue.plus(SHORT);
        Plain.fill(trial, 1, _ -> new Message(other, trial.body()).withDeliverAt(otherDue));
        Plain.fill(trial, trial.items(), _ -> new Message(burst, trial.body()).withDeliverAt(burstDue));
        if (Instant.now().isAfter(burstDue)) {
            throw new IllegalStateException("the burst was due before all its timers were scheduled");
        }
        trial.report(Duration.between(otherDue, arrival.get()));
        trial.expect("fired timers", trial.items(), Plain.settled(trial, burst));
    }

    /** Each message fails once, and asks for the shortest delay. */
    private static void retry(Trial trial) throws Exception {
        PushConsumerBuilder builder = consumerOfBacklog(trial, SendRows::plain);
        Deliveries deliveries = new Deliveries(trial.items());
        deliveries.time(
                trial,
                () -> builder.startConcurrent(messages -> ConcurrentListener.Result.each(messages, message -> {
                    if (message.reconsumeTimes() == 0) {
                        return ConcurrentListener.Result.retryLater(SHORT);
                    }
                    deliveries.add(message.msgId());
                    return ConcurrentListener.Result.SUCCESS;
                })));
    }

    private static void deadLetter(Trial trial) throws Exception {
        String topic = backlog(trial, SendRows::plain);
        String group = trial.newGroup(topic);
        DeadLetters deadLetters = Plain.admin(trial).deadLetters();
        LongSupplier count = () -> deadLetters.queues(group).stream()
                .mapToLong(DeadLetterQueue::endOffset)
                .sum();
        trial.time(() -> {
            trial.closeAtEnd(push(trial, topic, group).startConcurrent(_ -> ConcurrentListener.Result.DEAD_LETTER));
            trial.awaitItems(count::getAsLong);
        });
        trial.expect("dead letters", trial.items(), count.getAsLong());
    }

    private static void forward(Trial trial) throws Exception {
        PushConsumerBuilder builder = consumerOfBacklog(trial, SendRows::plain);
        String next = trial.newTopic();
        Producer producer = Plain.producer(trial);
        Deliveries stored = new Deliveries(trial.items());
        stored.time(
                trial,
                () -> builder.startConcurrent(messages -> {
                    for (ReceivedMessage message : messages) {
                        var _ = producer.sendAsync(new Message(next, message.body()))
                                .thenRun(() -> stored.add(message.msgId()));
                    }
                    return ConcurrentListener.Result.SUCCESS;
                }));
    }

    /** An item is one commit of all queues. */
    private static void commit(Trial trial) throws Exception {
        String topic = trial.newTopic();
        Plain.fill(trial, 2 * Trial.QUEUES * trial.items(), _ -> new Message(topic, trial.body()));
        PullConsumer consumer = trial.closeAtEnd(PullConsumer.builder(trial.newGroup(topic))
                .nameServers(trial.nameServers())
                .build());
        List<MessageQueue> queues = consumer.queues(topic);
        consumer.assign(queues);
        trial.time(() -> Patterns.inTurn(trial.items(), item -> {
            Map<MessageQueue, Long> offsets = new HashMap<>();
            queues.forEach(queue -> offsets.put(queue, item + 1L));
            consumer.commit(offsets);
        }));
        for (MessageQueue queue : queues) {
            trial.expect(
                    "as the committed offset",
                    trial.items(),
                    consumer.committed(queue).orElse(-1));
        }
    }
}
