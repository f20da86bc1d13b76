package io.triadmq.sim.plants;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.sim.plants.SimulationJudge.SeedRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PlantedBugTest {
    private static final Path ROOT = Path.of("../..");

    /** If this fails, a change has rewritten the lines of a bug. Edit its file so that it plants the same bug again. */
    @Test
    void everyBugOfTheCatalogue_stillAppliesToTheSource() throws IOException {
        List<PlantedBug> bugs = PlantedBug.readAll(ROOT.resolve(PlantedBug.CATALOGUE));
        assertTrue(bugs.size() >= 25, "the catalogue has only " + bugs.size() + " bugs");
        for (PlantedBug bug : bugs) {
            for (Map.Entry<Path, String> source : bug.sources(ROOT).entrySet()) {
                assertNotEquals(Files.readString(ROOT.resolve(source.getKey())), source.getValue(), bug.name());
            }
        }
    }

    /** Otherwise {@code .ci/plants --of JUDGE} would leave a bug out, or run it for two judges. */
    @Test
    void everyBugOfTheCatalogue_namesExactlyOneJudge() throws IOException {
        for (PlantedBug bug : PlantedBug.readAll(ROOT.resolve(PlantedBug.CATALOGUE))) {
            assertEquals(1, bug.judges().size(), bug.name() + " needs exactly one line \"judge NAME\"");
        }
    }

    @Test
    void bugsOfAJudge_areThoseThatNameIt_andAnUnknownJudgeIsRefused() {
        BugJudge other = new JUnitJudge(ROOT, "other", "module broker\ntest A");
        Plants plants = new Plants(ROOT, List.of(new SimulationJudge(), other), System.out);
        PlantedBug named = PlantedBug.parse("named", "judge other\n@ A.java\n- c();");
        List<PlantedBug> bugs = List.of(named, PlantedBug.parse("unnamed", "@ A.java\n- c();"));
        assertEquals(List.of(named), plants.bugsOf("other", bugs));
        assertEquals(List.of(), plants.bugsOf("simulation", bugs));
        assertThrows(IllegalArgumentException.class, () -> plants.bugsOf("misspelt", bugs));
    }

    @Test
    void namedSeed_comesFirst_andTheSearchFollows() {
        assertEquals(
                List.of(new SeedRange(700, 701), new SeedRange(1, 201)),
                new SimulationJudge().rangesFor(PlantedBug.parse("bug", "seed 700\n@ A.java\n- c();")));
    }

    @Test
    void namedTest_comesFirst_andTheOthersKeepTheirOrder() {
        JUnitJudge judge = new JUnitJudge(ROOT, "judge", "module broker\ntest C\ntest A\ntest B#b");
        assertEquals(List.of("B#b", "C", "A"), judge.testsFor(PlantedBug.parse("bug", "test B#b\n@ A.java\n- c();")));
    }

    @Test
    void everyTestThatABugNames_belongsToItsJudge() throws IOException {
        Plants plants = Plants.withAllJudges(ROOT);
        for (PlantedBug bug : PlantedBug.readAll(ROOT.resolve(PlantedBug.CATALOGUE))) {
            List<String> tests =
                    plants.judgesOf(bug).get(0) instanceof JUnitJudge judge ? judge.testsFor(bug) : List.of();
            assertTrue(tests.containsAll(bug.tests()), bug.name() + " names a test that its judge does not run");
        }
    }

    @Test
    void everyNamedJudge_existsWithItsTests() throws IOException {
        Plants plants = Plants.withAllJudges(ROOT);
        for (PlantedBug bug : PlantedBug.readAll(ROOT.resolve(PlantedBug.CATALOGUE))) {
            assertNotEquals(List.of(), plants.judgesOf(bug), bug.name());
        }
        for (JUnitJudge judge : JUnitJudge.readAll(ROOT)) {
            judge.sources().forEach(file -> assertTrue(Files.exists(file), judge.name() + " needs " + file));
        }
    }

    @Test
    void bugThatNamesNoJudge_triesAll_theNearestFirst() {
        BugJudge simulation = new SimulationJudge();
        BugJudge far = new JUnitJudge(ROOT, "far", "module broker\ntest A");
        BugJudge near = new JUnitJudge(ROOT, "near", "module raft-log\ntest A\nfirst for raft-log/src");
        Plants plants = new Plants(ROOT, List.of(simulation, far, near), System.out);
        String edit = "@ raft-log/src/A.java\n- c();";
        assertEquals(List.of(near, far, simulation), plants.judgesOf(PlantedBug.parse("bug", edit)));
        assertEquals(List.of(far), plants.judgesOf(PlantedBug.parse("bug", "judge far\n" + edit)));
    }

    @Test
    void edits_ignoreWhiteSpace_andAddUp(@TempDir Path root) throws IOException {
        Files.writeString(root.resolve("A.java"), "if (a\n    && b) { c(); }");
        PlantedBug bug = PlantedBug.parse("bug", """
                The second condition is lost.
                @ A.java
                - a && b
                +a
                @ A.java
                - c();
                """);
        assertEquals(Map.of(Path.of("A.java"), "if (a) {  }"), bug.sources(root));
    }

    @Test
    void option_countsOnlyOnItsOwnLine() {
        PlantedBug bug = PlantedBug.parse("bug", """
                It is also found with -Dsim.producer=named.
                with -Dsim.archiveDamage=true
                @ A.java
                - c();
                """);
        assertEquals(List.of("-Dsim.archiveDamage=true"), bug.options());
    }

    @Test
    void oldTextThatOccursTwice_isRefused(@TempDir Path root) throws IOException {
        Files.writeString(root.resolve("A.java"), "c(); c();");
        PlantedBug bug = PlantedBug.parse("bug", "@ A.java\n- c();\n");
        assertEquals(
                "bug: expected the old text once in A.java, found it 2 times",
                assertThrows(IllegalArgumentException.class, () -> bug.sources(root))
                        .getMessage());
    }
}
