package io.triadmq.client.jdbc;

import io.triadmq.client.Credentials;
import io.triadmq.client.Tls;
import io.triadmq.client.Tracing;
import io.triadmq.client.consume.dedup.JdbcDedupStore;
import io.triadmq.client.internal.sql.ConnectionLease;
import io.triadmq.client.jdbc.internal.database.DatabaseChecks;
import io.triadmq.client.jdbc.internal.database.Schema;
import io.triadmq.client.jdbc.internal.outbox.Outbox;
import io.triadmq.client.jdbc.internal.outbox.OutboxMonitor;
import io.triadmq.client.jdbc.internal.outbox.OutboxRelayTracing;
import io.triadmq.client.jdbc.internal.outbox.OutboxTable;
import io.triadmq.client.jdbc.internal.outcome.CheckConnection;
import io.triadmq.client.jdbc.internal.outcome.OutcomeTable;
import io.triadmq.client.jdbc.internal.transaction.UnqualifiedGroupTracing;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.produce.ProducerBuilder;
import io.triadmq.client.produce.SharedConnections;
import io.triadmq.client.route.Namespace;
import io.triadmq.client.route.Settings;
import io.triadmq.protocol.message.NameRules;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Configures and starts a {@link JdbcProducer}. Not thread-safe.
 *
 * <p><b>The cost of the outbox mode.</b> The default mode writes one small row per transaction and takes 1 connection
 * from the pool. The outbox mode writes and deletes each whole message, and takes 1 more connection while it relays or
 * polls, and a third while it retries held rows. An idle producer writes a heartbeat every 5 s in both modes. In outbox
 * mode, one instance at a time sends per database and producer group, and delivery follows the commit after one more
 * database transaction and two requests, under load up to 20 ms later.
 *
 * <p><b>Delays in outbox mode.</b> {@code withDelay} counts from the transaction's INSERT. {@code withDelayLevel}
 * counts from the relay's send. Consumers see that send as the born time, and only the delay that remained then.
 *
 * <p><b>Failures in outbox mode.</b> If the connection breaks during the commit, {@code run} may throw
 * {@code CommitUnknownException} at once. The rows share the outcome of your data. Threads that wait in
 * {@code JdbcProducer.send} get a connection in arrival order, and all of them fail if the pool times out. A message
 * that no broker would accept, such as one above {@code maxMessageBytes}, fails its transaction and never becomes a
 * row.
 *
 * <p><b>ProxySQL.</b> The producer identifies the server by reading variables such as {@code @@hostname}. By ProxySQL's
 * manual, such a query ends multiplexing on its connection for good, so each pooled connection would soon hold a server
 * connection. The producer sets no variable, so a rule can exempt its queries: {@code INSERT INTO mysql_query_rules
 * (rule_id, active, match_digest, multiplex) VALUES (1, 1, '@@hostname|@@innodb_flush_log_at_trx_commit|@@sync_binlog',
 * 2)}, followed by {@code LOAD MYSQL QUERY RULES TO RUNTIME} and {@code SAVE MYSQL QUERY RULES TO DISK}. Choose a free
 * {@code rule_id} below those of your routing rules. Route all of the producer's statements to the primary, also its
 * {@code SELECT}s. This rule has not been run against ProxySQL.
 *
 * <p><b>Druid.</b> The library works behind Druid's {@code filters: stat,wall} with their default settings. Druid
 * cannot parse or does not allow a few of the library's statements, so the library runs those on the driver's own
 * connection, through JDBC's {@code unwrap}. Leave the filter's {@code wrapAllow} on. These statements include the
 * count of sends above READ COMMITTED, the repair of the outbox's sequence, the durability and replication checks,
 * MySQL's {@code SET TRANSACTION} and a check's shared lock, the search for an outbox table, and H2's heartbeat. Their
 * text contains none of your data. All your own statements pass through the filters.
 *
 * <p><b>Driver options.</b> The tests run with PostgreSQL's {@code preferQueryMode}, {@code prepareThreshold},
 * {@code reWriteBatchedInserts}, {@code stringtype}, {@code autosave}, {@code cleanupSavepoints}, {@code currentSchema}
 * and {@code defaultRowFetchSize}. On MySQL and MariaDB they run with {@code rewriteBatchedStatements},
 * {@code useServerPrepStmts}, {@code useAffectedRows}, {@code useLocalSessionState}, {@code allowMultiQueries} and time
 * zones, on MySQL also with {@code cachePrepStmts}, {@code cacheResultSetMetadata}, {@code useCursorFetch} and
 * {@code elideSetAutoCommits}, and on MariaDB with {@code useBulkStmts}.
 *
 * <p>Do not set MySQL's {@code useLocalTransactionState}. With it, Connector/J 26.10 skips a {@code commit()} or {@code
 * rollback()} that follows {@code isValid()}, so a failed transaction can take effect. With {@code autosave=always},
 * the driver undoes only a failed statement, so a callback that ignores the failure commits its other work and its
 * messages. Above READ COMMITTED, that option needs a recent PostgreSQL driver, such as 42.7.15. Older drivers break
 * {@code SET TRANSACTION}. With {@code binlog_format=STATEMENT}, InnoDB refuses the producer's writes at READ
 * COMMITTED. Behind PgBouncer before version 1.21, add {@code prepareThreshold=0} to the URL.
 */
public final class JdbcProducerBuilder {
    /** A producer group's name has at most 120 characters, and {@code Schema.qualify} appends 15. */
    private static final int MAX_GROUP_LENGTH = 105;

    /**
     * Allows only plain SQL names, because the prefix is concatenated into statements. The length is limited, because
     * PostgreSQL truncates names to 63 characters.
     */
    private static final Pattern TABLE_PREFIX = Pattern.compile("([A-Za-z_]\\w*\\.)?[A-Za-z_]\\w{0,49}");

    final String group;
    final DataSource database;

    /** The application's own stores that the clean-up covers, each with the consumer groups that use it. */
    final Map<JdbcDedupStore, Set<String>> cleanedStores = new HashMap<>();

    Consumer<ProducerBuilder> producerSettings = producer -> {};
    Namespace namespace = Namespace.NONE;
    SharedConnections connections = new SharedConnections();
    boolean createTables = true;
    boolean compareContent = true;
    Duration retention = Duration.ofDays(7);
    Duration closeTimeout = Duration.ofSeconds(10);
    Duration outboxPollInterval = Duration.ofMillis(250);

    @Nullable
    Duration firstCheckAfter;

    @Nullable
    DataSource checkDataSource;

    @Nullable
    Tracing tracing;

    private boolean outbox;
    private String tablePrefix = Schema.DEFAULT_PREFIX;

    JdbcProducerBuilder(String group, DataSource database) {
        requireGroupName(group);
        if (group.length() > MAX_GROUP_LENGTH) {
            throw new IllegalArgumentException(
                    "the producer group of a JdbcProducer has at most " + MAX_GROUP_LENGTH + " characters: " + group);
        }
        this.group = group;
        this.database = Settings.given("database", database);
    }

    static void requireGroupName(String name) {
        String problem = NameRules.groupProblem(name);
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
    }

    /** See {@link ProducerBuilder#nameServers}. */
    public JdbcProducerBuilder nameServers(String list) {
        return addProducerSetting(producer -> producer.nameServers(list));
    }

    /** See {@link ProducerBuilder#credentials}. */
    public JdbcProducerBuilder credentials(Credentials user) {
        return addProducerSetting(producer -> producer.credentials(user));
    }

    /** See {@link ProducerBuilder#tls}. */
    public JdbcProducerBuilder tls(Tls value) {
        return addProducerSetting(producer -> producer.tls(value));
    }

    /** See {@link ProducerBuilder#namespace}. */
    public JdbcProducerBuilder namespace(String name) {
        namespace = Namespace.of(name);
        return addProducerSetting(producer -> producer.namespace(name));
    }

    /** See {@link ProducerBuilder#tracing}. */
    public JdbcProducerBuilder tracing(Tracing listener) {
        tracing = new UnqualifiedGroupTracing(group, Settings.given("tracing", listener));
        return this;
    }

    /**
     * Whether transactions write their messages to the table {@code triad_outbox}, from which the producer sends them after the
     * commit; default false. Transactions then never wait for a broker, and commit while the brokers are down. Each message is
     * still stored once, and in commit order per key.
     *
     * <p>All producers of a producer group must use the same mode. {@code docs/develop/outbox.md} has the steps for a change.
     */
    public JdbcProducerBuilder outbox(boolean enabled) {
        outbox = enabled;
        return this;
    }

    /**
     * How often an idle relay looks for rows that other programs have inserted; default 250 ms. The producer's own commits wake the
     * relay at once.
     *
     * @throws IllegalArgumentException unless the value is between 1 ms and 10 s
     */
    public JdbcProducerBuilder outboxPollInterval(Duration interval) {
        if (Settings.given("outboxPollInterval", interval).compareTo(Duration.ofMillis(1)) < 0
                || interval.compareTo(Duration.ofSeconds(10)) > 0) {
            throw new IllegalArgumentException("outboxPollInterval must be between 1 ms and 10 s, got " + interval);
        }
        outboxPollInterval = interval;
        return this;
    }

    /** Applies the settings to the underlying producer. */
    void configure(ProducerBuilder producer) {
        producerSettings.accept(producer);
        if (tracing != null) {
            producer.tracing(outbox ? new OutboxRelayTracing(tracing) : tracing);
        }
    }

    private OutboxTable outboxTable(Schema schema) {
        return new OutboxTable(schema, namespace.onWire(group));
    }

    /** See {@link ProducerBuilder#maxMessageBytes}. */
    public JdbcProducerBuilder maxMessageBytes(int bytes) {
        return addProducerSetting(producer -> producer.maxMessageBytes(bytes));
    }

    /**
     * How long a transaction, which holds its locks meanwhile, waits for a half message to be stored; default 5 s.
     * In outbox mode only the relay waits.
     *
     * @throws IllegalArgumentException if the value is not positive
     */
    public JdbcProducerBuilder sendTimeout(Duration timeout) {
        return addProducerSetting(producer -> producer.sendTimeout(timeout));
    }

    /**
     * Validates a setting of the underlying producer now, and keeps it for {@link #build}. That producer's builder
     * cannot be created earlier, because the producer group's full name includes the database's id.
     */
    private JdbcProducerBuilder addProducerSetting(Consumer<ProducerBuilder> setting) {
        setting.accept(Producer.builder(group));
        producerSettings = producerSettings.andThen(setting);
        return this;
    }

    /**
     * Shares the connections to the cluster, and their threads, with the producers of other databases. While it shares
     * them, a producer reserves a database connection for checks only for a minute after each transaction.
     *
     * @throws IllegalArgumentException if the argument is null
     */
    public JdbcProducerBuilder sharedConnections(SharedConnections shared) {
        connections = Settings.given("sharedConnections", shared);
        return this;
    }

    /**
     * The longest time that {@link JdbcProducer#close} waits for transactions and for the clean-up; default 10 s.
     *
     * @throws IllegalArgumentException if the value is not positive
     */
    public JdbcProducerBuilder closeTimeout(Duration timeout) {
        closeTimeout = Settings.positive("closeTimeout", timeout);
        return this;
    }

    /**
     * When the brokers first check an unresolved message; by default after their {@code transactionTimeOut}, 6 s. A
     * crashed process delays its sharding keys for this long. An early check does no harm.
     *
     * @param time whole seconds, at least 1 s and less than 7 days
     * @throws IllegalArgumentException if the time is out of range
     */
    public JdbcProducerBuilder firstCheckAfter(Duration time) {
        if (Settings.given("firstCheckAfter", time).toSeconds() < 1 || time.toDays() >= 7) {
            throw new IllegalArgumentException(
                    "firstCheckAfter must be at least 1 s and less than 7 days, got " + time);
        }
        firstCheckAfter = time;
        return this;
    }

    /**
     * A pool for checks, to the same primary. By default the producer reserves one connection of the application's data
     * source, so that checks work while that pool is exhausted. It reserves none of a pool of 1.
     *
     * @throws IllegalArgumentException if the argument is null
     */
    public JdbcProducerBuilder checkDataSource(DataSource source) {
        checkDataSource = Settings.given("checkDataSource", source);
        return this;
    }

    /**
     * The start of the tables' names, which may include a schema; default {@code triad_}.
     *
     * @throws IllegalArgumentException if the prefix is not a plain SQL name of at most 50 characters
     */
    public JdbcProducerBuilder tablePrefix(String prefix) {
        if (!TABLE_PREFIX.matcher(Settings.given("tablePrefix", prefix)).matches()) {
            throw new IllegalArgumentException(
                    "tablePrefix must be an SQL name of at most 50 characters, such as triad_ or shop.triad_, got '"
                            + prefix + "'");
        }
        tablePrefix = prefix;
        return this;
    }

    /**
     * Whether the producer creates missing tables, in {@link #build} and after they were dropped; default true. With false, it also
     * leaves emptied tables alone until its next transaction.
     */
    public JdbcProducerBuilder createTables(boolean create) {
        createTables = create;
        return this;
    }

    /**
     * Whether {@link JdbcProducer#once}, {@link JdbcTransaction#markOnce} and {@link JdbcTransaction#markAll} tell
     * messages of RocketMQ's clients apart by their {@linkplain io.triadmq.client.consume.dedup.DedupKey content} as
     * well as by their id; default true. Turn it off if the senders set {@code UNIQ_KEY} on purpose, so that equal ids
     * mean the same message.
     */
    public JdbcProducerBuilder compareContent(boolean compare) {
        compareContent = compare;
        return this;
    }

    /**
     * How much older than the brokers' oldest relevant message a row must be before it is deleted; default 7 days. Make
     * it longer than the age of any broker backup that you would restore.
     *
     * @throws IllegalArgumentException if the value is not positive
     */
    public JdbcProducerBuilder retention(Duration time) {
        retention = Settings.positive("retention", time);
        return this;
    }

    /**
     * Also deletes the old marks of a store that the application made. Call it for each consumer group that uses the
     * store's scope.
     *
     * @throws IllegalArgumentException if the group's name is invalid
     */
    public JdbcProducerBuilder cleanUp(JdbcDedupStore store, String consumerGroup) {
        requireGroupName(consumerGroup);
        cleanedStores
                .computeIfAbsent(Settings.given("store", store), absent -> new HashSet<>())
                .add(consumerGroup);
        return this;
    }

    /**
     * Starts the producer, which answers checks from now on. It waits up to 1 s while the producer resolves its group's
     * overdue transactions. The database must be reachable and writable; the brokers need not be.
     *
     * @throws SQLException if the database is unreachable, or the tables cannot be created or used
     */
    public JdbcProducer build() throws SQLException {
        OutcomeTable table;
        OutboxMonitor monitor;
        try (ConnectionLease connection = ConnectionLease.readCommitted(database)) {
            Schema schema = Schema.open(connection.get(), tablePrefix, createTables);
            if (outbox) {
                schema = schema.withOutbox();
                Outbox.prepareDatabase(connection.get(), outboxTable(schema), createTables);
            }
            table = new OutcomeTable(connection.get(), schema, namespace.onWire(group));
            DatabaseChecks.warnOfDurabilityRisks(connection.get(), schema.dialect());
            monitor = new OutboxMonitor(outboxTable(schema), connection.get());
        }
        CheckConnection checkConnection = new CheckConnection(Objects.requireNonNullElse(checkDataSource, database));
        try {
            if (checkDataSource == null) {
                checkConnection.reserve();
            } else {
                table.requireSameServer(checkConnection.get());
                checkConnection.release();
            }
            return new JdbcProducer(this, table, checkConnection, monitor);
        } catch (SQLException | RuntimeException e) {
            checkConnection.close();
            throw e;
        }
    }
}
