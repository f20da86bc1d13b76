package io.triadmq.ops.site;

import static io.triadmq.ops.site.ThreeZones.ZONES;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.triadmq.broker.fixture.Waits;
import io.triadmq.client.Credentials;
import io.triadmq.client.Message;
import io.triadmq.client.TriadClientException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.produce.Producer;
import io.triadmq.protocol.attribute.GroupAttributes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** RocketMQ's unmodified Java client with {@code rocketmq.zone}, on brokers with passwords. */
@Tag("long")
final class RocketMqInZoneIT {
    private static final Path JARS = Path.of("../chaos-tests/clients/rocketmq-5.5.1/target/lib");
    private static final Credentials ROOT = new Credentials("root", "root-secret");
    private static final Map<String, String> PASSWORDS = Map.of(
            "authenticationEnabled", "true",
            "authorizationEnabled", "false",
            "initAuthenticationUser", "{\"username\":\"root\",\"password\":\"root-secret\"}",
            "innerClientAuthenticationCredentials", "{\"accessKey\":\"node\",\"secretKey\":\"node-secret\"}");

    @TempDir
    Path root;

    private int sent;

    @Test
    void consumer_readsInItsZone_andLeavesAFollowerThatIsCutOff() throws Exception {
        assertShortStall(zones -> zones.cutOff(zones.group.follower()));
    }

    @Test
    void consumer_readsInItsZone_andLeavesAFollowerThatIsStopped() throws Exception {
        assertShortStall(zones -> zones.group.node(zones.group.follower()).stop());
    }

    private void assertShortStall(Consumer<ThreeZones> fault) throws Exception {
        assumeTrue(Files.isDirectory(JARS), "needs a build of all modules");
        try (ThreeZones zones = new ThreeZones(root, PASSWORDS);
                Producer producer = Producer.builder("shop")
                        .nameServers(zones.cluster.nameServers())
                        .credentials(ROOT)
                        .sendTimeout(Waits.TIMEOUT)
                        .build()) {
            Waits.until("the topic and the consumer group", () -> create(zones));
            Waits.until("both followers to be current", zones::followersAreReady);
            int follower = zones.group.follower();
            Process consumer = start(zones, ZONES.get(follower));
            try {
                send(producer, 1);
                send(producer, 200);
                double byLeader = zones.bytesServed(zones.group.leader(), "billing");
                double byFollower = zones.bytesServed(follower, "billing");
                assertTrue(
                        byLeader < 0.05 * byFollower,
                        byLeader + " bytes from the leader, " + byFollower + " from the follower");

                fault.accept(zones);
                long began = System.nanoTime();
                send(producer, 10);

                Duration stall = Duration.ofNanos(System.nanoTime() - began);
                System.out.println(
                        byLeader + " bytes from the leader, " + byFollower + " from the follower; stall " + stall);
                assertTrue(stall.compareTo(Duration.ofSeconds(5)) < 0, stall::toString);
            } finally {
                consumer.destroyForcibly().waitFor();
            }
        }
    }

    private static boolean create(ThreeZones zones) {
        try (Admin admin = new Admin(zones.cluster.nameServers(), Waits.TIMEOUT, ROOT)) {
            admin.putTopic(TopicSpec.of("Orders", 1));
            admin.consumerGroups()
                    .put(new GroupSpec(
                            "billing",
                            true,
                            true,
                            GroupSpec.DEFAULT_RETRIES,
                            null,
                            Map.of(GroupAttributes.READ_IN_ZONE.name(), "true")));
            return true;
        } catch (TriadClientException notReady) {
            return false;
        }
    }

    private Process start(ThreeZones zones, String zone) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Duser.home=" + root,
                        "-Drocketmq.zone=" + zone,
                        "-cp",
                        JARS + "/*",
                        "src/test/resources/zones/ZoneConsumer.java",
                        zones.cluster.nameServers(),
                        ROOT.accessKey(),
                        ROOT.secretKey())
                .redirectErrorStream(true)
                .redirectOutput(root.resolve("output").toFile())
                .start();
    }

    /** Returns when the consumer has got all messages. */
    private void send(Producer producer, int count) {
        for (int i = 0; i < count; i++) {
            producer.send(new Message("Orders", new byte[1_000]).withKeys(List.of("k" + sent++)));
        }
        Waits.until(
                sent + " messages",
                () -> Files.readAllLines(root.resolve("output")).stream()
                                .filter(line -> line.startsWith("got "))
                                .count()
                        == sent);
    }
}
