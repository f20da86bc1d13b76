package io.triadmq.chaos.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.chaos.plant.BugAgent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.objectweb.asm.ClassReader;

/**
 * Runs {@code triad chaos verify} with the archive's systemd sample, as an ordinary user, on three servers from {@code triad init
 * --secure}. The signals and the firewall rules are real. Scripts stand in for ssh, sudo and systemctl.
 */
@Tag("long")
final class VerifyOnServersIT {
    private static final String FAULTS = "/opt/triadmq/deploy/faults";
    private static final String SAMPLE = FAULTS + "/systemd.conf";
    private static final String SHORT_FAULTS = "--hold 4 --rate 500 --timeout 45";
    private static final List<String> HOSTS = List.of("mq1", "mq2", "mq3");

    /** Leaves the host and the joined arguments for {@link #serveSsh}. */
    private static final String SSH = """
            #!/bin/sh
            shift 5
            printf '%s' "$*" >/tmp/ssh.new
            mkfifo /tmp/ssh.status
            mv /tmp/ssh.new /tmp/ssh.request
            read -r status </tmp/ssh.status
            rm /tmp/ssh.status
            exit "$status"
            """;

    /** The broker holds the lock while it runs. */
    private static final String SERVER_FUNCTIONS = """
            sudo() { shift; "$@"; }
            systemctl() {
                case $1 in
                kill) kill -s "${2#--signal=}" "$(cat "/run/$3.pid")" ;;
                stop) flock "/run/$2.lock" true ;;
                start)
                    unit=/etc/systemd/system/$2.service
                    flock -n "/run/$2.lock" sh -c "echo \\$\\$ >/run/$2.pid
                        exec setpriv --reuid triadmq --regid triadmq --clear-groups env \\
                        $(sed -n 's/^Environment=//p' "$unit" | paste -s -) $(sed -n 's/^ExecStart=//p' "$unit")" &
                    ;;
                esac
            }
            """;

    @TempDir
    static Path unpacked;

    private static UnpackedRelease release;

    @TempDir
    Path directory;

    private final Map<String, Machine> servers = new LinkedHashMap<>();
    private Machine client;
    private String brokerEnvironment = "";

    @BeforeAll
    static void unpack() throws Exception {
        Program.assumeInstalled("systemctl", "runuser", "nft", "flock");
        release = UnpackedRelease.unpack(unpacked);
    }

    @Test
    void tenFaults_breakNoPromise_andLeaveOtherTopicsUnchanged() throws Exception {
        try (Lan lan = Lan.create(directory, release)) {
            install(lan, "");
            asUser("triad topic create Orders; triad message send Orders hello").succeed();
            String inventory = "triad topic list; triad topic show Orders; triad group list; triad transaction list";
            String before = asUser(inventory).succeed();

            String output = verify(10, SAMPLE, "--hold 8").succeed();

            assertTrue(output.contains("fault 10 ended") && output.contains("every promise held"), output);
            assertEquals(before, asUser(inventory).succeed());
        }
    }

    /**
     * An isolated leader appends only one or two entries, and those may hold no send. So one isolation need not lose a
     * message.
     */
    @Test
    void ackBeforeQuorum_exitsWith7_andNamesTheMessages() throws Exception {
        try (Lan lan = Lan.create(directory, release)) {
            install(lan, "ack-before-quorum");
            asUser("sed -En 's#^(isolate|heal) = [.]#\\1 = " + FAULTS + "#p' " + SAMPLE + " >isolation.conf")
                    .succeed();

            assertBreaksPromise(
                    verify(8, "isolation.conf", SHORT_FAULTS),
                    "message \\d+. was acknowledged .* is missing on broker-a-n");
        }
    }

    @Test
    void forgottenSequences_exitWith7_andNameTheMessages() throws Exception {
        try (Lan lan = Lan.create(directory, release)) {
            install(lan, "forget-sequences");

            assertBreaksPromise(verify(3, SAMPLE, SHORT_FAULTS), "message \\d+. is duplicated at offset");
        }
    }

    private static void assertBreaksPromise(Program run, String evidence) throws Exception {
        String output = run.endWith(7);
        assertTrue(Pattern.compile(evidence).matcher(output).find(), output);
    }

    private void install(Lan lan, String bug) throws Exception {
        client = lan.add("client");
        for (String host : HOSTS) {
            servers.put(host, lan.add(host));
        }
        client.shell("mkdir /opt/fake; touch /opt/fake/ssh; chmod 755 /opt/fake /opt/fake/ssh");
        Files.writeString(client.file("/opt/fake/ssh"), SSH);
        client.start(
                        "65534:65534",
                        "/tmp",
                        Map.of(),
                        List.of(
                                Machine.BIN + "triad",
                                "init",
                                "--secure",
                                "--heap=256",
                                "--dir=cluster",
                                "--hosts=mq1,mq2,mq3"))
                .succeed();
        for (Machine server : servers.values()) {
            Program.start(
                            directory,
                            "cp",
                            "-r",
                            client.file("/tmp/cluster/" + server.name()).toString(),
                            server.file("/tmp") + "/")
                    .succeed();
            server.shell("sh /tmp/" + server.name() + "/install.sh");
            server.shell(SERVER_FUNCTIONS + "systemctl start triadmq-namesrv");
            if (!bug.isEmpty()) {
                plant(server, bug);
            }
            server.shell(brokerEnvironment + SERVER_FUNCTIONS + "systemctl start triadmq-broker-a-n"
                    + HOSTS.indexOf(server.name()));
        }
        for (String host : HOSTS) {
            Program.await(host, List.of(), () -> client.httpStatus("http://" + host + ":5557/readyz") == 200);
        }
        Program.awaitSuccess("status", List.of(), () -> asUser("triad status"));
    }

    /** The servers may not see the test's class path, so the agent loads the archive's harness and a copy of ASM. */
    private void plant(Machine server, String bug) throws Exception {
        Files.copy(
                Path.of(ClassReader.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI()),
                server.file("/opt/asm.jar"));
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", BugAgent.class.getName());
        manifest.getMainAttributes()
                .putValue("Class-Path", "asm.jar triadmq/lib/chaos/triadmq-chaos-tests-" + release.version() + ".jar");
        new JarOutputStream(Files.newOutputStream(server.file("/opt/agent.jar")), manifest).close();
        server.shell("chmod 644 /opt/*.jar");
        // The run waits three check intervals for the messages that are lost.
        server.shell("echo transactionCheckInterval=8000 | tee -a /etc/triadmq/broker-*.properties");
        brokerEnvironment = "JAVA_OPT_EXT=\"$JAVA_OPT_EXT -javaagent:/opt/agent.jar -Dtriad.plant=" + bug + "\"\n";
    }

    /** Ends the load after a number of faults, and waits for the verdict. A cluster with a bug may not recover, which ends it sooner. */
    private Program verify(int faults, String faultsFile, String options) throws Exception {
        Program run = asUser("echo yes >answer; exec triad chaos verify --seconds 3600 --seed 1 --faults " + faultsFile
                + " <answer " + options);
        for (int fault = 1; fault <= faults; fault++) {
            String line = "fault " + fault + " ended";
            Program.await(line, List.of(run), () -> {
                serveSsh();
                return run.output().contains(line) || run.output().contains("reading back");
            });
        }
        run.terminate();
        Program.await("the verdict", List.of(), () -> {
            serveSsh();
            return !run.isRunning();
        });
        System.out.println(run.output());
        return run;
    }

    private void serveSsh() throws Exception {
        Path request = client.file("/tmp/ssh.request");
        if (Files.exists(request)) {
            String[] hostAndText = Files.readString(request).split(" ", 2);
            Files.delete(request);
            servers.get(hostAndText[0]).shell(brokerEnvironment + SERVER_FUNCTIONS + hostAndText[1]);
            Files.writeString(client.file("/tmp/ssh.status"), "0\n", StandardOpenOption.WRITE);
        }
    }

    private Program asUser(String script) throws IOException {
        return client.start(
                "65534:65534",
                "/tmp",
                Map.of(
                        "PATH",
                        "/opt/fake:" + Machine.BIN + ":" + Machine.PATH,
                        "TRIAD_CLI_OPTS",
                        "-XX:TieredStopAtLevel=1"),
                List.of("sh", "-ec", ". cluster/client/client.env; " + script));
    }
}
