package io.triadmq.ops.cli;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What there is to say of one thing: a table of names and values, or one object in JSON or YAML. Not thread-safe. */
final class Details {
    private final Map<String, @Nullable Object> values = new LinkedHashMap<>();

    /** @param value null is shown as "-" and as JSON null */
    Details with(String name, @Nullable Object value) {
        values.put(name, value);
        return this;
    }

    /** Without a line end after the last row. */
    String render(OutputFormat format) {
        return switch (format) {
            case JSON -> Listing.json(values);
            case YAML -> yaml();
            case TABLE -> table();
        };
    }

    /** Names are quoted too: those of properties are the sender's. */
    private String yaml() {
        return values.entrySet().stream()
                .map(value -> Listing.json(value.getKey()) + ": " + Listing.json(value.getValue()))
                .collect(Collectors.joining("\n"));
    }

    private String table() {
        Listing listing = new Listing("name", "value");
        values.forEach(listing::row);
        return listing.render(OutputFormat.TABLE);
    }
}
