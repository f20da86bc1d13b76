package io.triadmq.ops.imports;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JsonParser;

final class JsonOrYamlTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            yes        | true
            Off        | false
            True       | true
            "no"       | "no"
            y          | "y"
            ~          | null
            Null       | null
            ''         | ""
            010        | 8
            0x10       | 16
            1_000      | 1000
            1.50       | 1.5
            2030-01-31 | "2030-01-31"
            """)
    void yamlScalar_meansWhatItMeansInYaml11(String written, String json) throws IOException {
        try (JsonParser parser = JsonOrYaml.parser(new StringReader("a: " + written + "\n"))) {
            parser.nextToken();
            assertEquals("{\"a\":" + json + "}", JsonOrYaml.tree(parser).toString());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a: &x 1\nb: *x\n", "a: 1\na: 2\n", "a: 1\n\tb: 2\n", "{\"a\":1,\n\"a\":2}", "{\n\"a\""})
    void invalidFile_isAnIoExceptionWithItsLine(String text) {
        String error = assertThrows(IOException.class, () -> SettingsFile.parse(text, new Findings()))
                .getMessage();
        assertTrue(error.startsWith("line "), error);
    }

    @ParameterizedTest
    @ValueSource(strings = {"- {topic: T, body: %s}\n", "{\"topic\":\"T\",\"body\":\"%s\"}\n"})
    void otherEncodingLateInAFile_isReportedAsSuch(String line, @TempDir Path directory) throws IOException {
        String text = line.formatted("plain").repeat(2000) + line.formatted("订单");
        MessageFile file = new MessageFile(
                Files.write(directory.resolve("in"), text.getBytes(Charset.forName("GBK"))), null, new Findings());
        assertThrows(CharacterCodingException.class, () -> file.read(_ -> true));
    }
}
