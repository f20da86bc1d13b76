package io.triadmq.broker.service.catalog.trash;

import io.triadmq.broker.service.catalog.copy.CatalogFailure;
import io.triadmq.broker.service.catalog.copy.PeerCall;
import io.triadmq.broker.service.catalog.copy.Placements;
import io.triadmq.broker.service.messaging.offset.TrashBacklog;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.catalog.CatalogCodec;
import io.triadmq.broker.store.catalog.CatalogRecord;
import io.triadmq.broker.store.catalog.Topic;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.QueueRange;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.model.TrashEntry;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.broker.store.state.Trash;
import io.triadmq.protocol.catalog.TrashParts;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists and purges this broker group's trash, where deleted topics and consumer groups stay until retention has passed
 * them. Each broker group keeps its own "part" of a deletion. For an undelete, this class describes that part to the
 * broker group that coordinates it. Runs on the leader. Thread-safe.
 *
 * <p>If a running broker group is cut off while a consumer group is undeleted, the undelete names that broker group.
 * Consumers that start before the cut ends get their backlog there after newer messages.
 *
 * <p>The brokers do not check pending transactions while their topic is in the trash. {@code triad topic delete}, also
 * with {@code --dry-run}, and the console therefore warn of pending half messages, if the user may list transactions.
 * {@code Admin.deleteTopic} and {@code mqadmin} do not warn, so a program should call
 * {@code Admin.transactions().anyPendingIn} first.
 *
 * <p>The trash reserves no disk space. Retention deletes a message in the trash as if it had been consumed, even if the
 * message is unread, delayed or unresolved. The undelete then says how many such messages are gone. A deletion leaves
 * the trash when it is older than {@code fileReservedTime}, and retention has deleted all messages from before it. A
 * broker group keeps 10,000 deletions, and purges the oldest ones beyond that. A drained broker group takes its trash
 * with it.
 *
 * <p>{@code triad topic purge} and {@code triad group purge} make all deletions of a name, or the one in {@code --id},
 * unreadable now. This cannot be undone. If a broker group with a part is down, the command purges the other parts and
 * exits with 1, and the operator repeats it later.
 */
public final class TrashService {
    /**
     * How many rows at a queue's end are checked for a record that retention has deleted. A timer that fires in the
     * trash adds such a row.
     */
    private static final int TAIL_ROWS = 1_000;

    private final String ownGroup;
    private final TopicTable topics;
    private final GroupTable groupTable;
    private final ConsumeQueueIndex index;
    private final ConsumerOffsets offsets;
    private final TrashBacklog backlog;
    private final Placements placements;
    private final CommandProposer proposer;
    private final LongSupplier logStart;

    /**
     * Identifies an entry to purge. The access check uses the kind and the name, so both must match the entry with this
     * id.
     */
    public record Target(String kind, String name, long id) {}

    public TrashService(
            String ownGroup,
            TopicTable topics,
            GroupTable groupTable,
            ConsumeQueueIndex index,
            ConsumerOffsets offsets,
            Placements placements,
            CommandProposer proposer,
            LongSupplier logStart) {
        this.ownGroup = ownGroup;
        this.topics = topics;
        this.groupTable = groupTable;
        this.index = index;
        this.offsets = offsets;
        this.backlog = new TrashBacklog(topics, index, offsets);
        this.placements = placements;
        this.proposer = proposer;
        this.logStart = logStart;
    }

    static String kindOf(TrashEntry entry) {
        return entry.topic() == null ? TrashParts.GROUP : TrashParts.TOPIC;
    }

    /**
     * Lists the entries in the trash. Reads from disk.
     *
     * @param name null lists all entries
     * @param wantedName a name for an undelete; the answer lists the broker groups in which that name is taken. May be
     *     null
     */
    public TrashParts list(String kind, @Nullable String name, @Nullable String wantedName) {
        List<TrashParts.Part> parts = topics.trash().all().stream()
                .filter(entry -> !entry.closed())
                .filter(entry -> name == null || matches(entry, kind, name))
                .map(entry -> describe(entry, name != null))
                .toList();
        return new TrashParts(parts, wantedName == null ? List.of() : usersOf(kind, wantedName));
    }

    private static boolean matches(TrashEntry entry, String kind, String name) {
        return kindOf(entry).equals(kind) && entry.name().equals(name);
    }

    private List<String> usersOf(String kind, String name) {
        boolean topic = kind.equals(TrashParts.TOPIC);
        Set<String> users = new TreeSet<>(topic ? placements.placement(name).keySet() : Set.of());
        if (topic ? topics.get(name) != null : groupTable.get(name) != null) {
            users.add(ownGroup);
        }
        return List.copyOf(users);
    }

    private TrashParts.Part describe(TrashEntry entry, boolean thoroughly) {
        TopicSettings topic = entry.topic();
        Map<QueueId, Long> unreadFrom =
                topic == null ? offsets.ofGroup(Trash.holder(entry.id())) : backlog.slowestOffsets(topic);
        long messages = 0;
        long expired = entry.dropped();
        for (Map.Entry<QueueId, Long> each : unreadFrom.entrySet()) {
            QueueRange range = index.range(each.getKey());
            long first = Math.max(range.min(), each.getValue());
            messages += Math.max(0, range.next() - (topic == null ? first : range.min()));
            expired += first - each.getValue();
            long start = logStart.getAsLong();
            if (thoroughly && start > 0) {
                expired += index.scan(each.getKey(), Math.max(first, range.next() - TAIL_ROWS), TAIL_ROWS).stream()
                        .filter(row -> row.position() < start && index.placeOf(row.position()) < start)
                        .count();
            }
        }
        List<String> holders = topic == null
                ? List.copyOf(placements.members())
                : recordOf(entry, topic).parts().entrySet().stream()
                        .filter(part -> !part.getValue().drainedAtDeletion())
                        .map(Map.Entry::getKey)
                        .toList();
        return new TrashParts.Part(
                ownGroup,
                entry.origin().id(),
                kindOf(entry),
                entry.name(),
                entry.deletedMillis(),
                holders,
                messages,
                expired);
    }

    /** A topic that had no record in the catalog gets one with this broker group's part. */
    private Topic recordOf(TrashEntry entry, TopicSettings topic) {
        String record = entry.origin().record();
        Topic known = record.isEmpty() ? null : (Topic) CatalogCodec.decode(record, CatalogRecord.class);
        return known != null && known.parts().containsKey(ownGroup)
                ? known
                : Topic.empty(entry.origin().id(), entry.name()).with(ownGroup, new Topic.Part(topic));
    }

    public PeerCall.Trashed.Part answer(PeerCall.Trashed call) {
        TrashEntry entry = topics.trash().find(call.ofTopic(), call.id(), call.name());
        if (entry == null || !entry.name().equals(call.name())) {
            return new PeerCall.Trashed.Part(null, null, List.of());
        }
        TopicSettings topic = entry.topic();
        List<String> read = offsets.ofGroup(Trash.holder(entry.id())).keySet().stream()
                .flatMap(queue -> Stream.ofNullable(topics.get(queue.topicId())))
                .map(TopicSettings::name)
                .distinct()
                .sorted()
                .toList();
        return new PeerCall.Trashed.Part(topic == null ? null : recordOf(entry, topic), entry.group(), read);
    }

    public CompletableFuture<Boolean> answer(PeerCall.UndeleteLocal call) {
        if (topics.get(call.name()) != null) {
            throw RefusedException.invalid(
                    "there is another topic " + call.name() + " in " + ownGroup + "; delete it first");
        }
        CompletableFuture<Outcome<?>> ended = new CompletableFuture<>();
        proposer.propose(
                new MetadataCommand.Undelete(/* ofTopic= */ true, call.id(), call.name(), List.of()), ended::complete);
        return ended.thenApply(outcome -> {
            if (outcome instanceof Outcome.Done<?>) {
                return true;
            }
            throw new CatalogFailure(outcome);
        });
    }

    /** Purges an entry for good. Succeeds if the entry is already gone, because the request may be a retry. */
    public void purge(Target target, Consumer<Outcome<?>> done) {
        proposer.proposeAll(
                topics.trash().all().stream()
                        .filter(entry -> !entry.closed()
                                && entry.origin().id() == target.id()
                                && matches(entry, target.kind(), target.name()))
                        .map(entry -> new MetadataCommand.PurgeTrash(entry.id(), /* expired= */ false))
                        .toList(),
                done);
    }
}
