package io.triadmq.chaos.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.chaos.run.profile.Profile;
import io.triadmq.chaos.run.profile.Profiles;
import io.triadmq.chaos.workload.base.LoadSpec;
import io.triadmq.chaos.workload.base.Workload;
import io.triadmq.ops.cluster.FlushMode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ScenarioTextTest {
    private static final String SHOWED = "showed = something";

    @Test
    void everyLine_isTaken() {
        Scenario scenario = read(
                "# Why.",
                SHOWED,
                "flush = async",
                "client = stock",
                "client.version = 4.3.2",
                "rate = 300",
                "gap = 12",
                "groups = 3",
                "fill = 8",
                "workloads = log, terms",
                "broker.mappedFileSizeCommitLog = 4194304",
                "",
                "at 2.5 kill-n2 for 10",
                "  at 3   isolate-leader for 0.25  ",
                "then",
                "at 1 wipe-n1");
        assertEquals("something", scenario.showed());
        assertEquals(FlushMode.ASYNC, scenario.flush());
        assertEquals(LoadSpec.ClientKind.STOCK, scenario.client());
        assertEquals("4.3.2", scenario.spec().load().stockVersion().number());
        assertEquals(300, scenario.perSecond());
        assertEquals(Duration.ofSeconds(12), scenario.longestGap());
        assertEquals(3, scenario.spec().groups());
        assertEquals(8 << 20, scenario.profile().scene().fillBytes());
        assertEquals(
                List.of("log", "terms"),
                scenario.workloads().stream().map(Workload::name).toList());
        assertEquals(Map.of("mappedFileSizeCommitLog", "4194304"), scenario.brokerSettings());
        assertEquals(
                List.of(
                        new Scenario.Fault(0, Duration.ofMillis(2500), "kill-n2", Duration.ofSeconds(10)),
                        new Scenario.Fault(0, Duration.ofSeconds(3), "isolate-leader", Duration.ofMillis(250)),
                        new Scenario.Fault(1, Duration.ofSeconds(1), "wipe-n1", Duration.ZERO)),
                scenario.faults());
        assertEquals(Duration.ofSeconds(14), scenario.length());
        assertEquals(Set.of(Profile.Need.RELAY), scenario.profile().needs());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "at 2 kil-leader for 3    | line 2: there is no fault 'kil-leader'; choose from kill-leader",
                "at two kill-leader       | line 2: 'at two kill-leader' is neither 'key = value' nor 'at SECONDS",
                "at 2 kill-leader 3       | line 2: 'at 2 kill-leader 3' is neither",
                "at 4000 kill-leader      | line 2: 4000 s is more than an hour",
                "flsh = sync              | line 2: unknown key 'flsh'; choose from showed, flush",
                "flush = maybe            | line 2: flush must be sync or async, got 'maybe'",
                "client.version = 4       | line 2: no client version '4'; choose from 4.3.2, 4.9.8, 5.5.1",
                "rate = fast              | line 2: rate must be a number from 1 to 1000000, got 'fast'",
                "rate = 0                 | line 2: rate must be a number from 1 to 1000000, got '0'",
                "workloads = log, logs    | line 2: no workload 'logs'; choose from log",
                "broker.flushDiskTyp = a  | line 2: unknown key 'flushDiskTyp'",
                "broker.listenPort = a    | line 2: key 'listenPort'",
                "flush = sync             | has no fault",
            })
    void mistake_isNamedWithItsLine(String line, String said) {
        String message = String.valueOf(
                assertThrows(ScenarioException.class, () -> read(SHOWED, line)).getMessage());
        assertTrue(message.startsWith("scenario test") && message.contains(said), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"kill-producer", "restart-consumer", "clients-from-leader+restart-consumer"})
    void faultOfAClient_getsClientsThatCanBeKilled(String fault) {
        Scenario scenario = read(SHOWED, "at 1 " + fault + " for 2");
        assertTrue(scenario.profile().needs().contains(Profile.Need.CLIENTS));
        assertEquals(1, scenario.spec().groups());
    }

    @Test
    void delayedPackets_getTheRelay_whichAloneCanDelay() {
        assertEquals(
                Set.of(Profile.Need.NETWORK),
                read(SHOWED, "at 1 loss-5 for 2").profile().needs());
        assertEquals(
                Set.of(Profile.Need.RELAY),
                read(SHOWED, "at 1 loss-5 for 2", "at 1 delay-30 for 2")
                        .profile()
                        .needs());
    }

    @Test
    void scenarioThatDoesNotSayWhatItShowed_isRefused() {
        assertThrows(ScenarioException.class, () -> read("at 1 kill-leader"));
    }

    @Test
    void scenariosOfTheHarness_canBeRead_andNoneIsCalledLikeAProfile() {
        List<Scenario> all = Scenarios.all();
        assertTrue(!all.isEmpty(), all.toString());
        for (Scenario scenario : all) {
            assertEquals(scenario.text(), Scenarios.named(scenario.name()).text());
            assertTrue(Profiles.named(scenario.name()).isEmpty(), scenario.name());
        }
        String message = String.valueOf(assertThrows(ScenarioException.class, () -> Scenarios.named("nothing"))
                .getMessage());
        assertTrue(message.contains(all.get(0).name()), message);
    }

    private static Scenario read(String... lines) {
        return ScenarioText.read("test", List.of(lines));
    }
}
