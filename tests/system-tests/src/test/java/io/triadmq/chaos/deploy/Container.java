package io.triadmq.chaos.deploy;

import io.triadmq.protocol.json.JsonMappers;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A {@link Machine} that is set up like the image. The user, variables and entrypoint are read from the Dockerfile. */
final class Container {
    private final Machine machine;
    private final Map<String, String> instructions = new HashMap<>();
    private final Map<String, String> environment = new HashMap<>();

    Container(Machine machine, Map<String, String> variables) throws IOException, InterruptedException {
        this.machine = machine;
        for (String line : Files.readAllLines(machine.file("/opt/triadmq/deploy/docker/Dockerfile"))) {
            String[] words = line.split(" ", 2);
            if (line.startsWith("ENV ")) {
                String[] variable = words[1].split("=", 2);
                environment.put(variable[0], variable[1].replace("${PATH}", Machine.PATH));
            } else if (line.startsWith("RUN sh /opt/")) {
                machine.shell(words[1]);
            } else if (words.length == 2) {
                instructions.put(words[0], words[1]);
            }
        }
        environment.putAll(variables);
    }

    /** As {@code docker run --user}. */
    Container asUser(String userAndGroup) {
        instructions.put("USER", userAndGroup);
        return this;
    }

    Machine machine() {
        return machine;
    }

    /** As {@code docker run IMAGE ARGUMENTS}. */
    Program run(List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>(words("ENTRYPOINT"));
        command.addAll(arguments.isEmpty() ? words("CMD") : arguments);
        return exec(command);
    }

    /** As {@code docker exec}. */
    Program exec(List<String> command) throws IOException {
        return machine.start(instructions.get("USER"), instructions.get("WORKDIR"), environment, command);
    }

    Program exec(String... command) throws IOException {
        return exec(List.of(command));
    }

    private List<String> words(String instruction) throws IOException {
        return List.of(JsonMappers.plain().readValue(instructions.get(instruction), String[].class));
    }
}
