package io.triadmq.chaos.jdbc;

import static io.triadmq.chaos.jdbc.ShopProcess.TOPIC;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.triadmq.chaos.jdbc.ShopProcess.Role;
import io.triadmq.chaos.program.LineProcess;
import io.triadmq.chaos.program.OwnProgram;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.database.DatabaseServer;
import io.triadmq.database.DatabaseServer.Kind;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.protocol.cluster.DrainStatus;
import io.triadmq.testing.Waiter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Two processes run transactions on PostgreSQL while they and the leader get SIGKILL. The properties {@code triad.keys}, {@code
 * triad.delayed}, {@code triad.names} and {@code triad.kills} set the size.
 */
@Tag("long")
@ParameterizedClass(name = "outbox={0}")
@ValueSource(booleans = {false, true})
final class ShopKillIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final Waiter WAIT = Waiter.within(TIMEOUT);
    private static final int KEYS = Integer.getInteger("triad.keys", 10_000);
    private static final int DELAYED = Integer.getInteger("triad.delayed", 2_000);
    private static final int NAMES = Integer.getInteger("triad.names", 10_000);
    private static final int KILLS = Integer.getInteger("triad.kills", 10);

    @Parameter
    boolean outbox;

    @TempDir
    Path directory;

    private final List<LineProcess> started = new ArrayList<>();

    /** The queue offsets of the plain sends that succeeded, by message id. */
    private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();

    private DatabaseServer database;
    private Connection sql;
    private LocalCluster cluster;
    private Admin admin;

    @BeforeEach
    void start() throws Exception {
        assumeTrue(Kind.POSTGRESQL.isInstalled(), "PostgreSQL is not installed");
        cluster = LocalCluster.start(ClusterSpec.in(directory.resolve("cluster"))
                .nameServers(1)
                .brokerProperty("transactionTimeOut", "1000")
                .brokerProperty("transactionCheckInterval", "1000")
                .build());
        database = DatabaseServer.start(Kind.POSTGRESQL);
        sql = DriverManager.getConnection(database.url());
        Statements.update(sql, "CREATE TABLE orders (id BIGINT PRIMARY KEY, version BIGINT)");
        Statements.update(sql, "CREATE SEQUENCE step MINVALUE 0");
        Statements.update(sql, "CREATE TABLE goal AS SELECT 0 AS n");
        cluster.awaitReady(TIMEOUT);
        admin = new Admin(cluster.nameServerAddresses(), TIMEOUT);
        admin.putTopic(TopicSpec.of(TOPIC, 4));
        admin.awaitRoute(TOPIC, cluster.groups());
    }

    @AfterEach
    void stop() throws Exception {
        try (DatabaseServer server = database;
                Connection connection = sql;
                LocalCluster brokers = cluster;
                Admin tool = admin) {
            for (LineProcess process : started) {
                process.kill();
            }
        }
    }

    @Test
    void transactionalAndPlainSendsOfAKey_keepOneOrder() throws Exception {
        Statements.update(sql, "INSERT INTO orders SELECT generate_series(0, ?), 0", KEYS - 1);
        runUnderKills(Role.MIXED, (long) KEYS * ShopProcess.STEPS_PER_KEY);
        WAIT.until("a transaction of every key", () -> {
            Statements.update(sql, "UPDATE goal SET n = (SELECT last_value + 1 FROM step)");
            return Statements.number(sql, "SELECT COUNT(*) FROM orders WHERE version = 0") == 0;
        });
        List<ReceivedMessage> messages = settle(Role.MIXED);

        Map<String, Long> versions = new HashMap<>();
        List<String> outOfOrder = new ArrayList<>();
        for (ReceivedMessage message : messages) {
            long version = versions.getOrDefault(message.shardingKey(), 0L);
            boolean change = body(message).startsWith("changed");
            // In outbox mode, a plain send may overtake the rows of its key.
            if (change ? numberIn(message) != version + 1 : !outbox && numberIn(message) > version) {
                outOfOrder.add(message.shardingKey() + ": " + body(message) + " after version " + version);
            }
            if (change) {
                versions.put(message.shardingKey(), numberIn(message));
            }
        }
        System.out.printf(
                "%d keys, %d messages, %d acknowledged plain sends (%d without an offset), %d kills: %d out of order%n",
                versions.size(),
                messages.size(),
                acknowledged.size(),
                acknowledged.values().stream().filter(offset -> offset < 0).count(),
                KILLS,
                outOfOrder.size());
        assertEquals(List.of(), outOfOrder);
        assertEquals(committedVersions(), versions);
        // The collector refuses a duplicate.
        Map<String, Long> offsets =
                messages.stream().collect(Collectors.toMap(ReceivedMessage::msgId, ReceivedMessage::queueOffset));
        acknowledged.forEach((id, offset) -> assertTrue(
                offset < 0 ? offsets.containsKey(id) : offset.equals(offsets.get(id)), id + " at " + offset));
    }

    @Test
    void delayedMessagesOfCommittedTransactions_arriveOnceAndNotEarly() throws Exception {
        Map<String, Long> lateness = new ConcurrentHashMap<>();
        try (PushConsumer consumer = PushConsumer.builder("canceller")
                .nameServers(cluster.nameServerAddresses())
                .startPosition(StartPosition.first())
                .subscribe(TOPIC, "*")
                .startConcurrent(received -> {
                    long now = System.currentTimeMillis();
                    received.forEach(each -> lateness.merge(each.shardingKey(), now - numberIn(each), Math::min));
                    return ConcurrentListener.Result.SUCCESS;
                })) {
            runUnderKills(Role.DELAYED, DELAYED);
            List<ReceivedMessage> messages = settle(Role.DELAYED);
            Map<String, Long> committed = committedVersions();
            WAIT.until("the consumer", () -> lateness.keySet().containsAll(committed.keySet()));

            long early = messages.stream()
                    .filter(each ->
                            each.storeTimestamp() < numberIn(each) || lateness.getOrDefault(each.shardingKey(), 0L) < 0)
                    .count();
            System.out.printf(
                    "%d transactions, %d committed, %d kills: %d messages, %d early%n",
                    steps(), committed.size(), KILLS, messages.size(), early);
            assertEquals(
                    committed,
                    messages.stream()
                            .collect(Collectors.groupingBy(ReceivedMessage::shardingKey, Collectors.counting())));
            assertEquals(0, early);
        }
    }

    @Test
    void namedMessages_neverFireAfterATimelyChange_andElseOnce() throws Exception {
        Statements.update(
                sql,
                "CREATE TABLE changes (step BIGINT, id BIGINT, version BIGINT, cancels BOOLEAN, due BIGINT, stored BIGINT)");
        runUnderKills(Role.NAMED, (long) NAMES * ShopProcess.STEPS_PER_NAME);
        // Further names make up for those whose transactions have all failed.
        WAIT.until("enough names", () -> {
            Statements.update(sql, "UPDATE goal SET n = (SELECT last_value + 1 FROM step)");
            return Statements.number(sql, "SELECT COUNT(*) FROM orders") >= NAMES;
        });
        // The collector refuses a duplicate.
        Map<Long, Long> firedAt = new HashMap<>(settle(Role.NAMED).stream()
                .collect(Collectors.toMap(ShopKillIT::numberIn, ReceivedMessage::storeTimestamp)));

        Map<String, Integer> counts = new TreeMap<>();
        List<String> wrong = new ArrayList<>();
        try (Statement statement = sql.createStatement();
                ResultSet rows = statement.executeQuery("""
                        SELECT own.step, own.due, later.stored, later.cancels FROM changes own
                        LEFT JOIN changes later ON later.id = own.id AND later.version = own.version + 1
                        WHERE NOT own.cancels""")) {
            while (rows.next()) {
                long due = rows.getLong(2);
                Long fired = firedAt.remove(rows.getLong(1));
                boolean last = rows.getObject(3) == null;
                boolean inTime = !last && rows.getLong(3) < due;
                String fate = (last
                                ? "last of its name"
                                : (rows.getBoolean(4) ? "cancelled" : "replaced") + (inTime ? " in time" : " when due"))
                        + (fired == null ? ", not fired" : ", fired");
                counts.merge(fate, 1, Integer::sum);
                // In outbox mode, a change may still be a row when the message is due.
                if (fired == null ? last : (inTime && !outbox) || fired < due) {
                    wrong.add("step " + rows.getLong(1) + ": " + fate);
                }
            }
        }
        System.out.printf(
                "%d names, %d transactions, %d committed, %d kills: %s%n",
                committedVersions().size(),
                steps(),
                Statements.number(sql, "SELECT COUNT(*) FROM changes"),
                KILLS,
                counts);
        assertEquals(List.of(), wrong);
        assertEquals(Map.of(), firedAt, "cancels, or messages of transactions that did not commit");
        assertTrue(counts.containsKey("cancelled in time, not fired") && counts.containsKey("last of its name, fired"));
    }

    /** Each kill comes halfway through a share of the steps, so that it hits running transactions. */
    private void runUnderKills(Role role, long steps) throws Exception {
        LineProcess[] shops = {launch(role), launch(role)};
        long share = steps / (KILLS + 1);
        for (int kill = 0; kill < KILLS; kill++) {
            cluster.awaitReady(TIMEOUT);
            String leader =
                    cluster.awaitLeader(cluster.groups().get(0), TIMEOUT).name();
            long halfway = Math.max(steps() + 1, kill * share + share / 2);
            Statements.update(sql, "UPDATE goal SET n = ?", Math.max(halfway, (kill + 1) * share));
            WAIT.until("step " + halfway, () -> steps() >= halfway);
            int which = kill % 3;
            if (which < shops.length) {
                shops[which].kill();
                shops[which] = launch(role);
            } else {
                cluster.kill(leader);
                cluster.startNode(leader);
            }
        }
        Statements.update(sql, "UPDATE goal SET n = ?", steps);
        WAIT.until("the last step", () -> steps() >= steps);
    }

    /** Stops the work, lets a new process answer the checks, and returns each queue's messages in order. */
    private List<ReceivedMessage> settle(Role role) throws Exception {
        Statements.update(sql, "UPDATE goal SET n = 0");
        for (LineProcess process : started) {
            process.kill();
        }
        launch(role);
        cluster.awaitReady(TIMEOUT);
        WAIT.until("the relay", () -> !outbox || Statements.number(sql, "SELECT COUNT(*) FROM triad_outbox") == 0);
        Set<String> pending = Set.of(DrainStatus.Item.UNRESOLVED, DrainStatus.Item.DELAYED);
        WAIT.until(
                "the pending messages",
                () -> admin.brokerGroups().drainStatus(cluster.groups().get(0)).items().stream()
                        .noneMatch(item -> pending.contains(item.kind())));
        List<ReceivedMessage> messages = new ArrayList<>();
        admin.messages().browse(TOPIC, 0, messages::add);
        messages.sort(Comparator.comparingLong(ReceivedMessage::queueOffset));
        return messages;
    }

    private LineProcess launch(Role role) throws Exception {
        CompletableFuture<String> first = new CompletableFuture<>();
        LineProcess process = LineProcess.start(
                OwnProgram.command(
                        ShopProcess.class,
                        role.name(),
                        cluster.nameServerAddresses(),
                        database.url(),
                        Boolean.toString(outbox)),
                directory.resolve("shop-" + started.size() + ".log"),
                line -> {
                    if (line.startsWith(ShopProcess.SENT)) {
                        String[] words = line.split(" ", -1);
                        acknowledged.put(words[1], Long.parseLong(words[2]));
                    } else if (line.equals(ShopProcess.READY) || line.equals(LineProcess.ENDED)) {
                        first.complete(line);
                    }
                });
        started.add(process);
        assertEquals(
                ShopProcess.READY,
                first.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS),
                Files.readString(process.errors()));
        return process;
    }

    private Map<String, Long> committedVersions() throws SQLException {
        Map<String, Long> versions = new HashMap<>();
        try (Statement statement = sql.createStatement();
                ResultSet rows = statement.executeQuery("SELECT id, version FROM orders")) {
            while (rows.next()) {
                versions.put(rows.getString(1), rows.getLong(2));
            }
        }
        return versions;
    }

    private long steps() throws SQLException {
        return Statements.number(sql, "SELECT last_value FROM step");
    }

    private static String body(ReceivedMessage message) {
        return new String(message.body(), UTF_8);
    }

    private static long numberIn(ReceivedMessage message) {
        String body = body(message);
        return Long.parseLong(body.substring(body.indexOf(' ') + 1));
    }
}
