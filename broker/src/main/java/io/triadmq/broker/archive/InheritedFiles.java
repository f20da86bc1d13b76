package io.triadmq.broker.archive;

import io.triadmq.broker.archive.ArchiveLayout.Timeline;
import io.triadmq.broker.archive.Manifest.LogPiece;
import io.triadmq.broker.archive.objects.ObjectStore;
import io.triadmq.protocol.body.BackupSnapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fills the timeline of a site takeover with the log files that earlier timelines have already. The storage copies
 * them itself, so the leader neither downloads nor uploads the log again, and each timeline stays complete on its own.
 *
 * <p>A file's name holds its SHA-256. A file is copied only if the replicated state lists that name, or if this node's
 * log has that hash. So no entry of another site's history gets in. Not thread-safe.
 *
 * <p>A bucket copies with {@code CopyObject}, and a directory with hard links.
 */
final class InheritedFiles {
    private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);

    private final BackupDirectory target;
    private final LogSource log;
    private final List<BackupSnapshot.Segment> local;
    private final Set<LogPiece> archived;
    private final Set<String> inherited = new HashSet<>();

    /**
     * @param local the applied ranges of the log whose files the replicated state does not list
     * @param archived the files that the replicated state lists
     */
    InheritedFiles(BackupDirectory target, LogSource log, List<BackupSnapshot.Segment> local, Set<LogPiece> archived) {
        this.target = target;
        this.log = log;
        this.local = local;
        this.archived = archived;
    }

    /**
     * Returns the paths of the copies. The checkpoint uploads all other files, as it does if the storage cannot copy.
     *
     * @param earlier oldest first
     */
    Set<String> copyFrom(List<Timeline> earlier) throws IOException, InterruptedException {
        for (int i = earlier.size() - 1; i >= 0; i--) {
            copyFrom(earlier.get(i).store());
        }
        return inherited;
    }

    private void copyFrom(ObjectStore source) throws IOException, InterruptedException {
        Map<String, Long> sizes = sizes(source);
        Set<String> corrupt = ScrubRecord.read(source).corrupt().keySet();
        Set<String> held = target.files();
        List<String> copies = new ArrayList<>();
        for (LogPiece file : BackupDirectory.piecesFrom(source, 0)) {
            String path = file.path();
            if (!inherited.contains(path) && !corrupt.contains(path) && (archived.contains(file) || isInLog(file))) {
                copies.add(path);
                if (!held.contains(path) && !copy(source, path)) {
                    break;
                }
            }
        }
        // A store that does not know S3's copy request may take it for the upload of an empty object.
        Map<String, Long> copied = sizes(target.store());
        for (String path : copies) {
            Long bytes = copied.get(path);
            if (bytes != null && bytes.equals(sizes.get(path))) {
                inherited.add(path);
            } else if (bytes != null && !held.contains(path)) {
                target.store().delete(path);
            }
        }
    }

    private boolean copy(ObjectStore source, String path) {
        try {
            target.copyFrom(source, path);
            return true;
        } catch (IOException | UnsupportedOperationException e) {
            LOG.info(
                    "{} cannot be copied from {}, so the leader uploads the log again: {}", path, source, e.toString());
            return false;
        }
    }

    private boolean isInLog(LogPiece file) throws IOException, InterruptedException {
        if (local.stream().noneMatch(range -> range.base() <= file.from() && file.to() <= range.end())) {
            return false;
        }
        Sha256 sum = new Sha256();
        for (long at = file.from(); at < file.to(); at += log.readBytes()) {
            byte[] bytes = log.readLog(at, (int) Math.min(log.readBytes(), file.to() - at));
            sum.update(bytes, bytes.length);
        }
        return sum.finish().equals(file.sha256());
    }

    private static Map<String, Long> sizes(ObjectStore timeline) throws IOException {
        return BackupDirectory.items(timeline, BackupDirectory.LOG).stream()
                .collect(Collectors.toMap(item -> BackupDirectory.LOG + "/" + item.name(), ObjectStore.Item::bytes));
    }
}
