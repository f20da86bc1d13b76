package io.triadmq.chaos.deploy;

import static io.triadmq.chaos.upgrade.Release.V0_8_0;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.testing.Waiter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Upgrades releases with Helm, against Kubernetes' API server and controllers. Checks every stop of a server.
 *
 * <p>It runs Helm 4 with the API server and controllers of Kubernetes 1.34: a secure 0.8.0 is upgraded while a pod is
 * down, rolled back and resized. With the scheduler too, a standby is added before its machines exist, and gets a bad
 * image.
 */
@Tag("long")
final class HelmRolloutIT {
    private static final String BROKERS = "mq-triadmq-broker-a";
    private static final String NAME_SERVERS = "mq-triadmq-namesrv";
    private static final String POD_0 = BROKERS + "-0";
    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(10);
    /** Longer than the brokers' minReadySeconds. */
    private static final Duration HOLD = Duration.ofSeconds(Long.getLong("triad.rollout.holdSeconds", 15));

    @TempDir
    Path directory;

    private final List<String> stoppedBrokers = new ArrayList<>();
    private UnpackedRelease release;
    private String chart;
    private ControlPlane kubernetes;
    private Kubelet kubelet;

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void upgradesAndRollbacks_keepTheMajorityAndTheRoutes() throws Exception {
        Program.assumeInstalled("helm", "etcd", "kube-apiserver", "kube-controller-manager", "openssl");
        release = UnpackedRelease.unpack(directory);
        chart = release.resolve("deploy/helm/triadmq").toString();
        issueCertificates();
        // The kubelet links the libraries of a pod's image tag.
        Files.move(release.resolve("lib"), release.resolve("lib-" + release.version()));
        Program.start(release.home(), "cp", "-r", V0_8_0.lib().toString(), "lib-0.8.0")
                .succeed();
        try (Lan lan = Lan.create(directory, release)) {
            kubernetes = new ControlPlane(lan, directory.resolve("kubernetes"));
            kubelet = new Kubelet(lan, kubernetes, directory.resolve("cluster/issued"), pod -> checkStop(lan, pod));

            installReleasedChart();
            upgradeWhilePod0IsDown_stopsNoSecondBroker();
            brokenSetting_reachesOneBroker_whichARollbackReplaces();
            moreNodes_restartNoBroker_andTooFewAreRefused();
            rollbackToTheReleasedChart_leavesKubernetesRollingUpdateOff();
        }
    }

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void standby_getsItsOwnZoneAlthoughItsMachinesComeLate_andABadImageStopsOnePod() throws Exception {
        Program.assumeInstalled(
                "helm", "etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler", "openssl");
        release = UnpackedRelease.unpack(directory);
        chart = release.resolve("deploy/helm/triadmq").toString();
        Files.move(release.resolve("lib"), release.resolve("lib-" + release.version()));
        // The test's kubelet tells a pod its zone, so this copy of the chart needs no Kubernetes that does.
        Path zones = Path.of(chart, "templates/_zones.tpl");
        Files.writeString(zones, Files.readString(zones).replace("<1.35.0-0", "<1.34.0-0"));
        try (Lan lan = Lan.create(directory, release)) {
            kubernetes = new ControlPlane(lan, directory.resolve("kubernetes"));
            kubernetes.startScheduler();
            kubernetes.addZone("main", 3);
            kubelet = new Kubelet(lan, kubernetes, directory, pod -> {
                if (pod.startsWith(BROKERS)) {
                    stoppedBrokers.add(pod);
                }
            });
            kubelet.leaveSchedulingToKubernetes();
            finish(
                    0,
                    kubernetes.helm(
                            "install",
                            "mq",
                            chart,
                            "--set=allowAnonymous=true",
                            "--set=zones={main},broker.storage.className=zonal,console.enabled=false",
                            "--set=broker.grpc=false,broker.env.MAX_POSSIBLE_HEAP=256m",
                            "--set=broker.env.JAVA_OPT_EXT=-XX:TieredStopAtLevel=1"));
            await("5 ready pods", () -> kubelet.ready().size() == 5);

            secondZone_stopsNoBrokerUntilItsPodsHaveMachines();
            addLearners();
            manualsBudget_letsADrainEvictTheLearnersAndOneVoter();
            badImage_stopsOneLearner();
        }
    }

    private void secondZone_stopsNoBrokerUntilItsPodsHaveMachines() throws Exception {
        Program upgrade =
                kubernetes.helm("upgrade", "mq", chart, "--reuse-values", "--set=zones={main,far},broker.nodes=6");
        await("the Job's first decision", () -> {
            assertTrue(upgrade.isRunning(), () -> upgrade + "\n" + kubelet);
            return !stoppedBrokers.isEmpty() || kubelet.jobOutput().contains(BROKERS + "-3 is not available");
        });
        hold();
        assertEquals(List.of(), stoppedBrokers);

        kubernetes.addZone("far", 3);
        finish(0, upgrade);

        List<String> zones = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            JsonNode pod = kubernetes.get(ControlPlane.CORE + "pods/" + BROKERS + "-" + i);
            zones.add(Kubelet.zoneOf(pod.at("/spec/nodeName").asString("")));
        }
        assertEquals(List.of("main", "main", "main", "far", "far", "far"), zones);
        assertEquals(Set.of(POD_0, BROKERS + "-1", BROKERS + "-2"), Set.copyOf(stoppedBrokers));
        assertEquals(5, kubelet.ready().size());
        System.out.println(kubelet.jobOutput());
        stoppedBrokers.clear();
    }

    private void addLearners() throws Exception {
        List<String> command = new ArrayList<>(List.of("triad", "node", "add", "--learner", "broker-a"));
        for (int i = 3; i < 6; i++) {
            command.add("n" + i + "-" + BROKERS + "-" + i + "." + BROKERS + ".default.svc.cluster.local:10912");
        }
        kubelet.exec(POD_0, command.toArray(String[]::new)).succeed();
    }

    private void manualsBudget_letsADrainEvictTheLearnersAndOneVoter() throws Exception {
        String budget = "/apis/policy/v1/namespaces/default/poddisruptionbudgets/" + BROKERS;
        assertEquals(0, kubernetes.get(budget).at("/status/disruptionsAllowed").asInt());

        kubernetes.call("PATCH", budget, "{\"spec\":{\"maxUnavailable\":4}}");
        await(
                "the wider budget",
                () -> kubernetes.get(budget).at("/status/disruptionsAllowed").asInt() == 1);
        for (String pod : List.of(POD_0, BROKERS + "-3")) {
            JsonNode answer = kubernetes.call(
                    "POST", ControlPlane.CORE + "pods/" + pod + "/eviction?dryRun=All", """
                    {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "%s"}}""".formatted(pod));
            assertEquals("Success", answer.path("status").asString(""), answer::toString);
        }
        kubernetes.call("PATCH", budget, "{\"spec\":{\"maxUnavailable\":1}}");
    }

    private void badImage_stopsOneLearner() throws Exception {
        Program upgrade = upgrade("image.tag=missing,rollout.imageTag=" + release.version());
        await("the first stop", () -> {
            assertTrue(upgrade.isRunning(), () -> upgrade + "\n" + kubelet);
            return !stoppedBrokers.isEmpty();
        });
        await(
                "the Job's next decision",
                () -> stoppedBrokers.size() > 1
                        || kubelet.jobOutput().matches("(?s).*replacing " + BROKERS + "-3.*-3 does not answer yet.*"));
        hold();

        assertEquals(List.of(BROKERS + "-3"), stoppedBrokers);
        System.out.println(kubelet.jobOutput());
    }

    private void installReleasedChart() throws Exception {
        finish(
                0,
                kubernetes.helm(
                        "install",
                        "mq",
                        V0_8_0.checkout().resolve("ops/deploy/helm/triadmq").toString(),
                        "--set=broker.securitySecret=broker,namesrv.securitySecret=namesrv",
                        "--set=console.enabled=false,broker.grpc=false,broker.env.MAX_POSSIBLE_HEAP=256m"));
        await("5 ready pods", () -> kubelet.ready().size() == 5);
    }

    private void upgradeWhilePod0IsDown_stopsNoSecondBroker() throws Exception {
        kubelet.takeDown(POD_0);
        Program upgrade =
                kubernetes.helm("upgrade", "mq", chart, "--reuse-values", "--set=image.tag=" + release.version());
        await("the wait for pod 0", () -> {
            assertTrue(upgrade.isRunning(), () -> upgrade + "\n" + kubelet);
            return kubelet.jobOutput().contains(POD_0 + " is not available");
        });
        hold();
        assertEquals(List.of(), stoppedBrokers);

        kubelet.schedule(POD_0);
        finish(0, upgrade);
        assertEquals(2, stoppedBrokers.size());
        assertEquals(5, kubelet.ready().size());
        assertEquals(
                Set.of("triadmq:" + release.version()),
                Set.copyOf(kubelet.ready().values()));
        stoppedBrokers.clear();
    }

    private void brokenSetting_reachesOneBroker_whichARollbackReplaces() throws Exception {
        Program upgrade = upgrade("broker.settings.flushDiskType=WRONG");
        await("the first stop", () -> !stoppedBrokers.isEmpty());
        hold();
        upgrade.terminate();
        finish(1, upgrade);

        finish(0, kubernetes.helm("rollback", "mq", "2", "--wait"));
        assertEquals(1, stoppedBrokers.size());
        assertEquals(5, kubelet.ready().size());
        stoppedBrokers.clear();
    }

    private void moreNodes_restartNoBroker_andTooFewAreRefused() throws Exception {
        finish(1, upgrade("broker.nodes=1"));
        assertTrue(kubelet.jobOutput().contains("n1 still votes"), kubelet::toString);

        finish(0, upgrade("broker.nodes=5"));
        assertEquals(5, brokerSet().at("/status/updatedReplicas").asInt());
        assertEquals(List.of(), stoppedBrokers);
    }

    private void rollbackToTheReleasedChart_leavesKubernetesRollingUpdateOff() throws Exception {
        kubernetes.helm("rollback", "mq", "1").succeed();

        assertEquals(
                "triadmq:0.8.0",
                brokerSet().at("/spec/template/spec/containers/0/image").asString(""));
        assertEquals("OnDelete", brokerSet().at("/spec/updateStrategy/type").asString(""));
    }

    private void checkStop(Lan lan, String pod) throws Exception {
        String set = pod.startsWith(BROKERS) ? BROKERS : NAME_SERVERS;
        List<String> others = kubelet.ready().keySet().stream()
                .filter(name -> name.startsWith(set))
                .toList();
        assertEquals(set.equals(BROKERS) ? 2 : 1, others.size(), () -> pod + " stops; " + kubelet);
        if (set.equals(BROKERS)) {
            stoppedBrokers.add(pod);
        } else {
            String metrics = lan.host().shell("curl -s http://" + kubelet.address(others.get(0)) + ":5558/metrics");
            assertTrue(metrics.lines().anyMatch(line -> line.matches("triad_namesrv_topics\\S* [1-9].*")), metrics);
        }
    }

    private void issueCertificates() throws Exception {
        String triad = release.resolve("bin/triad").toString();
        Program.start(directory, triad, "cert", "init", "--dir=cluster").succeed();
        for (String role : List.of("broker", "namesrv")) {
            String hosts =
                    "--hosts=*." + (role.equals("broker") ? BROKERS : NAME_SERVERS) + ".default.svc.cluster.local";
            Program.start(directory, triad, "cert", "issue", role, "--for=" + role, hosts, "--dir=cluster")
                    .succeed();
        }
    }

    private JsonNode brokerSet() throws Exception {
        return kubernetes.get("/apis/apps/v1/namespaces/default/statefulsets/" + BROKERS);
    }

    private Program upgrade(String value) throws Exception {
        return kubernetes.helm("upgrade", "mq", chart, "--reuse-values", "--wait", "--set", value);
    }

    private void finish(int exitCode, Program helm) throws Exception {
        await("the end of helm", () -> !helm.isRunning());
        assertEquals(exitCode, helm.exitCode(), () -> helm + "\n" + kubelet);
    }

    private void hold() throws Exception {
        long end = System.nanoTime() + HOLD.toNanos();
        await("the end of the observation", () -> System.nanoTime() - end > 0);
    }

    private void await(String what, Callable<Boolean> condition) throws Exception {
        Waiter.within(STEP_TIMEOUT).everyMillis(1_000).until(() -> what + "; " + kubelet, () -> {
            if (condition.call()) {
                return true;
            }
            kubelet.sync();
            return false;
        });
        System.out.println(LocalTime.now(ZoneOffset.UTC) + " reached " + what + "; ready: " + kubelet.ready());
    }
}
