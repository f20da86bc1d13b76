package io.triadmq.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.testing.TestPorts;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The clean-up of a JdbcProducer with two broker groups. It waits 15 s per table for the one that is down. */
@Tag("long")
@Timeout(300)
final class JdbcCleanUpIT {
    private static final String ROWS =
            "SELECT (SELECT COUNT(*) FROM triad_outcomes WHERE producer_group = 'shop') + (SELECT COUNT(*) FROM triad_consumed)";

    @Test
    void cleanUp_deletesNothingWhileABrokerGroupIsDown(@TempDir Path directory) throws Exception {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:cleaned");
        try (EmbeddedCluster cluster = EmbeddedCluster.start(1, Map.of("brokerName", "broker-a"));
                Connection connection = database.getConnection()) {
            cluster.createTopic("Orders", 1);
            cluster.admin().consumerGroups().put(GroupSpec.of("billing"));
            cluster.admin().setOffsets("billing", Map.of(new MessageQueue("Orders", "broker-a", 0), 0L));
            EmbeddedNode second = new EmbeddedNode(NodeConfigs.of(
                            1,
                            false,
                            cluster.nameServers(),
                            directory,
                            Map.of("brokerName", "broker-b"),
                            TestPorts::freePort)
                    .get(0));
            second.start();
            try {
                await(() -> cluster.admin().groups().stream()
                                .filter(group -> group.leader() != null)
                                .count()
                        == 2);
                cluster.createTopic("Invoices", 1);
                await(() -> cluster.admin().brokerGroups().expected().containsKey("broker-b"));
                second.kill();
                await(() -> cluster.admin().groups().size() == 1);
                // This producer has never seen a route to broker-b.
                try (JdbcProducer producer = JdbcProducer.builder("shop", database)
                        .nameServers(cluster.nameServers())
                        .retention(Duration.ofMillis(1))
                        .build()) {
                    var unused = producer.dedupStore("billing");
                    Statements.update(
                            connection, "INSERT INTO triad_outcomes VALUES ('shop', '0000000000001', 'COMMIT', 1, 1)");
                    Statements.update(connection, "INSERT INTO triad_consumed VALUES ('billing', 'old', 1)");

                    assertEquals(0, producer.cleanUp());
                    assertEquals(2, Statements.number(connection, ROWS));

                    second.start();
                    await(() -> {
                        producer.cleanUp();
                        return Statements.number(connection, ROWS) == 0;
                    });
                }
            } finally {
                if (second.isRunning()) {
                    second.kill();
                }
            }
        }
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            TimeUnit.MILLISECONDS.sleep(50);
        }
    }
}
