package io.triadmq.bench.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.triadmq.bench.report.Result;
import io.triadmq.bench.report.Rounds;
import java.util.List;
import org.junit.jupiter.api.Test;

class TurnsTest {
    private final StringBuilder order = new StringBuilder();

    private Trial named(String name) {
        return () -> {
            order.append(name);
            return new Result(name, "", "stock", "async-1k", "", false);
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
    void whatCannotTakeTurns_orCouldDecideNothing_isRefusedBeforeAnythingStarts() {
        assertThrows(IllegalArgumentException.class, () -> Turns.check(List.of(Row.ASYNC_1K, Row.FAILOVER), 9));
        assertThrows(IllegalArgumentException.class, () -> Turns.check(List.of(Row.ASYNC_1K), Rounds.LEAST - 1));
    }
}
