package io.triadmq.broker.oldformat.format;

import io.triadmq.broker.oldformat.format.CatalogEntry.Origin;
import io.triadmq.broker.oldformat.format.CatalogEntry.Version;
import io.triadmq.broker.store.bytes.ByteCursor;
import io.triadmq.broker.store.bytes.ByteSink;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes a {@link CatalogEntry}, for its row and for command 39. A text is a varint length and UTF-8.
 *
 * <pre>
 * text key, varint number of versions, then for each:
 * text writer, varint counter, varint purged, text origin, byte 1 if a text value follows, else 0
 * </pre>
 */
public final class EntryCodec {

    private EntryCodec() {}

    public static byte[] encode(CatalogEntry entry) {
        ByteSink sink = putText(new ByteSink(256), entry.key())
                .putVarint(entry.versions().size());
        for (Version version : entry.versions()) {
            putText(sink, version.writer()).putVarint(version.counter()).putVarint(version.purged());
            putText(sink, version.origin().name()).putByte(version.value() == null ? 0 : 1);
            if (version.value() != null) {
                putText(sink, version.text());
            }
        }
        return sink.toArray();
    }

    public static CatalogEntry decode(ByteCursor bytes) {
        String key = text(bytes);
        List<Version> versions = new ArrayList<>();
        for (int left = bytes.getCount(); left > 0; left--) {
            versions.add(new Version(
                    text(bytes),
                    bytes.getVarint(),
                    bytes.getVarint(),
                    Origin.valueOf(text(bytes)),
                    bytes.getByte() == 0 ? null : text(bytes)));
        }
        return new CatalogEntry(key, versions);
    }

    private static ByteSink putText(ByteSink sink, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return sink.putVarint(bytes.length).putBytes(bytes);
    }

    private static String text(ByteCursor bytes) {
        return new String(bytes.getBytes(bytes.getCount()), StandardCharsets.UTF_8);
    }
}
