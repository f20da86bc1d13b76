package io.triadmq.chaos.workload.base;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Each poll of the backlog moves a fake clock. The timeout is 2 s. */
final class DrainTest {
    private long now;
    private int polls;

    @Test
    void slowConsumer_getsAsLongAsItsBacklogShrinks() throws InterruptedException {
        drain(Duration.ofSeconds(1), 3, 3, 2, 2, 1, 1, 0);

        assertEquals(7, polls);
    }

    @Test
    void backlogThatDoesNotShrink_endsTheWaitAfterTheTimeout() throws InterruptedException {
        drain(Duration.ofSeconds(1), 1, 2, 1, 2, 0);

        assertEquals(3, polls);
    }

    @Test
    void stallOfTheTool_doesNotUseUpTheTimeout() throws InterruptedException {
        drain(Duration.ofMinutes(5), 1, 1, 0);

        assertEquals(3, polls);
    }

    private void drain(Duration eachPoll, long... backlogs) throws InterruptedException {
        Drain.Backlog<RuntimeException> backlog = () -> {
            now += eachPoll.toNanos();
            return backlogs[polls++];
        };
        Drain.await(Duration.ofSeconds(2), backlog, () -> true, () -> now);
    }
}
