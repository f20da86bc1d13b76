package manual.develop.apply_once;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcTransaction;
import java.sql.SQLException;
import java.sql.Statement;
import org.h2.jdbcx.JdbcConnectionPool;

public final class Billing {
    static void book(ReceivedMessage payment, JdbcTransaction tx) throws SQLException {
        try (var update = tx.connection().prepareStatement("UPDATE account SET balance = balance + ? WHERE id = ?")) {
            update.setInt(1, Integer.parseInt(new String(payment.body(), UTF_8)));
            update.setString(2, payment.shardingKey());
            update.executeUpdate();
        }
        tx.send(new Message("Receipts", payment.body()).withShardingKey(payment.shardingKey()));
    }

    static int balance(Statement sql) throws SQLException {
        try (var account = sql.executeQuery("SELECT balance FROM account")) {
            account.next();
            return account.getInt(1);
        }
    }

    public static void main(String[] args) throws Exception {
        var database = JdbcConnectionPool.create("jdbc:h2:mem:billing", "", "");
        try (var billing = JdbcProducer.builder("billing", database).build();
                var sql = database.getConnection().createStatement()) {
            sql.execute("CREATE TABLE account AS SELECT 'ann' AS id, 0 AS balance");
            for (String amount : new String[] {"10", "20", "30"}) {
                billing.run(tx -> tx.send(new Message("AccountPayments", amount.getBytes(UTF_8)).withShardingKey("ann")));
            }

            try (var consumer = PushConsumer.builder("billing")
                    .startPosition(StartPosition.first())
                    .subscribe("AccountPayments", "*")
                    .start(billing.once("billing", Billing::book).orderly())) {
                while (balance(sql) < 60) {
                    Thread.sleep(100);
                }
            }
            System.out.println("balance " + balance(sql));
        }
    }
}
