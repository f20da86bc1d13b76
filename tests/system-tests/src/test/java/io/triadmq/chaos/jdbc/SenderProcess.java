package io.triadmq.chaos.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.zaxxer.hikari.HikariDataSource;
import io.triadmq.client.Message;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcTransaction;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.sql.Connection;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * A producer that a test can kill between any two steps of a transaction. Each input line is a
 * step and a word, and gets one line as its answer. It ends with its standard input.
 */
final class SenderProcess {
    private SenderProcess() {}

    /** Takes the NameServers, the JDBC URL, and the name of both the producer group and the topic. */
    public static void main(String[] arguments) throws Exception {
        HikariDataSource pool = LedgerProcess.pool(arguments[1]);
        // The timeout also limits the first login, during which this JVM loads the driver.
        pool.setConnectionTimeout(Duration.ofMinutes(1).toMillis());
        JdbcProducer producer = JdbcProducer.builder(arguments[2], pool)
                .nameServers(arguments[0])
                .sendTimeout(Duration.ofMinutes(1))
                .build();
        System.out.println("ok " + producer.producerGroup());
        Map<String, Connection> prepared = new HashMap<>();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String word = line.substring(line.indexOf(' ') + 1);
            if (line.startsWith("prepare ")) {
                Connection connection = pool.getConnection();
                connection.setAutoCommit(false);
                JdbcTransaction tx = producer.join(connection);
                tx.send(new Message(arguments[2], word.getBytes(UTF_8)).withShardingKey(word));
                tx.prepare();
                prepared.put(word, connection);
                System.out.println("ok " + tx.id());
            } else {
                prepared.get(word).commit(); // The producer does not learn of it.
                System.out.println("ok " + word);
            }
        }
        Runtime.getRuntime().halt(0);
    }
}
