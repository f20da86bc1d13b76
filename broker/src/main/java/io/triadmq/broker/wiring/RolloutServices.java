package io.triadmq.broker.wiring;

import io.triadmq.broker.service.messaging.consume.YoungQueues;
import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.messaging.group.GroupMembership;
import io.triadmq.broker.service.messaging.pull.PullSelections;
import io.triadmq.broker.service.messaging.rollout.GroupQueues;
import io.triadmq.broker.service.messaging.rollout.PassedOverCounter;
import io.triadmq.broker.service.messaging.rollout.RemoteMembers;
import io.triadmq.broker.service.messaging.rollout.ReservedMessages;
import io.triadmq.broker.service.messaging.rollout.RolloutConditions;
import io.triadmq.broker.service.messaging.rollout.RolloutGates;
import io.triadmq.broker.service.messaging.rollout.RolloutMonitor;
import io.triadmq.broker.service.messaging.rollout.RolloutTracker;
import io.triadmq.broker.service.messaging.rollout.SeniorityTracker;
import io.triadmq.broker.service.messaging.start.RecordedStarts;
import io.triadmq.broker.service.messaging.start.SubscriptionStarts;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.protocol.env.Environment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of {@link ConsumerServices} that handles members of one consumer group whose subscriptions differ, as during
 * a rolling deployment.
 */
final class RolloutServices {
    private static final Logger LOG = LoggerFactory.getLogger(RolloutServices.class);

    final RolloutTracker tracker;
    final SubscriptionStarts starts;
    final RecordedStarts recorded;
    final RolloutMonitor monitor;
    final RolloutGates gates;
    private final SeniorityTracker seniorities;
    private final RemoteMembers remote;
    private final List<Consumer<String>> listeners = new CopyOnWriteArrayList<>();

    RolloutServices(NodeBase node, ServiceLayer.Shared shared, PullSelections selections, YoungQueues young) {
        Replica replica = node.replica();
        ReplicaState state = node.state();
        Consumers consumers = shared.consumers();
        GroupMembership membership = consumers.membership();
        LongSupplier logMillis = replica.logClock()::millis;
        Duration grace = node.config().topics().subscriptions().restartGrace();
        RolloutTracker.Tables tables = new RolloutTracker.Tables(
                state.topics(),
                state.groups(),
                state.index(),
                state.offsets(),
                state.settings(),
                state.terms(),
                state.featureLevel());
        seniorities = new SeniorityTracker(
                tables, logMillis, state.leadership(), consumers.directory(), membership, shared.proposer(), grace);
        remote = new RemoteMembers(
                membership, topic -> hasQueues(state.topics().get(topic)), Environment.current()::nanoTime);
        tracker = new RolloutTracker(
                tables,
                new RolloutTracker.LogState(() -> replica.log().status().endPosition(), logMillis),
                state.leadership(),
                consumers.directory(),
                membership,
                remote,
                shared.proposer(),
                grace);
        starts = new SubscriptionStarts(
                state.topics(),
                state.groups(),
                state.index(),
                state.offsets(),
                state.catalog(),
                shared.layouts().membershipState()::isOwner,
                tracker::joinedAt,
                tracker::joinedWithUnknownStartAt);
        recorded = new RecordedStarts(
                state.groups().lanes(),
                state.topics(),
                state.index(),
                state.offsets(),
                state.starts(),
                state.losses(),
                replica.readHistories(),
                state.featureLevel(),
                young,
                starts);
        ReservedMessages reserved = new ReservedMessages(
                replica.reader(), selections, state.groups().lanes());
        monitor = new RolloutMonitor(
                state.leadership(),
                consumers.directory(),
                membership,
                remote,
                new GroupQueues(state.topics(), state.index(), state.offsets(), state.shared(), state.locks(), starts),
                reserved,
                logMillis,
                node.threads().pools().queries()::tryExecute);
        PassedOverCounter counter = new PassedOverCounter(
                state.index(), replica.reader(), selections, tracker, shared.traffic(), logMillis);
        gates = new RolloutGates(
                state.leadership(), membership, tracker, counter, monitor, reserved, state.index(), state.offsets());
        Executor timer = node.threads().timer();
        consumers.directory().addListener(group -> updateSoon(timer, group));
        shared.conditions()
                .watch(new RolloutConditions(
                        membership,
                        remote,
                        consumers.subscriptions(),
                        tracker,
                        monitor,
                        consumers.groupReads().waits(),
                        logMillis)::current);
    }

    private static boolean hasQueues(@Nullable TopicSettings topic) {
        return topic != null && topic.readable() && topic.readQueues() > 0;
    }

    /** The tracker needs to know the refused members, and the monitor needs the start of an added topic. */
    void update(String group) {
        seniorities.update(group);
        tracker.update(group);
        monitor.update(group);
        listeners.forEach(listener -> listener.accept(group));
    }

    /** @param listener gets the name of each consumer group whose members may have changed; must not block */
    void afterUpdate(Consumer<String> listener) {
        listeners.add(listener);
    }

    /** Takes another broker group's report of the members in its rollouts. */
    void reported(String brokerGroup, Map<String, List<ConsumerMember>> byConsumerGroup) {
        remote.replace(brokerGroup, byConsumerGroup).forEach(this::update);
    }

    void tick() {
        seniorities.tick();
        tracker.tick();
        monitor.tick();
    }

    /** The directory tells its listeners while the registry of clients is locked. */
    private void updateSoon(Executor timer, String group) {
        try {
            timer.execute(() -> update(group));
        } catch (RejectedExecutionException e) {
            LOG.debug("stopping, the next leader tracks consumer group {}", group);
        }
    }
}
