package io.triadmq.examples.bank;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.client.Message;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcProducerBuilder;
import io.triadmq.client.jdbc.JdbcTransaction;
import io.triadmq.examples.Setup;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/**
 * A distributed transaction: bank A debits an account, and bank B credits the amount if and only if that debit commits. The
 * sum of both balances ends as it began, also after a rollback and after a crash. The optional argument is a JDBC URL.
 */
public final class BankTransfer {
    private static final String TOPIC = "ExampleTransfers";

    private BankTransfer() {}

    public static void main(String[] arguments) throws SQLException, InterruptedException {
        Bank a = open("a", arguments);
        Bank b = open("b", arguments);
        Setup.prepare(TOPIC, 1, "example-bank-b");
        printBalances("before", a, b);

        CountDownLatch arrived = new CountDownLatch(2);
        try (JdbcProducer bankA = producer("example-bank-a", a).build();
                JdbcProducer bankB = producer("example-bank-b", b).build();
                PushConsumer consumer = PushConsumer.builder("example-bank-b")
                        .subscribe(TOPIC, "*")
                        // A message can be delivered twice, but it is credited once.
                        .start(bankB.once("example-bank-b", (message, tx) -> {
                            b.book(tx.connection(), Long.parseLong(new String(message.body(), UTF_8)));
                            arrived.countDown(); // closing the consumer waits for the commit
                        }))) {
            for (long amount : new long[] {500, 5000}) {
                try {
                    bankA.run(tx -> transfer(tx, a, amount));
                    System.out.println("transfer of " + amount + ": COMMIT");
                } catch (IllegalArgumentException insufficientFunds) {
                    System.out.println("transfer of " + amount + ": ROLLBACK");
                }
            }
            transferAndCrash(a, 200);
            Setup.await(arrived);
        }
        printBalances("after", a, b);
    }

    private static void transfer(JdbcTransaction tx, Bank from, long amount) throws SQLException {
        tx.send(new Message(TOPIC, Long.toString(amount).getBytes(UTF_8)));
        from.book(tx.connection(), -amount);
    }

    /** A second producer commits and stops before it tells the broker. The first one then answers the broker's check. */
    private static void transferAndCrash(Bank from, long amount) throws SQLException {
        try (JdbcProducer crashing = producer("example-bank-a", from)
                        .closeTimeout(Duration.ofMillis(1))
                        .build();
                Connection connection = from.database().getConnection()) {
            connection.setAutoCommit(false);
            JdbcTransaction tx = crashing.join(connection);
            transfer(tx, from, amount);
            tx.prepare();
            connection.commit();
            System.out.println("transfer of " + amount + ": COMMIT, but its producer stops before it tells the broker");
        }
    }

    private static JdbcProducerBuilder producer(String group, Bank bank) {
        return JdbcProducer.builder(group, bank.database())
                .outbox(Setup.outboxMode())
                .sendTimeout(Duration.ofSeconds(30))
                .firstCheckAfter(Duration.ofSeconds(3));
    }

    private static Bank open(String name, String[] arguments) {
        try {
            return new Bank(
                    name, arguments.length > 0 ? arguments[0] : "jdbc:h2:mem:" + name + ";DB_CLOSE_DELAY=-1", 1000);
        } catch (SQLException e) {
            System.err.println("Cannot open the database: " + e.getMessage());
            System.err.println("Check the JDBC URL. In an unpacked release, put the driver's jar into examples/lib.");
            System.exit(1);
            throw new IllegalStateException(e);
        }
    }

    private static void printBalances(String when, Bank a, Bank b) throws SQLException {
        System.out.println(when + ": A " + a.balance() + ", B " + b.balance() + ", sum " + (a.balance() + b.balance()));
    }
}
