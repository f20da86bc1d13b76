package io.triadmq.protocol.attribute;

import io.triadmq.protocol.internal.TimeToLive;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Declares the topic attributes that brokers obey. Validation, the flags of {@code triad topic create}, the console's
 * forms and {@code docs/reference/settings.md#topics-consumer-groups-and-sdks} derive from {@link #ALL}.
 *
 * <p>Two nodes validate a change before it is stored. Tools and followers only pass the text on.
 *
 * <ol>
 *   <li>The leader of the broker group that owns the catalog checks names, types and limits, in {@code TopicValidator}.
 *   <li>If an attribute with a limiting setting gets a new value, the owner asks the leader of each broker group that
 *       is to have the topic ({@code AttributeChecks}). That leader checks the value in {@code BrokerGroupLimits}.
 * </ol>
 *
 * <p>To add an attribute, declare a constant, add it to {@code ALL}, read it where it takes effect, and generate the
 * reference pages as {@code CONTRIBUTING.md} shows. The same steps apply to {@code GroupAttributes}. The description is
 * also the flag's help. A node of an older release ignores the attribute. If that would break a promise, add a {@code
 * Feature} at a level that is not released yet, and refuse the attribute until the broker group has that level.
 */
public final class TopicAttributes {
    private static final String FIFO = "FIFO";
    private static final String PRIORITY = "PRIORITY";
    private static final String KEPT_FOR_A_TIME = "DELETE";

    /** The types are those of RocketMQ 5.5, without LITE: there are no lite topics. */
    public static final Attribute<String> MESSAGE_TYPE = Attribute.of(
                    "message.type",
                    AttributeType.oneOf("UNSPECIFIED", "NORMAL", FIFO, "DELAY", "TRANSACTION", PRIORITY, "MIXED"),
                    "UNSPECIFIED",
                    "RocketMQ's message type of the topic. As in RocketMQ, only gRPC sends must match it. `PRIORITY` makes"
                            + " [each queue a priority](../develop/rocketmq-clients.md#priorities).")
            .checkedOnlyWhenSet()
            .build();

    /** Zero while duplicates are not dropped. */
    public static final Attribute<Duration> UNIQUE_KEY_WINDOW = Attribute.of(
                    "dedup.uniqKey",
                    AttributeType.duration("30s", "10m"),
                    Duration.ZERO,
                    "Drops [duplicate sends of RocketMQ's clients](../develop/rocketmq-clients.md#duplicate-sends) within this window.")
            .defaultText("off")
            .build();

    /** Compaction is refused, because a user who expects it would silently lose the last value of a key after some days. */
    public static final Attribute<String> CLEANUP_POLICY = Attribute.of(
                    "cleanup.policy",
                    new AttributeType<>(
                            "POLICY",
                            KEPT_FOR_A_TIME,
                            text -> Optional.of(KEPT_FOR_A_TIME).filter(text::equalsIgnoreCase)),
                    KEPT_FOR_A_TIME,
                    "Messages are kept for a time. `COMPACTION` is refused.")
            .refusal("and only " + KEPT_FOR_A_TIME + " is supported: messages are kept for a time, not by key")
            .build();

    /** In hours; 0 while the topic has no retention time of its own, which RocketMQ writes as -1. */
    public static final Attribute<Integer> RESERVE_TIME = Attribute.of(
                    "reserve.time",
                    new AttributeType<>("HOURS", "1 to fileReservedTime hours, or -1", TopicAttributes::parseHours),
                    0,
                    "Keeps the topic for fewer hours than the log, which all topics share. Older messages become unreadable"
                            + " within 10 minutes. Their disk space returns when the log is deleted.")
            .defaultText("`-1`, as long as the log")
            .limitedBy("fileReservedTime")
            .build();

    /** Zero while the topic's messages do not expire. */
    public static final Attribute<Duration> TIME_TO_LIVE = Attribute.of(
                    "message.ttl",
                    new AttributeType<>("DURATION", TimeToLive.LIMITS + ", or off", TopicAttributes::parseTimeToLive),
                    Duration.ZERO,
                    "The time to live of each later message that has none of its own. An expired message is never delivered.")
            .defaultText("`off`")
            .flag("--ttl")
            .limitedBy("feature level")
            .build();

    /** Empty while the topic has no team. */
    public static final Attribute<String> TEAM = Attribute.of(
                    "team",
                    AttributeType.TEAM,
                    "",
                    "Names the [team](../operate/users.md#teams) that owns the topic's problems and alerts. An empty value removes the team.")
            .defaultText("none")
            .flag("--team")
            .build();

    /** Every constant of this class. */
    public static final List<Attribute<?>> ALL =
            List.of(MESSAGE_TYPE, UNIQUE_KEY_WINDOW, CLEANUP_POLICY, RESERVE_TIME, TIME_TO_LIVE, TEAM);

    private TopicAttributes() {}

    /** Whether the topic's message type asks for the order of each key. */
    public static boolean isFifo(Map<String, String> attributes) {
        return FIFO.equals(attributes.get(MESSAGE_TYPE.name()));
    }

    /** Whether each queue of the topic stands for the priority of its number. */
    public static boolean hasPriorities(Map<String, String> attributes) {
        return PRIORITY.equals(attributes.get(MESSAGE_TYPE.name()));
    }

    private static Optional<Duration> parseTimeToLive(String text) {
        return text.equals("off") ? Optional.of(Duration.ZERO) : TimeToLive.parse(text);
    }

    private static Optional<Integer> parseHours(String text) {
        if (text.equals("-1")) {
            return Optional.of(0);
        }
        return text.matches("[1-9][0-9]{0,5}") ? Optional.of(Integer.valueOf(text)) : Optional.empty();
    }
}
