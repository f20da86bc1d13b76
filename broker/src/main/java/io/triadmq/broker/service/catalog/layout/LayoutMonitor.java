package io.triadmq.broker.service.catalog.layout;

import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.catalog.Topic;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.condition.Severity;
import io.triadmq.protocol.internal.ShellWords;
import io.triadmq.protocol.layout.QueueLayout;
import io.triadmq.protocol.text.internal.Plurals;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does the leader's periodic work for each topic whose layout, the queues that its sharding keys are hashed over, has
 * changed. The monitor:
 *
 * <ul>
 *   <li>records the "barrier", each queue's end offset at the change;
 *   <li>lets a consumer group read beyond the barrier once it has consumed the older messages in all broker groups;
 *   <li>ends the pause in which RocketMQ's producers are refused because they may still have the old route;
 *   <li>reports stuck changes and barriers in the node's status.
 * </ul>
 *
 * <p>The catalog is the cluster-wide metadata, in which one broker group, the owner, decides each change of a layout. A
 * new leader starts all timers again. Call the monitor on the timer thread. Each topic has at most one round in
 * flight, which owns the topic's {@link Watch}.
 */
public final class LayoutMonitor {
    public static final long TICK_MILLIS = 250;

    private static final Logger LOG = LoggerFactory.getLogger(LayoutMonitor.class);

    /** The time between two polls of a topic while no consumer reads before a barrier. */
    private static final long IDLE_MILLIS = 10_000;

    /**
     * How long the leader ignores a consumer group's progress after an offset reset. Tools reset the broker groups one
     * by one.
     */
    private static final long RESET_SETTLE_MILLIS = 3_000;

    private static final long STUCK_CHANGE_MILLIS = 10_000;

    /**
     * A wait at a barrier is an error after this time. RocketMQ's consumers need up to 50 s to find new queues, and 5 s
     * to commit.
     */
    private static final long STUCK_BARRIER_MILLIS = 60_000;

    private final TopicTable topicTable;
    private final Catalog catalog;
    private final Leadership leadership;
    private final LayoutStore store;

    private final BarrierGate gate;
    private final BarrierReleases releases;
    private final LayoutAdoption adoption;
    private final LayoutReports reports;
    private final LayoutPeers peers;
    private final LongSupplier clock;
    private final Map<String, Watch> watches = new HashMap<>();

    /**
     * The local topics whose layout is changing or has changed with a barrier, as of the catalog's sequence number
     * {@code movedRevision}.
     */
    private Set<String> moved = Set.of();

    private long movedRevision = -1;

    /** A value, and since when it has been the same. */
    private record Observation(Object value, long since) {}

    /** The timers of one topic. */
    private static final class Watch {
        CompletableFuture<?> round = LayoutStore.DONE;

        /** The id of the layout change at the last poll of the broker groups, and the time of that poll. */
        @Nullable
        Observation polled;

        /** Since when no polled broker group has had the change pending. The producers' pause counts from then. */
        @Nullable
        Observation opened;

        /** The last offset reset of each consumer group. */
        final Map<String, Observation> resets = new HashMap<>();

        /**
         * Since when some sharding keys have waited for half messages from before the change; null if none waits. This
         * field and the next two are volatile because {@code conditions()} reads them during a round.
         */
        volatile @Nullable Observation held;

        /** The id of the unfinished change that stops the topic's keyed sends; null if there is none. */
        volatile @Nullable Observation pending;

        /** Why each consumer group waits at a barrier. */
        volatile Map<String, Observation> waits = Map.of();
    }

    /** @param clock monotonic milliseconds */
    public LayoutMonitor(
            TopicTable topicTable,
            Catalog catalog,
            Leadership leadership,
            LayoutStore store,
            BarrierGate gate,
            BarrierReleases releases,
            LayoutAdoption adoption,
            LayoutReports reports,
            LayoutPeers peers,
            LongSupplier clock) {
        this.topicTable = topicTable;
        this.catalog = catalog;
        this.leadership = leadership;
        this.store = store;

        this.gate = gate;
        this.releases = releases;
        this.adoption = adoption;
        this.reports = reports;
        this.peers = peers;
        this.clock = clock;
    }

    public void tick() {
        gate.sweep();
        Set<String> topics = store.topics();
        if (!leadership.current().leading()) {
            watches.clear();
            return;
        }
        topics.addAll(movedTopics());
        watches.keySet().retainAll(topics);
        for (String topic : topics) {
            Watch watch = watches.computeIfAbsent(topic, unused -> new Watch());
            if (watch.round.isDone()) {
                watch.round = LayoutStore.DONE
                        .thenCompose(unused -> round(topic, watch))
                        .exceptionally(failure -> {
                            LOG.debug("the layout of {} is checked again: {}", topic, failure.toString());
                            return false;
                        });
            }
        }
    }

    private Set<String> movedTopics() {
        long revision = catalog.hasOwner() ? catalog.cluster().sequence() : 0;
        if (revision != movedRevision) {
            movedRevision = revision;
            // A topic has a seal while its keyed sends are paused for a change. Its epoch counts the ordered changes.
            moved = catalog.all(Topic.PREFIX, Topic.class)
                    .filter(topic ->
                            (topic.seal() != null || topic.move().epoch() > 0) && topicTable.get(topic.name()) != null)
                    .map(Topic::name)
                    .collect(Collectors.toSet());
        }
        return moved;
    }

    private CompletableFuture<Boolean> round(String name, Watch watch) {
        LayoutState now = store.get(name);
        TopicSettings topic = topicTable.get(name);
        long pending = reports.pendingId(name, now);
        watch.pending = pending == 0 ? null : observe(watch.pending, pending);
        // The change may have been decided, but this broker group has not recorded its barrier yet.
        if (pending != 0 && (now.pending() != null || now.epoch() < moveOf(name).epoch())) {
            return adoption.adopt(name);
        }
        watch.held = moveOf(name).heldKeys().isEmpty() ? null : observe(watch.held, true);
        if (topic == null) {
            // The layout state was written just after the topic's deletion, so remove that state.
            return store.runSerially(
                    name, current -> current.equals(now) ? store.put(name, LayoutState.NONE) : LayoutStore.DONE);
        }
        return (isPollDue(topic, now, watch) ? poll(topic, now, watch) : LayoutStore.DONE)
                .thenCompose(polled -> endPause(name, now, watch));
    }

    private Topic.Move moveOf(String name) {
        Topic topic = catalog.topic(name);
        return topic == null ? Topic.Move.NONE : topic.move();
    }

    private boolean isPollDue(TopicSettings topic, LayoutState now, Watch watch) {
        // The timer of the producers' pause starts when no broker group has the change pending, so poll at every tick
        // until then. With barriers, poll once after each change, then rarely, and at every tick while a consumer reads
        // before a barrier. A negative age means that the event has not happened for this change.
        return (now.pauseMillis() > 0 && age(watch.opened, now.changeId()) < 0)
                || (!now.barriers().isEmpty()
                        && (age(watch.polled, now.changeId()) < 0
                                || age(watch.polled, now.changeId()) >= IDLE_MILLIS
                                || !gate.active(topic.id()).isEmpty()));
    }

    private CompletableFuture<Boolean> poll(TopicSettings topic, LayoutState now, Watch watch) {
        watch.polled = observe(null, now.changeId());
        Map<String, Long> resets = settledResets(topic, watch);
        Set<String> groups =
                new TreeSet<>(QueueLayout.parse(now.layout()).queues().keySet());
        now.barriers().forEach(barrier -> groups.addAll(barrier.brokerGroups()));
        Map<String, Observation> waits = new HashMap<>();
        return peers.statuses(groups, topic.name())
                .thenCompose(statuses -> {
                    if (statuses.values().stream().noneMatch(status -> status.pendingId() == now.changeId())) {
                        watch.opened = observe(watch.opened, now.changeId());
                    }

                    Map<String, Boolean> held = gate.active(topic.id());
                    return releases.update(topic.name(), now, resets, statuses, (group, reason) -> {
                        if (held.getOrDefault(group, false)) {
                            waits.put(group, observe(watch.waits.get(group), reason));
                        }
                    });
                })
                .whenComplete((done, failure) -> watch.waits = waits);
    }

    /**
     * The last reset of each consumer group of the topic. A consumer group that was just reset is left out, because
     * another broker group may still report its progress from before the reset.
     */
    private Map<String, Long> settledResets(TopicSettings topic, Watch watch) {
        Map<String, Long> resets = new HashMap<>();
        Set<String> groups = gate.consumerGroups(topic.id());
        watch.resets.keySet().retainAll(groups);
        for (String group : groups) {
            long reset = releases.lastReset(topic, group);
            Observation seen = watch.resets.compute(group, (unused, before) -> observe(before, reset));
            LayoutStore.Release release = store.release(topic.name(), group);
            if (release.passed() == 0 || release.lastReset() >= reset || age(seen, reset) >= RESET_SETTLE_MILLIS) {
                resets.put(group, reset);
            }
        }
        return resets;
    }

    /**
     * Ends the pause of RocketMQ's producers. The pause counts from when all running broker groups have registered
     * their new queues with the NameServers.
     */
    private CompletableFuture<Boolean> endPause(String name, LayoutState now, Watch watch) {
        return now.pauseMillis() == 0 || age(watch.opened, now.changeId()) < now.pauseMillis()
                ? LayoutStore.DONE
                : store.runSerially(
                        name,
                        current -> current.changeId() == now.changeId()
                                ? store.put(name, current.withoutPause())
                                : LayoutStore.DONE);
    }

    private Observation observe(@Nullable Observation before, Object value) {
        return before != null && before.value().equals(value) ? before : new Observation(value, clock.getAsLong());
    }

    /** For how many milliseconds the value has been unchanged; -1 if another value was recorded. */
    private long age(@Nullable Observation observe, Object value) {
        return observe != null && observe.value().equals(value) ? clock.getAsLong() - observe.since() : -1;
    }

    public List<NodeCondition> conditions() {
        List<NodeCondition> conditions = new ArrayList<>();
        watches.forEach((topic, watch) -> {
            LayoutState now = store.get(topic);

            if (age(watch.pending, reports.pendingId(topic, now)) >= STUCK_CHANGE_MILLIS) {
                String decider = catalog.cluster().owner();
                conditions.add(ConditionKind.LAYOUT_CHANGE.of(
                        topic,
                        Severity.ERROR,
                        "topic " + topic
                                + " takes no keyed sends, because a change of its queues waits for broker group "
                                + decider,
                        "start that broker group; if it is lost, run triad broker forget " + decider));
            } else if (now.pauseMillis() > 0) {
                conditions.add(ConditionKind.LAYOUT_CHANGE.of(
                        topic,
                        Severity.WARNING,
                        "topic " + topic
                                + " has new queues, and refuses RocketMQ's remoting producers until they have read its route",
                        "wait; the pause lasts " + now.pauseMillis() / 1000 + " s"));
            }
            if (age(watch.held, true) >= STUCK_CHANGE_MILLIS) {
                conditions.add(ConditionKind.HELD_KEYS.of(
                        topic,
                        age(watch.held, true) >= STUCK_BARRIER_MILLIS ? Severity.ERROR : Severity.WARNING,
                        "the new messages of "
                                + Plurals.count(moveOf(topic).heldKeys().size(), "key") + " of topic " + topic
                                + " wait for half messages from before its queues changed",
                        "resolve them (triad transaction list --topic " + ShellWords.quote(topic)
                                + "), and check that the topic's broker groups and the catalog's owner run"));
            }
            watch.waits.forEach((group, wait) -> conditions.add(ConditionKind.ORDER_BARRIER
                    .of(
                            topic + "/" + group,
                            age(wait, wait.value()) >= STUCK_BARRIER_MILLIS ? Severity.ERROR : Severity.WARNING,
                            "consumer group " + group + " gets the newer messages of topic " + topic
                                    + " only in key order, and waits for " + wait.value(),
                            "remove the cause (a pull consumer must commit its offsets to the brokers), or give up the order with triad topic barriers "
                                    + ShellWords.quote(topic) + " --release " + ShellWords.quote(group) + " --epoch "
                                    + now.epoch())
                    .withConsumerGroup(group)));
        });
        return conditions;
    }
}
