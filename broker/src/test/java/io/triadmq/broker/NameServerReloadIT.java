package io.triadmq.broker;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.fixture.TestNameServer;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.broker.lifecycle.NameServerReload;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.ClusterInfo;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.testing.TestPorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a running broker reloads its NameServer list from its configuration file, and writes changed settings to
 * the file.
 */
@Tag("system")
final class NameServerReloadIT {
    private final WireClient client = new WireClient();
    private TestNameServer first;
    private TestNameServer second;
    private int raftPort;
    private int edits;
    private Path root;
    private Path file;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        root = directory;
        raftPort = TestPorts.ownPort();
        file = directory.resolve("broker.conf");
        first = new TestNameServer();
        second = new TestNameServer();
    }

    @AfterEach
    void stop() {
        client.close();
        first.close();
        second.close();
    }

    private void write(String nameServers, String more) throws IOException {
        Files.writeString(
                file,
                String.join(
                        "\n",
                        "brokerName=reloaded",
                        "bindAddress=" + TestPorts.OWN_HOST,
                        "listenPort=0",
                        "raftPort=" + raftPort,
                        "vipChannelEnable=false",
                        "mappedFileSizeCommitLog=1048576",
                        "storePathRootDir=" + root.resolve("data"),
                        "namesrvAddr=" + nameServers,
                        more));
        // The clock of the file system may stand still between two edits.
        Files.setLastModifiedTime(file, FileTime.fromMillis(1_700_000_000_000L + 1000L * edits++));
    }

    private boolean knows(TestNameServer server) {
        try {
            Command answer = client.ask(server.address(), Command.request(RequestCode.GET_BROKER_CLUSTER_INFO));
            return answer.code() == ResponseCode.SUCCESS
                    && BodyCodec.decode(answer.body(), ClusterInfo.class)
                            .brokerAddrTable()
                            .containsKey("reloaded");
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private BrokerConfig load() {
        return BrokerConfig.load(file, Map.of(), Map.of(), root);
    }

    @Test
    void changedList_isUsedWithinSeconds_andABadFileChangesNothing() throws Exception {
        write(first.address(), "");
        try (Broker broker = Broker.start(load(), cause -> {
            throw new AssertionError("broken", cause);
        })) {
            NameServerReload reload = new NameServerReload(file, true, this::load, broker::setNameServers);
            reload.start(broker.node().discoveryThread());
            Waits.until("the broker at the first NameServer", () -> knows(first));
            assertFalse(knows(second));

            write(second.address(), "maxMessageSize=many");
            reload.look();
            write(first.address() + ";" + second.address(), "");
            Waits.until("the broker at the second NameServer", () -> knows(second));

            write(second.address(), "");
            Waits.until("the first NameServer to be left", () -> !knows(first));
        }
        Waits.until("the stopped broker to be gone", () -> !knows(second));
    }

    @Test
    void settingChangedByATool_holdsAfterARestart() throws Exception {
        write(first.address(), "# ours\nenablePropertyFilter = true");
        try (Broker broker = Broker.start(load(), cause -> {
            throw new AssertionError("broken", cause);
        })) {
            Command change = Command.request(RequestCode.UPDATE_BROKER_CONFIG)
                    .withBody("enablePropertyFilter=false".getBytes(StandardCharsets.UTF_8));
            Command answer = WireClient.ok(client.ask(TestPorts.OWN_HOST + ":" + broker.port(), change));
            assertNull(answer.remark());
        }
        assertFalse(load().pulls().propertyFilter());
        assertTrue(Files.readString(file).endsWith("\n# ours\nenablePropertyFilter=false\n"), Files.readString(file));
    }
}
