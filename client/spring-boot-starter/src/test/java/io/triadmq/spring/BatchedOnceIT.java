package io.triadmq.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.produce.Producer;
import io.triadmq.database.DatabaseServer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Listeners with {@code batched}. Each test stores its messages before the application starts, so that they arrive in one call. */
@Tag("release")
final class BatchedOnceIT extends ClusterFixture {
    /** No batch of these tests ends by time, even on a loaded machine. */
    private static final int UNLIMITED = 600_000;

    private static final Duration SHORT_LIFE = Duration.ofSeconds(1);

    private static final ThreadLocal<String> TENANT = new ThreadLocal<>();

    private String name;

    @BeforeEach
    void createTopics() {
        name = "t" + UUID.randomUUID();
        List.of(name, name + "-out").forEach(topic -> cluster.createTopic(topic, 1));
    }

    /** Stores and forwards a text, and misbehaves as the text says. */
    @EnableTransactionManagement
    static class Shop {
        private final Set<Object> transactions = ConcurrentHashMap.newKeySet();
        private final Queue<String> retried = new ConcurrentLinkedQueue<>();
        private final TriadTemplate triad;
        private final JdbcTransactionManager manager;
        private final JdbcTemplate database;

        Shop(TriadTemplate triad, JdbcTransactionManager manager) {
            this.triad = triad;
            this.manager = manager;
            this.database = new JdbcTemplate(manager.getDataSource());
        }

        void apply(String text, ReceivedMessage message) throws IOException {
            transactions.add(TransactionSynchronizationManager.getResource(manager.getDataSource()));
            if (message.reconsumeTimes() > 0) {
                retried.add(text);
            }
            if (text.equals("requires new")) {
                updateEarlierRowsInANewTransaction();
            }
            database.update("INSERT INTO item (name) VALUES (?)", text);
            triad.send(message.topic() + "-out", "key", text);
            switch (text) {
                case "throws" -> throw new IOException("a checked exception, which @Transactional alone would commit");
                case "rollback-only" ->
                    TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
                case "callback" ->
                    TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {});
                default -> {}
            }
        }

        private void updateEarlierRowsInANewTransaction() {
            TransactionTemplate inner = new TransactionTemplate(manager);
            inner.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
            try {
                inner.executeWithoutResult(status -> database.update("UPDATE item SET touched = touched + 1"));
            } catch (RuntimeException swallowed) {
                // The batch must fail all the same.
            }
        }

        int transactionCount() {
            return transactions.size();
        }

        List<String> retried() {
            return List.copyOf(retried);
        }
    }

    static final class OneByOne {
        private final Shop shop;

        OneByOne(Shop shop) {
            this.shop = shop;
        }

        @TriadListener(
                topic = "${name}",
                group = "${name}",
                once = true,
                batched = true,
                batchMillis = UNLIMITED,
                orderly = true,
                maxRetries = 1,
                fromBeginning = true)
        void receive(String text, ReceivedMessage message) throws IOException {
            shop.apply(text, message);
        }
    }

    static class Declared {
        private final Shop shop;

        Declared(Shop shop) {
            this.shop = shop;
        }

        @Transactional
        @TriadListener(
                topic = "${name}",
                group = "${name}",
                once = true,
                batched = true,
                batchMillis = UNLIMITED,
                orderly = true,
                maxRetries = 1,
                fromBeginning = true)
        public void receive(String text, ReceivedMessage message) throws IOException {
            shop.apply(text, message);
        }
    }

    static final class Lists {
        final Set<Long> keysPerCall = ConcurrentHashMap.newKeySet();
        private final Shop shop;

        Lists(Shop shop) {
            this.shop = shop;
        }

        @TriadListener(
                topic = "${name}",
                group = "${name}",
                once = true,
                batched = true,
                batchSize = 10,
                orderly = true,
                keysInParallel = true,
                maxRetries = 1,
                fromBeginning = true)
        void receive(List<String> texts, List<ReceivedMessage> messages) throws IOException {
            keysPerCall.add(messages.stream()
                    .map(ReceivedMessage::shardingKey)
                    .distinct()
                    .count());
            for (int i = 0; i < texts.size(); i++) {
                shop.apply(texts.get(i), messages.get(i));
            }
        }
    }

    static final class Slow {
        private final Shop shop;

        Slow(Shop shop) {
            this.shop = shop;
        }

        @TriadListener(
                topic = "${name}",
                group = "${name}",
                once = true,
                batched = true,
                batchMillis = 1,
                fromBeginning = true)
        void receive(String text, ReceivedMessage message) throws IOException, InterruptedException {
            Thread.sleep(2);
            shop.apply(text, message);
        }
    }

    static final class SecondConnection {
        private final Shop shop;

        SecondConnection(Shop shop) {
            this.shop = shop;
        }

        @TriadListener(
                topic = "${name}",
                group = "${name}",
                once = true,
                batched = true,
                batchMillis = 3_000,
                orderly = true,
                fromBeginning = true)
        void receive(String text, ReceivedMessage message) throws IOException, SQLException {
            if (text.equals("second")) {
                try (Connection second = shop.database.getDataSource().getConnection();
                        Statement update = second.createStatement()) {
                    update.executeUpdate("UPDATE hot SET n = n");
                }
            }
            shop.database.update("UPDATE hot SET n = n + 1");
            shop.apply(text, message);
        }
    }

    static final class OutlastsTheNextMessage {
        private final Shop shop;

        OutlastsTheNextMessage(Shop shop) {
            this.shop = shop;
        }

        @TriadListener(
                topic = "${name}",
                group = "${name}",
                once = true,
                batched = true,
                batchMillis = UNLIMITED,
                orderly = true,
                fromBeginning = true)
        void receive(String text, ReceivedMessage message) throws IOException, InterruptedException {
            if (text.equals("slow")) {
                Thread.sleep(SHORT_LIFE.plusMillis(200));
            }
            shop.apply(text, message);
        }
    }

    @Test
    void messageThatExpiresDuringAnEarlierCall_sharesNoTransaction() {
        DataSource source = database();
        try (var context = application(source, OutlastsTheNextMessage.class, beans -> {});
                Producer producer = Producer.builder("input")
                        .nameServers(cluster.nameServers())
                        .sendTimeout(Duration.ofSeconds(60))
                        .build()) {
            store("first");
            assertApplied(source, "first");

            producer.send(List.of(
                    new Message(name, "slow".getBytes(UTF_8)),
                    new Message(name, "stale".getBytes(UTF_8)).withTimeToLive(SHORT_LIFE),
                    new Message(name, "last".getBytes(UTF_8))));

            assertApplied(source, "first", "slow", "last");
            assertEquals(List.of(), shop(context).retried());
        }
    }

    /** On PostgreSQL, which waits for a lock without a limit. */
    @Test
    void callThatWaitsOnASecondConnection_makesItsBatchGiveWay() throws Exception {
        assumeTrue(DatabaseServer.Kind.POSTGRESQL.isInstalled(), "PostgreSQL is not installed");
        try (DatabaseServer server = DatabaseServer.start(DatabaseServer.Kind.POSTGRESQL)) {
            DataSource source = new DriverManagerDataSource(server.createDatabase("batches"));
            new JdbcTemplate(source)
                    .execute("CREATE TABLE item (id SERIAL, name TEXT); CREATE TABLE hot AS SELECT 0 AS n");
            store("a", "second", "c");
            try (var context = application(source, SecondConnection.class, beans -> {})) {
                assertApplied(source, "a", "second", "c");
                assertEquals(List.of(), shop(context).retried());
            }
        }
    }

    @Test
    void waitingMessages_shareOneTransaction() {
        DataSource source = database();
        store("a", "b", "c");
        try (var context = application(source, OneByOne.class, beans -> {})) {
            assertApplied(source, "a", "b", "c");
            assertEquals(1, shop(context).transactionCount());
        }
    }

    @Test
    void slowCalls_endTheirTransactions() {
        DataSource source = database();
        store("a", "b", "c");
        try (var context = application(source, Slow.class, beans -> {})) {
            assertApplied(source, "a", "b", "c");
            assertEquals(3, shop(context).transactionCount());
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {OneByOne.class, Declared.class, Lists.class})
    void onlyTheBadMessage_usesAttempts(Class<?> listener) {
        DataSource source = database();
        store("a", "throws", "c", "d");
        try (var context = application(source, listener, beans -> {})) {
            assertApplied(source, "a", "c", "d");
            assertEquals(List.of("throws"), shop(context).retried());
        }
    }

    @Test
    void rollbackOnly_failsOnlyItsMessage() {
        DataSource source = database();
        store("a", "rollback-only", "c");
        try (var context = application(source, Declared.class, beans -> {})) {
            assertApplied(source, "a", "c");
            assertEquals(List.of("rollback-only"), shop(context).retried());
        }
    }

    @Test
    void requiresNew_seesTheEarlierMessages_andRunsOnce() {
        DataSource source = database();
        store("a", "requires new", "c");
        try (var context = application(source, OneByOne.class, beans -> {})) {
            assertApplied(source, "a", "requires new", "c");
            assertEquals(
                    List.of(1, 0, 0),
                    new JdbcTemplate(source).queryForList("SELECT touched FROM item ORDER BY id", Integer.class));
            assertEquals(List.of(), shop(context).retried());
        }
    }

    @Test
    void interceptorThatSkipsOrSwallows_affectsOnlyTheMessageConcerned() {
        DataSource source = database();
        ListenerInterceptor lenient = withConstantKey(call -> {
            try {
                if (!text(call.messages().get(0)).equals("skipped")) {
                    call.proceed();
                }
            } catch (IOException swallowed) {
                // The message counts as consumed.
            }
        });
        store("skipped", "a", "b");
        try (var context = application(
                source, OneByOne.class, beans -> beans.registerBean(ListenerInterceptor.class, () -> lenient))) {
            assertApplied(source, "a", "b");
        }
        store("c", "throws", "d");
        try (var context = application(
                source, OneByOne.class, beans -> beans.registerBean(ListenerInterceptor.class, () -> lenient))) {
            assertApplied(source, "a", "b", "c", "d");
        }
    }

    @Test
    void tenants_shareNoTransaction() {
        DataSource a = database();
        DataSource b = database();
        AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return TENANT.get();
            }
        };
        router.setDefaultTargetDataSource(database());
        router.setTargetDataSources(Map.of("a", a, "b", b));
        router.initialize();
        ListenerInterceptor tenants = new ListenerInterceptor() {
            @Override
            public void intercept(Call call) throws Exception {
                TENANT.set(batchKey(call.messages().get(0)));
                try {
                    call.proceed();
                } finally {
                    TENANT.remove();
                }
            }

            @Override
            public String batchKey(ReceivedMessage message) {
                return text(message).substring(0, 1);
            }
        };
        store("a1", "a2", "b1", "b2", "a3");
        try (var context = application(
                router, OneByOne.class, beans -> beans.registerBean(ListenerInterceptor.class, () -> tenants))) {
            await(() -> items(a).size() + items(b).size() >= 5);
            assertEquals(List.of("a1", "a2", "a3"), items(a));
            assertEquals(List.of("b1", "b2"), items(b));
            assertEquals(3, shop(context).transactionCount());
        }
    }

    @Test
    void aspectThatRunsBeforeTheTransaction_isRefused() {
        assertRefused(
                "advice that runs before the transaction",
                () -> application(database(), Declared.class, beans -> beans.register(DatabasesIT.TenantAspect.class)));
    }

    @Test
    void callback_endsItsBatch_whichIsExplainedOnce_andInterceptorsSeeWhatHasCommitted() {
        DataSource source = database();
        Queue<String> committed = new ConcurrentLinkedQueue<>();
        ListenerInterceptor audit = withConstantKey(call -> {
            call.proceed();
            call.messages().forEach(message -> committed.add(text(message)));
        });
        String[] texts = {"a", "callback", "callback", "d"};
        store(texts);
        try (Logs logs = new Logs();
                var context = application(
                        source, OneByOne.class, beans -> beans.registerBean(ListenerInterceptor.class, () -> audit))) {
            assertApplied(source, texts);
            assertEquals(3, shop(context).transactionCount());
            assertEquals(
                    1, logs.containing("registers the transaction callback").size());
        }
        assertEquals(List.of(texts), List.copyOf(committed));
    }

    @Test
    void interceptorWithoutBatchKey_makesTheCallsRunAlone_withAWarning() {
        DataSource source = database();
        store("a", "b", "c");
        try (Logs logs = new Logs();
                var context = application(
                        source,
                        OneByOne.class,
                        beans -> beans.registerBean(
                                ListenerInterceptor.class, () -> ListenerInterceptor.Call::proceed))) {
            assertApplied(source, "a", "b", "c");
            assertEquals(3, shop(context).transactionCount());
            assertEquals(1, logs.containing("have no batchKey").size());
        }
    }

    @Test
    void list_holdsOneKey_withKeysInParallel() {
        DataSource source = database();
        store(text -> text.substring(0, 1), "a1", "a2", "b1", "a3");
        try (var context = application(source, Lists.class, beans -> {})) {
            await(() -> items(source).size() == 4);
            assertEquals(Set.of(1L), context.getBean(Lists.class).keysPerCall);
        }
    }

    private static ListenerInterceptor withConstantKey(ListenerInterceptor interceptor) {
        return new ListenerInterceptor() {
            @Override
            public void intercept(Call call) throws Exception {
                interceptor.intercept(call);
            }

            @Override
            public Object batchKey(ReceivedMessage message) {
                return "";
            }
        };
    }

    private void store(String... texts) {
        store(text -> "key", texts);
    }

    private void store(UnaryOperator<String> key, String... texts) {
        try (Producer producer = Producer.builder("input")
                .nameServers(cluster.nameServers())
                .sendTimeout(Duration.ofSeconds(60))
                .build()) {
            for (String text : texts) {
                producer.send(new Message(name, text.getBytes(UTF_8)).withShardingKey(key.apply(text)));
            }
        }
    }

    /** The last text is that of the last message, so nothing can follow it. */
    private void assertApplied(DataSource source, String... texts) {
        await(() -> forwarded().contains(texts[texts.length - 1]));
        assertEquals(List.of(texts), forwarded());
        assertEquals(List.of(texts), items(source));
        assertEquals(
                texts.length,
                new JdbcTemplate(source).queryForObject("SELECT COUNT(*) FROM triad_consumed", Integer.class));
    }

    private List<String> forwarded() {
        List<String> texts = new ArrayList<>();
        cluster.admin().messages().browse(name + "-out", 0, message -> texts.add(text(message)));
        return texts;
    }

    private AnnotationConfigApplicationContext application(
            DataSource source, Class<?> listener, Consumer<AnnotationConfigApplicationContext> more) {
        return start(Map.of("name", name, "spring.application.name", name), beans -> {
            beans.registerBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(source));
            beans.register(Shop.class, listener);
            more.accept(beans);
        });
    }

    private static Shop shop(ApplicationContext context) {
        return context.getBean(Shop.class);
    }

    private static DataSource database() {
        DataSource source = new DriverManagerDataSource(TestApplication.newH2Url());
        new JdbcTemplate(source)
                .execute("CREATE TABLE item (id INT AUTO_INCREMENT, name VARCHAR(64), touched INT DEFAULT 0)");
        return source;
    }

    private static List<String> items(DataSource source) {
        return new JdbcTemplate(source).queryForList("SELECT name FROM item ORDER BY id", String.class);
    }

    private static String text(ReceivedMessage message) {
        return new String(message.body(), UTF_8);
    }
}
