package io.triadmq.broker.service.catalog.copy;

import io.triadmq.broker.service.access.sealing.UserRecords;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.catalog.CatalogCodec;
import io.triadmq.broker.store.catalog.CatalogRecord;
import io.triadmq.broker.store.catalog.Cluster;
import io.triadmq.broker.store.catalog.LocalRecord;
import io.triadmq.broker.store.catalog.Topic;
import io.triadmq.broker.store.catalog.Version;
import io.triadmq.broker.store.entry.ConsumerCommand.SaveOffsets;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.state.Settings;
import io.triadmq.protocol.env.Environment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes all changes to this broker group's copy of the catalog, through the broker group's Raft log. The catalog is
 * the cluster-wide metadata: broker groups ("members"), topics, consumer groups and users. One member, the "owner",
 * decides every change, and the others copy it. A {@link LocalRecord} describes one copy and is never shared.
 *
 * <p>Only the leader writes. There are three kinds of write:
 *
 * <ul>
 *   <li>{@link #decide} and {@link #takeOver} store the owner's decision as a new version.
 *   <li>{@link #install} stores a version that was copied from another member, and {@link #found} a first version.
 *   <li>{@link #writeLocal} stores records without a new version.
 * </ul>
 *
 * <p>One thread prepares and stores one change after the other, so each change sees the result of the previous change.
 * Thread-safe; never blocks the caller.
 */
public final class CatalogWriter {

    /** Keeps a command well below the smallest log segment. A larger change is split into several commands. */
    private static final int CHARS_PER_COMMAND = 24_000;

    private static final int KEYS_PER_COMMAND = 100;
    private static final int RESEALS_PER_COMMAND = 50;

    private final Settings settings;
    private final Leadership leadership;
    private final Catalog catalog;
    private final MembershipState membershipState;
    private final LocalEffects effects;
    private final UserRecords users;
    private final CommandProposer proposer;
    private final Executor thread;
    private final List<Consumer<Set<String>>> listeners = new CopyOnWriteArrayList<>();

    // The id of the Cluster.Run that this leader writes under, and the Raft term in which it was drawn. Owned by the
    // writer's thread.
    private long runTerm;
    private long run;

    /** @param thread a single thread, which may block */
    public CatalogWriter(
            Settings settings,
            Catalog catalog,
            Leadership leadership,
            MembershipState membershipState,
            LocalEffects effects,
            UserRecords users,
            CommandProposer proposer,
            Executor thread) {
        this.settings = settings;
        this.leadership = leadership;
        this.catalog = catalog;
        this.membershipState = membershipState;
        this.effects = effects;
        this.users = users;
        this.proposer = proposer;
        this.thread = thread;
    }

    /**
     * Adds a listener that gets the changed keys after each stored change of shared records. The listener must not
     * block.
     */
    public void listen(Consumer<Set<String>> listener) {
        listeners.add(listener);
    }

    /** Runs work on the writer's thread, so that no change is in flight meanwhile. */
    public <T> CompletableFuture<T> runSerially(Supplier<T> work) {
        return CompletableFuture.allOf().thenApplyAsync(none -> work.get(), thread);
    }

    private CompletableFuture<Version> withDraft(Consumer<Draft> work) {
        return runSerially(() -> {
            work.accept(new Draft(catalog));
            return membershipState.version();
        });
    }

    /**
     * Makes a change for the whole cluster, and gives it a new version. Fails unless this broker group is the owner.
     */
    public CompletableFuture<Version> decide(Consumer<Draft> change) {
        return withDraft(draft -> {
            requireOwner();
            change.accept(draft);
            storeAsOwner(draft);
        });
    }

    /**
     * As {@link #decide}, for several changes in order. As many as fit share a command, and sharing splits no change between commands.
     * After a failure, some of the first changes may be stored.
     *
     * @param changes each must read the catalog through the draft, must change other keys than the others, and may run twice
     */
    public CompletableFuture<Version> decideAll(List<Consumer<Draft>> changes) {
        return runSerially(() -> {
            for (int done = 0; done < changes.size(); ) {
                requireOwner();
                done += storeFirstOnes(changes.subList(done, changes.size()));
            }
            return membershipState.version();
        });
    }

    /** Returns how many changes it has stored: at least one. */
    private int storeFirstOnes(List<Consumer<Draft>> changes) {
        Draft draft = new Draft(catalog);
        int taken = 0;
        int chars = 0;
        for (Consumer<Draft> change : changes) {
            Draft larger = draft.copy();
            change.accept(larger);
            for (String key : larger.keys()) {
                CatalogRecord record = larger.get(key);
                if (!draft.keys().contains(key)) {
                    chars += key.length()
                            + (record == null ? 0 : CatalogCodec.encode(record).length());
                }
            }
            if (taken > 0 && (chars > CHARS_PER_COMMAND || larger.keys().size() > KEYS_PER_COMMAND)) {
                break;
            }
            draft = larger;
            taken++;
        }
        storeAsOwner(draft);
        return taken;
    }

    private void requireOwner() {
        if (!membershipState.isOwner()) {
            throw CatalogFailure.retryable(membershipState.group() + " no longer owns the catalog; try again");
        }
    }

    /** As {@link #decide}, for the change that makes this broker group the owner. */
    public CompletableFuture<Version> takeOver(Consumer<Draft> change) {
        return withDraft(draft -> {
            change.accept(draft);
            storeAsOwner(draft);
        });
    }

    private void storeAsOwner(Draft draft) {
        long term = leadership.current().term();
        if (runTerm != term) {
            runTerm = term;
            run = Environment.current().random().nextLong(1, Long.MAX_VALUE);
        }
        boolean changesTopic = draft.keys().stream().anyMatch(key -> key.startsWith(Topic.PREFIX));
        Cluster cluster = changesTopic ? draft.cluster().markedUsed() : draft.cluster();
        for (List<String> keys = keysInApplyOrder(draft); !keys.isEmpty(); ) {
            cluster = cluster.next(run);
            Batch batch = new Batch(draft, /* awaited= */ true);
            keys = batch.fill(keys);
            batch.put(cluster);
            batch.store();
        }
    }

    /**
     * Changes records without a new version. Callers use this for local records, and to change the cluster id or drop
     * the whole copy.
     */
    public CompletableFuture<Version> writeLocal(Consumer<Draft> change) {
        return withDraft(draft -> {
            change.accept(draft);
            Batch batch = new Batch(draft, /* awaited= */ true);
            draft.keys().forEach(key -> batch.row(key, draft.get(key)));
            batch.commands.addAll(draft.commands());
            if (!batch.rows.isEmpty() || !batch.commands.isEmpty()) {
                batch.store();
            }
        });
    }

    /**
     * Makes this copy equal to another member's copy. A large transfer takes several commands, and a
     * {@link LocalRecord.Transfer} marks the copy as incomplete until the last command.
     *
     * @param prepare runs first; it may throw to refuse the copy, and adds the local records that come with the copy
     */
    public CompletableFuture<Version> install(CatalogCopy copy, Consumer<Draft> prepare) {
        return withDraft(draft -> {
            prepare.accept(draft);
            Map<String, String> rules = copy.whole() ? rules() : Map.of();
            if (copy.whole()) {
                draft.removeAll(sharedRecords());
                rules.keySet().forEach(draft::remove);
            }
            copy.removed().forEach(draft::remove);
            copy.records().forEach(draft::put);
            copy.records().stream()
                    .filter(record -> record instanceof CatalogRecord.Rule rule
                            && rule.text().equals(users.keys().open(rule.key(), rules.getOrDefault(rule.key(), ""))))
                    .forEach(record -> draft.keys().remove(record.key()));
            // A whole copy also deletes the local topics that it does not list. The exception is an unused cluster,
            // which has recorded no topic yet. A local topic was then created while the first catalog was being built,
            // and the next report to the owner adds it.
            if (copy.whole() && (!catalog.hasOwner() || catalog.cluster().used())) {
                effects.unrecordedTopics().forEach(topic -> draft.reapplyEffects(Topic.PREFIX + topic.name()));
            }
            storeCopy(copy, draft);
        });
    }

    /**
     * Founds a cluster: stores its first catalog, which was built from this broker group's own tables. Requests may
     * have changed those tables since, so the users and other rules stay as they are, and a topic that the catalog
     * lacks stays for the next report.
     *
     * @param prepare as for {@link #install}
     */
    public CompletableFuture<Version> found(CatalogCopy copy, Consumer<Draft> prepare) {
        return withDraft(draft -> {
            prepare.accept(draft);
            draft.removeAll(sharedRecords());
            copy.records().stream()
                    .filter(record -> !(record instanceof CatalogRecord.Rule))
                    .forEach(draft::put);
            storeCopy(copy, draft);
        });
    }

    private void storeCopy(CatalogCopy copy, Draft draft) {
        draft.put(copy.cluster());
        draft.remove(LocalRecord.keyOf(LocalRecord.Transfer.class));
        List<String> keys = keysInApplyOrder(draft);
        keys.removeIf(key -> key.equals(Cluster.KEY) || key.startsWith(LocalRecord.PREFIX));
        do {
            Batch batch = new Batch(draft, copy.awaited());
            keys = batch.fill(keys);
            if (keys.isEmpty()) {
                draft.keys().stream()
                        .filter(key -> key.startsWith(LocalRecord.PREFIX))
                        .forEach(key -> batch.row(key, draft.get(key)));
                batch.row(LocalRecord.keyOf(LocalRecord.Transfer.class), null);
                batch.put(copy.cluster());
            } else {
                batch.put(new LocalRecord.Transfer(copy.cluster().version()));
            }
            batch.store();
        } while (!keys.isEmpty());
    }

    private static List<String> keysInApplyOrder(Draft draft) {
        List<String> keys = new ArrayList<>(draft.keys());
        keys.sort(Comparator.comparingInt(key -> LocalEffects.rank(key, draft.get(key))));
        return keys;
    }

    private Stream<CatalogRecord> sharedRecords() {
        return catalog.startingWith("").filter(record -> !(record instanceof LocalRecord || record instanceof Cluster));
    }

    /**
     * The users, ACLs, quotas and POP modes as they are stored. A user's text may be encrypted with this broker group's
     * cluster key.
     */
    private Map<String, String> rules() {
        Map<String, String> rules = new TreeMap<>();
        CatalogRecord.Rule.PREFIXES.forEach(prefix -> rules.putAll(settings.startingWith(prefix)));
        return rules;
    }

    /** Collects the records that a member with this version lacks. Runs on any node, and does not read from disk. */
    public CatalogCopy copySince(Version version, Predicate<Version> awaited) {
        Map<String, String> rules = new TreeMap<>();
        CatalogCopy copy = catalog.readConsistently(() -> {
            if (!membershipState.isCopyComplete()) {
                throw CatalogFailure.retryable(membershipState.group() + " is still copying the catalog");
            }
            List<String> keys = catalog.changedSince(version);
            List<CatalogRecord> records =
                    new ArrayList<>(keys == null ? sharedRecords().toList() : List.of());
            List<String> removed = new ArrayList<>();
            rules.putAll(keys == null ? rules() : Map.of());
            for (String key : keys == null ? List.<String>of() : keys) {
                CatalogRecord record = catalog.get(key);
                String rule = CatalogRecord.Rule.isKey(key) ? settings.get(key) : null;
                if (rule != null) {
                    rules.put(key, rule);
                } else if (record != null) {
                    records.add(record);
                } else {
                    removed.add(key);
                }
            }
            return new CatalogCopy(catalog.cluster(), keys == null, records, removed, awaited.test(version));
        });
        copy.records().addAll(decrypted(rules));
        return copy;
    }

    /** This broker group's users, ACLs, quotas and POP modes, in clear text. */
    public List<CatalogRecord.Rule> decryptedRules() {
        return decrypted(rules());
    }

    private List<CatalogRecord.Rule> decrypted(Map<String, String> rules) {
        return rules.entrySet().stream()
                .map(rule -> open(rule.getKey(), rule.getValue()))
                .toList();
    }

    public CatalogRecord.Rule open(String key, String stored) {
        String text = users.keys().open(key, stored);
        if (text == null) {
            throw CatalogFailure.retryable("the clusterKeyFile of " + membershipState.group() + " cannot open " + key);
        }
        return new CatalogRecord.Rule(key, text);
    }

    /**
     * Encrypts a batch of users again with the current cluster key. The work runs on the writer's thread, or it could
     * overwrite a concurrent change of a user.
     */
    public CompletableFuture<Version> reseal() {
        return writeLocal(draft -> users.reseal(RESEALS_PER_COMMAND).forEach(draft::addCommand));
    }

    private void storeAndWait(GroupCommand command) {
        CompletableFuture<Outcome<?>> ended = new CompletableFuture<>();
        proposer.propose(command, ended::complete);
        Outcome<?> outcome = CatalogFailure.await(ended);
        if (!(outcome instanceof Outcome.Done<?>)) {
            throw new CatalogFailure(outcome);
        }
    }

    /** Collects the rows and local effects of one {@code UpdateCatalog} command. */
    private final class Batch {

        private final Draft draft;
        private final boolean awaited;
        private final Map<String, String> rows = new LinkedHashMap<>();
        private final List<GroupCommand> commands = new ArrayList<>();
        private final Set<String> keys = new TreeSet<>();
        private int chars;
        private boolean offsetsFlushed;

        Batch(Draft draft, boolean awaited) {
            this.draft = draft;
            this.awaited = awaited;
        }

        /** Adds keys and their effects until the command is full. Returns the remaining keys. */
        List<String> fill(List<String> all) {
            for (String key : all) {
                if (chars > CHARS_PER_COMMAND || keys.size() == KEYS_PER_COMMAND) {
                    break;
                }
                keys.add(key);
                CatalogRecord record = draft.get(key);
                if (record instanceof CatalogRecord.Rule rule) {
                    chars += 2 * rule.text().length();
                } else if (!CatalogRecord.Rule.isKey(key)) {
                    row(key, record);
                }
                if (!offsetsFlushed && record instanceof CatalogRecord.Deletion deletion && !deletion.ofTopic()) {
                    effects.flushOffsets();
                    offsetsFlushed = true;
                }
                effects.of(key, draft, awaited).forEach(this::add);
                if (key.startsWith(CatalogRecord.Subscription.PREFIX)
                        && record instanceof CatalogRecord.Subscription added) {
                    effects.startOf(added).ifPresent(this::put);
                } else if (catalog.get(key) instanceof CatalogRecord.Subscription gone) {
                    row(LocalRecord.Start.keyOf(gone.topic(), gone.group()), null);
                }
            }
            return all.subList(keys.size(), all.size());
        }

        /**
         * A topic's start offsets grow with its consumer groups and queues, so they get log entries of their own, before the
         * change. They do no harm if the change then fails.
         */
        private void add(GroupCommand effect) {
            if (effect instanceof SaveOffsets) {
                storeAndWait(effect);
            } else {
                commands.add(effect);
            }
        }

        void put(CatalogRecord record) {
            row(record.key(), record);
        }

        void row(String key, @Nullable CatalogRecord record) {
            if (record != null || catalog.get(key) != null) {
                String text = record == null ? "" : CatalogCodec.encode(record);
                rows.put(key, text);
                chars += key.length() + text.length();
            }
        }

        void store() {
            storeAndWait(
                    new MetadataCommand.UpdateCatalog(catalog.revision(), rows, new GroupCommand.Together(commands)));
            if (rows.containsKey(Cluster.KEY) || !keys.isEmpty()) {
                listeners.forEach(listener -> listener.accept(keys));
            }
        }
    }
}
