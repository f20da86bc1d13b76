package io.triadmq.client.produce;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.triadmq.client.Message;
import io.triadmq.client.SendException;
import io.triadmq.client.SendRefusedException;
import io.triadmq.client.SendUnknownException;
import io.triadmq.client.Tracing;
import io.triadmq.client.produce.internal.transaction.CheckRunner;
import io.triadmq.client.produce.internal.transaction.RunningTransactions;
import io.triadmq.client.route.Namespace;
import io.triadmq.client.testing.FakeCluster;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.message.MessageRecordBuilder;
import io.triadmq.protocol.message.SysFlag;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the transaction producer reports the results of local transactions and checks to the broker. */
@Timeout(60)
class TransactionProducerTest {
    private static TransactionProducerBuilder builderAt(FakeCluster cluster) {
        return TransactionProducer.builder("p")
                .nameServers(cluster.nameServers())
                .sendTimeout(Duration.ofSeconds(20))
                .check((message, id) -> Resolution.UNKNOWN);
    }

    /** With the default first check, a send that takes 1 s is followed by a request to delay that check. */
    private static TransactionProducer producerAt(FakeCluster cluster) {
        return builderAt(cluster).firstCheckAfter(Duration.ofHours(1)).build();
    }

    @Test
    void transactionThatSaysNothing_isNotResolved() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1);
                TransactionProducer producer = producerAt(cluster)) {
            cluster.createTopic("orders", 1);
            TransactionResult result = producer.send(new Message("orders", new byte[1]), (message, id) -> null);
            assertEquals(Resolution.UNKNOWN, result.local());
            assertEquals(0, cluster.node(0).seen(RequestCode.END_TRANSACTION));
        }
    }

    @Test
    void sendThatFailsInsideTheTransaction_isNotTakenForThatOfTheMessage() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1);
                TransactionProducer producer = producerAt(cluster)) {
            cluster.createTopic("orders", 1);
            SendException inside = new SendUnknownException("another message");
            IllegalStateException failed = assertThrows(
                    IllegalStateException.class,
                    () -> producer.send(new Message("orders", new byte[1]), (message, id) -> {
                        throw inside;
                    }));
            assertSame(inside, failed.getCause());
            assertThrows(IllegalArgumentException.class, () -> producer.send(new Message("orders", new byte[1]), null));
            assertEquals(1, cluster.messages("orders", 0).size());
        }
    }

    /** Brokers treat a send to a retry topic as a consumer's send-back, and would deliver it before the commit. */
    @Test
    void transactionForARetryTopic_isRefusedBeforeItBegins() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1);
                TransactionProducer producer = producerAt(cluster)) {
            Message message = new Message("%RETRY%readers", new byte[1]);
            assertThrows(
                    IllegalArgumentException.class,
                    () -> producer.send(message, (half, id) -> fail("the local transaction ran")));
        }
    }

    /** The fake does not know the request, and a plain send would lose the delay. */
    @Test
    void delayedMessage_isRefusedByABrokerWithoutDelays_beforeTheTransactionRuns() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1);
                TransactionProducer producer = producerAt(cluster)) {
            cluster.createTopic("orders", 1);
            Message message = new Message("orders", new byte[1]).withDelay(Duration.ofMinutes(30));
            SendRefusedException refusal = assertThrows(
                    SendRefusedException.class,
                    () -> producer.send(message, (half, id) -> fail("the local transaction ran")));
            assertEquals(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, refusal.code());
            assertEquals(List.of(), cluster.messages("orders", 0));
        }
    }

    @Test
    void timeOfTheFirstCheck_isToldWithEachMessage() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1);
                TransactionProducer producer = TransactionProducer.builder("p")
                        .nameServers(cluster.nameServers())
                        .sendTimeout(Duration.ofSeconds(20))
                        .firstCheckAfter(Duration.ofMinutes(10))
                        .check((message, id) -> Resolution.UNKNOWN)
                        .build()) {
            cluster.createTopic("orders", 1);
            producer.send(new Message("orders", new byte[1]), (message, id) -> Resolution.COMMIT);
            assertEquals(
                    "600", cluster.messages("orders", 0).get(0).properties().get("CHECK_IMMUNITY_TIME_IN_SECONDS"));
        }
    }

    @Test
    void checkThatKnowsNothing_isNoRollback() {
        Map<String, Resolution> known = Map.of("committed", Resolution.COMMIT, "still running", Resolution.ROLLBACK);
        List<String> resolved = new CopyOnWriteArrayList<>();
        try (CheckRunner<Resolution> checks = new CheckRunner<>(
                Namespace.NONE,
                message -> Resolution.ifKnown(known.getOrDefault(message.msgId(), Resolution.UNKNOWN)),
                "still running"::equals,
                1,
                10,
                (half, resolution) -> resolved.add(half.transactionId() + " " + resolution))) {
            checks.asked(question("of another process"));
            checks.asked(question("still running"));
            checks.asked(question("committed"));
        }
        assertEquals(List.of("committed COMMIT"), resolved);
    }

    /** Otherwise an early check would find no trace of the transaction, and roll it back just before its commit. */
    @Test
    void transactionCountsAsRunning_beforeItsMessageLeaves() throws Exception {
        AtomicReference<TransactionProducer> producer = new AtomicReference<>();
        List<Boolean> running = new CopyOnWriteArrayList<>();
        TransactionProducerBuilder builder = TransactionProducer.builder("p")
                .check((message, id) -> Resolution.UNKNOWN)
                .sendTimeout(Duration.ofMinutes(1))
                .closeTimeout(Duration.ofMillis(1))
                .tracing(new Tracing() {
                    @Override
                    public Sending sending(Send send, BiConsumer<String, String> properties) {
                        return (stored, failure) -> running.add(producer.get().isRunning(send.msgId()));
                    }

                    @Override
                    public Consuming consuming(Consumption consumption) {
                        return consumed -> {};
                    }
                });
        builder.producer
                .maxBufferBytes(8 << 20)
                .maxMessageBytes(16 << 20)
                .closeTimeout(Duration.ofMillis(1))
                .failWhenBufferFull();
        byte[] fillsTheBuffer = new byte[9 << 20];
        new Random(1).nextBytes(fillsTheBuffer);
        ExecutorService other = Executors.newSingleThreadExecutor();
        try (FakeCluster cluster = new FakeCluster(1);
                TransactionProducer made =
                        builder.nameServers(cluster.nameServers()).build()) {
            producer.set(made);
            cluster.createTopic("orders", 1);
            cluster.node(0).ignore(RequestCode.SEND_MESSAGE_V2);
            var unused = other.submit(
                    () -> made.send(new Message("orders", fillsTheBuffer), (message, id) -> Resolution.COMMIT));
            while (cluster.node(0).seen(RequestCode.SEND_MESSAGE_V2) == 0) {
                Thread.onSpinWait();
            }
            // The full buffer refuses this send on the calling thread.
            assertThrows(
                    SendRefusedException.class,
                    () -> made.send(new Message("orders", new byte[1]), (message, id) -> Resolution.COMMIT));
            assertEquals(List.of(true), running);
        } finally {
            other.shutdownNow();
        }
    }

    /** Another producer of the group may already have received a check for the message, and found no transaction. */
    @Test
    void transactionWhoseMessageWasStoredLate_runsOnly_whenNoCheckCameBefore() throws Exception {
        AtomicInteger code = new AtomicInteger(ResponseCode.SUCCESS);
        List<String> ends = new CopyOnWriteArrayList<>();
        List<String> ran = new CopyOnWriteArrayList<>();
        try (FakeCluster cluster = new FakeCluster(1);
                TransactionProducer producer = builderAt(cluster).build()) {
            cluster.createTopic("orders", 1);
            cluster.node(0).endTransactions(request -> {
                ends.add(request.fields().get("commitOrRollback") + " begins "
                        + request.fields().get("begins"));
                return Command.response(request, code.get());
            });
            cluster.node(0).answerAfter(RequestCode.SEND_MESSAGE_V2, 1_200);
            producer.send(new Message("orders", new byte[1]), (message, id) -> {
                ran.add("first");
                return Resolution.COMMIT;
            });
            assertEquals(List.of("0 begins 0", "8 begins null"), ends);

            code.set(TriadCode.TRANSACTION_ENDED);
            SendRefusedException ended = assertThrows(
                    SendRefusedException.class,
                    () -> producer.send(new Message("orders", new byte[1]), (message, id) -> {
                        ran.add("second");
                        return Resolution.COMMIT;
                    }));
            assertEquals(TriadCode.TRANSACTION_ENDED, ended.code());
            assertEquals("0 begins 0", ends.get(ends.size() - 1));
            code.set(ResponseCode.SYSTEM_ERROR);
            assertThrows(
                    SendUnknownException.class,
                    () -> producer.send(
                            new Message("orders", new byte[1]), (message, id) -> fail("the local transaction ran")));
            assertEquals(List.of("first"), ran);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void unconfirmedCommit_isNotOvertaken_byTheNextOfItsKeyOrQueue(boolean byKey) throws Exception {
        AtomicInteger code = new AtomicInteger(ResponseCode.SERVICE_NOT_AVAILABLE);
        List<String> committed = new CopyOnWriteArrayList<>();
        List<String> ran = new ArrayList<>();
        try (FakeCluster cluster = new FakeCluster(1);
                TransactionProducer producer = TransactionProducer.builder("p")
                        .nameServers(cluster.nameServers())
                        .resolveTimeout(Duration.ofSeconds(1))
                        .sendTimeout(Duration.ofSeconds(20))
                        .firstCheckAfter(Duration.ofMinutes(10))
                        .check((message, id) -> Resolution.UNKNOWN)
                        .build()) {
            cluster.createTopic("orders", 1);
            cluster.node(0).endTransactions(request -> {
                int answer = code.get();
                int kind = request.fields().intOr("commitOrRollback", 0);
                if (answer == ResponseCode.SUCCESS && kind == SysFlag.TRANSACTION_COMMIT) {
                    committed.add(request.fields().get("msgId"));
                }
                return Command.response(request, answer).with("commitOrRollback", kind);
            });
            LocalTransaction commit = (message, id) -> {
                ran.add(id);
                return Resolution.COMMIT;
            };
            Message order = new Message("orders", new byte[1]);
            Supplier<TransactionResult> send = () -> byKey
                    ? producer.send(order.withShardingKey("k"), commit)
                    : producer.send(order, producer.queues("orders").get(0), commit);

            assertEquals(Resolution.UNKNOWN, send.get().confirmed());
            assertThrows(SendUnknownException.class, send::get);
            assertEquals(1, ran.size());
            Message unordered = new Message("orders", new byte[1]);
            assertEquals(
                    Resolution.UNKNOWN,
                    producer.send(unordered, (message, id) -> null).local());

            code.set(ResponseCode.SUCCESS);
            assertEquals(Resolution.COMMIT, send.get().confirmed());
            assertEquals(Resolution.COMMIT, send.get().confirmed());
            assertEquals(ran, committed);
        }
    }

    @Test
    void close_waitsForTheTransactionThatIsRunning_andTellsItsOutcome() throws Exception {
        CountDownLatch began = new CountDownLatch(1);
        CountDownLatch mayEnd = new CountDownLatch(1);
        ExecutorService threads = Executors.newFixedThreadPool(2);
        try (FakeCluster cluster = new FakeCluster(1)) {
            cluster.createTopic("orders", 1);
            TransactionProducer producer = TransactionProducer.builder("p")
                    .nameServers(cluster.nameServers())
                    .sendTimeout(Duration.ofSeconds(20))
                    .firstCheckAfter(Duration.ofHours(1))
                    .check((message, id) -> Resolution.UNKNOWN)
                    .build();
            Future<TransactionResult> running =
                    threads.submit(() -> producer.send(new Message("orders", new byte[1]), (message, id) -> {
                        began.countDown();
                        try {
                            mayEnd.await();
                        } catch (InterruptedException e) {
                            Thread.currentThread().interrupt();
                        }
                        return Resolution.COMMIT;
                    }));
            began.await();
            Future<?> closing = threads.submit(producer::close);
            assertThrows(TimeoutException.class, () -> closing.get(200, TimeUnit.MILLISECONDS));
            mayEnd.countDown();
            closing.get();
            assertEquals(Resolution.COMMIT, running.get().local());
            assertTrue(cluster.node(0).seen(RequestCode.END_TRANSACTION) > 0);
            assertThrows(
                    SendRefusedException.class,
                    () -> producer.send(new Message("orders", new byte[1]), (message, id) -> Resolution.COMMIT));
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void close_tellsHowManyTransactionsItDidNotWaitFor() throws Exception {
        RunningTransactions running = new RunningTransactions();
        running.begin();
        assertEquals(1, running.close(Duration.ofDays(1)), "from inside");
        ExecutorService other = Executors.newSingleThreadExecutor();
        try {
            assertEquals(1, other.submit(() -> running.close(Duration.ZERO)).get());
            running.end(null);
            assertEquals(0, other.submit(() -> running.close(Duration.ZERO)).get());
        } finally {
            other.shutdownNow();
        }
    }

    private static Command question(String id) {
        byte[] record = new MessageRecordBuilder()
                .topic("orders".getBytes(StandardCharsets.UTF_8))
                .properties(("UNIQ_KEY" + (char) 1 + id + (char) 2).getBytes(StandardCharsets.UTF_8))
                .build();
        return Command.oneWay(RequestCode.CHECK_TRANSACTION_STATE)
                .with("bname", "broker-a")
                .with("commitLogOffset", 7)
                .withBody(record);
    }
}
