package manual.readme;

import io.triadmq.client.Message;
import io.triadmq.client.jdbc.JdbcProducer;
import org.h2.jdbcx.JdbcConnectionPool;

public final class Pay {
    public static void main(String[] args) throws Exception {
        var database = JdbcConnectionPool.create( // or your PostgreSQL, MySQL or MariaDB pool
                "jdbc:h2:mem:shop;INIT=CREATE TABLE IF NOT EXISTS payment (amount INT)", "", "");
        try (JdbcProducer producer = JdbcProducer.builder("payers", database).build()) {
            producer.run(tx -> { // an exception rolls back the row and both messages
                tx.connection().createStatement().execute("INSERT INTO payment VALUES (500)");
                tx.send(new Message("Payments", "500".getBytes()));
                tx.send(new Message("Receipts", "500".getBytes()));
            });
            System.out.println("COMMIT");
        }
    }
}
