package manual.reference.jdbc_producer;

import java.nio.file.*;
import java.time.*;
import java.util.*;
import java.util.concurrent.*;
import io.triadmq.client.*;
import io.triadmq.client.admin.*;
import io.triadmq.client.consume.*;
import io.triadmq.client.consume.dedup.*;
import io.triadmq.client.jdbc.*;
import io.triadmq.client.micrometer.*;
import io.triadmq.client.opentelemetry.*;
import io.triadmq.client.produce.*;
import io.triadmq.client.trace.*;
import io.triadmq.testkit.*;

/** The fragments of docs/reference/jdbc-producer.md. */
abstract class Fragments extends manual.SnippetContext {
    void line107() throws Exception {
        JdbcProducer shop = JdbcProducer.builder("shop", dataSource).build();
        try (var connection = dataSource.getConnection()) {
            connection.setAutoCommit(false);
            try (JdbcTransaction tx = shop.join(connection)) {
                tx.send(first); // among your statements on the connection
                tx.commit();    // instead of connection.commit()
            }
        }
    }
}
