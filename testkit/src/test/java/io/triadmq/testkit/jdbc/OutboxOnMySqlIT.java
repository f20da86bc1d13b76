package io.triadmq.testkit.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.zaxxer.hikari.HikariDataSource;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.database.DatabaseServer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("release")
final class OutboxOnMySqlIT extends OutboxServerContract {
    OutboxOnMySqlIT() {
        super(DatabaseServer.Kind.MYSQL);
    }

    @Test
    void latin1Connection_keepsDeduplicationKeysApart() throws Exception {
        try (HikariDataSource latin1 = pool(url + "&characterEncoding=ISO-8859-1", 4);
                JdbcProducer consumer = builder(topic, latin1).build()) {
            List<Boolean> applied = new ArrayList<>();
            for (String key : List.of("订单一", "订单二", "订单一", "订单二")) {
                applied.add(consumer.call(tx -> tx.markOnce(topic, key)));
            }
            assertEquals(List.of(true, true, false, false), applied);
        }
    }

    /** The drivers of MariaDB and PostgreSQL allow only UTF-8. */
    @Test
    void latin1Connection_changesNoText() throws Exception {
        try (HikariDataSource latin1 = pool(url + "&characterEncoding=ISO-8859-1", 4)) {
            insert("订单一", "inserted");
            try (JdbcProducer sender = builder(topic, latin1).build()) {
                sender.run(tx -> tx.send(
                        message("sent").withShardingKey("订单一").withTag("已付").putUserProperty("city", "北京")));
                awaitBodies("inserted", "sent");
            }
        }

        messages(topic).forEach(each -> assertEquals("订单一", each.property("__SHARDINGKEY")));
        assertEquals("已付", messages(topic).get(1).tag());
        assertEquals("北京", messages(topic).get(1).property("city"));
    }
}
