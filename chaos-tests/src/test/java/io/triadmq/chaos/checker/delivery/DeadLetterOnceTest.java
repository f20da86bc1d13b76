package io.triadmq.chaos.checker.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.history.OpType;
import io.triadmq.chaos.history.Operation;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class DeadLetterOnceTest {
    private static Result judged(long... storeTimes) {
        var checker = new DeadLetterOnce();
        for (long stored : storeTimes) {
            checker.see(new Operation(0, 0, 1, OpType.OK, "dequeue", 7L, null, Map.of(DeadLetterOnce.STORED, stored)));
        }
        return checker.result();
    }

    @Test
    void repeatThatTheBrokerRemembers_isCaught() {
        assertEquals(Result.Status.BROKEN, judged(1_000, 30_999).status());
        assertEquals(Result.Status.BROKEN, judged(1_000, 31_000, 32_000).status());
    }

    @Test
    void laterRepeat_isCounted() {
        Result result = judged(1_000, 31_000);

        assertEquals(Result.Status.HELD, result.status());
        assertEquals(Map.of("again after 30 s or more", 1L), result.counts());
    }
}
