package io.triadmq.chaos.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The image's content, and its tools under a user id without an account. */
@Tag("long")
final class ImageIT {
    /** Runs the command of "kubectl OPTION OPTION exec POD OPTION -- COMMAND" here. */
    private static final String KUBECTL = "#!/bin/sh\n[ \"$3\" = exec ] && shift 6 && exec \"$@\"\n";

    @TempDir
    static Path directory;

    private static UnpackedRelease release;

    @BeforeAll
    static void unpack() throws Exception {
        release = UnpackedRelease.unpack(directory);
    }

    @Test
    void firstStage_makesTheRelease_fromItsDirectoryOrACheckout_withoutOtherFiles() throws Exception {
        Files.writeString(Files.createDirectory(release.resolve("cluster")).resolve("ca.key"), "secret");
        for (Path context : List.of(release.home(), UnpackedRelease.CHECKOUT.resolve("ops"))) {
            Path root = Files.createTempDirectory(directory, "stage");
            Program.start(directory, "sh", "-ec", firstStage(root), "sh", context.toString())
                    .succeed();

            for (String file : List.of("NOTICE", "bin/mqbroker", "conf/broker.conf", "deploy/docker/setup.sh")) {
                assertTrue(Files.isRegularFile(root.resolve("release/" + file)), file + " from " + context);
            }
            assertTrue(Files.exists(root.resolve("release/lib/chaos")));
            assertFalse(Files.exists(root.resolve("release/cluster")));
            assertFalse(Files.exists(root.resolve("release/lib/Dockerfile")));
        }
    }

    /** The Dockerfile's first stage as a script that reads no ignore file, like Docker's legacy builder. */
    private static String firstStage(Path root) throws Exception {
        String stage = Files.readString(release.resolve("deploy/docker/Dockerfile"))
                .split("(?m)^FROM .*", -1)[1]
                .replaceAll(" /(context|release)", " " + root + "/$1")
                .replaceAll(
                        "(?m)^COPY (.*) (\\S+)$",
                        "mkdir -p $2; for s in $1; do if [ -d \\$s ]; then cp -R \\$s/. $2;"
                                + " elif [ -e \\$s ]; then cp \\$s $2; fi; done")
                .replaceAll("(?m)^RUN ", "");
        return "cd \"$1\"\n" + stage;
    }

    @Test
    void arbitraryUser_runsABroker_andTheToolsCheckIt_andTheKubectlSampleCrashesIt() throws Exception {
        try (Lan lan = Lan.create(directory, release)) {
            Map<String, String> variables = Map.of(
                    "NAMESRV_ADDR", "127.0.0.1:9876",
                    "TRIAD_ALLOW_ANONYMOUS", "true",
                    "MAX_POSSIBLE_HEAP", "256m",
                    "TRIAD_CONF_brokerName", "shop",
                    "TRIAD_CONF_transactionTimeOut", "1000",
                    "TRIAD_CONF_transactionCheckInterval", "1000");
            Container container = new Container(lan.add("pod"), variables).asUser("1000650000:0");
            Program namesrv = container.run(List.of("namesrv"));
            Program broker = container.run(List.of("broker", "-c", "../conf/broker.conf"));
            Program.awaitSuccess("status", List.of(namesrv, broker), () -> container.exec("triad", "status"));

            Program doctor = container.exec("triad", "doctor");
            doctor.exitCode(); // it depends on this machine's limits
            for (String part : List.of("conf/broker.conf", "/home/rocketmq/store/commitlog, not empty", "shop")) {
                assertTrue(doctor.output().contains(part), doctor::toString);
            }
            String verified =
                    container.exec("triad", "chaos", "verify", "--seconds=1").endWith(3);
            assertTrue(verified.contains("report: /home/rocketmq/chaos-runs/"), verified);

            Files.writeString(container.machine().file("/tmp/kubectl"), KUBECTL);
            container.machine().shell("chmod 755 /tmp/kubectl");
            kubectlSample(container, "stop");
            assertEquals(137, broker.exitCode());
            Program restarted = container.run(List.of("broker", "-c", "../conf/broker.conf"));
            assertEquals(1, container.exec("triad", "status").exitCode());
            assertEquals("", restarted.output(), "the entrypoint holds it back");
            kubectlSample(container, "start");
            restarted.awaitOutput("boot success");
        }
    }

    @Test
    void consolesLog_namesACommandThatShowsItsPassword() throws Exception {
        try (Lan lan = Lan.create(directory, release)) {
            Container container = new Container(lan.add("console"), Map.of("NAMESRV_ADDR", "127.0.0.1:9876"));
            Program console = container.run(List.of("console"));
            console.awaitOutput("Ctrl-C ends it");

            String password =
                    container.exec("cat", "/tmp/console-password").succeed().strip();

            assertTrue(console.output().contains("docker compose exec console cat /tmp/console-password"));
            assertTrue(password.matches("\\p{XDigit}{24}"), password);
            assertFalse(console.output().contains(password), console::toString);
            assertEquals(
                    "600",
                    container
                            .exec("stat", "-c%a", "/tmp/console-password")
                            .succeed()
                            .strip());
        }
    }

    @Test
    void server_soonLooksANameUpAgain_alsoAfterAFailure() throws Exception {
        try (Lan lan = Lan.create(directory, release)) {
            Map<String, String> variables =
                    Map.of("TRIAD_ALLOW_ANONYMOUS", "true", "JAVA_OPT_EXT", "-XshowSettings:security:properties");
            Program namesrv = new Container(lan.add("namesrv"), variables).run(List.of("namesrv", "-p"));
            namesrv.succeed();

            List<String> lines = namesrv.toString().lines().map(String::strip).toList();
            assertTrue(lines.contains("networkaddress.cache.ttl=2"), namesrv::toString);
            assertTrue(lines.contains("networkaddress.cache.negative.ttl=1"), namesrv::toString);
        }
    }

    private static void kubectlSample(Container container, String action) throws Exception {
        String script = "PATH=/tmp:$PATH KUBE_CONTEXT=c ../deploy/faults/kubectl.sh $0 shop-n0 shop-0.shop.queues.svc";
        container.exec("sh", "-c", script, action).succeed();
    }
}
