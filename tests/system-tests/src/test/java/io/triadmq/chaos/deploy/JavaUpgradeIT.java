package io.triadmq.chaos.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.triadmq.chaos.upgrade.Release;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the changelog from 0.8.0 on Java 17, on three hosts with the units of that release. The operator's shell has Java 25. No
 * systemd runs, so the test starts and stops the units itself.
 */
@Tag("long")
@Timeout(1_800) // the first run builds the release
final class JavaUpgradeIT {
    private static final Path JAVA_17 = UnpackedRelease.CHECKOUT.resolve("target/ci-tools/java17");
    private static final String OLD_JAVA_HOME = "/opt/java17/lib/jvm";
    private static final String OLD = "triadmq-0.8.0";
    private static final List<String> HOSTS = List.of("mq1", "mq2", "mq3");

    @TempDir
    Path directory;

    private final List<Machine> servers = new ArrayList<>();
    private final Map<Unit, Program> running = new HashMap<>();
    private final List<String> acknowledged = new ArrayList<>();
    private String current;
    private QuickStart user;

    @Test
    void withoutTheFirstStep_nothingStops_andWithIt_nothingIsLost() throws Exception {
        assumeTrue(Files.exists(JAVA_17), JAVA_17 + " is missing; run .ci/install");
        Program.assumeInstalled("systemctl", "runuser", "pgrep");
        try (Lan lan = Lan.create(directory, bothReleasesAndJava17())) {
            startOldCluster(lan);

            for (int host = 0; host < HOSTS.size(); host++) {
                assertRefused(host, "triadmq-broker-a-n" + host + ".service: ", "triadmq-namesrv.service: ");
            }
            send();

            for (int host = 0; host < HOSTS.size(); host++) {
                setJava(broker(host), UnpackedRelease.JAVA_HOME);
                assertRefused(host, "triadmq-namesrv.service: ");
                setJava(nameServer(host), UnpackedRelease.JAVA_HOME);
                assertRefused(host, "process ", "process ");
                restart(host);
            }
            for (int host = 0; host < HOSTS.size(); host++) {
                checkAndSwitch(host).succeed();
                restart(host);
                assertEquals("2\n", servers.get(host).shell("pgrep -cf 'home=/opt/" + current + "[ ]'"));
            }

            user.assertReceives(acknowledged.stream().sorted().toList());
        }
    }

    /** Each machine gets this directory as /opt/triadmq, and {@link #add} moves its entries up. */
    private UnpackedRelease bothReleasesAndJava17() throws Exception {
        Path all = directory.resolve("opt");
        UnpackedRelease release = UnpackedRelease.unpack(all);
        current = release.home().getFileName().toString();
        Path old = Release.V0_8_0.checkout().resolve("ops/target/dist");
        Program.start(all, "cp", "-rL", old.toString(), OLD).succeed();
        Program.start(all, "cp", "-a", JAVA_17 + "/.", "java17").succeed();
        Program.start(all, "chmod", "-R", "a+rX", ".").succeed();
        return new UnpackedRelease(all, release.version());
    }

    private static Machine add(Lan lan, String name, String release) throws Exception {
        Machine machine = lan.add(name);
        machine.shell("cd /opt; mv triadmq/* .; rmdir triadmq; ln -s " + release + " triadmq");
        return machine;
    }

    private void startOldCluster(Lan lan) throws Exception {
        user = new QuickStart(add(lan, "client", current), "mq1:9876;mq2:9876;mq3:9876");
        for (String host : HOSTS) {
            servers.add(add(lan, host, OLD));
        }
        String triad = directory.resolve("opt/" + OLD + "/bin/triad").toString();
        Program.start(directory, triad, "init", "--dir=cluster", "--heap=256", "--hosts=" + String.join(",", HOSTS))
                .succeed();
        for (int host = 0; host < HOSTS.size(); host++) {
            Machine server = servers.get(host);
            Program.start(directory, "cp", "-r", "cluster/" + server.name(), server.file("/tmp") + "/")
                    .succeed();
            server.shell("sh /tmp/" + server.name() + "/install.sh");
            for (Unit unit : List.of(nameServer(host), broker(host))) {
                server.shell("echo authenticationEnabled=false >>/etc/triadmq/" + unit.node() + ".properties");
                setJava(unit, OLD_JAVA_HOME);
                running.put(unit, unit.start());
            }
        }
        await("status", "--scope", "cluster");
        user.createTopicAndGroup();
        send();
    }

    private static void setJava(Unit unit, String javaHome) throws Exception {
        unit.server().shell("echo 'JAVA_HOME=" + javaHome + "' >/etc/triadmq/" + unit.node() + ".env");
    }

    /** The commands of {@code docs/operate/upgrading.md} that precede the restart on a host. */
    private Program checkAndSwitch(int host) throws Exception {
        String commands = "/opt/%1$s/bin/triad config check /etc/triadmq/%2$s.properties && ln -sfn %1$s /opt/triadmq"
                .formatted(current, broker(host).node());
        return servers.get(host).start("sh", "-c", commands);
    }

    private void assertRefused(int host, String... services) throws Exception {
        List<String> lines = checkAndSwitch(host).endWith(1).lines().toList();
        assertEquals(services.length, lines.size(), lines::toString);
        for (int i = 0; i < services.length; i++) {
            String line = lines.get(i);
            assertTrue(line.startsWith("triad: " + services[i]), line);
            assertTrue(line.contains("Java 25 or newer is needed, " + OLD_JAVA_HOME + "/bin/java is 17."), line);
        }
        assertEquals(OLD + "\n", servers.get(host).shell("readlink /opt/triadmq"));
        assertTrue(running.values().stream().allMatch(Program::isRunning), running::toString);
    }

    /** Also sends while the host's broker is down. */
    private void restart(int host) throws Exception {
        await("node", "safe-to-stop", "broker-a", "n" + host);
        String prepared = broker(host).runExecStop(Map.of("MAINPID", "1"));
        assertTrue(prepared.contains("ready to stop"), prepared);
        running.remove(broker(host)).stop();
        send();
        running.remove(nameServer(host)).stop();
        for (Unit unit : List.of(nameServer(host), broker(host))) {
            running.put(unit, unit.start());
        }
        await("status", "--scope", "cluster");
    }

    private void send() throws Exception {
        acknowledged.addAll(user.send(50));
    }

    private void await(String... command) throws Exception {
        Program.awaitSuccess(
                String.join(" ", command), List.copyOf(running.values()), () -> user.start("triad", command));
    }

    private Unit broker(int host) {
        return new Unit(servers.get(host), "broker-a-n" + host);
    }

    private Unit nameServer(int host) {
        return new Unit(servers.get(host), "namesrv");
    }
}
