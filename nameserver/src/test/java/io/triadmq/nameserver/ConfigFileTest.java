package io.triadmq.nameserver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.protocol.internal.access.StartVerdict.Audience;
import io.triadmq.protocol.tls.TlsSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ConfigFileTest {
    @TempDir
    private Path directory;

    private ConfigFile load(String text) throws IOException {
        return ConfigFile.load(Files.writeString(directory.resolve("namesrv.conf"), text));
    }

    @Test
    void keysAreFoundInAnyCase() throws IOException {
        ConfigFile file = load("ListenPort = 1234 \nbindaddress=127.0.0.1\nnodeSilenceMillis=3000\n");
        assertEquals(new NameServerConfig("127.0.0.1", 1234, 3000), file.config());
        assertTrue(file.warnings().isEmpty());
    }

    @Test
    void emptyValue_warnsWithTheValueUsed_unlessAnArgumentReplacesIt() throws IOException {
        ConfigFile file = load("authenticationEnabled=\nlistenPort=\n").with(Map.of("listenPort", "1234"));

        assertEquals(List.of("key 'authenticationEnabled' is empty, so 'false' is used"), file.warnings());
    }

    @Test
    void authorization_turnsAuthenticationOn_inAnyOrderOfTheKeys() throws IOException {
        ConfigFile file = load("authorizationEnabled=true\n").with(Map.of("authenticationEnabled", "false"));

        assertTrue(file.config().access().enabled());
    }

    @Test
    void onlyTheWrittenLine_opensANameServerToOtherMachines() throws IOException {
        assertEquals(Audience.LOOPBACK, audience(load("authenticationEnabled=\nauthorizationEnabled=false\n")));
        assertEquals(Audience.ANYBODY, audience(load("bindAddress=0.0.0.0\nauthenticationEnabled=false\n")));
        assertThrows(IllegalArgumentException.class, () -> audience(load("bindAddress=0.0.0.0\n")));
    }

    @Test
    void embeddedNameServer_beyondLoopback_needsTheSameStatement() {
        NameServerConfig config = new NameServerConfig("0.0.0.0", 0, 5_000);

        assertThrows(IllegalArgumentException.class, () -> config.requireSecurity(TlsSettings.DEFAULT));
        assertEquals(
                Audience.ANYBODY,
                config.withoutAuthentication()
                        .requireSecurity(TlsSettings.DEFAULT)
                        .audience());
    }

    private static Audience audience(ConfigFile file) {
        return file.config().requireSecurity(TlsSettings.DEFAULT).audience();
    }

    @Test
    void byteOrderMark_isNoPartOfTheFirstKey() throws IOException {
        assertEquals(1234, load("\uFEFFlistenPort=1234\n").config().listenPort());
    }

    @Test
    void fileAsPeopleWriteIt_meansWhatItSays() throws IOException {
        String text =
                "#监听端口\r\nlistenPort=1\r\nlistenPort=1234 # ours\r\nbindAddress=\"127.0.0.1\"\r\nmaxConnections=\r\n";
        for (String charset : new String[] {"GBK", "UTF-8"}) {
            ConfigFile file = ConfigFile.load(Files.write(directory.resolve(charset), text.getBytes(charset)));
            assertEquals(new NameServerConfig("127.0.0.1", 1234, 5000), file.config());
            assertEquals(4, file.warnings().size(), file.warnings().toString());
        }
    }

    @Test
    void misspeltKey_bootsWithTheKeyThatWasMeant() throws IOException {
        ConfigFile file = load("listenPrt=1234\n");
        assertEquals(9876, file.config().listenPort());
        assertTrue(
                file.warnings().get(0).contains("did you mean 'listenPort'"),
                file.warnings().toString());
    }

    @Test
    void misspeltKeyOfAuthentication_isRefused() {
        assertThrows(IllegalArgumentException.class, () -> load("authenticationEnable=true\n"));
    }

    @Test
    void keysOfRocketMq_bootWithAWarningEach() throws IOException {
        ConfigFile file = load("listenPort=1\nkvConfigPath=/x\nserverWorkerThreads=8\nnonsense=1\n");
        assertEquals(3, file.warnings().size());
        assertTrue(
                file.warnings().get(0).contains("RocketMQ's"), file.warnings().toString());
        assertTrue(file.warnings().get(1).contains("known are"), file.warnings().toString());
    }

    @Test
    void badValue_isRefusedWithKeyAndValue() {
        for (String text : new String[] {"listenPort=many", "listenPort=70000", "nodeSilenceMillis=1"}) {
            IllegalArgumentException refusal = assertThrows(IllegalArgumentException.class, () -> load(text));
            String message = String.valueOf(refusal.getMessage());
            assertTrue(message.contains(text.substring(0, text.indexOf('='))), message);
            assertTrue(message.contains(text.substring(text.indexOf('=') + 1)), message);
        }
    }
}
