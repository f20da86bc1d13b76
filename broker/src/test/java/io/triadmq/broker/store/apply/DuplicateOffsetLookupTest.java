package io.triadmq.broker.store.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.store.entry.SendResult;
import io.triadmq.broker.store.entry.SendResult.Status;
import io.triadmq.broker.store.index.IndexWriter;
import io.triadmq.broker.store.index.StoredIndex;
import io.triadmq.broker.store.kv.StateStore;
import io.triadmq.broker.store.kv.StoreOptions;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.protocol.command.TriadCode.SendField;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DuplicateOffsetLookupTest {
    private static final QueueId QUEUE = new QueueId(1, 0);

    @Test
    void answers_coverAllThatAProducerMayHaveInFlight() {
        assertEquals(SendField.MAX_PLACES, DuplicateOffsetLookup.MAX_PLACES);
    }

    @Test
    void duplicateForWhichTheRoundHasNoTime_isLookedUpLater(@TempDir Path directory) throws Exception {
        try (StateStore store = StateStore.open(directory, StoreOptions.DEFAULT)) {
            AtomicLong clock = new AtomicLong();
            DuplicateOffsetLookup duplicateOffsets = new DuplicateOffsetLookup(
                    twoOfOneProducer(store), null, null, () -> clock.addAndGet(TimeUnit.SECONDS.toNanos(1)));
            duplicateOffsets.answering(true);
            SendResult duplicate = new SendResult(Status.DUPLICATE, -1, new long[0], 1, 0);
            SendResult[] results = {duplicate, duplicate};

            duplicateOffsets.answer(results, 0, QUEUE, DuplicateOffsetLookup.Kind.ORDINARY, 1, 1, 1);
            duplicateOffsets.answer(results, 1, QUEUE, DuplicateOffsetLookup.Kind.ORDINARY, 1, 0, 1);
            duplicateOffsets.find();
            assertEquals(0, results[0].firstQueueOffset(), "each round answers one at least");
            assertEquals(Status.DUPLICATE, results[1].status());
            assertEquals(1, results[1].lookup().get().firstQueueOffset());
        }
    }

    private static StoredIndex twoOfOneProducer(StateStore store) {
        StoredIndex index = new StoredIndex(store);
        IndexWriter writer = index.writer();
        store.update(batch -> {
            writer.open(QUEUE.topicId(), QUEUE.number());
            writer.append(1_000, 100, 0, 0, IndexRow.NEVER, 1, batch);
            writer.append(1_100, 100, 0, 1, IndexRow.NEVER, 1, batch);
            writer.endEntry(1, batch);
        });
        writer.publish();
        return index;
    }
}
