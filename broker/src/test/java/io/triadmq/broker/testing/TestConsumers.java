package io.triadmq.broker.testing;

import io.triadmq.broker.compat.consumers.RemoteSubscriptions;
import io.triadmq.broker.service.messaging.start.SubscriptionStarts;
import io.triadmq.broker.store.state.ReplicaState;
import java.util.OptionalLong;

/** Builds the parts of the consumer services that many tests need. */
public final class TestConsumers {
    private TestConsumers() {}

    public static SubscriptionStarts starts(ReplicaState state) {
        return new SubscriptionStarts(
                state.topics(),
                state.groups(),
                state.index(),
                state.offsets(),
                state.catalog(),
                () -> true,
                new RemoteSubscriptions(state.topics(), state.index(), state.legacyCatalog(), state.terms()),
                (group, topic) -> OptionalLong.empty(),
                (group, topic) -> OptionalLong.empty());
    }
}
