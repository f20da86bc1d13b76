package io.triadmq.sim.plants;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs a named set of one module's tests until one fails. That test must then pass without the bug.
 *
 * <p>Each such judge is a file {@code .ci/judges/NAME.judge} with these lines:
 *
 * <ul>
 *   <li>{@code module DIRECTORY}: the tests belong to {@code raft-log}, {@code broker} or {@code tests/simulation}.
 *   <li>{@code test CLASS} or {@code test CLASS#METHOD}: runs these JUnit tests, whatever their tags. Several lines run
 *       in their order.
 *   <li>{@code test PACKAGE.*}: runs the default and system tiers of this package and those below it.
 *   <li>{@code with -Dname=value}: sets a property for the tests.
 *   <li>{@code first for PATH}: a bug that edits a file below this path tries this judge early. The longest path comes
 *       first.
 * </ul>
 */
final class JUnitJudge implements BugJudge {
    private static final String SUFFIX = ".judge";
    private static final Pattern FAILURE = Pattern.compile("(?m)^" + JUnitMain.FAILED + "(.*)\n(.{0,200})");

    private final String name;
    private final Path module;
    private final List<String> tests;
    private final List<String> options;
    private final List<Path> firstFor;

    private record Control(List<String> options, String testId) {}

    /** Whether a test passes without a planted bug. */
    private final Map<Control, Boolean> controls = new HashMap<>();

    JUnitJudge(Path root, String name, String text) {
        List<String> modules = Directives.values("module", text);
        this.tests = Directives.values("test", text);
        if (modules.size() != 1 || tests.isEmpty()) {
            throw new IllegalArgumentException(
                    name + ": expected one line \"module DIRECTORY\", and at least one line \"test CLASS\"");
        }
        this.name = name;
        this.module = root.resolve(modules.get(0));
        this.options = Directives.options(text);
        this.firstFor =
                Directives.values("first for", text).stream().map(Path::of).toList();
    }

    static List<JUnitJudge> readAll(Path root) throws IOException {
        List<JUnitJudge> judges = new ArrayList<>();
        for (Path file : Directives.files(root.resolve(".ci/judges"), SUFFIX)) {
            judges.add(new JUnitJudge(root, file.getFileName().toString().replace(SUFFIX, ""), Files.readString(file)));
        }
        return judges;
    }

    @Override
    public String name() {
        return name;
    }

    List<Path> sources() {
        return tests.stream()
                .filter(test -> !test.endsWith(".*"))
                .map(test -> test.replaceAll("[#$].*", "").replace('.', '/'))
                .map(path -> module.resolve("src/test/java/" + path + ".java"))
                .toList();
    }

    @Override
    public int priority(PlantedBug bug) {
        return firstFor.stream()
                .filter(bug::editsBelow)
                .mapToInt(path -> 1 + path.getNameCount())
                .max()
                .orElse(0);
    }

    /** This judge's tests, beginning with those that the bug names. */
    List<String> testsFor(PlantedBug bug) {
        return tests.stream()
                .sorted(Comparator.comparing(test -> !bug.tests().contains(test)))
                .toList();
    }

    @Override
    public Optional<Find> search(PlantedBug bug, Path classes) throws IOException, InterruptedException {
        JvmRun run = run(List.of(classes), bug.options(), testsFor(bug));
        Matcher failure = FAILURE.matcher(run.output());
        if (!failure.find()) {
            if (!run.output().contains(JUnitMain.PASSED)) {
                throw new IOException("it has ended early:\n" + run.output());
            }
            return Optional.empty();
        }
        if (!passes(new Control(bug.options(), failure.group(1)))) {
            throw new IOException("it also fails without a planted bug: " + failure.group(2));
        }
        return Optional.of(new Find(failure.group(2), run.time(), run.output()));
    }

    private boolean passes(Control control) throws IOException, InterruptedException {
        if (!controls.containsKey(control)) {
            JvmRun run = run(List.of(), control.options(), List.of(control.testId()));
            controls.put(control, run.output().contains(JUnitMain.PASSED));
        }
        return controls.get(control);
    }

    private JvmRun run(List<Path> bugClasses, List<String> bugOptions, List<String> selected)
            throws IOException, InterruptedException {
        List<Path> classes = new ArrayList<>(bugClasses);
        classes.add(module.resolve("target/test-classes"));
        List<String> allOptions = new ArrayList<>(options);
        allOptions.addAll(bugOptions);
        return JvmRun.of(module, classes, allOptions, JUnitMain.class, selected);
    }
}
