package io.triadmq.chaos.cli;

import static java.util.stream.Collectors.toCollection;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.chaos.nemesis.Nemeses;
import io.triadmq.chaos.nemesis.base.FaultKind;
import io.triadmq.chaos.nemesis.base.Nemesis;
import io.triadmq.chaos.nemesis.site.SiteFault;
import io.triadmq.chaos.run.profile.Profile;
import io.triadmq.chaos.run.profile.Profiles;
import io.triadmq.chaos.run.profile.Schedule;
import io.triadmq.chaos.scenario.Scenarios;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The release gate's chaos runs are short, so their fixed seeds must draw every fault before a run may end. */
final class GateSchedulesTest {
    private static final Path RUNS = Path.of("../.ci/gate-chaos");

    /** One line of the file: the arguments of {@code triad chaos}. */
    private record GateRun(List<String> words) {
        Profile profile() {
            return words.get(0).equals("replay")
                    ? Scenarios.named("../" + words.get(1)).profile()
                    : Profiles.named(option("--profile")).orElseThrow();
        }

        /** Returns the faults that the run must inject, because it is inconclusive with fewer. */
        List<String> certainFaults() {
            Profile profile = profile();
            if (!profile.scene().faults().isEmpty()) {
                return names(profile.nemeses());
            }
            Duration length = words.contains("--seconds")
                    ? Duration.ofSeconds(Long.parseLong(option("--seconds")))
                    : profile.length();
            Schedule schedule = new Schedule(profile, Long.parseLong(option("--seed")));
            return Stream.generate(() -> schedule.next().nemesis().name())
                    .limit(profile.leastFaultsIn(length))
                    .toList();
        }

        String option(String name) {
            assertNotEquals(-1, words.indexOf(name), () -> words + " lacks " + name);
            return words.get(words.indexOf(name) + 1);
        }
    }

    @Test
    void everyProfile_hasAFixedSeed() throws IOException {
        for (GateRun run : runs()) {
            assertTrue(run.words().get(0).equals("replay") || run.words().contains("--seed"), run::toString);
        }
    }

    @Test
    void runAtOneSite_drawsEachFaultOfItsProfile() throws IOException {
        for (GateRun run : runs()) {
            Profile profile = run.profile();
            if (!profile.hasTwoSites()) {
                Set<String> all = new TreeSet<>(names(profile.nemeses()));
                all.addAll(names(profile.first()));

                assertEquals(all, new TreeSet<>(run.certainFaults()), profile.name());
            }
        }
    }

    @Test
    void runAtTwoSites_drawsEachLoss_eachInterruption_andAPlainPlannedSwitch() throws IOException {
        List<String> drawn = allCertainFaults();
        List<SiteFault> faults = SiteFault.all().stream()
                .filter(fault -> drawn.contains(fault.name()))
                .toList();

        assertEquals(
                EnumSet.allOf(SiteFault.Loss.class),
                faults.stream().map(SiteFault::loss).collect(toCollection(TreeSet::new)));
        assertEquals(
                EnumSet.allOf(SiteFault.Interruption.class),
                faults.stream().map(SiteFault::interruption).collect(toCollection(TreeSet::new)));
        assertTrue(faults.contains(SiteFault.of(SiteFault.Loss.SWITCH)), faults::toString);
    }

    @Test
    void allRuns_drawEveryKindOfFault() throws IOException {
        Set<FaultKind> drawn = allCertainFaults().stream()
                .flatMap(fault -> Stream.of(fault.split("\\+")))
                .map(part -> Nemeses.named(part).orElseThrow().kind())
                .collect(toCollection(TreeSet::new));

        // The harness only records an observed fault, in a cluster that it has not started.
        assertEquals(EnumSet.complementOf(EnumSet.of(FaultKind.OBSERVED)), drawn);
    }

    private static List<String> allCertainFaults() throws IOException {
        return runs().stream().flatMap(run -> run.certainFaults().stream()).toList();
    }

    private static List<GateRun> runs() throws IOException {
        return Files.readAllLines(RUNS).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> new GateRun(List.of(line.split(" +"))))
                .toList();
    }

    private static List<String> names(List<Nemesis> nemeses) {
        return nemeses.stream().map(Nemesis::name).toList();
    }
}
