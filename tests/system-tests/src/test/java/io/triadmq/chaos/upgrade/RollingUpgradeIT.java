package io.triadmq.chaos.upgrade;

import static io.triadmq.chaos.upgrade.MixedGroup.NODES;
import static io.triadmq.chaos.upgrade.MixedGroup.SEGMENT_BYTES;
import static io.triadmq.chaos.upgrade.MixedGroup.Version.CURRENT;
import static io.triadmq.chaos.upgrade.MixedGroup.Version.RELEASED;
import static io.triadmq.chaos.upgrade.MixedGroup.id;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.chaos.upgrade.MixedGroup.Ended;
import io.triadmq.chaos.upgrade.MixedGroup.Version;
import io.triadmq.client.Message;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.produce.Producer;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.raftlog.CommitLogConfig.FlushMode;
import io.triadmq.raftlog.segment.SegmentedLog;
import io.triadmq.raftlog.segment.SegmentedLogConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Follows {@code docs/operate/upgrading.md} from a release to this version, under load.
 *
 * <p>If the release knows a lower feature level, {@code finalize} must wait for every node, and ends the chance to roll
 * back. If both versions know the same level, {@code finalize} changes nothing, and the whole cluster can still roll back.
 *
 * <p>In the release gate, the test starts a secure cluster of two broker groups with an archive. It upgrades each node,
 * rolls one back, installs a snapshot in each direction, and finalizes one broker group while the other runs the
 * release. A {@code JdbcProducer} of each version uses the same PostgreSQL database meanwhile. The system tier upgrades
 * one broker group, without TLS, snapshots, the archive and the database.
 */
@Timeout(1_800) // the first run builds the release
final class RollingUpgradeIT {
    private static final byte CONFIGURATION_ENTRY = 3;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final Release release = Release.LAST;
    private MixedGroup group;
    private List<MixedGroup> cluster;
    private Admin admin;
    private SteadyLoad load;

    /** Null unless the cluster has an archive. */
    private Path archive;

    private boolean exchangesSnapshots;

    @Test
    void groupOfTheLastRelease_isUpgradedNodeByNode_andLosesNothing() throws Exception {
        try (MixedGroup only = new MixedGroup(directory, release.classPath())) {
            upgrade(only, List.of());
        }
    }

    @Test
    @Tag("release")
    @Tag("alone")
    void secureClusterOfTheLastRelease_isUpgradedNodeByNode_andLosesNothing() throws Exception {
        try (MixedGroup first = new MixedGroup(directory, release.classPath(), true);
                MixedGroup second = new MixedGroup(first, "broker-b")) {
            exchangesSnapshots = true;
            archive = directory.resolve("archive");
            first.archiveTo(archive);
            second.archiveTo(archive);
            upgrade(first, List.of(second));
        }
    }

    /** The other broker groups run the release until the first one is finalized. */
    private void upgrade(MixedGroup first, List<MixedGroup> others) throws Exception {
        group = first;
        cluster = Stream.concat(Stream.of(first), others.stream()).toList();
        for (MixedGroup each : cluster) {
            each.startAll(RELEASED);
            each.awaitLevel(release.featureLevel);
            each.awaitReachable();
        }
        try (Admin opened = group.admin();
                Producer producer = group.producer();
                StoredData data = new StoredData(opened, producer, group)) {
            admin = opened;
            group.awaitCatalog(admin);
            fillFirstSegment(producer);
            data.fill();
            awaitArchive(RELEASED);
            try (SteadyLoad running = new SteadyLoad(producer, StoredData.LOAD);
                    SharedDatabase database =
                            !others.isEmpty() ? new SharedDatabase(release, admin, group, directory) : null) {
                load = running;
                if (database != null) {
                    database.start();
                }
                upgradeFirstGroup(data);
                for (MixedGroup other : others) {
                    upgradeOtherGroup(other, data);
                }
                replaceNameServer(CURRENT);
                if (database != null) {
                    step("crash the JDBC producers, after " + database.committed() + " commits");
                    database.finish();
                }
                data.finishOpenWork(group);
                assertStatusShowsTheLevel();
                if (!raisesTheLevel()) {
                    rollBackCluster();
                }
                findEverything(data);
            }
            awaitArchive(CURRENT, "--rehearse", directory.toString());
        }
        if (raisesTheLevel()) {
            releasedVersion_refusesTheFinalizedStore();
        }
    }

    private boolean raisesTheLevel() {
        return release.featureLevel < FeatureLevel.KNOWN;
    }

    private void upgradeFirstGroup(StoredData data) throws Exception {
        int oldLeader = group.leader();
        int first = (oldLeader + 1) % NODES;
        int second = (oldLeader + 2) % NODES;

        step("upgrade one follower");
        replace(first, CURRENT);
        if (raisesTheLevel()) {
            assertFinalizeRefused(second, "knows only feature level " + release.featureLevel);
        } else {
            assertFinalize(group, "unchanged");
        }
        step("upgrade the other follower and the leader");
        replace(second, CURRENT);
        replace(oldLeader, CURRENT);
        assertLevel(release.featureLevel);

        step("roll one node back, and let it lead");
        group.stop(first);
        if (raisesTheLevel()) {
            assertLeaderRefuses(first, "does not answer");
        }
        start(first, RELEASED);
        if (raisesTheLevel()) {
            assertLeaderRefuses(first, "knows only feature level " + release.featureLevel);
        }
        lead(first);
        data.assertPresent();

        if (exchangesSnapshots) {
            step("snapshot from the released version to the current one");
            installSnapshot(first, second, CURRENT);
            lead(second);
            data.assertPresent();
            step("snapshot from the current version to the released one");
            installSnapshot(second, first, RELEASED);
            lead(first);
            data.assertPresent();
        }
        awaitArchive(RELEASED);

        step("upgrade that node again, and finalize");
        replace(first, CURRENT);
        assertLevel(release.featureLevel);
        if (raisesTheLevel()) {
            assertFinalize(group, "ready", "--dry-run");
            assertLevel(release.featureLevel);
            assertFinalize(group, "raised");
            assertLevel(FeatureLevel.KNOWN);
        }
        assertFinalize(group, "unchanged");
        awaitLoad();
    }

    private void upgradeOtherGroup(MixedGroup other, StoredData data) throws Exception {
        step("upgrade " + other.name() + ", and finalize");
        data.assertPresent();
        replaceAllNodes(other, CURRENT);
        assertFinalize(other, raisesTheLevel() ? "raised" : "unchanged");
        other.awaitLevel(FeatureLevel.KNOWN);
        data.assertPresent();
    }

    /** The followers go first. */
    private void replaceAllNodes(MixedGroup target, Version version) throws Exception {
        int oldLeader = target.leader();
        for (int i = 1; i <= NODES; i++) {
            target.stop((oldLeader + i) % NODES);
            target.start((oldLeader + i) % NODES, version);
            target.awaitLevel(release.featureLevel);
            awaitLoad();
        }
    }

    private void replaceNameServer(Version version) throws Exception {
        step("replace the NameServer by the " + version + " version");
        group.replaceNameServer(version);
        for (MixedGroup each : cluster) {
            each.awaitReachable();
        }
        // A broker group sends its topics after its first claim, and every broker group has this one.
        group.await(
                "the NameServer to know all topics",
                () -> admin.topic(SystemTopic.SELF_TEST)
                        .filter(topic -> topic.groups().size() == cluster.size())
                        .isPresent());
        awaitLoad();
    }

    /** The release must then serve all that this version has written. */
    private void rollBackCluster() throws Exception {
        replaceNameServer(RELEASED);
        for (MixedGroup each : cluster) {
            step("roll " + each.name() + " back after finalizing");
            replaceAllNodes(each, RELEASED);
        }
    }

    private void findEverything(StoredData data) throws Exception {
        step("find everything, on each node");
        load.stop();
        group.await("the outcomes of all sends", load::isDrained);
        assertEquals(List.of(), load.failures());
        for (int node = 0; node < NODES; node++) {
            lead(node);
            data.assertComplete(load.acknowledged());
        }
        System.out.printf(
                "upgrade from %s: %d sends under load, %d failed; found on each node: all of these, and %s%n",
                release.commit, load.acknowledged(), load.failures().size(), data.counts());
    }

    /** Waits until this version finds the archive of every broker group complete. */
    private void awaitArchive(Version version, String... options) throws Exception {
        if (archive == null) {
            return;
        }
        String[] verify = Stream.concat(Stream.of("backup", "verify", archive.toString()), Stream.of(options))
                .toArray(String[]::new);
        group.await("a complete archive", () -> {
            Ended ended = group.triad(version, verify);
            System.out.print(ended.output());
            return ended.exitCode() == 0
                    && cluster.stream().allMatch(each -> ended.output().contains(each.name()));
        });
    }

    private void releasedVersion_refusesTheFinalizedStore() throws Exception {
        step("try to roll back after finalizing");
        group.stop(0);
        group.start(0, RELEASED);
        Ended refusal = group.awaitEnd(id(0));
        assertTrue(refusal.output().contains("upgrade this node"), refusal.output());
        group.start(0, CURRENT);
        group.awaitHealthy();
    }

    /** The first segment gets nothing that is looked for later, so that it can be deleted. */
    private void fillFirstSegment(Producer producer) throws Exception {
        admin.putTopic(TopicSpec.of("Filler", 1), List.of(group.name()));
        byte[] incompressible = new byte[SEGMENT_BYTES / 4];
        new Random(1).nextBytes(incompressible);
        for (int i = 0; i < 5; i++) {
            producer.send(new Message("Filler", incompressible));
        }
        admin.deleteTopic("Filler");
        group.awaitHealthy();
    }

    private void replace(int node, Version version) throws Exception {
        group.stop(node);
        deleteFirstSegment(node);
        start(node, version);
    }

    /** Does what retention does after an hour at the earliest. Only such a leader sends a snapshot instead of its log. */
    private void deleteFirstSegment(int node) throws IOException {
        Path segments = group.store(node).resolve("commitlog/log");
        try (SegmentedLog log = SegmentedLog.open(new SegmentedLogConfig(
                segments, SEGMENT_BYTES, FlushMode.SYNC, Duration.ofSeconds(1), CONFIGURATION_ENTRY, 0))) {
            if (log.minPosition() == 0) {
                log.truncatePrefix(log.segments().get(0).lastIndex() + 2);
                assertEquals(SEGMENT_BYTES, log.deleteBefore(SEGMENT_BYTES));
            }
        }
    }

    private void start(int node, Version version) throws Exception {
        group.start(node, version);
        group.awaitHealthy();
        assertEquals(
                version == CURRENT ? FeatureLevel.KNOWN : release.featureLevel,
                status(node).knownLevel());
        awaitLoad();
    }

    /** Tries again when an election on a busy machine has let another node send the snapshot. */
    private void installSnapshot(int from, int to, Version version) throws Exception {
        group.await("a snapshot from " + id(from), () -> {
            lead(from);
            long term = status(from).term();
            group.stop(to);
            group.wipe(to);
            start(to, version);
            assertTrue(status(to).firstIndex() > 1, "the node was filled by a snapshot");
            return status(from).term() == term;
        });
    }

    private void lead(int node) throws Exception {
        group.await(id(node) + " to lead", () -> {
            try {
                if (!group.leads(node)) {
                    admin.transferLeader(MixedGroup.NAME, id(node));
                }
            } catch (RequestFailedException e) {
                System.out.println("the transfer is tried again: " + e.getMessage());
            }
            return group.leads(node);
        });
        group.await(
                "the route to " + id(node),
                () -> admin.groups().stream()
                        .anyMatch(members ->
                                group.address(node).equals(members.addresses().get(0L))));
    }

    private void awaitLoad() throws Exception {
        int goal = load.acknowledged() + 20;
        group.await(
                "more sends",
                () -> load.acknowledged() >= goal || !load.failures().isEmpty());
        assertEquals(List.of(), load.failures());
    }

    /** The command gives another reason if the node answers too late. */
    private void assertFinalizeRefused(int node, String reason) throws Exception {
        group.await("the refusal: " + reason, () -> {
            Ended refusal = group.triad(CURRENT, "upgrade", "finalize", group.name());
            assertEquals(1, refusal.exitCode(), refusal.output());
            System.out.print(refusal.output());
            return refusal.output().contains(id(node) + " " + reason);
        });
    }

    /** Without the command's own check. A member that has just started needs a moment to connect to the leader. */
    private void assertLeaderRefuses(int node, String reason) throws Exception {
        lead((node + 1) % NODES);
        group.await("the refusal: " + reason, () -> {
            Command answer = group.ask(group.leader(), Command.request(TriadCode.FINALIZE_UPGRADE));
            assertNotEquals(ResponseCode.SUCCESS, answer.code());
            return String.valueOf(answer.remark()).contains(id(node) + " " + reason);
        });
    }

    private void assertFinalize(MixedGroup target, String result, String... options) throws Exception {
        String line = String.join(" ", "upgrade finalize -o json", target.name(), String.join(" ", options));
        JsonNode row = json(line.strip().split(" ")).get(0);
        assertEquals(result, row.get("result").asString(""));
        assertEquals(FeatureLevel.KNOWN, row.get("level").asInt());
    }

    private void assertStatusShowsTheLevel() throws Exception {
        JsonNode nodes = json("status", "-o", "json");
        List<String> known = Collections.nCopies(NODES * cluster.size(), Integer.toString(FeatureLevel.KNOWN));
        assertEquals(known, nodes.findValuesAsString("level"));
        assertEquals(known, nodes.findValuesAsString("knownLevel"));
    }

    /** Repeats a command until it succeeds: a restarted node needs a moment to register. */
    private JsonNode json(String... arguments) throws Exception {
        String[] output = {""};
        group.await("triad " + String.join(" ", arguments), () -> {
            Ended ended = group.triad(CURRENT, arguments);
            output[0] = ended.output();
            System.out.print(ended.exitCode() == 0 ? "" : ended.output());
            return ended.exitCode() == 0;
        });
        return JsonMappers.plain().readTree(output[0].substring(output[0].indexOf("[ {")));
    }

    private void assertLevel(int level) throws Exception {
        group.awaitHealthy();
        for (int node = 0; node < NODES; node++) {
            assertEquals(level, status(node).featureLevel(), "feature level of " + id(node));
        }
    }

    private NodeStatus status(int node) throws Exception {
        return group.awaitStatus(node);
    }

    private static void step(String what) {
        System.out.println("upgrade test: " + what);
    }
}
