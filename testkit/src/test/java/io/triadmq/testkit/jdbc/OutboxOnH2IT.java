package io.triadmq.testkit.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("long")
final class OutboxOnH2IT extends OutboxMistakesContract {
    @Override
    String createDatabase(String name) {
        return "jdbc:h2:mem:outbox_" + name + ";LOCK_TIMEOUT=60000;TIME ZONE=Asia/Shanghai";
    }
}
