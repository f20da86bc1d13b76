package manual.develop.transactions;

import io.triadmq.client.Message;
import io.triadmq.client.consume.PullConsumer;
import io.triadmq.client.jdbc.JdbcProducer;
import java.sql.SQLException;
import java.time.Duration;
import org.h2.jdbcx.JdbcConnectionPool;

public final class Checkout {
    static void place(JdbcProducer shop, int amount) {
        try {
            shop.run(tx -> {
                tx.send(new Message("Checkouts", ("order of " + amount).getBytes()));
                try (var insert = tx.connection().prepareStatement("INSERT INTO orders VALUES (?)")) {
                    insert.setInt(1, amount);
                    insert.executeUpdate();
                }
            });
            System.out.println("committed: order of " + amount);
        } catch (SQLException failure) {
            System.out.println("failed: order of " + amount);
        }
    }

    public static void main(String[] arguments) throws Exception {
        var database = JdbcConnectionPool.create(
                "jdbc:h2:mem:shop;INIT=CREATE TABLE IF NOT EXISTS orders (amount INT CHECK (amount > 0))", "", "");
        try (JdbcProducer shop = JdbcProducer.builder("shop", database).build()) {
            place(shop, 500);
            place(shop, -1);
        }
        try (PullConsumer consumer = PullConsumer.builder("billing").subscribe("Checkouts", "*").build()) {
            consumer.poll(Duration.ofSeconds(30)).forEach(message -> System.out.println("received: " + new String(message.body())));
            consumer.commit();
        }
    }
}
