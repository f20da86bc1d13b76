package io.triadmq.sim.plants;

import io.triadmq.raftlog.jraft.base.DirectoryTrees;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Compiles each {@link PlantedBug}, and reports the judge that finds it. {@code .ci/plants} starts it in the repository's root.
 *
 * <p>The command prints each judge and its time, and fails if a bug is missed or does not compile. A bug's {@code seed}
 * is tried first; if it passes, the search starts at seed 1, and the report asks for an update of that line. {@code
 * -Dplants.first=N} and {@code -Dplants.seeds=N} choose other seeds than the first 200, and the {@code sim} properties
 * apply too. {@code -Dplants.first} also ignores the {@code seed} lines. {@code -Dplants.judge=NAME,NAME} chooses the
 * judges for all bugs, and {@code -Dplants.minutes=N} changes a judge's timeout of 30 minutes.
 */
public final class Plants {
    private final Path root;
    private final List<BugJudge> judges;
    private final PrintStream out;

    Plants(Path root, List<BugJudge> judges, PrintStream out) {
        this.root = root;
        this.judges = judges;
        this.out = out;
    }

    static Plants withAllJudges(Path root) throws IOException {
        List<BugJudge> judges = new ArrayList<>(JUnitJudge.readAll(root));
        judges.add(new SimulationJudge());
        return new Plants(root, judges, System.out);
    }

    /** @param arguments files of bugs, or directories of them; the catalogue if there are none */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        List<PlantedBug> bugs = new ArrayList<>();
        Plants plants;
        try {
            for (String path : arguments.length == 0 ? List.of(PlantedBug.CATALOGUE.toString()) : List.of(arguments)) {
                bugs.addAll(PlantedBug.readAll(Path.of(path)));
            }
            plants = withAllJudges(Path.of(""));
            String judge = System.getProperty("plants.of");
            if (judge != null) {
                bugs = plants.bugsOf(judge, bugs);
            }
        } catch (IOException | IllegalArgumentException e) {
            System.err.println("cannot read the bugs and judges: " + e);
            System.exit(2);
            return;
        }
        int found = 0;
        for (PlantedBug bug : bugs) {
            found += plants.isFound(bug) ? 1 : 0;
        }
        System.out.printf("%d of %d planted bugs found%n", found, bugs.size());
        System.exit(found == bugs.size() ? 0 : 1);
    }

    /** Returns the bugs whose {@code judge} line names a judge. Refuses an unknown name, which would otherwise pass with no bug run. */
    List<PlantedBug> bugsOf(String judgeName, List<PlantedBug> bugs) {
        String name = judge(judgeName).name();
        return bugs.stream().filter(bug -> bug.judges().contains(name)).toList();
    }

    List<BugJudge> judgesOf(PlantedBug bug) {
        String chosen = System.getProperty("plants.judge");
        List<String> names = chosen == null ? bug.judges() : List.of(chosen.split(","));
        if (names.isEmpty()) {
            return judges.stream()
                    .sorted(Comparator.comparingInt(judge -> -judge.priority(bug)))
                    .toList();
        }
        return names.stream().map(this::judge).toList();
    }

    private BugJudge judge(String name) {
        return judges.stream()
                .filter(judge -> judge.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("expected one of the judges "
                        + judges.stream().map(BugJudge::name).toList() + ", found " + name));
    }

    boolean isFound(PlantedBug bug) throws IOException, InterruptedException {
        Path classes = Files.createTempDirectory("triad-plant");
        try {
            bug.compile(root, classes);
            for (BugJudge judge : judgesOf(bug)) {
                if (finds(judge, bug, classes)) {
                    return true;
                }
            }
            report(bug, "MISSED");
        } catch (IllegalArgumentException | NoSuchFileException e) {
            report(bug, "BROKEN: " + e);
        } finally {
            DirectoryTrees.delete(classes);
        }
        return false;
    }

    private boolean finds(BugJudge judge, PlantedBug bug, Path classes) throws InterruptedException {
        long start = System.nanoTime();
        Optional<BugJudge.Find> result;
        try {
            result = judge.search(bug, classes);
        } catch (IOException e) {
            report(bug, "no verdict of " + judge.name() + ": " + e.getMessage());
            return false;
        }
        if (result.isEmpty()) {
            long seconds = Duration.ofNanos(System.nanoTime() - start).toSeconds();
            report(bug, "passes " + judge.name() + " in " + seconds + " s");
            return false;
        }
        BugJudge.Find find = result.get();
        report(bug, "found by " + judge.name() + " in " + find.time().toSeconds() + " s: " + find.summary());
        if (Boolean.getBoolean("plants.show")) {
            out.println(find.output());
        }
        return true;
    }

    private void report(PlantedBug bug, String result) {
        out.printf("%-50s %s%n", bug.name(), result);
    }
}
