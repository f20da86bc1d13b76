package io.triadmq.bench.load;

import io.triadmq.ops.load.Bodies;
import io.triadmq.ops.load.Meter;
import io.triadmq.ops.load.Threads;
import io.triadmq.ops.load.Workload;
import java.util.ArrayList;
import java.util.List;

/** Connections that each search for a key that many messages have, and again as soon as they have the answer. */
final class SearchFlood implements Workload {
    /** More than an answer has. */
    private static final int MESSAGES = 200;

    private static final String KEY = "flood";

    private final MessagingClient client;
    private final Meter meter;
    private final String topic;
    private final byte[] body;
    private final int connections;
    private final Threads threads;
    private final List<MessagingClient.Search> searches = new ArrayList<>();

    SearchFlood(MessagingClient client, Meter meter, String topic, int bodyBytes, int connections) {
        this.client = client;
        this.meter = meter;
        this.topic = topic;
        this.body = Bodies.random(bodyBytes);
        this.connections = connections;
        this.threads = new Threads(meter);
    }

    @Override
    public void start() throws Exception {
        for (int i = 0; i < MESSAGES; i++) {
            client.sendWithKey(topic, KEY, body);
        }
        for (int i = 0; i < connections; i++) {
            MessagingClient.Search search = client.search(topic, KEY);
            searches.add(search);
            threads.start("search-" + i, 1, () -> {
                long start = System.nanoTime();
                search.run();
                meter.done(System.nanoTime() - start, 1);
            });
        }
    }

    @Override
    public void stop() throws Exception {
        threads.stop();
        for (MessagingClient.Search search : searches) {
            search.close();
        }
    }
}
