package io.triadmq.client.consume.internal.assignment;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.client.Filter;
import io.triadmq.protocol.message.TagExpression;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns of a tag filter such as {@code paid,refunded}, which names one tag and probably matches nothing. The filter keeps that meaning,
 * because a tag may contain any character. An application with such tags can switch this class's logger off.
 */
final class MistypedTags {
    private static final Logger LOG = LoggerFactory.getLogger(MistypedTags.class);

    /** Includes the full-width characters of Chinese keyboards. */
    private static final Pattern SEPARATOR = Pattern.compile("[,;|，；｜、]");

    /** A properties file or a variable keeps the quotes and brackets that YAML would remove. */
    private static final Pattern ENCLOSED = Pattern.compile("\\[[^\\]]*]|\"[^\"]*\"|'[^']*'");

    private MistypedTags() {}

    static void warn(String group, String topic, Filter tagFilter) {
        String written = tagFilter.expression();
        String decoded = repairEncoding(written);
        Set<String> tags = TagExpression.parse(written).tags();
        List<String> probablyMeant = SEPARATOR
                .splitAsStream(unwrap(decoded))
                .map(MistypedTags::unwrap)
                .filter(tag -> !tag.isEmpty())
                .toList();
        if (tags.isEmpty() || probablyMeant.isEmpty() || tags.containsAll(probablyMeant)) {
            return;
        }
        LOG.warn(
                "consumer group {} gets only the messages of topic {} whose whole tag is <{}>, because {}. You may have meant: {}",
                group,
                topic,
                String.join("> or <", tags),
                decoded.equals(written)
                        ? "only || separates tags"
                        : "UTF-8 was read as ISO 8859-1, as in a properties file",
                String.join(" || ", probablyMeant));
    }

    /** Spring reads a properties file as ISO 8859-1, although most editors save UTF-8. Returns any other text unchanged. */
    private static String repairEncoding(String text) {
        String asUtf8 = new String(text.getBytes(ISO_8859_1), UTF_8);
        boolean wasMisread = new String(asUtf8.getBytes(UTF_8), ISO_8859_1).equals(text);
        return wasMisread ? asUtf8 : text;
    }

    private static String unwrap(String text) {
        String trimmed = text.trim();
        return ENCLOSED.matcher(trimmed).matches()
                ? trimmed.substring(1, trimmed.length() - 1).trim()
                : trimmed;
    }
}
