package io.triadmq.chaos.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.ops.cli.Triad;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/**
 * Runs {@code helm lint} and {@code helm template} on the chart, and restores a lost cluster with its init container. No
 * Kubernetes runs, so the test starts and probes those pods itself. {@code .ci/guest} runs the chart under a real kubelet.
 */
@Tag("long")
final class HelmIT {
    private static final String BROKER = "/spec/template/spec/containers/0";
    private static final String RESTORE = "/spec/template/spec/initContainers/0";

    @TempDir
    static Path directory;

    private static UnpackedRelease release;
    private static String chart;

    @BeforeAll
    static void unpack() throws Exception {
        Program.assumeInstalled("helm");
        release = UnpackedRelease.unpack(directory);
        chart = release.resolve("deploy/helm/triadmq").toString();
    }

    @Test
    void chart_passesLint() throws Exception {
        Program.start(directory, "helm", "lint", "--strict", chart, "--set=allowAnonymous=true")
                .succeed();
    }

    @Test
    void eachGroup_hasItsOwnBudgetAntiAffinityAndVolumes() throws Exception {
        Map<String, JsonNode> objects = render("--set", "broker.groups=2,podMonitor.enabled=true");

        for (String group : List.of("broker-a", "broker-b")) {
            JsonNode set = objects.get("StatefulSet/mq-triadmq-" + group).get("spec");
            JsonNode budget =
                    objects.get("PodDisruptionBudget/mq-triadmq-" + group).get("spec");
            JsonNode selector = set.get("selector");
            assertEquals(
                    group, selector.at("/matchLabels/triadmq~1broker-group").asString(""));
            assertEquals(selector, budget.get("selector"));
            assertEquals(1, budget.get("maxUnavailable").asInt());
            JsonNode apart = set.at("/template/spec/affinity/podAntiAffinity");
            assertEquals(selector, apart.at("/requiredDuringSchedulingIgnoredDuringExecution/0/labelSelector"));
            assertEquals(
                    "store", set.at("/volumeClaimTemplates/0/metadata/name").asString(""));
            assertEquals("v1", set.at("/volumeClaimTemplates/0/apiVersion").asString(""));
            assertEquals(
                    "PersistentVolumeClaim",
                    set.at("/volumeClaimTemplates/0/kind").asString(""));
            assertEquals(
                    "triadmq:" + release.version(),
                    set.at("/template/spec/containers/0/image").asString(""));
        }
        assertTrue(objects.containsKey("PodMonitor/mq-triadmq"));
    }

    @ParameterizedTest
    @CsvSource({"'a,b,c', 3, 1", "'a,b,c', 5, 2", "'a,b', 4, 2", "'a,b', 6, 3"})
    void zones_limitThePodsOfEachZone_andKeepTheUsersNodeAffinity(String zones, int nodes, int perZone)
            throws Exception {
        String terms = "affinity/nodeAffinity/requiredDuringSchedulingIgnoredDuringExecution/nodeSelectorTerms";
        Map<String, JsonNode> objects = render(
                "--kube-version=1.35.0",
                "--set=zones={" + zones + "},broker.groups=2,broker.nodes=" + nodes,
                "--set=broker." + terms.replace('/', '.') + "[0].matchExpressions[0].key=disk");
        JsonNode brokers = objects.get("StatefulSet/mq-triadmq-broker-b");
        Map.of(brokers, perZone, objects.get("StatefulSet/mq-triadmq-namesrv"), 1)
                .forEach((set, limit) -> {
                    JsonNode spread = set.at("/spec/template/spec/topologySpreadConstraints/0");
                    JsonNode allowed = set.at("/spec/template/spec/" + terms).findValue("values");
                    assertEquals(set.at("/spec/selector"), spread.get("labelSelector"));
                    assertEquals(limit, spread.get("maxSkew").asInt());
                    assertEquals("[" + zones + "]", allowed.toString().replace("\"", ""));
                    assertTrue(spread.get("minDomains").asInt() > allowed.size());
                });
        assertEquals(
                List.of("disk", "topology.kubernetes.io/zone"),
                brokers.at("/spec/template/spec/" + terms).findValuesAsString("key"));
        assertTrue(container(brokers)
                .findValuesAsString("fieldPath")
                .contains("metadata.labels['topology.kubernetes.io/zone']"));
    }

    @Test
    void outboxRelay_isOptional_andGetsACommandThatParses() throws Exception {
        assertFalse(render().toString().contains("outbox"));
        Path values = Files.writeString(directory.resolve("relays.yaml"), """
                outboxRelays:
                  shop:
                    url: jdbc:mariadb://db/shop?user=relay&sslMode=verify-full
                    existingSecret: shop-relay
                    securitySecret: shop-tls
                    args: [--driver=/drivers/mariadb.jar, --poll-millis, 100]
                    env: {TRIAD_CLI_OPTS: -Xmx300m}
                    podLabels: {team: shop}
                    volumes: [{name: drivers, persistentVolumeClaim: {claimName: drivers}}]
                    volumeMounts: [{name: drivers, mountPath: /drivers}]
                  paused: {url: "jdbc:postgresql://db/other", group: Other_Shop, replicas: 0}
                """);
        Map<String, JsonNode> objects = render("--values", values.toString());

        JsonNode shop = objects.get("Deployment/mq-triadmq-outbox-shop");
        String[] words = arguments(container(shop)).stream().skip(1).toArray(String[]::new);
        assertEquals(
                "shop",
                Triad.commandLineFor(words)
                        .parseArgs(words)
                        .subcommand()
                        .subcommand()
                        .matchedOptionValue("--group", ""));
        assertEquals(
                "jdbc:mariadb://db/shop?user=relay&sslMode=verify-full",
                environment(objects, shop, "pod").get("TRIAD_JDBC_URL"));
        assertEquals(
                List.of("logs", "tmp", "security", "drivers"),
                container(shop).get("volumeMounts").findValuesAsString("name"));
        assertEquals("shop", shop.at("/spec/template/metadata/labels/team").asString(""));
        assertEquals(2, shop.at("/spec/replicas").asInt());
        JsonNode paused = objects.get("Deployment/mq-triadmq-outbox-paused");
        assertEquals("0", paused.at("/spec/replicas").asString(""));
        assertTrue(arguments(container(paused)).contains("--group=Other_Shop"));
    }

    @Test
    void brokerName_namesEveryObjectOfItsBrokerGroups() throws Exception {
        Map<String, JsonNode> objects = render("--set", "broker.name=triad-a,broker.groups=2");

        for (String group : List.of("triad-a", "triad-b")) {
            Map<String, String> variables = environment(objects, objects.get("StatefulSet/mq-triadmq-" + group), "pod");
            assertEquals(group, variables.get("TRIAD_CONF_brokerName"));
            assertTrue(variables.get("TRIAD_CONF_dLegerPeers").startsWith("n0-mq-triadmq-" + group + "-0."));
        }
        assertFalse(objects.toString().contains("broker-a"));
    }

    @Test
    void podValues_reachOnlyTheirComponent_andChangeNoImmutableField() throws Exception {
        String broker = "StatefulSet/mq-triadmq-broker-a";
        String apart = "requiredDuringSchedulingIgnoredDuringExecution";
        Map<String, JsonNode> plain = render();
        Map<String, JsonNode> objects = render(
                "--set",
                "broker.podLabels.team=7,broker.podAnnotations.inject=false,broker.priorityClassName=high,"
                        + "broker.nodeSelector.disk=ssd,broker.affinity.podAntiAffinity." + apart
                        + "[0].topologyKey=rack");

        JsonNode pod = objects.get(broker).at("/spec/template");
        assertEquals("7", pod.at("/metadata/labels/team").stringValue(null));
        assertEquals("false", pod.at("/metadata/annotations/inject").stringValue(null));
        assertEquals("5557", pod.at("/metadata/annotations/prometheus.io~1port").stringValue(null));
        assertEquals("high", pod.at("/spec/priorityClassName").asString(""));
        assertEquals("ssd", pod.at("/spec/nodeSelector/disk").asString(""));
        assertEquals(
                List.of("kubernetes.io/hostname", "rack"),
                pod.at("/spec/affinity/podAntiAffinity/" + apart).findValuesAsString("topologyKey"));
        for (String field : List.of("/spec/selector", "/spec/volumeClaimTemplates")) {
            assertEquals(plain.get(broker).at(field), objects.get(broker).at(field));
        }
        assertEquals(plain.get("StatefulSet/mq-triadmq-namesrv"), objects.get("StatefulSet/mq-triadmq-namesrv"));
    }

    @Test
    void groupAddresses_areThoseOfTheRenderedServices() throws Exception {
        Map<String, JsonNode> objects = render("--set", "broker.groups=2,external.host=mq.example.org");
        JsonNode set = objects.get("StatefulSet/mq-triadmq-broker-b");
        JsonNode inside = objects.get("Service/mq-triadmq-broker-b-clients").get("spec");
        JsonNode outside = objects.get("Service/mq-triadmq-broker-b-external").get("spec");

        assertEquals(set.at("/spec/selector/matchLabels"), inside.get("selector"));
        assertEquals(inside.get("selector"), outside.get("selector"));
        assertEquals(
                "mq-triadmq-broker-b-clients.queues.svc.cluster.local:" + inside.at("/ports/1/port"),
                environment(objects, set, "pod").get("TRIAD_CONF_groupAddress"));
        assertEquals(30912, outside.at("/ports/0/nodePort").asInt());
        assertEquals("mq.example.org:30912", environment(objects, set, "pod").get("TRIAD_CONF_externalGroupAddress"));
        assertEquals(
                objects.get("Service/mq-triadmq-namesrv-external")
                        .at("/spec/ports/0/port")
                        .asString(""),
                environment(objects, objects.get("StatefulSet/mq-triadmq-namesrv"), "pod")
                        .get("TRIAD_CONF_externalListenPort"));
    }

    @Test
    void grpc_isInTheGroupsServices_andHasOneNodePortForAllGroups() throws Exception {
        Map<String, JsonNode> objects =
                render("--set", "broker.groups=2,external.host=mq.example.org,external.grpcPort=30081");

        assertEquals(
                environment(objects, objects.get("StatefulSet/mq-triadmq-broker-b"), "pod")
                        .get("TRIAD_CONF_grpcPort"),
                objects.get("Service/mq-triadmq-broker-b-clients")
                        .at("/spec/ports/2/port")
                        .asString(""));
        JsonNode first = objects.get("Service/mq-triadmq-broker-a-external").at("/spec/ports");
        JsonNode second = objects.get("Service/mq-triadmq-broker-b-external").at("/spec/ports");
        assertEquals(30081, first.at("/1/nodePort").asInt());
        assertEquals(1, second.size());
    }

    @Test
    void argoCd_runsTheRolloutDuringTheSync_afterItsRightsAndItsPreparation() throws Exception {
        Map<String, JsonNode> objects = render("--set", "broker.shareProcessNamespace=true");

        Map.of(
                        "Job/mq-triadmq-rollout",
                        "Sync",
                        "Job/mq-triadmq-rollout-prepare",
                        "PreSync",
                        "Role/mq-triadmq-rollout",
                        "PreSync")
                .forEach((name, hook) -> assertEquals(
                        hook,
                        objects.get(name)
                                .at("/metadata/annotations/argocd.argoproj.io~1hook")
                                .asString("")));
        assertTrue(objects.get("StatefulSet/mq-triadmq-broker-a")
                .at("/spec/template/spec/shareProcessNamespace")
                .asBoolean());
    }

    @Test
    void grpcTurnedOff_leavesNoPort() throws Exception {
        Map<String, JsonNode> objects = render("--set", "broker.grpc=false");

        assertEquals(
                "0",
                environment(objects, objects.get("StatefulSet/mq-triadmq-broker-a"), "pod")
                        .get("TRIAD_CONF_grpcPort"));
        assertFalse(objects.toString().contains("8081"));
    }

    @Test
    void securitySecrets_areMountedWhereTheGeneratedSettingsExpectThem() throws Exception {
        Map<String, JsonNode> objects =
                render("--set", "broker.securitySecret=b,namesrv.securitySecret=n,console.securitySecret=c");

        Map.of(
                        "StatefulSet/mq-triadmq-broker-a",
                        "b",
                        "StatefulSet/mq-triadmq-namesrv",
                        "n",
                        "Deployment/mq-triadmq-console",
                        "c")
                .forEach((name, secret) -> {
                    JsonNode pod = objects.get(name).at("/spec/template/spec");
                    assertEquals(secret, pod.at("/volumes/2/secret/secretName").asString(""));
                    assertEquals(
                            "/etc/triadmq",
                            pod.at("/containers/0/volumeMounts/2/mountPath").asString(""));
                });
        assertEquals(
                "/etc/triadmq/broker.security.properties",
                objects.get("StatefulSet/mq-triadmq-broker-a")
                        .at("/spec/template/spec/containers/0/args/2")
                        .asString(""));
    }

    @Test
    void allowAnonymous_reachesOnlyServersWithoutSecrets_andIsNeedlessWithOwnSettings() throws Exception {
        Map<String, JsonNode> objects = render("--set=broker.securitySecret=b");
        assertFalse(objects.get("StatefulSet/mq-triadmq-broker-a").toString().contains("ANONYMOUS"));
        assertEquals(
                "true",
                environment(objects, objects.get("StatefulSet/mq-triadmq-namesrv"), "pod")
                        .get("TRIAD_ALLOW_ANONYMOUS"));

        String own = "--set=allowAnonymous=false,broker.settings.authorizationEnabled=true,"
                + "namesrv.env.TRIAD_CONF_AUTHENTICATION_ENABLED=true";
        assertFalse(render(own).toString().contains("ANONYMOUS"));
    }

    @Test
    void settings_reachThePodAsTheyWereWritten() throws Exception {
        Path values = Files.writeString(
                directory.resolve("values.yaml"),
                "broker:\n  settings:\n    mappedFileSizeCommitLog: 1073741824\n    zone: 'a: \"b\" $(POD_NAME)'\n");

        Map<String, JsonNode> objects = render("-f", values.toString());
        Map<String, String> variables = environment(objects, objects.get("StatefulSet/mq-triadmq-broker-a"), "pod");

        assertEquals("1073741824", variables.get("TRIAD_CONF_mappedFileSizeCommitLog"));
        assertEquals("a: \"b\" $(POD_NAME)", variables.get("TRIAD_CONF_zone"));
        assertEquals("worker", variables.get("TRIAD_MACHINE_NAME"));
    }

    @Test
    void moreNodesAndGroups_changeNoPodTemplate_andOnlyTheJobReplacesPods() throws Exception {
        Map<String, JsonNode> small = render();
        Map<String, JsonNode> large = render("--set", "broker.nodes=5,broker.groups=2,rollout.enabled=false");

        for (String name : List.of("StatefulSet/mq-triadmq-broker-a", "StatefulSet/mq-triadmq-namesrv")) {
            JsonNode set = small.get(name);
            assertEquals(set.at("/spec/template"), large.get(name).at("/spec/template"));
            assertEquals("OnDelete", set.at("/spec/updateStrategy/type").asString(""));
            String preStop =
                    container(set).at("/lifecycle/preStop/exec/command").toString();
            assertTrue(preStop.contains("sleep"), preStop);
            assertEquals(name.contains("broker"), preStop.contains("triad node prepare-stop"), preStop);
        }
        assertEquals(
                "triadmq:" + release.version(),
                container(small.get("Job/mq-triadmq-rollout")).get("image").asString(""));
        assertFalse(large.containsKey("Role/mq-triadmq-rollout"));
    }

    @Test
    void subscriptionMode_isTheBrokersDefault_unlessTheValuesChooseOne() throws Exception {
        assertNull(subscriptionMode());
        assertNull(subscriptionMode("--set", "broker.settings.subscription\\.rejectConflicts=auto"));
        assertEquals("true", subscriptionMode("--set", "broker.settings.subscription\\.rejectConflicts=true"));
    }

    private String subscriptionMode(String... options) throws Exception {
        Map<String, JsonNode> objects = render(options);
        return environment(objects, objects.get("StatefulSet/mq-triadmq-broker-a"), "pod")
                .get("TRIAD_CONF_subscription__rejectConflicts");
    }

    @Test
    void restore_runsInEveryBrokerGroup_withTheBrokersSettingsSecretsAndVolume() throws Exception {
        Map<String, JsonNode> objects = render(
                "--set",
                "broker.groups=2,broker.securitySecret=b,broker.existingSecret=keys,broker.archiveUrl=s3://b/new,"
                        + "broker.restore.url=s3://b/old,broker.restore.time=2026-12-17 10:00 +0800");

        for (String group : List.of("broker-a", "broker-b")) {
            JsonNode set = objects.get("StatefulSet/mq-triadmq-" + group);
            JsonNode restore = set.at(RESTORE);
            assertEquals(
                    "triad|backup|restore|s3://b/old|--if-new|--time=2026-12-17 10:00 +0800"
                            + "|--config=/etc/triadmq/broker.security.properties",
                    String.join("|", arguments(restore)));
            assertEquals(container(set).get("volumeMounts"), restore.get("volumeMounts"));
            assertEquals("keys", restore.at("/envFrom/0/secretRef/name").asString(""));
            assertTrue(Kubelet.environment(restore, "pod", objects.get("ConfigMap/mq-triadmq-topology"))
                    .entrySet()
                    .containsAll(environment(objects, set, "pod").entrySet()));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "allowAnonymous=false | --set allowAnonymous=true",
                "allowAnonymous=null | deploy/helm/install.sh",
                "allowAnonymous=false,broker.securitySecret=b | namesrv.securitySecret is empty",
                "broker.nodes=2 | nodes",
                "broker.nodes=4 | any other layout an odd number",
                "zones={east,west} | two zones need 4 or 6",
                "zones={a,b,c},namesrv.replicas=1 | namesrv.replicas above 1",
                "broker.name=namesrv | uses the name namesrv itself",
                "broker.podLabels.triadmq/broker-group=x | sets triadmq/broker-group itself",
                "broker.grups=2 | grups",
                "broker.settings.listenPort=1 | sets listenPort itself",
                "broker.restore.url=s3://b/old | needs a new broker.archiveUrl",
                "broker.restore.url=s3://b/old,broker.archiveUrl=s3://b/old/ | needs a new broker.archiveUrl",
                "broker.restore.url=s3://b/old,broker.archiveUrl=s3://b/new,broker.restore.time=10m | with its zone"
            })
    void wrongValue_isRefusedByName(String value, String cause) throws Exception {
        String refusal = Program.start(
                        directory, "helm", "template", "mq", chart, "--set", "allowAnonymous=true," + value)
                .endWith(1);

        assertTrue(refusal.contains(cause), refusal);
    }

    /** A directory that all pods see stands in for the bucket. */
    @Test
    void lostCluster_isRestoredOnce_andALaterLostVolumeIsRefilled(
            @TempDir(factory = SharedByMachines.class) Path bucket) throws Exception {
        Program.start(directory, "chown", "3000:3000", bucket.toString()).succeed();
        String small = "broker.env.MAX_POSSIBLE_HEAP=256m,namesrv.replicas=1,broker.settings.archiveInterval=200,"
                + "broker.settings.mappedFileSizeCommitLog=8388608,";
        Map<String, JsonNode> lost = render("--set", small + "broker.archiveUrl=s3://b/old");
        Map<String, JsonNode> restored =
                render("--set", small + "broker.archiveUrl=s3://b/new,broker.restore.url=s3://b/old");
        try (Lan lan = Lan.create(Files.createDirectory(directory.resolve("restore")), release)) {
            JsonNode namesrvSet = lost.get("StatefulSet/mq-triadmq-namesrv");
            JsonNode brokerSet = lost.get("StatefulSet/mq-triadmq-broker-a");
            QuickStart user = new QuickStart(
                    lan.add("client"), environment(lost, brokerSet, "").get("NAMESRV_ADDR"));
            Container namesrv = pod(lan, lost, namesrvSet, 0);
            List<Pod> pods = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                pods.add(new Pod(pod(lan, lost, brokerSet, i), bucket));
                // As on a new ext4 volume.
                pods.get(i).container().machine().shell("mkdir -m 700 /home/rocketmq/store/lost+found");
            }
            Program oldNameServer = run(namesrv, namesrvSet);
            List<Program> brokers = new ArrayList<>();
            for (Pod pod : pods) {
                brokers.add(pod.start(lost, BROKER));
            }
            awaitReady(lan, pods, brokers, brokerSet);
            user.createTopicAndGroup();
            List<String> sent = new ArrayList<>(user.send(20));
            Program.await("the archive", brokers, () -> pods.get(0).hasArchived("old", 20));
            oldNameServer.stop();
            loseVolumes(pods, brokers);

            run(namesrv, namesrvSet);
            for (Pod pod : pods) {
                String output = pod.start(restored, RESTORE).succeed();
                assertTrue(output.contains("its group id is"), output);
                if (brokers.isEmpty()) {
                    output = pod.start(restored, RESTORE).succeed();
                    assertTrue(output.contains("its store has data"), output);
                    brokers.add(pod.start(restored, BROKER));
                }
            }
            // Two running nodes would elect a leader, and refill the third instead.
            for (Pod pod : pods.subList(1, pods.size())) {
                brokers.add(pod.start(restored, BROKER));
            }
            awaitReady(lan, pods, brokers, brokerSet);
            sent.addAll(user.send(5));

            loseVolumes(pods.subList(2, 3), brokers.subList(2, 3));
            String refilled = pods.get(2).start(restored, RESTORE).succeed();
            assertTrue(refilled.contains("refills this node"), refilled);
            brokers.add(pods.get(2).start(restored, BROKER));
            awaitReady(lan, pods, brokers, brokerSet);
            user.assertReceives(sent.stream().sorted().toList());

            loseVolumes(pods, brokers);
            String refusal = pods.get(0).start(restored, RESTORE).endWith(1);
            assertTrue(refusal.contains("has already run"), refusal);
        }
    }

    /** Each {@link Machine} has its own /tmp, but not its own /var/tmp. */
    static final class SharedByMachines implements TempDirFactory {
        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context) throws IOException {
            return Files.createTempDirectory(Path.of("/var/tmp"), "triad-bucket");
        }
    }

    /** A pod of broker-a, whose volume outlives its containers. */
    private record Pod(Container container, Path bucket) {
        /** Starts the rendered container at this JSON pointer. */
        Program start(Map<String, JsonNode> objects, String pointer) throws IOException {
            JsonNode spec = objects.get("StatefulSet/mq-triadmq-broker-a").at(pointer);
            List<String> command = new ArrayList<>(List.of("env"));
            Kubelet.environment(spec, container.machine().name(), objects.get("ConfigMap/mq-triadmq-topology"))
                    .forEach((name, value) -> command.add(name + "=" + value));
            command.add("/opt/triadmq/deploy/docker/entrypoint.sh");
            command.addAll(arguments(spec));
            command.replaceAll(word -> word.replace("s3://b", bucket.toString()));
            return container.exec(command);
        }

        boolean hasArchived(String archive, int messages) throws Exception {
            Program rehearsal =
                    container.exec("triad", "backup", "verify", bucket + "/" + archive, "--rehearse", "/tmp");
            return rehearsal.exitCode() == 0 && rehearsal.output().strip().endsWith(" " + messages);
        }
    }

    private static void awaitReady(Lan lan, List<Pod> pods, List<Program> brokers, JsonNode set) throws Exception {
        for (Pod pod : pods) {
            Program.await("readiness", brokers, () -> isReady(lan, pod.container(), set));
        }
        Program.awaitSuccess("status", brokers, () -> pods.get(0).container().exec("triad", "status"));
    }

    /** Stops the brokers, and removes them from their list. */
    private static void loseVolumes(List<Pod> pods, List<Program> brokers) throws Exception {
        brokers.forEach(Program::terminate);
        for (Program broker : brokers) {
            broker.exitCode();
        }
        brokers.clear();
        for (Pod pod : pods) {
            pod.container().machine().shell("find /home/rocketmq/store -mindepth 1 -delete");
        }
    }

    private static Map<String, JsonNode> render(String... options) throws IOException, InterruptedException {
        return renderChart(directory, chart, options);
    }

    /** The rendered objects by {@code KIND/NAME}. The servers are open unless the options say otherwise. */
    static Map<String, JsonNode> renderChart(Path directory, String chart, String... options)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("helm", "template", "mq", chart, "--namespace", "queues"));
        command.add("--set=allowAnonymous=true");
        command.addAll(List.of(options));
        Map<String, JsonNode> objects = new HashMap<>();
        for (JsonNode object : new YAMLMapper()
                .readerFor(JsonNode.class)
                .<JsonNode>readValues(Program.start(directory, command).succeed())
                .readAll()) {
            objects.put(
                    object.path("kind").asString("") + "/"
                            + object.at("/metadata/name").asString(""),
                    object);
        }
        return objects;
    }

    private static Container pod(Lan lan, Map<String, JsonNode> objects, JsonNode set, int ordinal)
            throws IOException, InterruptedException {
        String name = set.at("/metadata/name").asString("") + "-" + ordinal;
        String dnsName = name + "." + set.at("/spec/serviceName").asString("") + ".queues.svc.cluster.local";
        Container pod = new Container(lan.add(name, dnsName), environment(objects, set, name));
        // The root file system is read-only, so only the volumes below this directory can be written.
        pod.machine().shell("chown 0:0 /home/rocketmq");
        return pod;
    }

    private static Program run(Container pod, JsonNode set) throws IOException {
        return pod.run(arguments(container(set)));
    }

    private static List<String> arguments(JsonNode container) {
        List<String> arguments = new ArrayList<>();
        container.get("args").forEach(argument -> arguments.add(argument.asString("")));
        return arguments;
    }

    private static boolean isReady(Lan lan, Container pod, JsonNode set) throws Exception {
        JsonNode get = container(set).at("/readinessProbe/httpGet");
        for (JsonNode port : container(set).get("ports")) {
            if (port.get("name").equals(get.get("port"))) {
                String address = lan.addressOf(pod.machine()) + ":" + port.get("containerPort");
                return lan.host()
                                .httpStatus(
                                        "http://" + address + get.get("path").asString(""))
                        == 200;
            }
        }
        throw new AssertionError("the readiness probe names an unknown port");
    }

    private static Map<String, String> environment(Map<String, JsonNode> objects, JsonNode set, String podName) {
        return Kubelet.environment(container(set), podName, objects.get("ConfigMap/mq-triadmq-topology"));
    }

    private static JsonNode container(JsonNode set) {
        return set.at(BROKER);
    }
}
