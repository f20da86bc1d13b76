package io.triadmq.chaos.deploy;

import io.triadmq.protocol.json.JsonMappers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** Runs the services of a Compose file that use TriadMQ's image, each in a {@link Container}. Relays play the published ports. */
final class ComposeProject {
    private final Lan lan;
    private final JsonNode services;
    private final Map<String, String> extraVariables;
    private final Map<String, Container> containers = new LinkedHashMap<>();
    private final Map<String, Program> processes = new LinkedHashMap<>();

    /** @param extraVariables added to the environment of each service */
    ComposeProject(Lan lan, JsonNode services, Map<String, String> extraVariables) {
        this.lan = lan;
        this.services = services;
        this.extraVariables = extraVariables;
    }

    /** Returns the services as {@code docker compose config} renders them. */
    static JsonNode render(Path directory, Path file) throws IOException, InterruptedException {
        return render(directory, List.of(), List.of(file));
    }

    /** @param variables of the user's shell, each as NAME=VALUE */
    static JsonNode render(Path directory, List<String> variables, List<Path> files)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("env"));
        command.addAll(variables);
        command.add("docker-compose");
        files.forEach(file -> command.add("--file=" + file));
        command.addAll(List.of("config", "--format", "json"));
        String json = Program.start(directory, command).succeed();
        return JsonMappers.plain().readTree(json).get("services");
    }

    /** Starts the services, and waits until their health checks pass. */
    void up() throws Exception {
        String image = services.at("/namesrv-0/image").asString("");
        for (Map.Entry<String, JsonNode> service : services.properties()) {
            if (service.getValue().get("image").asString("").equals(image)) {
                String name = service.getKey();
                containers.put(name, new Container(addMachine(name), environment(service.getValue())));
                mountDirectories(container(name).machine(), service.getValue());
            }
        }
        for (String name : containers.keySet()) {
            start(name);
        }
        for (String name : containers.keySet()) {
            List<String> check = texts(services.at("/" + name + "/healthcheck/test"));
            List<String> command = check.subList(1, check.size());
            Program.await(name, processes(), () -> container(name).exec(command).exitCode() == 0);
        }
    }

    /** Adds the machine of a service, and publishes its ports on the host. */
    Machine addMachine(String service) throws IOException, InterruptedException {
        Machine machine = lan.add(service);
        for (JsonNode port : services.get(service).get("ports")) {
            String listen = "TCP4-LISTEN:%s,bind=%s,fork,reuseaddr,nodelay"
                    .formatted(
                            port.get("published").asString(""),
                            port.get("host_ip").asString(""));
            lan.host().start("socat", listen, "TCP4:" + lan.addressOf(machine) + ":" + port.get("target") + ",nodelay");
        }
        return machine;
    }

    /** Does nothing if the service runs, as {@code docker start}. */
    void start(String service) throws IOException {
        if (!processes.containsKey(service) || !process(service).isRunning()) {
            processes.put(service, container(service).run(texts(services.at("/" + service + "/command"))));
        }
    }

    Container container(String service) {
        return containers.get(service);
    }

    /** The process of the service's last start. */
    Program process(String service) {
        return processes.get(service);
    }

    List<Program> processes() {
        return List.copyOf(processes.values());
    }

    private static void mountDirectories(Machine machine, JsonNode service) throws IOException, InterruptedException {
        for (JsonNode volume : service.path("volumes")) {
            if (volume.get("type").asString("").equals("bind")) {
                Path target = machine.file(volume.get("target").asString(""));
                Program.start(
                                machine.file("/tmp"),
                                "cp",
                                "-aT",
                                volume.get("source").asString(""),
                                target.toString())
                        .succeed();
            }
        }
    }

    private Map<String, String> environment(JsonNode service) {
        Map<String, String> variables = new HashMap<>(extraVariables);
        service.get("environment")
                .properties()
                .forEach(entry -> variables.put(entry.getKey(), entry.getValue().asString("")));
        return variables;
    }

    private static List<String> texts(JsonNode array) {
        List<String> texts = new ArrayList<>();
        array.forEach(element -> texts.add(element.asString("")));
        return texts;
    }
}
