package io.triadmq.broker.store.history;

import io.triadmq.broker.store.bytes.ByteCursor;
import io.triadmq.broker.store.bytes.ByteSink;
import io.triadmq.broker.store.entry.ConsumerCommand;
import io.triadmq.broker.store.kv.StateStore;
import io.triadmq.broker.store.kv.StoreBatch;
import io.triadmq.broker.store.kv.Table;
import io.triadmq.protocol.internal.explain.FailureReport;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Stores the last error, the last skip and the last count of failures of each message in each consumer group. The rows take no heap. The
 * apply thread writes; any thread reads.
 *
 * <pre>
 * META  "FAILURES/", origin 8, kind 1, group name -> position of the command as a varint, failures as a varint, error
 * </pre>
 */
public final class FailureTable {
    private static final byte[] PREFIX = "FAILURES/".getBytes(StandardCharsets.US_ASCII);

    // The kinds of rows. A count has an empty error.
    private static final int ERROR = 0;
    private static final int SKIP = 1;
    private static final int COUNT = 2;

    /** A consumer's report, with the position at which the log has it. */
    public record Note(long position, FailureReport report) {}

    private final StateStore store;

    public FailureTable(StateStore store) {
        this.store = store;
    }

    public void put(ConsumerCommand.NoteFailure note, long position, StoreBatch batch) {
        if (note.forgetBefore() > 0) {
            batch.deleteRange(Table.META, PREFIX, key("", note.forgetBefore(), ERROR));
        }
        batch.put(
                Table.META,
                key(note.group(), note.origin(), note.skipped() ? SKIP : ERROR),
                value(position, note.failures(), note.error()));
    }

    public void count(ConsumerCommand.CountFailure count, long position, StoreBatch batch) {
        batch.put(Table.META, key(count.group(), count.origin(), COUNT), value(position, count.failures(), ""));
    }

    /** Reads from disk. */
    public List<Note> get(String group, long origin) {
        return notes(group, origin, List.of(ERROR, SKIP, COUNT));
    }

    /** Whether the message's newest note, apart from its count, is a failure with this error. Reads from disk. */
    public boolean hasLastError(String group, long origin, String error) {
        return notes(group, origin, List.of(ERROR, SKIP)).stream()
                .max(Comparator.comparingLong(Note::position))
                .map(Note::report)
                .filter(last -> !last.skipped() && last.error().equals(error))
                .isPresent();
    }

    private List<Note> notes(String group, long origin, List<Integer> kinds) {
        List<Note> notes = new ArrayList<>();
        for (int kind : kinds) {
            byte[] row = store.get(Table.META, key(group, origin, kind));
            if (row != null) {
                ByteCursor cursor = new ByteCursor().over(row);
                notes.add(new Note(
                        cursor.getVarint(), new FailureReport(cursor.getCount(), cursor.getText(), kind == SKIP)));
            }
        }
        return notes;
    }

    private static byte[] key(String group, long origin, int kind) {
        return new ByteSink(64)
                .putBytes(PREFIX)
                .putLong(origin)
                .putByte(kind)
                .putBytes(group.getBytes(StandardCharsets.UTF_8))
                .toArray();
    }

    private static byte[] value(long position, int failures, String error) {
        return new ByteSink(128)
                .putVarint(position)
                .putVarint(failures)
                .putText(error)
                .toArray();
    }
}
