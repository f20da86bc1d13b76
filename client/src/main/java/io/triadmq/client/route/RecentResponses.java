package io.triadmq.client.route;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tells a slow node from a frozen or partitioned one, by the latest successful response to each request code in one broker
 * group. Codes are tracked separately, because a leader that can commit nothing still answers pulls and heartbeats.
 *
 * <p>Thread-safe. All times are monotonic milliseconds.
 */
final class RecentResponses {
    /** Below a send's default attempt timeout, so the first timeout after a freeze counts as a failure. */
    private static final long RECENT_MILLIS = 1_000;

    private record Response(String address, long sentAt, long receivedAt) {}

    private final Map<Integer, Response> byCode = new ConcurrentHashMap<>();

    void succeeded(String address, int code, long sentAt, long now) {
        byCode.put(code, new Response(address, sentAt, now));
    }

    /** Whether the node has served another request recently, and in the second half of this request's wait. */
    boolean servesOthers(String address, int code, long sentAt, long now) {
        Response latest = recent(address, code, now);
        return latest != null && now - latest.receivedAt() < latest.receivedAt() - sentAt;
    }

    /** How long the node's latest response took; 0 if there is no recent one. */
    long latency(@Nullable String address, int code, long now) {
        Response latest = recent(address, code, now);
        return latest == null ? 0 : latest.receivedAt() - latest.sentAt();
    }

    private @Nullable Response recent(@Nullable String address, int code, long now) {
        Response latest = byCode.get(code);
        return latest != null && latest.address().equals(address) && now - latest.receivedAt() < RECENT_MILLIS
                ? latest
                : null;
    }
}
