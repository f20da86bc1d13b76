package io.triadmq.client.consume.internal.fetch;

import io.triadmq.protocol.command.ResponseCode;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Logs the failures of a consumer's repeated request. A refusal needs an operator, so it is a warning at once. Other
 * failures are normal during a failover, and become warnings when they last. Not thread-safe.
 */
public final class FetchFailures {
    /** Several elections long. */
    static final long WARN_AFTER_MILLIS = 30_000;

    private static final int INFO_EVERY = 100;

    private static final Set<Integer> REFUSALS = Set.of(
            ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
            ResponseCode.NO_PERMISSION,
            ResponseCode.TOPIC_NOT_EXIST,
            ResponseCode.SUBSCRIPTION_PARSE_FAILED,
            ResponseCode.INVALID_PARAMETER);

    private final Logger log;
    private final String group;
    private final String source;
    private final LongSupplier clock;
    private final Outage warnings;
    private int count;
    private long firstAt;

    /**
     * @param source the queue, or the topic and broker group, that the request reads
     * @param clock monotonic milliseconds
     */
    public FetchFailures(Logger log, String group, String source, LongSupplier clock) {
        this.log = log;
        this.group = group;
        this.source = source;
        this.clock = clock;
        this.warnings = new Outage(clock);
    }

    /** Whether a response code means that a quick retry will not help. */
    public static boolean isRefusal(int code) {
        return REFUSALS.contains(code);
    }

    /** Returns the number of failures in a row, this one included. */
    public int failed(@Nullable String why, boolean refused) {
        if (count++ == 0) {
            firstAt = clock.getAsLong();
        }
        if (refused || clock.getAsLong() - firstAt >= WARN_AFTER_MILLIS) {
            if (warnings.failed()) {
                log.warn("consumer group {} gets no messages from {} and keeps trying: {}", group, source, why);
            }
        } else if (count == 1 || count % INFO_EVERY == 0) {
            log.info("reading {} failed, {} time(s) in a row: {}", source, count, why);
        }
        return count;
    }

    /** Whether the last request failed. */
    public boolean isFailing() {
        return count > 0;
    }

    public void succeeded() {
        count = 0;
        if (warnings.over()) {
            log.info("consumer group {} reads {} again", group, source);
        }
    }
}
