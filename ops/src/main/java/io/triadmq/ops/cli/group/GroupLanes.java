package io.triadmq.ops.cli.group;

import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.protocol.attribute.GroupAttributes;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.internal.LaneNames;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * What the commands of {@code triad group} say about a consumer group's lanes.
 *
 * @param parent empty unless the consumer group is a lane, as is {@code lane}
 * @param lanes the consumer groups of its lanes that the user may see, by the lanes' names
 */
record GroupLanes(String group, String parent, String lane, boolean hasLanes, SortedMap<String, String> lanes) {
    /** A user who may not read the settings learns nothing about lanes. */
    static GroupLanes of(Admin admin, String group) {
        SortedMap<String, String> lanes = new TreeMap<>();
        Map<String, String> attributes = Map.of();
        try {
            SortedMap<String, SubscriptionGroupConfig> copies =
                    admin.consumerGroups().settingsOf(group);
            attributes = copies.isEmpty()
                    ? attributes
                    : copies.firstEntry().getValue().attributes();
            if (GroupAttributes.LANES.read(attributes)) {
                admin.consumerGroups().settings(copies.firstKey()).forEach((name, other) -> {
                    if (GroupAttributes.LANE_OF.read(other.attributes()).equals(group)) {
                        lanes.put(GroupAttributes.LANE.read(other.attributes()), name);
                    }
                });
            }
        } catch (RequestFailedException e) {
            if (e.code() != ResponseCode.NO_PERMISSION) {
                throw e;
            }
        }
        return new GroupLanes(
                group,
                GroupAttributes.LANE_OF.read(attributes),
                GroupAttributes.LANE.read(attributes),
                GroupAttributes.LANES.read(attributes),
                lanes);
    }

    /**
     * Returns those of the consumer groups that are lanes or have lanes. The list of settings lacks the consumer groups on which the user
     * has no Get, so these are read by name.
     *
     * @throws RequestFailedException if the user may not read one of them
     */
    static Set<String> involvedAmong(Admin admin, Collection<String> groups) {
        Map<String, List<SubscriptionGroupConfig>> listed = listedSettings(admin);
        return groups.stream()
                .filter(group -> Objects.<Collection<SubscriptionGroupConfig>>requireNonNullElseGet(
                                listed.get(group),
                                () -> admin.consumerGroups().settingsOf(group).values())
                        .stream()
                        .anyMatch(copy -> GroupAttributes.LANES.read(copy.attributes())
                                || !GroupAttributes.LANE_OF
                                        .read(copy.attributes())
                                        .isEmpty()))
                .collect(Collectors.toSet());
    }

    private static Map<String, List<SubscriptionGroupConfig>> listedSettings(Admin admin) {
        try {
            return admin.groups().stream()
                    .flatMap(brokers -> admin.consumerGroups().settings(brokers.brokerName()).values().stream())
                    .collect(Collectors.groupingBy(SubscriptionGroupConfig::groupName));
        } catch (RequestFailedException e) {
            if (e.code() != ResponseCode.NO_PERMISSION) {
                throw e;
            }
            return Map.of();
        }
    }

    boolean isInvolved() {
        return hasLanes || !parent.isEmpty();
    }

    /** Empty for a consumer group that gets all messages. */
    Optional<String> describe() {
        if (!parent.isEmpty()) {
            return Optional.of(
                    group + " is lane " + lane + " of " + parent + ", and gets only the messages with that lane.");
        }
        String names = lanes.entrySet().stream()
                .map(each -> each.getKey() + " (" + each.getValue() + ")")
                .collect(Collectors.joining(", "));
        return hasLanes
                ? Optional.of(group + " gets only the messages without a lane. Its lanes: "
                        + (names.isEmpty() ? "none" : names) + ".")
                : Optional.empty();
    }

    /** As the brokers do, but also in a dry run. */
    void requireDeletable() {
        if (!lanes.isEmpty()) {
            throw new CommandFailure(
                    "consumer group " + group + " still has lanes; first delete " + String.join(", ", lanes.values()));
        }
    }

    /** The end of the sentence that reports the deletion. */
    String afterDeletion() {
        return parent.isEmpty()
                ? ""
                : "; unread and later messages with lane " + lane + " wait for a new lane, and " + parent
                        + " does not get them";
    }

    /** Refuses as the brokers do, but also in a dry run. Otherwise warns if the target gets other messages than this consumer group. */
    void checkClone(GroupLanes target, OutputOption output) {
        boolean bothAreLanes = !parent.isEmpty() && !target.parent().isEmpty() && !group.equals(target.group());
        if (bothAreLanes || parent.equals(target.group()) || target.parent().equals(group)) {
            throw new CommandFailure(LaneNames.cloneRefusal(group, target.group()));
        }
        if (isInvolved() && !target.isInvolved()) {
            output.warn("Warning: a clone copies no lanes, so " + target.group()
                    + " gets all messages, with and without a lane. "
                    + describe().orElseThrow());
        } else {
            target.describe()
                    .ifPresent(text ->
                            output.warn(text + " The clone leaves out the waiting retries of all other messages."));
        }
    }
}
