package io.triadmq.broker.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClusterKeyFileTest {
    private static final String HEX = "00112233445566778899aabbccddeeff".repeat(2);
    private static final String BASE64 =
            Base64.getEncoder().encodeToString(HexFormat.of().parseHex(HEX));

    @TempDir
    Path directory;

    @Test
    void file_isReadAsPeopleSaveIt() throws IOException {
        List<byte[]> files = List.of(
                utf8(BASE64),
                utf8(HEX.toUpperCase(Locale.ROOT) + "\n"),
                utf8("\ufeff# cluster key\r\n\r\n  " + BASE64 + "\t# since May\r\n"),
                utf8(BASE64.replace("=", "") + "\u00a0\r"));

        for (byte[] content : files) {
            assertEquals(List.of(HEX), read(content));
        }
    }

    @Test
    void keys_keepTheirOrder() throws IOException {
        assertEquals(List.of("ab".repeat(32), HEX), read(utf8("ab".repeat(32) + "\n" + BASE64 + "\n")));
    }

    @Test
    void badLine_isNamedByNumber_andNotRepeated() {
        String cutOff = BASE64.substring(0, 40);

        String message = assertThrows(ConfigException.class, () -> read(utf8(BASE64 + "\n" + cutOff)))
                .getMessage();

        assertTrue(String.valueOf(message).contains("line 2 is not 32 bytes"), message);
        assertFalse(String.valueOf(message).contains(cutOff), message);
    }

    @Test
    void emptyOrAbsentFile_isRefused() {
        String empty = assertThrows(ConfigException.class, () -> read(utf8("# none\n")))
                .getMessage();
        String absent = assertThrows(ConfigException.class, () -> ClusterKeyFile.read(directory.resolve("gone")))
                .getMessage();

        assertTrue(String.valueOf(empty).contains("holds no key"), empty);
        assertTrue(String.valueOf(absent).contains("does not exist"), absent);
    }

    private List<String> read(byte[] content) throws IOException {
        return ClusterKeyFile.read(Files.write(directory.resolve("cluster.key"), content)).stream()
                .map(HexFormat.of()::formatHex)
                .toList();
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
