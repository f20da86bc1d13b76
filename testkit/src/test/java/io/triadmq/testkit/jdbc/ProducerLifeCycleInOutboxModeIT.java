package io.triadmq.testkit.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("release")
final class ProducerLifeCycleInOutboxModeIT extends ProducerLifeCycleIT {
    @Override
    boolean outbox() {
        return true;
    }
}
