package io.triadmq.broker.compat.catalog;

import io.triadmq.broker.compat.format.CatalogEntry;
import io.triadmq.broker.compat.format.CatalogEntry.Origin;
import io.triadmq.broker.compat.store.CatalogKeys;
import io.triadmq.broker.compat.store.CatalogKeys.Kind;
import io.triadmq.broker.compat.store.LegacyCatalog;
import io.triadmq.broker.service.access.AccountCopies;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.LegacyCatalogCodec;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.broker.store.state.Settings;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.catalog.CatalogStatus;
import io.triadmq.protocol.message.NameRules;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Merges other broker groups' entries into this broker group's copy of the merged catalog, and makes the changes that
 * concern other broker groups. Local changes need no call: they are recorded when their log entries are applied.
 *
 * <p>The merged catalog is the older way to share topics, consumer groups and users: each broker group changes its own
 * copy, and the leaders merge their copies. Each entry has a version vector. A user's record is stored encrypted
 * (<i>sealed</i>).
 *
 * <p>Runs on the leader, once the merged catalog is started. Thread-safe; never blocks.
 */
public final class CatalogService implements AccountCopies {
    private static final Logger LOG = LoggerFactory.getLogger(CatalogService.class);

    /** How often a change is tried. An attempt fails when another command changes one of its entries first. */
    private static final int ATTEMPTS = 8;

    private static final int MAX_DIFFERENCES = 1_000;

    /** Makes the commands that give a topic these settings in this broker group. */
    public interface TopicCommands {
        List<GroupCommand> putting(TopicSettings wanted);
    }

    private final TopicTable topicTable;
    private final GroupTable groups;
    private final Settings settings;
    private final LegacyCatalog catalog;
    private final EntryCommands commands;
    private final Conflicts conflicts;
    private final Isolation isolation;
    private final CommandProposer proposer;
    private final Executor pool;
    private final LongSupplier clockMillis;

    /** @param pool may read from disk */
    public CatalogService(
            TopicTable topicTable,
            GroupTable groups,
            Settings settings,
            LegacyCatalog catalog,
            Isolation isolation,
            EntryCommands commands,
            CommandProposer proposer,
            Executor pool,
            LongSupplier clockMillis) {
        this.topicTable = topicTable;
        this.groups = groups;
        this.settings = settings;
        this.catalog = catalog;
        this.conflicts = new Conflicts(catalog);

        this.proposer = proposer;
        this.pool = pool;
        this.clockMillis = clockMillis;
        this.isolation = isolation;
        this.commands = commands;
    }

    /** See {@link MetadataCommand.StartCatalog}. */
    public CompletableFuture<Outcome<?>> start(String cluster, String group, boolean upgraded) {
        return propose(List.of(new MetadataCommand.StartCatalog(cluster, group, upgraded)));
    }

    public Isolation isolation() {
        return isolation;
    }

    /** The entries of some buckets, for another broker group. Users are unsealed. Any node. */
    public List<CatalogEntry> export(List<Integer> buckets) {
        return buckets.stream()
                .flatMap(catalog::inBucket)
                .flatMap(entry -> commands.open(entry).stream())
                .toList();
    }

    /** Stores what is new in another broker group's entries. A user that this node cannot seal fails the call, and holds up no other entry. */
    public CompletableFuture<Outcome<?>> merge(List<CatalogEntry> theirs) {
        Map<String, Long> placed = theirs.stream()
                .filter(entry -> Kind.of(entry.key()) == Kind.TOPIC && entry.hasValue())
                .collect(Collectors.toMap(entry -> CatalogKeys.topicOf(entry.key()), this::placedAt, Math::max));
        long horizon = catalog.horizon();
        Map<String, UnaryOperator<CatalogEntry>> changes = new LinkedHashMap<>();
        // A topic that arrives here needs its subscribers first.
        theirs.stream()
                .sorted(Comparator.comparing(entry -> commands.isOwnTopic(entry.key())))
                .forEach(entry -> changes.put(
                        entry.key(),
                        before -> before.versions().isEmpty() && CatalogUpkeep.expires(entry, horizon)
                                ? before
                                : sparingLaterMessages(before, before.merge(entry), placed)));
        return change(changes);
    }

    /**
     * The time at which a peer's entry placed a topic. A placement that is new here counts as later than any deletion.
     * A known placement may only be waiting for its own deletion.
     */
    private long placedAt(CatalogEntry theirs) {
        CatalogEntry known = catalog.get(theirs.key());
        return known.values().containsAll(known.merge(theirs).values()) ? theirs.lastCounter() : Long.MAX_VALUE;
    }

    /**
     * Keeps a late deletion from destroying newer messages. If a deleted topic exists again, producers may have sent
     * its new messages to the old queues of this broker group.
     */
    private CatalogEntry sparingLaterMessages(CatalogEntry before, CatalogEntry after, Map<String, Long> placed) {
        if (!commands.isOwnTopic(after.key()) || !EntryCommands.destroys(before, after)) {
            return after;
        }
        TopicSettings topic = topicTable.get(CatalogKeys.topicOf(after.key()));
        long deletedMillis = after.lastPurge();
        if (topic == null
                || placed.getOrDefault(topic.name(), 0L) <= deletedMillis
                || !isolation.mayHoldLaterMessages(topic, deletedMillis)) {
            return after;
        }
        LOG.warn(
                "event=deletion-skipped topic={}: it was deleted and created again while this broker group took messages for it",
                topic.name());
        // A version that the deletion has not named. The next exchange merges the deletion, which then destroys
        // nothing.
        return before.add(
                catalog.writer(),
                Math.max(now(), after.lastCounter() + 1),
                Origin.INHERITED,
                LegacyCatalogCodec.valueOf(topic));
    }

    /** Creates or changes a topic in a member, which may be down. */
    public CompletableFuture<Outcome<?>> place(String group, TopicSettings topic) {
        if (!catalog.members().contains(group)) {
            return refused("broker group " + group + " does not share the catalog; its members are "
                    + String.join(", ", catalog.members()));
        }
        if (!isShared(topic.name())) {
            return refused("each broker group has its own topic " + topic.name() + "; change it there");
        }
        return write(Map.of(Kind.TOPIC.key(topic.name(), group), LegacyCatalogCodec.valueOf(topic)));
    }

    private boolean isShared(String topic) {
        return catalog.owner().shares(topic) && !catalog.members().contains(topic);
    }

    /** Deletes the incarnations of a topic that this broker group knows, in all broker groups. */
    public CompletableFuture<Outcome<?>> deleteTopic(String topic) {
        String problem = NameRules.topicProblem(topic);
        if (problem != null || !isShared(topic)) {
            return refused(problem != null ? problem : "The topic[" + topic + "] is conflict with system topic.");
        }
        UnaryOperator<CatalogEntry> purge = this::purged;
        Map<String, UnaryOperator<CatalogEntry>> changes = new LinkedHashMap<>();
        Stream.concat(catalog.entriesOf(Kind.SUBSCRIPTION, topic), catalog.entriesOf(Kind.TOPIC, topic))
                .filter(CatalogEntry::hasValue)
                .forEach(entry -> changes.put(entry.key(), purge));
        changes.put(Kind.TOPIC.key(topic, catalog.owner().group()), purge);
        return change(changes);
    }

    /** Deletes a consumer group in all broker groups. */
    public CompletableFuture<Outcome<?>> deleteGroup(String group, boolean withOffsets) {
        return CompletableFuture.supplyAsync(() -> groupDeletion(group, withOffsets), pool)
                .thenCompose(this::change);
    }

    private Map<String, UnaryOperator<CatalogEntry>> groupDeletion(String group, boolean withOffsets) {
        Map<String, UnaryOperator<CatalogEntry>> changes = new LinkedHashMap<>();
        changes.put(Kind.GROUP.key(group), withOffsets ? this::purged : this::deleted);
        catalog.entriesOf(Kind.GROUP_REMOVAL, group).forEach(entry -> changes.put(entry.key(), this::deleted));
        catalog.all(Kind.SUBSCRIPTION)
                .filter(entry ->
                        withOffsets && CatalogKeys.consumerGroupOf(entry.key()).equals(group))
                .forEach(entry -> changes.put(entry.key(), this::deleted));
        return changes;
    }

    /** Removes a lost broker group from the members. If it runs again, it becomes a member again. */
    public CompletableFuture<Outcome<?>> forget(String group) {
        return change(Map.of(Kind.MEMBER.key(group), this::deleted));
    }

    /** Replaces all versions of an entry by this broker group's copy, or by its absence. */
    public CompletableFuture<Outcome<?>> adopt(String key) {
        if (!hasCopies(Kind.of(key)) || catalog.get(key).versions().isEmpty()) {
            return refused("the catalog has no user, ACL, quota or consumer group with the key " + key
                    + "; triad doctor lists the keys that differ");
        }
        return change(Map.of(key, before -> written(before, ownCopy(key))));
    }

    private static boolean hasCopies(Kind kind) {
        return kind == Kind.GROUP || kind.isSetting();
    }

    private String ownCopy(String key) {
        if (Kind.of(key) != Kind.GROUP) {
            return Objects.requireNonNullElse(settings.get(key), CatalogEntry.TOMBSTONE);
        }
        GroupSettings group = groups.get(Kind.GROUP.nameIn(key));
        return group == null ? CatalogEntry.TOMBSTONE : LegacyCatalogCodec.valueOf(group);
    }

    /** Reads all entries. */
    public CatalogStatus status() {
        List<CatalogStatus.Difference> differences = catalog.all()
                .filter(entry -> hasCopies(Kind.of(entry.key())))
                .flatMap(entry -> commands.open(entry).flatMap(conflicts::differenceIn).stream())
                .sorted(Comparator.comparing(CatalogStatus.Difference::key))
                .limit(MAX_DIFFERENCES)
                .toList();
        return new CatalogStatus(
                catalog.digest(),
                (int) catalog.all().count(),
                List.copyOf(catalog.members()),
                differences,
                null,
                /* takingOver= */ false);
    }

    @Override
    public OptionalLong changeTime() {
        return catalog.isStarted() ? OptionalLong.of(now()) : OptionalLong.empty();
    }

    @Override
    public List<String> inherited(String setting) {
        return commands.open(catalog.get(setting)).map(conflicts::inherited).orElse(List.of());
    }

    /** Stores an entry again, with its users sealed by the current key. Its hash stays the same. */
    CompletableFuture<Outcome<?>> reseal(CatalogEntry entry) {
        return commands.open(entry).isEmpty()
                ? refused("cannot open " + entry.key())
                : propose(List.of(commands.replace(entry, entry)));
    }

    CompletableFuture<Outcome<?>> write(Map<String, String> values) {
        Map<String, UnaryOperator<CatalogEntry>> changes = new LinkedHashMap<>();
        values.forEach((key, value) -> changes.put(key, before -> written(before, value)));
        return change(changes);
    }

    private CatalogEntry written(CatalogEntry before, String value) {
        return before.write(catalog.writer(), now(), Origin.REQUESTED, value);
    }

    private CatalogEntry deleted(CatalogEntry before) {
        return before.hasValue() ? written(before, CatalogEntry.TOMBSTONE) : before;
    }

    private CatalogEntry purged(CatalogEntry before) {
        return before.purge(catalog.writer(), now());
    }

    Executor pool() {
        return pool;
    }

    long now() {
        return catalog.counterAt(clockMillis.getAsLong());
    }

    /** Stores what each function makes of the entry of its key. The future never fails. */
    CompletableFuture<Outcome<?>> change(Map<String, UnaryOperator<CatalogEntry>> changes) {
        return changes.isEmpty()
                ? CompletableFuture.completedFuture(Outcome.done(0))
                : attempt(changes, ATTEMPTS).exceptionally(failure -> {
                    LOG.error("a change of the catalog failed", failure);
                    return new Outcome.Unknown<>(failure.toString());
                });
    }

    private CompletableFuture<Outcome<?>> attempt(Map<String, UnaryOperator<CatalogEntry>> changes, int attempts) {
        Map<String, CompletableFuture<Outcome<?>>> outcomes = new LinkedHashMap<>();
        return CompletableFuture.runAsync(
                        () -> changes.forEach((key, change) -> outcomes.put(key, store(key, change))), pool)
                .thenCompose(
                        proposed -> CompletableFuture.allOf(outcomes.values().toArray(CompletableFuture<?>[]::new)))
                .thenCompose(ended -> {
                    outcomes.values().removeIf(outcome -> outcome.getNow(null) instanceof Outcome.Done<?>);
                    if (outcomes.isEmpty()) {
                        return CompletableFuture.completedFuture(Outcome.done(changes.size()));
                    }
                    boolean raced = outcomes.values().stream()
                            .allMatch(outcome -> outcome.getNow(null) instanceof Outcome.Refused<?> refused
                                    && refused.cause() == Cause.INVALID_REQUEST);
                    Map<String, UnaryOperator<CatalogEntry>> failed = new LinkedHashMap<>(changes);
                    failed.keySet().retainAll(outcomes.keySet());
                    return raced && attempts > 1
                            ? attempt(failed, attempts - 1)
                            : outcomes.values().iterator().next();
                });
    }

    private CompletableFuture<Outcome<?>> store(String key, UnaryOperator<CatalogEntry> change) {
        try {
            CatalogEntry before = catalog.get(key);
            CatalogEntry after = change.apply(before);
            return propose(after.hash() == before.hash() ? List.of() : List.of(commands.replace(before, after)));
        } catch (RefusedException refusal) {
            return CompletableFuture.completedFuture(refusal.outcome());
        }
    }

    private CompletableFuture<Outcome<?>> propose(List<GroupCommand> proposed) {
        CompletableFuture<Outcome<?>> outcome = new CompletableFuture<>();
        proposer.proposeAll(proposed, outcome::complete);
        return outcome;
    }

    private static CompletableFuture<Outcome<?>> refused(String reason) {
        return CompletableFuture.completedFuture(Outcome.refused(Cause.INVALID_REQUEST, reason));
    }
}
