package io.triadmq.ops.cli.context;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.ops.cli.Triad;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Runs commands in this JVM for a user with a home directory of its own. In a command, {@code ~} is that directory. */
final class ContextShell {
    final Map<String, String> environment = new HashMap<>();
    private final Path home;

    ContextShell(Path home) {
        this.home = home;
        environment.put("HOME", home.toString());
    }

    Path file() {
        return home.resolve(".triadmq/contexts.json");
    }

    /** Returns both streams. */
    String run(int exitCode, String command, Object... moreCommands) {
        String[] words = Stream.of(command.split(" "))
                .map(word -> word.replace("~", home.toString()))
                .toArray(String[]::new);
        CommandLine line =
                Triad.commandLineIn(environment, moreCommands.length == 0 ? words : new String[] {"context"});
        Stream.of(moreCommands).forEach(line::addSubcommand);
        StringWriter said = new StringWriter();
        line.setOut(new PrintWriter(said)).setErr(new PrintWriter(said));
        assertEquals(exitCode, Triad.run(line, words), () -> command + ": " + said);
        return said.toString();
    }

    static void assertSays(String part, String said) {
        assertTrue(said.contains(part), said);
    }
}
