package io.triadmq.broker.service.catalog.owner;

import io.triadmq.broker.service.catalog.copy.CatalogFailure;
import io.triadmq.broker.service.catalog.copy.CatalogWriter;
import io.triadmq.broker.service.catalog.copy.Draft;
import io.triadmq.broker.service.catalog.copy.PeerCall;
import io.triadmq.broker.service.catalog.copy.Peers;
import io.triadmq.broker.service.catalog.topic.GroupValidator;
import io.triadmq.broker.service.catalog.topic.TopicValidator;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.catalog.CatalogRecord;
import io.triadmq.broker.store.catalog.Cluster;
import io.triadmq.broker.store.catalog.Member;
import io.triadmq.broker.store.catalog.Topic;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.protocol.body.OrderedTopicEntry;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.catalog.TopicUpdate;
import io.triadmq.protocol.layout.QueueLayout;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates, changes and deletes topics for the whole cluster, with their write bans and their "order entries", the fixed
 * queue lists in ORDER_TOPIC_CONFIG. A topic has one "part", its settings, in each broker group ("member") that holds
 * it. Its "layout" is the list of queues that sharding keys are hashed over.
 *
 * <p>Runs in the "owner", the one member that decides all changes of the catalog, the cluster-wide metadata. The
 * methods block, and throw {@link RefusedException}. Thread-safe.
 */
public final class TopicDecisions {

    /**
     * Limits the write bans and order entries, because each NameServer holds them in memory and gets them in one
     * request.
     */
    private static final int MAX_ROUTE_RULES = 20_000;

    private static final long MAX_ENTRY_CHARS = 2 << 20;

    /**
     * How long an automatic creation waits to find dead members. A dead member refuses the connection at once. A member
     * that is only slow still gets the topic.
     */
    private static final long PROBE_MILLIS = 300;

    /**
     * How long a change waits for a broker group to become a member. The time exceeds a new broker group's first
     * election.
     */
    private static final long JOIN_MILLIS = 4_000;

    private static final long JOIN_POLL_MILLIS = 50;

    private final Catalog catalog;
    private final CatalogWriter writer;
    private final LayoutChanger layoutChanger;
    private final Peers peers;
    private final AttributeChecks attributes;

    public TopicDecisions(
            Catalog catalog,
            CatalogWriter writer,
            LayoutChanger layoutChanger,
            Peers peers,
            AttributeChecks attributes) {
        this.catalog = catalog;
        this.writer = writer;
        this.layoutChanger = layoutChanger;
        this.peers = peers;
        this.attributes = attributes;
    }

    /**
     * Creates a topic, or changes its settings in some broker groups.
     *
     * @param awaitedBy the consumer groups that start at the first message in a broker group that gets the topic
     */
    public void update(String name, TopicUpdate update, List<String> awaitedBy) {
        update(name, now -> update, awaitedBy, /* ifAbsent= */ false);
    }

    /**
     * As {@link #update(String, TopicUpdate, List)}, for an update that depends on the current topic.
     *
     * @param resolve gets the topic, or null if there is none, and may refuse. It runs more than once, and last when no
     *     other change can come between. Only the settings in its result may vary
     * @param ifAbsent whether an existing topic stays as it is
     */
    public void update(
            String name, Function<@Nullable Topic, TopicUpdate> resolve, List<String> awaitedBy, boolean ifAbsent) {
        layoutChanger.changeAll(List.of(checked(name, resolve, awaitedBy, ifAbsent)));
    }

    /** One change of {@link #updateAll}, with the arguments of {@link #update(String, Function, List, boolean)}. */
    public record Update(String name, Function<@Nullable Topic, TopicUpdate> resolve) {}

    /** Validates all changes, and then makes them in order, with shared log entries. It stops at the first that is refused. */
    public void updateAll(List<Update> updates) {
        layoutChanger.changeAll(updates.stream()
                .map(update -> checked(update.name(), update.resolve(), List.of(), /* ifAbsent= */ false))
                .toList());
    }

    private LayoutChanger.Change checked(
            String name, Function<@Nullable Topic, TopicUpdate> resolve, List<String> awaitedBy, boolean ifAbsent) {
        awaitedBy.forEach(GroupValidator::checkName);
        TopicUpdate expected = resolve.apply(catalog.topic(name));
        awaitJoining(expected.parts().keySet());
        expected.parts().forEach(this::validate);
        return new LayoutChanger.Change(name, expected.keyOrder(), expected.pauseMillis(), draft -> {
            Topic topic = liveOrNew(draft, name, expected.parts().keySet());
            if (ifAbsent && !topic.parts().isEmpty()) {
                return;
            }
            TopicUpdate update = resolve.apply(draft.topic(name));
            Map<String, Integer> entry = new LinkedHashMap<>(entryOf(draft, name));
            boolean hasEntry = !entry.isEmpty();
            for (Map.Entry<String, TopicConfig> each : update.parts().entrySet()) {
                Topic.Part before = topic.parts().get(each.getKey());
                TopicSettings settings = changed(before, each.getValue());
                if (!settings.name().equals(name)) {
                    throw RefusedException.invalid(
                            "the settings of topic " + name + " name another topic, " + settings.name());
                }
                boolean resized = before == null || before.settings().writeQueues() != settings.writeQueues();
                // Producers follow an order entry, which tools rewrite only for a topic that is marked as ordered.
                if (settings.writeQueues() > 0
                        && (update.orderEntry()
                                || (hasEntry
                                        && resized
                                        && (settings.order() || update.keyOrder() == TopicUpdate.KeyOrder.ALWAYS)))) {
                    entry.put(each.getKey(), settings.writeQueues());
                }
                topic = topic.with(
                        each.getKey(),
                        new Topic.Part(
                                settings,
                                before == null || resized ? 0 : before.drainedQueues(),
                                before == null ? 0 : before.restores()));
            }
            if (topic.parts().isEmpty()) {
                throw RefusedException.invalid("a new topic needs a broker group");
            }
            draft.put(topic);
            putEntry(draft, name, entry);
            for (String group : awaitedBy) {
                if (draft.get(CatalogRecord.Subscription.keyOf(name, group)) == null) {
                    draft.put(new CatalogRecord.Subscription(
                            name, group, topic.move().epoch()));
                }
            }
        });
    }

    /**
     * Waits up to 4 s until these broker groups are members. A new broker group appears in the routes a moment before
     * the owner admits it.
     */
    private void awaitJoining(Set<String> groups) {
        for (long waited = 0;
                waited < JOIN_MILLIS && !catalog.cluster().members().keySet().containsAll(groups);
                waited += JOIN_POLL_MILLIS) {
            // Sleeps: the future never completes.
            CatalogFailure.await(CatalogFailure.succeedsWithin(JOIN_POLL_MILLIS, new CompletableFuture<>()));
        }
    }

    /** Checks a change of a topic in one broker group, also against the settings of that broker group. */
    public void validate(String group, TopicConfig change) {
        Topic topic = catalog.topic(change.topicName());
        Topic.Part before = topic == null ? null : topic.parts().get(group);
        TopicSettings wanted = changed(before, change);
        if (catalog.cluster().hasMember(group)) {
            attributes.require(group, before, wanted, Cause.INVALID_REQUEST);
        }
    }

    private static TopicSettings changed(Topic.@Nullable Part before, TopicConfig change) {
        TopicSettings wanted = TopicValidator.changed(before == null ? null : before.settings(), change);
        TopicValidator.checkNotReserved(wanted.name());
        return wanted;
    }

    /** A broker group that gets a topic by a change of its layout takes these settings. */
    private static TopicSettings templateOf(Topic topic) {
        return topic.parts().values().iterator().next().settings();
    }

    /**
     * Returns the topic to change, or a new topic without parts. A topic that only drained members hold is replaced, as
     * if it had been deleted with them.
     */
    private Topic liveOrNew(Draft draft, String name, Set<String> groups) {
        Cluster cluster = draft.cluster();
        for (String group : groups) {
            if (!cluster.hasMember(group)) {
                throw CatalogFailure.retryable(
                        "broker group " + group + " is no member of the cluster, whose members are "
                                + String.join(", ", cluster.active()) + "; see triad status");
            }
        }
        if (cluster.hasMember(name)) {
            throw RefusedException.invalid("each broker group has its own topic " + name + "; change it there");
        }
        Topic topic = draft.topic(name);
        if (topic != null
                && (!layoutChanger.activeGroups(topic).isEmpty()
                        || !Collections.disjoint(groups, topic.parts().keySet()))) {
            return topic;
        }
        draft.removeAll(draft.subscriptions(name));
        return Topic.empty(LayoutChanger.newId(), name);
    }

    private static Map<String, Integer> entryOf(Draft draft, String name) {
        CatalogRecord.OrderEntry entry = draft.orderEntry(name);
        return OrderedTopicEntry.parse(entry == null ? null : entry.text());
    }

    private static void putEntry(Draft draft, String name, Map<String, Integer> queues) {
        if (!queues.isEmpty() && !queues.equals(entryOf(draft, name))) {
            draft.put(new CatalogRecord.OrderEntry(name, new QueueLayout(queues).toString()));
        }
    }

    /**
     * Changes a topic's write queues to this layout, and keeps key order. Queues that leave the layout stay readable.
     *
     * @param drain whether a broker group that loses all its queues remembers their number, so that the drain can be
     *     undone
     */
    public void changeLayout(String name, QueueLayout layout, long pauseMillis, boolean drain) {
        Map<String, Integer> queues = layout.withoutEmptyGroups().queues();
        if (queues.isEmpty() || Collections.max(queues.values()) > TopicValidator.MAX_QUEUES) {
            throw new RefusedException(
                    Cause.INVALID_PARAMETER,
                    "a layout has 1 to " + TopicValidator.MAX_QUEUES + " queues per broker group, got '" + layout
                            + "'");
        }
        awaitJoining(queues.keySet());
        Topic known = catalog.topic(name);
        for (String group : queues.keySet()) {
            if (known != null
                    && !known.parts().containsKey(group)
                    && catalog.cluster().hasMember(group)) {
                // Refuse with INVALID_PARAMETER. INVALID_REQUEST shares its response code with "not ready", so clients
                // would retry.
                attributes.require(group, null, templateOf(known), Cause.INVALID_PARAMETER);
            }
        }
        layoutChanger.change(name, TopicUpdate.KeyOrder.ALWAYS, pauseMillis, draft -> {
            Topic before = liveOrNew(draft, name, queues.keySet());
            if (before.parts().isEmpty()) {
                throw new RefusedException(Cause.NO_SUCH_TOPIC, "there is no topic " + name);
            }
            TopicSettings like = templateOf(before);
            Topic topic = before;
            for (String group : Stream.concat(before.parts().keySet().stream(), queues.keySet().stream())
                    .distinct()
                    .toList()) {
                int count = queues.getOrDefault(group, 0);
                if (count > 0
                        && !draft.cluster().memberMatches(group, member -> member.state() == Member.State.SERVING)) {
                    throw new RefusedException(
                            Cause.ILLEGAL_OPERATION, group + " is being drained, so it can take no keys");
                }
                Topic.Part part = before.parts().getOrDefault(group, new Topic.Part(like.withQueues(0, 0)));
                TopicSettings now = part.settings();
                int drained = count > 0 ? 0 : drain && now.writeQueues() > 0 ? now.writeQueues() : part.drainedQueues();
                topic = topic.with(
                        group,
                        new Topic.Part(
                                now.withQueues(Math.max(now.queueCount(), count), count), drained, part.restores()));
            }
            draft.put(topic);
            Map<String, Integer> entry = new LinkedHashMap<>(entryOf(draft, name));
            if (!entry.isEmpty()) {
                entry.keySet().retainAll(queues.keySet());
                entry.putAll(new TreeMap<>(queues));
                putEntry(draft, name, entry);
            }
        });
    }

    /**
     * Creates the topic of a first send, unless it exists. Every running member whose settings allow automatic creation
     * gets the topic in this one change, so no key moves later.
     */
    public void create(PeerCall.CreateTopic call) {
        String name = call.settings().name();
        // Sync again, because the last sync can be a second old. Sends to a member that has died since would fail until
        // that member returns.
        Map<String, CompletableFuture<?>> syncs = new TreeMap<>();
        catalog.cluster().active().stream().filter(peers::isUp).forEach(group -> syncs.put(group, peers.sync(group)));
        CatalogFailure.await(CatalogFailure.succeedsWithin(
                PROBE_MILLIS, CompletableFuture.allOf(syncs.values().toArray(CompletableFuture<?>[]::new))));
        layoutChanger.change(name, TopicUpdate.KeyOrder.NEVER, 0, draft -> {
            Topic topic = liveOrNew(draft, name, Set.of(call.group()));
            if (!topic.parts().isEmpty()) {
                return;
            }
            for (Map.Entry<String, Member> each : draft.cluster().members().entrySet()) {
                int queues = Math.min(call.queuesElsewhere(), each.getValue().templateQueues());
                if (queues > 0 && each.getValue().takesKeys() && peers.isUp(each.getKey())) {
                    topic = topic.with(
                            each.getKey(), new Topic.Part(call.settings().withQueues(queues, queues)));
                }
            }
            draft.put(topic.with(call.group(), new Topic.Part(call.settings())));
        });
    }

    /**
     * Deletes a topic in one broker group or in all.
     *
     * @param group null deletes the topic in all broker groups, together with its order entry
     * @param id the id of the topic that the caller knew, or 0 for none. A late request thus cannot delete a later
     *     topic of that name
     */
    public void delete(String name, @Nullable String group, long id) {
        layoutChanger.change(name, TopicUpdate.KeyOrder.IF_ORDERED, LayoutChanger.DEFAULT_PAUSE_MILLIS, draft -> {
            Topic topic = draft.topic(name);
            if (topic != null && topic.id() != id) {
                throw CatalogFailure.retryable(
                        "topic " + name + " was created after this request was sent; nothing is deleted");
            }
            Topic rest = topic == null || group == null ? null : topic.with(group, null);
            if (rest != null && !rest.parts().isEmpty()) {
                draft.put(rest);
                return;
            }
            if (group == null) {
                draft.remove(CatalogRecord.OrderEntry.PREFIX + name);
            }
            DeletionDecisions.deleteTopic(draft, name);
        });
    }

    /** @param text null removes the entry */
    public void putOrderEntry(String name, @Nullable String text) {
        layoutChanger.change(name, TopicUpdate.KeyOrder.IF_ORDERED, LayoutChanger.DEFAULT_PAUSE_MILLIS, draft -> {
            if (text == null) {
                draft.remove(CatalogRecord.OrderEntry.PREFIX + name);
            } else {
                putRule(draft, new CatalogRecord.OrderEntry(name, text));
            }
        });
    }

    /** Turns a topic's write ban on or off. The ban applies in all the topic's broker groups, so no key moves. */
    public void ban(String name, boolean banned) {
        CatalogFailure.await(writer.decide(draft -> {
            if (banned) {
                putRule(draft, new CatalogRecord.TopicBan(name));
            } else {
                draft.remove(CatalogRecord.TopicBan.PREFIX + name);
            }
        }));
    }

    private void putRule(Draft draft, CatalogRecord rule) {
        LongSummaryStatistics sizes = Stream.of(
                        Stream.of(rule),
                        catalog.startingWith(CatalogRecord.OrderEntry.PREFIX),
                        catalog.startingWith(CatalogRecord.TopicBan.PREFIX))
                .flatMap(Function.identity())
                .mapToLong(each -> each.key().length()
                        + (each instanceof CatalogRecord.OrderEntry entry
                                ? entry.text().length()
                                : 0L))
                .summaryStatistics();
        if (sizes.getCount() > MAX_ROUTE_RULES || sizes.getSum() > MAX_ENTRY_CHARS) {
            throw RefusedException.invalid("a cluster has at most " + MAX_ROUTE_RULES
                    + " write bans and ordered topics, with " + MAX_ENTRY_CHARS + " characters in all");
        }
        draft.put(rule);
        draft.put(draft.cluster().markedUsed());
    }
}
