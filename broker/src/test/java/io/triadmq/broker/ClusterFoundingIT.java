package io.triadmq.broker;

import static io.triadmq.broker.fixture.Waits.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.store.entry.CommandCodec;
import io.triadmq.broker.store.entry.CommandType;
import io.triadmq.broker.store.entry.EntryAnswer;
import io.triadmq.broker.store.replica.LogOpener;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.catalog.CatalogDelivery;
import io.triadmq.protocol.catalog.CatalogStatus;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.raftlog.AppendOutcome;
import io.triadmq.raftlog.CommitLog;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first change of a new cluster arrives at broker-b, while broker-a has not raised its feature level yet. */
@Tag("system")
final class ClusterFoundingIT {

    private final WireClient wire = new WireClient();
    private TestCluster cluster;
    private TestGroup a;
    private TestGroup b;
    private volatile boolean mayRaiseLevel;

    @BeforeEach
    void start(@TempDir Path root) throws Exception {
        cluster = new TestCluster(root);
        a = cluster.configure("broker-a", 1, node -> Map.of())
                .withLogs(this::delayingTheLevel)
                .start();
        awaitRoute("broker-a");
        b = cluster.add("broker-b", 1);
        awaitRoute("broker-b");
        until("the catalog of broker-b", () -> ownedCatalogOf(b) != null);
    }

    @AfterEach
    void stop() {
        wire.close();
        cluster.close();
    }

    /** A cluster that went through the merged catalog would keep the defaults of an upgraded cluster. */
    @Test
    void slowNewBrokerGroup_isNotTakenForAnOldOne() throws Exception {
        // The refusal has another reason while the NameServer or broker-a is slow to answer.
        until("the refusal that names broker-a", () -> {
            Command answer = createTopic(b, "Orders");
            assertTrue(answer.fields().booleanOr(TriadCode.SendField.NOT_EXECUTED, false), answer::toString);
            return String.valueOf(answer.remark()).contains("broker-a is still starting");
        });
        assertNotNull(ownedCatalogOf(b));

        mayRaiseLevel = true;

        awaitTopicAndOneCatalog();
    }

    @Test
    void changeInFlight_isMadeOrCanBeRetried_whenItsBrokerGroupGivesUpItsCatalog() throws Exception {
        // With a topic, broker-a cannot found an empty cluster, so both broker groups must merge their catalogs.
        WireClient.ok(createTopic(a, "Early"));

        mayRaiseLevel = true;

        awaitTopicAndOneCatalog();
    }

    private void awaitTopicAndOneCatalog() throws Exception {
        until("the topic", () -> {
            Command answer = createTopic(b, "Orders");
            if (answer.fields().booleanOr(TriadCode.SendField.NOT_EXECUTED, false)) {
                return false;
            }
            assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
            return true;
        });
        until("one catalog", () -> {
            CatalogStatus status = ownedCatalogOf(b);
            return status != null && status.members().equals(List.of("broker-a", "broker-b"));
        });
        awaitRoute("Orders");
    }

    private void awaitRoute(String topic) throws Exception {
        until("the route of " + topic, () -> {
            Command request =
                    Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC).with("topic", topic);
            return wire.call(cluster.nameServers(), request).join().code() == ResponseCode.SUCCESS;
        });
    }

    private Command createTopic(TestGroup group, String topic) {
        Command request = Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC)
                .with("topic", topic)
                .with("readQueueNums", 1)
                .with("writeQueueNums", 1)
                .with("perm", 6)
                .with(CatalogDelivery.AWAIT, "true");
        return wire.call(group.address(0), request).join();
    }

    private @Nullable CatalogStatus ownedCatalogOf(TestGroup group) {
        Command answer = wire.call(group.address(0), Command.request(ClusterCode.CATALOG_STATUS))
                .join();
        if (answer.code() != ResponseCode.SUCCESS) {
            return null;
        }
        CatalogStatus status = BodyCodec.decode(answer.body(), CatalogStatus.class);
        return status.ownership() == null ? null : status;
    }

    /** Makes the log refuse the entry that raises the feature level. The leader proposes it again every 100 ms. */
    @SuppressWarnings("unchecked") // the types are those of CommitLog and its method append
    private LogOpener delayingTheLevel(LogOpener real) {
        return (config, machine) -> {
            CommitLog<EntryAnswer> log = real.open(config, machine);
            return (CommitLog<EntryAnswer>) Proxy.newProxyInstance(
                    CommitLog.class.getClassLoader(), new Class<?>[] {CommitLog.class}, (self, method, arguments) -> {
                        if (!mayRaiseLevel && method.getName().equals("append") && raisesLevel((byte[]) arguments[0])) {
                            ((Consumer<AppendOutcome<EntryAnswer>>) arguments[2])
                                    .accept(new AppendOutcome.Refused<>(AppendOutcome.Reason.BUSY, "delayed", null));
                            return null;
                        }
                        try {
                            return method.invoke(log, arguments);
                        } catch (InvocationTargetException e) {
                            throw e.getTargetException();
                        }
                    });
        };
    }

    private static boolean raisesLevel(byte[] payload) {
        return !CommandCodec.find(CommandType.RAISE_FEATURE_LEVEL, payload).isEmpty();
    }
}
