package io.triadmq.chaos.scenario;

import io.triadmq.ops.text.Texts;
import io.triadmq.protocol.text.TextFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Loads the built-in scenarios and users' scenario files. */
public final class Scenarios {
    private static final String SUFFIX = ".scenario";
    private static final String FOLDER = "scenarios";
    /** The copy of the scenario in a run's directory. */
    private static final String KEPT = "replayed" + SUFFIX;

    private Scenarios() {}

    /** The built-in scenarios, sorted by name. */
    public static List<Scenario> all() {
        try {
            Path code = Path.of(Scenarios.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
            if (Files.isDirectory(code)) {
                return allIn(code.resolve(FOLDER));
            }
            try (FileSystem jar = FileSystems.newFileSystem(code)) {
                return allIn(jar.getPath(FOLDER));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the scenarios of the harness", e);
        } catch (URISyntaxException e) {
            throw new IllegalStateException("the location of the harness is not a valid URI", e);
        }
    }

    private static List<Scenario> allIn(Path folder) throws IOException {
        List<Scenario> all = new ArrayList<>();
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.sorted().toList()) {
                String name = String.valueOf(file.getFileName());
                if (name.endsWith(SUFFIX)) {
                    all.add(read(file, name.substring(0, name.length() - SUFFIX.length())));
                }
            }
        }
        return all;
    }

    /**
     * Loads a scenario file, or else the built-in scenario of this name.
     *
     * @throws ScenarioException if it is missing or invalid
     */
    public static Scenario named(String nameOrFile) {
        if (Files.isRegularFile(Path.of(nameOrFile))) {
            return read(Path.of(nameOrFile), nameOrFile);
        }
        List<Scenario> all = all();
        return all.stream()
                .filter(scenario -> scenario.name().equals(nameOrFile))
                .findFirst()
                .orElseThrow(
                        () -> new ScenarioException("no scenario '" + nameOrFile + "' and no such file; choose from "
                                + Texts.list(all.stream().map(Scenario::name).toList())));
    }

    /**
     * Copies the scenario into a run's directory, so that the run can be checked again after the original has changed.
     */
    public static void keep(Scenario scenario, Path directory) throws IOException {
        Files.createDirectories(directory);
        Files.writeString(directory.resolve(KEPT), scenario.text());
    }

    /** Reads the copy that {@link #keep} made; empty if the run had random faults. */
    public static Optional<Scenario> keptIn(Path directory, String name) {
        Path file = directory.resolve(KEPT);
        return Files.exists(file) ? Optional.of(read(file, name)) : Optional.empty();
    }

    private static Scenario read(Path file, String name) {
        try {
            return ScenarioText.read(name, TextFile.read(file).lines().toList());
        } catch (IOException e) {
            throw new ScenarioException("cannot read " + file + ": " + Texts.reason(e));
        }
    }
}
