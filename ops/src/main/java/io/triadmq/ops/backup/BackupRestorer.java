package io.triadmq.ops.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.broker.archive.ArchiveLayout;
import io.triadmq.broker.archive.ArchiveLayout.Timeline;
import io.triadmq.broker.archive.BackupException;
import io.triadmq.broker.archive.Manifest;
import io.triadmq.broker.archive.Progress;
import io.triadmq.broker.archive.Sha256;
import io.triadmq.broker.archive.objects.DirectoryStore;
import io.triadmq.broker.archive.objects.ObjectStore;
import io.triadmq.broker.archive.objects.StoreUrl;
import io.triadmq.broker.config.ArchiveConfig;
import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.store.inspection.StoreInspection;
import io.triadmq.broker.store.inspection.StorePart;
import io.triadmq.broker.wiring.StoppedNode;
import io.triadmq.ops.text.Texts;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.identity.GroupIdentity;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.raftlog.Roster;
import io.triadmq.raftlog.jraft.base.DirectoryTrees;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Restores the stores of broker nodes from a backup or an archive. All checks run before the first write.
 *
 * <p>A backup holds restore points, which are copies of a broker group's data as of one log entry. An archive is a
 * continuous backup that also has the log after its restore points, so it can be restored to a chosen time.
 *
 * <p>The command never chooses another restore point by itself. {@code --point} alone restores exactly that checkpoint
 * of an archive. A time without a zone is the host's, and a time in the future is refused. A node with a local limit
 * reads the old archive with the credentials of the command's URL; if those fail and both archives have the same
 * endpoint, it tries its own.
 *
 * <p>After a restore, new messages reuse the lost queue offsets and position ids. Idempotent producers go on in a new
 * epoch, and do not resend what the old broker group acknowledged. The leader checks open transactions again. Each
 * queue lock runs for the rest of its lease, from the first election on, and fencing tokens keep growing. Messages keep
 * their age, and a drain is as it was at the restore point. After {@code --rename}, clients see the queues under the
 * new name with their offsets, and older recall handles are refused.
 *
 * <p>The restored broker group fetches the current catalog, so a topic that was deleted since the backup goes to the
 * trash, even if a newer topic has its name. The catalog goes back in time only if every member is restored. Until the
 * broker group has reached the catalog's owner, or every member if it is the owner itself, it refuses keyed sends and
 * changes of the catalog.
 */
public final class BackupRestorer {
    private static final int GROUP_ID_DIGITS = 16;

    /**
     * @param point the restore point to start from; null for the last one before the time
     * @param time null for exactly that restore point, or else for the newest entry
     */
    public record Source(
            StoreUrl url, @Nullable Integer point, @Nullable Long time) {}

    /** Something that a restore does only on request. */
    public enum Permission {
        /** A node may have another {@code brokerName} than the backup. */
        RENAME,
        /**
         * The restored broker group supersedes the original, even if the backup has no addresses at which to check that
         * the original has stopped.
         */
        REPLACE,
        /**
         * If the disk is too small, a node without a limit on its local log is restored without the oldest segments.
         */
        DROP_OLDEST
    }

    public record Request(Source source, List<BrokerConfig> nodes, Set<Permission> permissions) {
        boolean allows(Permission permission) {
            return permissions.contains(permission);
        }
    }

    /**
     * @param groupId equal on all nodes that were restored to form one broker group
     * @param logIndex the last restored entry, whose time is {@code logTime}
     */
    public record Result(BrokerConfig node, int point, Manifest manifest, String groupId, long logIndex, long logTime) {
        static Result of(BrokerConfig node, RestorePlan plan, String groupId) {
            return new Result(
                    node,
                    plan.point,
                    plan.manifest,
                    groupId,
                    plan.log.end().logIndex(),
                    plan.log.end().logTime());
        }
    }

    /**
     * The result of a trial restore.
     *
     * @param messages the number of messages that are in the restored index and intact in the log
     */
    public record Rehearsal(Result restored, long messages) {}

    private BackupRestorer() {}

    /** Restores the store of each node, and returns the results in the order of the request's nodes. */
    public static List<Result> restore(Request request, Progress progress) throws IOException {
        Source source = request.source();
        boolean rename = request.allows(Permission.RENAME);
        Map<String, RestorePlan> byName = new TreeMap<>();
        Map<String, Boolean> smallByName = new TreeMap<>();
        try (ObjectStore root = source.url().open()) {
            SortedMap<String, List<Timeline>> groups = ArchiveLayout.find(root);
            List<RestorePlan> plans = new ArrayList<>();
            for (BrokerConfig node : request.nodes()) {
                String own = node.identity().group();
                String name = groups.size() == 1 && (rename || groups.containsKey("")) ? groups.firstKey() : own;
                List<Timeline> timelines = groups.get(name);
                if (timelines == null) {
                    throw new BackupException(
                            root + " has no broker group " + own + ", only " + Texts.list(groups.keySet())
                                    + "; for another name, add the old name to the location and give --rename");
                }
                ArchiveConfig archive = ArchiveConfig.of(node);
                boolean smallDisk = archive != null && archive.local() != null;
                if (smallByName.computeIfAbsent(name, first -> smallDisk) != smallDisk) {
                    throw new BackupException("only some nodes of " + own + " have a small disk; set "
                            + ArchiveConfig.LOCAL_TIME + " on all of them or on none. Nothing was written");
                }
                RestorePlan plan = byName.get(name);
                if (plan == null) {
                    plan = RestorePlan.open(timelines, source.point(), source.time(), smallDisk, progress);
                    byName.put(name, plan);
                }
                if (plan.leavesLogBehind() && !smallDisk) {
                    throw new BackupException(
                            "the log of " + name + " has a hole, so its older part must stay in an archive; set "
                                    + ArchiveConfig.URL + " and " + ArchiveConfig.LOCAL_TIME + ". Nothing was written");
                }
                RestoreChecks.require(plan.manifest, node, rename);
                String otherCluster = RestoreChecks.otherCluster(plan.manifest, node);
                if (otherCluster != null && !plans.contains(plan)) {
                    progress.warn(otherCluster);
                }
                plans.add(plan);
            }
            for (RestorePlan plan : byName.values()) {
                plan.scan(progress);
            }
            List<Long> firstSegments = new ArrayList<>();
            for (int i = 0; i < plans.size(); i++) {
                firstSegments.add(new RestoreSpace(plans.get(i), request.nodes().get(i))
                        .firstSegment(request.allows(Permission.DROP_OLDEST)));
            }
            for (RestorePlan plan : byName.values()) {
                plan.verify(progress);
            }
            List<Result> results = new ArrayList<>();
            for (BrokerConfig node : request.nodes()) {
                RestorePlan plan = plans.get(results.size());
                results.add(Result.of(node, plan, groupId(plan, node, request.allows(Permission.REPLACE), progress)));
            }
            for (int i = 0; i < results.size(); i++) {
                write(plans.get(i), firstSegments.get(i), source.url(), results.get(i), progress);
            }
            byName.values().stream()
                    .filter(RestorePlan::leavesLogBehind)
                    .forEach(
                            plan -> progress.warn(
                                    "the older messages of " + plan.manifest.group() + " stay in " + plan.location()
                                            + ", and the new leader copies them from there; keep it until triad backup verify passes for the new archiveUrl"));
            groups.keySet().removeAll(byName.keySet());
            if (!groups.isEmpty()) {
                progress.warn(
                        root + " also holds " + Texts.list(groups.keySet()) + ", for which this command has no file");
            }
            return results;
        } finally {
            for (RestorePlan plan : byName.values()) {
                plan.close();
            }
        }
    }

    private static void write(RestorePlan plan, long firstSegment, StoreUrl source, Result result, Progress progress)
            throws IOException {
        BrokerConfig node = result.node();
        plan.write(node, firstSegment, source, result.groupId(), progress);
        if (firstSegment > plan.firstLocal()) {
            progress.warn(node.identity().nodeId() + " of " + node.identity().group() + " lacks the oldest "
                    + ((firstSegment - plan.firstLocal()) >> 20) + " MiB of the log, which did not fit on its disk");
        }
        RestoreChecks.warnings(
                        plan.manifest,
                        result.logTime(),
                        node,
                        Environment.current().currentTimeMillis())
                .forEach(progress::warn);
        ArchiveConfig archive = ArchiveConfig.of(node);
        if (archive != null
                && plan.location()
                        .startsWith(archive.url() + "/" + node.identity().group() + "/")) {
            progress.warn("a restored broker group never writes into its original's archive; give "
                    + node.identity().nodeId() + " of " + node.identity().group()
                    + " a new archiveUrl before you start it");
        }
    }

    /** Restores each broker group into a temporary store below {@code scratch}, and reads every message. Contacts no cluster. */
    public static List<Rehearsal> rehearse(Source source, Path scratch, Progress progress) throws IOException {
        List<Rehearsal> results = new ArrayList<>();
        try (ObjectStore root = source.url().open()) {
            for (List<Timeline> timelines : ArchiveLayout.find(root).values()) {
                DirectoryStore.create(scratch);
                Path store = Files.createTempDirectory(scratch.toAbsolutePath(), "rehearsal-");
                try (RestorePlan plan = RestorePlan.open(timelines, source.point(), source.time(), false, progress)) {
                    results.add(rehearse(plan, source.url(), store, progress));
                } finally {
                    DirectoryTrees.delete(store);
                }
            }
        }
        return results;
    }

    private static Rehearsal rehearse(RestorePlan plan, StoreUrl source, Path store, Progress progress)
            throws IOException {
        BrokerConfig node = BrokerConfig.of(
                Map.of(
                        "brokerName",
                        plan.manifest.group(),
                        "brokerIP1",
                        "127.0.0.1",
                        "storePathRootDir",
                        store.toString(),
                        "mappedFileSizeCommitLog",
                        Long.toString(plan.manifest.segmentBytes())),
                store);
        RestoreChecks.require(plan.manifest, node, false);
        if (plan.leavesLogBehind()) {
            progress.warn("the log of " + plan.manifest.group()
                    + " has a hole; the rehearsal reads only the messages after it");
        }
        plan.scan(progress);
        new RestoreSpace(plan, node).requireWholeLog();
        plan.verify(progress);
        String groupId = GroupIdentity.copyId(hash(plan, node), plan.manifest.origin());
        plan.write(node, plan.firstLocal(), source, groupId, progress);
        long messages = 0;
        try (StoreInspection inspection =
                StoreInspection.open(node.store().logDirectory(), node.store().stateDirectory())) {
            for (StorePart part : inspection.checkIndex()) {
                if (part.problem() != null) {
                    throw new BackupException("the restored store of " + plan.manifest.group() + " is corrupt: "
                            + part.kind() + " " + part.name() + ": " + part.problem());
                }
                messages += part.intact();
            }
        }
        return new Rehearsal(Result.of(node, plan, groupId), messages);
    }

    private static String groupId(RestorePlan plan, BrokerConfig config, boolean replace, Progress progress)
            throws IOException {
        try (RpcClient rpc = new StoppedNode(config).newClient()) {
            return new OriginalSearch(rpc, plan.manifest, config).groupId(hash(plan, config), replace, progress);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while looking for the original broker group");
        }
    }

    /** A function of the content, the name and the members, so nodes that differ in any of them refuse each other. */
    private static String hash(RestorePlan plan, BrokerConfig config) {
        String members = Roster.founding(config.identity().peers()).members().stream()
                .map(member -> member.id() + "-" + member.host() + ":" + member.port())
                .collect(Collectors.joining(";"));
        String seed = String.join("\n", plan.identity(), config.identity().group(), members);
        return Sha256.of(seed.getBytes(UTF_8)).substring(0, GROUP_ID_DIGITS);
    }
}
