package io.triadmq.testkit.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("long")
final class ProducerLifeCycleInOutboxModeIT extends ProducerLifeCycleIT {
    @Override
    boolean outbox() {
        return true;
    }
}
