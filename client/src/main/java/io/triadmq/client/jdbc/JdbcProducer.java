package io.triadmq.client.jdbc;

import io.triadmq.client.Message;
import io.triadmq.client.SendRefusedException;
import io.triadmq.client.consume.dedup.BatchDedupStore;
import io.triadmq.client.consume.dedup.DedupKey;
import io.triadmq.client.consume.dedup.DedupStore;
import io.triadmq.client.consume.dedup.JdbcDedupStore;
import io.triadmq.client.consume.dedup.OnceListener;
import io.triadmq.client.internal.sql.ConnectionLease;
import io.triadmq.client.jdbc.internal.binding.BindingRow;
import io.triadmq.client.jdbc.internal.binding.RelayPermit;
import io.triadmq.client.jdbc.internal.cleanup.TableCleaner;
import io.triadmq.client.jdbc.internal.database.Schema;
import io.triadmq.client.jdbc.internal.database.TransactionOrigin;
import io.triadmq.client.jdbc.internal.outbox.DefaultModeWatch;
import io.triadmq.client.jdbc.internal.outbox.Outbox;
import io.triadmq.client.jdbc.internal.outbox.OutboxMonitor;
import io.triadmq.client.jdbc.internal.outbox.RelayTransactions;
import io.triadmq.client.jdbc.internal.outcome.AbandonedTransactions;
import io.triadmq.client.jdbc.internal.outcome.ActiveTransactions;
import io.triadmq.client.jdbc.internal.outcome.CheckConnection;
import io.triadmq.client.jdbc.internal.outcome.OutcomeQuery;
import io.triadmq.client.jdbc.internal.outcome.OutcomeReader;
import io.triadmq.client.jdbc.internal.outcome.OutcomeTable;
import io.triadmq.client.jdbc.internal.outcome.SendConnections;
import io.triadmq.client.jdbc.internal.outcome.TransactionIds;
import io.triadmq.client.jdbc.internal.transaction.CounterPolicy;
import io.triadmq.client.jdbc.internal.transaction.NestedTransactions;
import io.triadmq.client.produce.HalfProducer;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.client.route.Settings;
import io.triadmq.protocol.transaction.AbandonedPage;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends messages as part of database transactions. They are delivered if and only if their transaction commits. Transactions that
 * lock a common row are delivered in commit order per sharding key.
 *
 * <pre>{@code
 * producer.run(tx -> {
 *     markPaid(tx.connection(), order);
 *     tx.send(new Message("Orders", body).withShardingKey(order.id()));
 * });
 * }</pre>
 *
 * <p>The producer keeps the outcomes in a table, answers the brokers' checks from it, and deletes old rows. Build it
 * when the application starts: it also resolves the messages that a crashed process left. Thread-safe; one per database
 * is enough. By default it reserves a pooled connection for the checks, and exchanges that connection every second.
 *
 * <p>By default a transaction waits for the brokers before it commits. In {@linkplain JdbcProducerBuilder#outbox outbox
 * mode} it does not. The producer supports PostgreSQL, MySQL, MariaDB and H2, and refuses other products.
 *
 * <p><b>Failures.</b> If the callback ignores a deadlock, or any failed statement in PostgreSQL, {@code run} throws. It
 * also throws if a rollback has undone a mark of {@code markOnce}. Retry serialization failures as usual. After a
 * failed commit, {@code run} waits up to 10 s for the outcome before it throws {@code CommitUnknownException}.
 *
 * <p><b>Short jobs.</b> A job may build a producer, run one transaction and close it. If a run crashes, the next run
 * resolves its transaction, and needs only a producer's rights for that. {@code close} waits 3 s for a broker group
 * that is down.
 *
 * <p><b>Effect on your statements.</b> Your statements give the same results with and without the producer, at every
 * isolation level. No statement of the producer starts your transaction's snapshot before your last statement. The
 * producer changes no setting of your session, apart from its own counter {@code triadmq.sent} on PostgreSQL. It
 * commits your work only in {@code run}, {@code once} and {@code tx.commit()}. The tests run through HikariCP, Druid,
 * DBCP2, Tomcat's pool and Spring's {@code LazyConnectionDataSourceProxy}.
 *
 * <p><b>Durability.</b> On PostgreSQL, the producer turns {@code synchronous_commit} on for a transaction with messages
 * or marks, because a crash could otherwise lose the rows of a delivered message. At its start it warns of MySQL's
 * flush settings, of {@code fsync = off} and of the asynchronous replicas that it can see, because it cannot prevent
 * those losses.
 *
 * <p><b>Producer group.</b> Brokers and tools show the producer group with the database's id, such as
 * {@code shop-db3f9a1c22e0b1}. Checks therefore never reach a producer with another database or with its own check. Let
 * the old processes close normally before you rename a producer group or change {@code tablePrefix}. Databases that
 * were made from one template have the same id, and so the same producer group. The brokers tell them apart, and ask a
 * producer of the transaction's own database first.
 */
public final class JdbcProducer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(JdbcProducer.class);

    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(10);

    /**
     * How long the constructor waits while overdue transactions are resolved. A short job that never calls
     * {@link #close} would otherwise exit before that.
     */
    private static final long START_WAIT_MILLIS = 1_000;

    /**
     * A producer that shares its broker connections stops reserving a database connection after this time without a
     * transaction.
     */
    private static final long IDLE_MILLIS = 60_000;

    /** The body of a transaction. An exception rolls it back. */
    @FunctionalInterface
    public interface Work<E extends Exception> {
        /** Runs the statements and sends. The producer commits when this method returns. */
        void run(JdbcTransaction transaction) throws SQLException, E;
    }

    /** The body of a transaction that has a result. */
    @FunctionalInterface
    public interface Computation<T, E extends Exception> {
        /** Runs the statements and sends, and returns the result. The producer then commits. */
        T call(JdbcTransaction transaction) throws SQLException, E;
    }

    private final DataSource database;
    private final Schema schema;

    /** The producer group as the brokers see it, with the database's id. */
    private final String group;

    private final Duration closeTimeout;
    private final TransactionIds ids = new TransactionIds();
    private final ActiveTransactions active = new ActiveTransactions();
    private final NestedTransactions nested = new NestedTransactions();
    private final Map<String, JdbcDedupStore> dedupStores = new ConcurrentHashMap<>();
    private final OutcomeTable table;
    private final OutcomeReader reader;
    private final SendConnections sendConnections;
    private final HalfProducer halfProducer;
    private final AbandonedTransactions abandoned;
    private final TableCleaner cleaner;
    private final TransactionContext context;
    private final OutboxMonitor outboxMonitor;
    private final DefaultModeWatch defaultModeWatch;

    /** Null in the default mode. */
    private final @Nullable Outbox outbox;

    private volatile long lastJoinMillis = ClientRuntime.monotonicMillis() - IDLE_MILLIS;
    private volatile boolean closed;

    JdbcProducer(
            JdbcProducerBuilder config,
            OutcomeTable table,
            CheckConnection checkConnection,
            OutboxMonitor outboxMonitor) {
        this.database = config.database;
        this.schema = table.schema();
        this.group = schema.qualify(config.group);
        this.closeTimeout = config.closeTimeout;
        this.table = table;
        this.reader = new OutcomeReader(table, checkConnection, config.createTables, this::mayReserveConnection);
        this.sendConnections = new SendConnections(database, reader);
        this.halfProducer = new HalfProducer(
                group,
                config::configure,
                config.firstCheckAfter,
                (id, origin, senderConnected) -> check(id, origin, senderConnected, /* listedAsAbandoned= */ false)
                        .join(),
                () -> table.currentOrigin().encode(),
                config.connections);
        this.abandoned = new AbandonedTransactions(halfProducer, group, this::checkAbandoned);
        RelayPermit permit = schema.hasOutbox()
                ? new RelayPermit(
                        new BindingRow(schema, config.namespace.onWire(config.group)),
                        table.heartbeats(),
                        reader,
                        halfProducer,
                        outboxMonitor::describeLastCount)
                : null;
        this.cleaner = new TableCleaner(
                config.database,
                config.group,
                config.retention,
                config.cleanedStores,
                schema,
                halfProducer.runtime(),
                permit);
        this.outboxMonitor = outboxMonitor;
        this.defaultModeWatch = new DefaultModeWatch(outboxMonitor, database, halfProducer.runtime());
        this.outbox = permit != null
                ? new Outbox(
                        outboxMonitor,
                        database,
                        table.serverInfoQuery(),
                        new RelayTransactions(halfProducer, ids, table, reader, active, permit),
                        config.outboxPollInterval,
                        config.tracing)
                : null;
        this.context = new TransactionContext(
                schema.dialect(),
                table,
                reader,
                active,
                this::markStoreOf,
                config.compareContent,
                this::run,
                new CounterPolicy(),
                new UnclosedTransactions(),
                outbox);
        reader.start();
        cleaner.start();
        await(abandoned.resolveDue(), ClientRuntime.monotonicMillis() + START_WAIT_MILLIS);
        if (outbox != null) {
            outbox.start();
        } else {
            defaultModeWatch.start();
        }
    }

    private boolean mayReserveConnection() {
        return !halfProducer.sharesConnections() || ClientRuntime.monotonicMillis() - lastJoinMillis < IDLE_MILLIS;
    }

    /** Waits for background work, and returns whether it succeeded before the deadline on the monotonic clock. */
    private boolean await(CompletableFuture<Void> work, long deadline) {
        try {
            work.get(deadline - ClientRuntime.monotonicMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("producer group {} leaves unfinished work to its other producers", group, e);
        }
        return false;
    }

    /**
     * Returns a builder for a producer.
     *
     * @param group the producer group, which is the same in all processes of the application
     * @param database the primary, usually behind a connection pool
     * @throws IllegalArgumentException if the group's name is invalid or has more than 105 characters
     */
    public static JdbcProducerBuilder builder(String group, DataSource database) {
        return new JdbcProducerBuilder(group, database);
    }

    /**
     * Runs the work in a new transaction and commits it.
     *
     * @throws CommitUnknownException if the outcome is unknown; after any other exception nothing is committed or delivered
     * @throws io.triadmq.client.SendException if the brokers did not store a message
     */
    public <E extends Exception> void run(Work<E> work) throws SQLException, E {
        Settings.given("work", work);
        this.<Boolean, E>execute(transaction -> {
            work.run(transaction);
            return true;
        });
    }

    /**
     * Sends one message in a transaction of its own, with the outcomes of {@link #run}. In outbox mode it also works while the pool is
     * exhausted, on the connection that the producer reserves for checks.
     *
     * @throws SQLException if a database operation fails
     */
    public void send(Message message) throws SQLException {
        Computation<Boolean, RuntimeException> work = transaction -> {
            transaction.send(message);
            return true;
        };
        if (outbox == null) {
            execute(work);
            return;
        }
        nested.requireNoBatch();
        reader.recreateMissingTables();
        try (SendConnections.Loan loan = sendConnections.borrow();
                JdbcTransaction transaction = joinManaged(loan.connection())) {
            transaction.execute(work);
        }
    }

    /** As {@link #run}, and returns the work's result. */
    public <T, E extends Exception> T call(Computation<T, E> work) throws SQLException, E {
        return execute(Settings.given("work", work));
    }

    private <T, E extends Exception> T execute(Computation<T, E> work) throws SQLException, E {
        nested.requireNoBatch();
        // Create the tables before borrowing a connection, because the reader may need the pool's only one.
        reader.recreateMissingTables();
        try (ConnectionLease connection = ConnectionLease.from(database);
                JdbcTransaction transaction = joinManaged(connection.get())) {
            return transaction.execute(work);
        }
    }

    /**
     * Joins a transaction that the caller or a framework controls. See {@link JdbcTransaction} for how to end it.
     *
     * @param connection to this producer's database, without auto-commit
     * @throws SQLException if a database operation fails
     * @throws IllegalArgumentException if the connection has auto-commit on
     * @throws SendRefusedException if the producer is closed
     * @throws IllegalStateException if this thread has committed its last joined transaction without {@link
     *     JdbcTransaction#prepare}, and has not closed it; this method first sends the messages of that transaction
     */
    public JdbcTransaction join(Connection connection) throws SQLException {
        return join(connection, /* managed= */ false);
    }

    /**
     * As {@link #join}, for a framework that always calls {@link JdbcTransaction#prepare} before the commit, and that closes the
     * transaction while it still holds the connection. A deduplication mark then never starts the transaction's snapshot.
     */
    public JdbcTransaction joinManaged(Connection connection) throws SQLException {
        return join(connection, /* managed= */ true);
    }

    private JdbcTransaction join(Connection connection, boolean managed) throws SQLException {
        if (closed) {
            throw new SendRefusedException(
                    SendRefusedException.Reason.CLOSED, SendRefusedException.NO_CODE, "the producer is closed");
        }
        if (Settings.given("connection", connection).getAutoCommit()) {
            throw new IllegalArgumentException(
                    "the connection has no transaction to join; call setAutoCommit(false) first");
        }
        nested.requireNoBatch();
        if (!managed) {
            context.unclosed().closeAbandoned();
        }
        lastJoinMillis = ClientRuntime.monotonicMillis();
        table.heartbeats().allowRefill();
        reader.recreateMissingTables();
        String id = ids.next();
        return new JdbcTransaction(context, id, connection, halfProducer.newBatch(id), managed);
    }

    /**
     * Returns a listener that processes each message in one transaction. The effect's updates and sends happen exactly
     * once, however often the message is delivered. With {@link OnceListener#batched()}, waiting messages share a
     * transaction.
     *
     * @param consumerGroup the consumer group of the consumer that gets the listener
     * @throws IllegalArgumentException if the consumer group's name is invalid
     */
    public OnceListener<JdbcTransaction> once(
            String consumerGroup, OnceListener.MessageEffect<JdbcTransaction> effect) {
        return OnceListener.byDedupKey(
                context::dedupKeyOf, dedupStore(consumerGroup), Settings.given("effect", effect));
    }

    /**
     * Returns the deduplication store that {@link #once} uses. Pass it to {@link OnceListener#by} to deduplicate by a
     * key of the application, or use it with another kind of consumer.
     *
     * @throws IllegalArgumentException if the consumer group's name is invalid
     */
    public DedupStore<JdbcTransaction> dedupStore(String consumerGroup) {
        var unused = markStoreOf(consumerGroup); // Checks the name, and starts the clean-up of its marks.
        return new BatchDedupStore<>() {
            @Override
            public boolean runOnce(String key, Effect<? super JdbcTransaction> effect) throws Exception {
                return runOnce(DedupKey.of(Settings.given("key", key)), effect);
            }

            @Override
            public boolean runOnce(DedupKey key, Effect<? super JdbcTransaction> effect) throws Exception {
                return execute(transaction -> {
                    boolean first =
                            transaction.markKeys(consumerGroup, List.of(key)).isNew(0);
                    if (first) {
                        effect.run(transaction);
                    }
                    return first;
                });
            }

            @Override
            public void runBatch(List<String> keys, Effects<? super JdbcTransaction> effects) throws Exception {
                runBatchOf(keys.stream().map(DedupKey::of).toList(), effects);
            }

            @Override
            public void runBatchOf(List<DedupKey> keys, Effects<? super JdbcTransaction> effects) throws Exception {
                run(transaction ->
                        nested.run(() -> effects.run(transaction.markKeys(consumerGroup, keys), transaction)));
            }
        };
    }

    /** Returns the store for a consumer group's marks. The first call also adds the consumer group to the clean-up. */
    private JdbcDedupStore markStoreOf(String consumerGroup) {
        return dedupStores.computeIfAbsent(Settings.given("consumerGroup", consumerGroup), name -> {
            JdbcProducerBuilder.requireGroupName(name);
            JdbcDedupStore store = new JdbcDedupStore(
                    database,
                    schema.dedupTable(),
                    halfProducer.runtime().namespace().onWire(name));
            cleaner.addConsumerGroup(name);
            return store;
        });
    }

    /** Finds the outcome of a half message that a broker has listed as abandoned. */
    private CompletableFuture<Resolution> checkAbandoned(AbandonedPage.Entry half) {
        // Until the check is due, a disconnected sender may only be reconnecting.
        boolean senderMayBeAlive = half.senderConnected() || !half.due();
        return check(half.transactionId(), half.origin(), senderMayBeAlive, /* listedAsAbandoned= */ true);
    }

    /**
     * Finds the outcome of a transaction for a broker. The result is UNKNOWN at once if this release cannot parse the
     * id or the origin, or if this producer is about to resolve the transaction by itself.
     *
     * @param encodedOrigin null for a transaction of a 0.3.0 producer
     * @param listedAsAbandoned whether the transaction comes from a broker's list instead of a check. Every producer of
     *     the producer group gets the whole list, including the transactions of other tenants' tables.
     */
    private CompletableFuture<Resolution> check(
            String id, @Nullable String encodedOrigin, boolean senderConnected, boolean listedAsAbandoned) {
        TransactionOrigin origin = encodedOrigin == null ? null : TransactionOrigin.decode(encodedOrigin);
        boolean originUnreadable = encodedOrigin != null && origin == null;
        if (!TransactionIds.isValid(id) || active.willResolveLocally(id) || originUnreadable) {
            return CompletableFuture.completedFuture(Resolution.UNKNOWN);
        }
        boolean senderMayCommit = ids.isOwnId(id) ? active.mayCommit(id) : senderConnected;
        boolean ranInOtherTables = origin != null
                && origin.tablesHash() != table.heartbeats().server().tablesHash();
        OutcomeQuery.Purpose purpose = listedAsAbandoned && ranInOtherTables
                ? OutcomeQuery.Purpose.FOREIGN_LOOKUP
                : OutcomeQuery.Purpose.BROKER_CHECK;
        return reader.find(new OutcomeQuery(id, origin, purpose, senderMayCommit), CHECK_TIMEOUT);
    }

    /**
     * Makes the next transaction create the tables if they are missing. Call it after a test has dropped them. Without this call, one
     * transaction may fail before the producer notices.
     */
    public void expectMissingTables() {
        table.heartbeats().expectMissingTables();
    }

    /**
     * Returns the producer group as brokers and tools show it: the application's name for it, {@code -db} and the id of
     * the database.
     */
    public String producerGroup() {
        return group;
    }

    /**
     * Counts the producer group's rows in the outbox table now and without a cap, unlike {@link #outboxStatus}. The cost grows
     * with the table. Returns 0 outside outbox mode.
     *
     * @throws SQLException if a database operation fails
     */
    public long countOutboxRows() throws SQLException {
        if (outbox == null) {
            return 0;
        }
        try (ConnectionLease connection = ConnectionLease.readCommitted(database)) {
            return outbox.countRows(connection.get());
        }
    }

    /**
     * Returns the state of the outbox table; null unless the producer is in {@linkplain JdbcProducerBuilder#outbox outbox mode}.
     * Never blocks: the producer measures the table every 1 to 5 s.
     */
    public @Nullable OutboxStatus outboxStatus() {
        return outbox == null ? null : outboxTableStatus();
    }

    /**
     * As {@link #outboxStatus}, but also in the default mode, where the producer measures the table every 10 s. It thus shows rows
     * that a trigger or an earlier deployment has left. Returns null in the default mode if the producer can read no such table.
     */
    public @Nullable OutboxStatus outboxTableStatus() {
        if (!outboxMonitor.hasTable()) {
            return null;
        }
        OutboxMonitor.Status status = outboxMonitor.status();
        return new OutboxStatus(
                status.rows(), status.heldRows(), Duration.ofMillis(status.oldestAgeMillis()), status.error());
    }

    /** Runs the hourly clean-up now, and returns the number of deleted rows. It logs failures and keeps the rows concerned. */
    public long cleanUp() {
        return cleaner.run();
    }

    /**
     * Refuses new transactions, and waits until the running ones are resolved. It then resolves the transactions that
     * crashed processes of the producer group have left open, and runs the clean-up if that is due. All this takes at
     * most {@code closeTimeout}. In outbox mode, it first sends the rows of the table, unless the brokers are down.
     *
     * @throws IllegalStateException for the same mistake as {@link #join}; the producer is closed then too
     */
    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        try {
            context.unclosed().closeAbandoned();
        } finally {
            shutDown();
        }
    }

    private void shutDown() {
        closed = true;
        long deadline = ClientRuntime.monotonicMillis() + closeTimeout.toMillis();
        if (outbox != null) {
            active.awaitCurrent(deadline);
            outbox.close(deadline);
        }
        int unresolved = active.awaitEmpty(Duration.ofMillis(deadline - ClientRuntime.monotonicMillis()));
        if (unresolved > 0) {
            LOG.warn(
                    "producer group {} is closed with {} unresolved transactions; another producer of the group will resolve them",
                    group,
                    unresolved);
        }
        if (ClientRuntime.monotonicMillis() < deadline && await(abandoned.resolveAll(deadline), deadline)) {
            await(cleaner.runIfDue(), deadline);
        }
        defaultModeWatch.close();
        cleaner.close();
        reader.close();
        halfProducer.close();
    }
}
