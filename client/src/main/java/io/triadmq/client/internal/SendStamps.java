package io.triadmq.client.internal;

import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.TriadCode.SendField;
import io.triadmq.protocol.env.Environment;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Makes a send outside a producer safe to retry. Each send is the first message of a new producer epoch, so the broker deduplicates
 * its attempts. Thread-safe.
 */
public final class SendStamps {
    /** The producer ids that no send in flight uses. They are reused, because a broker keeps a row for each. */
    private final Queue<Long> idleProducerIds = new ConcurrentLinkedQueue<>();

    private final AtomicInteger epochs = new AtomicInteger();

    /** Identifies all attempts of one send. */
    public record Stamp(long producerId, int epoch) {
        public Command addTo(Command send) {
            return send.with(SendField.PRODUCER_ID, producerId)
                    .with(SendField.PRODUCER_EPOCH, epoch)
                    .with(SendField.SEQUENCE, 0);
        }
    }

    public Stamp acquire() {
        long producerId = Objects.requireNonNullElseGet(
                idleProducerIds.poll(),
                () -> Environment.current().secureRandom().nextLong() | 1);
        return new Stamp(producerId, epochs.incrementAndGet());
    }

    /** Call this after the send's last attempt. */
    public void release(Stamp stamp) {
        idleProducerIds.add(stamp.producerId());
    }
}
