package io.triadmq.protocol.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.triadmq.protocol.tls.ClientTls.Verification;
import io.triadmq.protocol.tls.ServerTls.ClientAuth;
import io.triadmq.protocol.tls.ServerTls.Mode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TlsSettingsTest {
    @TempDir
    Path directory;

    private final Properties system = new Properties();
    private final List<String> warnings = new ArrayList<>();

    private TlsSettings read(Map<TlsKey, String> own) {
        return TlsSettings.read(own, "broker.conf", system, warnings::add);
    }

    private void configFile(String text) throws IOException {
        system.setProperty(
                "tls.config.file",
                Files.writeString(directory.resolve("tls.properties"), text).toString());
    }

    @Test
    void ownFile_winsOverTheConfigFile_whichWinsOverSystemProperties() throws IOException {
        system.setProperty("tls.server.mode", "ENFORCING");
        system.setProperty("tls.server.certPath", "system.crt");
        system.setProperty("tls.server.keyPath", "system.key");
        configFile("""
                \uFEFFtls.server.certPath = "file.crt"
                tls.server.trustCertPath=file-ca.crt
                tls.server.keyPassword=a #b
                tls.server.need.client.auth=require # all
                """.replace("\n", "\r\n"));

        TlsSettings settings = read(Map.of(TlsKey.SERVER_TRUST, "own-ca.crt"));

        TlsFiles files = new TlsFiles(Path.of("file.crt"), Path.of("system.key"), "a #b", Path.of("own-ca.crt"));
        assertEquals(
                new TlsSettings(
                        new ServerTls(Mode.ENFORCING, files, ClientAuth.REQUIRE, true, TlsPolicy.DEFAULT, Set.of()),
                        null),
                settings);
        assertEquals(List.of(), warnings);
        assertFalse((settings + " " + settings.effective()).contains("a #b"));
    }

    @Test
    void settingsWithoutTheirApparentEffect_areReported() throws IOException {
        configFile("tls.server.mode=permissive\ntls.test.mode.enable=true\ntls.server.certPath=a.crt\ntls.sever=1\n");

        assertEquals(TlsSettings.DEFAULT, read(Map.of()));
        assertEquals(3, warnings.size(), warnings::toString);
    }

    @Test
    void enableAlone_trustsAnyServerInANodeAndVerifiesFullyInAnApplication() throws IOException {
        assertNull(TlsSettings.ofApplication(system, warnings::add));
        configFile("");
        system.setProperty("tls.enable", "true");

        assertEquals(
                new ClientTls(TlsFiles.NONE, Verification.NONE), read(Map.of()).client());
        assertEquals(
                Verification.CHAIN,
                read(Map.of(TlsKey.CLIENT_TRUST, "ca.crt")).client().verification());
        assertEquals(
                new ClientTls(TlsFiles.NONE, Verification.CHAIN_AND_HOST_NAME),
                TlsSettings.ofApplication(system, warnings::add));
    }

    @Test
    void wrongValue_isRefusedWithItsKeyAndOrigin() {
        assertEquals(
                "key 'tls.server.mode' in broker.conf is 'enforce', expected one of [disabled, permissive, enforcing]",
                assertThrows(IllegalArgumentException.class, () -> read(Map.of(TlsKey.SERVER_MODE, "enforce")))
                        .getMessage());
        assertThrows(IllegalArgumentException.class, () -> read(Map.of(TlsKey.SERVER_KEY, "alone.key")));
        assertThrows(IllegalArgumentException.class, () -> read(Map.of(TlsKey.CONFIG_FILE, "absent.properties")));
    }

    @Test
    void optionFromRocketMqsTlsGuide_enforcesTls() {
        system.setProperty("org.apache.rocketmq.remoting.ssl.mode", "enforcing");
        assertEquals(Mode.ENFORCING, read(Map.of()).server().mode());

        system.setProperty("tls.server.mode", "permissive");
        assertThrows(IllegalArgumentException.class, () -> read(Map.of()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "tls.server.mode=enforcing",
                "tls.enable=true",
                "tls.server.need.clientauth=require",
                "tls.test.mode.enable=true\ntls.server.need.client.auth=require",
                "tls.protocols=TLSv1.1",
                "tls.ciphers=NO_SUCH_CIPHER"
            })
    void safetyThatWouldNotBeGiven_isRefused(String file) throws IOException {
        configFile(file);
        assertThrows(IllegalArgumentException.class, () -> read(Map.of()));
    }
}
