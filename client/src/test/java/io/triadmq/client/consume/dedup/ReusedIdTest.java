package io.triadmq.client.consume.dedup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.protocol.message.BodyCompression;
import io.triadmq.protocol.message.HostAddress;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.MessageRecordBuilder;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.StoredMessage;
import io.triadmq.protocol.message.SysFlag;
import java.net.InetAddress;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.sqlite.SQLiteDataSource;

/** Tests which messages with one id count as the same, and what the stores log about them. */
final class ReusedIdTest {
    private static final String ID = "ReusedIdTest";

    private final Logger log = (Logger) LoggerFactory.getLogger(OnceListener.class);
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final List<String> applied = new ArrayList<>();
    private final SQLiteDataSource database = new SQLiteDataSource();

    @BeforeEach
    void open(@TempDir Path directory) {
        database.setUrl("jdbc:sqlite:" + directory.resolve("marks.db"));
        lines.start();
        log.addAppender(lines);
        log.setLevel(Level.INFO);
    }

    @AfterEach
    void close() {
        log.setLevel(null);
        log.detachAppender(lines);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void otherBody_isApplied_andTheFirstOneWarnsOfTheSwitch(boolean inMemory) throws Exception {
        OnceListener<?> listener = OnceListener.byMessageId(store(inMemory), this::apply);

        listener.consume(withBodies("a", "a"));
        assertEquals(List.of(), logged());
        listener.consume(withBodies("b", "c", "b", "a"));

        assertEquals(List.of("a", "b", "c"), applied);
        assertEquals(List.of(Level.WARN), levels());
        assertTrue(logged().get(0).getFormattedMessage().contains("compareContent(false)"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void keyOfTheApplication_matchesEveryBody_andNoSkipWithoutAComparisonIsSilent(boolean inMemory) throws Exception {
        DedupStore<?> store = store(inMemory);

        OnceListener.by(ReceivedMessage::msgId, store, this::apply).consume(withBodies("a", "b"));
        assertEquals(List.of(), logged());
        OnceListener.byMessageId(store, this::apply).consume(withBodies("c", "d"));

        assertEquals(List.of("a"), applied);
        assertEquals(List.of(Level.WARN, Level.INFO), levels());
    }

    @Test
    void storeThatKnowsOnlyIds_getsThePlainId_andItsSkipsAreLogged() throws Exception {
        List<String> keys = new ArrayList<>();
        DedupStore<NoTransaction> store = (key, effect) -> keys.add(key) && keys.size() == 1;

        OnceListener.byMessageId(store, this::apply).consume(withBodies("a", "b"));

        assertEquals(List.of(ID, ID), keys);
        assertEquals(List.of(Level.INFO), levels());
    }

    @Test
    void memoryStore_forgetsAnIdWithItsLastContent() throws Exception {
        MemoryDedupStore store = new MemoryDedupStore(2);
        OnceListener.byMessageId(store, this::apply).consume(withBodies("a", "b"));

        assertTrue(store.runOnce("second", none -> {}));
        assertFalse(store.runOnce(ID, none -> {}));
        assertTrue(store.runOnce("third", none -> {}));
        assertTrue(store.runOnce(ID, none -> {}));
    }

    @Test
    void memoryStore_runsOtherContentsAtOnce_butNoKeyThatMatches() throws Exception {
        MemoryDedupStore store = new MemoryDedupStore(10);

        assertTrue(store.runOnce(new DedupKey(ID, "a"), running -> {
            assertThrows(EffectUnderWayException.class, () -> store.runOnce(new DedupKey(ID, "a"), none -> {}));
            assertThrows(EffectUnderWayException.class, () -> store.runOnce(ID, none -> {}));
            assertTrue(store.runOnce(new DedupKey(ID, "b"), none -> {}));
        }));
    }

    @Test
    void marksInTheCallersTransaction_tellContentsApart_andKeepTheirStoredForm() throws Exception {
        JdbcDedupStore store = jdbcStore();
        List<DedupKey> keys =
                withBodies("a", "b").stream().map(ReusedIdTest::keyOf).toList();
        List<String> rows = new ArrayList<>();
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            store.tryMarkFirst(connection, keys.get(0)).orElseThrow().verify();
            store.tryMark(connection, keys.get(1)).orElseThrow().verify();
            assertTrue(store.tryMarkFirst(connection, keys.get(1)).isEmpty());
            assertTrue(store.tryMarkFirst(connection, ID).isEmpty());
            try (ResultSet found = statement.executeQuery("SELECT message_key FROM marks ORDER BY message_key")) {
                while (found.next()) {
                    rows.add(found.getString(1));
                }
            }
        }

        assertEquals(
                List.of(ID, ID + "~05461790460943568084775072684096347828", "content:80847a9f334d262bfcc24d7af5e21864"),
                rows);
    }

    @ParameterizedTest
    @ValueSource(strings = {PropertyName.TAGS, PropertyName.KEYS, PropertyName.SHARDING_KEY})
    void sameBodyWithAnotherTagOrKey_isAnotherMessage(String property) {
        assertNotEquals(keyOf(message(0, Map.of(property, "x"))), keyOf(message(0, Map.of(property, "y"))));
    }

    @Test
    void compressionOtherPropertiesAndAWriteToTheBody_leaveTheKeyAsItIs() {
        DedupKey key = keyOf(message(0, Map.of()));
        ReceivedMessage overwritten = message(0, Map.of("traceparent", "x", PropertyName.RETRY_TOPIC, "payments"));
        overwritten.body()[0]++;
        byte[] packed = BodyCompression.ZLIB.compress("a".getBytes(UTF_8));

        assertEquals(key, keyOf(overwritten));
        assertEquals(key, keyOf(message(SysFlag.COMPRESSED, Map.of(), packed)));
    }

    @Test
    void bodyThatCannotBeDecompressed_hasNoContent() {
        assertNull(keyOf(message(SysFlag.COMPRESSED, Map.of())).content());
    }

    @Test
    void messageOfAnOlderOutbox_hasNoContent_untilAnotherProducerForwardsIt() {
        String shared = PropertyName.SHARED_TRANSACTION_ID;
        Map<String, String> relayed = Map.of(shared, "t", PropertyName.PRODUCER_GROUP, "shop-db3f9a1c22e0b1");
        Map<String, String> inAnotherTransaction = Map.of(shared, "t", PropertyName.PRODUCER_GROUP, "splitter");

        assertNull(keyOf(message(SysFlag.TRANSACTION_COMMIT, relayed)).content());
        assertNotNull(keyOf(message(SysFlag.TRANSACTION_NONE, relayed)).content());
        assertNotNull(
                keyOf(message(SysFlag.TRANSACTION_COMMIT, inAnotherTransaction)).content());
    }

    private DedupStore<?> store(boolean inMemory) throws SQLException {
        return inMemory ? new MemoryDedupStore(10) : jdbcStore();
    }

    private JdbcDedupStore jdbcStore() throws SQLException {
        JdbcDedupStore store = new JdbcDedupStore(database, "marks", "g");
        store.createTable();
        return store;
    }

    private void apply(ReceivedMessage message, Object transaction) {
        applied.add(new String(message.body(), UTF_8));
    }

    /** Leaves out the lines of other tests. */
    private List<ILoggingEvent> logged() {
        return List.copyOf(lines.list).stream()
                .filter(line -> line.getFormattedMessage().contains(ID))
                .toList();
    }

    private List<Level> levels() {
        return logged().stream().map(ILoggingEvent::getLevel).toList();
    }

    private static DedupKey keyOf(ReceivedMessage message) {
        return DedupKey.of(message.msgId(), message);
    }

    private static List<ReceivedMessage> withBodies(String... bodies) {
        return Stream.of(bodies)
                .map(body -> message(0, Map.of(), body.getBytes(UTF_8)))
                .toList();
    }

    private static ReceivedMessage message(int sysFlag, Map<String, String> properties) {
        return message(sysFlag, properties, "a".getBytes(UTF_8));
    }

    private static ReceivedMessage message(int sysFlag, Map<String, String> properties, byte[] body) {
        Map<String, String> all = new HashMap<>(properties);
        all.put(PropertyName.UNIQ_KEY, ID);
        HostAddress host = HostAddress.of(InetAddress.getLoopbackAddress(), 1);
        byte[] record = new MessageRecordBuilder()
                .sysFlag(sysFlag)
                .bornHost(host)
                .storeHost(host)
                .topic("payments".getBytes(UTF_8))
                .properties(MessageProperties.format(all).getBytes(UTF_8))
                .body(body)
                .build();
        return new ReceivedMessage(StoredMessage.decode(record, 0), new MessageQueue("payments", "broker-a", 0));
    }
}
