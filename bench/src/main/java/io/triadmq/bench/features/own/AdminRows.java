package io.triadmq.bench.features.own;

import io.triadmq.bench.features.Baseline;
import io.triadmq.bench.features.Deliveries;
import io.triadmq.bench.features.Feature;
import io.triadmq.bench.features.Patterns;
import io.triadmq.bench.features.Trial;
import io.triadmq.client.Message;
import io.triadmq.client.SendResult;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.ConsumerGroups;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.admin.QueueProgress;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.produce.Producer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** The rows of {@link Admin}: lookups of messages, and changes. */
public final class AdminRows {
    private static final int LOOKUPS = 20;
    private static final int MAX_FOUND = 32;

    /** The floor of a lookup reads one plain message by its offset. */
    private static final Baseline.Floor READ_ONE =
            new Baseline.Floor("plain read by offset", trial -> lookUp(trial, AdminRows::byOffset));

    @FunctionalInterface
    private interface Lookup {
        boolean finds(Admin admin, SendResult sent, String key);
    }

    private AdminRows() {}

    public static List<Feature> all() {
        return List.of(
                lookup(
                        "java/find-by-id",
                        (admin, sent, _) -> admin.messages()
                                .byId(sent.msgId(), sent.messageQueue().topic())
                                .isPresent()),
                lookup("java/find-by-key", AdminRows::byKey),
                lookup(
                        "java/find-by-time",
                        (admin, sent, _) -> admin.messages().firstOffsetAt(sent.messageQueue(), 1) == 0),
                new Feature(
                        "java/find-while-sending",
                        2,
                        trial -> whileSending(trial, AdminRows::byKey),
                        new Baseline.Floor(
                                "plain read by offset while sending",
                                trial -> whileSending(trial, AdminRows::byOffset))),
                new Feature("java/browse", ConsumeRows.ITEMS, AdminRows::browse, ConsumeRows.READ),
                new Feature("java/create-topic", 1, AdminRows::createTopics, SendRows.IN_TURN),
                new Feature("java/create-group", 1, AdminRows::createGroups, SendRows.IN_TURN),
                new Feature("java/reset-group", 1, AdminRows::reset, SendRows.IN_TURN));
    }

    private static boolean byOffset(Admin admin, SendResult sent, String key) {
        return admin.messages().at(sent.messageQueue(), sent.queueOffset()).isPresent();
    }

    private static boolean byKey(Admin admin, SendResult sent, String key) {
        return admin.messages()
                        .byKey(sent.messageQueue().topic(), key, 0, Long.MAX_VALUE, MAX_FOUND)
                        .size()
                == 1;
    }

    /** One more thread sends meanwhile. A broker that is writing limits the rate of searches. */
    private static void whileSending(Trial trial, Lookup lookup) throws Exception {
        String topic = trial.newTopic();
        Producer producer = Plain.producer(trial);
        AtomicBoolean done = new AtomicBoolean();
        FutureTask<Boolean> sends = new FutureTask<>(() -> {
            while (!done.get()) {
                producer.send(new Message(topic, trial.body()));
            }
            return true;
        });
        Thread.ofPlatform().daemon().start(sends);
        try {
            lookUp(trial, lookup);
        } finally {
            done.set(true);
        }
        sends.get();
    }

    private static Feature lookup(String name, Lookup lookup) {
        return new Feature(name, LOOKUPS, trial -> lookUp(trial, lookup), READ_ONE);
    }

    private static void lookUp(Trial trial, Lookup lookup) throws Exception {
        String topic = trial.newTopic();
        Producer producer = Plain.producer(trial);
        List<CompletableFuture<SendResult>> sent = IntStream.range(0, trial.items())
                .mapToObj(
                        item -> producer.sendAsync(new Message(topic, trial.body()).withKeys(List.of("order-" + item))))
                .toList();
        Patterns.inLoop(trial.items(), sent::get);
        Admin admin = Plain.admin(trial);
        AtomicInteger found = new AtomicInteger();
        trial.time(() -> Patterns.inThreads(
                trial.items(),
                item -> found.addAndGet(lookup.finds(admin, sent.get(item).get(), "order-" + item) ? 1 : 0)));
        trial.expect("messages", trial.items(), found.get());
    }

    private static void browse(Trial trial) throws Exception {
        String topic = Plain.filledTopic(trial);
        Admin admin = Plain.admin(trial);
        Deliveries deliveries = new Deliveries(trial.items());
        trial.time(() -> admin.messages().browse(topic, 0, message -> {
            deliveries.add(message.msgId());
            return true;
        }));
        deliveries.check(trial);
    }

    private static void createTopics(Trial trial) throws Exception {
        String prefix = trial.newName() + "_";
        Admin admin = Plain.admin(trial);
        trial.time(() ->
                Patterns.inTurn(trial.items(), item -> admin.putTopic(TopicSpec.of(prefix + item, Trial.QUEUES))));
        long created = admin.topicSettings(admin.groups().getFirst().brokerName()).keySet().stream()
                .filter(name -> name.startsWith(prefix))
                .count();
        trial.expect("topics", trial.items(), created);
    }

    private static void createGroups(Trial trial) throws Exception {
        String prefix = trial.newName() + "_";
        ConsumerGroups groups = Plain.admin(trial).consumerGroups();
        trial.time(() -> Patterns.inTurn(trial.items(), item -> groups.put(GroupSpec.of(prefix + item))));
        trial.expect(
                "consumer groups",
                trial.items(),
                groups.names().stream().filter(name -> name.startsWith(prefix)).count());
    }

    /** An item is one reset of all queues, to the end and to the start in turn. */
    private static void reset(Trial trial) throws Exception {
        String topic = trial.newTopic();
        Plain.fill(trial, ConsumeRows.ITEMS, _ -> new Message(topic, trial.body()));
        String group = trial.newGroup(topic);
        ConsumerGroups groups = Plain.admin(trial).consumerGroups();
        trial.time(() -> Patterns.inTurn(
                trial.items(),
                item -> groups.reset(group, topic, (trial.items() - item) % 2 == 1 ? Long.MAX_VALUE : 1)));
        trial.expect(
                "skipped messages",
                ConsumeRows.ITEMS,
                groups.progress(group, topic).stream()
                        .mapToLong(QueueProgress::savedOffset)
                        .sum());
    }
}
