package io.triadmq.chaos.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The installer and the upgrade's check judge the Java of the units, not that of the shell. {@link JavaUpgradeIT} runs real servers. */
@Tag("long")
final class ServiceJavaIT {
    private static final String BROKER = "triadmq-broker-a-n0.service";
    private static final String TOO_OLD = "Java 25 or newer is needed, /opt/old/bin/java is 17.0.15";

    /** The functions that the cases use. The first writes a drop-in, and the second the broker's EnvironmentFile. */
    private static final String FUNCTIONS = """
            drop_in() { mkdir -p "${1%/*}"; file=$1; shift; printf '%s\\n' '[Service]' "$@" >"$file"; }
            variables() { printf '%s\\n' "$@" >/etc/triadmq/broker-a-n0.env; }
            own=triadmq-broker-a-n0.service.d
            cd /etc/systemd/system
            """;

    @TempDir
    static Path shared;

    private static UnpackedRelease release;

    @TempDir
    Path directory;

    private Lan lan;
    private Machine server;

    @BeforeAll
    static void unpack() throws Exception {
        Program.assumeInstalled("systemctl", "runuser");
        release = UnpackedRelease.unpack(shared);
        String triad = release.resolve("bin/triad").toString();
        Program.start(release.home(), triad, "init", "--dir=cluster", "--hosts=127.0.0.1", "--nodes=1", "--heap=256")
                .succeed();
    }

    /** The units get /opt/new unless a case says otherwise. */
    @BeforeEach
    void prepareServer() throws Exception {
        lan = Lan.create(directory, release);
        server = lan.host();
        configure("""
                for java in old=17.0.15 new=25.0.1; do
                    home=/opt/${java%=*}
                    install -D /bin/true "$home/bin/java"
                    echo "JAVA_VERSION=\\"${java#*=}\\"" >"$home/release"
                done
                drop_in service.d/00-java.conf Environment=JAVA_HOME=/opt/new
                """);
    }

    @AfterEach
    void closeServer() throws IOException {
        if (lan != null) {
            lan.close();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "variables '# Java' ' JAVA_HOME = \"/opt/old\" ' 'export JAVA_HOME=/opt/new'",
                "variables JAVA_HOME=/opt/old; drop_in $own/z.conf Environment=JAVA_HOME=/opt/new",
                "drop_in $own/a.conf 'Environment=A=b \\' '  \"JAVA_HOME=/opt/old\"'",
                "drop_in /run/systemd/system/triadmq-broker-.service.d/z.conf Environment=JAVA_HOME=/opt/old;"
                        + " drop_in $own/a.conf Environment=JAVA_HOME=/opt/new",
                "drop_in $own/a.conf Environment= Environment=PATH=/opt/old/bin:/usr/bin:/bin",
                "variables PATH=/opt/old/bin:/usr/bin:/bin; drop_in $own/a.conf UnsetEnvironment=JAVA_HOME",
                "echo JAVA_HOME=/opt/old >'/etc/my java'; drop_in $own/a.conf 'EnvironmentFile=/etc/my j*'",
                "drop_in $own/a.conf ExecStart= 'ExecStart=/usr/bin/env JAVA_HOME=/opt/old /opt/triadmq/bin/mqbroker"
                        + " -c /etc/triadmq/broker-a-n0.properties'"
            })
    void oldJavaOfTheUnit_isRefused(String setting) throws Exception {
        install().succeed();
        configure(setting);

        assertOneLine("triad: " + BROKER + ": " + TOO_OLD, check());
    }

    @Test
    void oldJavaThatIsOverridden_orBelongsToAnotherProgram_isAccepted() throws Exception {
        install().succeed();
        configure("""
                drop_in $own/a.conf Environment=JAVA_HOME=/opt/old
                variables JAVA_HOME=/opt/new
                drop_in /run/systemd/system/triadmq-namesrv.service.d/a.conf Environment=JAVA_HOME=/opt/old
                drop_in triadmq-namesrv.service.d/a.conf
                drop_in ./rocketmq.service 'ExecStart=/opt/rocketmq/bin/mqbroker -c /etc/triadmq/broker-a-n0.properties'
                drop_in rocketmq.service.d/a.conf Environment=JAVA_HOME=/opt/old
                """);

        assertTrue(check().succeed().contains("good: group broker-a"));
    }

    @Test
    void otherUnitsOfTheInstallation_count() throws Exception {
        install().succeed();
        configure("""
                cp /opt/triadmq/deploy/systemd/triadmq-outbox-relay@.service .
                systemctl enable triadmq-outbox-relay@shop
                echo JAVA_HOME=/opt/old >/etc/triadmq/outbox-shop.env
                """);

        assertOneLine("triad: triadmq-outbox-relay@shop.service: " + TOO_OLD, check());
        assertOneLine(
                "mqnamesrv: triadmq-outbox-relay@shop.service: " + TOO_OLD,
                server.start(Machine.BIN + "mqnamesrv", "-p", "-c", "/etc/triadmq/namesrv.properties"));
    }

    @Test
    void newJavaThatOnlyRootCanRun_isRefused() throws Exception {
        install().succeed();
        configure("mv /opt/new /root; echo JAVA_HOME=/root/new >/etc/triadmq/broker-a-n0.env; cp -a /root/new /opt");

        assertOneLine("triad: " + BROKER + ": JAVA_HOME=/root/new has no bin/java", check());
    }

    /** A script takes the place of systemctl. */
    @Test
    void runningSystemd_givesItsEnvironment_andMustHaveReadTheUnit() throws Exception {
        install().succeed();
        configure("""
                rm service.d/00-java.conf
                mkdir -p /run/systemd/system /opt/fake
                echo 'case $* in show-environment) cat /run/environment ;; *NeedDaemonReload*n0*) cat /run/reload ;; esac' \\
                    >/opt/fake/systemctl
                chmod +x /opt/fake/systemctl
                echo no >/run/reload
                echo PATH=/opt/old/bin:/usr/bin:/bin >/run/environment
                echo JAVA_HOME=/opt/new >/etc/triadmq/namesrv.env
                """);
        Map<String, String> shell = Map.of("PATH", "/opt/fake:" + Machine.PATH);
        assertOneLine("triad: " + BROKER + ": " + TOO_OLD, check(shell));

        configure("drop_in $own/a.conf Environment=JAVA_HOME=/opt/new; echo yes >/run/reload");
        assertOneLine("triad: " + BROKER + ": systemd has not read this unit's last change", check(shell));
    }

    @Test
    void installer_refusesAnOldJavaOfTheUnit_andInstallsNothing() throws Exception {
        configure("mkdir /etc/triadmq; variables JAVA_HOME=/opt/old");

        assertOneLine("install.sh: " + BROKER + ": " + TOO_OLD, install());
        assertFalse(Files.exists(server.file("/etc/systemd/system/triadmq-namesrv.service")));
        assertFalse(Files.exists(server.file("/etc/triadmq/namesrv.properties")));
    }

    @Test
    void oldJavaOfTheShell_doesNotStopTheInstaller_andStopsTheCheck() throws Exception {
        server.shell("JAVA_HOME=/opt/old sh /opt/triadmq/cluster/127.0.0.1/install.sh");

        assertOneLine("triad: " + TOO_OLD, check(Map.of("JAVA_HOME", "/opt/old")));
    }

    private void configure(String script) throws Exception {
        server.shell(FUNCTIONS + script);
    }

    private Program install() throws IOException {
        return server.start("sh", "/opt/triadmq/cluster/127.0.0.1/install.sh");
    }

    private Program check() throws IOException {
        return check(Map.of());
    }

    private Program check(Map<String, String> shell) throws IOException {
        return server.start(
                "0:0",
                "/etc/triadmq",
                shell,
                List.of(Machine.BIN + "triad", "config", "check", "broker-a-n0.properties"));
    }

    private static void assertOneLine(String start, Program refusal) throws InterruptedException {
        String output = refusal.endWith(1);
        assertEquals(1, output.lines().count(), output);
        assertTrue(output.startsWith(start), output);
    }
}
