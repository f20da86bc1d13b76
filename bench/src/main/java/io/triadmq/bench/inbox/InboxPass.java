package io.triadmq.bench.inbox;

import io.triadmq.bench.cluster.Cluster;
import io.triadmq.bench.measure.Proc;
import io.triadmq.database.DatabaseServer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Lets one consumer process apply the backlog to empty tables, measures it, and verifies its effects. Used by one thread.
 *
 * <p>The consumer reads the variables {@code SYSTEM} ({@code kafka} or {@code triadmq}), {@code SERVERS} (separated by semicolons),
 * {@code GROUP}, {@code TOPICS} (separated by commas) and {@code DATABASE_URL}. Its effect counts a payment in its account, and
 * counts a fault if that payment is not the account's next one.
 *
 * @param consumers the directory in which {@code bench/inbox} has installed the consumers
 * @param home takes the consumers' output and log files
 */
public record InboxPass(DatabaseServer database, InboxBacklog backlog, Path consumers, Path home, Duration window) {
    private static final Duration WARM_UP = Duration.ofSeconds(2);
    private static final Duration START_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration POLL = Duration.ofMillis(250);

    /** The rate, and the CPU time per message in microseconds. The servers' time includes that of their JIT compilers. */
    public record Figures(
            double perSecond,
            double consumerMicros,
            double databaseMicros,
            double serverMicros,
            double compilerMicros) {}

    private record Sample(
            long nanos,
            double epochSeconds,
            double consumer,
            double database,
            double servers,
            Map<Long, Double> compilers) {
        /** A JVM ends idle compiler threads, so each thread is compared with itself. */
        double compilersSince(Sample earlier) {
            return compilers.entrySet().stream()
                    .mapToDouble(thread -> thread.getValue() - earlier.compilers.getOrDefault(thread.getKey(), 0.0))
                    .sum();
        }
    }

    /** @throws IllegalStateException if the consumer ends or stalls, or an effect is missing, repeated or out of order */
    public Figures run(RecipeLanguage language, Variant variant, Cluster cluster, String group) throws Exception {
        createTables();
        Process consumer = start(language, variant, cluster, group);
        try (Connection connection = DriverManager.getConnection(database.url())) {
            if (!waitUntilApplied(connection, consumer, 1, START_TIMEOUT)) {
                throw failure("the consumer has applied nothing");
            }
            // The end of a backlog has small batches, and Kafka's consumers have fetched it long before.
            int most = backlog.messages() / 4 * 3;
            var _ = waitUntilApplied(connection, consumer, most / 3, WARM_UP);
            Sample begin = sample(connection, consumer, cluster);
            var _ = waitUntilApplied(connection, consumer, most, window);
            Sample end = sample(connection, consumer, cluster);
            consumer.destroyForcibly().waitFor();
            verify(connection);
            double perSecond = rate(connection, begin);
            double micros = 1e6 / (perSecond * (end.nanos - begin.nanos) / 1e9);
            return new Figures(
                    perSecond,
                    (end.consumer - begin.consumer) * micros,
                    (end.database - begin.database) * micros,
                    (end.servers - begin.servers) * micros,
                    end.compilersSince(begin) * micros);
        } finally {
            consumer.destroyForcibly().waitFor();
        }
    }

    private void createTables() throws IOException {
        database.execute(
                "DROP TABLE IF EXISTS inbox, accounts",
                Files.readString(consumers.resolve("inbox-postgresql.sql")),
                "CREATE TABLE accounts (id INT PRIMARY KEY, payments INT NOT NULL, faults INT NOT NULL) WITH (fillfactor = 50)",
                // Account 0 takes the empty messages with which the bench tests Kafka's new partitions.
                "INSERT INTO accounts SELECT generate_series(0, " + InboxBacklog.ACCOUNTS + "), 0, 0",
                "ANALYZE accounts");
    }

    private Process start(RecipeLanguage language, Variant variant, Cluster cluster, String group) throws IOException {
        // The kernel ends the consumer if the bench dies.
        List<String> command = new ArrayList<>(List.of("setpriv", "--pdeathsig=KILL"));
        command.addAll(language.command(consumers.resolve(variant == Variant.RELEASED_RECIPE ? "0.8.0" : "current")));
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output().toFile());
        URI url = URI.create(database.url().substring("jdbc:".length()));
        boolean isKafka = variant == Variant.KAFKA;
        String idle = variant == Variant.WITH_IDLE_TOPIC ? "," + InboxBacklog.IDLE_TOPIC : "";
        builder.environment()
                .putAll(Map.of(
                        "HOME",
                        home.toString(),
                        "SYSTEM",
                        isKafka ? "kafka" : "triadmq",
                        "SERVERS",
                        isKafka ? cluster.nameServers() : firstNode(cluster),
                        "GROUP",
                        group,
                        "TOPICS",
                        InboxBacklog.TOPIC + idle,
                        "DATABASE_URL",
                        "postgresql://test@" + url.getAuthority() + url.getPath()));
        return builder.start();
    }

    /** The Node SDK takes only one address. */
    private static String firstNode(Cluster cluster) {
        return cluster.grpcEndpoints().split(";", -1)[0];
    }

    /** Returns false if the time has ended first. */
    private boolean waitUntilApplied(Connection connection, Process consumer, int messages, Duration time)
            throws Exception {
        long deadline = System.nanoTime() + time.toNanos();
        while (System.nanoTime() - deadline < 0) {
            Thread.sleep(POLL);
            if (!consumer.isAlive()) {
                throw failure("the consumer has ended");
            }
            if (query(connection, "SELECT sum(payments) FROM accounts").getFirst() >= messages) {
                return true;
            }
        }
        return false;
    }

    private static Sample sample(Connection connection, Process consumer, Cluster cluster) throws SQLException {
        List<Long> backends =
                query(connection, "SELECT pid FROM pg_stat_activity WHERE pid <> pg_backend_pid()").stream()
                        .map(Double::longValue)
                        .toList();
        return new Sample(
                System.nanoTime(),
                System.currentTimeMillis() / 1e3,
                Proc.cpuSeconds(List.of(consumer.pid())),
                Proc.cpuSeconds(backends),
                Proc.cpuSeconds(cluster.pids()),
                Proc.compilerSeconds(cluster.pids()));
    }

    /** The keys of a transaction have about its start time. Counting from start to start keeps large batches from blurring the rate. */
    private double rate(Connection connection, Sample begin) throws IOException, SQLException {
        double perSecond = query(connection, """
                WITH measured AS (SELECT extract(epoch FROM applied_at) AS start FROM inbox WHERE applied_at > to_timestamp(%s))
                SELECT count(*) FILTER (WHERE start < (SELECT max(start) FROM measured)) / nullif(max(start) - min(start), 0)
                FROM measured""".formatted(begin.epochSeconds)).getFirst();
        if (perSecond == 0) {
            throw failure("the window has fewer than two transactions");
        }
        return perSecond;
    }

    private void verify(Connection connection) throws IOException, SQLException {
        double faults = query(
                        connection,
                        "SELECT sum(faults) FILTER (WHERE id > 0) + abs(sum(payments) - (SELECT count(*) FROM inbox)) FROM accounts")
                .getFirst();
        if (faults != 0) {
            throw failure((long) faults + " effects are missing, repeated or out of order");
        }
    }

    /** Returns the first column, with 0 for NULL. */
    private static List<Double> query(Connection connection, String sql) throws SQLException {
        List<Double> column = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            while (rows.next()) {
                column.add(rows.getDouble(1));
            }
        }
        return column;
    }

    private Path output() {
        return home.resolve("consumer.out");
    }

    private IllegalStateException failure(String problem) throws IOException {
        String text = Files.readString(output());
        return new IllegalStateException(
                problem + "; its output ends with:\n" + text.substring(Math.max(0, text.length() - 2_000)));
    }
}
