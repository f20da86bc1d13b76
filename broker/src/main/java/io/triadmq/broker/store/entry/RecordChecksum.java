package io.triadmq.broker.store.entry;

import io.triadmq.broker.store.bytes.BigEndian;
import io.triadmq.broker.store.model.Feature;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.protocol.message.MessageRecord;
import java.util.zip.CRC32C;

/**
 * Makes the checksum of a stored record cover its header, topic and properties too. A read takes single records out of
 * a log entry, so it cannot use the entry's checksum.
 *
 * <p>On the wire, the checksum field holds the body's CRC32 with the top bit cleared. In the log, an <i>extended</i>
 * field has the top bit set, and holds that value xor the CRC32C of the record's other bytes. The same xor restores the
 * wire's value.
 *
 * <p>A node verifies each message whole when it serves it. A record from below feature level 7 has a checksum only for
 * its body, so the node checks its tag against the index. If a disk silently changes its header or other properties,
 * the node can serve them until the next weekly scrub. Between an unclean start and the end of its scrub, the node
 * verifies those parts too.
 */
public final class RecordChecksum {
    private static final int FIELD_AT = 8;
    private static final int EXTENDED = 0x80000000;

    private RecordChecksum() {}

    /** Extends the checksum in place, if the level allows that. The record must not change afterwards. */
    public static void extend(byte[] data, int at, FeatureLevel level) {
        if (level.allows(Feature.EXTENDED_CHECKSUMS)) {
            BigEndian.putInt(data, at + FIELD_AT, bodyCrc(data, at) ^ mask(data, at));
        }
    }

    /** The body's checksum as the wire has it. */
    public static int bodyCrc(byte[] data, int at) {
        int field = MessageRecord.bodyCrc(data, at);
        return isExtended(data, at) ? field ^ mask(data, at) : field;
    }

    public static boolean isExtended(byte[] data, int at) {
        return (MessageRecord.bodyCrc(data, at) & EXTENDED) != 0;
    }

    /** Restores the wire's checksum in place. */
    public static void restore(byte[] data, int at) {
        BigEndian.putInt(data, at + FIELD_AT, bodyCrc(data, at));
    }

    /** As {@link #restore}, for bytes that may be corrupt. Returns whether they are an intact record of this size. */
    public static boolean restoreAndVerify(byte[] data, int at, int size) {
        if (MessageRecord.defect(data, at, at + size) != null || MessageRecord.totalSize(data, at) != size) {
            return false;
        }
        restore(data, at);
        return MessageRecord.isBodyIntact(data, at);
    }

    private static int mask(byte[] data, int at) {
        int afterField = at + FIELD_AT + Integer.BYTES;
        int bodyAt = MessageRecord.bodyAt(data, at);
        int afterBody = bodyAt + MessageRecord.bodyLength(data, at);
        CRC32C crc = new CRC32C();
        crc.update(data, at, FIELD_AT);
        crc.update(data, afterField, bodyAt - afterField);
        crc.update(data, afterBody, at + MessageRecord.totalSize(data, at) - afterBody);
        return (int) crc.getValue() | EXTENDED;
    }
}
