package io.triadmq.chaos.soak;

import io.triadmq.chaos.checker.Anomaly;
import io.triadmq.chaos.checker.Checker;
import io.triadmq.chaos.checker.Findings;
import io.triadmq.chaos.checker.Result;
import io.triadmq.ops.cluster.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Lets the log of finished rounds expire, and checks that the brokers then delete it. The shortest {@code fileReservedTime} is an
 * hour, so this class backdates the files of full segments. It deletes nothing itself. Not thread-safe.
 */
final class ShortRetention implements Checker {
    /** A segment waits for the archive's next checkpoint, and its node may be restarted meanwhile. */
    static final Duration DELETION_LIMIT = Duration.ofMinutes(10);

    /** The leader deletes no unused file of the archive that is younger than a day. It might belong to a checkpoint in progress. */
    private static final Duration BACKDATING = Duration.ofDays(2);

    /** No checkpoint of a soak is in progress for this long. */
    private static final Duration ARCHIVE_SETTLED = Duration.ofMinutes(30);

    private static final Pattern SEGMENT = Pattern.compile(".*/log/[0-9]{20}");

    private final List<Path> stores;
    private final Path archive;
    private final Findings findings = new Findings(this);

    /** When each segment that still exists was backdated. */
    private final Map<Path, Instant> expired = new HashMap<>();

    ShortRetention(List<Path> stores, Path archive) {
        this.stores = List.copyOf(stores);
        this.archive = archive;
    }

    @Override
    public String promise() {
        return "retention-frees-disk";
    }

    @Override
    public String claim() {
        return "Every broker deletes an expired segment within " + DELETION_LIMIT.toMinutes() + " minutes.";
    }

    /** Call it when all messages so far have been judged. */
    void expireAll(Instant now) throws IOException {
        checkDeletions(now);
        for (Path store : stores) {
            List<Path> segments = DirectoryTree.files(store).stream()
                    .filter(file -> SEGMENT.matcher(file.toString()).matches())
                    .sorted()
                    .toList();
            // The last file may be an empty one that the broker has prepared, and the one before it may be in use.
            for (Path segment : segments.subList(0, Math.max(0, segments.size() - 2))) {
                expired.putIfAbsent(segment, now);
                backdateIfOlder(segment, now, now);
            }
        }
        for (Path file : DirectoryTree.files(archive)) {
            backdateIfOlder(file, now.minus(ARCHIVE_SETTLED), now);
        }
    }

    private void checkDeletions(Instant now) {
        int before = expired.size();
        expired.keySet().removeIf(segment -> !Files.exists(segment));
        findings.judged(before - expired.size());
        expired.entrySet().stream()
                .filter(segment -> segment.getValue().plus(DELETION_LIMIT).isBefore(now))
                .min(Map.Entry.comparingByKey())
                .ifPresent(segment -> findings.violation(
                        Anomaly.LATE,
                        "not deleted",
                        segment.getKey() + " expired at " + segment.getValue() + ", and still existed at " + now));
    }

    private static void backdateIfOlder(Path file, Instant limit, Instant now) throws IOException {
        Instant backdated = now.minus(BACKDATING);
        try {
            Instant modified = Files.getLastModifiedTime(file).toInstant();
            if (modified.isAfter(backdated) && !modified.isAfter(limit)) {
                Files.setLastModifiedTime(file, FileTime.from(backdated));
            }
        } catch (NoSuchFileException deletedMeanwhile) {
            // A broker has deleted it.
        }
    }

    /** May be called after each round. */
    @Override
    public Result result() {
        Result result = findings.result();
        return result.status() != Result.Status.NOT_JUDGED
                ? result
                : Result.notJudged(promise(), claim(), "too short to tell: no segment has been deleted yet");
    }
}
