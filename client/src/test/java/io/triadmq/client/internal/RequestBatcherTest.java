package io.triadmq.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RequestBatcherTest {
    /** If a lock overtook an earlier unlock, the broker would release a lock on which the consumer relies. */
    @Test
    void batches_keepTheOrderOfOperations_andTheSizeLimit() throws Exception {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        List<List<Integer>> sent = new ArrayList<>();
        RequestBatcher<Integer, Integer> batcher =
                new RequestBatcher<>(timer, 2, (one, next) -> one * next > 0, (group, batch) -> {
                    sent.add(batch);
                    return batch.stream()
                            .map(CompletableFuture::completedFuture)
                            .toList();
                });
        try {
            // The timer cannot flush while it runs this task.
            List<CompletableFuture<Integer>> results = timer.submit(() -> Stream.of(1, -1, -2, 2, 3, 4)
                            .map(operation -> batcher.add("broker-a", operation, 0))
                            .toList())
                    .get();

            assertEquals(
                    List.of(1, -1, -2, 2, 3, 4),
                    results.stream().map(CompletableFuture::join).toList());
            assertEquals(List.of(List.of(1), List.of(-1, -2), List.of(2, 3), List.of(4)), sent);
        } finally {
            timer.shutdownNow();
        }
    }
}
