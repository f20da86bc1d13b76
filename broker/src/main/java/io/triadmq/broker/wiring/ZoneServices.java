package io.triadmq.broker.wiring;

import io.triadmq.broker.metrics.ZoneReadings;
import io.triadmq.broker.service.messaging.history.ReadNotes;
import io.triadmq.broker.service.messaging.pull.PullWaiters;
import io.triadmq.broker.service.messaging.zone.ReportedReads;
import io.triadmq.broker.service.messaging.zone.ZoneFollower;
import io.triadmq.broker.service.messaging.zone.ZoneFollowers;
import io.triadmq.broker.service.messaging.zone.ZoneReads;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.protocol.env.Environment;
import java.util.function.LongSupplier;

/** Builds the parts that let consumers read from a follower in their zone. */
final class ZoneServices {
    final ZoneFollower follower;
    final ZoneFollowers followers;
    final ReportedReads reported;
    final ZoneReads reads;

    ZoneServices(NodeBase node, ServiceLayer.Shared shared, ReadNotes notes, PullWaiters waiters) {
        ReplicaState state = node.state();
        LongSupplier clock = Environment.current()::nanoTime;
        LongSupplier appliedIndex = () -> node.replica().log().status().appliedIndex();
        follower = new ZoneFollower(
                node.identity().nodeId(),
                node.identity().zone(),
                node.roster()::number,
                state.groups(),
                node.leadership(),
                appliedIndex,
                waiters::giveUpAll,
                clock);
        followers = new ZoneFollowers(node.replica().log()::setFollowersWithReaders, clock);
        reported = new ReportedReads(
                followers,
                state.offsets(),
                shared.consumers().groupReads(),
                notes,
                shared.traffic(),
                appliedIndex,
                clock);
        reads = new ZoneReads(
                state.groups(),
                state.offsets(),
                node.leadership(),
                follower,
                followers,
                reported,
                notes::savesNoOffsets,
                shared.traffic());
        shared.metrics().add(readings -> ZoneReadings.read(follower, readings));
    }
}
