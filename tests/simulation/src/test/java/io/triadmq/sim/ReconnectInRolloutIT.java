package io.triadmq.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Message;
import io.triadmq.client.produce.Producer;
import io.triadmq.sim.Application.Member;
import io.triadmq.sim.Consumers.Style;
import io.triadmq.sim.kernel.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The leader loses all connections during a healthy rollout. */
@Tag("system")
final class ReconnectInRolloutIT {
    private static final Map<String, String> NARROW = Map.of("Orders", "paid");
    private static final Map<String, String> WIDE = Map.of("Orders", "paid || refunded");
    private static final int MESSAGES = 4;

    @ParameterizedTest
    @CsvSource({"CONCURRENT,false,false", "ORDERLY,true,false", "SHARED,true,false", "SHARED,false,true"})
    void narrowerMemberThatReconnectsFirst_skipsNothing(
            Style style, boolean afterRollback, boolean narrowerLeavesFirst) {
        Simulation.run(4, sim -> {
            Cluster cluster = startCluster(sim);
            Set<Integer> handled = new TreeSet<>();
            IntPredicate listener = number -> {
                handled.add(number);
                return true;
            };
            Application application = new Application(cluster, "billing", style);
            Member narrow = application.start(NARROW, listener);
            if (afterRollback) {
                application.start(WIDE, listener).close();
                sim.sleep(Duration.ofSeconds(20));
            }
            Member wide = application.start(WIDE, listener);
            sim.sleep(Duration.ofSeconds(2));

            if (narrowerLeavesFirst) {
                narrow.process().crash();
                sim.sleep(Duration.ofMillis(600));
            }
            wide.process().pause(Duration.ofSeconds(5));
            sim.network().resetConnections(cluster.nodes().get(0).host);
            if (narrowerLeavesFirst) {
                application.start(NARROW, listener);
            }
            sendRefunds(cluster);

            Run.await(sim, Duration.ofSeconds(40), () -> handled.size() == MESSAGES);
            assertEquals(MESSAGES, handled.size());
        });
    }

    private static Cluster startCluster(Simulation sim) {
        sim.setTimerSlack(Duration.ofMillis(500));
        Cluster cluster = new Cluster(sim, new History.Setup(List.of(1), 1, false));
        cluster.start();
        sim.sleep(Duration.ofSeconds(10));
        assertTrue(cluster.triad("triad topic create Orders --queues 2").ok());
        return cluster;
    }

    private static void sendRefunds(Cluster cluster) {
        cluster.sim.newProcess("shop", Cluster.PRODUCER_HOST).run(() -> {
            try (Producer producer =
                    Producer.builder("shop").nameServers(cluster.addresses()).build()) {
                for (int number = 0; number < MESSAGES; number++) {
                    producer.send(new Message(
                            "Orders", "refunded", Integer.toString(number).getBytes(UTF_8)));
                }
            }
        });
    }
}
