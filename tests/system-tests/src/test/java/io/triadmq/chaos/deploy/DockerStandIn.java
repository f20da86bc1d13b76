package io.triadmq.chaos.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.triadmq.testing.Waiter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/**
 * Plays the {@code docker} command on the host of a {@link Lan}, with a {@link ComposeProject} as its containers. It builds no image.
 *
 * <p>The command is a script that leaves its arguments in a file, and waits for the test's thread to answer. Calls must not overlap.
 */
final class DockerStandIn {
    /** What {@code docker kill} does to the process of a container. Returns the exit code of the command. */
    interface Kill {
        int apply(Program process) throws InterruptedException;
    }

    private record Answer(int exitCode, String output) {
        static final Answer DONE = new Answer(0, "");
    }

    static final String PATH = "/tmp/docker:" + Machine.PATH;

    private static final String COMMAND = """
            #!/bin/sh
            cd /tmp/docker
            printf '%s\\n' "$COMPOSE_PROJECT_NAME" "$COMPOSE_FILE" "$@" >draft && mv draft request
            until [ -e exit-code ]; do sleep 0.1; done
            read -r code <exit-code
            cat output
            rm exit-code
            exit "$code"
            """;

    /** Transaction checks come sooner. With an election timeout above the default, a verification judges no waits. */
    private static final Map<String, String> SETTINGS = Map.of(
            "TRIAD_CONF_transactionTimeOut", "1000",
            "TRIAD_CONF_transactionCheckInterval", "3000",
            "TRIAD_CONF_electionTimeout", "2000");

    private static final String SERVICE_FILTER = "label=com.docker.compose.service=";

    private final Path directory;
    private final Lan lan;
    private final Kill kill;
    private final Path exchange;
    private final List<String> calls = new ArrayList<>();
    private ComposeProject project;

    DockerStandIn(Path directory, Lan lan, Kill kill) throws IOException, InterruptedException {
        this.directory = directory;
        this.lan = lan;
        this.kill = kill;
        this.exchange = Files.createDirectory(lan.host().file("/tmp/docker"));
        Files.writeString(exchange.resolve("docker"), COMMAND);
        lan.host().shell("chmod 755 /tmp/docker/docker");
    }

    /** Answers the calls of a program until that program ends. */
    void serve(Program caller) throws Exception {
        Path request = exchange.resolve("request");
        Waiter.within(Duration.ofMinutes(10)).everyMillis(100).until(() -> "the end of " + caller, () -> {
            if (Files.exists(request)) {
                List<String> lines = Files.readAllLines(request);
                Files.delete(request);
                Answer answer = answer(lines.get(0), lan.host().file(lines.get(1)), lines.subList(2, lines.size()));
                Files.writeString(exchange.resolve("output"), answer.output());
                Path code = Files.writeString(exchange.resolve("code"), answer.exitCode() + "\n");
                Files.move(code, exchange.resolve("exit-code"));
            }
            return !caller.isRunning();
        });
    }

    /** The arguments of each call so far. */
    List<String> calls() {
        return List.copyOf(calls);
    }

    private Answer answer(String projectName, Path composeFile, List<String> arguments) throws Exception {
        calls.add(String.join(" ", arguments));
        assertNotEquals("triadmq", projectName, "the project of a user's cluster");
        String last = arguments.get(arguments.size() - 1);
        switch (arguments.get(0)) {
            case "compose" -> {
                return compose(projectName, composeFile, arguments.subList(1, arguments.size()));
            }
            case "ps" -> {
                // A container's id is the name of its service.
                String filter = arguments.stream()
                        .filter(argument -> argument.startsWith(SERVICE_FILTER))
                        .findFirst()
                        .orElseThrow();
                return new Answer(0, filter.substring(SERVICE_FILTER.length()));
            }
            case "kill" -> {
                return new Answer(kill.apply(project.process(last)), "");
            }
            case "start" -> project.start(last);
            case "image" -> assertEquals(List.of("image", "rm", projectName), arguments);
            default -> throw new AssertionError("unexpected: docker " + arguments);
        }
        return Answer.DONE;
    }

    private Answer compose(String projectName, Path file, List<String> arguments) throws Exception {
        requireKnownOptions(arguments);
        switch (arguments.get(0)) {
            case "up" -> {
                JsonNode services = ComposeProject.render(directory, file);
                assertEquals(projectName, services.at("/broker-n0/image").asString(""));
                project = new ComposeProject(lan, services, SETTINGS);
                project.up();
            }
            case "exec" -> {
                assertEquals("-T", arguments.get(1));
                Program command = project.container(arguments.get(2)).exec(arguments.subList(3, arguments.size()));
                return new Answer(command.exitCode(), command.output());
            }
            case "logs" -> {
                StringBuilder logs = new StringBuilder();
                project.processes().forEach(process -> logs.append(process.output()));
                return new Answer(0, logs.toString());
            }
            case "down" -> {
                for (Program process : project.processes()) {
                    process.kill();
                }
            }
            case "ps" -> {}
            default -> throw new AssertionError("unexpected: docker compose " + arguments);
        }
        return Answer.DONE;
    }

    /** The real Compose parses all options before it prints its help, and needs no engine for that. */
    private void requireKnownOptions(List<String> arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("docker-compose", arguments.get(0), "--help"));
        command.addAll(arguments.subList(1, arguments.size()));
        Program.start(directory, command).succeed();
    }
}
