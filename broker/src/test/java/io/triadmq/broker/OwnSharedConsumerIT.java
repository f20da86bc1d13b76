package io.triadmq.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.TestNameServer;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.client.Filter;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SharedListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.consume.SharedConsumer;
import io.triadmq.client.consume.SharedConsumerBuilder;
import io.triadmq.client.produce.Producer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Tests TriadMQ's shared (POP) consumer against 2 real broker groups. */
@Tag("system")
final class OwnSharedConsumerIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int QUEUES_OF_EACH_GROUP = 2;

    private static TestNameServer nameServer;
    private static String address;
    private static final List<TestGroup> BROKERS = new ArrayList<>();

    private final ConcurrentLinkedQueue<String> received = new ConcurrentLinkedQueue<>();
    private String topic;

    @BeforeAll
    static void startBrokers(@TempDir Path root) throws Exception {
        nameServer = new TestNameServer();
        address = nameServer.address();
        for (String name : List.of("a", "b")) {
            BROKERS.add(TestGroup.found(root.resolve(name), 1, Map.of("namesrvAddr", address)));
        }
        for (TestGroup group : BROKERS) {
            group.settled();
        }
        try (Admin admin = new Admin(address, TIMEOUT)) {
            Waits.until(
                    "one catalog",
                    () -> admin.catalog().status().values().stream()
                                    .flatMap(Optional::stream)
                                    .filter(copy -> copy.members().size() == BROKERS.size())
                                    .count()
                            == BROKERS.size());
        }
    }

    @AfterAll
    static void stopBrokers() {
        BROKERS.forEach(TestGroup::close);
        BROKERS.clear();
        nameServer.close();
    }

    @BeforeEach
    void createTopic(TestInfo test) throws Exception {
        topic = test.getTestMethod().orElseThrow().getName();
        try (Admin admin = new Admin(address, TIMEOUT)) {
            Waits.until("the topic on both groups", () -> {
                admin.putTopic(TopicSpec.of(topic, QUEUES_OF_EACH_GROUP));
                return admin.topic(topic)
                        .map(layout -> layout.writeQueues().size() == 2 * QUEUES_OF_EACH_GROUP)
                        .orElse(false);
            });
        }
    }

    private SharedConsumerBuilder builder() {
        return SharedConsumer.builder("group-of-" + topic)
                .nameServers(address)
                .startPosition(StartPosition.first())
                .subscribe(topic, "*");
    }

    private SharedListener.Result take(ReceivedMessage message) {
        received.add(text(message));
        return SharedListener.Result.SUCCESS;
    }

    private static String text(ReceivedMessage message) {
        return new String(message.body(), StandardCharsets.UTF_8);
    }

    /** Sends round-robin to the queues of both broker groups. */
    private void send(String prefix, int count) {
        try (Producer producer = Producer.builder("shop")
                .nameServers(address)
                .sendTimeout(Duration.ofSeconds(60))
                .build()) {
            List<MessageQueue> queues = producer.queues(topic);
            for (int i = 0; i < count; i++) {
                Message message = new Message(topic, (prefix + i).getBytes(StandardCharsets.UTF_8))
                        .putUserProperty("number", Integer.toString(i));
                producer.send(message, queues.get(i % queues.size()), TIMEOUT);
            }
        }
    }

    private static TreeSet<String> names(String prefix, int from, int to) {
        return new TreeSet<>(IntStream.range(from, to).mapToObj(i -> prefix + i).toList());
    }

    private void assertEachOnce(TreeSet<String> expected) {
        assertEquals(expected, new TreeSet<>(received));
        assertEquals(expected.size(), received.size(), "some came twice");
    }

    @Test
    void orderPerKey_keepsEachKeyInOrder_andAFailingKeyBlocksOnlyItself() throws Exception {
        try (Admin admin = new Admin(address, TIMEOUT);
                Producer producer = Producer.builder("shop")
                        .nameServers(address)
                        .sendTimeout(TIMEOUT)
                        .build()) {
            admin.consumerGroups().put(new GroupSpec("group-of-" + topic, true, true, 100_000).withOrderPerKey(true));
            MessageQueue queue = producer.queues(topic).get(0);
            for (int i = 0; i < 50; i++) {
                byte[] body = (i % 5 + "-" + i / 5).getBytes(StandardCharsets.UTF_8);
                producer.send(new Message(topic, body).withShardingKey("k" + i % 5), queue, TIMEOUT);
            }
        }
        SharedListener listener = message -> text(message).equals("0-0") && received.size() < 40
                ? SharedListener.Result.later(Duration.ofMillis(20))
                : take(message);
        try (SharedConsumer one = builder().start(listener);
                SharedConsumer other = builder().start(listener)) {
            Waits.until("all messages", () -> received.size() >= 50);
        }
        for (int key = 0; key < 5; key++) {
            String prefix = key + "-";
            assertEquals(
                    List.copyOf(names(prefix, 0, 10)),
                    received.stream().filter(text -> text.startsWith(prefix)).toList());
        }
    }

    @Test
    void topicWithPriorities_givesOutTheMostUrgentFirst() throws Exception {
        topic += "-urgent";
        try (Admin admin = new Admin(address, TIMEOUT);
                Producer producer = Producer.builder("shop")
                        .nameServers(address)
                        .sendTimeout(Duration.ofSeconds(60))
                        .build()) {
            List<String> oneGroup = List.of(admin.groups().get(0).brokerName());
            admin.putTopic(new TopicSpec(topic, 4, 4, null, null, Map.of("message.type", "PRIORITY")), oneGroup);
            admin.awaitRoute(topic, oneGroup);
            for (int priority : new int[] {0, 2, 9, 1, 0, 3, 2, 1}) {
                byte[] body = Integer.toString(priority).getBytes(StandardCharsets.UTF_8);
                producer.send(new Message(topic, body).withPriority(priority));
            }
        }
        try (SharedConsumer consumer = builder().threads(1).takeBatch(1).start(this::take)) {
            Waits.until("all messages", () -> received.size() >= 8);
        }
        assertEquals(List.of("9", "3", "2", "2", "1", "1", "0", "0"), List.copyOf(received));
    }

    @Test
    void messagesOfAllQueuesAndGroups_comeOnce_andNotAgainToTheNextMember() throws Exception {
        send("m", 100);
        try (SharedConsumer consumer = builder().start(this::take)) {
            Waits.until("all messages", () -> received.size() >= 100);
        }
        try (SharedConsumer consumer = builder().start(this::take)) {
            send("n", 4);
            Waits.until("later messages", () -> received.size() >= 104);
        }
        TreeSet<String> all = names("m", 0, 100);
        all.addAll(names("n", 0, 4));
        assertEachOnce(all);
    }

    @Test
    void newGroup_beginsWithTheNextMessage() throws Exception {
        send("old", 4);
        try (SharedConsumer consumer =
                builder().startPosition(StartPosition.last()).start(this::take)) {
            send("new", 4);
            Waits.until("the new messages", () -> received.size() >= 4);
        }
        assertEachOnce(names("new", 0, 4));
    }

    @Test
    void messageThatIsNotConsumed_comesAgainAfterTheChosenDelay() throws Exception {
        send("m", 2);
        SharedListener second = message -> {
            received.add(text(message) + " attempt " + message.reconsumeTimes());
            return message.reconsumeTimes() == 0
                    ? SharedListener.Result.later(Duration.ofMillis(300))
                    : SharedListener.Result.SUCCESS;
        };
        try (SharedConsumer consumer = builder().start(second)) {
            Waits.until("second attempts", () -> received.size() >= 4);
        }
        assertEachOnce(new TreeSet<>(List.of("m0 attempt 0", "m0 attempt 1", "m1 attempt 0", "m1 attempt 1")));
    }

    @Test
    void messageThatIsGivenUp_isADeadLetter_andComesToNoMember() throws Exception {
        send("m", 2);
        SharedListener picky = message -> {
            take(message);
            return text(message).equals("m0") ? SharedListener.Result.DEAD_LETTER : SharedListener.Result.SUCCESS;
        };
        try (SharedConsumer consumer = builder().start(picky)) {
            Waits.until("both messages", () -> received.size() >= 2);
        }
        List<String> letters = new ArrayList<>();
        try (Admin admin = new Admin(address, TIMEOUT)) {
            Waits.until("the dead letter", () -> {
                admin.deadLetters().browse("group-of-" + topic, letter -> letters.add(text(letter)));
                return !letters.isEmpty();
            });
            assertEquals(List.of("m0"), letters);
            assertTrue(admin.consumerGroups().progress("group-of-" + topic, topic).stream()
                    .allMatch(progress -> progress.lag() == 0));
        }
        assertEachOnce(names("m", 0, 2));
    }

    @Test
    void close_acknowledgesWhatIsProcessed_andLeavesTheRestToOthersAtOnce() throws Exception {
        send("m", 20);
        CountDownLatch closing = new CountDownLatch(1);
        SharedListener slow = message -> {
            received.add(text(message));
            closing.await();
            return SharedListener.Result.SUCCESS;
        };
        SharedConsumer leaving = builder().threads(2).start(slow);
        Waits.until("two messages", () -> received.size() == 2);
        Thread closer = new Thread(leaving::close, "closer");
        closer.start();
        try (SharedConsumer heir = builder().start(this::take)) {
            Waits.until("what waited there", () -> received.size() == 20);
            assertTrue(closer.isAlive(), "it waits for its listener");
            closing.countDown();
            closer.join(TIMEOUT.toMillis());
            send("n", 1);
            Waits.until("one more", () -> received.size() >= 21);
        }
        TreeSet<String> all = names("m", 0, 20);
        all.add("n0");
        assertEachOnce(all);
    }

    @Test
    void listenerThatHangs_losesItsMessageToAnotherMember() throws Exception {
        send("m", 1);
        CountDownLatch end = new CountDownLatch(1);
        SharedListener hanging = message -> {
            received.add("hung");
            end.await();
            return SharedListener.Result.SUCCESS;
        };
        // The only listener thread hangs. The consumer may pop the message again, but cannot process it.
        SharedConsumerBuilder impatient =
                builder().threads(1).invisibleTime(Duration.ofSeconds(1)).consumeTimeout(Duration.ofMillis(100));
        try (SharedConsumer hung = impatient.start(hanging)) {
            Waits.until("the first attempt", () -> received.size() == 1);
            try (SharedConsumer other = builder().start(this::take)) {
                Waits.until("the second attempt", () -> received.size() == 2);
            }
            end.countDown();
        }
        assertEquals(List.of("hung", "m0"), List.copyOf(received));
    }

    @Test
    void filter_choosesMessages() throws Exception {
        send("m", 12);
        try (SharedConsumer consumer =
                builder().subscribe(topic, Filter.sql("number >= 8")).start(this::take)) {
            Waits.until("what it wants", () -> received.size() >= 4);
        }
        assertEachOnce(names("m", 8, 12));
    }
}
