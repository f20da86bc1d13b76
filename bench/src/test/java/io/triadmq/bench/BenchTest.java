package io.triadmq.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.bench.run.Row;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class BenchTest {
    @Test
    void targets_startWithOrder_endWithTransactions_andGiveSecureSystemsOneRow() {
        Map<String, List<Row>> plan = plan("--targets");

        for (String system : List.of("pair", "unreplicated", "dledger-batch-push")) {
            assertEquals(
                    List.of(
                            Row.ORDERED_SYNC_1K,
                            Row.ORDERED_ASYNC_1K,
                            Row.SYNC_128_1K,
                            Row.ASYNC_1K,
                            Row.BATCH_1K,
                            Row.E2E_500,
                            Row.TX_1K),
                    plan.remove(system));
        }
        for (String system : List.of("triadmq-secure", "triadmq-secure-sync", "pair-secure-sync")) {
            assertEquals(List.of(Row.SYNC_128_1K), plan.remove(system));
        }
        assertEquals(List.of("triadmq", "kafka", "pair-proxy"), List.copyOf(plan.keySet()));
    }

    @Test
    void targetsInParts_measureWhatTheWholeRunDoes() {
        Map<String, List<Row>> parts = plan("--targets --peers none");
        TargetsPreset.PEERS.forEach(peer -> parts.putAll(plan("--targets --peers-only --peers " + peer)));

        assertEquals(plan("--targets"), parts);
    }

    @Test
    void transactions_comeAfterAPeersOtherRows() {
        assertEquals(
                Map.of("pair", List.of(Row.E2E_500, Row.CONSUME_1K, Row.IDLE, Row.TX_1K)),
                plan("--peers-only --peers pair --flush async --rows tx-1k,e2e-500,consume-1k,idle"));
    }

    @Test
    void controllerMode_hasTheFailoverRow_andFsyncsByDefault() {
        assertEquals(
                Map.of("controller-sync", List.of(Row.SYNC_128_1K, Row.FAILOVER)),
                plan("--peers-only --peers controller --rows sync-128-1k,failover"));
    }

    @Test
    void kafka_skipsRocketMqsFeatures_andSyncFlush() {
        assertEquals(
                Map.of("kafka", List.of(Row.ASYNC_1K)),
                plan("--peers-only --peers kafka --rows async-1k,tx-1k,delay-1k,filter-1k,failover,grpc-send-1k"));
    }

    @Test
    void secureKafka_runsOnceWithoutFsync_besideTheProductionSettings() {
        String arguments =
                "--peers-only --peers controller-secure,kafka-secure --rows sync-128-1k,fixed-rate-1k --flush ";

        assertEquals(
                Map.of(
                        "controller-secure-sync",
                        List.of(Row.FIXED_RATE_1K),
                        "kafka-secure",
                        List.of(Row.FIXED_RATE_1K)),
                plan(arguments + "sync"));
        assertEquals(
                List.of("controller-secure", "kafka-secure", "controller-secure-sync"),
                List.copyOf(plan(arguments + "both").keySet()));
    }

    @Test
    void pipelineRows_runOnTriadMq_andThoseWithATargetOnKafka() {
        assertEquals(
                Map.of(
                        "triadmq-sync", List.of(Row.KEYED_64_128B, Row.KEYED_1000_128B, Row.ONCE_1K, Row.ONCE_SEND_1K),
                        "kafka", List.of(Row.KEYED_64_128B, Row.ONCE_1K)),
                plan("--rows keyed-64-128b,keyed-1000-128b,once-1k,once-send-1k"));
    }

    @Test
    void continuedRun_refusesWhatTheWarmClusterCannotMeasure() {
        for (String arguments : List.of("--peers-only", "--set a=b", "--round-trip 2", "--client own")) {
            List<String> all = List.of(("--peer-libraries rocketmq --rows async-1k " + arguments).split(" ", -1));
            Exception refusal = assertThrows(
                    CommandLine.ParameterException.class, () -> Bench.continuing(all, SystemUnderTest.OURS));
            assertTrue(refusal.getMessage().startsWith("the options after --"), refusal.toString());
        }
    }

    @Test
    void onlyThePeersOfTheRun_areFetched() {
        assertEquals(List.of(), run(0, "--quick").lines().toList());
        assertEquals(
                List.of("grpc-sdk", "kafka", "rocketmq-proxy"),
                run(0, "--targets").lines().distinct().toList());
        assertEquals(
                List.of("grpc-sdk", "rocketmq-proxy"),
                run(0, "--rows grpc-send-1k").lines().distinct().toList());
    }

    @Test
    void wrongArguments_areRefusedBeforeAnythingRuns() {
        Map.of(
                        "--peers pulsar", "no peer 'pulsar'",
                        "--targets --rows idle", "--targets has no row 'idle'",
                        "--targets --quick", "--quick and --targets exclude each other",
                        "--chart no/such/chart.svg", "--chart takes a file in an existing directory",
                        "--rows hot-row-jdbc,zones-1k", "the hot-row rows also delay the clients",
                        "--window 0", "--window takes 1 or more")
                .forEach((arguments, expected) -> {
                    String output = run(2, arguments);
                    assertTrue(output.startsWith(expected), output);
                });
    }

    private static Map<String, List<Row>> plan(String arguments) {
        Bench bench =
                CommandLine.populateCommand(new Bench(), ("--peer-libraries rocketmq " + arguments).split(" ", -1));
        Map<String, List<Row>> plan = new LinkedHashMap<>();
        bench.plan().forEach((system, rows) -> plan.put(system.key(), rows));
        return plan;
    }

    /** With {@code --list-libraries}, so that no cluster starts. */
    private static String run(int exitCode, String arguments) {
        StringWriter output = new StringWriter();
        CommandLine command = new CommandLine(new Bench())
                .setOut(new PrintWriter(output, true))
                .setErr(new PrintWriter(output, true))
                .setColorScheme(CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF));
        int actual = command.execute(("--peer-libraries rocketmq --list-libraries " + arguments).split(" ", -1));
        assertEquals(exitCode, actual, output.toString());
        return output.toString();
    }
}
