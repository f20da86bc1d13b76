package io.triadmq.ops.console.messages;

import io.triadmq.ops.console.messages.BodyView.Piece;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.io.JsonStringEncoder;
import tools.jackson.core.json.JsonFactory;

/** Indents and colours a JSON text. It works on tokens, so numbers keep every digit, and keys keep their order and duplicates. */
final class JsonLayout {
    /** Deeper nesting would make the indentation far larger than the text. */
    private static final int MAX_DEPTH = 32;

    private static final JsonFactory JSON = JsonFactory.builder()
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
            .build();

    private JsonLayout() {}

    /** Empty unless the text is exactly one JSON object or array. */
    static Optional<List<Piece>> of(String text) {
        try (JsonParser parser =
                JSON.createParser(ObjectReadContext.empty(), text.startsWith("\uFEFF") ? text.substring(1) : text)) {
            JsonToken first = parser.nextToken();
            if (first == null || !first.isStructStart()) {
                return Optional.empty();
            }
            List<Piece> pieces = new ArrayList<>();
            value(parser, "\n", pieces);
            return parser.nextToken() == null ? Optional.of(pieces) : Optional.empty();
        } catch (JacksonException notJson) {
            return Optional.empty();
        }
    }

    /** @param lineStart a line break and the indentation of this value */
    private static void value(JsonParser parser, String lineStart, List<Piece> pieces) {
        JsonToken token = parser.currentToken();
        if (token == JsonToken.VALUE_STRING) {
            pieces.add(new Piece("string", quoted(parser.getString())));
            return;
        }
        pieces.add(new Piece(token.isStructStart() ? "" : "literal", parser.getString()));
        if (!token.isStructStart()) {
            return;
        }
        boolean empty = true;
        while (!parser.nextToken().isStructEnd()) {
            pieces.add(new Piece("", (empty ? "" : ",") + lineStart + "  "));
            if (parser.currentToken() == JsonToken.PROPERTY_NAME) {
                pieces.add(new Piece("key", quoted(parser.currentName())));
                pieces.add(new Piece("", ": "));
                parser.nextToken();
            }
            value(parser, lineStart + "  ", pieces);
            empty = false;
        }
        pieces.add(new Piece("", (empty ? "" : lineStart) + parser.getString()));
    }

    private static String quoted(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        JsonStringEncoder.getInstance().quoteAsString(text, quoted);
        return quoted.append('"').toString();
    }
}
