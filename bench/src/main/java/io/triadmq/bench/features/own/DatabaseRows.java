package io.triadmq.bench.features.own;

import io.triadmq.bench.features.Baseline;
import io.triadmq.bench.features.Feature;
import io.triadmq.bench.features.Patterns;
import io.triadmq.bench.features.Trial;
import io.triadmq.bench.load.DatabaseSender;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.consume.PushConsumerBuilder;
import io.triadmq.client.consume.dedup.OnceListener;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcTransaction;
import io.triadmq.client.produce.Producer;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;

/** The rows of {@link JdbcProducer} and of the relay. Each item inserts one row of the application's own. */
public final class DatabaseRows {
    public static final int ITEMS = 16;

    private static final String FILL_OUTBOX = """
            INSERT INTO triad_outbox (producer_group, topic, sharding_key, body)
            SELECT ?, ?, 'k' || n % 1000, ? FROM generate_series(1, ?) n""";
    private static final String FILL_EFFECTS = "INSERT INTO effects (body) SELECT ? FROM generate_series(1, ?)";

    private final Databases databases;
    private final Baseline.Floor commitAndSend = new Baseline.Floor("SQL commit, plain `send`", this::commitThenSend);
    private final Baseline.Floor readAndCommit = new Baseline.Floor("plain read, SQL commit", this::readThenCommit);

    public DatabaseRows(Databases databases) {
        this.databases = databases;
    }

    public Baseline commitAndSend() {
        return commitAndSend;
    }

    public Baseline readAndCommit() {
        return readAndCommit;
    }

    public List<Feature> all() {
        return List.of(
                new Feature("java/jdbc-transaction", ITEMS, trial -> transact(trial, false), commitAndSend),
                new Feature("java/jdbc-outbox", ITEMS, trial -> transact(trial, true), commitAndSend),
                new Feature("java/once", ITEMS, trial -> once(trial, UnaryOperator.identity()), readAndCommit),
                new Feature("java/once-batched", ITEMS, trial -> once(trial, OnceListener::batched), readAndCommit),
                new Feature(
                        "relay/drain",
                        SendRows.ASYNC_ITEMS,
                        this::relay,
                        new Baseline.Floor("SQL delete, plain `sendAsync`", this::deleteThenSend)));
    }

    /** Times one transaction per item, until all their messages are in the topic. */
    public static void timeTransactions(Trial trial, DataSource database, String topic, Patterns.Call transaction)
            throws Exception {
        Admin admin = Plain.admin(trial);
        trial.time(() -> {
            Patterns.inThreads(trial.items(), transaction);
            Plain.awaitStored(trial, admin, topic);
        });
        trial.expect("stored messages", trial.items(), Plain.stored(trial, topic));
        trial.expect("inserted rows", trial.items(), Databases.effects(database));
    }

    /** Times a consumer until it has committed one row per item. */
    public static void timeEffects(Trial trial, DataSource database, Callable<AutoCloseable> start) throws Exception {
        trial.time(() -> {
            trial.closeAtEnd(start.call());
            trial.awaitItems(() -> Databases.effects(database));
        });
        trial.expect("inserted rows", trial.items(), Databases.effects(database));
    }

    private void commitThenSend(Trial trial) throws Exception {
        DataSource database = databases.create(trial);
        String topic = trial.newTopic();
        Producer producer = Plain.producer(trial);
        timeTransactions(trial, database, topic, _ -> {
            DatabaseSender.commit(database, connection -> Databases.insert(connection, trial.body()));
            producer.send(new Message(topic, trial.body()));
        });
    }

    private void transact(Trial trial, boolean outbox) throws Exception {
        DataSource database = databases.create(trial);
        String topic = trial.newTopic();
        JdbcProducer producer = trial.closeAtEnd(JdbcProducer.builder(trial.newName(), database)
                .nameServers(trial.nameServers())
                .outbox(outbox)
                .build());
        timeTransactions(
                trial,
                database,
                topic,
                item -> producer.run(transaction -> {
                    Databases.insert(transaction.connection(), trial.body());
                    transaction.send(new Message(topic, trial.body()).withShardingKey(Trial.keyOf(item)));
                }));
    }

    private void readThenCommit(Trial trial) throws Exception {
        DataSource database = databases.create(trial);
        String topic = Plain.filledTopic(trial);
        PushConsumerBuilder builder = ConsumeRows.push(trial, topic, trial.newGroup(topic));
        timeEffects(
                trial,
                database,
                () -> builder.startConcurrent(messages -> {
                    for (ReceivedMessage message : messages) {
                        DatabaseSender.commit(database, connection -> Databases.insert(connection, message.body()));
                    }
                    return ConcurrentListener.Result.SUCCESS;
                }));
    }

    private void once(Trial trial, UnaryOperator<OnceListener<JdbcTransaction>> settings) throws Exception {
        DataSource database = databases.create(trial);
        String topic = Plain.filledTopic(trial);
        String group = trial.newGroup(topic);
        JdbcProducer jdbc = trial.closeAtEnd(JdbcProducer.builder(trial.newName(), database)
                .nameServers(trial.nameServers())
                .build());
        OnceListener<JdbcTransaction> listener = settings.apply(
                jdbc.once(group, (message, transaction) -> Databases.insert(transaction.connection(), message.body())));
        timeEffects(trial, database, () -> ConsumeRows.push(trial, topic, group).startConcurrent(listener));
    }

    /** One statement reads and deletes all rows, and one commit follows the last send. */
    private void deleteThenSend(Trial trial) throws Exception {
        DataSource database = databases.create(trial);
        String topic = trial.newTopic();
        Producer producer = Plain.producer(trial);
        DatabaseSender.commit(database, connection -> {
            try (PreparedStatement fill = connection.prepareStatement(FILL_EFFECTS)) {
                fill.setBytes(1, trial.body());
                fill.setInt(2, trial.items());
                fill.executeUpdate();
            }
        });
        trial.time(() -> DatabaseSender.commit(database, connection -> {
            List<CompletableFuture<?>> sends = new ArrayList<>();
            try (PreparedStatement delete = connection.prepareStatement("DELETE FROM effects RETURNING body");
                    ResultSet rows = delete.executeQuery()) {
                while (rows.next()) {
                    sends.add(producer.sendAsync(new Message(topic, rows.getBytes(1))));
                }
            }
            sends.forEach(CompletableFuture::join);
        }));
        trial.expect("stored messages", trial.items(), Plain.stored(trial, topic));
    }

    /** Another writer commits all rows at once. {@code triad outbox relay} runs this same relay. */
    private void relay(Trial trial) throws Exception {
        DataSource database = databases.create(trial);
        String topic = trial.newTopic();
        String group = trial.newName();
        Admin admin = Plain.admin(trial);
        trial.closeAtEnd(JdbcProducer.builder(group, database)
                .nameServers(trial.nameServers())
                .outbox(true)
                .build());
        DatabaseSender.commit(database, connection -> {
            try (PreparedStatement fill = connection.prepareStatement(FILL_OUTBOX)) {
                fill.setString(1, group);
                fill.setString(2, topic);
                fill.setBytes(3, trial.body());
                fill.setInt(4, trial.items());
                fill.executeUpdate();
            }
        });
        trial.time(() -> Plain.awaitStored(trial, admin, topic));
        trial.expect("stored messages", trial.items(), Plain.stored(trial, topic));
    }
}
