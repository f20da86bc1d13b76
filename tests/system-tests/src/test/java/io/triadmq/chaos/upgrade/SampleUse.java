package io.triadmq.chaos.upgrade;

import static io.triadmq.chaos.upgrade.SampleCluster.ADMIN;
import static io.triadmq.chaos.upgrade.SampleCluster.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.zaxxer.hikari.HikariDataSource;
import io.triadmq.client.Credentials;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.DeletedItem;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcProducerBuilder;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.TransactionProducer;
import io.triadmq.protocol.transaction.PendingMessage;
import io.triadmq.protocol.transaction.TransactionFilter;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/** Uses the parts of a sample that no listing shows: indexes, passwords, half messages, barriers, the trash and the JDBC tables. */
final class SampleUse {
    private final SampleCluster cluster;
    private final Admin admin;
    private final Facts facts;
    private final SampleReader reader;

    SampleUse(SampleCluster cluster, Facts facts) {
        this.cluster = cluster;
        this.admin = cluster.admin();
        this.facts = facts;
        this.reader = new SampleReader(admin, facts);
    }

    void findByKey() {
        for (List<String> order : facts.fields("message Orders")) {
            String id = order.get(3);
            String key = order.get(5);
            if (!key.equals("-")) {
                List<ReceivedMessage> found = admin.messages().byKey("Orders", key, 0, Long.MAX_VALUE, 10);
                assertEquals(
                        List.of(id), found.stream().map(ReceivedMessage::msgId).toList(), key);
            }
        }
    }

    void logIn() {
        Map<String, Set<String>> permitted = Map.of("alice", Set.of("Orders"));
        for (String user : facts.values("user " + MixedGroup.NAME)) {
            if (!user.equals(ADMIN.accessKey())) {
                assertEquals(
                        permitted.getOrDefault(user, Set.of()), permittedTopics(user, Sample.password(user)), user);
            }
        }
        assertThrows(RequestFailedException.class, () -> permittedTopics("alice", Sample.password("bob")));
    }

    private Set<String> permittedTopics(String user, String password) {
        try (Admin own = new Admin(cluster.nameServer(), TIMEOUT, new Credentials(user, password))) {
            return own.users().permittedTopics().stream()
                    .filter(facts.values("topic")::contains)
                    .collect(Collectors.toSet());
        }
    }

    void resolveTransactions() {
        try (TransactionProducer payer = TransactionProducer.builder("payers")
                .nameServers(cluster.nameServer())
                .credentials(ADMIN)
                .topics(List.of("Payments"))
                .check((message, _) -> new String(message.body(), UTF_8).startsWith("commit")
                        ? Resolution.COMMIT
                        : Resolution.ROLLBACK)
                .build()) {
            cluster.eventually(() -> assertEquals(List.of(), pending("Payments")));
        }
        assertEquals(facts.values("commit"), reader.bodies("Payments"));
    }

    private List<PendingMessage> pending(String topic) {
        return admin.transactions().list(TransactionFilter.ALL, 1_000).messages().stream()
                .filter(message -> message.topic().equals(topic))
                .toList();
    }

    void undelete() {
        if (facts.lines("trash").isEmpty()) {
            return;
        }
        facts.fields("trash")
                .forEach(item -> admin.trash().undelete(DeletedItem.Kind.valueOf(item.get(0)), item.get(1)));
        cluster.eventually(() -> {
            Facts found = new Facts();
            reader.messages("Invoices").forEach(message -> found.addFound("deleted-message", message));
            reader.readOffsets("deleted-offset", "accounting", found);
            assertEquals(
                    facts.lines("deleted-message", "deleted-offset"), found.lines("deleted-message", "deleted-offset"));
        });
    }

    /** Sends one more message for each key of a topic. An orderly consumer must get each key's messages in order. */
    void consumeInOrder(String topic) {
        Map<String, List<String>> expected = facts.fields("message " + topic).stream()
                .collect(Collectors.groupingBy(
                        message -> message.get(6), Collectors.mapping(List::getLast, Collectors.toList())));
        try (Producer producer = cluster.producer()) {
            expected.forEach((key, bodies) -> {
                producer.send(new Message(topic, "last".getBytes(UTF_8)).withShardingKey(key));
                bodies.add("last");
            });
        }
        Map<String, List<String>> received = new ConcurrentHashMap<>();
        try (PushConsumer _ = PushConsumer.builder("ledger-of-" + topic)
                .nameServers(cluster.nameServer())
                .credentials(ADMIN)
                .subscribe(topic, "*")
                .startPosition(StartPosition.first())
                .startOrderly(messages -> {
                    messages.forEach(message -> received.computeIfAbsent(
                                    message.shardingKey(), _ -> new CopyOnWriteArrayList<>())
                            .add(new String(message.body(), UTF_8)));
                    return OrderlyListener.Result.SUCCESS;
                })) {
            cluster.eventually(() -> assertEquals(expected, received));
        }
    }

    /** Loads the sample's dump into an empty database, and runs this version's library on it. */
    void useDatabase(String database, String url) throws SQLException, IOException {
        load(Files.readString(cluster.file(database + ".sql")), url);
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(url);
            try (JdbcProducer seller = producer("sellers", pool).build()) {
                assertMarks(seller, database);
            }
            // A closing producer resolves the abandoned transactions that have a row. A dump cannot disprove the
            // others.
            cluster.eventually(() -> assertEquals(facts.values("sale " + database), bodies("Sales", database)));
            List<String> rows =
                    facts.values("outbox " + database).stream().sorted().toList();
            if (!rows.isEmpty()) {
                try (JdbcProducer _ = producer("shippers", pool).outbox(true).build()) {
                    cluster.eventually(() -> assertEquals(rows, bodies("Shipments", database)));
                }
            }
        }
    }

    private void assertMarks(JdbcProducer seller, String database) throws SQLException {
        String key = facts.values("marked-key " + database).getFirst();
        assertFalse(seller.<Boolean, SQLException>call(tx -> tx.markOnce("billing", key)));
        assertTrue(seller.<Boolean, SQLException>call(tx -> tx.markOnce("billing", "another key")));
        long marked = Long.parseLong(facts.values("marked-offset " + database).getFirst());
        for (long offset : List.of(marked, marked + 1)) {
            ReceivedMessage order = admin.messages()
                    .at(new MessageQueue("Orders", MixedGroup.NAME, 0), offset)
                    .orElseThrow();
            assertEquals(offset != marked, seller.<Boolean, SQLException>call(tx -> tx.markOnce("billing", order)));
        }
    }

    private JdbcProducerBuilder producer(String group, HikariDataSource pool) {
        return JdbcProducer.builder(group, pool)
                .nameServers(cluster.nameServer())
                .credentials(ADMIN)
                .retention(Duration.ofDays(36_500));
    }

    private List<String> bodies(String topic, String database) {
        return reader.bodies(topic).stream()
                .filter(body -> body.startsWith(database))
                .toList();
    }

    /** Skips comments, and the commands of the databases' own shells. */
    private static void load(String dump, String url) throws SQLException {
        String statements = dump.replaceAll("(?m)^(--|\\\\|/\\*M!).*$", "");
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            if (url.startsWith("jdbc:mariadb:")) {
                // A compact dump lacks this line, without which the server refuses the values of generated columns.
                statement.execute("SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO'");
            }
            for (String sql : statements.split(";\n", -1)) {
                if (!sql.isBlank()) {
                    statement.execute(sql);
                }
            }
        }
    }
}
