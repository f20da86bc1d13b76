package io.triadmq.ops.site;

import static io.triadmq.ops.site.ThreeZones.ZONES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.Waits;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cli.TriadCli;
import io.triadmq.ops.cli.output.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's example on real nodes, with one member of the consumer group in each zone. */
@Tag("system")
final class ReadInZoneIT {
    private static final String CREATE = "group create billing --read-in-zone";
    private static final int QUEUES = 3;
    private static final int MESSAGES = 600;

    private final Set<String> received = ConcurrentHashMap.newKeySet();
    private final List<PushConsumer> members = new ArrayList<>();
    private int sent;

    @Test
    void followersServeTheirZones_andOneThatIsCutOffStallsNobody(@TempDir Path root) throws Exception {
        assertTrue(Files.readString(Path.of("../docs/operate/sites.md")).contains("\ntriad " + CREATE + "\n"));
        try (ThreeZones zones = new ThreeZones(root, Map.of());
                Producer producer = Producer.builder("shop")
                        .nameServers(zones.cluster.nameServers())
                        .sendTimeout(Waits.TIMEOUT)
                        .build()) {
            zones.group.closeFirst(() -> members.forEach(PushConsumer::close));
            TriadCli triad = new TriadCli(zones.cluster);
            triad.await("topic create Orders --queues " + QUEUES, ExitCode.OK, "");
            triad.ok(CREATE);
            Waits.until("both followers to be current", zones::followersAreReady);
            ZONES.forEach(zone -> members.add(start(zones, zone)));
            Waits.until(
                    "a queue for each member",
                    () -> members.stream()
                            .allMatch(member -> member.assignment().stream()
                                            .filter(queue -> queue.topic().equals("Orders"))
                                            .count()
                                    == 1));

            // The leader learns that a follower is current from its next report, and moves a consumer with its next
            // response.
            int leader = zones.group.leader();
            Waits.until("both followers to serve", () -> {
                send(producer, QUEUES);
                return zones.bytesServed(follower(leader, 1), "billing") > 0
                        && zones.bytesServed(follower(leader, 2), "billing") > 0;
            });
            double acrossBefore = acrossZones(zones, leader);
            double followersBefore = byFollowers(zones, leader);
            double leaderBefore = zones.bytesServed(leader, "billing");
            assertTrue(acrossBefore > 0, "the first responses cross zones, and are counted");

            send(producer, MESSAGES);

            double acrossZones = acrossZones(zones, leader) - acrossBefore;
            double byFollowers = byFollowers(zones, leader) - followersBefore;
            assertTrue(
                    acrossZones / (acrossZones + byFollowers) < 0.05,
                    acrossZones + " bytes from the leader, " + byFollowers + " from followers");
            assertEquals(byFollowers / 2, zones.bytesServed(leader, "billing") - leaderBefore, byFollowers / 10);

            zones.cutOff(zones.group.follower());
            long began = System.nanoTime();
            send(producer, QUEUES * 10);

            Duration stall = Duration.ofNanos(System.nanoTime() - began);
            System.out.println("the stall after the cut: " + stall);
            assertTrue(stall.compareTo(Duration.ofSeconds(5)) < 0, stall::toString);
            assertEquals(0, zones.metric(zones.group.follower(), "triad_zone_reads_ready", ""));
        }
    }

    @Test
    void blankZone_isRefused() {
        String error = assertThrows(
                        IllegalArgumentException.class,
                        () -> PushConsumer.builder("billing").zone(" "))
                .getMessage();

        assertTrue(error.startsWith("zone must not be blank"), error);
    }

    private static int follower(int leader, int number) {
        return (leader + number) % ZONES.size();
    }

    private static double byFollowers(ThreeZones zones, int leader) throws IOException {
        return zones.bytesServed(follower(leader, 1), "billing") + zones.bytesServed(follower(leader, 2), "billing");
    }

    private static double acrossZones(ThreeZones zones, int leader) throws IOException {
        return zones.metric(leader, "triad_messages_out_cross_zone_bytes_total", "billing");
    }

    private PushConsumer start(ThreeZones zones, String zone) {
        return PushConsumer.builder("billing")
                .nameServers(zones.cluster.nameServers())
                .zone(zone)
                .subscribe("Orders", "*")
                .startConcurrent(messages -> {
                    messages.forEach(message -> received.add(String.valueOf(message.keys())));
                    return ConcurrentListener.Result.SUCCESS;
                });
    }

    /** Returns when the members have got all messages. */
    private void send(Producer producer, int count) {
        for (int i = 0; i < count; i++) {
            producer.send(new Message("Orders", new byte[1_000]).withKeys(List.of("k" + sent++)));
        }
        Waits.until(sent + " messages", () -> received.size() == sent);
    }
}
