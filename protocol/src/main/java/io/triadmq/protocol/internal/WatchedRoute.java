package io.triadmq.protocol.internal;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * One entry in the body of WATCH_ROUTES: a topic, and the digest of the route that the client holds. A digest depends
 * only on the route's content, so every NameServer can check it, also after a restart.
 */
public record WatchedRoute(String topic, long digest) {
    /** The request field that is true if the body lists the client's routes. */
    public static final String LISTED = "listed";

    /** The value of the field {@code rev} while the NameServer compares the listed routes, and not its revision. */
    public static final String BY_TOPIC = "topics";

    /** The largest body. A client with a longer list watches the revision. */
    public static final int MAX_BYTES = 512 << 10;

    /**
     * Computes the digest of a response to GET_ROUTEINFO_BY_TOPIC. Part of the protocol.
     *
     * @param body null if the topic does not exist
     * @param forgotten the response's list of forgotten broker groups
     */
    public static long digestOf(byte @Nullable [] body, @Nullable String forgotten) {
        CRC32 high = new CRC32();
        CRC32C low = new CRC32C();
        if (body != null) {
            high.update(body);
            low.update(body);
        }
        if (forgotten != null) {
            byte[] names = forgotten.getBytes(StandardCharsets.UTF_8);
            high.update(names);
            low.update(names);
        }
        return (high.getValue() << 32) | low.getValue();
    }

    public static byte[] encode(List<WatchedRoute> routes) {
        return routes.stream()
                .map(route -> Long.toHexString(route.digest) + " " + route.topic)
                .collect(Collectors.joining("\n"))
                .getBytes(StandardCharsets.UTF_8);
    }

    /** @throws IllegalArgumentException if the body is too large or malformed */
    public static List<WatchedRoute> decode(byte @Nullable [] body) {
        if (body == null) {
            return List.of();
        }
        if (body.length > MAX_BYTES) {
            throw new IllegalArgumentException("a route watch has at most " + MAX_BYTES + " bytes, got " + body.length);
        }
        return new String(body, StandardCharsets.UTF_8)
                .lines()
                .map(WatchedRoute::parse)
                .toList();
    }

    private static WatchedRoute parse(String line) {
        int space = line.indexOf(' ');
        try {
            return new WatchedRoute(line.substring(space + 1), Long.parseUnsignedLong(line, 0, Math.max(space, 0), 16));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    "each line of a route watch has a hexadecimal digest, a space and a topic", e);
        }
    }
}
