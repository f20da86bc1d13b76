package io.triadmq.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SharedListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.SharedConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.sim.kernel.SimProcess;
import io.triadmq.sim.kernel.Simulation;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Shared consumers with 20 threads work on messages that have one attempt left. */
@Tag("system")
final class LastAttemptsIT {
    private static final Duration LEASE = Duration.ofSeconds(10);
    private static final Duration WORK = Duration.ofSeconds(1);
    private static final int THREADS = 20;

    private final Set<String> atLastAttempt = new HashSet<>();
    private final Set<String> consumed = new HashSet<>();
    private Cluster cluster;
    private int crashes;

    /** A delay of 10 s equals the lease time, as a renewal does. */
    @ParameterizedTest
    @CsvSource({"1,5,false", "1,10,false", "3,10,false", "1,30,true", "2,10,true"})
    void repairAfterReportedFailures_usesAllThreads(int retries, int delaySeconds, boolean failover) {
        Simulation.run(1, sim -> {
            start(sim, failover ? 3 : 1, retries, 200);
            Duration delay = Duration.ofSeconds(delaySeconds);
            SimProcess buggy = consume(message -> {
                noteIfNextIsLast(message, retries);
                return SharedListener.Result.later(delay);
            });
            await(Duration.ofMinutes(2), () -> atLastAttempt.size() == 200);
            sim.sleep(Duration.ofMillis(500));
            buggy.crash();
            if (failover) {
                cluster.groups.get(0).leader().orElseThrow().crash();
            }
            sim.sleep(delay);

            assertRepairConsumes(200, Duration.ofSeconds(25));
        });
    }

    @Test
    void deploymentThatKillsAMemberDuringAnOutage_isolatesNothing() {
        Simulation.run(1, sim -> {
            start(sim, 1, 2, THREADS);
            SimProcess killed = consume(message -> {
                if (noteIfNextIsLast(message, 2)) {
                    sim.sleep(Duration.ofMinutes(1));
                }
                return SharedListener.Result.later(Duration.ofSeconds(1));
            });
            await(Duration.ofMinutes(1), () -> atLastAttempt.size() == THREADS);
            killed.crash();
            sim.sleep(LEASE);

            assertRepairConsumes(THREADS, Duration.ofSeconds(5));
        });
    }

    /** Each process renews its leases before it ends. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 4})
    void fatalMessage_isTheOnlyDeadLetter(int retries) {
        Simulation.run(1, sim -> {
            start(sim, 1, retries, 12);
            Set<SimProcess> doomed = new HashSet<>();
            while (crashes <= retries) {
                SimProcess process = sim.newProcess("consumer", Cluster.CONSUMER_HOST);
                consume(process, message -> {
                    if (bodyOf(message).equals("m7")) {
                        doomed.add(process);
                    }
                    sim.sleep(WORK);
                    if (doomed.contains(process)) {
                        sim.sleep(Duration.ofMinutes(1));
                    }
                    consumed.add(bodyOf(message));
                    return SharedListener.Result.SUCCESS;
                });
                await(Duration.ofMinutes(1), () -> doomed.contains(process));
                sim.sleep(LEASE);
                process.crash();
                crashes++;
                sim.sleep(LEASE);
            }

            assertRepairConsumes(11, Duration.ofSeconds(25));
            assertTrue(cluster.triad("triad explain m7").output().contains("given up"));
        });
    }

    private boolean noteIfNextIsLast(ReceivedMessage message, int retries) {
        return message.reconsumeTimes() == retries - 1 && atLastAttempt.add(bodyOf(message));
    }

    private void assertRepairConsumes(int count, Duration time) {
        consume(message -> {
            cluster.sim.sleep(WORK);
            consumed.add(bodyOf(message));
            return SharedListener.Result.SUCCESS;
        });
        cluster.sim.sleep(time);
        assertEquals(count, consumed.size());
    }

    private void await(Duration limit, BooleanSupplier condition) {
        assertTrue(Run.await(cluster.sim, limit, condition));
    }

    private static String bodyOf(ReceivedMessage message) {
        return new String(message.body(), UTF_8);
    }

    private void start(Simulation sim, int nodes, int retries, int messages) {
        cluster = new Cluster(sim, new History.Setup(List.of(nodes), 1, false));
        cluster.start();
        sim.sleep(Duration.ofSeconds(10));
        assertTrue(cluster.triad("triad topic create Orders --queues 4").ok());
        assertTrue(
                cluster.triad("triad group create billing --retries " + retries).ok());
        sim.newProcess("producer", Cluster.PRODUCER_HOST).run(() -> {
            try (Producer producer =
                    Producer.builder("shop").nameServers(cluster.addresses()).build()) {
                for (int i = 0; i < messages; i++) {
                    producer.send(new Message("Orders", ("m" + i).getBytes(UTF_8)).withShardingKey("m" + i));
                }
            }
        });
    }

    private SimProcess consume(SharedListener listener) {
        SimProcess process = cluster.sim.newProcess("consumer", Cluster.CONSUMER_HOST);
        consume(process, listener);
        return process;
    }

    private void consume(SimProcess process, SharedListener listener) {
        process.run(() -> SharedConsumer.builder("billing")
                .nameServers(cluster.addresses())
                .subscribe("Orders", "*")
                .startPosition(StartPosition.first())
                .threads(THREADS)
                .invisibleTime(LEASE)
                .start(listener));
    }
}
