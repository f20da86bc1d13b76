package io.triadmq.raftlog.jraft;

import io.triadmq.raftlog.jraft.base.DurableText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the index at which the scrub continues. The cursor decides only the order of a pass, so a stale, foreign or lost
 * cursor hides no corruption. Owned by the scrubber thread.
 */
final class ScrubCursor {
    static final String FILE = "scrub";

    private static final Logger LOG = LoggerFactory.getLogger(ScrubCursor.class);
    private static final Duration SAVE_INTERVAL = Duration.ofSeconds(10);

    private final Path file;
    private long next;
    private long saved;
    private long savedNanos = System.nanoTime();

    ScrubCursor(Path directory) {
        file = directory.resolve(FILE);
        try {
            String text = DurableText.readChecked(file);
            next = text == null ? 0 : Long.parseLong(text.strip());
        } catch (IOException | NumberFormatException e) {
            LOG.warn("{} cannot be read, so the scrub begins at the first entry: {}", file, e.toString());
        }
        saved = next;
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
