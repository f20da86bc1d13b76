package io.triadmq.chaos.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.triadmq.chaos.jdbc.BatchingProcess.Action;
import io.triadmq.chaos.program.LineProcess;
import io.triadmq.chaos.program.OwnProgram;
import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.produce.Producer;
import io.triadmq.database.DatabaseServer;
import io.triadmq.database.DatabaseServer.Kind;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.protocol.message.SystemTopic;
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
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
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
 * Two processes apply messages to PostgreSQL with a batched {@code once} listener, while they and the leader get SIGKILL. Some messages
 * are sent twice, some deadlock, and some always fail. The properties {@code triad.seed}, {@code triad.messages} and {@code triad.kills}
 * set the run.
 */
@Tag("long")
@ParameterizedClass(name = "outbox={0}")
@ValueSource(booleans = {false, true})
final class BatchedOnceKillIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Waiter WAIT = Waiter.within(TIMEOUT).everyMillis(50);
    private static final long SEED = Long.getLong("triad.seed", 1);
    private static final int MESSAGES = Integer.getInteger("triad.messages", 20_000);
    private static final int KILLS = Integer.getInteger("triad.kills", 6);
    private static final int KEYS = 200;

    /** The listener repeats a single message's deadlock 4 times. The next one uses an attempt. */
    private static final int DEADLOCKS_PER_ATTEMPT = 5;

    @Parameter
    boolean outbox;

    @TempDir
    Path directory;

    private final Random random = new Random(SEED);
    private final List<LineProcess> started = new ArrayList<>();

    /** The bodies of the messages that must have an effect, in the order of their sends. */
    private final List<String> good = new ArrayList<>();

    private final Set<String> bad = ConcurrentHashMap.newKeySet();
    private final Set<String> retried = ConcurrentHashMap.newKeySet();
    private final Queue<String> deadlockVictims = new ConcurrentLinkedQueue<>();
    private int duplicates;

    private DatabaseServer database;
    private Connection sql;
    private LocalCluster cluster;
    private Admin admin;
    private Producer producer;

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
        Statements.execute(sql, "ALTER ROLE CURRENT_USER SET deadlock_timeout = '50ms'");
        Statements.update(
                sql, "CREATE TABLE applied (position BIGSERIAL, body TEXT, transaction BIGINT DEFAULT txid_current())");
        Statements.update(sql, "CREATE TABLE hot AS SELECT generate_series(1, 2) AS id, 0 AS n");
        cluster.awaitReady(TIMEOUT);
        admin = new Admin(cluster.nameServerAddresses(), TIMEOUT);
        for (String topic : List.of(BatchingProcess.INPUT, BatchingProcess.OUTPUT)) {
            admin.putTopic(TopicSpec.of(topic, 4));
            admin.awaitRoute(topic, cluster.groups());
        }
        producer = Producer.builder("input")
                .nameServers(cluster.nameServerAddresses())
                .sendTimeout(TIMEOUT)
                .build();
    }

    @AfterEach
    void stop() throws Exception {
        try (DatabaseServer server = database;
                Connection connection = sql;
                LocalCluster brokers = cluster;
                Admin tool = admin;
                Producer input = producer) {
            for (LineProcess process : started) {
                process.kill();
            }
        }
    }

    @Test
    void wholeQueues_applyEachEffectOnceInKeyOrder_andOnlyBadMessagesUseAttempts() throws Exception {
        runAndJudge(/* keysInParallel= */ false);
    }

    @Test
    void keysInParallel_applyEachEffectOnceInKeyOrder_andOnlyBadMessagesUseAttempts() throws Exception {
        runAndJudge(/* keysInParallel= */ true);
    }

    private void runAndJudge(boolean keysInParallel) throws Exception {
        int killsDuringWork = runUnderKills(keysInParallel);

        WAIT.until("all effects", () -> appliedCount() >= good.size());
        WAIT.until(
                "all forwarded messages", () -> browse(BatchingProcess.OUTPUT).size() >= good.size());
        String deadLetters = SystemTopic.deadLetterTopic(BatchingProcess.GROUP);
        WAIT.until("all dead letters", () -> browse(deadLetters).containsAll(bad));
        WAIT.until("the reports of all retries", () -> retried.containsAll(bad));

        System.out.printf(
                "seed %d, keysInParallel %s: %d effects in %d transactions, %d duplicates, %d bad messages, %d deadlocks,"
                        + " %d kills (%d during work), %d messages retried%n",
                SEED,
                keysInParallel,
                appliedCount(),
                Statements.number(sql, "SELECT COUNT(DISTINCT transaction) FROM applied"),
                duplicates,
                bad.size(),
                deadlockVictims.size(),
                KILLS,
                killsDuringWork,
                retried.size());
        assertEquals(byKey(good), byKey(applied()));
        assertEquals(byKey(good), byKey(browse(BatchingProcess.OUTPUT)));
        retried.removeIf(body -> Collections.frequency(deadlockVictims, body) >= DEADLOCKS_PER_ATTEMPT);
        assertEquals(bad, retried);
        assertEquals(bad, Set.copyOf(browse(deadLetters)));
        long locking = good.stream()
                .filter(body -> BatchingProcess.actionOf(body) != Action.NOTHING)
                .count();
        assertEquals(2 * locking, Statements.number(sql, "SELECT SUM(n) FROM hot"));
    }

    /** Sends the messages in shares, and kills a process within each share. Returns how many kills came before their share's end. */
    private int runUnderKills(boolean keysInParallel) throws Exception {
        LineProcess[] members = {launch(keysInParallel), launch(keysInParallel)};
        int share = MESSAGES / KILLS;
        int killsDuringWork = 0;
        for (int kill = 0; kill < KILLS; kill++) {
            cluster.awaitReady(TIMEOUT);
            String leader =
                    cluster.awaitLeader(cluster.groups().get(0), TIMEOUT).name();
            int killAt = good.size() + 1 + random.nextInt(share / 2);
            CompletableFuture<Void> sent = send(kill * share, share);
            WAIT.until("effect " + killAt, () -> appliedCount() >= killAt);
            killsDuringWork += appliedCount() < good.size() ? 1 : 0;
            int which = kill % 3;
            if (which < members.length) {
                members[which].kill();
                members[which] = launch(keysInParallel);
            } else {
                cluster.kill(leader);
                cluster.startNode(leader);
            }
            sent.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
        return killsDuringWork;
    }

    private CompletableFuture<Void> send(int first, int count) {
        List<CompletableFuture<?>> sends = new ArrayList<>();
        for (int number = first; number < first + count; number++) {
            String key = "k" + random.nextInt(KEYS);
            Action action = randomAction();
            String body = key + " " + number + " " + action;
            (action.isBad() ? bad : good).add(body);
            int copies = random.nextInt(50) == 0 ? 2 : 1;
            duplicates += copies - 1;
            for (int copy = 0; copy < copies; copy++) {
                sends.add(producer.sendAsync(
                        new Message(BatchingProcess.INPUT, body.getBytes(UTF_8)).withShardingKey(key)));
            }
        }
        return CompletableFuture.allOf(sends.toArray(CompletableFuture[]::new));
    }

    private Action randomAction() {
        return switch (random.nextInt(1_000)) {
            case 0 -> Action.THROW;
            case 1 -> Action.SWALLOW_SQL_ERROR;
            case 2, 3, 4, 5, 6, 7, 8, 9 -> Action.LOCK_1_THEN_2;
            case 10, 11, 12, 13, 14, 15, 16, 17 -> Action.LOCK_2_THEN_1;
            default -> Action.NOTHING;
        };
    }

    private LineProcess launch(boolean keysInParallel) throws Exception {
        CompletableFuture<String> first = new CompletableFuture<>();
        LineProcess process = LineProcess.start(
                OwnProgram.command(
                        BatchingProcess.class,
                        cluster.nameServerAddresses(),
                        database.url(),
                        Boolean.toString(keysInParallel),
                        Boolean.toString(outbox)),
                directory.resolve("member-" + started.size() + ".log"),
                line -> {
                    if (line.startsWith(BatchingProcess.RETRIED)) {
                        retried.add(line.substring(BatchingProcess.RETRIED.length()));
                    } else if (line.startsWith(BatchingProcess.DEADLOCK)) {
                        deadlockVictims.add(line.substring(BatchingProcess.DEADLOCK.length()));
                    } else if (line.equals(BatchingProcess.READY) || line.equals(LineProcess.ENDED)) {
                        first.complete(line);
                    }
                });
        started.add(process);
        assertEquals(
                BatchingProcess.READY,
                first.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS),
                Files.readString(process.errors()));
        return process;
    }

    private long appliedCount() throws SQLException {
        return Statements.number(sql, "SELECT COUNT(*) FROM applied");
    }

    private List<String> applied() throws SQLException {
        List<String> bodies = new ArrayList<>();
        try (Statement statement = sql.createStatement();
                ResultSet rows = statement.executeQuery("SELECT body FROM applied ORDER BY position")) {
            while (rows.next()) {
                bodies.add(rows.getString(1));
            }
        }
        return bodies;
    }

    /** Returns each queue's bodies in order. */
    private List<String> browse(String topic) {
        List<ReceivedMessage> messages = new ArrayList<>();
        admin.messages().browse(topic, 0, messages::add);
        messages.sort(Comparator.comparingLong(ReceivedMessage::queueOffset));
        return messages.stream().map(BatchingProcess::body).toList();
    }

    private static Map<String, List<String>> byKey(List<String> bodies) {
        return bodies.stream()
                .collect(Collectors.groupingBy(
                        body -> body.substring(0, body.indexOf(' ')), TreeMap::new, Collectors.toList()));
    }
}
