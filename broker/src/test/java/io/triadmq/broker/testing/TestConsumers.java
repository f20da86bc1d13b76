package io.triadmq.broker.testing;

import io.triadmq.broker.service.messaging.consume.YoungQueues;
import io.triadmq.broker.service.messaging.start.RecordedStarts;
import io.triadmq.broker.service.messaging.start.SubscriptionStarts;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.broker.store.state.Lanes;
import io.triadmq.broker.store.state.ReplicaState;
import java.util.OptionalLong;

/** Builds the parts of the consumer services that many tests need. */
public final class TestConsumers {
    private TestConsumers() {}

    /** For a replica without young queues. */
    public static RecordedStarts recorded(Replica replica) {
        ReplicaState state = replica.state();
        return new RecordedStarts(
                Lanes.NONE,
                state.topics(),
                state.index(),
                state.offsets(),
                state.starts(),
                state.losses(),
                replica.readHistories(),
                state.featureLevel(),
                new YoungQueues(state.index(), () -> Long.MAX_VALUE, 0),
                starts(state));
    }

    public static SubscriptionStarts starts(ReplicaState state) {
        return new SubscriptionStarts(
                state.topics(),
                state.groups(),
                state.index(),
                state.offsets(),
                state.catalog(),
                () -> true,
                (group, topic) -> OptionalLong.empty(),
                (group, topic) -> OptionalLong.empty());
    }
}
