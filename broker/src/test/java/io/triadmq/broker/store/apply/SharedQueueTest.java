package io.triadmq.broker.store.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.triadmq.broker.store.model.Lease;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class SharedQueueTest {
    /** Apply decides by these answers, so a node of any release must give the same ones. */
    @Test
    void indexesOfOrderedLeases_agreeWithAScanOfAllLeases() {
        SharedQueue queue = new SharedQueue();
        Random random = new Random(1);
        for (int step = 0; step < 5_000; step++) {
            Lease lease =
                    new Lease(random.nextInt(20), 1 + random.nextInt(2), 0, 1).withOrderKey(random.nextInt(4) - 1);
            switch (random.nextInt(3)) {
                case 0 -> queue.put(lease);
                case 1 -> queue.put(lease.asAcknowledged());
                default -> queue.remove(lease.offset());
            }

            List<Lease> later =
                    queue.all().stream().filter(other -> other.follows(lease)).toList();
            assertEquals(later, queue.following(lease));
            assertEquals(later.stream().filter(Lease::acknowledged).toList(), queue.acknowledgedFollowing(lease));
            assertEquals(
                    queue.all().stream()
                            .anyMatch(other -> lease.follows(other) && other.orderKey() == lease.orderKey()),
                    queue.hasPredecessor(lease));
        }
    }

    /** If the lease were absent for a moment, retention could delete the message. */
    @Test
    void messageThatIsTakenAgain_isHeldAllTheTime() throws Exception {
        SharedQueue queue = new SharedQueue();
        queue.put(new Lease(7, 0, 0, 1));
        CompletableFuture<Void> apply = CompletableFuture.runAsync(() -> {
            for (int time = 1; time <= 1_000_000; time++) {
                queue.put(new Lease(7, time, time / 2, 1));
            }
        });
        while (!apply.isDone()) {
            assertFalse(queue.all().isEmpty());
            assertEquals(1, queue.count());
        }
        apply.get(30, TimeUnit.SECONDS);
        assertEquals(List.of(new Lease(7, 1_000_000, 500_000, 1)), queue.due(Long.MAX_VALUE, 10));
    }
}
