package io.triadmq.client.consume.internal.fetch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.ReceivedMessage;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class FlowLimitsTest {
    private static final int BUDGET = 4 << 20;

    private record Buffer(long bufferedBytes) implements FetchSink {
        @Override
        public void accept(List<ReceivedMessage> messages, long nextOffset) {}

        @Override
        public boolean hasRoom() {
            return true;
        }

        @Override
        public long discardUnfinished() {
            return 0;
        }

        @Override
        public void moved(long newOffset) {}

        @Override
        public void reset(long newOffset) {}
    }

    @Test
    void queuesWhoseResponsesArriveAtOnce_doNotReserveTheSameBytes() {
        ReadAheadBudget budget = new ReadAheadBudget();
        List<FlowLimits> queues = Stream.generate(
                        () -> new FlowLimits(1_000, 16 << 20, budget.newShare(BUDGET), () -> false))
                .limit(32)
                .toList();
        queues.forEach(FlowLimits::joinBudget);
        queues.forEach(queue -> queue.update(new Buffer(1_000), 0));

        long reserved = queues.stream()
                .mapToLong(queue -> queue.reserveBacklogPull(1 << 20))
                .sum();

        assertTrue(reserved > BUDGET / 2 && reserved <= BUDGET, reserved + " bytes");
    }

    @Test
    void pullsOfAllBatchListeners_addUpToTheBudget() {
        ReadAheadBudget budget = new ReadAheadBudget();
        List<FlowLimits> queues = Stream.generate(
                        () -> new FlowLimits(1_000, 16 << 20, budget.newBatchShare(BUDGET), () -> false))
                .limit(32)
                .toList();
        queues.forEach(FlowLimits::joinBudget);

        assertEquals(
                BUDGET,
                queues.stream().mapToInt(queue -> queue.longPollBytes(1 << 20)).sum());
    }
}
