package io.triadmq.broker.wiring;

import io.triadmq.broker.service.messaging.backlog.UnfinishedWork;
import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.service.messaging.lane.LaneScans;
import io.triadmq.broker.service.messaging.lane.MissingLanes;
import io.triadmq.broker.service.messaging.rollout.RecordedReaders;
import io.triadmq.broker.service.upkeep.backlog.AssigningConsumers;
import io.triadmq.broker.service.upkeep.backlog.BacklogSurvey;
import io.triadmq.broker.service.upkeep.backlog.IdleTimes;
import io.triadmq.broker.service.upkeep.backlog.UnreadTopics;
import io.triadmq.broker.store.state.ReplicaState;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Assembles the classes that find unfinished work and watch it. {@link RetentionTasks} schedules them. */
final class BacklogAssembly {
    private static final Logger LOG = LoggerFactory.getLogger(BacklogAssembly.class);

    final UnfinishedWork work;
    final IdleTimes idle;
    final BacklogSurvey survey;
    final UnreadTopics unreadTopics;
    private final LaneScans laneScans;
    private final MissingLanes missingLanes;

    BacklogAssembly(NodeBase node, ServiceLayer services) {
        ReplicaState state = node.state();
        GroupDirectory directory = services.consumers.directory();
        RolloutServices rollouts = services.consuming.rollouts;
        LongSupplier logTime = node.replica().logClock()::millis;
        laneScans = services.consuming.readServices.lanes;
        work = new UnfinishedWork(
                state.topics(),
                state.groups(),
                state.index(),
                state.offsets(),
                state.shared(),
                state.deadLetters(),
                new RecordedReaders(
                        state.topics(),
                        rollouts.tracker,
                        rollouts.recorded,
                        rollouts.starts,
                        new AssigningConsumers(directory, node.replica().readHistories())::assignsQueues),
                laneScans,
                state.featureLevel(),
                () -> node.live().retention().protectUnread());
        idle = new IdleTimes(state.settings(), state.groups(), state.offsets(), directory, services.proposer, logTime);
        directory.addListener(idle::membersChanged);
        survey = new BacklogSurvey(
                work,
                idle,
                state.index(),
                node.replica().wholeLog(),
                node.live()::retention,
                services.clocks::expiryMillis,
                services.clocks::ageOf);
        unreadTopics = new UnreadTopics(
                state.topics(),
                state.index(),
                state.offsets(),
                node.replica().readHistories(),
                state.catalog(),
                state.settings(),
                state.featureLevel(),
                state.leadership(),
                directory,
                services.proposer,
                logTime);
        services.conditions.watch(unreadTopics::current);

        missingLanes = new MissingLanes(state.groups().lanes(), laneScans, state.leadership());
        services.conditions.watch(missingLanes::conditions);
        services.metrics.add(missingLanes::readMetrics);
    }

    /** An exception would end the periodic task. */
    void scanLanes() {
        try {
            laneScans.scan();
            missingLanes.check();
        } catch (RuntimeException e) {
            LOG.error("cannot scan for the messages of lanes; retrying", e);
        }
    }
}
