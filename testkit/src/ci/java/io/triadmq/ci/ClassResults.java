package io.triadmq.ci;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Writes one file for each finished test class, so that the release gate can continue after an interruption. The file
 * has the class's name, and holds {@code passed} or {@code failed} and the milliseconds. The property {@value #PROPERTY}
 * names the directory; without it, this listener writes nothing.
 *
 * <p>Jupiter and jqwik each run their own part of a class, so a result is complete only at the end of the test plan.
 * With several JVMs, Surefire gives each class a plan of its own. Thread-safe.
 */
public final class ClassResults implements TestExecutionListener {
    private static final String PROPERTY = "triad.results";

    /** The name of the top-level class, by the id of each started test and container in it. */
    private final Map<String, String> owners = new HashMap<>();

    private final Map<String, Long> startNanos = new HashMap<>();
    private final Map<String, Duration> durations = new HashMap<>();
    private final Set<String> failed = new HashSet<>();
    private boolean engineFailed;

    @Override
    public synchronized void executionStarted(TestIdentifier test) {
        Optional<String> owner = test.getParentId().map(owners::get).or(() -> topLevelClass(test));
        owner.ifPresent(name -> {
            owners.put(test.getUniqueId(), name);
            startNanos.putIfAbsent(name, System.nanoTime());
        });
    }

    private static Optional<String> topLevelClass(TestIdentifier test) {
        return test.getSource()
                .filter(ClassSource.class::isInstance)
                .map(source -> ((ClassSource) source).getClassName())
                .filter(name -> !name.contains("$"));
    }

    /** {@link FailSkippedTests} has already failed each aborted test that may not skip itself. */
    @Override
    public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
        boolean isFailure = result.getStatus() == TestExecutionResult.Status.FAILED;
        String owner = owners.get(test.getUniqueId());
        if (owner == null) {
            engineFailed |= isFailure;
            return;
        }
        durations.put(owner, Duration.ofNanos(System.nanoTime() - startNanos.get(owner)));
        if (isFailure) {
            failed.add(owner);
        }
    }

    @Override
    public synchronized void testPlanExecutionFinished(TestPlan plan) {
        String directory = System.getProperty(PROPERTY);
        if (directory != null) {
            durations.forEach((name, duration) -> write(Path.of(directory, name), name, duration));
        }
        owners.clear();
        startNanos.clear();
        durations.clear();
        failed.clear();
        engineFailed = false;
    }

    private void write(Path file, String name, Duration duration) {
        String verdict = engineFailed || failed.contains(name) ? "failed" : "passed";
        try {
            Files.writeString(file, verdict + " " + duration.toMillis() + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
