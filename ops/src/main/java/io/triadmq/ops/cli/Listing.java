package io.triadmq.ops.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Rows with named columns, shown as an aligned table, or as an array of objects in JSON or YAML. Not thread-safe. */
final class Listing {
    private static final Pattern NEXT_WORD = Pattern.compile(" (\\w)");
    private static final JsonMapper MAPPER = new JsonMapper();

    private final List<String> columns;
    private final List<String> keys;
    private final List<Map<String, @Nullable Object>> rows = new ArrayList<>();

    Listing(String... columns) {
        this.columns = List.of(columns);
        this.keys = this.columns.stream().map(Listing::key).toList();
    }

    /** The name as programs get it: {@code would be} is {@code wouldBe}. */
    static String key(String name) {
        return NEXT_WORD.matcher(name).replaceAll(word -> word.group(1).toUpperCase(Locale.ROOT));
    }

    /** @param values one per column; null is shown as "-" and as JSON null */
    Listing row(@Nullable Object... values) {
        if (values.length != columns.size()) {
            throw new IllegalArgumentException(columns.size() + " columns, " + values.length + " values");
        }
        Map<String, @Nullable Object> row = new LinkedHashMap<>();
        for (int i = 0; i < values.length; i++) {
            row.put(keys.get(i), values[i]);
        }
        rows.add(row);
        return this;
    }

    boolean isEmpty() {
        return rows.isEmpty();
    }

    /** With two digits after the point, as people read it. */
    static double rounded(double value) {
        return Math.round(value * 100) / 100.0;
    }

    /** Without a line end after the last row. */
    String render(OutputFormat format) {
        return switch (format) {
            case JSON -> json(rows);
            case YAML -> yaml();
            case TABLE -> table();
        };
    }

    static String json(@Nullable Object value) {
        return write(MAPPER.writerWithDefaultPrettyPrinter(), value);
    }

    /** A value in YAML may be written as in JSON, which spares the question which texts need quotes. One line. */
    static String yaml(String key, @Nullable Object value) {
        return key + ": " + write(MAPPER.writer(), value);
    }

    private static String write(ObjectWriter writer, @Nullable Object value) {
        try {
            return writer.writeValueAsString(value);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("rows hold numbers, texts and booleans only", e);
        }
    }

    private String yaml() {
        StringBuilder text = new StringBuilder(rows.isEmpty() ? "[]" : "");
        for (Map<String, @Nullable Object> row : rows) {
            String begin = text.length() == 0 ? "- " : "\n- ";
            for (Map.Entry<String, @Nullable Object> cell : row.entrySet()) {
                text.append(begin).append(yaml(cell.getKey(), cell.getValue()));
                begin = "\n  ";
            }
        }
        return text.toString();
    }

    private String table() {
        List<List<String>> lines = new ArrayList<>();
        lines.add(columns.stream()
                .map(name ->
                        name.startsWith("#") ? name : name.toUpperCase(Locale.ROOT)) // mqadmin's stay what they are
                .toList());
        rows.forEach(
                row -> lines.add(keys.stream().map(key -> cell(row.get(key))).toList()));
        int[] widths = new int[columns.size()];
        for (List<String> line : lines) {
            Arrays.setAll(widths, i -> Math.max(widths[i], line.get(i).length()));
        }
        return lines.stream().map(line -> aligned(line, widths)).collect(Collectors.joining("\n"));
    }

    private static String aligned(List<String> cells, int[] widths) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < widths.length; i++) {
            text.append(cells.get(i)).append(" ".repeat(widths[i] - cells.get(i).length() + 2));
        }
        return text.toString().stripTrailing();
    }

    private static String cell(@Nullable Object value) {
        return value == null ? "-" : value.toString();
    }
}
