package io.triadmq.ops.cli.output;

import io.triadmq.protocol.json.JsonMappers;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.dataformat.yaml.YAMLFactory;
import tools.jackson.dataformat.yaml.YAMLMapper;
import tools.jackson.dataformat.yaml.YAMLWriteFeature;
import tools.jackson.dataformat.yaml.util.StringQuotingChecker;

/** Serializes command output as JSON or YAML, without a trailing newline. */
final class StructuredOutput {
    private static final Pattern NEXT_WORD = Pattern.compile(" (\\w)");
    private static final Pattern ONE_WORD = Pattern.compile("[a-zA-Z]\\w*");

    private StructuredOutput() {}

    /** Converts a label to its camel-case key: {@code would be} becomes {@code wouldBe}. */
    static String key(String name) {
        return NEXT_WORD.matcher(name).replaceAll(word -> word.group(1).toUpperCase(Locale.ROOT));
    }

    static String json(Object value) {
        return write(JsonMappers.plain().writerWithDefaultPrettyPrinter(), value);
    }

    /** Returns some elements of an array. The parts of an array, joined, equal {@link #json} of the whole array. */
    static String jsonPart(List<?> elements, boolean first, boolean last) {
        String array = json(elements);
        return (first ? "[" : ",") + array.substring(1, array.length() - " ]".length()) + (last ? " ]" : "");
    }

    static String jsonLine(Object value) {
        return write(JsonMappers.plain().writer(), value);
    }

    static String yaml(Object value) {
        YAMLFactory factory = YAMLFactory.builder()
                .disable(YAMLWriteFeature.WRITE_DOC_START_MARKER)
                .disable(YAMLWriteFeature.SPLIT_LINES)
                .stringQuotingChecker(new NamesStayTexts())
                .build();
        String text =
                write(YAMLMapper.builder(factory).configureForJackson2().build().writer(), value);
        // Jackson writes YAML 1.2. A reader of YAML 1.1 takes these characters as line breaks. They occur only in
        // double quotes.
        return text.replace("\u0085", "\\N")
                .replace("\u2028", "\\L")
                .replace("\u2029", "\\P")
                .stripTrailing();
    }

    private static String write(ObjectWriter writer, Object value) {
        try {
            return writer.writeValueAsString(value);
        } catch (JacksonException e) {
            throw new IllegalStateException("rows hold numbers, texts and booleans only", e);
        }
    }

    /**
     * Quotes unusual keys. Producers choose property names, and YAML would interpret a name such as {@code <<} or a
     * date.
     */
    private static final class NamesStayTexts extends StringQuotingChecker.Default {
        private static final long serialVersionUID = 1L;

        @Override
        public boolean needToQuoteName(String name) {
            return !ONE_WORD.matcher(name).matches() || super.needToQuoteName(name);
        }
    }
}
