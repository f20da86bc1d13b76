package io.triadmq.sim.plants;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;

/**
 * A small edit of the product's source that breaks a guarantee. Its file has free text, and then for each edit a line {@code @ PATH},
 * the old lines behind {@code -} and the new ones behind {@code +}. The old text must occur once; white space does not count.
 *
 * @param options the system properties under which the bug is sought; each is a line that starts with {@code with -D}
 * @param judges each is a line {@code judge NAME}; with none, all judges try
 * @param seeds each is a line {@code seed N}, and names a seed of the simulation that has found the bug before
 * @param tests each is a line {@code test NAME}, and names the test of a {@link JUnitJudge} that runs first
 */
record PlantedBug(
        String name,
        List<Edit> edits,
        List<String> options,
        List<String> judges,
        List<Long> seeds,
        List<String> tests) {
    static final Path CATALOGUE = Path.of(".ci", "planted-bugs");

    private static final String SUFFIX = ".bug";
    private static final Pattern TOKEN = Pattern.compile("\\w+|\\S");

    /** @param file relative to the repository's root */
    record Edit(Path file, String oldText, String newText) {}

    /** Reads one file, or all in a directory. */
    static List<PlantedBug> readAll(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            return List.of(read(path));
        }
        List<PlantedBug> bugs = new ArrayList<>();
        for (Path file : Directives.files(path, SUFFIX)) {
            bugs.add(read(file));
        }
        if (bugs.isEmpty()) {
            throw new IllegalArgumentException(path + " has no " + SUFFIX + " file");
        }
        return bugs;
    }

    private static PlantedBug read(Path file) throws IOException {
        return parse(file.getFileName().toString().replace(SUFFIX, ""), Files.readString(file));
    }

    static PlantedBug parse(String name, String text) {
        List<Edit> edits = new ArrayList<>();
        for (String section : text.split("(?m)^(?=@ )", -1)) {
            if (section.startsWith("@ ")) {
                Path file = Path.of(
                        section.lines().findFirst().orElseThrow().substring(1).strip());
                edits.add(new Edit(file, linesBehind("-", section), linesBehind("+", section)));
            }
        }
        if (edits.isEmpty() || edits.stream().anyMatch(edit -> edit.oldText().isBlank())) {
            throw new IllegalArgumentException(
                    name + ": expected a line \"@ PATH\", and after it the old text behind \"-\"");
        }
        List<Long> seeds =
                Directives.values("seed", text).stream().map(Long::valueOf).toList();
        return new PlantedBug(
                name,
                edits,
                Directives.options(text),
                Directives.values("judge", text),
                seeds,
                Directives.values("test", text));
    }

    boolean editsBelow(Path path) {
        return edits.stream().anyMatch(edit -> edit.file().startsWith(path));
    }

    private static String linesBehind(String mark, String section) {
        return section.lines()
                .filter(line -> line.startsWith(mark))
                .map(line -> line.substring(1))
                .collect(Collectors.joining("\n"));
    }

    /** Returns the edited text of each file. Changes nothing on disk. */
    Map<Path, String> sources(Path root) throws IOException {
        Map<Path, String> sources = new TreeMap<>();
        for (Edit edit : edits) {
            String source = sources.containsKey(edit.file())
                    ? sources.get(edit.file())
                    : Files.readString(root.resolve(edit.file()));
            String tokens = TOKEN.matcher(edit.oldText())
                    .results()
                    .map(token -> Pattern.quote(token.group()))
                    .collect(Collectors.joining("\\s*"));
            Matcher old = Pattern.compile(tokens).matcher(source);
            long matches = old.results().count();
            if (matches != 1) {
                throw new IllegalArgumentException(
                        name + ": expected the old text once in " + edit.file() + ", found it " + matches + " times");
            }
            sources.put(edit.file(), old.replaceFirst(Matcher.quoteReplacement(edit.newText())));
        }
        return sources;
    }

    /** Compiles the edited files against this JVM's class path into a directory, which then goes in front of that class path. */
    void compile(Path root, Path directory) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-nowarn", "-parameters", "-encoding", "UTF-8"));
        arguments.addAll(List.of("-cp", System.getProperty("java.class.path"), "-d", directory.toString()));
        for (Map.Entry<Path, String> source : sources(root).entrySet()) {
            Path copy = directory.resolve("src").resolve(source.getKey());
            Files.createDirectories(copy.getParent());
            arguments.add(Files.writeString(copy, source.getValue()).toString());
        }
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        if (ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments.toArray(String[]::new)) != 0) {
            throw new IllegalArgumentException(name + " does not compile:\n" + errors.toString(UTF_8));
        }
    }
}
