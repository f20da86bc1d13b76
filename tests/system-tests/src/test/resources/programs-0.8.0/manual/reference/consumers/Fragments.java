package manual.reference.consumers;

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

/** The fragments of docs/reference/consumers.md. */
abstract class Fragments extends manual.SnippetContext {
    void line46() throws Exception {
        ConcurrentListener booking = messages -> ConcurrentListener.Result.each(messages, message -> {
            if (!isOrder(message)) {
                return ConcurrentListener.Result.DEAD_LETTER;
            }
            return book(message)
                    ? ConcurrentListener.Result.SUCCESS
                    : ConcurrentListener.Result.retryLater(Duration.ofMinutes(5));
        });
    }

    void line75() throws Exception {
        consumer.suspend(); // the listener gets no more messages; the member keeps its queues
        consumer.resume();
        consumer.subscribe("Refunds", "*"); // also replaces the filter of a subscribed topic
        consumer.unsubscribe("Refunds"); // a later subscribe continues at the saved offset
    }

    void line122() throws Exception {
        AllocationStrategy spread = AllocationStrategies.acrossTopics(
                List.of("Orders", "Refunds", "Invoices", "Parcels", "Returns", "Stock", "Prices", "Reviews"));
    }

    void line208() throws Exception {
        JdbcDedupStore done = new JdbcDedupStore(dataSource, "processed", "billing");
        done.createTable(); // if it does not exist
        PushConsumer.builder("billing")
                .subscribe("Orders", "*")
                .start(OnceListener.byMessageId(done, (message, connection) -> book(message, connection)));
    }
}
