package io.triadmq.broker.store.history;

import io.triadmq.broker.store.bytes.ByteCursor;
import io.triadmq.broker.store.bytes.ByteSink;
import io.triadmq.broker.store.entry.ConsumerCommand;
import io.triadmq.broker.store.kv.StateStore;
import io.triadmq.broker.store.kv.StoreBatch;
import io.triadmq.broker.store.kv.StoreCursor;
import io.triadmq.broker.store.kv.Table;
import io.triadmq.broker.store.model.QueueId;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Stores the {@link ReadHistory} of each consumer group and queue. The rows take no heap, and go with the consumer offsets. The apply
 * thread changes the table; any thread may call {@link #get}, {@link #erasedAt} and {@link #groupsOf}.
 *
 * <pre>
 * META  "READS/", topic 4, queue 4, group name -> for each range: first offset as a varint, kind 1, filter, log time 8;
 *       then for each restart: offset as a varint, 4, former offset and position as varints, log time 8;
 *       and for each read of expired messages: offset as a varint, 7, end offset and position as varints, time 8
 * META  "ERASED/", 16 bits of the hash of a group name and a topic -> position 8 of the last deletion of such histories
 * </pre>
 */
public final class ReadHistoryTable {
    private static final byte[] PREFIX = "READS/".getBytes(StandardCharsets.US_ASCII);

    private static final byte[] ERASED_PREFIX = "ERASED/".getBytes(StandardCharsets.US_ASCII);

    /** Stands for all topics of a consumer group. */
    public static final int ALL_TOPICS = -1;

    private record Reader(String group, QueueId queue) {}

    private final StateStore store;

    /** The rows that the round's batch changes. */
    private final Map<Reader, ReadHistory> inRound = new HashMap<>();

    public ReadHistoryTable(StateStore store) {
        this.store = store;
    }

    /** Reads from disk, and sees only written rounds. */
    public ReadHistory get(String group, QueueId queue) {
        byte[] row = store.get(Table.META, key(group, queue));
        return row == null ? ReadHistory.EMPTY : ReadHistory.decode(row);
    }

    /** The consumer groups that have a history in a queue of the topic. Reads from disk. */
    public SortedSet<String> groupsOf(int topicId) {
        byte[] first = key("", new QueueId(topicId, 0));
        int topicEnd = PREFIX.length + Integer.BYTES;
        SortedSet<String> groups = new TreeSet<>();
        try (StoreCursor rows = store.cursor(Table.META)) {
            for (boolean more = rows.seek(first); more; more = rows.next()) {
                if (rows.keyLength() < first.length || !Arrays.equals(rows.key(), 0, topicEnd, first, 0, topicEnd)) {
                    break;
                }
                groups.add(
                        new String(rows.key(), first.length, rows.keyLength() - first.length, StandardCharsets.UTF_8));
            }
        }
        return groups;
    }

    /** The consumer group has had no offset in the queue, and now commits or reads this one. */
    public void started(String group, QueueId queue, long offset, long logTime, StoreBatch batch) {
        if (offset > 0) {
            change(group, queue, history -> history.startedAt(offset, logTime), batch);
        }
    }

    public void read(ConsumerCommand.NoteRead read, long logTime, StoreBatch batch) {
        change(read.group(), read.queue(), history -> history.readFrom(read.offset(), read.filter(), logTime), batch);
    }

    public void reset(String group, QueueId queue, long from, long to, long logTime, StoreBatch batch) {
        change(group, queue, history -> history.reset(from, to, logTime), batch);
    }

    public void sought(String group, QueueId queue, long from, long to, long logTime, StoreBatch batch) {
        change(group, queue, history -> history.sought(from, to, logTime), batch);
    }

    public void restarted(String group, QueueId queue, ReadHistory.Restart restart, StoreBatch batch) {
        change(group, queue, history -> history.restarted(restart), batch);
    }

    /** Records a restart if this is the consumer group's first read. An earlier consumer group of its name may have had the messages. */
    public void restartedIfFirst(ConsumerCommand.NoteRead read, long position, long logTime, StoreBatch batch) {
        ReadHistory.Restart restart = new ReadHistory.Restart(read.offset(), 0, position, logTime);
        change(
                read.group(),
                read.queue(),
                history -> history.firstRead().isEmpty() && history.restarts().isEmpty()
                        ? history.restarted(restart)
                        : history,
                batch);
    }

    public void reread(String group, QueueId queue, Rereads.Span span, StoreBatch batch) {
        change(group, queue, history -> history.reread(span), batch);
    }

    /** Ignores a consumer group without a history, whose row nothing would delete. */
    public void reread(ConsumerCommand.NoteReread note, StoreBatch batch) {
        Rereads.Span span = new Rereads.Span(note.from(), note.until(), /* otherFilter= */ false);
        change(
                note.group(),
                note.queue(),
                history -> history.ranges().isEmpty() ? history : history.reread(span),
                batch);
    }

    /** Ignores a consumer group without a history, as {@link #reread} does. */
    public void expired(ConsumerCommand.NoteExpired note, long position, StoreBatch batch) {
        ReadHistory.ExpiredRead read = new ReadHistory.ExpiredRead(note.from(), note.until(), note.millis(), position);
        change(
                note.group(),
                note.queue(),
                history -> history.ranges().isEmpty() ? history : history.expired(read),
                batch);
    }

    /** Call it before {@link #read}, with the consumer offset and the queue's end at that time. */
    public void rereadIfOverlapping(
            ConsumerCommand.NoteRead read, long consumerOffset, long queueEnd, StoreBatch batch) {
        boolean fromCommit = read.offset() <= consumerOffset;
        change(
                read.group(),
                read.queue(),
                history -> history.followedBy(read.offset(), read.filter(), fromCommit, queueEnd),
                batch);
    }

    public void delete(String group, QueueId queue, StoreBatch batch) {
        change(group, queue, history -> ReadHistory.EMPTY, batch);
    }

    /** Records that a consumer group loses its histories in a topic. The row stays, so a short hash bounds the number of rows. */
    public void erased(String group, int topicId, long position, StoreBatch batch) {
        batch.put(
                Table.META,
                erasedKey(group, topicId),
                new ByteSink(Long.BYTES).putLong(position).toArray());
    }

    /** The position at which the consumer group last lost its histories in a topic, or 0. Equal hashes can make it too high. */
    public long erasedAt(String group, int topicId) {
        return Stream.of(ALL_TOPICS, topicId)
                .flatMap(id -> Stream.ofNullable(store.get(Table.META, erasedKey(group, id))))
                .mapToLong(row -> new ByteCursor().over(row).getLong())
                .max()
                .orElse(0);
    }

    private static byte[] erasedKey(String group, int topicId) {
        int hash = (topicId + "/" + group).hashCode();
        return new ByteSink(16)
                .putBytes(ERASED_PREFIX)
                .putByte((hash >> 8) & 0xff)
                .putByte(hash & 0xff)
                .toArray();
    }

    /** Topic ids are never reused, so apply reads none of these rows again. */
    public void deleteTopic(int topicId, StoreBatch batch) {
        batch.deleteRange(Table.META, key("", new QueueId(topicId, 0)), key("", new QueueId(topicId + 1, 0)));
    }

    /** The round is written, or the state is replaced. */
    public void endRound() {
        if (!inRound.isEmpty()) {
            inRound.clear();
        }
    }

    private void change(String group, QueueId queue, UnaryOperator<ReadHistory> change, StoreBatch batch) {
        Reader reader = new Reader(group, queue);
        ReadHistory before = inRound.computeIfAbsent(reader, unused -> get(group, queue));
        ReadHistory after = change.apply(before);
        if (after.equals(before)) {
            return;
        }
        inRound.put(reader, after);
        if (after.equals(ReadHistory.EMPTY)) {
            batch.delete(Table.META, key(group, queue));
        } else {
            batch.put(Table.META, key(group, queue), after.encode());
        }
    }

    private static byte[] key(String group, QueueId queue) {
        return new ByteSink(64)
                .putBytes(PREFIX)
                .putInt(queue.topicId())
                .putInt(queue.number())
                .putBytes(group.getBytes(StandardCharsets.UTF_8))
                .toArray();
    }
}
