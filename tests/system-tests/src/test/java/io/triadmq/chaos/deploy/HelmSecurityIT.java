package io.triadmq.chaos.deploy;

import static io.triadmq.chaos.deploy.ControlPlane.CORE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.chaos.upgrade.Release;
import io.triadmq.testing.Waiter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Installs a secure release as the manual says, and upgrades an open one, against Kubernetes' API server and controllers. */
@Tag("long")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class HelmSecurityIT {
    private static final String SMALL = "--set=broker.env.MAX_POSSIBLE_HEAP=256m";
    private static final String BROKERS = "/apis/apps/v1/namespaces/default/statefulsets/mq-triadmq-broker-a";

    @TempDir
    Path directory;

    private UnpackedRelease release;
    private Lan lan;
    private ControlPlane kubernetes;
    private Kubelet kubelet;

    @BeforeEach
    void startKubernetes() throws Exception {
        Program.assumeInstalled("helm", "kubectl", "etcd", "kube-apiserver", "kube-controller-manager", "openssl");
        release = UnpackedRelease.unpack(directory);
        // The kubelet links the libraries of a pod's image tag.
        Files.move(release.resolve("lib"), release.resolve("lib-" + release.version()));
        Files.createSymbolicLink(release.resolve("lib"), Path.of("lib-" + release.version()));
        lan = Lan.create(directory, release);
        kubernetes = new ControlPlane(lan, directory.resolve("kubernetes"));
    }

    @AfterEach
    void closeNetwork() throws Exception {
        if (lan != null) {
            lan.close();
        }
    }

    @Test
    void installScript_givesASecureCluster_thatServesOnlyTheClientsThatItDescribes() throws Exception {
        String printed = install("cluster", SMALL).succeed();
        assertFalse(printed.contains(Files.readString(directory.resolve("cluster/secrets/admin.password"))
                .strip()));
        kubelet = new Kubelet(lan, kubernetes, storedSecrets(), _ -> {});
        await("5 ready pods", () -> kubelet.ready().size() == 5);

        QuickStart user = firstClient();
        Program.awaitSuccess("status", List.of(), () -> user.start("triad", "status"));
        user.createTopicAndGroup();
        user.assertReceives(user.send(8));
        // No kube-proxy runs, so the broker group's Service leads to one pod.
        String service = "mq-triadmq-broker-a-clients.default.svc.cluster.local";
        user.client().shell("echo " + kubelet.address("mq-triadmq-broker-a-0") + " " + service + " >>/etc/hosts");
        user.assertRocketMqClientSends(printed);
        Outsider outsider = Outsider.on(lan);
        outsider.assertGetsNothingFrom(kubelet.machine("mq-triadmq-broker-a-0"));
        outsider.assertGetsNothingFrom(kubelet.machine("mq-triadmq-namesrv-0"));
    }

    @Test
    void installScript_keepsTheSecretsOfARelease_andCertifiesItsNewNames() throws Exception {
        String noJobs = "--set=rollout.enabled=false";
        install("cluster", noJobs).succeed();
        JsonNode first = kubernetes.get(CORE + "secrets/mq-broker").get("data");

        assertTrue(install("other", noJobs).endWith(2).contains("give the DIR that installed the release"));
        assertTrue(install("cluster", "--kube-context=b").endWith(2).contains("would reach only helm"));
        install("cluster", noJobs).succeed();
        assertEquals(first, kubernetes.get(CORE + "secrets/mq-broker").get("data"));

        install("cluster", noJobs, "--set=broker.groups=2,external.host=mq.example.org")
                .succeed();
        Path stored = storedSecrets().resolve("mq-broker");
        String names = Program.start(stored, "openssl", "x509", "-in", "broker.pem", "-noout", "-ext", "subjectAltName")
                .succeed();
        for (String name : List.of("*.mq-triadmq-broker-b.default", "broker-b-clients.default", "mq.example.org")) {
            assertTrue(names.contains(name), names);
        }
        assertEquals(
                first.get("cluster.key"),
                kubernetes.get(CORE + "secrets/mq-broker").at("/data/cluster.key"));
    }

    @Test
    void installScript_rotatesTheClusterKey_andRefusesAFileWithoutTheNewestKey() throws Exception {
        String noJobs = "--set=rollout.enabled=false";
        install("cluster", noJobs).succeed();
        Path file = directory.resolve("cluster/secrets/cluster.key");
        String old = Files.readString(file);
        String next = "# January\r\n" + "5a".repeat(32) + "\r\n";

        Files.writeString(file, next);
        assertTrue(install("cluster", noJobs).endWith(2).contains("lacks the newest key"));
        for (String keys : List.of(next + old, next)) {
            Files.writeString(file, keys);
            install("cluster", noJobs).succeed();
            assertEquals(keys, Files.readString(storedSecrets().resolve("mq-broker/cluster.key")));
        }
        Files.writeString(file, old);
        assertTrue(install("cluster", noJobs).endWith(2).contains("lacks the newest key"));
    }

    @Test
    void openRelease_isUpgradedOnlyWithTheValue_andKeepsServing() throws Exception {
        Path old = Release.V0_8_0.checkout().resolve("ops");
        Program.start(release.home(), "cp", "-rL", old + "/target/dist/lib", "lib-0.8.0")
                .succeed();
        Files.copy(old.resolve("deploy/docker/entrypoint.sh"), release.resolve("deploy/docker/entrypoint-0.8.0.sh"));
        Program.start(release.home(), "chmod", "-R", "a+rX", ".").succeed();
        List<String> sent = new ArrayList<>();
        Machine client = lan.add("client");
        kubernetes.helm("install", "mq", old + "/deploy/helm/triadmq", SMALL).succeed();
        QuickStart user = new QuickStart(client, consoleVariables().get("NAMESRV_ADDR"));
        kubelet = new Kubelet(lan, kubernetes, directory, _ -> sent.addAll(user.send(4)));
        await("5 ready pods", () -> kubelet.ready().size() == 5);
        Program.awaitSuccess("status", List.of(), () -> user.start("triad", "status"));
        user.createTopicAndGroup();
        JsonNode before = kubernetes.get(BROKERS).get("spec");
        String chart = release.resolve("deploy/helm/triadmq").toString();

        String refusal = kubernetes.helm("upgrade", "mq", chart, SMALL).endWith(1);
        assertTrue(refusal.contains("--set allowAnonymous=true"), refusal);
        assertTrue(install("cluster", SMALL).endWith(2).contains("security.md#secure-a-running-cluster"));
        assertEquals(before, kubernetes.get(BROKERS).get("spec"));

        Program upgrade = kubernetes.helm("upgrade", "mq", chart, "--reuse-values", "--set=allowAnonymous=true");
        await("the end of helm", () -> !upgrade.isRunning());
        upgrade.succeed();
        assertEquals(
                Set.of("triadmq:" + release.version()),
                Set.copyOf(kubelet.ready().values()));
        assertEquals(5 * 4, sent.size(), "sends before the stop of each server");
        sent.addAll(user.send(4));
        user.assertReceives(sent.stream().sorted().toList());
    }

    private Program install(String secrets, String... options) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                release.resolve("deploy/helm/install.sh").toString(),
                "mq",
                "default",
                directory.resolve(secrets).toString()));
        command.addAll(List.of(options));
        return kubernetes.asAdministrator(command);
    }

    /** Writes the Secrets of the API server into a directory each. */
    private Path storedSecrets() throws Exception {
        Path secrets = directory.resolve("stored");
        for (String name : List.of("mq-broker", "mq-namesrv", "mq-console", "mq-admin")) {
            Path secret = Files.createDirectories(secrets.resolve(name));
            for (Map.Entry<String, JsonNode> file :
                    kubernetes.get(CORE + "secrets/" + name).get("data").properties()) {
                Files.write(
                        secret.resolve(file.getKey()),
                        Base64.getDecoder().decode(file.getValue().asString("")));
            }
        }
        return secrets;
    }

    /** A client with the Secrets and the variables of the console's pod. */
    private QuickStart firstClient() throws Exception {
        Machine client = lan.add("client");
        Program.start(directory, "cp", "-r", "stored/mq-console", client.file("/etc/triadmq") + "")
                .succeed();
        client.shell("chmod -R a+rX /etc/triadmq");
        Map<String, String> variables = consoleVariables();
        for (String name : List.of("TRIAD_ACCESS_KEY", "TRIAD_SECRET_KEY")) {
            variables.put(name, Files.readString(directory.resolve("stored/mq-admin/" + name)));
        }
        return new QuickStart(client, variables);
    }

    private Map<String, String> consoleVariables() throws Exception {
        JsonNode console = kubernetes
                .get("/apis/apps/v1/namespaces/default/deployments/mq-triadmq-console")
                .at("/spec/template/spec/containers/0");
        return Kubelet.environment(console, "client", kubernetes.get(CORE + "configmaps/mq-triadmq-topology"));
    }

    private void await(String what, Callable<Boolean> condition) throws Exception {
        Waiter.within(Duration.ofMinutes(15)).everyMillis(1_000).until(() -> what + "; " + kubelet, () -> {
            kubelet.sync();
            return condition.call();
        });
    }
}
