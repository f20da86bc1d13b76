package io.triadmq.ops.demo;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.ops.cli.output.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CsvInputTest {
    private static final String TABLE = """
            customer,order,note
            "Müller, Anna",A-0,"step 0"
            Lee,A-1,"says ""hello""
            and leaves"
            "Müller, Anna",A-0,step 2
            """;
    private static final List<String> ORDERS = List.of("A-0", "A-1", "A-0");

    @TempDir
    private Path directory;

    private Path file(String name, String text, String charset) throws IOException {
        return Files.write(directory.resolve(name), text.getBytes(charset));
    }

    private List<String> keys(String text, int column) throws Exception {
        return keys(LineSource.detect(file("orders.csv", text, "UTF-8"), column, null, null));
    }

    private static List<String> keys(LineSource source) throws Exception {
        List<String> keys = new ArrayList<>();
        source.forEach((number, body, key) -> keys.add(key));
        assertEquals(keys.size(), source.count());
        return keys;
    }

    @Test
    void quotedCells_areOneColumnEach_andTheHeaderIsNotSent() throws Exception {
        assertEquals(ORDERS, keys("\uFEFF" + TABLE.replace("\n", "\r\n"), 2));
        assertEquals(List.of("Müller, Anna", "Lee", "Müller, Anna"), keys(TABLE, 1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"windows-1252", "UTF-16", "x-UTF-16LE-BOM"})
    void otherEncoding_isRefusedWithTheCure(String charset) throws Exception {
        Path file = file("orders.csv", TABLE, charset);
        IOException error = assertThrows(IOException.class, () -> LineSource.detect(file, 1, null, null));
        assertEquals("it is not UTF-8 text; save it as UTF-8", FileErrors.of(error));
    }

    @ParameterizedTest
    @ValueSource(strings = {";", "\t", "|"})
    void separator_isDetected_besideDecimalCommas(String separator) throws Exception {
        String text = "price;order;note\n1,50;A-0;x\n2,25;A-1;y\n3,00;A-0;z\n";
        assertEquals(ORDERS, keys(text.replace(";", separator), 2));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sep=,\n",
                "Exported,2026-03-01\nBy,Lee\n",
                "Who,What,\n",
                "Orders of March\n\n",
                "Orders of March,,\n,,\n",
                "\n\n"
            })
    void rowsAboveTheHeader_andEmptyRows_areNotSent(String above) throws Exception {
        assertEquals(ORDERS, keys(above + TABLE + ",,\n\n", 2));
    }

    @Test
    void codeFence_isNotSent() throws Exception {
        assertEquals(ORDERS, keys("```csv\n" + TABLE + "```\n", 2));
    }

    @Test
    void concatenatedExports_sendNoHeader() throws Exception {
        assertEquals(6, keys("\uFEFF" + TABLE + "\uFEFF" + TABLE, 2).size());
    }

    @Test
    void tableWithoutHeader_sendsItsFirstRow_unlessTheOptionSaysOtherwise() throws Exception {
        String data = TABLE.substring(TABLE.indexOf('\n') + 1);
        assertEquals(ORDERS, keys(data, 2));
        assertEquals(List.of("A-1", "A-0"), keys(LineSource.detect(file("a.csv", data, "UTF-8"), 2, null, true)));
        assertEquals(
                "order",
                keys(LineSource.detect(file("b.csv", TABLE, "UTF-8"), 2, null, false))
                        .get(0));
    }

    @Test
    void quoteThatIsNeverClosed_losesNoLine_andIsReported() throws Exception {
        LineSource source = LineSource.detect(file("a.csv", "a,1\n\"b,2\nc,3\n", "UTF-8"), 2, null, null);
        assertEquals(List.of("1", "2", "3"), keys(source));
        assertTrue(source.note().startsWith("not valid CSV"), source.note());
    }

    @Test
    void accessLog_isSentLineByLineAsItIs() throws Exception {
        List<String> lines = List.of("host - - \"GET /a,b HTTP/1.1\" 200", "10.0.0.2 - - \"GET /\" \"open");
        LineSource source = LineSource.detect(file("access.log", String.join("\n", lines), "UTF-8"), 1, " ", null);
        List<String> bodies = new ArrayList<>();
        source.forEach((number, body, key) -> bodies.add(new String(body, UTF_8)));
        assertEquals(lines, bodies);
        assertEquals(List.of("host", "10.0.0.2"), keys(source));
        assertNull(source.note());
    }
}
