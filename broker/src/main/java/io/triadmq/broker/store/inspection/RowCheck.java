package io.triadmq.broker.store.inspection;

import io.triadmq.broker.store.entry.RecordChecksum;
import io.triadmq.broker.store.index.StoredIndex;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.TagExpression;
import io.triadmq.raftlog.segment.StoppedLog;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Compares rows of the index with the messages that they point at. */
final class RowCheck {
    private final StoppedLog log;

    /** Recognises a topic's records. An undelete may have changed its name. */
    interface OwnRecords {
        boolean includes(String name, long position);
    }

    RowCheck(StoppedLog log) {
        this.log = log;
    }

    /** @param topic and number of the queue that the row is of */
    CheckedRow check(OwnRecords topic, int queue, IndexRow row, StoredIndex index) throws IOException {
        boolean deleted = row.position() < log.minPosition() || index.isLost(row.position());
        return new CheckedRow(row, deleted, deleted ? null : problem(topic, queue, row));
    }

    private @Nullable String problem(OwnRecords topic, int queue, IndexRow row) throws IOException {
        byte[] record = log.read(row.position(), row.size());
        if (record == null) {
            return "the position is beyond the end of the log";
        }
        String defect = MessageRecord.defect(record, 0, record.length);
        if (defect != null) {
            return defect;
        }
        int size = MessageRecord.totalSize(record, 0);
        if (size != record.length) {
            return "the message has " + size + " bytes";
        }
        if (!RecordChecksum.restoreAndVerify(record, 0, size)) {
            return "the message does not match its checksum";
        }
        String tag = MessageProperties.get(MessageRecord.properties(record, 0), PropertyName.TAGS);
        if (TagExpression.hash(tag) != row.tagHash()) {
            return "the message has tag " + tag;
        }
        // A delayed or retried one was sent to another queue, or its topic had more of them then.
        boolean elsewhere = !topic.includes(MessageRecord.topic(record, 0), row.position())
                || MessageRecord.queueId(record, 0) != queue;
        return row.move() == null && elsewhere
                ? "the message was sent to queue " + MessageRecord.queueId(record, 0) + " of "
                        + MessageRecord.topic(record, 0)
                : null;
    }
}
