package io.triadmq.broker.store.index;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.store.kv.StateStore;
import io.triadmq.broker.store.kv.StoreBatch;
import io.triadmq.broker.store.kv.StoreCursor;
import io.triadmq.broker.store.kv.StoreOptions;
import io.triadmq.broker.store.kv.Table;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.QueueRange;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredIndexTest {
    private static final int TOPIC = 1;
    private static final int SIZE = 100;

    @TempDir
    Path directory;

    private StateStore store;
    private StoredIndex index;
    private long position;

    @BeforeEach
    void open() {
        store = StateStore.open(directory, StoreOptions.DEFAULT);
        index = new StoredIndex(store);
    }

    @AfterEach
    void close() {
        store.close();
    }

    /** One entry with a message for each queue. */
    private void appendRound(int queues) {
        try (StoreBatch batch = store.newBatch()) {
            for (int queue = 0; queue < queues; queue++) {
                index.writer().open(TOPIC, queue);
                index.writer().append(position, SIZE, 0, 0, IndexRow.NEVER, 1, batch);
                position += SIZE;
            }
            index.writer().endEntry(1, batch);
            index.writer().endRound(batch);
            store.write(batch);
            index.writer().publish();
            index.writer().startRound();
        }
    }

    @Test
    void segmentOfManyQueues_takesTheirRowsAlong_andNoOthers() throws Exception {
        int queues = 10_000;
        for (int round = 0; round < 3; round++) {
            appendRound(queues);
        }
        long cut = position / 3 + 500L * SIZE;

        assertEquals(queues, index.dropBefore(cut));

        checkBegins(queues, cut);
        assertEquals(3L * queues - cut / SIZE, storedRows());
        store.close(() -> {});
        open();
        checkBegins(queues, cut);
    }

    private void checkBegins(int queues, long cut) {
        for (int number = 0; number < queues; number++) {
            QueueId queue = new QueueId(TOPIC, number);
            long begin = number < 500 ? 2 : 1;
            assertEquals(new QueueRange(begin, 3), index.range(queue));
            assertNull(index.get(queue, begin - 1));
            IndexRow first = Objects.requireNonNull(index.get(queue, begin));
            assertEquals((begin * queues + number) * SIZE, first.position());
            assertTrue(first.position() >= cut);
        }
    }

    /**
     * Otherwise a queue that is empty in the installed snapshot would get a start offset computed from the old state.
     */
    @Test
    void whatRetentionFoundInTheOldContent_doesNotComeIntoTheNewOne() throws Exception {
        appendRound(1);
        appendRound(1);
        AtomicInteger changed = new AtomicInteger(-1);
        Thread retention = new Thread(() -> changed.set(index.dropBefore(SIZE)));
        index.replace(() -> {
            retention.start();
            while (retention.getState() != Thread.State.BLOCKED) {
                Thread.onSpinWait();
            }
        });
        retention.join();
        assertEquals(0, changed.get());
    }

    @Test
    void rowsThatWereReadAhead_leaveTheHeapWithTheirMessages() throws Exception {
        for (int round = 0; round < 10; round++) {
            appendRound(2);
        }
        readFromStore(0);
        readFromStore(1);
        index.dropBefore(new QueueId(TOPIC, 0), 5);
        assertEquals(20, index.readAhead.chunks(), "both queues still have some of these rows");

        index.dropBefore(new QueueId(TOPIC, 0), 10);
        assertEquals(10, index.readAhead.chunks());

        index.replace(() -> {});
        assertEquals(0, index.readAhead.chunks());

        readFromStore(1);
        try (StoreBatch batch = store.newBatch()) {
            index.writer().removeTopic(TOPIC, batch);
        }
        assertEquals(0, index.readAhead.chunks());
    }

    private void readFromStore(int queue) {
        assertEquals(10, index.scan(new QueueId(TOPIC, queue), 0, 10).size());
    }

    private int storedRows() {
        int count = 0;
        try (StoreCursor rows = store.cursor(Table.INDEX)) {
            for (boolean more = rows.first(); more; more = rows.next()) {
                count++;
            }
        }
        return count;
    }

    @Test
    void messagesThatComeDuringTheDeletion_stay() throws Exception {
        int queues = 500;
        int rounds = 300;
        appendRound(queues);
        AtomicLong written = new AtomicLong(position);
        CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
            for (int round = 1; round < rounds; round++) {
                appendRound(queues);
                written.set(position);
            }
        });
        long cut = 0;
        while (!writer.isDone()) {
            cut = written.get();
            index.dropBefore(cut);
        }
        writer.get(30, TimeUnit.SECONDS);
        for (int number = 0; number < queues; number++) {
            long begin = cut / SIZE / queues;
            assertEquals(new QueueRange(begin, rounds), index.range(new QueueId(TOPIC, number)));
        }
    }
}
