package io.triadmq.broker.service.catalog.owner;

import io.triadmq.broker.service.catalog.copy.CatalogFailure;
import io.triadmq.broker.service.catalog.copy.CatalogWriter;
import io.triadmq.broker.service.catalog.copy.Draft;
import io.triadmq.broker.service.catalog.copy.PeerCall;
import io.triadmq.broker.service.catalog.copy.Peers;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.catalog.CatalogRecord;
import io.triadmq.broker.store.catalog.CatalogView;
import io.triadmq.broker.store.catalog.Member;
import io.triadmq.broker.store.catalog.Topic;
import io.triadmq.broker.store.replica.StateBudget;
import io.triadmq.broker.store.state.Trash;
import io.triadmq.protocol.body.OrderedTopicEntry;
import io.triadmq.protocol.catalog.TopicUpdate;
import io.triadmq.protocol.catalog.TopicUpdates;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.layout.LayoutChange;
import io.triadmq.protocol.layout.LayoutStatus;
import io.triadmq.protocol.layout.QueueLayout;
import io.triadmq.protocol.message.SystemTopic;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores a change of a topic, and keeps each sharding key's order if the change alters the topic's "layout", the queues
 * that keys are hashed over. Runs in the "owner", the one broker group that decides all changes of the catalog, the
 * cluster-wide metadata.
 *
 * <p>A new layout moves keys to other queues, where a newer message could overtake an older one. Three steps prevent
 * that:
 *
 * <ol>
 *   <li>The owner logs a "seal", and waits until each of the topic's broker groups has stopped its keyed sends.
 *   <li>The owner logs the new layout. It lists the "held keys", which have open transactions. Their new messages wait
 *       until those transactions end.
 *   <li>Each broker group records its queues' end offsets as a "barrier", and accepts keyed sends again. An orderly
 *       consumer group reads beyond the barrier only after it has reached it everywhere.
 * </ol>
 *
 * <p>So no broker group accepts the new layout before all refuse the old layout. Only the owner ends a seal, so the
 * owner may safely abort after a timeout. Thread-safe; blocks.
 *
 * <p>A change of queues keeps each key's order if the topic has had orderly consumers or keyed sends from TriadMQ's
 * client or a gRPC SDK, has {@code message.type=FIFO}, kept the order at an earlier change, or still has messages from
 * before the catalog had an owner. {@code --no-keep-order}, {@code topic create --force} and {@code
 * Admin.putTopicUnordered} waive it. The owner decides every move of keys in the same way, whether a command, the
 * console, {@code Admin}, {@code mqadmin updateTopic}, a write ban, a topic's permission in one broker group, an edited
 * order entry or {@code triad broker forget} caused it.
 *
 * <p>One command changes all the broker groups that it names, or none. If it is killed, the owner completes or aborts
 * the change. The owner refuses a change that keeps order while any of the topic's broker groups is down. It still
 * stores a write ban or a {@code forget}. The keys then stay in their queues until the missing broker group runs or is
 * forgotten, and {@code triad status} shows {@code keys-not-moved}. It also refuses while more than 2,000 keys have
 * open transactions in one broker group, or while messages still wait from the last change.
 */
public final class LayoutChanger {

    /** How long RocketMQ's producers are refused after a change. They read their routes every 30 s. */
    public static final long DEFAULT_PAUSE_MILLIS = 35_000;

    /**
     * How long the owner waits for the broker groups to confirm a seal. Keyed sends wait meanwhile, so the limit is
     * well below their default timeout.
     */
    private static final long SEAL_MILLIS = 1_500;

    private static final Logger LOG = LoggerFactory.getLogger(LayoutChanger.class);

    private final Catalog catalog;
    private final CatalogWriter writer;
    private final Peers peers;
    private final StateBudget budget;

    /** For each topic, a future that completes when its last queued change has ended. */
    private final Map<String, CompletableFuture<Boolean>> turns = new ConcurrentHashMap<>();

    public LayoutChanger(Catalog catalog, CatalogWriter writer, Peers peers, StateBudget budget) {
        this.budget = budget;
        this.catalog = catalog;
        this.writer = writer;
        this.peers = peers;
    }

    /**
     * Whether this leader is changing the topic now. If not, a seal on the topic is left over from an earlier leader.
     */
    boolean isChanging(String topic) {
        return turns.containsKey(topic);
    }

    /**
     * Changes a topic, with a seal and a barrier if its keys move and {@code order} asks for that.
     *
     * @param edit changes the topic's record and order entry. It runs more than once, first on a trial draft
     */
    void change(String name, TopicUpdate.KeyOrder order, long pauseMillis, Consumer<Draft> edit) {
        changeAll(List.of(new Change(name, order, pauseMillis, edit)));
    }

    /** The arguments of {@link #change}. */
    record Change(String name, TopicUpdate.KeyOrder order, long pauseMillis, Consumer<Draft> edit) {
        Change {
            if (pauseMillis < 0 || pauseMillis > LayoutChange.MAX_PAUSE_MILLIS) {
                throw new RefusedException(
                        Cause.INVALID_PARAMETER,
                        "the pause is 0 to " + LayoutChange.MAX_PAUSE_MILLIS + " ms, got " + pauseMillis);
            }
        }
    }

    /**
     * Makes changes in order, up to the first that is refused. Neighbours that leave their topic's layout alone, or create the topic, are
     * one decision, so they share log entries.
     */
    void changeAll(List<Change> changes) {
        for (List<Change> part : changes.stream()
                .gather(Gatherers.windowFixed(TopicUpdates.MAX_TOPICS))
                .toList()) {
            // In sorted order, so that two callers cannot wait for each other.
            List<String> names =
                    part.stream().map(Change::name).distinct().sorted().toList();
            runSerially(names, () -> {
                Map<String, Consumer<Draft>> undecided = new LinkedHashMap<>();
                try {
                    part.forEach(change -> prepare(change, undecided));
                } finally {
                    decideTogether(undecided);
                }
            });
        }
    }

    /** Adds the change to the undecided edits. A change that may move keys is instead made now, after those edits. */
    private void prepare(Change change, Map<String, Consumer<Draft>> undecided) {
        String name = change.name();
        if (undecided.containsKey(name)) {
            decideTogether(undecided);
        }
        Topic before = catalog.topic(name);
        Draft trial = new Draft(catalog);
        change.edit().accept(trial);
        Topic after = trial.topic(name);
        boolean undeletes = before == null
                && after != null
                && after.parts().values().stream().anyMatch(part -> part.restores() != 0);
        String refusal = after == null || undeletes ? null : budget.topicRefusal(after);
        if (refusal != null) {
            throw new RefusedException(Cause.OVERLOADED, refusal);
        }
        if (before == null || after == null || after.id() != before.id()) {
            // The topic is created, deleted or replaced, so there is no order to keep.
            undecided.put(name, change.edit().andThen(draft -> relayout(draft, name, null)));
        } else if (wantedLayout(trial, after).equals(wantedLayout(catalog, before))
                && before.parts().keySet().containsAll(after.parts().keySet())) {
            // The layout stays, and no broker group gains the topic.
            undecided.put(name, change.edit());
        } else {
            decideTogether(undecided);
            move(before, after, wantedLayout(trial, after), change.order(), change.pauseMillis(), change.edit());
        }
    }

    private void decideTogether(Map<String, Consumer<Draft>> undecided) {
        List<Consumer<Draft>> edits = List.copyOf(undecided.values());
        undecided.clear();
        if (!edits.isEmpty()) {
            decide(draft -> edits.forEach(edit -> edit.accept(draft)));
        }
    }

    /** Moves a topic to its {@link Topic#wantedLayout}, for example after a member was banned, drained or forgotten. */
    void applyWantedLayout(String name) {
        runSerially(name, () -> {
            Topic topic = catalog.topic(name);
            if (topic != null) {
                move(
                        topic,
                        topic,
                        wantedLayout(catalog, topic),
                        TopicUpdate.KeyOrder.IF_ORDERED,
                        DEFAULT_PAUSE_MILLIS,
                        draft -> {});
            }
        });
    }

    /**
     * Releases the held keys whose half messages are resolved. A new barrier puts the keys' later messages behind the
     * committed half messages.
     */
    void releaseHeldKeys(String name) {
        runSerially(name, () -> {
            Topic topic = catalog.topic(name);
            if (topic == null || topic.move().heldKeys().isEmpty()) {
                return;
            }
            List<String> groups = activeGroups(topic);
            List<Long> held = keysOf(pendingKeys(groups, new PeerCall.PendingKeys(name, topic.id(), 0)));
            if (held.size() < topic.move().heldKeys().size()) {
                Topic.Move move = new Topic.Move(topic.move().epoch() + 1, newId(), barrierGroups(topic), 0, held);
                decide(draft ->
                        draft.put(requireSameTopic(draft, topic).with(QueueLayout.parse(topic.layout()), move)));
            }
        });
    }

    private void move(
            Topic before,
            Topic after,
            QueueLayout layout,
            TopicUpdate.KeyOrder order,
            long pauseMillis,
            Consumer<Draft> edit) {
        String name = before.name();
        List<String> groups = activeGroups(after);
        List<String> sealed = groups.stream()
                .filter(group -> before.parts().containsKey(group))
                .toList();
        Map<String, LayoutStatus> statuses =
                CatalogFailure.await(peers.askAll(groups, new PeerCall.Probe(name, before.id())));
        // Record the subscriptions first, so that a broker group that gets the topic starts these consumer groups at
        // its first message.
        Consumer<Draft> editWithSubscriptions = draft -> {
            Topic now = requireSameTopic(draft, before);
            statuses.values().stream()
                    .flatMap(status -> status.consumerGroups().keySet().stream())
                    .filter(group ->
                            groups.size() > 1 && !SystemTopic.TOOL_GROUPS.contains(group) && !Trash.isHolder(group))
                    .filter(group -> draft.get(CatalogRecord.Subscription.keyOf(name, group)) == null)
                    .forEach(group -> draft.put(new CatalogRecord.Subscription(
                            name, group, now.move().epoch())));
            edit.accept(draft);
        };
        boolean keysMove = !layout.toString().equals(before.layout());
        // A broker group that does not answer may have had keyed sends. For a topic imported from an older release,
        // which recorded no keyed sends, all must answer: each alone knows whether it still has messages from that
        // time.
        boolean mayHaveUnseenKeys = before.isImported()
                ? !statuses.keySet().containsAll(sealed)
                : !sealed.isEmpty() && Collections.disjoint(sealed, statuses.keySet());
        boolean ordered = order == TopicUpdate.KeyOrder.ALWAYS
                || (order == TopicUpdate.KeyOrder.IF_ORDERED
                        && (mayHaveUnseenKeys
                                || before.keepsOrder()
                                || statuses.values().stream().anyMatch(LayoutStatus::ordered)));
        if (!keysMove || !ordered) {
            decide(editWithSubscriptions.andThen(draft -> relayout(draft, name, null)));
            return;
        }
        for (String group : groups) {
            LayoutStatus status = statuses.get(group);
            if (status == null || status.obstacle() != null) {
                throw CatalogFailure.retryable("the keys of " + name + " cannot move in order: "
                        + (status != null
                                ? status.obstacle()
                                : "broker group " + group
                                        + " is down; start it, or run triad broker forget if it is gone for good"));
            }
        }
        Topic.Seal seal = new Topic.Seal(newId(), pauseMillis);
        decide(draft -> draft.put(requireSameTopic(draft, before).sealed(seal)));
        try {
            List<PeerCall.PendingKeys.Found> found =
                    pendingKeys(sealed, new PeerCall.PendingKeys(name, before.id(), seal.id()));
            // A topic without messages needs no barrier. Tools create a topic in one broker group after the other,
            // which would add one each time.
            boolean barrier = order == TopicUpdate.KeyOrder.ALWAYS
                    || before.move().epoch() > 0
                    || !sealed.containsAll(barrierGroups(before))
                    || found.stream().anyMatch(PeerCall.PendingKeys.Found::hasMessages);
            Topic.Move move = barrier
                    ? new Topic.Move(
                            before.move().epoch() + 1, seal.id(), barrierGroups(after), pauseMillis, keysOf(found))
                    : null;
            decide(editWithSubscriptions.andThen(draft -> {
                if (!seal.equals(requireSameTopic(draft, before).seal())) {
                    throw CatalogFailure.retryable("the change of " + name + " was aborted; try again");
                }
                relayout(draft, name, move);
            }));
            LOG.info("event=layout-decided topic={} layout={} barrier={}", name, layout, barrier);
        } catch (RuntimeException e) {
            var unused = writer.decide(draft -> unseal(draft, name, seal));
            throw e;
        }
    }

    static void unseal(Draft draft, String name, Topic.Seal seal) {
        Topic topic = draft.topic(name);
        if (topic != null && seal.equals(topic.seal())) {
            draft.put(topic.sealed(null));
        }
    }

    private List<PeerCall.PendingKeys.Found> pendingKeys(List<String> groups, PeerCall.PendingKeys call) {
        List<CompletableFuture<PeerCall.PendingKeys.Found>> answers = groups.stream()
                .map(group -> peers.sync(group).thenCompose(synced -> peers.ask(group, call)))
                .toList();
        CatalogFailure.await(CatalogFailure.succeedsWithin(
                SEAL_MILLIS, CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))));
        for (int i = 0; i < groups.size(); i++) {
            if (!answers.get(i).isDone()) {
                throw CatalogFailure.retryable("the keys of " + call.topic() + " cannot move in order: broker group "
                        + groups.get(i) + " does not answer");
            }
        }
        return answers.stream().map(CatalogFailure::await).toList();
    }

    private static List<Long> keysOf(List<PeerCall.PendingKeys.Found> found) {
        return found.stream()
                .flatMap(each -> each.keys().stream())
                .distinct()
                .sorted()
                .toList();
    }

    /**
     * Gives the topic in the draft its wanted layout, removes its seal, and updates its order entry.
     *
     * @param move null for a change without a barrier
     */
    static void relayout(Draft draft, String name, Topic.@Nullable Move move) {
        Topic topic = draft.topic(name);
        if (topic == null) {
            return;
        }
        QueueLayout layout = wantedLayout(draft, topic);
        boolean keysMove = !topic.layout().isEmpty() && !topic.layout().equals(layout.toString());
        Topic.Move withoutBarrier = keysMove ? topic.move().withNextId() : topic.move();
        draft.put(topic.with(layout, move == null ? withoutBarrier : move));
        CatalogRecord.OrderEntry entry = draft.orderEntry(name);
        Map<String, Integer> entered = OrderedTopicEntry.parse(entry == null ? null : entry.text());
        if (!entered.isEmpty() && !layout.isEmpty() && !entered.equals(layout.queues())) {
            draft.put(new CatalogRecord.OrderEntry(name, layout.toString()));
        }
    }

    static QueueLayout wantedLayout(CatalogView catalog, Topic topic) {
        return topic.wantedLayout(catalog.cluster(), catalog.orderEntry(topic.name()));
    }

    List<String> activeGroups(Topic topic) {
        return topic.parts().keySet().stream()
                .filter(group -> catalog.cluster().memberMatches(group, Member::active))
                .toList();
    }

    /**
     * The broker groups that get a barrier. A drained broker group is included, because its messages count again if the
     * drain is undone.
     */
    private List<String> barrierGroups(Topic topic) {
        return topic.parts().keySet().stream()
                .filter(catalog.cluster()::hasMember)
                .toList();
    }

    private static Topic requireSameTopic(Draft draft, Topic expected) {
        Topic topic = draft.topic(expected.name());
        if (topic == null || topic.id() != expected.id()) {
            throw CatalogFailure.retryable("topic " + expected.name() + " was deleted meanwhile");
        }
        return topic;
    }

    static long newId() {
        return Environment.current().random().nextLong(1, CatalogRecord.ID_LIMIT);
    }

    private void decide(Consumer<Draft> change) {
        CatalogFailure.await(writer.decide(change));
    }

    private void runSerially(List<String> topics, Runnable work) {
        if (topics.isEmpty()) {
            work.run();
        } else {
            runSerially(topics.getFirst(), () -> runSerially(topics.subList(1, topics.size()), work));
        }
    }

    private void runSerially(String topic, Runnable work) {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        CompletableFuture<Boolean> earlier = turns.put(topic, ended);
        try {
            if (earlier != null) {
                CatalogFailure.await(earlier);
            }
            work.run();
        } finally {
            turns.remove(topic, ended);
            ended.complete(true);
        }
    }
}
