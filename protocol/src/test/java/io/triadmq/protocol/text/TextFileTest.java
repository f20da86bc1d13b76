package io.triadmq.protocol.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TextFileTest {
    @TempDir
    private Path directory;

    @Test
    void utf8_withAnyLineEndAndWithOrWithoutAMark_givesTheSameText() throws IOException {
        String text = "# 所属集群\nname=Müller\n";
        for (String mark : List.of("", "\uFEFF")) {
            for (String lineEnd : List.of("\n", "\r\n", "\r")) {
                Path file = Files.writeString(directory.resolve("file"), mark + text.replace("\n", lineEnd));
                assertEquals(text, TextFile.read(file));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "UTF-16, plain",
        "x-UTF-16LE-BOM, plain",
        "UTF-16LE, plain",
        "UTF-16BE, plain",
        "UTF-32LE, plain",
        "GBK, 所属集群",
        "ISO-8859-1, Müller",
        "windows-1252, “5 €”"
    })
    void otherEncoding_isRefusedWithTheCure(String charset, String words) throws IOException {
        Path file = Files.write(directory.resolve("file"), ("name=" + words + "\n").getBytes(Charset.forName(charset)));
        assertEquals("it is not UTF-8 text; save it as UTF-8", cause(file, 100));
    }

    @Test
    void concatenatedFiles_loseEveryByteOrderMark() throws IOException {
        byte[] bytes = "\uFEFFa=1\r\n\uFEFFb=2\n".getBytes(StandardCharsets.UTF_8);
        assertEquals("a=1\nb=2\n", TextFile.decode(bytes));
    }

    @Test
    void emptyFile_isEmptyText() throws IOException {
        assertEquals("", TextFile.decode(new byte[0]));
    }

    @Test
    void unusableFiles_areRefusedWithTheCause() throws IOException {
        Path large = Files.writeString(directory.resolve("large"), "12345");
        Path zip = Files.write(directory.resolve("zip"), new byte[] {'P', 'K', 3, 4, 0, 0, 8, 8, 0, 0});
        assertEquals("12345", TextFile.read(large, 5));
        assertEquals("it is larger than 4 bytes", cause(large, 4));
        assertEquals("it is a directory", cause(directory, 4));
        assertEquals(TextFile.NOT_UTF_8, cause(zip, 100));
        assertThrows(NoSuchFileException.class, () -> TextFile.read(directory.resolve("absent")));
    }

    private static String cause(Path file, int maxBytes) {
        return assertThrows(IOException.class, () -> TextFile.read(file, maxBytes))
                .getMessage();
    }
}
