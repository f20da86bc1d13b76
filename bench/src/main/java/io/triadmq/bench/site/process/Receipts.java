package io.triadmq.bench.site.process;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/** Records which messages of each round of checks were delivered. Thread-safe. */
final class Receipts {
    /** The round of the messages that no check waits for. */
    static final int UNCHECKED = -1;

    private static final int BODY_BYTES = 1_024;

    private final Map<Integer, Set<String>> delivered = new ConcurrentHashMap<>();

    /** @param number tells the round's messages in one topic apart */
    static byte[] body(int round, int number) {
        return ByteBuffer.allocate(BODY_BYTES).putInt(round).putInt(number).array();
    }

    void add(String topic, byte[] body) {
        ByteBuffer fields = ByteBuffer.wrap(body);
        of(fields.getInt()).add(topic + "#" + fields.getInt());
    }

    /** The messages of a round that have not arrived yet. */
    List<String> missing(int round, List<String> topics, int messagesPerTopic) {
        Set<String> arrived = of(round);
        return topics.stream()
                .flatMap(topic -> IntStream.range(0, messagesPerTopic).mapToObj(number -> topic + "#" + number))
                .filter(message -> !arrived.contains(message))
                .toList();
    }

    int count(int round) {
        return of(round).size();
    }

    private Set<String> of(int round) {
        return delivered.computeIfAbsent(round, unused -> ConcurrentHashMap.newKeySet());
    }
}
