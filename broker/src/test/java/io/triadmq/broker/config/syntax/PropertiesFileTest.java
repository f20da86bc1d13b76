package io.triadmq.broker.config.syntax;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

final class PropertiesFileTest {
    @TempDir
    private Path directory;

    private String changed(String before, String key, String value) throws IOException {
        Path file = Files.writeString(directory.resolve("broker.conf"), before);
        PropertiesFile.change(file, key, value);
        assertEquals(value, PropertiesFile.read(file).get(key));
        return Files.readString(file);
    }

    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void pipe_givesItsKeysToEveryReader() throws Exception {
        Path pipe = directory.resolve("pipe");
        assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
        Process writer = new ProcessBuilder("sh", "-c", "echo brokerName=b > \"$0\"", pipe.toString()).start();

        assertEquals("b", PropertiesFile.read(pipe).get("brokerName"));
        assertEquals(0, writer.waitFor());
        assertEquals("b", PropertiesFile.read(pipe).get("brokerName"));
    }

    @Test
    void changedKey_staysInItsPlace_andEverythingElseAsItWas() throws IOException {
        assertEquals(
                "# listenPort=1 \\\n\n ! two\nbrokerName : a\\\n  b\nlistenPort=2\nzone  east",
                changed(
                                "# listenPort=1 \\\n\n ! two\nbrokerName : a\\\n  b\n  ListenPort \\\n  = 1\nzone  east\n",
                                "listenPort",
                                "2")
                        .stripTrailing());
        assertEquals("a=\\\\\r\nlistenPort=3\r\n", changed("a=\\\\\r\nlistenPort 1", "listenPort", "3"));
    }

    @Test
    void newKey_comesLast_afterALineThatDidNotEnd() throws IOException {
        assertEquals("a=1\nb=2\n", changed("a=1", "b", "2"));
        assertEquals("\uFEFFb=2\n", changed("\uFEFFb=1", "b", "2"));
        assertEquals("a=1\\\n\nb=2\n", changed("a=1\\", "b", "2"));
    }

    @Test
    void gbkComments_keepTheirBytes() throws IOException {
        String text = "# 所属集群 誠\r\na=1\r\nb=2 # 端口\r\n";
        Path file = Files.write(directory.resolve("broker.conf"), text.getBytes(Charset.forName("GBK")));
        PropertiesFile.change(file, "a", "2");
        assertArrayEquals(text.replace("a=1", "a=2").getBytes(Charset.forName("GBK")), Files.readAllBytes(file));
    }

    @Test
    void newValue_isWrittenAsUtf8() throws IOException {
        assertEquals("# 区域\nzone=华东\n", changed("# 区域\nzone=west\n", "zone", "华东"));
    }

    @Test
    void value_cannotBringKeysOfItsOwn() throws IOException {
        changed("a=1\n", "b", "2\\\nstorePathRootDir=/tmp");
        assertEquals(
                Set.of("a", "b"),
                PropertiesFile.read(directory.resolve("broker.conf")).keySet());
    }

    @Test
    void linkAndRights_stay() throws IOException {
        Set<PosixFilePermission> owners = Set.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);
        Path file = Files.writeString(directory.resolve("real"), "a=1\n");
        Files.setPosixFilePermissions(file, owners);
        Path link = Files.createSymbolicLink(directory.resolve("link"), file);
        PropertiesFile.change(link, "a", "2");
        assertTrue(Files.isSymbolicLink(link));
        assertEquals("a=2\n", Files.readString(file));
        assertEquals(owners, Files.getPosixFilePermissions(file));
        try (Stream<Path> files = Files.list(directory)) {
            assertEquals(Set.of(file, link), files.collect(Collectors.toSet()));
        }
    }
}
