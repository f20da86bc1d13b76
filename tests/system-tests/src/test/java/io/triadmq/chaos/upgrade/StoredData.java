package io.triadmq.chaos.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.SendResult;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.QueueContent;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.TransactionProducer;
import io.triadmq.protocol.body.UserInfo;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** What the released version stores before the upgrade, and the checks that it is still there. A body is a number. */
final class StoredData implements AutoCloseable {
    static final String LOAD = "Load";

    private static final String ORDERS = "Orders";
    private static final String REMINDERS = "Reminders";
    private static final String PAYMENTS = "Payments";
    private static final int QUEUES = 4;
    private static final int MESSAGES = 2_000;
    private static final int SHORT_TIMERS = 100;
    private static final int LONG_TIMERS = 20;
    private static final int TRANSACTIONS = 20;
    private static final List<String> USERS = List.of("alice", "bob", "carol");

    private final Admin admin;
    private final Producer producer;
    private final TransactionProducer payer;
    private final Map<MessageQueue, Long> offsets = new HashMap<>();
    private final List<SendResult> dueTomorrow = new ArrayList<>();
    private final Set<String> users = new HashSet<>(USERS);

    private final OpenTransfers transfers;
    private final DeletedData trash;

    private volatile boolean deciding;

    StoredData(Admin admin, Producer producer, MixedGroup group) throws SQLException {
        this.transfers = new OpenTransfers(admin, producer, group);
        this.trash = new DeletedData(admin, ORDERS);
        this.admin = admin;
        this.producer = producer;
        var builder = TransactionProducer.builder("payers")
                .nameServers(group.nameServer())
                .sendTimeout(MixedGroup.TIMEOUT)
                .check((message, id) -> !deciding
                        ? Resolution.UNKNOWN
                        : number(message.body()) % 2 == 0 ? Resolution.COMMIT : Resolution.ROLLBACK);
        group.access().ifPresent(user -> builder.credentials(user.credentials()).tls(user.tls()));
        this.payer = builder.build();
    }

    void fill() throws Exception {
        for (String topic : List.of(LOAD, ORDERS, REMINDERS, PAYMENTS)) {
            admin.putTopic(TopicSpec.of(topic, QUEUES));
        }
        List<CompletableFuture<SendResult>> sends = new ArrayList<>();
        for (int i = 0; i < MESSAGES; i++) {
            sends.add(producer.sendAsync(message(ORDERS, i).withKeys(List.of("order-" + i))));
        }
        // These fire while the nodes are being replaced.
        for (int i = 0; i < SHORT_TIMERS; i++) {
            sends.add(producer.sendAsync(message(REMINDERS, i).withDelay(Duration.ofMillis(5_000 + 300L * i))));
        }
        sends.forEach(CompletableFuture::join);
        for (int i = 0; i < LONG_TIMERS; i++) {
            dueTomorrow.add(producer.send(message(REMINDERS, -1).withDelay(Duration.ofDays(1))));
        }
        for (int i = 0; i < TRANSACTIONS; i++) {
            payer.send(message(PAYMENTS, i), (message, id) -> Resolution.UNKNOWN);
        }
        admin.content(ORDERS).forEach(queue -> offsets.put(queue.queue(), queue.endOffset() / 2));
        admin.setOffsets("billing", offsets);
        users.addAll(storedUsers());
        USERS.forEach(name -> admin.users().create(new UserInfo(name, "secret-of-" + name, null, null)));
        trash.fill(producer);
        transfers.fill();
        OpenTransfers.changeLayout(admin, LOAD);
    }

    /** Asks the current leader. */
    void assertPresent() {
        if (deciding) {
            trash.assertUndeleted();
        } else {
            trash.assertInTrash();
        }
        transfers.assertPending();
        assertEquals(range(MESSAGES, 1), sorted(ORDERS));
        assertEquals(
                List.of(7),
                admin.messages().byKey(ORDERS, "order-7", 0, Long.MAX_VALUE, 10).stream()
                        .map(message -> number(message.body()))
                        .toList());
        Map<MessageQueue, Long> saved = new HashMap<>();
        admin.progress("billing", ORDERS).forEach(queue -> saved.put(queue.queue(), queue.savedOffset()));
        assertEquals(offsets, saved);
        assertEquals(users, Set.copyOf(storedUsers()));
    }

    private List<String> storedUsers() {
        return admin.users().all().get(MixedGroup.NAME).stream()
                .map(UserInfo::username)
                .toList();
    }

    /** Undeletes, resolves the open transactions and recalls the waiting timers, which works only if the brokers still have them. */
    void finishOpenWork(MixedGroup group) throws Exception {
        assertEquals(0, count(PAYMENTS), "no open transaction is visible");
        trash.undelete();
        deciding = true;
        group.await("the commits", () -> count(PAYMENTS) >= TRANSACTIONS / 2);
        group.await("the timers", () -> count(REMINDERS) >= SHORT_TIMERS);
        dueTomorrow.forEach(timer -> assertTrue(producer.recall(timer), "recall of " + timer));
        transfers.resolveAndConsume();
    }

    /** After {@link #finishOpenWork}: each message once, and the load in order per key. */
    void assertComplete(int loadMessages) {
        assertPresent();
        assertEquals(range(TRANSACTIONS, 2), sorted(PAYMENTS));
        assertEquals(range(SHORT_TIMERS, 1), sorted(REMINDERS));
        List<Integer> load = read(LOAD);
        assertEquals(range(loadMessages, 1), load.stream().sorted().toList());
        Map<Integer, Integer> lastOfKey = new HashMap<>();
        for (int number : load) {
            Integer before = lastOfKey.put(number % SteadyLoad.KEYS, number);
            assertTrue(before == null || before < number, number + " stands behind " + before);
        }
    }

    String counts() {
        return "%d messages, %d offsets, %d fired and %d waiting timers, %d committed of %d open transactions, %d users"
                .formatted(
                        count(ORDERS),
                        offsets.size(),
                        count(REMINDERS),
                        dueTomorrow.size(),
                        count(PAYMENTS),
                        TRANSACTIONS,
                        users.size());
    }

    private long count(String topic) {
        return admin.content(topic).stream().mapToLong(QueueContent::endOffset).sum();
    }

    private List<Integer> sorted(String topic) {
        return read(topic).stream().sorted().toList();
    }

    private List<Integer> read(String topic) {
        List<Integer> numbers = new ArrayList<>();
        for (QueueContent queue : admin.content(topic)) {
            admin.messages().browse(queue.queue(), 0, queue.endOffset(), found -> numbers.add(number(found.body())));
        }
        return numbers;
    }

    private static List<Integer> range(int end, int step) {
        return IntStream.iterate(0, i -> i < end, i -> i + step).boxed().toList();
    }

    private static Message message(String topic, int number) {
        return new Message(topic, Integer.toString(number).getBytes(UTF_8));
    }

    private static int number(byte[] body) {
        return Integer.parseInt(new String(body, UTF_8));
    }

    @Override
    public void close() throws SQLException {
        payer.close();
        transfers.close();
    }
}
