package io.triadmq.raftlog.jraft;

import io.triadmq.raftlog.jraft.base.DurableText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores where and when the scrub continues. The index decides only the order of a pass. The time counts only after a clean stop,
 * and only if no file of the log has changed since. Any other start begins a pass. Owned by the scrubber thread while it runs.
 */
final class ScrubCursor {
    static final String FILE = "scrub";

    private static final Logger LOG = LoggerFactory.getLogger(ScrubCursor.class);
    private static final Duration SAVE_INTERVAL = Duration.ofSeconds(10);

    private final Path file;
    private final Path logDirectory;
    private long dueMillis;
    private long next;
    private long saved;
    private long savedNanos = System.nanoTime();

    /** Must run before the log is opened. */
    ScrubCursor(Path directory, Path logDirectory) {
        this.logDirectory = logDirectory;
        file = directory.resolve(FILE);
        try {
            String text = DurableText.readChecked(file);
            String[] fields = (text == null ? "0" : text.strip()).split(" ", -1);
            next = Long.parseLong(fields[0]);
            if (fields.length == 3 && Long.parseLong(fields[2]) == fingerprint()) {
                dueMillis = Long.parseLong(fields[1]);
            }
        } catch (IOException | NumberFormatException e) {
            LOG.warn("{} cannot be read, so the scrub begins at the first entry: {}", file, e.toString());
        }
        saved = next;
    }

    /** The wall-clock time of the next pass; 0 while one is unfinished. */
    long dueMillis() {
        return dueMillis;
    }

    void dueAt(long millis) {
        dueMillis = millis;
    }

    /** Lets the next start keep the schedule. The log must be closed. */
    void saveSchedule() {
        try {
            if (dueMillis > 0) {
                DurableText.replaceChecked(file, next + " " + dueMillis + " " + fingerprint() + "\n");
            }
        } catch (IOException e) {
            LOG.warn("the scrub's schedule cannot be saved in {}: {}", file, e.toString());
        }
    }

    /** Changes when a file of the log is written, replaced or copied. */
    private long fingerprint() throws IOException {
        List<Path> files;
        try (Stream<Path> listing = Files.list(logDirectory)) {
            files = listing.sorted().toList();
        }
        long hash = 0;
        for (Path each : files) {
            BasicFileAttributes attributes = Files.readAttributes(each, BasicFileAttributes.class);
            hash = 31 * hash
                    + Objects.hash(
                            attributes.size(), attributes.lastModifiedTime(), String.valueOf(attributes.fileKey()));
        }
        return hash;
    }

    /** May lie outside the log. */
    long next() {
        return next;
    }

    void moveTo(long index) {
        next = index;
        if (System.nanoTime() - savedNanos >= SAVE_INTERVAL.toNanos()) {
            save();
        }
    }

    /** A full disk must not stop the scrub or the node. */
    void save() {
        savedNanos = System.nanoTime();
        if (next == saved) {
            return;
        }
        try {
            DurableText.replaceChecked(file, next + "\n");
            saved = next;
        } catch (IOException e) {
            LOG.warn("the scrub's progress cannot be saved in {}: {}", file, e.toString());
        }
    }
}
