package io.triadmq.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.SharedListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.PushConsumerBuilder;
import io.triadmq.client.consume.SharedConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.sim.History.Archive;
import io.triadmq.sim.kernel.SimBucket;
import io.triadmq.sim.kernel.SimBucket.Damage;
import io.triadmq.sim.kernel.SimBucket.Fault;
import io.triadmq.sim.kernel.SimBucket.Request;
import io.triadmq.sim.kernel.SimProcess;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks what {@code triad status} says about a damaged archive, and counts the requests to a healthy one, in simulated time. */
@Tag("release")
final class ArchiveHealthIT extends ClusterFixture {
    /** The checks run as often as the checkpoints of a simulated broker: every 40 s. */
    private static final Duration ROUND = Duration.ofSeconds(50);

    private static final Map<String, String> DEFAULT_INTERVALS = Map.of("archiveCheckpointInterval", "14400000");

    private SimBucket bucket;
    private Cluster.Group group;
    private SimProcess client;
    private Producer producer;
    private int sent;

    private void run(int nodes, Archive archive, Map<String, String> settings, SimProcess.Action script) {
        simulate(new History.Setup(List.of(nodes), 1, false, archive), () -> {
            sent = 0;
            bucket = sim.bucket();
            sim.setTimerSlack(Duration.ofMillis(500));
            cluster.moreSettings.put("archiveScrubBytesPerDay", "-1");
            cluster.moreSettings.putAll(settings);
            group = cluster.groups.get(0);
            cluster.start();
            sim.sleep(Duration.ofSeconds(10));
            assertTrue(cluster.triad("triad topic create Orders --queues 1").ok());
            sim.sleep(Duration.ofSeconds(3));
            client = sim.newProcess("client", Cluster.PRODUCER_HOST);
            producer = client.call(() -> Producer.builder("shop")
                    .nameServers(cluster.addresses())
                    .sendTimeout(Duration.ofSeconds(30))
                    .build());
            script.run();
        });
    }

    private void send(int count) {
        for (int i = 0; i < count; i++) {
            byte[] body = (sent++ + " ".repeat(2_000)).getBytes(UTF_8);
            client.run(() -> producer.send(new Message("Orders", body)));
        }
    }

    private Cluster.Result status() {
        return cluster.triad("triad status");
    }

    private void await(BooleanSupplier condition) {
        assertTrue(Run.await(sim, Duration.ofSeconds(100), condition), () -> status().output());
    }

    private void awaitFailure(String text) {
        await(() -> {
            Cluster.Result status = status();
            return !status.ok() && status.output().contains(text);
        });
    }

    /** The leader's value in the JSON of {@code triad status}. */
    private String restorableUntil() {
        String json = cluster.triad("triad status -o json").output();
        Matcher field = Pattern.compile("\"restorableUntil\" ?: ?\"([^\"]+)\"").matcher(json);
        assertTrue(field.find(), json);
        return field.group(1);
    }

    private long restorableMillis() {
        return Instant.parse(restorableUntil()).toEpochMilli();
    }

    private Cluster.Result rehearse(String options) {
        return cluster.triad(
                Cluster.OPERATOR_HOST,
                "triad backup verify " + group.archiveUrl() + " --rehearse "
                        + sim.directory().resolve("rehearsal") + options);
    }

    private void assertRestores(int messages, String options) {
        Cluster.Result result = rehearse(options);
        assertTrue(result.ok() && result.output().strip().endsWith(" " + messages), result::output);
    }

    private List<String> keys(String part) {
        return bucket.keys(group.archiveUrl(), part);
    }

    private void restartLeader() {
        Cluster.Node leader = group.leader().orElseThrow();
        leader.crash();
        sim.sleep(Duration.ofSeconds(5));
        leader.start();
        sim.sleep(Duration.ofSeconds(10));
    }

    private static String fileOf(String key) {
        return key.substring(key.indexOf("/log/") + 1);
    }

    @Test
    void coldObjects_areUploadedAgain_evenIfListingsHideTheirClass_andReadableClassesAreLeftAlone() {
        run(1, Archive.WHOLE_DISKS, Map.of(), () -> {
            send(70);
            sim.sleep(ROUND.multipliedBy(2));
            keys("/log/").forEach(key -> bucket.setClass(key, "GLACIER_IR"));
            keys("/state/").forEach(key -> bucket.setClass(key, "STANDARD_IA"));
            bucket.requests.clear();
            sim.sleep(ROUND);
            assertTrue(status().ok());
            assertFalse(bucket.requests.containsKey(Request.PUT));

            for (boolean listsClasses : List.of(true, false)) {
                bucket.listsClasses = listsClasses;
                keys("/log/").forEach(key -> bucket.damage(key, Damage.FREEZE));
                keys("/state/").forEach(key -> bucket.damage(key, Damage.FREEZE));
                assertFalse(rehearse("").ok());
                sim.sleep(ROUND);
                assertRestores(sent, "");
                assertTrue(status().ok(), () -> status().output());
            }
        });
    }

    @Test
    void segmentThatNoNodeHas_failsTheStatusWhileItIsCold_alsoAfterAFailover_andCheckpointsGoOn() {
        run(3, Archive.SMALL_DISKS, Map.of(), () -> {
            send(120);
            sim.sleep(ROUND.multipliedBy(2));
            List<String> first = keys("/log/00000000000000065536-");
            first.forEach(key -> bucket.damage(key, Damage.FREEZE));
            awaitFailure(fileOf(first.get(0)));
            sim.sleep(Duration.ofSeconds(10));
            restartLeader();
            awaitFailure(fileOf(first.get(0)));
            long before = restorableMillis();
            assertRestores(sent, " --time " + before); // from the first checkpoint and its tails

            int points = keys("/points/").size();
            send(1);
            await(() -> keys("/points/").size() > points);
            assertEquals(before, restorableMillis());

            first.forEach(key -> bucket.setClass(key, "STANDARD"));
            await(() -> status().ok());
            assertRestores(sent, " --time " + restorableMillis());
        });
    }

    @Test
    void newLeaderThatRefusesToWriteToADamagedArchive_stillChecksIt() {
        run(3, Archive.SMALL_DISKS, Map.of(), () -> {
            send(70);
            sim.sleep(ROUND);
            bucket.deniesWrites = true;
            keys("/log/").forEach(key -> bucket.damage(key, Damage.VANISH));
            restartLeader();
            awaitFailure("lacks the older segments");
            assertEquals("none", restorableUntil());
        });
    }

    @Test
    void segmentThatOnlyAFollowerHas_isUploadedByThatFollower() {
        run(3, Archive.SMALL_DISKS, Map.of(), () -> {
            Cluster.Node roomy = group.nodes.stream()
                    .filter(it -> it != group.leader().orElseThrow())
                    .findFirst()
                    .orElseThrow();
            roomy.stop();
            cluster.moreSettings.put("archiveLocalBytes", "100000000");
            roomy.start();
            send(120);
            sim.sleep(ROUND.multipliedBy(2));
            assertTrue(group.leader().orElseThrow().status().minPosition() > 65_536);

            keys("/log/00000000000000065536-").forEach(key -> bucket.damage(key, Damage.VANISH));
            assertFalse(rehearse("").ok());
            sim.sleep(ROUND.multipliedBy(2));
            assertRestores(sent, "");
            assertTrue(status().ok(), () -> status().output());
        });
    }

    @Test
    void fileThatWasTruncatedWhileTheNodeWasDown_isReplaced() {
        run(1, Archive.WHOLE_DISKS, Map.of(), () -> {
            send(70);
            sim.sleep(ROUND.multipliedBy(2));
            group.stop();
            keys("/log/00000000000000065536-").forEach(key -> bucket.damage(key, Damage.TRUNCATE));
            group.start();
            sim.sleep(Duration.ofSeconds(15));
            assertRestores(sent, "");
            assertTrue(status().output().contains("log/00000000000000065536-"), () -> status().output());
        });
    }

    @Test
    void tailsThatEndWithASegmentThatHasLeftTheDisk_areContinuedWithoutAGap() {
        for (Damage damage : List.of(Damage.VANISH, Damage.FREEZE)) {
            run(1, Archive.SMALL_DISKS, DEFAULT_INTERVALS, () -> {
                send(40);
                await(() -> group.leader().orElseThrow().status().minPosition() == 65_536);
                keys("/tail/").stream()
                        .filter(key -> key.substring(key.indexOf("/tail/")).compareTo("/tail/00000000000000065537") > 0)
                        .forEach(key -> bucket.damage(key, damage));
                bucket.deniesWrites = true;
                send(3);
                restartLeader();
                int points = keys("/points/").size();

                bucket.deniesWrites = false;
                send(1);
                sim.sleep(Duration.ofSeconds(10));
                assertRestores(sent, "");
                assertEquals(points, keys("/points/").size());
            });
        }
    }

    @Test
    void leaderThatStartedWithoutAReadableCheckpoint_failsTheStatusUntilANewOneClosesTheGap() {
        run(1, Archive.WHOLE_DISKS, DEFAULT_INTERVALS, () -> {
            keys("/points/").forEach(key -> bucket.damage(key, Damage.FREEZE));
            bucket.deniesWrites = true;
            send(3);
            restartLeader();

            bucket.deniesWrites = false;
            bucket.undoDamage();
            send(1);
            sim.sleep(Duration.ofSeconds(10));
            assertTrue(rehearse("").output().contains("has a gap"));
            assertFalse(status().ok());
            await(() -> status().ok());
            assertRestores(sent, "");
        });
    }

    @Test
    void restorableMoment_isFreshWhileIdle_andStandsStillWhileUploadsFail_alsoAfterAFailover() {
        run(3, Archive.WHOLE_DISKS, Map.of(), () -> {
            send(3);
            sim.sleep(ROUND.multipliedBy(2));
            assertTrue(sim.millis() - restorableMillis() < 1_000);

            bucket.fault = Fault.ERRORS;
            long failedAt = sim.millis();
            send(3);
            sim.sleep(Duration.ofSeconds(20));
            assertTrue(Math.abs(restorableMillis() - failedAt) <= 6_000);
            restartLeader();
            assertTrue(restorableMillis() <= failedAt);
            awaitFailure("status 503");

            bucket.fault = Fault.NONE;
            await(() -> status().ok());
            assertRestores(sent, " --time " + restorableMillis());

            bucket.fault = Fault.ERRORS; // with nothing to upload
            sim.sleep(ROUND);
            awaitFailure("status 503");
        });
    }

    @Test
    void bucketWhoseNewObjectsAreCold_failsTheStatus_andGetsFewerAndFewerCheckpoints() {
        run(1, Archive.WHOLE_DISKS, DEFAULT_INTERVALS, () -> {
            group.stop();
            bucket.defaultClass = "GLACIER";
            group.archives++;
            group.start();
            sim.sleep(Duration.ofMinutes(5));
            assertFalse(status().ok());
            assertEquals("none", restorableUntil());
            assertTrue(keys("/points/").size() <= 6, () -> keys("/points/").toString());
        });
    }

    @Test
    void secondClusterAndRenamedCopy_writeNothingIntoTheArchive_andAreToldToUseAnotherUrl() {
        run(1, Archive.WHOLE_DISKS, Map.of(), () -> {
            send(3);
            sim.sleep(ROUND.multipliedBy(2));
            List<String> before = keys("");
            Cluster.Machine labNameServer = cluster.new Machine("the lab's NameServer", "127.1.9.1");
            labNameServer.start();
            cluster.moreSettings.put("archiveUrl", group.archiveUrl());
            for (String name : List.of("broker-x", group.name)) {
                Cluster.Group lab = cluster.new Group(name, 8, 1, "127.1.9.1:9876");
                Cluster.Node node = lab.nodes.get(0);
                node.wipe();
                assertTrue(
                        name.equals(group.name) || node.restore(group.archiveUrl(), " --rename"),
                        cluster.output::toString);
                lab.start();
                sim.sleep(Duration.ofSeconds(20));
                String advice = node.status().conditions().toString();
                lab.stop();
                assertEquals(before, keys(""));
                assertTrue(advice.contains("its own archiveUrl") && !advice.contains("empty their"), advice);
            }
        });
    }

    @Test
    void checkpoints_downloadNoLog_andSmallDisksReadEachSegmentBackOnce() {
        for (Archive archive : List.of(Archive.WHOLE_DISKS, Archive.SMALL_DISKS)) {
            run(1, archive, Map.of(), () -> {
                bucket.wholeReads.clear();
                for (int round = 0; round < 4; round++) {
                    send(30);
                    sim.sleep(ROUND);
                }
                List<String> read = bucket.wholeReads.stream()
                        .filter(name -> name.startsWith("log/"))
                        .toList();
                assertEquals(read.stream().distinct().toList(), read);
                assertEquals(archive == Archive.SMALL_DISKS, !read.isEmpty(), read::toString);
                long onlyArchived = group.leader().orElseThrow().status().minPosition();
                for (long base = 0; base < onlyArchived; base += 65_536) {
                    String start = "log/%020d-".formatted(base);
                    assertTrue(read.stream().anyMatch(name -> name.startsWith(start)), start);
                }
            });
        }
    }

    /** The page on costs has these numbers. */
    @Test
    void requestsIn10Minutes_withIdleConsumers_andWithSteadySends() {
        Map<String, String> withoutScrub =
                Map.of("archiveCheckpointInterval", "14400000", "archiveScrubBytesPerDay", "0");
        run(3, Archive.WHOLE_DISKS, withoutScrub, () -> {
            send(3);
            sim.newProcess("consumers", Cluster.CONSUMER_HOST).run(() -> {
                var unusedConcurrent = push("a").startConcurrent(all -> ConcurrentListener.Result.SUCCESS);
                var unusedOrderly = push("b").startOrderly(all -> OrderlyListener.Result.SUCCESS);
                var unusedShared = SharedConsumer.builder("c")
                        .nameServers(cluster.addresses())
                        .subscribe("Orders", "*")
                        .startPosition(StartPosition.first())
                        .start(it -> SharedListener.Result.SUCCESS);
            });
            sim.sleep(Duration.ofMinutes(2)); // the followers check next after an hour
            bucket.requests.clear();
            List<String> tails = keys("/tail/");
            sim.sleep(Duration.ofMinutes(10));
            assertEquals(tails, keys("/tail/"));
            // The one upload creates scrub.json, in the first check after the first checkpoint.
            assertEquals(Map.of(Request.LIST, 7, Request.GET, 5, Request.PUT, 1), bucket.requests);

            bucket.requests.clear();
            for (long end = sim.millis() + 600_000; sim.millis() < end; sim.sleep(Duration.ofSeconds(4))) {
                client.run(() -> producer.send(new Message("Orders", new byte[1])));
            }
            assertEquals(120, bucket.requests.get(Request.PUT), 12, bucket.requests::toString);
            assertEquals(7, bucket.requests.get(Request.LIST), bucket.requests::toString);
            assertEquals(5, bucket.requests.get(Request.GET), 2, bucket.requests::toString);
        });
    }

    private PushConsumerBuilder push(String name) {
        return PushConsumer.builder(name)
                .nameServers(cluster.addresses())
                .subscribe("Orders", "*")
                .startPosition(StartPosition.first());
    }
}
