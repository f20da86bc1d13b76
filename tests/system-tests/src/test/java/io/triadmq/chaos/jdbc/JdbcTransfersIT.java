package io.triadmq.chaos.jdbc;

import static io.triadmq.chaos.jdbc.LedgerProcess.ACCOUNTS;
import static io.triadmq.chaos.jdbc.LedgerProcess.TOPIC;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariDataSource;
import io.triadmq.chaos.jdbc.LedgerProcess.Role;
import io.triadmq.chaos.program.LineProcess;
import io.triadmq.chaos.program.OwnProgram;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.QueueContent;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcProducerBuilder;
import io.triadmq.database.DatabaseServer;
import io.triadmq.database.DatabaseServer.Kind;
import io.triadmq.database.ReplicatedDatabase;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.protocol.cluster.DrainStatus;
import io.triadmq.protocol.transaction.PendingMessage;
import io.triadmq.testing.Waiter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Transfers of 2 messages go to 2 broker groups while processes get SIGKILL. Consumers mirror the accounts from the messages. The
 * properties {@code triad.transfers}, {@code triad.kills} and {@code triad.checkMillis} set the size.
 */
@Tag("long")
@ParameterizedClass(name = "outbox={0}")
@ValueSource(booleans = {false, true})
final class JdbcTransfersIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final int TRANSFERS = Integer.getInteger("triad.transfers", 10_000);
    private static final int KILLS = Integer.getInteger("triad.kills", 20);
    private static final int CHECK_MILLIS = Integer.getInteger("triad.checkMillis", 1_000);
    private static final Waiter WAIT =
            Waiter.within(TIMEOUT.plusMillis(10L * CHECK_MILLIS)).everyMillis(250);

    /** Changes of the primary, by switchover and failover in turns. That test makes half as many transfers. */
    private static final int CHANGES = 10;

    /** After so many checks, a half message counts as undecided. */
    private static final int CHECKS = 15;

    @Parameter
    boolean outbox;

    @TempDir
    Path directory;

    private final List<LineProcess> started = new ArrayList<>();
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private DatabaseServer database;
    private ReplicatedDatabase replicated;
    private String url;
    private LocalCluster cluster;

    @Test
    void killsOnPostgres_leaveEachCommittedTransferAppliedOnceInOrder() throws Exception {
        transferUnderKills(Kind.POSTGRESQL);
    }

    @Test
    void killsOnMariaDb_leaveEachCommittedTransferAppliedOnceInOrder() throws Exception {
        transferUnderKills(Kind.MARIADB);
    }

    private void transferUnderKills(Kind kind) throws Exception {
        start(kind, 3);
        LineProcess[] consumers = {launch(Role.APPLY), launch(Role.APPLY)};
        LineProcess[] producers = {launch(Role.TRANSFER), launch(Role.TRANSFER)};
        for (int kill = 0; kill < KILLS; kill++) {
            long goal = Math.max(committed() + 20, (kill + 1L) * TRANSFERS / (KILLS + 1));
            transferUntil(goal, producers);
            System.out.printf("%tT kill %d after %d transfers%n", System.currentTimeMillis(), kill + 1, committed());
            int which = kill / 4 % 2;
            switch (kill % 4) {
                case 0 -> producers[which] = replace(producers[which], Role.TRANSFER);
                case 1 -> consumers[which] = replace(consumers[which], Role.APPLY);
                case 2 -> {
                    cluster.awaitReady(TIMEOUT);
                    String leader = cluster.awaitLeader(cluster.groups().get(which), TIMEOUT)
                            .name();
                    cluster.kill(leader);
                    cluster.startNode(leader);
                }
                default -> {
                    database.kill();
                    database.restart();
                }
            }
        }
        long goal = Math.max(committed() + 20, TRANSFERS);
        transferUntil(goal, producers);
        for (LineProcess producer : producers) {
            producer.kill();
        }
        try (HikariDataSource pool = LedgerProcess.pool(url);
                JdbcProducer checker = checker(pool).build()) {
            verify();
        }
        System.out.printf("%s: %d committed transfers, %d kills%n", kind, committed(), KILLS + producers.length);
    }

    @ParameterizedTest
    @EnumSource
    void switchoversAndFailovers_rollNoCommittedTransferBack(Kind kind) throws Exception {
        assumeTrue(kind.isInstalled(), kind + " is not installed");
        replicated = new ReplicatedDatabase(kind);
        start(replicated.url(), 1);
        LineProcess[] producers = {launch(Role.TRANSFER), launch(Role.TRANSFER)};
        Set<String> onFailedPrimaries = new HashSet<>();
        Set<String> openAtFailovers = new HashSet<>();
        try (Admin admin = admin();
                HikariDataSource pool = LedgerProcess.pool(url)) {
            TopicWatch ledger = new TopicWatch(admin, cluster.nameServerAddresses(), TOPIC);
            for (int change = 0; change < CHANGES; change++) {
                replicated.newReplica();
                replicated.lag(Duration.ofMillis(change % 4 < 2 ? 300 : 20));
                transferUntil(Math.max(committed() + 20, (change + 1L) * TRANSFERS / 2 / CHANGES), producers);
                // One producer crashes just before the change, and the other runs through it.
                int which = change / 2 % 2;
                producers[which].kill();
                DatabaseServer old = replicated.primary();
                if (change % 2 == 0) {
                    replicated.switchover();
                    long end = System.currentTimeMillis();
                    producers[which] = launch(Role.TRANSFER);
                    ledger.awaitNoneOpen(message ->
                            message.storeTime() <= end && !openAtFailovers.contains(message.transactionId()));
                } else {
                    replicated.failover();
                    old.restart();
                    onFailedPrimaries.addAll(transfersAt(old.url()));
                    ledger.open().forEach(message -> openAtFailovers.add(message.transactionId()));
                    producers[which] = launch(Role.TRANSFER);
                }
                System.out.printf(
                        "%tT change %d after %d transfers%n", System.currentTimeMillis(), change + 1, committed());
            }
            transferUntil(Math.max(committed() + 20, TRANSFERS / 2), producers);
            for (LineProcess producer : producers) {
                producer.kill();
            }
            try (JdbcProducer checker = checker(pool).build()) {
                awaitEmptyOutbox();
                Set<String> inDoubt = ledger.openAfterChecks();
                assertEquals(Set.of(), without(inDoubt, openAtFailovers), "open without a failover");
                ledger.awaitNamedByStatus();
                inDoubt.forEach(
                        id -> admin.transactions().rollback(admin.transactions().find(id)));
                WAIT.until(
                        "the waiting messages",
                        () -> ledger.pending(PendingMessage.WAITING).isEmpty());
                verifyAfterFailovers(ledger, onFailedPrimaries, inDoubt);
            }
        }
    }

    /** A failover loses the commits that the replica has not received. Their messages may have been delivered. */
    private void verifyAfterFailovers(TopicWatch ledger, Set<String> onFailedPrimaries, Set<String> inDoubt)
            throws SQLException {
        // A failover that loses a round's commit brings its rows back, and the relay sends them again.
        Stream<String> delivered = ledger.delivered().stream();
        Map<String, Long> messages = (outbox ? delivered.distinct() : delivered)
                .collect(Collectors.groupingBy(
                        body -> body.substring(body.lastIndexOf(' ') + 1), Collectors.counting()));
        Set<String> complete = new HashSet<>(messages.keySet());
        complete.removeIf(id -> messages.get(id) != 2);
        Set<String> committed = transfersAt(url);
        Set<String> lost = without(onFailedPrimaries, committed);
        System.out.printf(
                "%s: %d committed transfers, %d in doubt; failovers lost %d commits: %d delivered, %d in doubt, %d rolled back%n",
                replicated.primary().kind(),
                committed.size(),
                inDoubt.size(),
                lost.size(),
                lost.stream().filter(complete::contains).count(),
                lost.stream().filter(inDoubt::contains).count(),
                without(without(lost, complete), inDoubt).size());
        assertEquals(Set.of(), without(committed, complete), "committed, and not delivered once");
        assertEquals(Set.of(), without(without(acknowledged, complete), lost), "acknowledged, and not delivered");
        assertEquals(Set.of(), without(without(messages.keySet(), committed), lost), "delivered, and never committed");
    }

    private static Set<String> without(Set<String> all, Set<String> excluded) {
        return all.stream().filter(id -> !excluded.contains(id)).collect(Collectors.toSet());
    }

    private static Set<String> transfersAt(String databaseUrl) throws SQLException {
        Set<String> ids = new HashSet<>();
        try (Connection connection = DriverManager.getConnection(databaseUrl);
                ResultSet rows = connection.createStatement().executeQuery("SELECT id FROM transfer")) {
            while (rows.next()) {
                ids.add(rows.getString(1));
            }
        }
        return ids;
    }

    private void transferUntil(long goal, LineProcess[] producers) throws Exception {
        WAIT.until(goal + " transfers", () -> {
            Stream.of(producers).forEach(producer -> producer.say("faster"));
            return committed() >= goal;
        });
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    void outageLongerThanAllChecks_losesNoCommittedMessage(Kind kind) throws Exception {
        start(kind, 1);
        try (HikariDataSource pool = LedgerProcess.pool(url);
                HikariDataSource checks = LedgerProcess.pool(url)) {
            checks.setMaximumPoolSize(1);
            try (JdbcProducer checker = checker(pool).checkDataSource(checks).build()) {
                // The checker gets no connection until the database is down.
                try (Connection held = checks.getConnection()) {
                    launch(Role.LEAVE_UNRESOLVED).kill();
                    database.kill();
                }
                TimeUnit.MILLISECONDS.sleep((CHECKS + 5L) * CHECK_MILLIS);
                // In outbox mode, the relays may have sent the rows before the outage.
                assertTrue(
                        outbox || stored() < LedgerProcess.UNRESOLVED_TRANSFERS,
                        "committed messages wait for the database");

                database.restart();
                launch(Role.APPLY);
                verify();
                assertEquals(LedgerProcess.UNRESOLVED_TRANSFERS / 2, committed());
            }
        }
    }

    private void awaitEmptyOutbox() throws Exception {
        WAIT.until("the relay", () -> !outbox || number("SELECT COUNT(*) FROM triad_outbox") == 0);
    }

    private void verify() throws Exception {
        awaitEmptyOutbox();
        try (Admin admin = admin()) {
            for (String group : cluster.groups()) {
                WAIT.until(
                        "the half messages of " + group,
                        () -> admin.brokerGroups().drainStatus(group).items().stream()
                                .noneMatch(item -> item.kind().equals(DrainStatus.Item.UNRESOLVED)));
            }
            long messages = 2 * committed();
            WAIT.until(messages + " effects", () -> number("SELECT SUM(version) FROM mirror") >= messages);
            assertEquals(messages, stored(), "delivered messages");
            assertEquals(
                    2,
                    admin.content(TOPIC).stream()
                            .filter(queue -> queue.endOffset() > 0)
                            .map(queue -> queue.queue().brokerName())
                            .distinct()
                            .count());
        }
        assertEquals(0, number("SELECT SUM(misplaced) FROM mirror"), "versions out of order");
        assertEquals(
                ACCOUNTS,
                number(
                        "SELECT COUNT(*) FROM account a JOIN mirror m ON a.id = m.id AND a.version = m.version AND a.balance = m.balance"));
    }

    private void start(Kind kind, int nodesPerGroup) throws Exception {
        assumeTrue(kind.isInstalled(), kind + " is not installed");
        database = DatabaseServer.start(kind);
        start(database.url(), nodesPerGroup);
    }

    private void start(String databaseUrl, int nodesPerGroup) throws Exception {
        url = databaseUrl;
        cluster = LocalCluster.start(ClusterSpec.in(directory.resolve("cluster"))
                .groups(2)
                .nodesPerGroup(nodesPerGroup)
                .nameServers(1)
                .brokerProperty("transactionTimeOut", "1000")
                .brokerProperty("transactionCheckInterval", Integer.toString(CHECK_MILLIS))
                .build());
        try (Connection connection = DriverManager.getConnection(url)) {
            Statements.update(connection, "CREATE TABLE transfer (id VARCHAR(64) PRIMARY KEY)");
            for (String table : List.of("account", "mirror")) {
                Statements.update(
                        connection,
                        "CREATE TABLE " + table
                                + " (id INT PRIMARY KEY, version BIGINT, balance BIGINT, misplaced INT)");
                Statements.update(
                        connection,
                        "INSERT INTO " + table + " VALUES "
                                + IntStream.range(0, ACCOUNTS)
                                        .mapToObj(id -> "(" + id + ", 0, 0, 0)")
                                        .collect(Collectors.joining(", ")));
            }
        }
        cluster.awaitReady(TIMEOUT);
        try (Admin admin = admin()) {
            admin.putTopic(TopicSpec.of(TOPIC, 4));
            admin.awaitRoute(TOPIC, cluster.groups());
        }
    }

    @AfterEach
    void stop() throws InterruptedException {
        try (DatabaseServer server = database;
                ReplicatedDatabase servers = replicated;
                LocalCluster brokers = cluster) {
            for (LineProcess process : started) {
                process.kill();
            }
        }
    }

    private LineProcess replace(LineProcess process, Role role) throws Exception {
        process.kill();
        return launch(role);
    }

    private LineProcess launch(Role role) throws Exception {
        CompletableFuture<String> first = new CompletableFuture<>();
        LineProcess process = LineProcess.start(
                OwnProgram.command(
                        LedgerProcess.class, role.name(), cluster.nameServerAddresses(), url, Boolean.toString(outbox)),
                directory.resolve(role + "-" + started.size() + ".log"),
                line -> {
                    if (line.equals(LedgerProcess.READY) || line.equals(LineProcess.ENDED)) {
                        first.complete(line);
                    } else if (line.startsWith(LedgerProcess.COMMITTED)) {
                        acknowledged.add(line.substring(LedgerProcess.COMMITTED.length()));
                    }
                });
        started.add(process);
        assertEquals(
                LedgerProcess.READY,
                first.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS),
                Files.readString(process.errors()));
        return process;
    }

    /** It sends nothing, and must get the checks of both broker groups. */
    private JdbcProducerBuilder checker(DataSource pool) {
        return JdbcProducer.builder(LedgerProcess.GROUP, pool)
                .outbox(outbox)
                .nameServers(cluster.nameServerAddresses());
    }

    private Admin admin() {
        return new Admin(cluster.nameServerAddresses(), TIMEOUT);
    }

    private long stored() {
        try (Admin admin = admin()) {
            return admin.content(TOPIC).stream()
                    .mapToLong(QueueContent::endOffset)
                    .sum();
        }
    }

    private long committed() throws SQLException {
        return number("SELECT SUM(version) FROM account") / 2;
    }

    private long number(String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url)) {
            return Statements.number(connection, sql);
        }
    }
}
