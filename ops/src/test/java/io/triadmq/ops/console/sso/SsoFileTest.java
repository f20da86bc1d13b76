package io.triadmq.ops.console.sso;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Credentials;
import io.triadmq.ops.console.ConsoleConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SsoFileTest {
    private static final String FILE = """
            issuer: https://login.example.com/realms/staff
            clientId: console
            publicUrl: https://MQ.example.com:443/
            idleTimeoutMinutes: 30
            mappings:
              - {group: 007, user: platform, passwordFile: secret}
              - {group: /orders, user: orders, passwordFile: secret}
            """;

    @TempDir
    Path directory;

    private SsoConfig read(String text) throws IOException {
        Files.writeString(directory.resolve("secret"), "\uFEFFhunter2\r\n");
        return SsoFile.read(Files.writeString(directory.resolve("sso.yaml"), text));
    }

    @Test
    void firstMappingOfTheFile_wins() throws IOException {
        SsoConfig config = read(FILE);
        Person inBoth = new Person("1", "ann", List.of("/orders", "007"));
        assertEquals(
                new Credentials("platform", "hunter2"),
                config.mappingOf(inBoth).orElseThrow().credentials());
        assertTrue(config.mappingOf(new Person("2", "bob", List.of("orders", "/orders/guests", "/Orders")))
                .isEmpty());
    }

    @Test
    void publicUrl_becomesAnOrigin() throws IOException {
        assertEquals("https://mq.example.com", read(FILE).publicUrl().toString());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            https://login     | http://login            | line 1: issuer must start with https://
            https://login     | http://127.0.0.1        | line 1: issuer must start with https://
            https://login     | https://a:hunter2@login | line 1: issuer must have no user
            staff             | x/.well-known/openid-configuration | line 1: issuer must end before
            clientId: console | clientSecret: hunter2   | line 2: unknown key 'clientSecret'
            443/              | 443/console             | line 3: publicUrl must have no path
            30                | 30m                     | line 4: idleTimeoutMinutes must be a whole number
            File: secret      | File: hunter2           | line 6: the passwordFile of platform names a file that does not exist
            File: secret      | File: sso.yaml          | must hold the secret alone
            007               | /orders                 | line 7: the group /orders has a mapping already
            'user: orders,'   | ''                      | line 7: user needs a value
            """)
    void mistake_isNamedWithItsLine_andWithoutSecrets(String right, String wrong, String expected) {
        String message = assertThrows(IOException.class, () -> read(FILE.replace(right, wrong)))
                .getMessage();
        assertTrue(message.contains(expected), message);
        assertFalse(message.contains("hunter2"), message);
    }

    @Test
    void sharedReadPassword_isRefusedBesideSingleSignOn() throws IOException {
        SsoConfig sso = read(FILE);
        assertThrows(IllegalArgumentException.class, () -> new ConsoleConfig("127.0.0.1", 0, "look", "", "admin", sso));
    }

    @Test
    void exampleOfTheManual_isValid() throws IOException {
        String page = Files.readString(Path.of("../docs/operate/console.md"));
        for (String name : List.of("client.secret", "platform.password", "orders.password")) {
            Files.writeString(directory.resolve(name), "x");
        }
        assertEquals(
                2,
                read(page.replaceFirst("(?s).*?```yaml(.*?)```.*", "$1"))
                        .mappings()
                        .size());
    }
}
