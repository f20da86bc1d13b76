package io.triadmq.ops.console.web;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/**
 * An HTTP response of the console. Callers must not modify the body array.
 *
 * @param type the {@code Content-Type}
 */
@SuppressWarnings("ArrayRecordComponent") // replies are sent, never compared
public record Reply(int status, String type, byte[] body, Map<String, String> headers) {
    public static final int OK = 200;
    public static final int BAD_REQUEST = 400;
    public static final int FORBIDDEN = 403;
    public static final int NOT_FOUND = 404;
    public static final int CONFLICT = 409;
    public static final int TOO_MANY_REQUESTS = 429;
    public static final int FAILED = 500;
    public static final int BROKERS_FAILED = 502;
    public static final int UNAVAILABLE = 503;

    private static final int SEE_OTHER = 303;

    static Reply html(int status, String text) {
        return new Reply(status, "text/html; charset=utf-8", text.getBytes(StandardCharsets.UTF_8), Map.of());
    }

    /** Redirects with status 303, so that reloading the page does not repeat a POST. */
    public static Reply redirect(String link) {
        return new Reply(SEE_OTHER, "text/plain", new byte[0], Map.of("Location", link));
    }

    /** A copy with an additional header. */
    public Reply with(String header, String value) {
        Map<String, String> more = new HashMap<>(headers);
        more.put(header, value);
        return new Reply(status, type, body, more);
    }
}
