package io.triadmq.testkit.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("long")
final class GroupReplicationInOutboxModeIT extends GroupReplicationIT {
    @Override
    boolean outbox() {
        return true;
    }
}
