package io.triadmq.chaos.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The files of {@code triad init} install and boot unchanged. No systemd runs, so the test starts the units itself.
 *
 * <p>The test runs {@code triad init}, {@code install.sh}, {@code systemd-analyze verify}, and the units' commands on
 * three hosts. It then checks a first client of both kinds, a client without credentials on each port, and
 * {@code /readyz} without a majority. {@code .ci/guest systemd} runs the units under systemd, but on one host.
 */
@Tag("long")
final class SystemdIT {
    private static final List<String> HOSTS = List.of("mq1", "mq2", "mq3");

    @TempDir
    static Path unpacked;

    private static UnpackedRelease release;

    @TempDir
    Path directory;

    @BeforeAll
    static void unpack() throws Exception {
        Program.assumeInstalled("systemctl", "systemd-analyze", "runuser");
        release = UnpackedRelease.unpack(unpacked);
    }

    /** The machine has neither a database nor brokers, and the user has no home directory. */
    @Test
    void outboxRelayUnit_isValid_andItsRelayWaitsUntilItIsStopped() throws Exception {
        try (Lan lan = Lan.create(directory, release)) {
            Machine server = lan.add("relay");
            String file = "/opt/triadmq/deploy/systemd/triadmq-outbox-relay@.service";
            assertEquals("", server.shell("systemd-analyze verify " + file));
            String unit =
                    server.shell("cat " + file).replace("%i", "shop").replace("$RELAY_OPTIONS", "--metrics-port 5559");
            Map<String, String> environment =
                    Map.of("NAMESRV_ADDR", "127.0.0.1:9876", "TRIAD_JDBC_URL", "jdbc:postgresql://127.0.0.1/shop");

            Program relay = server.start("61234:61234", "/", environment, Unit.words(unit, "ExecStart"));

            relay.awaitOutput("the relay keeps trying");
            assertEquals(503, server.httpStatus("http://127.0.0.1:5559/readyz"));
            relay.stop();
        }
    }

    @Test
    void threeHosts_formASecureGroup_andTheLastNodeIsAliveButNotReady() throws Exception {
        try (Lan lan = Lan.create(directory, release)) {
            String printed = init("--hosts", String.join(",", HOSTS));
            Machine client = lan.add("client");
            List<Machine> servers = new ArrayList<>();
            for (String host : HOSTS) {
                servers.add(withFiles(lan.add(host)));
            }
            List<Program> brokers = new ArrayList<>();
            for (Machine server : servers) {
                server.shell("sh /tmp/" + server.name() + "/install.sh");
                new Unit(server, "namesrv").start();
                brokers.add(new Unit(server, "broker-a-n" + brokers.size()).start());
            }
            assertEquals("", servers.get(0).shell("systemd-analyze verify /etc/systemd/system/triadmq-*.service"));
            for (String host : HOSTS) {
                Program.await(host, brokers, () -> client.httpStatus("http://" + host + ":5557/readyz") == 200);
            }
            QuickStart user = QuickStart.asAdministrator(client, directory.resolve("cluster"));
            Program.await("status", brokers, () -> user.start("triad", "status").exitCode() == 0);
            user.createTopicAndGroup();
            user.assertReceives(user.send(20));
            user.assertRocketMqClientSends(printed);
            Outsider.on(lan).assertGetsNothingFrom(servers.getFirst());

            brokers.get(0).stop();
            brokers.get(1).stop();
            Program.await("503", brokers.subList(2, 3), () -> client.httpStatus("http://mq3:5557/readyz") == 503);
            assertEquals(200, client.httpStatus("http://mq3:5557/healthz"));
        }
    }

    /** It also shows that {@link Outsider} notices each kind of open port. */
    @Test
    void openCluster_startsAndServesAnotherMachine() throws Exception {
        try (Lan lan = Lan.create(directory, release)) {
            init("--no-secure", "--hosts=mq1", "--nodes=1", "--heap=128");
            Machine server = withFiles(lan.add("mq1"));
            server.shell("sh /tmp/mq1/install.sh");
            List<Program> servers =
                    List.of(new Unit(server, "namesrv").start(), new Unit(server, "broker-a-n0").start());
            QuickStart user = new QuickStart(lan.add("client"), "mq1:9876");
            Program.awaitSuccess("status", servers, () -> user.start("triad", "status"));
            user.createTopicAndGroup();
            user.send(20);

            Set<String> served = Outsider.on(lan).servedBy(server);

            assertTrue(
                    served.containsAll(
                            List.of("9876 route", "10909 topics", "10911 pull", "10911 delete", "8081 grpc")),
                    served::toString);
        }
    }

    @Test
    void installScript_takesPathsWithSpaces_namesWhatIsWrong_andKeepsAnEditedFile() throws Exception {
        try (Lan lan = Lan.create(directory, release)) {
            init(
                    "--hosts=mq1",
                    "--nodes=1",
                    "--heap=128",
                    "--user=queue",
                    "--install-dir=/opt/my queue",
                    "--conf-dir=/etc/my queue",
                    "--data-dir=/var/lib/my queue",
                    "--log-dir=/var/log/my queue");
            Machine server = withFiles(lan.add("mq1"));
            String missing = server.start("sh", "/tmp/mq1/install.sh").endWith(1);
            assertTrue(missing.contains("/opt/my queue/bin/mqbroker is missing"), missing);
            server.shell("ln -s triadmq '/opt/my queue'; echo '127.0.1.1 mq1' >/etc/hosts");
            String loopback = server.start("sh", "/tmp/mq1/install.sh").endWith(1);
            assertTrue(loopback.contains("mq1 resolves to a loopback address"), loopback);
            lan.renumber(server);
            server.shell("sh /tmp/mq1/install.sh");
            assertEquals("", server.shell("systemd-analyze verify /etc/systemd/system/triadmq-*.service"));
            new Unit(server, "broker-a-n0").start().awaitOutput("boot success");
            assertTrue(Files.isDirectory(server.file("/var/lib/my queue/broker-a-n0/commitlog")));
            new Unit(server, "namesrv").start().awaitOutput("boot success");
            String prepared = new Unit(server, "broker-a-n0").runExecStop(Map.of("MAINPID", "1"));
            assertTrue(prepared.contains("ready to stop: n0 is the only voter"), prepared);
            assertEquals(
                    "",
                    new Unit(server, "broker-a-n0").runExecStop(Map.of()),
                    "after a crash, systemd sets no MAINPID");

            Path installed = Files.writeString(server.file("/etc/my queue/broker-a-n0.properties"), "edited");
            String refusal = server.start("sh", "/tmp/mq1/install.sh").endWith(1);
            assertTrue(refusal.contains("broker-a-n0.properties differs"), refusal);
            assertEquals("edited", Files.readString(installed));
            server.shell("sh /tmp/mq1/install.sh --force");
            assertTrue(Files.readString(installed).contains("autoCreateTopicEnable=false"));
        }
    }

    @Test
    void installScript_failsWhenAServiceExits_andLateDnsLeavesTheBrokerRestartable() throws Exception {
        try (Lan lan = Lan.create(directory, release)) {
            init("--hosts=mq1", "--nodes=1", "--heap=128");
            Machine server = withFiles(lan.add("mq1"));
            server.shell("""
                    mkdir -p /run/systemd/system /opt/fake
                    cd /opt/fake
                    echo 'case $1 in enable) /bin/systemctl --root=/ "$@" ;; is-active) [ -e /tmp/up ] ;; esac' >systemctl
                    echo 'cat /tmp/up || echo no java found' >journalctl
                    chmod +x *
                    """);
            String install = "PATH=/opt/fake:$PATH sh /tmp/mq1/install.sh";
            String failure = server.start("sh", "-c", install).endWith(1);
            assertTrue(failure.contains("no java found") && failure.contains("has exited"), failure);
            server.shell("echo boot success >/tmp/up; " + install);

            server.shell("echo '127.0.0.1 localhost' >/etc/hosts");
            String late = new Unit(server, "broker-a-n0").start().endWith(70);
            assertTrue(late.contains("'mq1', which cannot be resolved"), late);
            String unit = server.shell("cat /etc/systemd/system/triadmq-broker-a-n0.service");
            assertEquals(List.of("1", "2"), Unit.words(unit, "RestartPreventExitStatus"));
        }
    }

    @Test
    void noexecTmp_doesNotKeepZstdFromLoading_andHaproxyStartsWithoutDns() throws Exception {
        Program.assumeInstalled("haproxy");
        try (Lan lan = Lan.create(directory, release)) {
            Machine server = lan.add("mq1");
            server.shell("mount -t tmpfs -o noexec tmp /tmp; echo 'nameserver 127.0.0.1' >/etc/resolv.conf");
            Files.writeString(
                    server.file("/tmp/Load.java"),
                    "class Load { public static void main(String[] a) { com.github.luben.zstd.util.Native.load(); } }");

            server.start(Machine.BIN + "tools.sh", "/tmp/Load.java").succeed();
            server.start("haproxy", "-c", "-f", "/opt/triadmq/deploy/haproxy/haproxy.cfg")
                    .succeed();
        }
    }

    @Test
    void prometheusConfigurationAndInstallScript_passTheirCheckers() throws Exception {
        Program.assumeInstalled("promtool", "shellcheck");
        init("--groups=2", "--hosts=mq1,mq2,10.0.0.3");
        Files.copy(release.resolve("deploy/monitoring/alerts.yml"), directory.resolve("cluster/alerts.yml"));

        Program.start(directory, "promtool", "check", "config", "cluster/prometheus.yml")
                .succeed();
        Program.start(directory, "shellcheck", "cluster/mq1/install.sh").succeed();
    }

    private String init(String... options) throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of(release.resolve("bin/triad").toString(), "init", "--dir", "cluster"));
        command.addAll(List.of(options));
        return Program.start(directory, command).succeed();
    }

    private Machine withFiles(Machine server) throws IOException, InterruptedException {
        Program.start(directory, "cp", "-r", "cluster/" + server.name(), server.file("/tmp") + "/")
                .succeed();
        return server;
    }
}
