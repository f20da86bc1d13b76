package io.triadmq.broker.wiring;

import io.triadmq.broker.metrics.DeadLetterReadings;
import io.triadmq.broker.remoting.deadletter.DeadLetterHandlers;
import io.triadmq.broker.remoting.deadletter.MemberFrames;
import io.triadmq.broker.service.messaging.backlog.UnfinishedWork;
import io.triadmq.broker.service.messaging.deadletter.DeadLetterConditions;
import io.triadmq.broker.service.messaging.deadletter.DeadLetterTracker;
import io.triadmq.broker.service.messaging.deadletter.DeadLetterWriter;
import io.triadmq.broker.service.messaging.deadletter.MemberCalls;
import io.triadmq.broker.service.messaging.deadletter.PopSkips;
import io.triadmq.broker.service.messaging.deadletter.PullSkips;
import io.triadmq.broker.service.messaging.deadletter.SkipService;
import io.triadmq.broker.service.messaging.deadletter.SkippedBatches;
import io.triadmq.broker.service.messaging.deadletter.StallDetector;
import io.triadmq.broker.service.messaging.group.GroupMembership;
import io.triadmq.broker.service.messaging.lane.LaneScans;
import io.triadmq.broker.service.messaging.offset.StalledListeners;
import io.triadmq.broker.service.messaging.pop.PopProcessor;
import io.triadmq.broker.store.state.ReplicaState;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Assembles the services that find a message which blocks a consumer group, skip it into the dead-letter queue, and
 * track dead letters.
 */
final class DeadLetterAssembly {
    final StallDetector stallDetector;
    final DeadLetterHandlers handlers;
    final MemberCalls members;
    final DeadLetterTracker tracker;

    DeadLetterAssembly(
            NodeBase node, ServiceLayer.Shared shared, StalledListeners stalls, PopProcessor pops, LaneScans lanes) {
        ReplicaState state = node.state();
        Executor pool = node.threads().pools().sendBacks();
        LongSupplier logTime = node.replica().logClock()::millis;
        GroupMembership membership = shared.consumers().membership();
        members = new MemberFrames(shared.consumers().clients(), node.identity().group());
        SkippedBatches batches = new SkippedBatches(state.shared());
        DeadLetterWriter letters = new DeadLetterWriter(
                shared.topicMaker(), shared.oldRecords(), shared.proposer(), shared.failures(), pool);
        SkipService skips = new SkipService(
                state.topics(),
                state.index(),
                new PopSkips(
                        state.index(),
                        state.shared(),
                        membership,
                        members,
                        letters,
                        batches,
                        pops::finished,
                        logTime,
                        pool),
                new PullSkips(
                        state.index(),
                        lanes,
                        state.offsets(),
                        state.locks(),
                        membership,
                        members,
                        stalls,
                        letters,
                        logTime,
                        node.threads().timer(),
                        pool),
                stalls);
        stallDetector = new StallDetector(
                state.topics(),
                state.index(),
                state.offsets(),
                state.locks(),
                state.shared(),
                state.leadership(),
                members,
                batches,
                stalls,
                logTime);
        tracker = new DeadLetterTracker(state.topics(), state.index(), state.deadLetters(), shared.proposer());
        shared.conditions()
                .watch(new DeadLetterConditions(
                        tracker,
                        state.index(),
                        state.offsets(),
                        state.leadership(),
                        node.live()::keep,
                        () -> UnfinishedWork.isKept(
                                state.featureLevel(), node.live().retention().protectUnread()),
                        logTime,
                        pool)::current);
        shared.metrics().add(new DeadLetterReadings(tracker, state.leadership())::read);
        handlers = new DeadLetterHandlers(skips, stalls, tracker, state.featureLevel());
    }
}
