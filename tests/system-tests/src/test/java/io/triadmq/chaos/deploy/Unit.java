package io.triadmq.chaos.deploy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Runs the commands of an enabled unit of {@code triad init} as systemd does: with its User, Environment and EnvironmentFile. */
record Unit(Machine server, String node) {
    private static final Pattern WORD = Pattern.compile("\"([^\"]*)\"|(\\S+)");

    Program start() throws IOException, InterruptedException {
        String unit = text();
        return run(unit, Map.of(), words(unit, "ExecStart"));
    }

    /** Returns the output. A shell splits the line as systemd does. */
    String runExecStop(Map<String, String> variables) throws IOException, InterruptedException {
        String unit = text();
        String line = values(unit, "ExecStop").getFirst().substring("-".length());
        return run(unit, variables, List.of("sh", "-c", line.replace("$$", "$")))
                .succeed();
    }

    private String text() throws IOException, InterruptedException {
        return server.shell("cat /etc/systemd/system/multi-user.target.wants/triadmq-" + node + ".service");
    }

    private Program run(String unit, Map<String, String> variables, List<String> command) throws IOException {
        List<String> assignments = new ArrayList<>(words(unit, "Environment"));
        Path file = server.file(values(unit, "EnvironmentFile").getFirst().substring("-".length()));
        if (Files.exists(file)) {
            assignments.addAll(Files.readAllLines(file));
        }
        Map<String, String> environment = new HashMap<>(variables);
        for (String assignment : assignments) {
            String[] parts = assignment.split("=", 2);
            environment.put(parts[0], parts[1]);
        }
        String user = words(unit, "User").getFirst();
        return server.start(user + ":" + user, "/", environment, command);
    }

    static List<String> words(String unit, String key) {
        return values(unit, key).stream()
                .flatMap(value -> WORD.matcher(value).results())
                .map(word -> word.group(1) != null ? word.group(1) : word.group(2))
                .toList();
    }

    private static List<String> values(String unit, String key) {
        return unit.lines()
                .filter(line -> line.startsWith(key + "="))
                .map(line -> line.substring(key.length() + 1))
                .toList();
    }
}
