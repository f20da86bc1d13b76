package io.triadmq.chaos.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.zaxxer.hikari.HikariDataSource;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcTransaction;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;

/** An application that fills the JDBC tables of a sample, prints the facts, and crashes. */
final class SampleShop {
    /** Starts the lines of the output that are facts. */
    static final String FACT = "fact: ";

    private final String nameServer;
    private final String database;
    private final HikariDataSource pool = new HikariDataSource();

    SampleShop(String nameServer, String url, String database) {
        this.nameServer = nameServer;
        this.database = database;
        pool.setJdbcUrl(url);
    }

    /** Takes the NameServer, the JDBC URL and the database's name in the sample. */
    public static void main(String[] arguments) throws Exception {
        SampleShop shop = new SampleShop(arguments[0], arguments[1], arguments[2]);
        shop.writeOutboxRows();
        shop.writeMarksAndOutcomes();
        Runtime.getRuntime().halt(0);
    }

    /** The rows stay, because their relay has stopped before the commit. */
    void writeOutboxRows() throws SQLException {
        Connection connection = pool.getConnection();
        try (JdbcProducer producer = JdbcProducer.builder("shippers", pool)
                .nameServers(nameServer)
                .outbox(true)
                .closeTimeout(Duration.ofSeconds(1))
                .build()) {
            prepare(producer, connection, "Shipments", database + "-library");
        }
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO triad_outbox"
                + " (producer_group, topic, sharding_key, body) VALUES ('shippers', 'Shipments', 'plain', ?)")) {
            insert.setBytes(1, (database + "-insert").getBytes(UTF_8));
            insert.executeUpdate();
        }
        connection.commit();
        print("outbox " + database + " " + database + "-library");
        print("outbox " + database + " " + database + "-insert");
    }

    /** Leaves two transactions open at the broker. The database has committed one of them. */
    void writeMarksAndOutcomes() throws SQLException {
        JdbcProducer producer = JdbcProducer.builder("sellers", pool)
                .nameServers(nameServer)
                .sendTimeout(Duration.ofMinutes(1))
                .firstCheckAfter(Duration.ofMinutes(1))
                .build();
        producer.run(tx -> tx.markOnce("billing", "invoice-1"));
        print("marked-key " + database + " invoice-1");
        try (Admin admin = new Admin(nameServer, Duration.ofMinutes(1))) {
            ReceivedMessage order = admin.messages()
                    .at(new MessageQueue("Orders", "broker-a", 0), 1)
                    .orElseThrow();
            producer.run(tx -> tx.markOnce("billing", order));
            print("marked-offset " + database + " 1");
        }
        print("transaction Sales " + prepare(producer, pool.getConnection(), "Sales", database + "-uncommitted"));
        Connection connection = pool.getConnection();
        print("transaction Sales " + prepare(producer, connection, "Sales", database + "-committed"));
        connection.commit();
        print("sale " + database + " " + database + "-committed");
    }

    private static String prepare(JdbcProducer producer, Connection connection, String topic, String body)
            throws SQLException {
        connection.setAutoCommit(false);
        JdbcTransaction tx = producer.join(connection);
        tx.send(new Message(topic, body.getBytes(UTF_8)).withShardingKey(body));
        tx.prepare();
        return tx.id();
    }

    private static void print(String fact) {
        System.out.println(FACT + fact);
    }
}
