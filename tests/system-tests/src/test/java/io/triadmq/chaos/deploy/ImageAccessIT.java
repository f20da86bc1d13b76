package io.triadmq.chaos.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The image starts a server only with security or with its operator's consent, and the consent turns no security off. */
@Tag("release")
final class ImageAccessIT {
    private static final String STATEMENT = "authenticationEnabled=false";

    @TempDir
    static Path directory;

    private static Lan lan;
    private static Container container;

    @BeforeAll
    static void createContainer() throws Exception {
        lan = Lan.create(directory, UnpackedRelease.unpack(directory));
        container = new Container(lan.add("server"), Map.of("MAX_POSSIBLE_HEAP", "128m"));
        Machine machine = container.machine();
        Files.writeString(
                machine.file("/tmp/plain.conf"), "#authenticationEnabled=true\nauthorizationEnabled = false\n");
        Files.writeString(machine.file("/tmp/secure.conf"), "brokerName=a\r\n  AUTHENTICATIONENABLED : true\r\n");
        Files.writeString(machine.file("/tmp/wide.conf"), "authorizationEnabled=true\n", StandardCharsets.UTF_16);
        Files.writeString(machine.file("/tmp/mutual.conf"), "tls.server.need.client.auth=require");
        Files.writeString(machine.file("/tmp/user.conf"), "initAuthenticationUser={\"username\":\"a\"}");
        Files.writeString(machine.file("/tmp/arguments"), "-c \"/tmp/secure.conf\"\n");
        machine.shell("chmod 644 /tmp/*.conf /tmp/arguments");
    }

    @AfterAll
    static void closeNetwork() throws Exception {
        if (lan != null) {
            lan.close();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "A=b broker",
                "A=b namesrv",
                "A=b sh mqbroker -c /tmp/plain.conf",
                "TRIAD_CONF_authenticationEnabled= broker",
                "TRIAD_ALLOW_ANONYMOUS=false namesrv",
                "TRIAD_PUBLISHED_ON=0.0.0.0 broker",
                "TRIAD_PUBLISHED_ON=127.0.0.1.example.org broker"
            })
    void withoutCredentialsOrConsent_noServerStarts(String variableAndCommand) throws Exception {
        String refusal = run(variableAndCommand).endWith(2);

        assertTrue(refusal.contains("containers.md#docker") && refusal.contains("TRIAD_ALLOW_ANONYMOUS=true"), refusal);
    }

    @Test
    void misspeltConsent_isRefused() throws Exception {
        assertTrue(run("TRIAD_ALLOW_ANONYMOUS=yes broker").endWith(2).contains("expected true or false"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "TRIAD_ALLOW_ANONYMOUS=true",
                "TRIAD_PUBLISHED_ON=127.0.0.1",
                "TRIAD_CONF_AUTHENTICATION_ENABLED=false"
            })
    void withConsent_aServerStartsWithTheStatement(String variable) throws Exception {
        Program server = run(variable + " namesrv -c /tmp/plain.conf");
        server.awaitOutput("boot success");

        assertTrue(settings().toLowerCase(Locale.ROOT).contains("authenticationenabled=false"));
        server.stop();
    }

    /** Some of these settings are incomplete. The server refuses those itself, so only the entrypoint's part counts here. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "-c /tmp/secure.conf",
                "-c/tmp/secure.conf",
                "--configFile=/tmp/wide.conf",
                "-c /tmp/mutual.conf",
                "-c /tmp/user.conf",
                "@/tmp/arguments",
                "authenticationEnabled=true"
            })
    void settingsThatAskForSecurity_winOverTheConsent(String arguments) throws Exception {
        run("TRIAD_ALLOW_ANONYMOUS=true namesrv -h").succeed();
        assertEquals(STATEMENT + "\n", settings());

        run("TRIAD_ALLOW_ANONYMOUS=true namesrv -h " + arguments).succeed();

        assertEquals("", settings());
    }

    private static String settings() throws Exception {
        return Files.readString(container.machine().file("/tmp/triadmq-settings-namesrv"));
    }

    private static Program run(String variableAndCommand) throws Exception {
        List<String> command = new ArrayList<>(List.of(variableAndCommand.split(" ")));
        command.add(1, "/opt/triadmq/deploy/docker/entrypoint.sh");
        command.addFirst("env");
        return container.exec(command);
    }
}
