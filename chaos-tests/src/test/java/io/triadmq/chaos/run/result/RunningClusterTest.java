package io.triadmq.chaos.run.result;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.chaos.checker.Result;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RunningClusterTest {
    @ParameterizedTest
    @CsvSource({
        "recovery-unseen,recovers-by-itself,HELD,NOT_JUDGED",
        "slow-elections,progress-in-minority-faults,BROKEN,NOT_JUDGED",
        "slow-elections,acked-is-read,BROKEN,BROKEN"
    })
    void noteInTheHistory_limitsOnlyItsPromises(
            String note, String promise, Result.Status found, Result.Status shown, @TempDir Path directory)
            throws Exception {
        try (Histories histories = new Histories(directory)) {
            histories.open(Judgement.CLUSTER).nemesis(note, "why");
        }
        Result result = new Result(promise, "", found, 1, Map.of(), List.of(), "", Set.of(), List.of());
        assertEquals(
                shown,
                RunningCluster.limit("log", List.of(result), RunLog.of(directory))
                        .get(0)
                        .status());
    }
}
