package io.triadmq.bench.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.triadmq.bench.report.Result;
import io.triadmq.bench.report.Rounds;
import io.triadmq.ops.load.Fields;
import java.util.List;
import org.junit.jupiter.api.Test;

class TurnsTest {
    private final StringBuilder order = new StringBuilder();

    private RowTrial named(String name) {
        return named(name, 1_000);
    }

    private RowTrial named(String name, int messages) {
        return () -> {
            order.append(name);
            Result result = new Result(name, "", "stock", "consume-1k", "", false);
            result.consumed(
                    Fields.of("report")
                            .with("messages", messages)
                            .with("consumeNanos", 1)
                            .with("errors", 0)
                            .with("firstError", ""),
                    1);
            return result;
        };
    }

    @Test
    void whoWasSecond_beginsTheNextRound_andKeepsItsOwnResults() throws Exception {
        Rounds rounds = Turns.alternate(named("A"), named("B"), 6);
        assertEquals("ABBAABBAABBA", order.toString());
        for (Rounds.Round round : rounds.all()) {
            assertEquals("A", round.ours().system());
            assertEquals("B", round.baseline().system());
        }
    }

    @Test
    void turnWithoutMessages_endsTheRun_insteadOfCountingAsALostRound() {
        assertThrows(IllegalStateException.class, () -> Turns.alternate(named("A"), named("B", 0), 6));
        assertEquals("AB", order.toString());
    }

    @Test
    void whatCannotTakeTurns_orCouldDecideNothing_isRefusedBeforeAnythingStarts() {
        assertThrows(IllegalArgumentException.class, () -> Turns.check(List.of(Row.ASYNC_1K, Row.FAILOVER), 9, true));
        assertThrows(IllegalArgumentException.class, () -> Turns.check(List.of(Row.ASYNC_1K), Rounds.LEAST - 1, true));
        assertThrows(IllegalArgumentException.class, () -> Turns.check(List.of(Row.RETRY_1K), 9, false));
        assertThrows(IllegalArgumentException.class, () -> Turns.check(List.of(Row.GRPC_SEND_1K), 9, false));
        assertThrows(IllegalArgumentException.class, () -> Turns.check(List.of(Row.GRPC_RECEIVE_1K), 9, true));
        Turns.check(List.of(Row.RETRY_1K, Row.GRPC_SEND_1K), 9, true);
    }
}
