package io.triadmq.chaos.deploy;

import static io.triadmq.chaos.deploy.ControlPlane.CORE;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * Plays the kubelet, and the scheduler unless told otherwise: runs each pod in a {@link Container}, and reports its status. A pod's name keeps its machine,
 * and so its store. It runs no preStop hook, restarts no container, and probes a pod only until it is ready. Not thread-safe.
 */
final class Kubelet {
    private static final Pattern REFERENCE = Pattern.compile("\\$\\$|\\$\\((\\w+)\\)");
    private static final String ACCOUNT = "/run/secrets/kubernetes.io/serviceaccount";

    /** Called before a running server gets SIGTERM because its pod was deleted. */
    interface StopListener {
        void beforeStop(String pod) throws Exception;
    }

    private final Lan lan;
    private final ControlPlane api;
    private final Path secrets;
    private final StopListener listener;
    private final Map<String, Container> containers = new HashMap<>();
    private final Map<String, Run> runs = new TreeMap<>();
    private final Set<String> unschedulable = new HashSet<>();
    private boolean schedules = true;

    /** @param secrets has a directory of files for each Secret */
    Kubelet(Lan lan, ControlPlane api, Path secrets, StopListener listener) {
        this.lan = lan;
        this.api = api;
        this.secrets = secrets;
        this.listener = listener;
    }

    /** Resolves the pod's name, its node's name, ConfigMap keys, {@code $(NAME)} and {@code $$}. */
    static Map<String, String> environment(JsonNode container, String podName, JsonNode configMap) {
        return environment(container, podName, "worker", configMap);
    }

    /** @param machine is named after its zone, as in {@link ControlPlane#addZone} */
    private static Map<String, String> environment(
            JsonNode container, String podName, String machine, JsonNode configMap) {
        Map<String, String> variables = new LinkedHashMap<>();
        for (JsonNode variable : container.get("env")) {
            String value;
            if (variable.at("/valueFrom/fieldRef/fieldPath").asString("").equals("metadata.name")) {
                value = podName;
            } else if (variable.at("/valueFrom/fieldRef/fieldPath").asString("").equals("spec.nodeName")) {
                value = machine;
            } else if (variable.at("/valueFrom/fieldRef/fieldPath")
                    .asString("")
                    .contains("topology.kubernetes.io/zone")) {
                value = zoneOf(machine);
            } else if (variable.at("/valueFrom/configMapKeyRef/name")
                    .asString("none")
                    .equals(configMap.at("/metadata/name").asString(""))) {
                value = configMap
                        .get("data")
                        .get(variable.at("/valueFrom/configMapKeyRef/key").asString(""))
                        .stringValue(null);
            } else {
                value = REFERENCE
                        .matcher(variable.get("value").stringValue(null))
                        .replaceAll(match ->
                                Matcher.quoteReplacement(match.group(1) == null ? "$" : variables.get(match.group(1))));
            }
            variables.put(variable.get("name").asString(""), value);
        }
        return variables;
    }

    static String zoneOf(String machine) {
        return machine.replaceFirst("-\\d+$", "");
    }

    /** From now on, a pod starts when Kubernetes' scheduler has given it a machine. */
    void leaveSchedulingToKubernetes() {
        schedules = false;
    }

    /** Acts once on every pod. */
    void sync() throws Exception {
        for (JsonNode pod : api.get(CORE + "pods").get("items")) {
            String name = pod.at("/metadata/name").asString("");
            Run run = runs.get(name);
            if (pod.get("metadata").has("deletionTimestamp")) {
                stop(name, run);
            } else if (run != null) {
                report(name, run);
            } else if (pod.get("spec").has("nodeName")) {
                start(name, pod);
            } else if (schedules && !unschedulable.contains(name)) {
                api.call("POST", CORE + "pods/" + name + "/binding", """
                        {"metadata": {"name": "%s"}, "target": {"name": "node"}}""".formatted(name));
                start(name, pod);
            }
        }
    }

    /** Ends a pod's server, and leaves its successors pending. */
    void takeDown(String name) throws InterruptedException {
        unschedulable.add(name);
        runs.get(name).program.stop();
    }

    void schedule(String name) {
        unschedulable.remove(name);
    }

    /** The pods that are ready and not stopping, with their images. */
    Map<String, String> ready() {
        Map<String, String> images = new TreeMap<>();
        runs.forEach((name, run) -> {
            if (run.ready && !run.stopping) {
                images.put(name, run.container.get("image").asString(""));
            }
        });
        return images;
    }

    String address(String name) {
        return lan.addressOf(machine(name));
    }

    Machine machine(String name) {
        return containers.get(name).machine();
    }

    /** The output of all Jobs so far. */
    String jobOutput() {
        return String.join(
                "",
                runs.values().stream()
                        .filter(run -> run.job)
                        .map(run -> run.program.output())
                        .toList());
    }

    /** As {@code kubectl exec}. */
    Program exec(String name, String... command) throws Exception {
        List<String> line = new ArrayList<>(runs.get(name).withVariables);
        line.addAll(List.of(command));
        return containers.get(name).exec(line);
    }

    private void start(String name, JsonNode pod) throws Exception {
        JsonNode spec = pod.at("/spec/containers/0");
        if (containers.containsKey(name)) {
            lan.renumber(containers.get(name).machine());
        } else {
            String dnsName = name + "." + pod.at("/spec/subdomain").asString("job") + ".default.svc.cluster.local";
            containers.put(name, new Container(lan.add(name, dnsName), Map.of()));
        }
        Machine machine = containers.get(name).machine();
        String tag = spec.get("image").asString("").replaceFirst(".*:", "");
        machine.shell("ln -sfn lib-" + tag + " /opt/triadmq/lib");
        mountSecrets(machine, pod.get("spec"));
        Map<String, String> variables = environment(
                spec,
                name,
                pod.at("/spec/nodeName").asString("worker"),
                api.get(CORE + "configmaps/mq-triadmq-topology"));
        variables.put("KUBERNETES_SERVICE_HOST", ControlPlane.HOST);
        variables.put("KUBERNETES_SERVICE_PORT", ControlPlane.PORT);
        List<String> withVariables = new ArrayList<>(List.of("env"));
        variables.forEach((key, value) -> withVariables.add(key + "=" + value));
        List<String> command = new ArrayList<>(withVariables);
        // A test may give an older image its own entrypoint.
        String older = "/opt/triadmq/deploy/docker/entrypoint-" + tag + ".sh";
        command.add(Files.exists(machine.file(older)) ? older : "/opt/triadmq/deploy/docker/entrypoint.sh");
        spec.get("args").forEach(argument -> command.add(argument.asString("")));
        runs.put(name, new Run(containers.get(name).exec(command), pod, withVariables));
    }

    private void mountSecrets(Machine machine, JsonNode spec) throws Exception {
        for (String secret : spec.findValuesAsString("secretName")) {
            Program.start(
                            secrets,
                            "cp",
                            "-rT",
                            secret,
                            machine.file("/etc/triadmq").toString())
                    .succeed();
            machine.shell("chown -R 0:3000 /etc/triadmq; chmod -R g+rX /etc/triadmq");
        }
        if (spec.path("automountServiceAccountToken").asBoolean()) {
            String account =
                    CORE + "serviceaccounts/" + spec.get("serviceAccountName").asString("");
            machine.shell("mkdir -p " + ACCOUNT);
            Files.writeString(
                    machine.file(ACCOUNT + "/token"),
                    api.call("POST", account + "/token", "{}")
                            .at("/status/token")
                            .asString(""));
            Files.writeString(machine.file(ACCOUNT + "/namespace"), "default");
            Files.copy(api.certificate(), machine.file(ACCOUNT + "/ca.crt"));
            machine.shell("chmod -R a+rX /run/secrets");
        }
    }

    private void stop(String name, Run run) throws Exception {
        if (run == null || !run.program.isRunning()) {
            api.call("DELETE", CORE + "pods/" + name, "{\"gracePeriodSeconds\": 0}");
            runs.remove(name);
        } else if (!run.stopping) {
            run.stopping = true;
            if (!run.job) {
                listener.beforeStop(name);
            }
            run.program.terminate();
        }
    }

    private void report(String name, Run run) throws Exception {
        boolean running = run.program.isRunning();
        run.ready = running && !run.job && (run.ready || passesProbe(name, run.container));
        String state = running ? "\"running\": {}" : "\"terminated\": {\"exitCode\": " + run.program.exitCode() + "}";
        if (run.reported.equals(state + run.ready)) {
            return;
        }
        run.reported = state + run.ready;
        String phase = running || !run.job ? "Running" : run.program.exitCode() == 0 ? "Succeeded" : "Failed";
        api.call("PATCH", CORE + "pods/" + name + "/status", """
                {"status": {"phase": "%s", "podIP": "%s",
                  "conditions": [{"type": "Ready", "status": "%s", "lastTransitionTime": "%s"}],
                  "containerStatuses": [{"name": %s, "state": {%s}}]}}
                """.formatted(
                phase, address(name), run.ready ? "True" : "False", Instant.now(), run.container.get("name"), state));
    }

    private boolean passesProbe(String name, JsonNode container) throws Exception {
        String path = container.at("/readinessProbe/httpGet/path").asString("/healthz"); // stands in for a TCP probe
        for (JsonNode port : container.get("ports")) {
            if (port.get("name").asString("").equals("metrics")) {
                return lan.host().httpStatus("http://" + address(name) + ":" + port.get("containerPort") + path) == 200;
            }
        }
        throw new AssertionError(name + " has no metrics port");
    }

    @Override
    public String toString() {
        return "ready: " + ready()
                + runs.values().stream()
                        .filter(run -> !run.ready)
                        .map(run -> run.program)
                        .toList();
    }

    private static final class Run {
        final Program program;
        final JsonNode container;
        final boolean job;

        /** The start of a command line that has the container's variables. */
        final List<String> withVariables;

        String reported = "";
        boolean ready;
        boolean stopping;

        Run(Program program, JsonNode pod, List<String> withVariables) {
            this.program = program;
            this.withVariables = withVariables;
            this.container = pod.at("/spec/containers/0");
            this.job = pod.at("/spec/restartPolicy").asString("").equals("Never");
        }
    }
}
