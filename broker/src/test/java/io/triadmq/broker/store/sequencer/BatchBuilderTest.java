package io.triadmq.broker.store.sequencer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.store.entry.CommandCodec;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.entry.ProducerCommand;
import io.triadmq.broker.store.entry.SendRequest;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.protocol.message.MessageRecordBuilder;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jctools.queues.MpscChunkedArrayQueue;
import org.junit.jupiter.api.Test;

final class BatchBuilderTest {
    private static final long TERM = 3;
    private static final SequencerLimits LIMITS = new SequencerLimits(5_000, 2, 3_000, 0, 4, 20_000, 35_000, 64);

    /** Otherwise a POP lease could start before its request, and expire a few milliseconds early. */
    @Test
    void entry_isStamped_whenItsRequestsAreKnown() {
        MpscChunkedArrayQueue<Pending> waiting = new MpscChunkedArrayQueue<>(8, 64);
        BatchBuilder batchBuilder =
                new BatchBuilder(waiting, new Window(LIMITS), 5_000, () -> FeatureLevel.KNOWN, refused -> {});
        GroupCommand command = new MetadataCommand.DeleteTopic("t");
        waiting.offer(new Pending.Command(TERM, command, new CommandCodec().encode(command), outcome -> {}));
        AtomicBoolean stamped = new AtomicBoolean();
        assertNotNull(batchBuilder.next(TERM, () -> {
            assertTrue(batchBuilder.isEmpty(), "what is taken now may have come after this time");
            stamped.set(true);
            return 1;
        }));
        assertTrue(stamped.get());
    }

    /** The send may be a retry of the rolled-back transaction with the same message. */
    @Test
    void sendAfterARollback_waitsForTheNextEntry() {
        assertEquals(1, sendsThatJoin(new ProducerCommand.ResolveHalf(1, true, "p")));
        assertEquals(0, sendsThatJoin(new ProducerCommand.ResolveHalf(1, false, "p")));
    }

    private static int sendsThatJoin(GroupCommand command) {
        MpscChunkedArrayQueue<Pending> waiting = new MpscChunkedArrayQueue<>(8, 64);
        BatchBuilder batchBuilder =
                new BatchBuilder(waiting, new Window(LIMITS), 5_000, () -> FeatureLevel.KNOWN, refused -> {});
        waiting.offer(new Pending.Command(TERM, command, new CommandCodec().encode(command), outcome -> {}));
        SendRequest.Message message = new SendRequest.Message(new MessageRecordBuilder().build(), 0);
        SendRequest send = new SendRequest(new QueueId(1, 0), List.of(message), null);
        waiting.offer(new Pending.Send(TERM, send, outcome -> {}));
        return Objects.requireNonNull(batchBuilder.next(TERM, () -> 1)).sends().size();
    }
}
