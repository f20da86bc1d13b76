package io.triadmq.ops.cli.context;

import static io.triadmq.ops.cli.context.ContextShell.assertSays;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.admin.Admin;
import io.triadmq.ops.cli.OneBroker;
import io.triadmq.ops.cli.Triad;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Contexts against a broker with access control. */
@Tag("system")
final class ContextIT {
    private static final String SECRET = "password-of-root";

    @TempDir
    static Path home;

    private static OneBroker cluster;
    private static ContextShell shell;

    @BeforeAll
    static void start() throws Exception {
        System.setProperty("triad.accessKey", "root");
        System.setProperty("triad.secretKey", SECRET);
        try {
            cluster = new OneBroker(
                    home.resolve("store"),
                    false,
                    Map.of(
                            "authorizationEnabled", "true",
                            "initAuthenticationUser", "{\"username\":\"root\",\"password\":\"" + SECRET + "\"}",
                            "innerClientAuthenticationCredentials",
                                    "{\"accessKey\":\"node\",\"secretKey\":\"password-of-node\"}"));
            cluster.runUntilDone("topic", "create", "Orders");
        } finally {
            System.clearProperty("triad.accessKey");
            System.clearProperty("triad.secretKey");
        }
        Files.writeString(home.resolve("secret"), SECRET);
        shell = new ContextShell(home);
        shell.run(0, "context add prod --access-key root --secret-file ~/secret -n " + cluster.nameServers());
        shell.run(0, "context add guest -n " + cluster.nameServers());
        shell.run(0, "context use prod");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void commands_signAsTheContextsUser() {
        assertSays("Context: prod", shell.run(0, "message send Orders hello"));
        assertSays("root", shell.run(0, "listUser --context prod"));
        assertSays("no migration is in progress", shell.run(1, "migrate switch --all"));
        assertSays("has no node n9", shell.run(1, "node safe-to-stop broker-a n9"));
        assertSays("TRIAD_ACCESS_KEY", shell.run(1, "user list -n " + cluster.nameServers()));
    }

    @Test
    void nodeAddress_isDialledOnlyIfTheContextsNameServersListIt() throws Exception {
        try (ServerSocketChannel stranger =
                        ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                Admin admin = new Admin(cluster.nameServers(), Duration.ofSeconds(30))) {
            stranger.configureBlocking(false);
            String own = admin.groups().get(0).leader();
            shell.run(0, "broker show " + own);
            for (String command : List.of(
                    "broker show @",
                    "broker config @",
                    "broker config @ a=b",
                    "broker clean @",
                    "broker index @ Orders 0 0",
                    "brokerStatus -b @",
                    "user copy " + own + " @",
                    "acl copy @ " + own,
                    "node safe-to-stop @",
                    "node prepare-stop @")) {
                String line =
                        command.replace("@", "127.0.0.1:" + stranger.socket().getLocalPort());
                assertSays("is not a registered node of context prod", shell.run(2, line));
            }
            assertNull(stranger.accept());
        }
    }

    @Test
    void environmentsCredentialsAndTls_neverGoToAContext() throws Exception {
        Path said = home.resolve("said.txt");
        ProcessBuilder builder = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        "-XX:TieredStopAtLevel=1",
                        Triad.class.getName(),
                        "user",
                        "list",
                        "--context",
                        "guest")
                .redirectErrorStream(true)
                .redirectOutput(said.toFile());
        builder.environment()
                .putAll(Map.of(
                        "CLASSPATH", System.getProperty("java.class.path"),
                        "TRIAD_CONTEXT_FILE", shell.file().toString(),
                        "TRIAD_TLS_CA", home.resolve("absent.crt").toString(),
                        "TRIAD_ACCESS_KEY", "root",
                        "TRIAD_SECRET_KEY", SECRET));
        Process process = builder.start();
        try {
            assertTrue(process.waitFor(2, TimeUnit.MINUTES));
            // The broker's answer to an unsigned request.
            assertSays("TRIAD_ACCESS_KEY", Files.readString(said));
            assertEquals(1, process.exitValue());
        } finally {
            process.destroyForcibly();
        }
    }
}
