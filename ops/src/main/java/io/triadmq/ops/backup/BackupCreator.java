package io.triadmq.ops.backup;

import io.triadmq.broker.archive.BackupDirectory;
import io.triadmq.broker.archive.BackupException;
import io.triadmq.broker.archive.Manifest;
import io.triadmq.broker.archive.Progress;
import io.triadmq.broker.archive.SnapshotCopy;
import io.triadmq.broker.archive.SourceException;
import io.triadmq.broker.archive.objects.ObjectStore;
import io.triadmq.broker.archive.objects.StoreUrl;
import io.triadmq.ops.cluster.Member;
import io.triadmq.ops.cluster.Overview;
import io.triadmq.ops.text.Texts;
import io.triadmq.protocol.body.BackupSnapshot;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.transport.RpcClient;
import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Adds a restore point to a backup directory by copying a snapshot from one node of the broker group. If that node
 * fails, or retention deletes a segment before it is copied, the next attempt takes a new snapshot and reuses the files
 * copied so far. Use an instance for one backup only.
 *
 * <p>Restore points share their files. A run fetches the log entries that the directory lacks, and the state files
 * whose SHA-256 it does not have. After a change of node it fetches the whole state again, but not the log. A run reads
 * every file that it reuses, so its time grows with the size of the backup. It replaces a corrupt file, which also
 * repairs older restore points. It checks the checksums of every log entry and SST file that it fetches, so it does not
 * copy a node's corruption. It deletes old restore points only after the new one is complete and fsynced.
 *
 * <p>A run makes 5 attempts in all. If retention overtakes each of them, {@code --rate} is too low. An interruption or
 * a full disk leaves the restore points as they were. The command creates its directory readable only by its owner. It
 * refuses a directory with other files or with another broker group's backup, and a wiped or restored broker group
 * counts as another one.
 */
public final class BackupCreator {
    private static final int ATTEMPTS = 5;
    private static final long PAUSE_MILLIS = 500;

    /**
     * @param node the only node to read from; null for any
     * @param bytesPerSecond {@link Long#MAX_VALUE} for no limit
     * @param keep the number of restore points to keep, the new one included
     */
    public record Request(
            String group, StoreUrl directory, @Nullable String node, long bytesPerSecond, int keep) {}

    /** @param fetchedBytes the bytes downloaded, summed over all attempts */
    public record Result(int point, Manifest manifest, long fetchedBytes) {}

    private final RpcClient rpc;
    private final String nameServers;
    private final Request request;
    private final Progress progress;
    private final Map<String, Integer> failuresByNode = new HashMap<>();
    private final Set<String> addresses = new LinkedHashSet<>();
    private long fetchedBytes;

    public BackupCreator(RpcClient rpc, String nameServers, Request request, Progress progress) {
        this.rpc = rpc;
        this.nameServers = nameServers;
        this.request = request;
        this.progress = progress;
    }

    /** @throws IOException the directory cannot be read or written; its restore points are as before */
    public Result run() throws IOException, InterruptedException {
        List<Member> nodes = nodes();
        try (ObjectStore store = request.directory().open();
                BackupDirectory directory = BackupDirectory.forWriting(store)) {
            Manifest previous = previous(directory);
            Manifest manifest = copy(directory, previous, nodes);
            int point = directory.publish(manifest);
            directory.prune((kept, count) -> count >= request.keep(), Long.MAX_VALUE);
            return new Result(point, manifest, fetchedBytes);
        }
    }

    /** The newest readable manifest; null in a directory without restore points. */
    private @Nullable Manifest previous(BackupDirectory directory) throws IOException {
        Manifest newest = null;
        List<Integer> points = directory.points();
        for (int point : points) {
            Manifest manifest = directory.readableManifest(point);
            if (manifest == null) {
                progress.warn("the manifest of restore point " + point + " is corrupt, so that restore point is lost");
            } else {
                newest = manifest;
            }
        }
        if (newest == null && !points.isEmpty()) {
            throw new BackupException("no manifest in " + directory
                    + " is readable, so it may hold another broker group's backup; choose a new directory");
        }
        if (newest != null && newest.continuous()) {
            throw new BackupException(directory + " is part of an archive, which only its broker group writes");
        }
        if (newest != null && !newest.group().equals(request.group())) {
            throw new BackupException(directory + " holds the backup of broker group " + newest.group()
                    + "; give each broker group a directory of its own");
        }
        return newest;
    }

    private Manifest copy(BackupDirectory directory, @Nullable Manifest previous, List<Member> firstNodes)
            throws IOException, InterruptedException {
        Set<String> problems = new LinkedHashSet<>();
        for (int attempt = 1; ; attempt++) {
            Member node = choose(attempt == 1 ? firstNodes : nodes(), previous);
            try {
                return copyFrom(node, directory, previous);
            } catch (SourceException e) {
                String problem = node.nodeId() + " at " + node.address() + ": " + e.getMessage();
                problems.add(problem);
                if (attempt == ATTEMPTS) {
                    throw new BackupException(
                            "no restore point was added after " + ATTEMPTS + " attempts: "
                                    + String.join("; ", problems),
                            e);
                }
                if (e.isNodeAtFault()) {
                    failuresByNode.merge(String.valueOf(node.nodeId()), 1, Integer::sum);
                }
                progress.warn(problem + "; trying again with a new snapshot");
                Environment.current().sleep(PAUSE_MILLIS);
            }
        }
    }

    private Manifest copyFrom(Member node, BackupDirectory directory, @Nullable Manifest previous)
            throws IOException, InterruptedException {
        String address = Objects.requireNonNull(node.address());
        String groupId = Objects.requireNonNull(node.answer().value()).groupId();
        long created = Environment.current().currentTimeMillis();
        try (RemoteSnapshot snapshot = RemoteSnapshot.open(rpc, address, request.bytesPerSecond())) {
            requireSameGroup(snapshot.content(), previous);
            SnapshotCopy copy = new SnapshotCopy(snapshot, directory, file -> false, segment -> List.of(), progress);
            try {
                return copy.run(created, Objects.requireNonNullElse(groupId, ""), List.copyOf(addresses), false, 0);
            } finally {
                fetchedBytes += copy.fetchedBytes();
            }
        }
    }

    /**
     * Rejects a snapshot of another broker group. Otherwise scheduled backups of a wiped broker group would rotate the
     * good restore points out.
     */
    private void requireSameGroup(BackupSnapshot snapshot, @Nullable Manifest previous) throws SourceException {
        if (!request.group().equals(snapshot.group())) {
            throw new SourceException("it belongs to broker group " + snapshot.group(), true);
        }
        if (previous != null && previous.founded() != snapshot.founded()) {
            throw new BackupException(request.directory() + " holds the backup of another broker group named "
                    + previous.group() + ": that one began at " + Instant.ofEpochMilli(previous.founded())
                    + ", this one at " + Instant.ofEpochMilli(snapshot.founded())
                    + "; a new or restored broker group needs a new directory");
        }
    }

    /** The nodes that answer and that the request allows; never empty. */
    private List<Member> nodes() throws InterruptedException {
        Map<String, List<Member>> groups = Overview.of(rpc, nameServers).groups();
        List<Member> members = groups.get(request.group());
        if (members == null) {
            throw new BackupException("the NameServers know no broker group " + request.group()
                    + (groups.isEmpty() ? "" : ", only " + Texts.list(groups.keySet())));
        }
        members.stream().map(Member::address).filter(Objects::nonNull).forEach(addresses::add);
        List<Member> answering = members.stream()
                .filter(member -> member.address() != null && member.answer().value() != null)
                .toList();
        List<Member> allowed = answering.stream()
                .filter(member -> request.node() == null || request.node().equals(member.nodeId()))
                .toList();
        if (allowed.isEmpty()) {
            throw new BackupException(
                    answering.isEmpty()
                            ? "no node of " + request.group() + " answers; see triad status"
                            : "no node " + request.node() + " of " + request.group() + " answers, only "
                                    + Texts.list(answering.stream()
                                            .map(Member::nodeId)
                                            .toList()));
        }
        return allowed;
    }

    /**
     * Prefers the node with the fewest failures, then the node of the previous restore point, which shares most SST
     * files with the backup, and then a follower, to keep load off the leader.
     */
    private Member choose(List<Member> nodes, @Nullable Manifest previous) {
        return nodes.stream()
                .min(Comparator.comparing(
                                (Member node) -> failuresByNode.getOrDefault(String.valueOf(node.nodeId()), 0))
                        .thenComparing(
                                node -> previous == null || !previous.node().equals(node.nodeId()))
                        .thenComparing(Member::leads))
                .orElseThrow();
    }
}
