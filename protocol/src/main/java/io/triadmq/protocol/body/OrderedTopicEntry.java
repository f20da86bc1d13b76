package io.triadmq.protocol.body;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads {@link TopicRouteData#orderTopicConf}, such as {@code broker-b:4;broker-a:4}.
 *
 * <p>An ordered topic has such an entry in {@code triad kv list ORDER_TOPIC_CONFIG}, and all producers spread its keys
 * over the entry's queues, also while a broker group is down. {@code triad topic create --ordered} and {@code mqadmin
 * updateTopic -o true} write the entry. {@code triad topic delete} and {@code Admin.deleteTopic} remove it, and {@code
 * -o false} does not. TriadMQ's running producers keep a deleted entry until they restart.
 */
public final class OrderedTopicEntry {
    private static final Pattern VALID = Pattern.compile("[^:;]+:[1-9]\\d{0,4}(;[^:;]+:[1-9]\\d{0,4})*;?");

    private OrderedTopicEntry() {}

    /** The number of queues by broker group, in the entry's order; empty if there is no text, or one of another form. */
    public static Map<String, Integer> parse(@Nullable String text) {
        if (text == null || !VALID.matcher(text).matches()) {
            return Map.of();
        }
        Map<String, Integer> queues = new LinkedHashMap<>();
        for (String part : text.split(";", -1)) {
            int colon = part.indexOf(':');
            if (colon > 0) {
                queues.put(part.substring(0, colon), Integer.parseInt(part.substring(colon + 1)));
            }
        }
        return queues;
    }
}
