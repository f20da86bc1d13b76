package io.triadmq.chaos.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.SendResult;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupMembers;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.consume.PullConsumer;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.TransactionProducer;
import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.body.Quota;
import io.triadmq.protocol.body.UserInfo;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Fills a cluster for a sample. It notes the facts from its own requests and their acknowledgements, and never from a read. */
final class SampleWriter implements AutoCloseable {
    private static final int ORDERS = 24;
    private static final int KEYS = 6;

    final Facts facts = new Facts();

    /** A broker accepts at most 366 days. */
    private final Instant nextYear = Instant.now().plus(Duration.ofDays(365)).truncatedTo(ChronoUnit.SECONDS);

    private final MixedGroup group;
    private final Admin admin;
    private final Producer producer;
    private final List<String> brokerGroups;

    SampleWriter(MixedGroup group, Admin admin) {
        this.group = group;
        this.admin = admin;
        this.producer = group.producer();
        this.brokerGroups =
                admin.groups().stream().map(GroupMembers::brokerName).sorted().toList();
    }

    /** The bodies fill several segments, and the client compresses every eighth. */
    void writeMessagesAndOffsets() {
        createTopic("Empty", 1);
        createTopic("Orders", 2);
        createConsumerGroup("billing", 5);
        for (int i = 0; i < ORDERS; i++) {
            String body = ("order-" + i + "-ä").repeat(i % 8 == 0 ? 1_000 : i % 2 == 0 ? 1 : 340);
            for (String brokerGroup : brokerGroups) {
                Message order = message("Orders", body)
                        .withTag(i % 3 == 0 ? "paid" : "new")
                        .withKeys(List.of("order-" + i + "-" + brokerGroup))
                        .putUserProperty("color", "color-" + i);
                note("message", order, producer.send(order, new MessageQueue("Orders", brokerGroup, i % 2)));
            }
        }
        for (String brokerGroup : brokerGroups) {
            for (int number = 0; number < 2; number++) {
                MessageQueue queue = new MessageQueue("Orders", brokerGroup, number);
                admin.setOffsets("billing", Map.of(queue, 3L + number));
                facts.add("offset", "billing", queue, 3 + number);
            }
        }
    }

    /** One message, which a listener finishes, a listener gives up, and a pull consumer commits. */
    void writeConsumption() throws Exception {
        MessageQueue queue = createSingleQueue("Mails");
        Message mail = message("Mails", "mail").withKeys(List.of("mail-1"));
        note("message", mail, producer.send(mail, queue));
        listen("reader", queue, ConcurrentListener.Result.SUCCESS);
        listen("quitter", queue, ConcurrentListener.Result.DEAD_LETTER);
        facts.add("dead-letter", "quitter", "mail");
        createConsumerGroup("puller", 3);
        try (PullConsumer consumer = PullConsumer.builder("puller")
                .nameServers(group.nameServer())
                .startPosition(StartPosition.first())
                .build()) {
            consumer.assign(List.of(queue));
            group.await("the mail", () -> !consumer.poll(Duration.ofSeconds(1)).isEmpty());
            consumer.commit();
        }
        facts.add("offset", "puller", queue, 1);
    }

    private void listen(String name, MessageQueue queue, ConcurrentListener.Result result) throws Exception {
        createConsumerGroup(name, 3);
        try (PushConsumer _ = PushConsumer.builder(name)
                .nameServers(group.nameServer())
                .subscribe(queue.topic(), "*")
                .startPosition(StartPosition.first())
                .startConcurrent(_ -> result)) {
            group.await(
                    name + " to save its offset",
                    () -> admin.progress(name, queue.topic()).stream().anyMatch(saved -> saved.savedOffset() == 1));
        }
        facts.add("offset", name, queue, 1);
    }

    /** The brokers must stop before {@code soon}. A later start then delivers those delayed messages in the order of their times. */
    void writeTimers(Instant soon) {
        MessageQueue queue = createSingleQueue("Reminders");
        MessageQueue waiting = createSingleQueue("Deadlines");
        for (int i = 0; i < 3; i++) {
            Message due = message("Reminders", "due-" + i).withDeliverAt(soon.plusSeconds(i));
            facts.addSent("message", queue, i, producer.send(due, queue).msgId(), due);
            Instant later = nextYear.plusSeconds(i);
            producer.send(message("Deadlines", "waiting-" + i).withDeliverAt(later), waiting);
            facts.add("timer", waiting, later, null, "waiting-" + i);
        }
    }

    void writeNamedTimer() {
        MessageQueue queue = createSingleQueue("Renewals");
        for (String body : List.of("replaced", "replacement")) {
            producer.send(message("Renewals", body).withName("invoice-1").withDeliverAt(nextYear));
        }
        facts.add("timer", queue, nextYear, "invoice-1", "replacement");
    }

    /** A later check commits the bodies that start with "commit". */
    void writeOpenTransactions() {
        createTopic("Payments", 1);
        try (TransactionProducer payer = TransactionProducer.builder("payers")
                .nameServers(group.nameServer())
                .sendTimeout(MixedGroup.TIMEOUT)
                .check((_, _) -> Resolution.UNKNOWN)
                .build()) {
            for (String body : List.of("commit-0", "rollback-1", "commit-2", "rollback-3")) {
                payer.send(message("Payments", body), (_, id) -> {
                    facts.add("transaction", "Payments", id);
                    return Resolution.UNKNOWN;
                });
                if (body.startsWith("commit")) {
                    facts.add("commit", body);
                }
            }
        }
    }

    void writeUsersAndRights() {
        createUser("admin", UserInfo.SUPER);
        createUser("alice", UserInfo.NORMAL);
        createUser("bob", UserInfo.NORMAL);
        allow("alice", "Topic:Orders", "Pub");
        allow("bob", "Group:billing", "Sub");
    }

    private void createUser(String name, String type) {
        admin.users().create(new UserInfo(name, Sample.password(name), type, null));
        brokerGroups.forEach(brokerGroup -> facts.add("user", brokerGroup, name, type));
    }

    private void allow(String user, String resource, String action) {
        AclInfo.Entry entry = new AclInfo.Entry(resource, List.of(action), List.of(), "Allow");
        admin.users().putRules(new AclInfo("User:" + user, List.of(new AclInfo.Policy(null, List.of(entry)))));
        brokerGroups.forEach(brokerGroup -> facts.add("right", brokerGroup, "User:" + user, resource, action, "Allow"));
    }

    void writeQuota() {
        admin.quotas().put(new Quota(Quota.USER, "bob", 500L, null, null, null));
        brokerGroups.forEach(brokerGroup -> facts.add("quota", brokerGroup, Quota.USER, "bob", 500));
    }

    /** Each key has a message before and after the change. No consumer reads them, so the barriers stay. */
    void writeChangedLayout() {
        admin.putTopic(TopicSpec.of("Transfers", 2));
        admin.awaitRoute("Transfers", brokerGroups);
        sendToEachKey("Transfers", "first");
        Map<String, Integer> layout = new TreeMap<>();
        brokerGroups.forEach(brokerGroup -> layout.put(brokerGroup, 3));
        admin.layouts().change("Transfers", layout, Duration.ZERO);
        sendToEachKey("Transfers", "second");
        layout.forEach((brokerGroup, queues) -> facts.add("topic", "Transfers", brokerGroup, queues));
        facts.add("layout", "Transfers");
    }

    void sendToEachKey(String topic, String body) {
        for (int i = 0; i < KEYS; i++) {
            Message keyed = message(topic, body).withShardingKey("account-" + i);
            note("message", keyed, producer.send(keyed));
        }
    }

    void writeTrash() {
        admin.putTopic(TopicSpec.of("Invoices", 1));
        admin.awaitRoute("Invoices", brokerGroups);
        for (int i = 0; i < 3; i++) {
            Message invoice = message("Invoices", "invoice-" + i);
            note("deleted-message", invoice, producer.send(invoice));
        }
        admin.deleteTopic("Invoices");
        facts.add("trash", "TOPIC", "Invoices");

        MessageQueue queue = new MessageQueue("Orders", MixedGroup.NAME, 0);
        admin.consumerGroups().put(GroupSpec.of("accounting"));
        admin.setOffsets("accounting", Map.of(queue, 7L));
        admin.consumerGroups().delete("accounting", true);
        facts.add("deleted-offset", "accounting", queue, 7);
        facts.add("trash", "GROUP", "accounting");
    }

    void createTopic(String topic, int queues) {
        admin.putTopic(TopicSpec.of(topic, queues));
        admin.awaitRoute(topic, brokerGroups);
        brokerGroups.forEach(brokerGroup -> facts.add("topic", topic, brokerGroup, queues));
    }

    MessageQueue createSingleQueue(String topic) {
        admin.putTopic(TopicSpec.of(topic, 1), List.of(MixedGroup.NAME));
        admin.awaitRoute(topic, List.of(MixedGroup.NAME));
        facts.add("topic", topic, MixedGroup.NAME, 1);
        return new MessageQueue(topic, MixedGroup.NAME, 0);
    }

    private void createConsumerGroup(String name, int retries) {
        admin.consumerGroups().put(GroupSpec.of(name).withRetries(retries));
        brokerGroups.forEach(brokerGroup -> facts.add("group", name, brokerGroup, retries));
    }

    private void note(String kind, Message message, SendResult sent) {
        facts.addSent(kind, sent.messageQueue(), sent.queueOffset(), sent.msgId(), message);
    }

    private static Message message(String topic, String body) {
        return new Message(topic, body.getBytes(UTF_8));
    }

    @Override
    public void close() {
        producer.close();
    }
}
