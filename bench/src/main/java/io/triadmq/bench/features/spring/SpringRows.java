package io.triadmq.bench.features.spring;

import io.triadmq.bench.features.Deliveries;
import io.triadmq.bench.features.Feature;
import io.triadmq.bench.features.Patterns;
import io.triadmq.bench.features.Trial;
import io.triadmq.bench.features.own.ConsumeRows;
import io.triadmq.bench.features.own.DatabaseRows;
import io.triadmq.bench.features.own.Databases;
import io.triadmq.bench.features.own.Plain;
import io.triadmq.bench.features.own.SendRows;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.spring.TriadListener;
import io.triadmq.spring.TriadListeners;
import io.triadmq.spring.TriadTemplate;
import io.triadmq.spring.autoconfigure.TriadAutoConfiguration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The rows of {@link TriadTemplate} and {@link TriadListener}. Their floors are those of the Java client below them. */
public final class SpringRows {
    private final Databases databases;
    private final DatabaseRows floors;

    public SpringRows(Databases databases, DatabaseRows floors) {
        this.databases = databases;
        this.floors = floors;
    }

    public List<Feature> all() {
        return List.of(
                new Feature("spring/send-sync", SendRows.SYNC_ITEMS, trial -> send(trial, false), SendRows.SYNC),
                new Feature("spring/send-async", SendRows.ASYNC_ITEMS, trial -> send(trial, true), SendRows.ASYNC),
                new Feature("spring/listener", ConsumeRows.ITEMS, SpringRows::listen, ConsumeRows.READ),
                new Feature("spring/transaction", DatabaseRows.ITEMS, this::transact, floors.commitAndSend()),
                new Feature("spring/once", DatabaseRows.ITEMS, this::once, floors.readAndCommit()));
    }

    /** Counts its messages. */
    public static final class CountingListener {
        private final Deliveries deliveries;

        CountingListener(Deliveries deliveries) {
            this.deliveries = deliveries;
        }

        @TriadListener(topic = "${bench.topic}", group = "${bench.group}", autoStartup = "false")
        public void count(ReceivedMessage message) {
            deliveries.add(message.msgId());
        }
    }

    /** Inserts one row per message, exactly once. */
    public static class InsertingListener {
        private final JdbcTemplate jdbc;

        InsertingListener(DataSource database) {
            this.jdbc = new JdbcTemplate(database);
        }

        @TriadListener(topic = "${bench.topic}", group = "${bench.group}", autoStartup = "false", once = true)
        public void insert(byte[] body) {
            jdbc.update(Databases.INSERT, body);
        }
    }

    /** Starts an application. Its listeners wait for {@link #startListeners}, so that no row times Spring's own start. */
    private static AnnotationConfigApplicationContext start(
            Trial trial, String topic, Consumer<AnnotationConfigApplicationContext> beans) throws Exception {
        AnnotationConfigApplicationContext context = trial.closeAtEnd(new AnnotationConfigApplicationContext());
        Map<String, Object> properties = Map.of(
                "spring.application.name", trial.newName(),
                "triadmq.name-servers", trial.nameServers(),
                "bench.topic", topic,
                "bench.group", trial.newGroup(topic));
        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("bench", properties));
        beans.accept(context);
        context.register(TriadAutoConfiguration.class);
        context.refresh();
        return context;
    }

    private static AutoCloseable startListeners(AnnotationConfigApplicationContext context) {
        TriadListeners listeners = context.getBean(TriadListeners.class);
        listeners.start(context.getEnvironment().getRequiredProperty("bench.group"));
        return context;
    }

    private static void addDatabase(AnnotationConfigApplicationContext context, DataSource database) {
        context.getBeanFactory().registerSingleton("dataSource", database);
        context.registerBean(
                "transactionManager", JdbcTransactionManager.class, () -> new JdbcTransactionManager(database));
    }

    private static void send(Trial trial, boolean async) throws Exception {
        String topic = trial.newTopic();
        TriadTemplate template = start(trial, topic, _ -> {}).getBean(TriadTemplate.class);
        trial.time(() -> {
            if (async) {
                Patterns.inLoop(trial.items(), item -> template.sendAsync(topic, Trial.keyOf(item), trial.body()));
            } else {
                Patterns.inThreads(trial.items(), item -> template.send(topic, Trial.keyOf(item), trial.body()));
            }
        });
        trial.expect("stored messages", trial.items(), Plain.stored(trial, topic));
    }

    private static void listen(Trial trial) throws Exception {
        Deliveries deliveries = new Deliveries(trial.items());
        AnnotationConfigApplicationContext context = start(
                trial,
                Plain.filledTopic(trial),
                beans -> beans.registerBean(CountingListener.class, () -> new CountingListener(deliveries)));
        deliveries.time(trial, () -> startListeners(context));
    }

    private void transact(Trial trial) throws Exception {
        DataSource database = databases.create(trial);
        String topic = trial.newTopic();
        AnnotationConfigApplicationContext context = start(trial, topic, beans -> addDatabase(beans, database));
        TransactionTemplate transactions = new TransactionTemplate(context.getBean(JdbcTransactionManager.class));
        JdbcTemplate jdbc = new JdbcTemplate(database);
        TriadTemplate template = context.getBean(TriadTemplate.class);
        DatabaseRows.timeTransactions(
                trial,
                database,
                topic,
                item -> transactions.executeWithoutResult(_ -> {
                    jdbc.update(Databases.INSERT, trial.body());
                    template.send(topic, Trial.keyOf(item), trial.body());
                }));
    }

    private void once(Trial trial) throws Exception {
        DataSource database = databases.create(trial);
        AnnotationConfigApplicationContext context = start(trial, Plain.filledTopic(trial), beans -> {
            addDatabase(beans, database);
            beans.registerBean(InsertingListener.class, () -> new InsertingListener(database));
        });
        DatabaseRows.timeEffects(trial, database, () -> startListeners(context));
    }
}
