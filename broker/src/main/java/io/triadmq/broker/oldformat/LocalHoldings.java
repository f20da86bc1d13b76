package io.triadmq.broker.oldformat;

import io.triadmq.broker.oldformat.format.CatalogEntry;
import io.triadmq.broker.oldformat.format.CatalogEntry.Origin;
import io.triadmq.broker.oldformat.store.CatalogKeys.Kind;
import io.triadmq.broker.oldformat.store.EntryValues;
import io.triadmq.broker.oldformat.store.LegacyCatalog;
import io.triadmq.broker.service.catalog.copy.CatalogFailure;
import io.triadmq.broker.service.catalog.copy.CatalogWriter;
import io.triadmq.broker.service.catalog.copy.Inventory;
import io.triadmq.broker.service.catalog.copy.MembershipState;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.store.catalog.CatalogRecord;
import io.triadmq.broker.store.catalog.Topic;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.broker.store.state.Settings;
import io.triadmq.broker.store.state.TermHistory;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.broker.store.state.Trash;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.message.SystemTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Reads and changes this broker group's {@link Holdings}, for the import. Runs on the leader. Thread-safe; never blocks. */
public final class LocalHoldings {

    /**
     * The setting that names the importing broker group. A node of release 0.8.0 that becomes the leader during the
     * import then refuses changes too.
     */
    private static final String FROZEN_BY = "catalog-frozen-by";

    private final MembershipState membershipState;
    private final TopicTable topicTable;
    private final GroupTable groupTable;
    private final ConsumerOffsets offsets;
    private final Settings settingTable;
    private final TermHistory terms;
    private final LegacyCatalog catalog;
    private final CatalogWriter writer;
    private final Supplier<Inventory> inventory;
    private final MissedChanges missed;
    private final PendingLayouts layouts;
    private final CommandProposer proposer;

    public LocalHoldings(
            MembershipState membershipState,
            TopicTable topicTable,
            GroupTable groupTable,
            ConsumerOffsets offsets,
            Settings settingTable,
            TermHistory terms,
            LegacyCatalog legacyCatalog,
            CatalogWriter writer,
            Supplier<Inventory> inventory,
            MissedChanges missed,
            PendingLayouts layouts,
            CommandProposer proposer) {
        this.membershipState = membershipState;
        this.topicTable = topicTable;
        this.groupTable = groupTable;
        this.offsets = offsets;
        this.settingTable = settingTable;
        this.terms = terms;
        this.catalog = legacyCatalog;
        this.writer = writer;
        this.inventory = inventory;
        this.missed = missed;
        this.layouts = layouts;
        this.proposer = proposer;
    }

    /**
     * Gives everything that this broker group holds an entry in the merged catalog, so that one set of rules merges all
     * old formats. A store from before feature level 4 has no entries, and a restored store needs new versions.
     */
    CompletableFuture<?> enterAll() {
        return isEntered()
                ? CompletableFuture.allOf()
                : propose(List.of(new MetadataCommand.StartCatalog(
                        membershipState.clusterName(), membershipState.group(), /* upgraded= */ true)));
    }

    private boolean isEntered() {
        return catalog.isStarted()
                && catalog.owner().cluster().equals(membershipState.clusterName())
                && catalog.owner().group().equals(membershipState.group());
    }

    private void requireEntered() {
        if (!isEntered()) {
            throw CatalogFailure.retryable("broker group " + membershipState.group() + " is not ready for the import");
        }
    }

    /** Runs on the writer's thread, so the holdings never show half of a copy of the new catalog. */
    public CompletableFuture<Holdings> collect() {
        return writer.runSerially(() -> {
            requireEntered();
            Inventory held = inventory.get();
            return new Holdings(
                    held,
                    terms.founded(),
                    catalog.all().map(this::decrypted).toList(),
                    List.copyOf(StoredSettings.read(settingTable).all()),
                    subscriptions(held.topics()),
                    layouts.committed(),
                    settingTable.get(FROZEN_BY) != null && layouts.isEmpty());
        });
    }

    private CatalogEntry decrypted(CatalogEntry entry) {
        return Kind.of(entry.key()) != Kind.USER
                ? entry
                : entry.map(version -> version.value() == null
                        ? version
                        : version.with(writer.open(entry.key(), version.text()).text()));
    }

    /**
     * The merged catalog knows only by a clock when a consumer group began. So where a consumer group has no offset
     * yet, it gets every message.
     */
    private List<CatalogRecord.Subscription> subscriptions(List<Topic> topics) {
        Map<String, Set<String>> readers = new TreeMap<>();
        topics.forEach(topic -> readers.put(topic.name(), catalog.subscribers(topic.name())));
        for (String group : List.copyOf(offsets.groups())) {
            if (!SystemTopic.TOOL_GROUPS.contains(group) && !Trash.isHolder(group) && group.indexOf('/') < 0) {
                offsets.ofGroup(group).keySet().stream()
                        .flatMap(queue -> Stream.ofNullable(topicTable.get(queue.topicId())))
                        .flatMap(topic -> Stream.ofNullable(readers.get(topic.name())))
                        .forEach(groups -> groups.add(group));
            }
        }
        List<CatalogRecord.Subscription> subscriptions = new ArrayList<>();
        readers.forEach((topic, groups) -> groups.forEach(group -> subscriptions.add(
                new CatalogRecord.Subscription(topic, group, CatalogRecord.Subscription.FROM_THE_START))));
        return subscriptions;
    }

    /** Applies the missed changes first, because the deletion of a topic also drops its unfinished change of queues. */
    public CompletableFuture<Boolean> settle(Holdings.SettleHoldings call) {
        return writer.runSerially(() -> {
            requireEntered();
            CatalogFailure.await(propose(List.of(new MetadataCommand.PutSetting(FROZEN_BY, call.importer()))));
            CatalogFailure.await(propose(missed.commandsFor(call.missed())));
            CatalogFailure.await(layouts.end(call.committedChanges()));
            return true;
        });
    }

    /** Replaces all versions of a merged entry by this broker group's copy, or by its absence. */
    CompletableFuture<?> adopt(CatalogEntry merged) {
        String key = merged.key();
        if (Kind.of(key) != Kind.GROUP) {
            return replace(merged, Objects.requireNonNullElse(settingTable.get(key), CatalogEntry.TOMBSTONE));
        }
        GroupSettings group = groupTable.get(Kind.GROUP.nameIn(key));
        return replace(merged, group == null ? CatalogEntry.TOMBSTONE : EntryValues.of(group));
    }

    /** Writes a version that replaces all versions of a merged entry. */
    CompletableFuture<?> replace(CatalogEntry merged, String value) {
        requireEntered();
        CatalogEntry before = catalog.get(merged.key());
        CatalogEntry after = before.merge(merged)
                .write(
                        catalog.writer(),
                        catalog.counterAt(Environment.current().currentTimeMillis()),
                        Origin.REQUESTED,
                        value);
        return propose(List.of(new MetadataCommand.PutCatalogEntry(after, before.hash(), List.of())));
    }

    private CompletableFuture<?> propose(List<GroupCommand> commands) {
        CompletableFuture<Outcome<?>> ended = new CompletableFuture<>();
        proposer.proposeAll(commands, ended::complete);
        return ended.thenAccept(outcome -> {
            if (!(outcome instanceof Outcome.Done<?>)) {
                throw new CatalogFailure(outcome);
            }
        });
    }
}
