package io.triadmq.bench.features;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.bench.cluster.Cluster;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.transport.RpcClient;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class FeatureRunnerTest {
    private final RpcClient rpc = RpcClients.create();
    private final AtomicLong entries = new AtomicLong();
    private final List<Integer> floorSizes = new CopyOnWriteArrayList<>();

    /** No task calls a server. */
    private final Cluster cluster = (Cluster) Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Cluster.class},
            (_, method, _) -> method.getName().equals("batchCounters") ? Map.of("Entry", entries.get()) : "");

    private final Baseline floor = new Baseline.Floor("floor", trial -> {
        floorSizes.add(trial.items());
        writeTwoEntriesPerItem(trial);
    });

    @AfterEach
    void close() {
        rpc.close();
    }

    private void writeTwoEntriesPerItem(Trial trial) throws Exception {
        long before = entries.addAndGet(7); // the preparation's
        trial.time(() -> entries.addAndGet(2L * trial.items()));
        trial.expect("entries", 2L * trial.items(), entries.get() - before);
    }

    private FeatureResult measure(Duration limit, Task task) throws InterruptedException {
        return new FeatureRunner(cluster, null, rpc, limit).measure(new Feature("a/b", 3, task, floor));
    }

    @Test
    void rows_countOnlyTheTimedWork_andShareTheirFloor() throws InterruptedException {
        FeatureRunner runner = new FeatureRunner(cluster, null, rpc, Duration.ofMinutes(1));
        Feature row = new Feature("a/b", 3, this::writeTwoEntriesPerItem, floor);
        runner.measure(row);
        FeatureResult result = runner.measure(row);

        assertTrue(result.passed());
        assertEquals(600, assertInstanceOf(Outcome.Timed.class, result.large()).entries());
        assertEquals(List.of(3, 300), floorSizes);
    }

    @Test
    void rowWithAWrongCount_orWithoutACheck_hasNoTime() throws InterruptedException {
        FeatureResult wrong = measure(Duration.ofMinutes(1), trial -> {
            trial.time(() -> {});
            trial.expect("messages", trial.items(), 3);
        });
        assertFalse(wrong.passed());
        assertTrue(wrong.line().contains("expected 300 messages, found 3"), wrong.line());

        assertFalse(
                measure(Duration.ofMinutes(1), trial -> trial.time(() -> {})).passed());
    }

    @Test
    void rowThatNeverEnds_isTooSlow() throws InterruptedException {
        Duration limit = Duration.ofMillis(50);
        assertEquals(
                new Outcome.TooSlow(limit),
                measure(limit, _ -> new CountDownLatch(1).await()).large());
    }

    @Test
    void line_dividesByTheBaselineOfTheSameSize() {
        FeatureResult result = new FeatureResult(
                new Feature("a/b", 10, _ -> {}, floor),
                new Outcome.Timed(6_000_000, 0, 0),
                new Outcome.Timed(2_000_000_000, 500, 20),
                new Outcome.Timed(2_000_000, 0, 0),
                new Outcome.TooSlow(Duration.ofSeconds(30)));
        assertEquals(
                "| `a/b` | 10; 1,000 | 6; 2,000 | 0.50 | 0.0200 | floor | 2; too slow (over 30 s) | 3.00; - |",
                result.line());
    }
}
