package io.triadmq.chaos.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.chaos.run.profile.Profile;
import io.triadmq.chaos.run.profile.ProfileDefaults;
import io.triadmq.chaos.run.profile.Profiles;
import io.triadmq.chaos.scenario.Scenario;
import io.triadmq.chaos.scenario.Scenarios;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Compares the release gate and the scheduled workflow with the harness's profiles and scenarios. */
@DisabledOnOs(OS.WINDOWS)
final class ScheduledRunsTest {
    private static final Path GATE = Path.of("../.ci/gate-chaos");

    @Test
    void gateAndOneWeek_runEveryProfileAndScenarioOnce() throws Exception {
        String workflow = Files.readString(Path.of("../.github/workflows/chaos.yml"));
        assertEquals(List.of("* * *"), matches("cron: \"\\d+ \\d+ (.*)\"", workflow));
        String parts = matches("run: \\.ci/chaos .*%u.*/(\\d+)", workflow).get(0);
        StringBuilder week = new StringBuilder();
        for (int day = 1; day <= 7; day++) {
            week.append(runsOf(day + "/" + parts));
        }

        assertEquals(
                Profiles.all().stream().map(Profile::name).sorted().toList(),
                matches("(?m)^run --profile (\\S+)", week + Files.readString(GATE)));
        assertEquals(
                Scenarios.all().stream().map(Scenario::name).sorted().toList(),
                matches("replay (\\S+)", week.toString()));
    }

    @Test
    void gate_cutsAMinoritysPower_underAsyncFlush() throws IOException {
        List<String> options = matches("--profile minority-power(.*)", Files.readString(GATE));

        assertTrue(options.stream().anyMatch(line -> !line.contains("--flush")), options::toString);
        assertEquals("ASYNC", ProfileDefaults.flush("minority-power").name());
    }

    private static String runsOf(String part) throws IOException, InterruptedException {
        Process script = new ProcessBuilder("../.ci/chaos", "--list", part)
                .redirectErrorStream(true)
                .start();
        String output = new String(script.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, script.waitFor(), output);
        return output;
    }

    private static List<String> matches(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .sorted()
                .toList();
    }
}
