package manual.develop.java_client;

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

/** The fragments of docs/develop/java-client.md. */
abstract class Fragments extends manual.SnippetContext {
    void line68() throws Exception {
        Producer shop = Producer.builder("shop")
                .nameServers("ns1:9876;ns2:9876")
                .tls(Tls.trusting(Path.of("ca.crt")))
                .credentials(new Credentials("shop", System.getenv("SHOP_SECRET")))
                .build();
    }
}
