package io.triadmq.broker.wiring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.config.LiveConfig;
import io.triadmq.broker.service.catalog.layout.QueueChoice;
import io.triadmq.broker.service.catalog.topic.TopicCreation;
import io.triadmq.broker.service.messaging.consume.PullRequest;
import io.triadmq.broker.service.messaging.consume.PullResult;
import io.triadmq.broker.service.messaging.group.ClientSession;
import io.triadmq.broker.service.messaging.group.ReplyMessage;
import io.triadmq.broker.service.messaging.group.TransactionCheck;
import io.triadmq.broker.service.messaging.offset.OffsetQueries;
import io.triadmq.broker.service.messaging.offset.OffsetService;
import io.triadmq.broker.service.messaging.offset.OffsetUpdate;
import io.triadmq.broker.service.messaging.pop.PopBatch;
import io.triadmq.broker.service.messaging.pop.PopRequest;
import io.triadmq.broker.service.messaging.pop.PopResult;
import io.triadmq.broker.service.messaging.pop.PopService;
import io.triadmq.broker.service.messaging.produce.ProduceRequest;
import io.triadmq.broker.service.messaging.produce.ProduceResult;
import io.triadmq.broker.service.messaging.produce.ProduceService;
import io.triadmq.broker.service.messaging.produce.SendHeader;
import io.triadmq.broker.service.messaging.pull.OffsetCommitter;
import io.triadmq.broker.service.messaging.transaction.TransactionResult;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.store.entry.ConsumerCommand;
import io.triadmq.broker.store.model.LeaseId;
import io.triadmq.broker.testing.MemoryCommitLog;
import io.triadmq.broker.testing.TestReplica;
import io.triadmq.broker.threads.BrokerThreads;
import io.triadmq.protocol.body.TopicRouteData;
import io.triadmq.protocol.message.HostAddress;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.OffsetMessageId;
import io.triadmq.protocol.message.SysFlag;
import io.triadmq.protocol.message.SystemTopic;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses the service layer as a second protocol would: on an in-memory log, without a frame or a port. */
final class ServiceLayerTest {
    private static final InetSocketAddress CLIENT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    private static final String TOPIC = "Orders";

    private final ClientSession session = new Session();
    private TestReplica replica;
    private BrokerThreads threads;
    private ProducerServices producing;
    private ProduceService produce;
    private ConsumerServices consuming;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        replica = TestReplica.start(directory, new MemoryCommitLog.Stored());
        BrokerConfig config =
                BrokerConfig.of(Map.of("brokerIP1", "127.0.0.1", "autoCreateSubscriptionGroup", "true"), directory);
        threads = new BrokerThreads(config.pulls());
        NodeBase node = new NodeBase(
                config, new LiveConfig(config), replica.replica(), threads, "127.0.0.1:1", HostAddress.of(CLIENT));
        ServiceLayer services = new ServiceLayer(node, new Consumers(node), new SingleNode());
        producing = services.producing;

        produce = new SendServices(node, services, TopicCreation.Cluster.NONE).produce;
        consuming = services.consuming;
        services.topics.createDefaults();
        replica.createTopic(TOPIC, 1);
    }

    @AfterEach
    void stop() {
        threads.close();
        replica.close();
    }

    @Test
    void sentMessages_arePulledInOrder_andTheOffsetIsSaved() throws Exception {
        assertEquals(0, send("first", 0, "").queueOffset());
        assertEquals(1, send("second", 0, "").queueOffset());

        PullResult pulled = pull();
        assertEquals(List.of("first", "second"), bodies(pulled.records()));

        OffsetUpdate update = new OffsetUpdate(
                "billing",
                TOPIC,
                0,
                pulled.nextOffset(),
                OffsetUpdate.Kind.SEEK,
                "",
                0,
                ConsumerCommand.SaveOffsets.Offset.NOT_SAID);
        assertEquals(
                OffsetService.SaveResult.SAVED,
                ServiceLayerTest.<OffsetService.SaveResult>call(
                        done -> consuming.offsetServices.offsets.save(update, done)));
        Optional<OffsetQueries.SavedOffset> saved = call(done -> consuming.offsetServices.offsetQueries.query(
                new OffsetQueries.Query("billing", TOPIC, 0, false, null), done));
        assertEquals(2, saved.orElseThrow().offset());
    }

    @Test
    void orderedPop_deliversTheNextMessageOnlyAfterTheAcknowledgement() throws Exception {
        send("first", 0, "");
        send("second", 0, "");

        PopBatch first = pop().popBatches().get(0);
        assertEquals(List.of("first"), bodies(first.records()));
        assertEquals(PopResult.Status.NO_MESSAGE, pop().status());

        PopService.Receipt receipt = new PopService.Receipt("shipping", TOPIC, 0, 0, first.popTime());
        assertEquals(
                List.of(), ServiceLayerTest.<List<LeaseId>>call(done -> consuming.popServices.pops.ack(receipt, done)));
        assertEquals(List.of("second"), bodies(pop().popBatches().get(0).records()));
    }

    @Test
    void halfMessage_isVisibleOnlyAfterItsCommit() throws Exception {
        ProduceResult.Stored half =
                send("paid", SysFlag.TRANSACTION_PREPARED, "TRAN_MSG\u0001true\u0002PGROUP\u0001shop\u0002");
        assertEquals(PullResult.Status.NO_NEW_MESSAGE, pull().status());

        long position = OffsetMessageId.parse(half.messageIds()).position();
        TransactionResult result = call(
                done -> producing.transactions.end(session, "shop", position, null, SysFlag.TRANSACTION_COMMIT, done));

        assertEquals(new TransactionResult.Resolved(true, 0), result);
        assertEquals(List.of("paid"), bodies(pull().records()));
    }

    private ProduceResult.Stored send(String body, int sysFlag, String properties) throws Exception {
        SendHeader header = new SendHeader(
                "shop",
                TOPIC,
                SystemTopic.TEMPLATE,
                1,
                0,
                sysFlag,
                0,
                0,
                properties,
                0,
                -1,
                false,
                null,
                SendHeader.Kind.STOCK,
                QueueChoice.Plain.UNSTATED);
        ProduceRequest request =
                new ProduceRequest(header, body.getBytes(StandardCharsets.UTF_8), HostAddress.of(CLIENT), null, false);
        ProduceResult result = call(done -> produce.send(request, done));
        return assertInstanceOf(ProduceResult.Stored.class, result);
    }

    private PullResult pull() throws Exception {
        PullRequest request = new PullRequest(
                "billing",
                TOPIC,
                0,
                0,
                32,
                0,
                -1,
                0,
                "*",
                "TAG",
                0,
                -1,
                PullRequest.UNTRACKED,
                PullRequest.ClientKind.OTHER,
                false,
                false,
                false,
                null,
                null,
                null);
        return call(done -> consuming.pullServices.pulls.pull(session, request, done));
    }

    private PopResult pop() throws Exception {
        PopRequest request = new PopRequest(
                "shipping", TOPIC, 0, 1, 600_000, false, true, null, "TAG", "*", 0, false, null, null, false);
        return call(done -> consuming.popServices.pops.pop(session, request, done));
    }

    private static List<String> bodies(byte[] records) {
        List<String> bodies = new ArrayList<>();
        for (int at = 0; at < records.length; at += MessageRecord.totalSize(records, at)) {
            bodies.add(new String(
                    records,
                    MessageRecord.bodyAt(records, at),
                    MessageRecord.bodyLength(records, at),
                    StandardCharsets.UTF_8));
        }
        return bodies;
    }

    /** The result of a call that must be executed. */
    private static <T> T call(Consumer<Consumer<Outcome<T>>> service) throws Exception {
        CompletableFuture<Outcome<T>> answer = new CompletableFuture<>();
        service.accept(answer::complete);
        Outcome<T> outcome = answer.get(30, TimeUnit.SECONDS);
        assertInstanceOf(Outcome.Done.class, outcome, outcome.toString());
        return ((Outcome.Done<T>) outcome).value();
    }

    /** A group of one node without NameServers. */
    private static final class SingleNode implements ServiceLayer.OtherNodes {
        @Override
        public Predicate<ConsumerCommand.SaveOffsets.Offset> offsetCourier() {
            return offset -> false;
        }

        @Override
        public OffsetCommitter onLeader(OffsetCommitter local) {
            return local;
        }

        @Override
        public CompletableFuture<Void> announceTopics() {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<TopicRouteData> routeToAssign(String topic) {
            return CompletableFuture.failedFuture(new IOException("no NameServer"));
        }
    }

    /** A client that stays connected and is never called back. */
    private static final class Session implements ClientSession {
        @Override
        public InetSocketAddress remoteAddress() {
            return CLIENT;
        }

        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public boolean isBehind() {
            return false;
        }

        @Override
        public void whenCaughtUp(Runnable work) {
            work.run();
        }

        @Override
        public void notifyRebalance(String group) {}

        @Override
        public void checkTransaction(TransactionCheck check) {}

        @Override
        public CompletableFuture<Boolean> pushReply(ReplyMessage reply) {
            return CompletableFuture.completedFuture(false);
        }
    }
}
