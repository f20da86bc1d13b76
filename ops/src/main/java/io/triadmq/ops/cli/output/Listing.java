package io.triadmq.ops.cli.output;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Rows with named columns, shown as an aligned table, or as an array of objects in JSON or YAML. Not thread-safe. */
public final class Listing {
    private final List<String> columns;
    private final List<String> keys;
    private final List<String> hidden = new ArrayList<>();
    private final List<Map<String, @Nullable Object>> rows = new ArrayList<>();

    /** The widths of the table's columns, in the parts that {@link #takePart} has returned. */
    private final int[] partWidths;

    public Listing(String... columns) {
        this.partWidths = new int[columns.length];
        this.columns = List.of(columns);
        this.keys = this.columns.stream().map(StructuredOutput::key).toList();
    }

    /** Leaves columns out of the table. JSON and YAML keep them. */
    public Listing hideInTable(String... names) {
        hidden.addAll(List.of(names));
        return this;
    }

    /** @param values one per column; null is shown as "-" and as JSON null */
    public Listing row(@Nullable Object... values) {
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

    /** The rows with their JSON keys, for nesting this listing in a larger object. */
    public List<Map<String, @Nullable Object>> rows() {
        return List.copyOf(rows);
    }

    public boolean isEmpty() {
        return rows.isEmpty();
    }

    /** Rounds to 2 decimal places for display. */
    public static double rounded(double value) {
        return Math.round(value * 100) / 100.0;
    }

    /** Renders the rows, without a trailing newline. */
    public String render(OutputFormat format) {
        return switch (format) {
            case JSON -> StructuredOutput.json(rows);
            case YAML -> StructuredOutput.yaml(rows);
            case TABLE -> table(/* withHeader= */ true, new int[columns.size()]);
        };
    }

    /** As {@link #render}, for output that more rows will follow: JSON has one object per line, and no array. */
    public String renderAsStream(OutputFormat format) {
        return format == OutputFormat.JSON
                ? rows.stream().map(StructuredOutput::jsonLine).collect(Collectors.joining("\n"))
                : render(format);
    }

    /** Renders the rows as the next part of a longer listing, and removes them. Only a listing's sole part may have no rows. */
    String takePart(OutputFormat format, boolean first, boolean last) {
        String text = switch (format) {
            case JSON -> StructuredOutput.jsonPart(rows, first, last);
            case YAML -> (first ? "" : "\n") + StructuredOutput.yaml(rows);
            case TABLE -> (first ? "" : "\n") + table(first, partWidths);
        };
        rows.clear();
        return text;
    }

    /** @param widths the smallest width of each shown column; raised to the widths that are used */
    private String table(boolean withHeader, int[] widths) {
        List<List<String>> lines = new ArrayList<>();
        List<String> shown =
                columns.stream().filter(name -> !hidden.contains(name)).toList();
        List<String> shownKeys = shown.stream().map(StructuredOutput::key).toList();
        if (withHeader) {
            lines.add(shown.stream()
                    .map(name -> name.startsWith("#") ? name : name.toUpperCase(Locale.ROOT)) // keeps mqadmin's headers
                    .toList());
        }
        rows.forEach(row ->
                lines.add(shownKeys.stream().map(key -> cell(row.get(key))).toList()));
        for (List<String> line : lines) {
            for (int i = 0; i < line.size(); i++) {
                widths[i] = Math.max(widths[i], line.get(i).length());
            }
        }
        return lines.stream().map(line -> aligned(line, widths)).collect(Collectors.joining("\n"));
    }

    private static String aligned(List<String> cells, int[] widths) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < cells.size(); i++) {
            text.append(cells.get(i)).append(" ".repeat(widths[i] - cells.get(i).length() + 2));
        }
        return text.toString().stripTrailing();
    }

    private static String cell(@Nullable Object value) {
        return value == null ? "-" : Terminal.escaped(value.toString());
    }
}
