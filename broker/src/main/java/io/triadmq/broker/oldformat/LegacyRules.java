package io.triadmq.broker.oldformat;

import io.triadmq.broker.cluster.catalog.ClusterFounder;
import io.triadmq.broker.store.catalog.CatalogRecord;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.state.Settings;
import io.triadmq.broker.store.state.TermHistory;
import io.triadmq.protocol.cluster.ClusterSetting;
import io.triadmq.protocol.cluster.ClusterSettings;
import io.triadmq.protocol.message.DelayLevels;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Converts the write bans and ORDER_TOPIC_CONFIG entries of the old cluster settings to records of the catalog. */
public final class LegacyRules {

    private final Settings rows;
    private final TermHistory terms;
    private final Supplier<@Nullable DelayLevels> delayLevels;

    public LegacyRules(Settings rows, TermHistory terms, Supplier<@Nullable DelayLevels> delayLevels) {
        this.rows = rows;
        this.terms = terms;
        this.delayLevels = delayLevels;
    }

    /** The rules of a broker group that has nothing to import, and founds a cluster by itself. */
    public ClusterFounder.InitialRules ofEmptyGroup() {
        ClusterSettings settings = StoredSettings.read(rows);
        return of(settings, List.of(), isNew() || new NamespaceDefaults(terms.founded()).separates(settings));
    }

    /**
     * The command that a new broker group needs before its other defaults; empty for any other broker group. Without
     * it, the broker group would look like one of release 0.2.0, which ignored gRPC namespaces.
     */
    public Optional<GroupCommand> foundingCommand() {
        return isNew()
                ? Optional.of(StoredSettings.row(new NamespaceDefaults(terms.founded()).atFounding()))
                : Optional.empty();
    }

    /** The first leader of every release stores the delay levels, so only a new broker group lacks them. */
    private boolean isNew() {
        return delayLevels.get() == null;
    }

    static ClusterFounder.InitialRules of(ClusterSettings settings, List<CatalogRecord> others, boolean namespaces) {
        List<CatalogRecord> records = new ArrayList<>(others);
        settings.values(ClusterSetting.Kind.ORDERED_TOPIC)
                .forEach((topic, entry) -> records.add(new CatalogRecord.OrderEntry(topic, entry)));
        settings.values(ClusterSetting.Kind.CLOSED_TOPIC)
                .keySet()
                .forEach(topic -> records.add(new CatalogRecord.TopicBan(topic)));
        return new ClusterFounder.InitialRules(
                records, group -> settings.value(ClusterSetting.Kind.CLOSED_GROUP, group) != null, namespaces);
    }
}
