package io.triadmq.testkit.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("long")
final class JdbcInOutboxModeOnH2IT extends JdbcContract {
    @Override
    boolean outbox() {
        return true;
    }

    @Override
    String createDatabase(String name) {
        return "jdbc:h2:mem:in_outbox_mode_" + name + ";LOCK_TIMEOUT=60000";
    }
}
