package io.triadmq.sim.plants;

import io.triadmq.sim.Simulate;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Runs seeds of the cluster simulation until one fails that passes without the bug. */
final class SimulationJudge implements BugJudge {
    private static final Pattern FAILURE = Pattern.compile("(?m)^seed (\\d+): (\\w+)");

    private final long first = Long.getLong("plants.first", 1);
    private final int seeds = Integer.getInteger("plants.seeds", 200);

    /** A user who chooses the first seed measures the search, which a named seed would cut short. */
    private final boolean triesNamedSeeds = System.getProperty("plants.first") == null;

    /** @param end exclusive */
    record SeedRange(long first, long end) {}

    private record Control(List<String> options, long seed) {
        /** The families select seeds and change no history, so bugs with different families share a control run. */
        static Control of(PlantedBug bug, long seed) {
            return new Control(
                    bug.options().stream()
                            .filter(option -> !option.startsWith("-Dsim.families="))
                            .toList(),
                    seed);
        }
    }

    /** Whether a seed passes without a planted bug. */
    private final Map<Control, Boolean> controls = new HashMap<>();

    @Override
    public String name() {
        return "simulation";
    }

    /** The simulation replaces most of raft-log by a model, so it comes last there. */
    @Override
    public int priority(PlantedBug bug) {
        return bug.editsBelow(Path.of("raft-log")) ? -1 : 1;
    }

    @Override
    public Optional<Find> search(PlantedBug bug, Path classes) throws IOException, InterruptedException {
        Duration time = Duration.ZERO;
        for (SeedRange range : rangesFor(bug)) {
            for (long from = range.first(); from < range.end(); ) {
                JvmRun run = simulate(List.of(classes), bug.options(), from, range.end() - from);
                time = time.plus(run.time());
                List<MatchResult> failures = failures(run);
                if (failures.isEmpty()) {
                    break;
                }
                long seed = Long.parseLong(failures.get(0).group(1));
                if (passes(Control.of(bug, seed))) {
                    String kinds = failures.stream().map(it -> it.group(2)).collect(Collectors.joining(", "));
                    String note = namedSeeds(bug).isEmpty() || bug.seeds().contains(seed)
                            ? ""
                            : "; update the line \"seed\" in its file";
                    return Optional.of(new Find(kinds + " in seed " + seed + note, time, run.output()));
                }
                System.out.println("seed " + seed + " also fails without a planted bug, and does not count");
                from = seed + 1;
            }
        }
        return Optional.empty();
    }

    /** The seeds to try, in their order. A change of the steps gives a named seed another history, so the search still follows. */
    List<SeedRange> rangesFor(PlantedBug bug) {
        List<SeedRange> ranges = new ArrayList<>();
        namedSeeds(bug).forEach(seed -> ranges.add(new SeedRange(seed, seed + 1)));
        ranges.add(new SeedRange(first, first + seeds));
        return ranges;
    }

    private List<Long> namedSeeds(PlantedBug bug) {
        return triesNamedSeeds ? bug.seeds() : List.of();
    }

    private boolean passes(Control control) throws IOException, InterruptedException {
        if (!controls.containsKey(control)) {
            JvmRun run = simulate(List.of(), control.options(), control.seed(), 1);
            controls.put(control, failures(run).isEmpty());
        }
        return controls.get(control);
    }

    private static List<MatchResult> failures(JvmRun run) {
        return FAILURE.matcher(run.output()).results().toList();
    }

    private static JvmRun simulate(List<Path> classes, List<String> bugOptions, long from, long count)
            throws IOException, InterruptedException {
        List<String> options = new ArrayList<>(List.of("-Dsim.shrink=0", "-Dsim.failFast=true"));
        options.addAll(bugOptions);
        JvmRun run = JvmRun.of(
                Path.of(""), classes, options, Simulate.class, List.of(Long.toString(from), Long.toString(count)));
        if (!run.output().contains(" seeds failed") && failures(run).isEmpty()) {
            throw new IOException("it has ended early:\n" + run.output());
        }
        return run;
    }
}
