package io.triadmq.ops.cli.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.ops.cli.OneBroker;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.protocol.json.JsonMappers;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code triad message} with the credentials of an application that has only the right Pub. */
@Tag("system")
final class SendOnlyUserIT {
    private static final Map<String, String> ACCESS_CONTROL = Map.of(
            "authorizationEnabled", "true",
            "initAuthenticationUser", "{\"username\":\"root\",\"password\":\"password-of-root\"}",
            "innerClientAuthenticationCredentials", "{\"accessKey\":\"node\",\"secretKey\":\"password-of-node\"}");

    @AfterEach
    void signOut() {
        System.clearProperty("triad.accessKey");
        System.clearProperty("triad.secretKey");
    }

    @Test
    void cancel_takesEffectOnlyInTheUsersTopic_andDoesNotTellWhatWasPending(@TempDir Path directory) throws Exception {
        signInAs("root");
        try (OneBroker cluster = new OneBroker(directory, false, ACCESS_CONTROL)) {
            for (String topic : new String[] {"Timeouts", "Foreign"}) {
                cluster.runUntilDone("topic", "create", topic);
                cluster.runUntilDone("message", "send", topic, "unpaid", "--delay", "1h", "--name", "order-42");
            }
            cluster.runUntilDone("user", "create", "shop", "--password", "password-of-shop");
            cluster.runUntilDone("acl", "create", "shop", "Topic:Timeouts", "Pub");

            signInAs("shop");
            assertEquals(
                    ExitCode.OK, cluster.run("message", "cancel", "Timeouts", "order-42", "-o", "json"), cluster::err);
            assertTrue(
                    JsonMappers.plain()
                            .readTree(cluster.out())
                            .get("wasPending")
                            .isNull(),
                    cluster::out);
            assertEquals(1, cluster.run("message", "cancel", "Foreign", "order-42"));
            assertTrue(cluster.err().contains("has no right to"), cluster::err);

            signInAs("root");
            assertEquals(1, cluster.run("message", "pending", "Timeouts", "order-42"));
            assertTrue(cluster.err().contains("has no pending message"), cluster::err);
            assertEquals(ExitCode.OK, cluster.run("message", "pending", "Foreign", "order-42"), cluster::err);
        }
    }

    private static void signInAs(String user) {
        System.setProperty("triad.accessKey", user);
        System.setProperty("triad.secretKey", "password-of-" + user);
    }
}
