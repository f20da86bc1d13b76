package io.triadmq.ops.site;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.archive.objects.ObjectStore;
import io.triadmq.broker.archive.objects.StoreUrl;
import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.TestNode;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.client.Message;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.backup.BackupFixture;
import io.triadmq.ops.backup.MemoryBucket;
import io.triadmq.ops.cli.TriadCli;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.ConsumeFromWhere;
import io.triadmq.protocol.body.ConsumeType;
import io.triadmq.protocol.body.ConsumerData;
import io.triadmq.protocol.body.HeartbeatData;
import io.triadmq.protocol.body.LockBatchRequest;
import io.triadmq.protocol.body.LockBatchResponse;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.body.MessageQueue;
import io.triadmq.protocol.body.SubscriptionData;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode.LockField;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.protocol.message.TagExpression;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.testing.Waiter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/** Tests the archive, the queue locks and the export of lost messages through takeovers of real nodes. */
@Tag("release")
final class AfterTakeoverIT {
    private static final String TAKEOVER = "site takeover west --yes";
    private static final String PROOF = "no acknowledged message is lost";

    @TempDir
    Path root;

    private TwoSites sites;
    private TriadCli triad;

    @BeforeEach
    void prepare() throws IOException {
        sites = new TwoSites(root);
        triad = sites.triad;
    }

    @AfterEach
    void stop() {
        sites.close();
    }

    @Test
    void lossyTakeoverByAStandby_leavesEveryAcknowledgedMessageInTheLogOrTheExport() throws IOException {
        sites.start(1, 2, Map.of());
        sites.makeStandby();
        sites.send(195);
        group().awaitApplied();
        sites.kill("west");
        sites.send(300);
        List<String> lost = List.copyOf(sites.sent.subList(200, 500));
        sites.sent.removeAll(lost);
        sites.kill("east");
        sites.revive("west");
        triad.await(TAKEOVER + " --accept-loss", ExitCode.OK, "may be lost");
        sites.send(50);
        sites.assertServesAll();

        assertEquals(lost, export("stopped", sites.node(0).store().toString()));

        sites.revive("east");
        triad.ok("site return east");
        triad.await("status", ExitCode.FAILED, "set-aside");
        assertEquals(
                lost,
                export(
                        "aside",
                        sites.node(1).store() + " --set-aside "
                                + leader().identity().generation()));
        triad.ok("message import " + root.resolve("aside"));
        sites.sent.addAll(lost);
        sites.assertServesAll();
    }

    @Test
    void recoveryFromALaggingNode_leavesTheRestInTheExport() throws IOException {
        sites.start(1, 2, Map.of());
        group().awaitApplied();
        TestNode survivor = sites.node(group().follower());
        Path old = sites.node(group().leader()).store();
        survivor.stop();
        sites.send(20);
        List<String> lost = List.copyOf(sites.sent.subList(5, 25));
        sites.sent.removeAll(lost);
        group().kill();
        triad.await("node recover --yes -c " + survivor.file(), ExitCode.OK, "triad store export");
        survivor.start();
        sites.assertServesAll();

        assertEquals(lost, export("lost", old.toString()));
    }

    private List<String> export(String file, String store) throws IOException {
        triad.ok("store export " + store + " --file " + root.resolve(file));
        JsonMapper json = JsonMappers.plain();
        List<String> bodies = new ArrayList<>();
        for (String line : Files.readAllLines(root.resolve(file))) {
            bodies.add(new String(json.readTree(line).path("bodyBase64").binaryValue(), UTF_8));
        }
        return bodies;
    }

    @Test
    void provenTakeover_startsATimelineFromCopies_andRestoresReachBothSidesOfIt() throws Exception {
        try (MemoryBucket bucket = new MemoryBucket(root)) {
            String segment = Integer.toString(BackupFixture.SEGMENT_BYTES);
            String url = bucket.url("prod");
            sites.start(
                    1,
                    2,
                    Map.of(
                            "archiveUrl",
                            url,
                            "archiveInterval",
                            "300",
                            "archiveLocalBytes",
                            segment,
                            "mappedFileSizeCommitLog",
                            segment));
            fillTwoSegments();
            Waits.until(
                    "small disks",
                    () -> group().nodes().stream()
                            .allMatch(
                                    node -> node.broker().status().minPosition() >= 2L * BackupFixture.SEGMENT_BYTES));
            awaitArchive();
            Instant before = Instant.now();
            sites.kill("east");
            List<String> oldTimeline = bucket.keys("prod/");

            bucket.unavailable = true;
            triad.await(TAKEOVER, ExitCode.FAILED, "only the archive has");
            bucket.unavailable = false;
            triad.await(TAKEOVER, ExitCode.OK, PROOF);
            sites.assertServesAll();
            awaitArchive();

            String suffix = "-" + leader().identity().generation() + "/";
            // The new leader adds nothing to the old timeline. After its first checkpoint, it deletes the copied
            // segments that no restore point there lists.
            List<String> left = bucket.keys("prod/").stream()
                    .filter(key -> !key.contains(suffix))
                    .toList();
            assertTrue(oldTimeline.containsAll(left), left::toString);
            assertEquals(withoutSegments(oldTimeline), withoutSegments(left));
            List<String> firstSegment = bucket.keys(suffix + "log/" + "0".repeat(20));
            assertFalse(firstSegment.isEmpty());
            assertTrue(firstSegment.stream().noneMatch(bucket.uploaded::contains));
            group().kill();
            assertEquals(5, restoredOrders("before", url, "--time", before.toString()));
            oldTimeline.forEach(bucket.objects::remove);
            assertEquals(0, triad.runLocally("backup", "verify", url), triad::said);
            assertEquals(6, restoredOrders("after", url));
        }
    }

    private static List<String> withoutSegments(List<String> keys) {
        return keys.stream().filter(key -> !key.contains("/log/")).toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void earlierTimeline_expiresAfterAProvenTakeover_andStaysAfterALossyOne(boolean inBucket) throws Exception {
        try (MemoryBucket bucket = new MemoryBucket(root)) {
            String url = inBucket
                    ? bucket.url("prod")
                    : Files.createDirectory(root.resolve("archive")).toString();
            sites.start(1, 2, Map.of("archiveUrl", url, "archiveInterval", "300", "archiveCheckpointInterval", "1000"));
            sites.makeStandby();
            group().awaitApplied();
            awaitArchive();
            sites.kill("east");
            triad.await(TAKEOVER + " --accept-loss", ExitCode.OK, "may be lost");
            sites.assertServesAll();
            awaitArchive();
            sites.revive("east");
            triad.ok("site return east");
            sites.awaitHealth();
            String betweenTakeovers = Instant.now().toString();
            triad.await("site takeover east --yes", ExitCode.OK, PROOF);
            sites.assertServesAll();
            awaitArchive();
            List<String> all = timelines(url);
            assertEquals(3, all.size(), all::toString);

            for (TestNode node : sites.nodes("east")) {
                BackupFixture.expireArchiveAtOnce(node.broker());
            }
            Waiter.within(Duration.ofSeconds(30)).everyMillis(500).until("the expiry", () -> {
                sites.send(1);
                return timelines(url).size() < all.size();
            });

            assertEquals(List.of(all.get(0), all.get(2)), timelines(url));
            awaitArchive();
            group().kill();
            assertEquals(0, triad.runLocally("backup", "verify", url), triad::said);
            assertEquals(sites.sent.size(), restoredOrders("after", url));
            try (BackupFixture other = new BackupFixture(root)) {
                String file = other.configure("between").toString();
                assertEquals(
                        1,
                        triad.runLocally("backup", "restore", url, "-c", file, "--time", betweenTakeovers),
                        triad::said);
            }
            assertTrue(triad.said().contains("has expired"), triad::said);
        }
    }

    private static List<String> timelines(String url) {
        try (ObjectStore archive = StoreUrl.parse(url).open()) {
            return archive.list("broker-a", "").stream()
                    .map(ObjectStore.Item::name)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void fillTwoSegments() {
        triad.ok("topic create Filler --queues 1");
        byte[] body = new byte[BackupFixture.MESSAGE_BYTES];
        new Random(1).nextBytes(body);
        try (Producer producer = Producer.builder("filler")
                .nameServers(sites.cluster.nameServers())
                .sendTimeout(Waits.TIMEOUT)
                .build()) {
            for (int i = 0; i < 25; i++) {
                producer.send(new Message("Filler", body));
            }
        }
    }

    private void awaitArchive() {
        Waits.until("a complete archive", () -> leader().archiveLagMillis() == 0);
    }

    private long restoredOrders(String name, String... source) throws Exception {
        try (BackupFixture other = new BackupFixture(root)) {
            Path file = other.configure(name);
            Object[] line = Stream.concat(Stream.of("backup", "restore", "-c", file.toString()), Stream.of(source))
                    .toArray();
            assertEquals(0, triad.runLocally(line), triad::said);
            other.start(file);
            try (Admin admin = new Admin(other.nameServers(), Waits.TIMEOUT)) {
                admin.awaitRoute(TwoSites.TOPIC, List.of(group().name()));
                return admin.content(TwoSites.TOPIC).get(0).endOffset();
            }
        }
    }

    @Test
    @Tag("release") // waits for the hold to end
    void inheritedLock_keepsItsEpoch_andOutlastsItsOwnersConnection_acrossALeaderChange() throws Exception {
        sites.start(1, 2, Map.of());
        long trustedUntil;
        try (RpcClient owner = RpcClients.create()) {
            long epoch = lock(owner, "owner");
            assertTrue(epoch > 0);
            sites.kill("east");
            trustedUntil = System.nanoTime() + Duration.ofSeconds(30).toNanos();
            triad.await(TAKEOVER, ExitCode.OK, PROOF);
            assertEquals(epoch, lock(owner, "owner"));
            group().running().forEach(node -> join(owner, node));
        }
        TestNode next = sites.node(group().follower());
        triad.ok("broker lead " + group().name() + " " + next.id());
        Waits.until("the next leader", next::leads);

        try (RpcClient rival = RpcClients.create()) {
            Waiter.within(Duration.ofSeconds(50))
                    .everyMillis(500)
                    .until("a release before the lease ends", () -> lock(rival, "rival") > 0);
        }
        assertTrue(System.nanoTime() - trustedUntil > 0, "the queue had two owners");
    }

    private static void join(RpcClient client, TestNode node) {
        ConsumerData consumer = new ConsumerData(
                "billing",
                ConsumeType.CONSUME_PASSIVELY,
                MessageModel.CLUSTERING,
                ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET,
                Set.of(SubscriptionData.ofTags(TwoSites.TOPIC, TagExpression.parse("*"), 1)),
                false);
        ask(
                client,
                node,
                Command.request(RequestCode.HEART_BEAT)
                        .withBody(new HeartbeatData("owner", List.of(), List.of(consumer)).toJson()));
    }

    /** Returns the lock's epoch, or 0 if another client has the lock. */
    private long lock(RpcClient client, String clientId) {
        Command request = Command.request(RequestCode.LOCK_BATCH_MQ)
                .with(LockField.WITH_EPOCHS, "true")
                .with(LockField.NUMBER, 1) // The lock of RocketMQ's client would stay without a takeover too.
                .withBody(new LockBatchRequest(
                                "billing", clientId, Set.of(new MessageQueue(TwoSites.TOPIC, group().name(), 0)))
                        .toJson());
        return BodyCodec.decode(
                        ask(client, sites.node(group().leader()), request).body(), LockBatchResponse.class)
                .lockEpochs()
                .stream()
                .mapToLong(LockBatchResponse.LockEpoch::epoch)
                .findFirst()
                .orElse(0);
    }

    private static Command ask(RpcClient client, TestNode node, Command request) {
        Command answer = client.invoke(node.address(), request, Waits.TIMEOUT).join();
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
        return answer;
    }

    private TestGroup group() {
        return sites.cluster.group(0);
    }

    private NodeStatus leader() {
        return group().broker(group().leader()).status();
    }
}
