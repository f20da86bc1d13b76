package io.triadmq.chaos.deploy;

import io.triadmq.protocol.json.JsonMappers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Runs etcd, Kubernetes' API server and its controllers on the host of a {@link Lan}. They end with the Lan. */
final class ControlPlane {
    static final String HOST = "10.77.0.1";
    static final String PORT = "6443";
    static final String CORE = "/api/v1/namespaces/default/";

    private static final String URL = "https://" + HOST + ":" + PORT;
    private static final ObjectMapper JSON = JsonMappers.plain();

    private final Machine host;
    private final Path directory;
    private final Path kubeconfig;
    private final String token = UUID.randomUUID().toString();

    ControlPlane(Lan lan, Path directory) throws Exception {
        this.host = lan.host();
        this.directory = Files.createDirectories(directory);
        this.kubeconfig = Files.writeString(directory.resolve("kubeconfig"), """
                apiVersion: v1
                kind: Config
                clusters: [{name: test, cluster: {server: "%s", certificate-authority: "%s"}}]
                users: [{name: test, user: {token: "%s"}}]
                contexts: [{name: test, context: {cluster: test, user: test, namespace: default}}]
                current-context: test
                """.formatted(URL, certificate(), token));
        Path tokens = Files.writeString(directory.resolve("tokens.csv"), token + ",admin,admin,system:masters\n");
        String key = directory.resolve("accounts.key").toString();
        start("openssl", "ecparam", "-name", "prime256v1", "-genkey", "-noout", "-out", key)
                .succeed();
        Program etcd = start("etcd", "--data-dir=" + directory.resolve("etcd"));
        Program server = start(
                "kube-apiserver",
                "--etcd-servers=http://127.0.0.1:2379",
                "--bind-address=" + HOST,
                "--advertise-address=" + HOST,
                "--secure-port=" + PORT,
                "--cert-dir=" + directory,
                "--token-auth-file=" + tokens,
                "--authorization-mode=RBAC",
                "--service-cluster-ip-range=10.78.0.0/24",
                "--service-account-issuer=" + URL,
                "--service-account-key-file=" + key,
                "--service-account-signing-key-file=" + key);
        Program.awaitSuccess("the API server", List.of(etcd, server), () -> request("GET", "/readyz", ""));
        Program controllers = start(
                "kube-controller-manager",
                "--kubeconfig=" + kubeconfig,
                "--controllers=statefulset,job,serviceaccount,garbagecollector,disruption,persistentvolume-binder",
                "--leader-elect=false",
                "--secure-port=0");
        Program.awaitSuccess(
                "the controllers", List.of(controllers), () -> request("GET", CORE + "serviceaccounts/default", ""));
    }

    /** Starts Kubernetes' scheduler. Its storage class binds a volume when a pod first needs it, as a cloud's does. */
    void startScheduler() throws IOException, InterruptedException {
        start("kube-scheduler", "--kubeconfig=" + kubeconfig, "--leader-elect=false", "--secure-port=0");
        call("POST", "/apis/storage.k8s.io/v1/storageclasses", """
                {"metadata": {"name": "zonal"}, "provisioner": "kubernetes.io/no-provisioner",
                 "volumeBindingMode": "WaitForFirstConsumer"}""");
    }

    /** Adds ready machines, which are named ZONE-0 and so on, and twice as many volumes that fit only into their zone. */
    void addZone(String zone, int machines) throws IOException, InterruptedException {
        for (int i = 0; i < 2 * machines; i++) {
            call("POST", "/api/v1/persistentvolumes", """
                    {"metadata": {"name": "%1$s-%2$d"},
                     "spec": {"storageClassName": "zonal", "capacity": {"storage": "10Ti"},
                       "accessModes": ["ReadWriteOnce"], "hostPath": {"path": "/unused"},
                       "nodeAffinity": {"required": {"nodeSelectorTerms": [{"matchExpressions": [
                         {"key": "topology.kubernetes.io/zone", "operator": "In", "values": ["%1$s"]}]}]}}}}
                    """.formatted(zone, i));
        }
        for (int i = 0; i < machines; i++) {
            call("POST", "/api/v1/nodes", """
                    {"metadata": {"name": "%1$s-%2$d",
                       "labels": {"kubernetes.io/hostname": "%1$s-%2$d", "topology.kubernetes.io/zone": "%1$s"}},
                     "status": {"capacity": {"cpu": "64", "memory": "256Gi", "pods": "110"}}}
                    """.formatted(zone, i));
            // The API server taints a new machine as not ready.
            call("PATCH", "/api/v1/nodes/" + zone + "-" + i, "{\"spec\": {\"taints\": null}}");
        }
    }

    Path certificate() {
        return directory.resolve("apiserver.crt");
    }

    Program helm(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("helm", "--kubeconfig=" + kubeconfig, "--timeout=20m"));
        command.addAll(1, List.of(arguments));
        return host.startWithHostFiles(command);
    }

    /** Starts a script that calls helm, kubectl and triad. */
    Program asAdministrator(List<String> script) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                "env",
                "KUBECONFIG=" + kubeconfig,
                "JAVA_HOME=" + UnpackedRelease.JAVA_HOME,
                "TRIAD_CLASS_ARCHIVE=existing"));
        command.addAll(script);
        return host.startWithHostFiles(command);
    }

    JsonNode get(String path) throws IOException, InterruptedException {
        return call("GET", path, "");
    }

    /** Returns the response, which is a Status object if the object does not exist. Any other refusal fails the test. */
    JsonNode call(String method, String path, String body) throws IOException, InterruptedException {
        Program curl = request(method, path, body);
        boolean missing = curl.exitCode() != 0 && curl.output().contains("\"NotFound\"");
        return JSON.readTree(missing ? curl.output() : curl.succeed());
    }

    private Program request(String method, String path, String body) throws IOException {
        String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
        return start(
                "curl",
                "-s",
                "--fail-with-body",
                "--cacert",
                certificate().toString(),
                "-X" + method,
                "-HAuthorization: Bearer " + token,
                "-HContent-Type: " + type,
                "-d",
                body,
                URL + path);
    }

    private Program start(String... command) throws IOException {
        return host.startWithHostFiles(List.of(command));
    }
}
