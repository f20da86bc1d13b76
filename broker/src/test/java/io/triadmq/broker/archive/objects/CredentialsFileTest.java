package io.triadmq.broker.archive.objects;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.auth.credentials.AwsCredentials;

final class CredentialsFileTest {
    private static final String KEYS = "aws_access_key_id = ID\naws_secret_access_key = s3/cr+t=\n";
    private static final String OTHER = "[other]\naws_access_key_id = A\naws_secret_access_key = B\n";
    private static final String EXPECTED = "ID s3/cr+t=";

    private Path file;

    @BeforeEach
    void name(@TempDir Path directory) {
        file = directory.resolve("credentials");
    }

    private static String keysOf(CredentialsFile source) {
        AwsCredentials keys = source.resolveCredentials();
        return keys.accessKeyId() + " " + keys.secretAccessKey();
    }

    private String read(String text, String profile) throws IOException {
        return keysOf(new CredentialsFile(Files.writeString(file, text), profile));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                OTHER + "[default]\n" + KEYS,
                "[backup]\n" + KEYS,
                "[backup] # ours\n" + KEYS,
                "\uFEFF[default]\r\naws_access_key_id=ID \r\naws_secret_access_key=s3/cr+t= ; rotated\r\n",
                "  [default]\n  aws_access_key_id = ID\n\taws_secret_access_key = s3/cr+t=",
                "[default]\ns3 =\n  addressing_style = path\n" + KEYS
            })
    void fileAsPeopleSaveIt_givesItsKeys(String text) throws IOException {
        assertEquals(EXPECTED, read(text, null));
    }

    @Test
    void utf16File_isRefusedWithTheCure() throws IOException {
        Files.writeString(file, "\uFEFF[default]\r\n" + KEYS, UTF_16LE);
        assertEquals(
                "the credentials file " + file + " cannot be read: it is not UTF-8 text; save it as UTF-8",
                assertThrows(IOException.class, () -> new CredentialsFile(file, null))
                        .getMessage());
    }

    @Test
    void severalProfiles_needAChoice() throws IOException {
        String text = OTHER + "[backup]\n" + KEYS;
        assertEquals(EXPECTED, read(text, "backup"));
        assertRefused(text, null, "no profile default; set the URL's option profile to one of other, backup");
        assertRefused(OTHER, "backup", "no profile backup");
    }

    @Test
    void wrongFile_isRefusedWithoutItsContent() {
        assertRefused("", null, "has no profile");
        assertRefused(KEYS, null, "line 1");
        assertRefused("[default]\naws_access_key_id = ID\naws_secret_access_key: s3/cr+t=\n", null, "line 3");
        assertRefused("[default]\naws_access_key_id = ID\naws_secret_access_key = \"s3/cr+t=\"\n", null, "quotes");
        assertRefused("Access key ID,Secret access key\nID,s3/cr+t=\n", null, "line 1");
        assertRefused(OTHER + "[backup\n" + KEYS, "other", "line 4");
        assertRefused("[default]\naws_access_key_id = ID\nsecret = s3/cr+t=\n", null, "no aws_secret_access_key");
    }

    private void assertRefused(String text, String profile, String reason) {
        String error =
                assertThrows(IOException.class, () -> read(text, profile)).getMessage();
        assertTrue(error.contains(reason) && error.contains(file.toString()), error);
        assertFalse(error.contains("cr+t"), error);
    }

    @Test
    void changedFile_isReadAgain_andAMissingOneKeepsItsKeys() throws IOException {
        CredentialsFile source = new CredentialsFile(Files.writeString(file, OTHER), null);
        Files.delete(file);
        assertEquals("A B", keysOf(source));
        Files.writeString(file, "[default]\n" + KEYS);
        assertEquals(EXPECTED, keysOf(source));
    }
}
