package io.triadmq.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.PushConsumerBuilder;
import io.triadmq.client.produce.Producer;
import io.triadmq.sim.kernel.Servers;
import io.triadmq.sim.kernel.SimProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;

/** A simulated cluster with the topic Orders, and an operator who copies commands from the product's output. */
abstract class AdviceFixture extends ClusterFixture {
    /** A command ends at a punctuation mark, a comment or the end of its line. */
    private static final String ARGUMENTS = ".*?(?=[,;)`]|\\. | +#|\\.?$)";

    private final List<String> followed = new ArrayList<>();
    private List<String> claimed = List.of();

    @BeforeEach
    void readClaims(TestInfo test) {
        Follows follows = test.getTestMethod().orElseThrow().getAnnotation(Follows.class);
        claimed = follows == null ? List.of() : List.of(follows.value());
    }

    /** Each broker group has one node, and one queue of Orders. */
    void run(int brokerGroups, SimProcess.Action script) {
        run(brokerGroups, Map.of(), script);
    }

    void run(int brokerGroups, Map<String, String> settings, SimProcess.Action script) {
        simulate(new History.Setup(Collections.nCopies(brokerGroups, 1), 1, false), () -> {
            cluster.moreSettings.putAll(settings);
            cluster.start();
            sim.sleep(Duration.ofSeconds(5));
            succeed("triad topic create Orders --queues 1");
            script.run();
        });
        for (String claim : claimed) {
            String command = "triad " + claim.substring(claim.indexOf(": ") + 2);
            assertTrue(followed.stream().anyMatch(it -> it.startsWith(command)), "the test did not follow " + claim);
        }
    }

    /** Runs the first command in the advice that starts with these words, as it is printed. */
    Cluster.Result attempt(String advice, String words) {
        Matcher command = Pattern.compile("(?m)triad " + words + ARGUMENTS).matcher(advice);
        assertTrue(command.find(), () -> "no triad " + words + " in: " + advice);
        assertFalse(command.group().replaceAll("'[^']*'", "").contains("|"), "a shell would split " + command.group());
        followed.add(command.group());
        return cluster.triad(command.group().replace("'", ""));
    }

    String follow(String advice, String words) {
        Cluster.Result result = attempt(advice, words);
        assertTrue(result.ok(), result::output);
        return result.output();
    }

    /** A page of the manual, without its dry runs. */
    static String page(String name) throws IOException {
        return Files.readString(Path.of("../../docs", name)).replaceAll("(?m)^triad [^#\\n]*--dry-run$", "");
    }

    void foundAtLevel(int level, Cluster.Node node) {
        SimProcess release = sim.newProcess("earlier release", node.host);
        release.run(() -> {
            try (Replica replica = Servers.startReplica(node.config(), node.address(), cluster.logs::open)) {
                until("feature level " + level, () -> {
                    replica.proposals().propose(new GroupCommand.RaiseFeatureLevel(level), outcome -> {});
                    return replica.state().featureLevel().current() == level;
                });
            }
        });
        release.crash();
        // A node raises the level of a broker group that was founded up to 3 s before its start.
        sim.sleep(Duration.ofSeconds(4));
    }

    String status() {
        return cluster.triad("triad status").output();
    }

    String awaitStatus(String text) {
        await(() -> status().contains(text));
        return status();
    }

    void awaitStatusWithout(String text) {
        await(() -> !status().contains(text));
    }

    void await(BooleanSupplier condition) {
        for (int round = 0; round < 30 && !condition.getAsBoolean(); round++) {
            sim.sleep(Duration.ofSeconds(3));
        }
        assertTrue(condition.getAsBoolean(), this::status);
    }

    /** Waits for the messages, and then long enough for a duplicate to arrive and for the offsets to be saved. */
    void assertReceived(List<String> received, String... expected) {
        Run.await(sim, Duration.ofSeconds(60), () -> received.size() >= expected.length);
        sim.sleep(Duration.ofSeconds(6));
        assertEquals(List.of(expected), received);
    }

    void send(String... bodies) {
        sendTo("Orders", bodies);
    }

    /** All messages have one sharding key, and each body is its message's tag. */
    void sendTo(String topic, String... bodies) {
        sim.newProcess("producer", Cluster.PRODUCER_HOST).run(() -> {
            try (Producer producer =
                    Producer.builder("shop").nameServers(cluster.addresses()).build()) {
                for (String body : bodies) {
                    producer.send(new Message(topic, body.getBytes(UTF_8))
                            .withTag(body)
                            .withShardingKey("key"));
                }
            }
        });
        sim.sleep(Duration.ofSeconds(1));
    }

    /** Sends numbered messages that fill so many segments, and returns their number. */
    int sendSegments(String topic, int segments) {
        int bodyBytes = 4_000;
        int count = segments * Cluster.SEGMENT_BYTES / bodyBytes;
        sim.newProcess("producer", Cluster.PRODUCER_HOST).run(() -> {
            try (Producer producer =
                    Producer.builder("shop").nameServers(cluster.addresses()).build()) {
                for (int i = 0; i < count; i++) {
                    producer.send(new Message(topic, (i + " ".repeat(bodyBytes)).getBytes(UTF_8)));
                }
            }
        });
        sim.sleep(Duration.ofSeconds(1));
        return count;
    }

    /** Lets days pass quickly, with the brokers stopped and all other processes suspended. */
    void shutDownFor(Duration time) {
        cluster.groups.forEach(Cluster.Group::stop);
        sim.pauseOthers(time);
        sim.sleep(time);
        cluster.start();
        sim.sleep(Duration.ofSeconds(15));
        // A single node has no witness for its clock.
        String status = status();
        if (status.contains("time-unconfirmed")) {
            follow(status, "node confirm-clock");
        }
    }

    /** Starts a consumer group, lets it catch up, and stops it. */
    void runOnce(String group, String topic) {
        Runnable stop = consume(group, topic, "*", new ArrayList<>());
        sim.sleep(Duration.ofSeconds(7));
        stop.run();
    }

    PushConsumerBuilder member(String group, String topic, String filter) {
        return PushConsumer.builder(group)
                .nameServers(cluster.addresses())
                .subscribe(topic, filter)
                .startPosition(StartPosition.first());
    }

    /** Starts a client in a process of its own, and returns the action that stops it. */
    Runnable start(Supplier<AutoCloseable> client) {
        SimProcess process = sim.newProcess("consumer", Cluster.CONSUMER_HOST);
        AutoCloseable started = process.call(client::get);
        return () -> {
            process.run(started::close);
            sim.sleep(Duration.ofSeconds(1));
        };
    }

    /** Starts an orderly consumer, which fails on the body "bad". */
    Runnable consume(String group, String topic, String filter, List<String> received) {
        return start(() -> member(group, topic, filter).startOrderly(all -> {
            if (text(all.get(0)).equals("bad")) {
                return OrderlyListener.Result.SUSPEND;
            }
            all.forEach(it -> received.add(text(it)));
            return OrderlyListener.Result.SUCCESS;
        }));
    }

    /** Sends messages that the consumer group moves to its dead letters. */
    void deadLetter(String group, String... bodies) {
        send(bodies);
        List<String> failed = new ArrayList<>();
        Runnable stop = start(() -> member(group, "Orders", "*").startConcurrent(all -> {
            all.forEach(it -> failed.add(text(it)));
            return ConcurrentListener.Result.DEAD_LETTER;
        }));
        await(() -> failed.size() >= bodies.length);
        stop.run();
    }

    static String text(ReceivedMessage message) {
        return new String(message.body(), UTF_8);
    }
}
