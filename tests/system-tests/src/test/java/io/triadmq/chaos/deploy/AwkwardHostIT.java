package io.triadmq.chaos.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.protocol.json.JsonMappers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The release runs for a user who is not root, from a read-only installation, with {@code /tmp} mounted noexec, in a zone with a
 * half-hour offset, and with the locales and JVM options that people have. {@code -Dtriad.java.home} chooses the Java.
 */
final class AwkwardHostIT {
    private static final String HOME = "/home/mq";
    private static final String TEXT = "Iıİi ١٢٣ 订单";
    private static final String ARABIC = "-Duser.language=ar -Duser.country=EG";

    /** Nothing listens on this port of the machine. */
    private static final String PROXIES = "-Dhttp.proxyHost=127.0.0.1 -Dhttp.proxyPort=3128"
            + " -Dhttps.proxyHost=127.0.0.1 -Dhttps.proxyPort=3128 -DsocksProxyHost=127.0.0.1 -DsocksProxyPort=3128";

    private static final Map<String, String> USUAL = Map.of(
            "LANG", "ar_EG.UTF-8",
            "JAVA_TOOL_OPTIONS", ARABIC + " -XX:+UseParallelGC -Dfile.encoding=ISO-8859-1 " + PROXIES,
            "JAVA_OPT", "-Xmx150m");

    @TempDir
    static Path shared;

    private static UnpackedRelease release;

    @TempDir
    Path directory;

    private Lan lan;
    private Machine host;
    private final Map<String, String> environment = new HashMap<>(Map.of(
            "HOME", HOME, "TZ", "Asia/Kolkata", "TRIAD_LOG_DIR", HOME + "/logs", "NAMESRV_ADDR", "127.0.0.1:9876"));

    @BeforeAll
    static void unpack() throws Exception {
        release = UnpackedRelease.unpack(shared);
    }

    @BeforeEach
    void prepareHost() throws Exception {
        lan = Lan.create(directory, release);
        host = lan.host();
        host.shell("useradd --no-log-init --uid 3000 --user-group --create-home mq;"
                + " mount -o remount,bind,noexec /tmp;"
                + " mount --bind /opt/triadmq /opt/triadmq; mount -o remount,bind,ro /opt/triadmq");
    }

    @AfterEach
    void closeHost() throws IOException {
        if (lan != null) {
            lan.close();
        }
    }

    @Test
    @Tag("long")
    void message_survivesARestartAndARestore() throws Exception {
        sendRestartAndRestore(USUAL);
    }

    /** The script gives the broker a path that is not ASCII in an environment variable. */
    @Test
    @Tag("long")
    void broker_startsWithAnotherFileEncoding_andAnOrdinaryTemporaryDirectory() throws Exception {
        host.shell("mount -o remount,bind,exec /tmp");
        environment.putAll(Map.of("JAVA_TOOL_OPTIONS", "-Dfile.encoding=GBK", "JAVA_OPT", "-Xmx150m"));
        startNameServer();

        send(List.of(startBroker(config("store"))));
    }

    static Stream<Map<String, String>> otherEnvironments() {
        return Stream.of(
                Map.of(
                        "LANG", "tr_TR.UTF-8",
                        "JAVA_TOOL_OPTIONS", "-Duser.language=tr -Duser.country=TR -XX:MaxRAMPercentage=12.5",
                        "JAVA_OPTS", "-XX:+UseG1GC -XX:+HeapDumpOnOutOfMemoryError -Xss512k"),
                Map.of(
                        "JDK_JAVA_OPTIONS", "-Duser.language=th -Duser.country=TH -Duser.variant=TH -XX:+UseZGC",
                        "JAVA_TOOL_OPTIONS", "-Djava.io.tmpdir=/var/lib/noexec -Duser.timezone=Asia/Kathmandu",
                        "JAVA_OPT", "-Xms700m"),
                Map.of(
                        "LC_ALL", "POSIX",
                        "_JAVA_OPTIONS", "-Xmx200m -Duser.language=fa -Duser.country=IR -Dfile.encoding=GBK",
                        "http_proxy", "http://127.0.0.1:3128"));
    }

    @ParameterizedTest
    @MethodSource("otherEnvironments")
    @Tag("long")
    void message_survivesInOtherEnvironments(Map<String, String> variables) throws Exception {
        host.shell("mkdir /var/lib/noexec; mount -t tmpfs -o noexec,mode=1777 none /var/lib/noexec");
        if (variables.getOrDefault("JAVA_TOOL_OPTIONS", "").contains("java.io.tmpdir")) {
            host.shell("mount -o remount,bind,exec /tmp");
        }
        installLocale("tr_TR");
        sendRestartAndRestore(variables);
    }

    @Test
    @Tag("long")
    void localCluster_startsWithZstd_evenInANoexecDirectory() throws Exception {
        environment.putAll(USUAL);
        environment.put("JAVA_OPT_EXT", "-XX:TieredStopAtLevel=1 -Xmx100m");

        triad("cluster", "start", "--nodes=1", "--dir=/tmp/cluster", "-D", "raftCompression=zstd");

        send(List.of());
    }

    private void sendRestartAndRestore(Map<String, String> variables) throws Exception {
        environment.putAll(variables);
        Program nameServer = startNameServer();
        String config =
                config("store", "raftCompression=zstd", "metricsExporterType=PROM", "archiveUrl=" + HOME + "/archive");
        Program broker = startBroker(config);
        send(List.of(broker));
        broker.stop();

        broker = startBroker(config);
        assertListed(broker);
        ask(List.of(broker), "backup", "create", "broker-a", "--to", HOME + "/backup");
        assertAscii(host.shell("curl -sf http://127.0.0.1:5557/metrics | grep -v store"));
        assertAscii(ask(List.of(broker), "status", "--output=json"));
        broker.stop();
        nameServer.stop();

        startNameServer();
        String restored = config("restored");
        triad("backup", "restore", HOME + "/backup", "-c", restored);
        assertServesTheMessage(restored);
        assertAscii(host.shell("cd " + HOME + "; find . -printf '%f\\n' | grep -v -e store"));
        String log = host.shell("cat " + HOME + "/logs/broker-a/broker.log");
        assertFalse(log.contains(" ERROR "), log);
    }

    private static void assertAscii(String text) {
        assertTrue(!text.isEmpty() && text.chars().allMatch(character -> character < 128), text);
    }

    /** The JVM options give the locale to Java. This gives it to the shell's tools too, where the sources are installed. */
    private void installLocale(String name) throws Exception {
        host.shell("mkdir /opt/locales; [ ! -f /usr/share/i18n/locales/" + name + " ] || localedef -i " + name
                + " -f UTF-8 /opt/locales/" + name + ".UTF-8");
        environment.put("LOCPATH", "/opt/locales");
    }

    /** Writes the file of a broker whose store has a name that is not ASCII. */
    private String config(String store, String... settings) throws IOException {
        String file = "/etc/" + store + ".conf";
        Files.writeString(
                host.file(file),
                "brokerName=broker-a\nbrokerIP1=127.0.0.1\nmappedFileSizeCommitLog=16777216\n" + "storePathRootDir="
                        + HOME + "/数据-" + store + "\n" + String.join("\n", settings) + "\n");
        return file;
    }

    private Program startNameServer() throws Exception {
        Program nameServer = start(Machine.BIN + "mqnamesrv");
        nameServer.awaitOutput("boot success");
        return nameServer;
    }

    private Program startBroker(String config) throws Exception {
        Program broker = start(Machine.BIN + "mqbroker", "-c", config);
        broker.awaitOutput("leads in term");
        return broker;
    }

    private void send(List<Program> servers) throws Exception {
        Files.writeString(host.file("/etc/body.txt"), TEXT);
        ask(servers, "message", "send", "Invoices", "--body-file=/etc/body.txt");
    }

    /** Repeats a command until it succeeds, because a request can time out on a loaded machine. */
    private String ask(List<Program> servers, String... arguments) throws Exception {
        return Program.awaitSuccess(
                String.join(" ", arguments), servers, () -> start(Machine.BIN + "triad", arguments));
    }

    private void assertServesTheMessage(String config) throws Exception {
        Program broker = startBroker(config);
        assertListed(broker);
        broker.stop();
    }

    private void assertListed(Program broker) throws Exception {
        String output = ask(List.of(broker), "message", "list", "Invoices", "--output=json");
        // The JVM first prints the options that it takes from the environment.
        String json = output.substring(output.indexOf('['));
        assertEquals(Set.of(TEXT), Set.copyOf(JsonMappers.plain().readTree(json).findValuesAsString("body")));
    }

    private void triad(String... arguments) throws Exception {
        start(Machine.BIN + "triad", arguments).succeed();
    }

    private Program start(String script, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(script));
        command.addAll(List.of(arguments));
        return host.start("3000:3000", "/", environment, command);
    }
}
