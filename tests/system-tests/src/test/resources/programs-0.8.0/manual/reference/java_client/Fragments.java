package manual.reference.java_client;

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

/** The fragments of docs/reference/java-client.md. */
abstract class Fragments extends manual.SnippetContext {
    void line21() throws Exception {
        Tls tls = Tls.trusting(Path.of("ca.crt")).withCertificate(Path.of("billing.pem"), Path.of("billing.pem"));
        Producer.builder("shop").tls(tls).credentials(new Credentials("billing", "password")).build();
    }

    void line72() throws Exception {
        try (Admin admin = new Admin(Duration.ofSeconds(5))) {
            admin.putTopic(TopicSpec.of("Orders", 8)); // queues in each broker group
            admin.progress("billing", "Orders").forEach(each -> System.out.println(each.queue() + " lag " + each.lag()));
            long anHourAgo = System.currentTimeMillis() - Duration.ofHours(1).toMillis();
            admin.consumerGroups().reset("billing", "Orders", anHourAgo); // its members may be running
        }
    }
}
