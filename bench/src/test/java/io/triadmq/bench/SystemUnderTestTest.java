package io.triadmq.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.bench.run.Row;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class SystemUnderTestTest {
    @Test
    void syncFlush_isMeasuredWhereItMeansSomething() {
        List<SystemUnderTest> systems =
                SystemUnderTest.choose(true, List.of("dledger", "pair", "single"), List.of(false, true));
        assertEquals(
                List.of("triadmq", "dledger", "pair", "single", "triadmq-sync", "pair-sync", "single-sync"),
                systems.stream().map(SystemUnderTest::key).toList());
    }

    @Test
    void grpcRows_compareTriadMqWithTheProxyAlone_throughTheSameSdk() {
        List<SystemUnderTest> systems =
                SystemUnderTest.choose(true, List.of("dledger", "pair", "pair-proxy"), List.of(false));
        List<SystemUnderTest> measured = systems.stream()
                .filter(system -> system.measures(Row.GRPC_SEND_1K))
                .toList();
        List<Row> rows = List.of(Row.GRPC_SEND_1K, Row.GRPC_RECEIVE_1K);
        Path libraries = Path.of("peers", "rocketmq");

        assertEquals(
                List.of("triadmq", "pair-proxy"),
                measured.stream().map(SystemUnderTest::key).toList());
        assertEquals(measured.get(0).clients(libraries, rows), measured.get(1).clients(libraries, rows));
        assertFalse(measured.get(1).measures(Row.SYNC_128_1K));
    }

    @Test
    void scaleRows_runOnTriadMqAlone_andTheDeepBacklogOnlyWhenNamed() {
        for (Row row : List.of(Row.MANY_CLIENTS, Row.DEEP_BACKLOG)) {
            assertEquals(
                    List.of("triadmq", "single"),
                    SystemUnderTest.choose(true, List.of("pair", "single"), List.of(false)).stream()
                            .filter(system -> system.measures(row))
                            .map(SystemUnderTest::key)
                            .toList());
        }
        assertTrue(Row.FULL.contains(Row.MANY_CLIENTS));
        assertFalse(Row.FULL.contains(Row.DEEP_BACKLOG));
    }

    @Test
    void groupOfOne_hasNobodyWhoTakesOver() {
        SystemUnderTest single =
                SystemUnderTest.choose(false, List.of("single"), List.of(false)).get(0);
        assertFalse(single.measures(Row.FAILOVER));
        assertTrue(single.measures(Row.SYNC_128_1K));
    }
}
