package io.triadmq.broker.service.catalog.owner;

import io.triadmq.broker.service.catalog.copy.CatalogFailure;
import io.triadmq.broker.service.catalog.copy.CatalogWriter;
import io.triadmq.broker.service.catalog.copy.Draft;
import io.triadmq.broker.service.catalog.copy.MembershipState;
import io.triadmq.broker.service.catalog.copy.PeerCall;
import io.triadmq.broker.service.catalog.copy.Peers;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.catalog.CatalogRecord;
import io.triadmq.broker.store.catalog.Topic;
import io.triadmq.broker.store.entry.GroupRow;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.protocol.catalog.DroppedTopics;
import io.triadmq.protocol.catalog.GroupDeletions;
import io.triadmq.protocol.catalog.TopicUpdate;
import io.triadmq.protocol.layout.QueueLayout;
import io.triadmq.protocol.message.NameRules;
import io.triadmq.protocol.message.SystemTopic;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Deletes consumer groups, and restores topics and consumer groups from the trash.
 *
 * <p>Runs in the "owner", the broker group that decides all changes of the catalog, the cluster-wide metadata. Each
 * broker group ("member") keeps its own part of a deleted topic in its own trash, so an undelete first collects those
 * parts. The methods block, and throw {@link RefusedException}. Thread-safe.
 */
public final class DeletionDecisions {

    /**
     * How many deletion records the catalog keeps. A member that has missed more deletions keeps the offsets and retry
     * topics of the oldest ones. A user topic needs no such record, because it has an id.
     */
    private static final int MAX_RECORDED = 10_000;

    /** On average, one deletion in this many trims the records, because trimming takes a scan. */
    private static final int TRIM_EVERY = 64;

    private final Catalog catalog;
    private final GroupTable groups;
    private final MembershipState membershipState;
    private final CatalogWriter writer;
    private final LayoutChanger layoutChanger;
    private final Peers peers;

    public DeletionDecisions(
            Catalog catalog,
            GroupTable groups,
            MembershipState membershipState,
            CatalogWriter writer,
            LayoutChanger layoutChanger,
            Peers peers) {
        this.catalog = catalog;
        this.groups = groups;
        this.membershipState = membershipState;
        this.writer = writer;
        this.layoutChanger = layoutChanger;
        this.peers = peers;
    }

    static void record(Draft draft, boolean ofTopic, String name, long id, boolean withOffsets) {
        CatalogRecord.Deletion before = draft.deletion(ofTopic, name);
        long offsetsDeleted = withOffsets ? draft.sequence() : before == null ? 0 : before.offsetsDeleted();
        if (id % TRIM_EVERY == 0) {
            draft.removeAll(draft.all(CatalogRecord.Deletion.PREFIX, CatalogRecord.Deletion.class)
                    .sorted(Comparator.comparingLong(CatalogRecord.Deletion::sequence)
                            .reversed())
                    .skip(MAX_RECORDED));
        }
        draft.put(new CatalogRecord.Deletion(ofTopic, name, id, draft.sequence(), offsetsDeleted));
    }

    static void deleteTopic(Draft draft, String name) {
        Topic topic = draft.topic(name);
        draft.remove(Topic.PREFIX + name);
        draft.removeAll(draft.subscriptions(name));
        record(
                draft,
                /* ofTopic= */ true,
                name,
                topic != null ? topic.id() : idOfGroupTopic(draft, name),
                /* withOffsets= */ false);
    }

    /**
     * The deletion id for a retry or dead-letter topic. Tools delete such a topic after its consumer group, so the
     * topic gets the id of that deletion, and one undelete restores both.
     */
    private static long idOfGroupTopic(Draft draft, String topic) {
        String group = topic.substring(topic.indexOf('%', 1) + 1);
        CatalogRecord.Deletion deletion =
                draft.group(group) == null ? draft.deletion(/* ofTopic= */ false, group) : null;
        return deletion == null || group.equals(topic) ? LayoutChanger.newId() : deletion.id();
    }

    /** @param requestId the text that all attempts of one request share; null if the sender gives none */
    public void deleteGroup(String name, boolean withOffsets, @Nullable String requestId) {
        CatalogFailure.await(writer.decide(deleting(name, withOffsets, requestId)));
    }

    /** Deletes consumer groups with their offsets, and then their retry topics. */
    public void deleteGroups(List<String> names, String requestId) {
        if (names.size() > GroupDeletions.MAX_GROUPS) {
            throw RefusedException.invalid(
                    "expected at most " + GroupDeletions.MAX_GROUPS + " consumer groups, got " + names.size());
        }
        for (String name : names) {
            String problem = NameRules.topicProblem(SystemTopic.retryTopic(name));
            if (problem != null) {
                throw RefusedException.invalid(problem);
            }
        }
        CatalogFailure.await(writer.decideAll(names.stream()
                .map(name -> deleting(name, /* withOffsets= */ true, requestId))
                .toList()));
        CatalogFailure.await(writer.decideAll(
                names.stream().map(DeletionDecisions::deletingRetryTopic).toList()));
    }

    /** A consumer group that has been created again keeps the topic. */
    private static Consumer<Draft> deletingRetryTopic(String group) {
        return draft -> {
            if (draft.group(group) == null) {
                deleteTopic(draft, SystemTopic.retryTopic(group));
            }
        };
    }

    private Consumer<Draft> deleting(String name, boolean withOffsets, @Nullable String requestId) {
        return draft -> {
            // The id follows from the request, so the deletion's record tells a new leader that a retry is done.
            long id = requestId == null
                    ? LayoutChanger.newId()
                    : CatalogRecord.derivedId(draft.cluster().id() + "/" + name + "/" + requestId);
            CatalogRecord.Deletion last = draft.deletion(/* ofTopic= */ false, name);
            if (last == null || last.id() != id) {
                LaneDecisions.requireNoLanes(draft, groups, name);
                drop(draft, name, withOffsets);
                record(draft, /* ofTopic= */ false, name, id, withOffsets);
            }
        };
    }

    /**
     * Removes subscriptions from the catalog. A broker group in which the consumer group still has
     * offsets or consumers for the topic reports the subscription again.
     */
    public void forgetSubscriptions(List<DroppedTopics.Item> items) {
        if (items.size() > DroppedTopics.MAX_ITEMS) {
            throw RefusedException.invalid(
                    "expected at most " + DroppedTopics.MAX_ITEMS + " topics, got " + items.size());
        }
        CatalogFailure.await(writer.decide(draft ->
                items.forEach(item -> draft.remove(CatalogRecord.Subscription.keyOf(item.topic(), item.group())))));
    }

    static void drop(Draft draft, String group, boolean withSubscriptions) {
        draft.remove(CatalogRecord.ConsumerGroup.PREFIX + group);
        if (withSubscriptions) {
            draft.removeAll(draft.subscriptions("")
                    .filter(subscription -> subscription.group().equals(group)));
        }
    }

    /**
     * Restores a deleted topic or consumer group in all members.
     *
     * @param name the name to restore it under
     * @param force restores a topic although parts are missing, so that its keys can lose their order
     */
    public void undelete(PeerCall.Trashed deleted, String name, boolean force, boolean dryRun) {
        if (!dryRun && isRestored(deleted, name)) {
            return; // a retry whose first response was lost
        }
        String what = (deleted.ofTopic() ? "topic " : "consumer group ") + deleted.name();
        Set<String> members = catalog.cluster().active();
        // A drained member may be switched off, so the owner asks it only if it runs.
        catalog.cluster().members().keySet().stream()
                .filter(group -> catalog.cluster().isDrained(group) && peers.isUp(group))
                .forEach(members::add);
        members.forEach(group -> CatalogFailure.await(CatalogFailure.succeedsWithin(1_000, peers.sync(group))));
        Map<String, PeerCall.Trashed.Part> parts = CatalogFailure.await(peers.askAll(members, deleted));
        Set<String> silent = new TreeSet<>(members);
        silent.removeAll(parts.keySet());
        parts.values().removeIf(part -> part.topic() == null && part.group() == null);
        if (parts.isEmpty()) {
            throw RefusedException.invalid(
                    what + " is not in the trash of a running broker group; see triad trash list");
        }
        boolean local = deleted.ofTopic() && !membershipState.isCatalogTopic(deleted.name());
        String problem = deleted.ofTopic() ? NameRules.topicProblem(name) : NameRules.groupProblem(name);
        if (!name.equals(deleted.name())
                && (problem != null
                        || local
                        || (deleted.ofTopic()
                                && (!membershipState.isCatalogTopic(name)
                                        || catalog.cluster().hasMember(name))))) {
            throw RefusedException.invalid(
                    problem != null
                            ? problem
                            : "the name " + (local ? deleted.name() : name) + " is reserved for the system");
        }
        if (local) {
            parts.keySet().stream()
                    .filter(group -> !dryRun)
                    .forEach(group ->
                            CatalogFailure.await(peers.ask(group, new PeerCall.UndeleteLocal(deleted.id(), name))));
            return;
        }
        Consumer<Draft> edit = draft -> {
            if (deleted.ofTopic() ? draft.topic(name) != null : draft.group(name) != null) {
                throw RefusedException.invalid("there is another " + (deleted.ofTopic() ? "topic " : "consumer group ")
                        + name + "; choose another name with --as, or delete it first");
            }
            if (deleted.ofTopic()) {
                restoreTopic(draft, deleted, name, parts, silent, force);
            } else {
                restoreGroup(draft, deleted, name, parts.values());
            }
        };
        if (dryRun) {
            edit.accept(new Draft(catalog));
        } else {
            layoutChanger.change(name, TopicUpdate.KeyOrder.NEVER, 0, edit);
        }
    }

    private boolean isRestored(PeerCall.Trashed deleted, String name) {
        if (deleted.id() == 0) {
            return false;
        }
        if (deleted.ofTopic()) {
            Topic topic = catalog.topic(name);
            return topic != null && topic.parts().values().stream().allMatch(part -> part.restores() == deleted.id());
        }
        CatalogRecord.ConsumerGroup group = catalog.group(name);
        return group != null && group.restores() == deleted.id();
    }

    /** A member that is down restores its part when it returns. */
    private void restoreGroup(
            Draft draft, PeerCall.Trashed deleted, String name, Collection<PeerCall.Trashed.Part> parts) {
        GroupRow row =
                GroupRow.of(Objects.requireNonNull(parts.iterator().next().group()));
        row.name = name;
        LaneDecisions.restoring(draft, groups, deleted.name(), row.toSettings());
        draft.put(new CatalogRecord.ConsumerGroup(row.toSettings(), draft.sequence(), List.of(), deleted.id()));
        parts.stream()
                .flatMap(part -> part.topics().stream())
                .filter(topic -> draft.topic(topic) != null)
                .forEach(topic -> draft.put(
                        new CatalogRecord.Subscription(topic, name, CatalogRecord.Subscription.FROM_THE_START)));
    }

    private static void restoreTopic(
            Draft draft,
            PeerCall.Trashed deleted,
            String name,
            Map<String, PeerCall.Trashed.Part> parts,
            Set<String> silent,
            boolean force) {
        List<Topic> records = parts.values().stream()
                .map(part -> Objects.requireNonNull(part.topic()))
                .toList();
        // If the topic still exists, only one broker group's part was deleted. That part becomes a topic with a new id.
        boolean topicStillExists = draft.all(Topic.PREFIX, Topic.class).anyMatch(topic -> topic.id() == deleted.id());
        Topic topic = Topic.empty(topicStillExists ? LayoutChanger.newId() : deleted.id(), name);
        Set<String> needed = new TreeSet<>();
        for (Topic record : records) {
            for (Map.Entry<String, Topic.Part> each : record.parts().entrySet()) {
                String group = each.getKey();
                PeerCall.Trashed.Part there = parts.get(group);
                Topic.Part part = there == null
                        ? each.getValue()
                        : Objects.requireNonNull(
                                Objects.requireNonNull(there.topic()).parts().get(group));
                if (there != null || (!topicStillExists && draft.cluster().hasMember(group))) {
                    topic = topic.with(
                            group,
                            new Topic.Part(part.settings().numbered(0, name), part.drainedQueues(), deleted.id()));
                    if (!each.getValue().drainedAtDeletion() || !draft.cluster().isDrained(group)) {
                        needed.add(group);
                    }
                }
            }
        }
        if (!force) {
            requireNoneDrained(draft, deleted.name(), needed);
        }
        Set<String> missing = new TreeSet<>(needed);
        missing.removeAll(parts.keySet());
        if (!missing.isEmpty() && !force) {
            String group = missing.iterator().next();
            throw RefusedException.invalid("cannot undelete topic " + deleted.name() + ": "
                    + (silent.contains(group)
                            ? "broker group " + group + " had a part of it and does not answer"
                            : "the trash of " + group + " lacks its part")
                    + "; --force restores the rest");
        }
        Topic newest = records.stream()
                .max(Comparator.comparingLong(record -> record.move().epoch()))
                .orElseThrow();
        if (!topicStillExists && !newest.entry().isEmpty()) {
            draft.put(new CatalogRecord.OrderEntry(name, newest.entry()));
        }
        QueueLayout layout = LayoutChanger.wantedLayout(draft, topic);
        // If the topic returns with other queues, its keys move, and consumers must finish the old messages first. A
        // new Move orders that. Sends need no pause, because no broker group accepts them for a deleted topic. A silent
        // broker group may know a later change, so a missing part counts as a move.
        boolean moved = !missing.isEmpty()
                || records.stream().anyMatch(record -> !record.layout().equals(layout.toString()));
        Topic.Move last = newest.move();
        Topic.Move move = moved && records.stream().anyMatch(record -> record.keepsOrder() || record.mayBeKeyed())
                ? new Topic.Move(
                        last.epoch() + 1,
                        LayoutChanger.newId(),
                        List.copyOf(topic.parts().keySet()),
                        0,
                        last.heldKeys())
                : last;
        // A topic from an older release ("imported") may have had unrecorded keyed sends. Under another name or id it
        // is no longer recognised as imported, so mark it as ordered.
        boolean keyed = records.stream().anyMatch(topic.isImported() ? Topic::ordered : Topic::mayBeKeyed);
        draft.put((keyed ? topic.markedOrdered() : topic).with(layout, move));
    }

    /**
     * Refuses an undelete if one of these broker groups has been drained. The deletion itself can complete a drain,
     * because messages in the trash count as read. Consumers do not wait for a drained broker group, so its unread
     * messages would come out of order, or never.
     */
    private static void requireNoneDrained(Draft draft, String topic, Set<String> groups) {
        for (String group : groups) {
            if (draft.cluster().isDrained(group)) {
                throw RefusedException.invalid("cannot undelete topic " + topic + ": broker group " + group
                        + " has a part of it and was drained since; start it and run triad broker drain " + group
                        + " --undo, or continue with --force");
            }
        }
    }
}
