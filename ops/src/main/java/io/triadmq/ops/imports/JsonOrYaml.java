package io.triadmq.ops.imports;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLParser;
import java.io.IOException;
import java.io.Reader;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.LoaderOptions;

/** Chooses the parser for a file by its first characters. JSON may have comments, single quotes and trailing commas. */
final class JsonOrYaml {
    private static final int SAMPLE_CHARS = 8192;
    /** Comments, and then a document marker, a list item or a key. */
    private static final Pattern YAML_START = Pattern.compile("(?:\\s++|#.*+)*+(?:---|-\\s|\\w+:\\s)");

    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS, JsonReadFeature.ALLOW_YAML_COMMENTS)
            .enable(JsonReadFeature.ALLOW_TRAILING_COMMA, JsonReadFeature.ALLOW_SINGLE_QUOTES)
            .enable(JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES)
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
        LoaderOptions options = new LoaderOptions();
        options.setCodePointLimit(Integer.MAX_VALUE);
        YAMLFactory factory = YAMLFactory.builder()
                .loaderOptions(options)
                .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                .build();
        YAMLParser parser = factory.createParser(reader);
        // Jackson would read an alias as the text of its name.
        return new JsonParserDelegate(parser) {
            @Override
            public JsonToken nextToken() throws IOException {
                JsonToken token = parser.nextToken();
                if (parser.isCurrentAlias()) {
                    throw new JsonParseException(parser, "YAML aliases are not supported");
                }
                return token;
            }
        };
    }

    /** The value that starts at the current token. */
    static JsonNode tree(JsonParser parser) throws IOException {
        return JSON.readTree(parser);
    }

    /** A syntax error as one line that starts with its position. */
    static IOException withLine(JsonProcessingException error) {
        // The YAML parser wraps the errors of its reader.
        for (Throwable cause = error.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof CharacterCodingException notUtf8) {
                return notUtf8;
            }
        }
        JsonLocation at = error.getLocation();
        String where = at == null ? "" : "line " + at.getLineNr() + ", column " + at.getColumnNr() + ": ";
        return new IOException(where + error.getOriginalMessage().replaceAll("Source: [^;]*; ", ""), error);
    }
}
