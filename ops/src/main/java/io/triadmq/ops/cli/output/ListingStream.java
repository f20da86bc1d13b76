package io.triadmq.ops.cli.output;

import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Prints a {@link Listing} in parts while its rows are added, so that its size is not limited by the heap. JSON and YAML have the
 * same text as a listing that is printed at once. A table's columns can become wider from one part to the next.
 *
 * <p>Nothing is printed before the first part is full. So a command that fails early prints nothing, and replaces no file. After a
 * later failure the JSON array stays open, and no parser takes it for complete. Not thread-safe.
 */
public final class ListingStream implements AutoCloseable {
    /** The approximate size of a part, in characters. */
    private static final long PART_CHARS = 4 << 20;

    /** Stands for the key of a value, and for the heap that the value needs besides its text. */
    private static final int CHARS_PER_VALUE = 32;

    /** Receives the text. */
    interface Target extends Consumer<String>, AutoCloseable {
        @Override
        void close();
    }

    private final Listing listing;
    private final OutputFormat format;
    private final Target target;
    private long waitingChars;
    private boolean started;

    ListingStream(Listing listing, OutputFormat format, Target target) {
        this.listing = listing;
        this.format = format;
        this.target = target;
    }

    /** As {@link Listing#row}. */
    public void row(@Nullable Object... values) {
        if (waitingChars >= PART_CHARS) {
            printPart(/* last= */ false);
        }
        listing.row(values);
        for (Object value : values) {
            waitingChars += charsOf(value);
        }
    }

    private static long charsOf(@Nullable Object value) {
        return switch (value) {
            case String text -> CHARS_PER_VALUE + (long) text.length();
            case Map<?, ?> map ->
                map.entrySet().stream()
                        .mapToLong(each -> charsOf(each.getKey()) + charsOf(each.getValue()))
                        .sum();
            case null, default -> CHARS_PER_VALUE;
        };
    }

    /** Prints the remaining rows and the end of the listing. */
    public void finish() {
        printPart(/* last= */ true);
    }

    private void printPart(boolean last) {
        target.accept(listing.takePart(format, !started, last) + (last ? System.lineSeparator() : ""));
        started = true;
        waitingChars = 0;
    }

    @Override
    public void close() {
        target.close();
    }
}
