package io.triadmq.client.consume.internal.fetch;

import io.triadmq.client.route.Settings;
import org.jspecify.annotations.Nullable;

/**
 * The settings that a consumer sends with each pull request.
 *
 * @param batchMessages messages asked for at once
 * @param batchBytes bytes asked for at once; brokers may give less
 * @param zone the consumer's zone; null if it states none
 */
public record PullSettings(
        int batchMessages, int batchBytes, @Nullable String zone) {
    /**
     * Large enough that a backlog is limited by bandwidth and not by round trips; what a broker gives at once is limited
     * by its own settings too.
     */
    public static final PullSettings DEFAULT = new PullSettings(256, 512 << 10, null);

    /** @throws IllegalArgumentException if either value is not positive */
    public PullSettings withBatch(int messages, int bytes) {
        return new PullSettings(Settings.positive("messages", messages), Settings.positive("bytes", bytes), zone);
    }

    /** @throws IllegalArgumentException if the name is null or blank */
    public PullSettings withZone(String name) {
        if (Settings.given("zone", name).isBlank()) {
            throw new IllegalArgumentException(
                    "zone must not be blank; expected the setting zone of a broker, such as eu-west-1a");
        }
        return new PullSettings(batchMessages, batchBytes, name.strip());
    }
}
