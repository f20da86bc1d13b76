package io.triadmq.chaos.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("long")
final class SuccessionInOutboxModeIT extends SuccessionIT {
    @Override
    boolean outbox() {
        return true;
    }
}
