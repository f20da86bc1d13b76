package io.triadmq.broker.archive;

import io.triadmq.broker.archive.ScrubRecord.Finding;
import io.triadmq.broker.archive.objects.ColdObjectException;
import io.triadmq.broker.archive.objects.ObjectStore;
import io.triadmq.protocol.env.Environment;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds the corrupt files of a timeline, which no listing shows. It downloads files within the {@link ScrubBudget}.
 * Outside the budget it reads only a file that is under suspicion, and the few bytes that give the right size of a
 * compressed file.
 *
 * <p>A timeline is the archive's directory for one unbroken history of the log; a loss of acknowledged messages, as in
 * a restore, starts a new one.
 *
 * <p>Owned by the checkpoint thread; {@link #stored} and {@link #suspect} are for any thread.
 *
 * <p>The default budget is 0.4 % a day of the files that a restore needs, but at most 1 GiB, so no month exceeds a
 * quarter of the archive. A budget of 0 turns the scrub off, and 150 GB a day reads an archive of 1 TB once a week. The
 * scrub skips a file that is larger than the budget of 30 days.
 */
final class Scrubber {
    /** Per round. Only the first check of an archive that an older release has written needs more. */
    private static final int MAX_SIZE_CHECKS = 500;

    /** Progress in the check of sizes is recorded after this long. The next leader repeats at most that part. */
    private static final Duration SIZE_CHECK_STEP = Duration.ofMinutes(10);

    private final ScrubBudget budget;
    private final Duration recheckInterval;
    private final Environment environment = Environment.current();

    /** By path: the stored sizes that this process has uploaded or checked. */
    private final Map<String, Long> sizes = new ConcurrentHashMap<>();

    private final Map<String, Finding> corrupt = new ConcurrentHashMap<>();

    /** Paths, or texts of errors that name one. */
    private final Set<String> suspicions = ConcurrentHashMap.newKeySet();

    private ScrubRecord recorded = ScrubRecord.EMPTY;
    private long sizesCheckedBefore;
    private long nextRecheckNanos = environment.nanoTime();

    /** @param recheckInterval how often a corrupt file is read again, in case the fault was not in the object */
    Scrubber(ScrubBudget budget, Duration recheckInterval) {
        this.budget = budget;
        this.recheckInterval = recheckInterval;
    }

    /** Learns that this node has uploaded a file. */
    void stored(String path, long bytes) {
        sizes.put(path, bytes);
        corrupt.remove(path);
    }

    /** Has the next {@link #verify} read the file whose path is in this text. */
    void suspect(String text) {
        suspicions.add(text);
    }

    /** Adopts the timeline's record, if another node has changed it. */
    void load(ObjectStore timeline) throws IOException {
        ScrubRecord found = ScrubRecord.read(timeline);
        if (!found.equals(recorded)) {
            recorded = found;
            sizesCheckedBefore = found.sizesCheckedBefore();
            corrupt.clear();
            corrupt.putAll(found.corrupt());
        }
    }

    /** By path. */
    Map<String, Finding> findings() {
        return Map.copyOf(corrupt);
    }

    /** Checks new sizes and suspicious files. Returns whether the findings have changed. */
    boolean verify(ObjectStore timeline, List<ListedFile> files) throws IOException {
        Map<String, Finding> before = findings();
        List<String> texts = List.copyOf(suspicions);
        boolean recheck = environment.nanoTime() - nextRecheckNanos >= 0;
        for (ListedFile file : files) {
            Finding finding = corrupt.get(file.path());
            // Read a file that is under suspicion. Read a corrupt one again if that is due, or it was replaced.
            if (finding == null
                    ? texts.stream().anyMatch(text -> text.contains(file.path()))
                    : recheck || !finding.isAbout(file.object())) {
                download(timeline, file);
            }
        }
        texts.forEach(suspicions::remove);
        if (recheck) {
            nextRecheckNanos = environment.nanoTime() + recheckInterval.toNanos();
        }
        checkSizes(timeline, files);
        return !corrupt.equals(before);
    }

    /** No manifest has the size of a compressed file, but the file's own table gives it. */
    private void checkSizes(ObjectStore timeline, List<ListedFile> files) throws IOException {
        List<ListedFile> oldestFirst = files.stream()
                .filter(ListedFile::isCompressed)
                .sorted(Comparator.comparingLong(file -> file.object().modifiedMillis()))
                .toList();
        long checkedBefore = sizesCheckedBefore;
        int checks = 0;
        for (ListedFile file : oldestFirst) {
            Long known = sizes.get(file.path());
            boolean inDoubt = known == null
                    ? file.object().modifiedMillis() >= checkedBefore
                    : known != file.object().bytes();
            if (inDoubt && !corrupt.containsKey(file.path())) {
                if (++checks > MAX_SIZE_CHECKS) {
                    return;
                }
                checkSize(timeline, file);
            }
            sizes.put(file.path(), file.object().bytes());
            sizesCheckedBefore = file.object().modifiedMillis();
        }
    }

    private void checkSize(ObjectStore timeline, ListedFile file) throws IOException {
        try {
            if (file.object().bytes() == 0
                    || BlockFile.storedBytes(timeline, file.file())
                            != file.object().bytes()) {
                note(file, file.path() + " has the wrong size");
            }
        } catch (BackupException | ColdObjectException e) {
            note(file, String.valueOf(e.getMessage()));
        } catch (NoSuchFileException deletedMeanwhile) {
            // The next listing shows it.
        }
    }

    /**
     * Downloads the files that the budget allows now. The record is charged first, so a crash or a failover spends nothing twice.
     * Returns whether the findings have changed.
     */
    boolean scrub(BackupDirectory timeline, List<ListedFile> files, long nowMillis) throws IOException {
        Map<String, Finding> before = findings();
        ScrubBudget.Batch batch = budget.next(files, recorded.position(), nowMillis);
        save(timeline, batch.next());
        for (ListedFile file : batch.files()) {
            download(timeline.store(), file);
        }
        return !corrupt.equals(before);
    }

    private void download(ObjectStore timeline, ListedFile file) throws IOException {
        try {
            new CheckedReader(BackupDirectory.forReading(timeline), bytes -> {})
                    .copy(file.file(), OutputStream.nullOutputStream());
            stored(file.path(), file.object().bytes());
        } catch (BackupException e) {
            note(file, String.valueOf(e.getMessage()));
        }
    }

    private void note(ListedFile file, String problem) {
        corrupt.put(
                file.path(),
                new Finding(file.object().modifiedMillis(), file.object().bytes(), problem));
    }

    /** Forgets the files that are gone, and the sizes of those that no restore needs. */
    void retain(List<ListedFile> needed, Predicate<String> exists) {
        sizes.keySet().retainAll(needed.stream().map(ListedFile::path).collect(Collectors.toSet()));
        corrupt.keySet().removeIf(exists.negate());
    }

    /** On the leader: stores the findings, if they have changed. */
    void save(BackupDirectory timeline) throws IOException {
        save(timeline, recorded.position());
    }

    private void save(BackupDirectory timeline, ScrubRecord.Position position) throws IOException {
        boolean changed = !position.equals(recorded.position())
                || !corrupt.equals(recorded.corrupt())
                || Math.abs(sizesCheckedBefore - recorded.sizesCheckedBefore()) >= SIZE_CHECK_STEP.toMillis();
        if (changed) {
            ScrubRecord next = new ScrubRecord(position, sizesCheckedBefore, corrupt);
            next.write(timeline);
            recorded = next;
        }
    }
}
