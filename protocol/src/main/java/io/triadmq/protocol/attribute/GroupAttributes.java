package io.triadmq.protocol.attribute;

import io.triadmq.protocol.body.SubscriptionGroupConfig;
import java.util.List;

/**
 * Declares the attributes of consumer groups that brokers obey. Validation, the flags of {@code triad group create}, the console's forms
 * and {@code docs/reference/settings.md#topics-consumer-groups-and-sdks} derive from {@link #ALL}.
 *
 * <p>The leader of the broker group that is asked to store the consumer group checks types and limits, in
 * {@code GroupValidator}. Tools and followers only pass the text on. An unknown attribute is stored, and raises a warning.
 */
public final class GroupAttributes {
    public static final Attribute<Boolean> ORDER_PER_KEY = Attribute.of(
                    SubscriptionGroupConfig.ORDER_PER_KEY,
                    AttributeType.BOOLEAN,
                    false,
                    "Shared and gRPC consumers get [each key's messages in order](../develop/consuming.md#order-per-key),"
                            + " and a failing key blocks no other. Implies `--orderly`.")
            .flag("--order-per-key")
            .build();

    /** Empty while the consumer group has no team. */
    public static final Attribute<String> TEAM = Attribute.of(
                    "team",
                    AttributeType.TEAM,
                    "",
                    "Names the [team](../operate/users.md#teams) that owns the consumer group's problems and alerts. An empty value removes the team.")
            .defaultText("none")
            .flag("--team")
            .checkedOnlyWhenSet()
            .build();

    public static final Attribute<Boolean> READ_IN_ZONE = Attribute.of(
                    "read.in.zone",
                    AttributeType.BOOLEAN,
                    false,
                    "Push and pull consumers that name their zone [read from a node in that zone](../operate/sites.md#read-in-the-consumers-zone),"
                            + " instead of the leader.")
            .flag("--read-in-zone")
            .checkedOnlyWhenSet()
            .build();

    /** Empty unless the consumer group is a lane. */
    public static final Attribute<String> LANE_OF = Attribute.of(
                    "lane.of",
                    AttributeType.GROUP,
                    "",
                    "Creates the consumer group as a [lane](../develop/lanes.md) of this one. Needs `--lane`, and cannot be changed.")
            .defaultText("none")
            .flag("--lane-of")
            .checkedOnlyWhenSet()
            .build();

    /** Empty unless the consumer group is a lane. */
    public static final Attribute<String> LANE = Attribute.of(
                    "lane.name",
                    AttributeType.LANE,
                    "",
                    "The lane gets the messages whose property `lane` has this value. Needs `--lane-of`, and cannot be changed.")
            .defaultText("none")
            .flag("--lane")
            .checkedOnlyWhenSet()
            .build();

    public static final Attribute<Boolean> LANES = Attribute.of(
                    "lanes.enabled",
                    AttributeType.BOOLEAN,
                    false,
                    "The consumer group gets no message that has a [lane](../develop/lanes.md). Its first lane switches this on."
                            + " Switching it off gives up the messages that wait for a missing lane.")
            .flag("--lanes")
            .checkedOnlyWhenSet()
            .build();

    /** Every constant of this class. */
    public static final List<Attribute<?>> ALL = List.of(ORDER_PER_KEY, READ_IN_ZONE, TEAM, LANE_OF, LANE, LANES);

    private GroupAttributes() {}
}
