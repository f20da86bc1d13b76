package io.triadmq.chaos.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.chaos.upgrade.Release;
import io.triadmq.protocol.internal.access.StartRule;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades servers of 0.8.0, which were open by default, while a client on another machine sends. */
@Tag("release")
@Timeout(1_800) // the first run builds the release
final class ClosingUpgradeIT {
    private static final String OLD = "/opt/triadmq/old/bin/";
    private static final String NEW = Machine.BIN;
    private static final String NAME_SERVERS = "mq0:9876;mq1:9876";
    private static final int BROKERS = 3;
    private static final List<String> PASSWORDS = List.of(
            "authenticationEnabled=true",
            "authorizationEnabled=false",
            "innerClientAuthenticationCredentials={\"accessKey\":\"node\",\"secretKey\":\"node-secret\"}",
            "initAuthenticationUser={\"username\":\"root\",\"password\":\"root-secret\"}");

    @TempDir
    Path directory;

    private final List<Machine> hosts = new ArrayList<>();
    private final Map<Server, Program> running = new HashMap<>();
    private final Map<String, String> clientVariables = new HashMap<>(Map.of("NAMESRV_ADDR", NAME_SERVERS));
    private final List<String> acknowledged = new ArrayList<>();
    private Lan lan;
    private Machine client;

    private record Server(int host, String script) {
        String file() {
            return "/etc/" + script + ".conf";
        }
    }

    @BeforeEach
    void createMachines() throws Exception {
        UnpackedRelease release = UnpackedRelease.unpack(directory);
        Path old = Release.V0_8_0.checkout().resolve("ops/target/dist");
        Program.start(release.home(), "cp", "-rL", old.toString(), "old").succeed();
        lan = Lan.create(directory, release);
        client = lan.add("client");
        for (int host = 0; host < BROKERS; host++) {
            hosts.add(lan.add("mq" + host));
        }
    }

    @AfterEach
    void closeMachines() throws Exception {
        if (lan != null) {
            lan.close();
        }
    }

    @Test
    void brokerThatNamesNoAddress_andHasServedOtherMachines_refusesToStartWithoutTheLine() throws Exception {
        Server broker = new Server(0, "mqbroker");
        append(broker, List.of("brokerName=broker-a", "storePathRootDir=/var/lib/store"));
        start(broker, OLD).awaitOutput("leads in term");
        running.remove(broker).stop();

        assertRefused(broker, "has served other machines as " + lan.addressOf(hosts.get(0)));

        append(broker, List.of(StartRule.STATEMENT));
        start(broker, NEW).awaitOutput("The broker[broker-a, " + lan.addressOf(hosts.get(0)) + ":10911] boot success");
    }

    @Test
    void openCluster_withoutTheStep_stopsAtItsFirstServer_andServesOn() throws Exception {
        startOldCluster(List.of());

        Server nameServer = new Server(0, "mqnamesrv");
        restart(nameServer, NEW);
        for (Machine operator : List.of(client, hosts.get(0))) {
            String list = operator.equals(client) ? NAME_SERVERS : "localhost:9876;mq1:9876";
            String status = operator.start(NEW + "triad", "status", "-n", list).endWith(1);
            assertTrue(status.contains("refuses brokers and clients") && status.contains(StartRule.STATEMENT), status);
        }
        send();

        Server broker = new Server(0, "mqbroker");
        running.remove(broker).stop();
        assertRefused(broker, "is not a loopback address");
        send();
        assertAllArrive();
    }

    @Test
    void openCluster_withTheStep_isUpgradedNodeByNode() throws Exception {
        startOldCluster(List.of(StartRule.STATEMENT));

        upgradeAll();

        assertAllArrive();
    }

    @Test
    void clusterWithPasswords_isUpgradedNodeByNode_andFinalizingClosesItsRaftPort() throws Exception {
        clientVariables.putAll(Map.of("TRIAD_ACCESS_KEY", "root", "TRIAD_SECRET_KEY", "root-secret"));
        startOldCluster(PASSWORDS);

        upgradeAll();
        String warning = "the Raft port does not demand the node credentials yet";
        assertTrue(awaitStatus().contains(warning));
        onClient(NEW + "triad", "upgrade", "finalize").succeed();

        send();
        assertFalse(awaitStatus().contains(warning));
        assertEquals(
                List.of("raft:10912 []"), SecondMachine.tryPorts(client, lan.addressOf(hosts.get(0)), "raft:10912"));
        assertAllArrive();
    }

    private void startOldCluster(List<String> security) throws Exception {
        for (int host = 0; host < BROKERS; host++) {
            if (host < 2) {
                Server nameServer = new Server(host, "mqnamesrv");
                append(nameServer, security);
                start(nameServer, OLD);
            }
            Server broker = new Server(host, "mqbroker");
            append(broker, security);
            append(
                    broker,
                    List.of(
                            "brokerName=broker-a",
                            "dLegerPeers=n0-mq0:10912;n1-mq1:10912;n2-mq2:10912",
                            "dLegerSelfId=n" + host,
                            "namesrvAddr=" + NAME_SERVERS,
                            "grpcPort=0",
                            "mappedFileSizeCommitLog=16777216",
                            "storePathRootDir=/var/lib/store"));
            start(broker, OLD);
        }
        awaitStatus();
        send();
    }

    private void upgradeAll() throws Exception {
        for (int host = 0; host < BROKERS; host++) {
            if (host < 2) {
                restart(new Server(host, "mqnamesrv"), NEW);
            }
            restart(new Server(host, "mqbroker"), NEW);
            awaitStatus();
            send();
        }
    }

    private void assertRefused(Server broker, String cause) throws Exception {
        Program check = hosts.get(broker.host()).start(NEW + "triad", "config", "check", broker.file());
        for (Program refused : List.of(check, start(broker, NEW))) {
            String output = refused.endWith(2);
            assertTrue(output.contains(cause) && output.contains(StartRule.STATEMENT), output);
        }
        running.remove(broker);
    }

    private void append(Server server, List<String> lines) throws Exception {
        Path file = hosts.get(server.host()).file(server.file());
        Files.write(file, lines, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    private Program start(Server server, String bin) throws Exception {
        Map<String, String> variables =
                Map.of("HOME", "/root", "TRIAD_LOG_DIR", "/var/log/mq", "MAX_POSSIBLE_HEAP", "268435456");
        Program program = hosts.get(server.host())
                .start("0:0", "/", variables, List.of(bin + server.script(), "-c", server.file()));
        running.put(server, program);
        return program;
    }

    private void restart(Server server, String bin) throws Exception {
        running.remove(server).stop();
        start(server, bin).awaitOutput("boot success");
    }

    private Program onClient(String... command) throws Exception {
        return client.start("0:0", "/", clientVariables, List.of(command));
    }

    private String awaitStatus() throws Exception {
        return Program.awaitSuccess(
                "a healthy cluster",
                List.copyOf(running.values()),
                () -> onClient(NEW + "triad", "status", "--scope", "cluster"));
    }

    private void send() throws Exception {
        List<String> ids = QuickStart.messageIds(
                onClient(OLD + "tools.sh", QuickStart.PRODUCER, "--count", "10").succeed());
        assertEquals(10, ids.size());
        acknowledged.addAll(ids);
    }

    private void assertAllArrive() throws Exception {
        String output = onClient(OLD + "tools.sh", QuickStart.CONSUMER, "--count", "" + acknowledged.size())
                .succeed();
        assertEquals(acknowledged.stream().sorted().toList(), QuickStart.messageIds(output));
    }
}
