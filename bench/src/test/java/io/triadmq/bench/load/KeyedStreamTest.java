package io.triadmq.bench.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.ops.load.Fields;
import io.triadmq.ops.load.Meter;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class KeyedStreamTest {
    private static final Fields COMMAND =
            Fields.of("start").with("topic", "t").with("bytes", 128).with("inFlight", 8);

    private final Meter meter = new Meter();

    @Test
    void messagesInOrder_count() throws Exception {
        KeyedStream stream = new KeyedStream(delivering(body -> body), meter, COMMAND);
        stream.start();
        stream.stop();

        assertTrue(meter.messages() >= 2_000);
        assertEquals(0, meter.errors());
    }

    @Test
    void messageThatOvertakesAnother_failsTheLoad() throws Exception {
        int numberAt = Long.BYTES + Integer.BYTES;
        KeyedStream stream = new KeyedStream(
                delivering(body -> {
                    ByteBuffer fields = ByteBuffer.wrap(body);
                    return fields.putInt(numberAt, fields.getInt(numberAt) + 1).array();
                }),
                meter,
                COMMAND);
        stream.start();

        Exception failure = assertThrows(IllegalStateException.class, stream::stop);
        assertTrue(failure.getMessage().startsWith("out of order: message 2 of key-"), failure.toString());
    }

    @Test
    void virtualSenders_runOnVirtualThreadsAndCount() throws Exception {
        Set<Boolean> virtual = ConcurrentHashMap.newKeySet();
        MessagingClient client = delivering(body -> {
            virtual.add(Thread.currentThread().isVirtual());
            LockSupport.parkNanos(1_000); // as a send waits for its response
            return body;
        });
        KeyedStream stream = new KeyedStream(
                client,
                meter,
                Fields.of("start")
                        .with("topic", "t")
                        .with("bytes", 128)
                        .with("threads", 1_000)
                        .with("virtual", true));
        stream.start();
        stream.stop();

        assertEquals(Set.of(true), virtual);
        assertTrue(meter.messages() >= 2_000);
        assertEquals(0, meter.errors());
    }

    /** A client that delivers each message on its sender's thread. */
    private static MessagingClient delivering(UnaryOperator<byte[]> change) {
        return new ScriptedClient("") {
            private volatile Consumer<byte[]> consumer;

            @Override
            public AutoCloseable subscribeInOrder(String topic, String group, Consumer<byte[]> sink) {
                consumer = sink;
                return () -> {};
            }

            @Override
            public void sendInOrder(String topic, String key, byte[] body, Consumer<Throwable> done) {
                consumer.accept(change.apply(body));
                done.accept(null);
            }

            @Override
            public void sendInOrder(String topic, String key, byte[] body) {
                consumer.accept(change.apply(body));
            }
        };
    }
}
