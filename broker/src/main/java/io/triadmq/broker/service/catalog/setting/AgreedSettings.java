package io.triadmq.broker.service.catalog.setting;

import io.triadmq.broker.config.ArchiveConfig;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.catalog.CatalogCodec;
import io.triadmq.broker.store.entry.MetadataCommand.PutSetting;
import io.triadmq.broker.store.state.Settings;
import io.triadmq.broker.store.state.TermHistory;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds the configuration values on which the broker group's voting nodes last agreed. Each node has its own
 * configuration file, but some settings, such as the retention time, must be equal on all nodes. The leader compares
 * the nodes and replicates the result, so a node that restarts with a wrong value in its file knows the right value
 * before it acts. Thread-safe; never blocks.
 *
 * <p>The nodes compare their settings every 2 seconds. While they differ, a leader with another archive URL, cluster
 * name or switched-off access control hands leadership to a node that has the agreed value. Only a node with the agreed
 * {@code archiveUrl} writes the archive. If no URL is agreed yet and the nodes name different ones, no node writes
 * until all running nodes have a URL and a majority has the same. A node that has turned authentication or
 * authorization off refuses all clients, with an error that they retry. The leader refuses what a node with other node
 * credentials forwards; that node reports it, and keeps leadership if it has it.
 *
 * <p>While an operator turns the archive or access control on, {@code triad status} only warns. Access control needs an
 * earlier rolling change that gives all nodes their {@code innerClientAuthenticationCredentials}.
 */
public final class AgreedSettings {
    private static final String ROW = "agreed/settings";

    /**
     * The replicated record of the agreed values.
     *
     * @param founded when the broker group was created. A broker group that is restored from a backup has another time
     *     and other nodes, so it ignores the original's record
     */
    public record Row(long founded, Map<String, String> values) {}

    private record Parsed(String text, Row row) {}

    private record Compared(long term, Map<String, String> values, boolean severalArchives) {}

    private final Settings settings;
    private final Leadership leadership;
    private final TermHistory terms;
    private final BooleanSupplier isOnlyMember;
    private volatile @Nullable Parsed parsed;
    private volatile @Nullable Compared compared;

    public AgreedSettings(Settings settings, Leadership leadership, TermHistory terms, BooleanSupplier isOnlyMember) {
        this.settings = settings;
        this.leadership = leadership;
        this.terms = terms;
        this.isOnlyMember = isOnlyMember;
    }

    /** By key. A key is absent until a majority has had the same value, and in a broker group of one node. */
    public Map<String, String> current() {
        if (isOnlyMember.getAsBoolean()) {
            return Map.of();
        }
        Compared fresh = inThisTerm();
        return fresh == null ? stored() : fresh.values();
    }

    /** Whether this node is alone, or leads and has heard a majority's settings since its election. */
    public boolean isCompared() {
        return isOnlyMember.getAsBoolean() || inThisTerm() != null;
    }

    /** Whether this leader's value is known to be the broker group's. */
    public boolean confirms(String key, String ownValue) {
        return isOnlyMember.getAsBoolean()
                || (isCompared() && ownValue.equals(current().get(key)));
    }

    /**
     * The archive to which a leader may write. Without an agreed URL, that is the leader's own, provided that it has heard a majority
     * and no voter names another archive. Nodes of an older release name none, and neither do those that a rolling change has yet to reach.
     *
     * @return empty while this node cannot tell a misspelt URL from the right one
     */
    public Optional<String> archive(String ownUrl) {
        if (isOnlyMember.getAsBoolean()) {
            return Optional.of(ownUrl);
        }
        Compared fresh = inThisTerm();
        String agreedUrl = (fresh == null ? stored() : fresh.values()).getOrDefault(ArchiveConfig.URL, "");
        if (!agreedUrl.isEmpty()) {
            return Optional.of(agreedUrl);
        }
        return fresh == null || fresh.severalArchives() ? Optional.empty() : Optional.of(ownUrl);
    }

    /** Takes the values that a leader has heard. Returns the command that replicates the agreed ones, if the log lacks them. */
    public Optional<PutSetting> update(long term, NodeValues heard, Collection<String> voters) {
        Map<String, String> values = heard.agree(current(), voters);
        compared = new Compared(term, Map.copyOf(values), heard.nameSeveralArchives(voters));
        return !values.equals(stored())
                ? Optional.of(new PutSetting(ROW, CatalogCodec.encode(new Row(terms.founded(), values))))
                : Optional.empty();
    }

    private @Nullable Compared inThisTerm() {
        Compared last = compared;
        Leadership.View view = leadership.current();
        return last != null && view.leading() && view.term() == last.term() ? last : null;
    }

    private Map<String, String> stored() {
        String text = settings.get(ROW);
        if (text == null) {
            return Map.of();
        }
        Parsed known = parsed;
        if (known == null || !known.text().equals(text)) {
            known = new Parsed(text, CatalogCodec.decode(text, Row.class));
            parsed = known;
        }
        return known.row().founded() == terms.founded() ? known.row().values() : Map.of();
    }
}
