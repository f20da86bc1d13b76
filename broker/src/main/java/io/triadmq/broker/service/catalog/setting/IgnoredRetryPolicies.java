package io.triadmq.broker.service.catalog.setting;

import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.protocol.command.NodeCondition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Warns while a consumer group with a retry policy has remoting consumers that time their own retries. Thread-safe;
 * never blocks.
 *
 * <p>Simple consumers, remoting POP consumers and orderly consumers use their own invisible or suspend time, so a
 * policy raises the warning {@code setting-ignored} for them. For concurrent remoting consumers, RocketMQ's default
 * list of pauses counts as no policy.
 *
 * <p>The push consumer of the Node SDK follows a policy only if its pauses grow by a constant factor. Otherwise the
 * shortest pause doubles up to the longest, with a warning. That SDK also reads the seconds of a pause as milliseconds,
 * which the broker compensates for in versions 1.0.0 to 1.0.8.
 */
public final class IgnoredRetryPolicies {
    /** Consumers renew their locks and long polls every 20 s. */
    private static final long LIFETIME_NANOS = TimeUnit.MINUTES.toNanos(1);

    private record Consumers(String kind, String group) {}

    private final GroupTable groups;
    private final LongSupplier nanoClock;
    private final Map<Consumers, Long> lastSeen = new ConcurrentHashMap<>();

    public IgnoredRetryPolicies(GroupTable groups, LongSupplier nanoClock) {
        this.groups = groups;
        this.nanoClock = nanoClock;
    }

    /** The warning for such a consumer; empty without a policy. */
    public static List<String> warnings(@Nullable GroupSettings group) {
        RetryBackoff policy = group == null ? null : RetryBackoff.of(group);
        return policy == null || policy.isRocketMqDefault()
                ? List.of()
                : List.of("groupRetryPolicy has no effect: these consumers choose their own pause before a retry");
    }

    public void popped(String group) {
        seen("POP", group);
    }

    public void locked(String group) {
        seen("orderly or polling", group);
    }

    private void seen(String kind, String group) {
        GroupSettings settings = groups.get(group);
        if (settings != null && settings.retryPolicy() != null) {
            lastSeen.put(new Consumers(kind, group), nanoClock.getAsLong());
        }
    }

    public List<NodeCondition> conditions() {
        long now = nanoClock.getAsLong();
        lastSeen.values().removeIf(seen -> now - seen > LIFETIME_NANOS);
        List<NodeCondition> found = new ArrayList<>();
        for (Consumers consumers : lastSeen.keySet()) {
            List<String> warnings = warnings(groups.get(consumers.group()));
            if (!warnings.isEmpty()) {
                found.add(IgnoredSettings.condition(consumers.kind() + " consumers of " + consumers.group(), warnings)
                        .withConsumerGroup(consumers.group()));
            }
        }
        return found;
    }
}
