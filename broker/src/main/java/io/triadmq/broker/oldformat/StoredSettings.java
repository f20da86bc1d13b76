package io.triadmq.broker.oldformat;

import io.triadmq.broker.store.entry.MetadataCommand.PutSetting;
import io.triadmq.broker.store.state.Settings;
import io.triadmq.protocol.cluster.ClusterSetting;
import io.triadmq.protocol.cluster.ClusterSettings;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads and encodes a broker group's copy of the {@link ClusterSettings}, in its replicated settings. The name of a row
 * is {@code cluster/} and the key. Its text is the stamp, followed by {@code =} and the value unless it is a tombstone.
 *
 * <p>The cluster settings, such as write bans, form a last-writer-wins map. The version with the highest stamp wins.
 */
final class StoredSettings {

    private static final String PREFIX = "cluster/";

    private StoredSettings() {}

    static ClusterSettings read(Settings rows) {
        List<ClusterSetting> versions = new ArrayList<>();
        rows.startingWith(PREFIX).forEach((name, text) -> {
            int equals = text.indexOf('=');
            versions.add(new ClusterSetting(
                    name.substring(PREFIX.length()),
                    Long.parseLong(equals < 0 ? text : text.substring(0, equals)),
                    equals < 0 ? null : text.substring(equals + 1)));
        });
        return ClusterSettings.EMPTY.merge(versions);
    }

    static PutSetting row(ClusterSetting version) {
        return new PutSetting(
                PREFIX + version.key(), version.stamp() + (version.value() == null ? "" : "=" + version.value()));
    }
}
