package io.triadmq.ops.imports;

import io.triadmq.protocol.json.JsonMappers;
import java.io.IOException;
import java.io.Reader;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Chooses the parser for a file by its first characters. JSON may have comments, single quotes and trailing commas. */
final class JsonOrYaml {
    private static final int SAMPLE_CHARS = 8192;
    /** Comments, and then a document marker, a list item or a key. */
    private static final Pattern YAML_START = Pattern.compile("(?:\\s++|#.*+)*+(?:---|-\\s|\\w+:\\s)");

    /** A consumer can receive a body that expands to 64 MiB, which has 90 million characters in Base64. */
    private static final int MAX_STRING_CHARS = 100_000_000;

    private static final JsonMapper JSON = JsonMapper.builder(JsonMappers.factory()
                    .rebuild()
                    .streamReadConstraints(JsonMappers.factory()
                            .streamReadConstraints()
                            .rebuild()
                            .maxStringLength(MAX_STRING_CHARS)
                            .build())
                    .build())
            .configureForJackson2()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS, JsonReadFeature.ALLOW_YAML_COMMENTS)
            .enable(JsonReadFeature.ALLOW_TRAILING_COMMA, JsonReadFeature.ALLOW_SINGLE_QUOTES)
            .enable(JsonReadFeature.ALLOW_UNQUOTED_PROPERTY_NAMES)
            .build();

    private JsonOrYaml() {}

    /** @param reader must support {@link Reader#mark} */
    static JsonParser parser(Reader reader) throws IOException {
        CharBuffer sample = CharBuffer.allocate(SAMPLE_CHARS);
        reader.mark(SAMPLE_CHARS + 1);
        reader.read(sample);
        reader.reset();
        if (!YAML_START.matcher(sample.flip()).lookingAt()) {
            return JSON.createParser(reader);
        }
        return new Yaml11Factory().createParser(ObjectReadContext.empty(), reader);
    }

    /** The value that starts at the current token. */
    static JsonNode tree(JsonParser parser) {
        return JSON.readTree(parser);
    }

    /** A syntax error as one line that starts with its position. */
    static IOException withLine(JacksonException error) {
        // The parsers wrap the errors of their reader.
        for (Throwable cause = error.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof CharacterCodingException notUtf8) {
                return notUtf8;
            }
        }
        TokenStreamLocation at = error.getLocation();
        String where = at == null ? "" : "line " + at.getLineNr() + ", column " + at.getColumnNr() + ": ";
        return new IOException(where + error.getOriginalMessage().replaceAll("Source: [^;]*; ", ""), error);
    }
}
