package io.triadmq.broker.oldformat.store;

import io.triadmq.broker.oldformat.format.CatalogEntry;
import io.triadmq.broker.store.entry.GroupRow;
import io.triadmq.broker.store.entry.TopicRow;
import io.triadmq.broker.store.entry.WireFormat;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.TopicSettings;
import java.util.Base64;
import java.util.List;

/** Encodes and decodes the value of a topic's or a consumer group's entry in the merged catalog: its row in Base64. */
public final class EntryValues {

    private static final WireFormat<TopicRow> TOPICS = new WireFormat<>(TopicRow.class);
    private static final WireFormat<GroupRow> GROUPS = new WireFormat<>(GroupRow.class);

    private EntryValues() {}

    /** Leaves out the topic's id, which is local to a broker group. */
    public static String of(TopicSettings topic) {
        TopicRow row = TopicRow.of(topic);
        row.id = 0;
        return Base64.getEncoder().encodeToString(TOPICS.encode(row));
    }

    public static String of(GroupSettings group) {
        return Base64.getEncoder().encodeToString(GROUPS.encode(GroupRow.of(group)));
    }

    /** The settings in a topic's entry that has a value. Concurrent changes hide no queue that one of them could read. */
    public static TopicSettings topicIn(CatalogEntry entry) {
        List<TopicRow> rows = entry.values().stream()
                .map(version -> TOPICS.decode(Base64.getDecoder().decode(version.text())))
                .toList();
        TopicRow winner = rows.getFirst();
        rows.forEach(row -> winner.readQueues = Math.max(winner.readQueues, row.readQueues));
        return winner.toSettings();
    }

    public static GroupSettings group(String value) {
        return GROUPS.decode(Base64.getDecoder().decode(value)).toSettings();
    }
}
