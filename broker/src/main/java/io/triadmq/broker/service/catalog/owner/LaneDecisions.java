package io.triadmq.broker.service.catalog.owner;

import io.triadmq.broker.service.catalog.copy.Draft;
import io.triadmq.broker.service.catalog.topic.GroupValidator;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.catalog.CatalogRecord;
import io.triadmq.broker.store.entry.GroupRow;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.LaneRule;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.protocol.attribute.GroupAttributes;
import io.triadmq.protocol.internal.ShellWords;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the catalog's lanes consistent: a lane has a parent with lanes switched on, no lanes of its own, and a name that no other
 * lane of that parent has. Runs in the catalog's owner, inside a decision. The methods throw {@link RefusedException}.
 */
final class LaneDecisions {
    private LaneDecisions() {}

    /**
     * Checks a consumer group's new settings, and adds to the draft what a new lane needs. Call it before the settings are put.
     *
     * @param local has the consumer groups that consumers have just created, and that the catalog still lacks
     */
    static void putting(Draft draft, GroupTable local, GroupSettings wanted) {
        String name = wanted.name();
        GroupSettings before = find(draft, local, name);
        if (before != null
                && !(before.laneOf().equals(wanted.laneOf()) && before.lane().equals(wanted.lane()))) {
            throw RefusedException.invalid(
                    before.laneOf().isEmpty()
                            ? "consumer group " + name
                                    + " exists, and cannot become a lane; stop its consumers and delete it, or choose another name"
                            : "consumer group " + name + " is lane " + before.lane() + " of " + before.laneOf()
                                    + ", and that cannot be changed; delete it first");
        }
        if (before != null && before.hasLanes() && !wanted.hasLanes()) {
            requireNoLanes(draft, local, name);
        } else if (before == null && wanted.laneOf().isEmpty()) {
            releaseName(draft, local, name);
        } else if (before == null) {
            GroupSettings parent = requireParent(draft, find(draft, local, wanted.laneOf()), wanted);
            switchOn(draft, parent);
            reserveName(draft, wanted);
        }
    }

    /** An undelete needs no rights on the parent, so it must not switch the parent's lanes on. */
    static void restoring(Draft draft, GroupTable local, String deletedName, GroupSettings restored) {
        if (restored.hasLanes() && !restored.name().equals(deletedName)) {
            throw RefusedException.invalid(
                    "consumer group " + deletedName + " had lanes, so it can return only under its own name");
        }
        if (restored.laneOf().isEmpty()) {
            releaseName(draft, local, restored.name());
            return;
        }
        if (!requireParent(draft, find(draft, local, restored.laneOf()), restored)
                .hasLanes()) {
            throw RefusedException.invalid("consumer group " + deletedName + " was a lane of " + restored.laneOf()
                    + ", whose lanes are switched off; first run triad group create "
                    + ShellWords.quote(restored.laneOf()) + " --lanes");
        }
        reserveName(draft, restored);
    }

    /** Refuses to delete a parent, or to switch its lanes off, while it has a lane. */
    static void requireNoLanes(Draft draft, GroupTable local, String parent) {
        GroupSettings settings = find(draft, local, parent);
        List<String> lanes = settings == null || !settings.hasLanes()
                ? List.of()
                : lanesOf(draft, parent).map(GroupSettings::name).toList();
        if (!lanes.isEmpty()) {
            throw GroupValidator.stillHasLanes(parent, lanes);
        }
    }

    private static GroupSettings requireParent(Draft draft, @Nullable GroupSettings parent, GroupSettings lane) {
        if (parent == null) {
            throw RefusedException.invalid("consumer group " + lane.laneOf()
                    + " does not exist, so it cannot have a lane; see triad group list");
        }
        if (!parent.laneOf().isEmpty()) {
            throw RefusedException.invalid("consumer group " + parent.name() + " is a lane of " + parent.laneOf()
                    + ", and a lane cannot have lanes");
        }
        lanesOf(draft, parent.name())
                .filter(other -> other.lane().equals(lane.lane()))
                .findFirst()
                .ifPresent(other -> {
                    throw RefusedException.invalid("consumer group " + other.name() + " is lane " + lane.lane() + " of "
                            + parent.name() + " already");
                });
        return parent;
    }

    private static void switchOn(Draft draft, GroupSettings parent) {
        if (!parent.hasLanes()) {
            GroupRow row = GroupRow.of(parent);
            row.attributes = new TreeMap<>(parent.attributes());
            row.attributes.put(GroupAttributes.LANES.name(), "true");
            CatalogRecord.ConsumerGroup before = draft.group(parent.name());
            draft.put(new CatalogRecord.ConsumerGroup(
                    row.toSettings(), draft.sequence(), List.of(), before == null ? 0 : before.restores()));
        }
    }

    private static void reserveName(Draft draft, GroupSettings lane) {
        String row = lane.laneOf() + " " + lane.lane();
        draft.put(new CatalogRecord.Rule(CatalogRecord.Rule.LANE_NAME + lane.name(), row));
        draft.put(new CatalogRecord.Rule(CatalogRecord.Rule.LANE_DECLARED + lane.laneOf() + "/" + lane.lane(), row));
    }

    /** A deleted lane's canary may still run, and would read all messages as an ordinary consumer group. */
    private static void releaseName(Draft draft, GroupTable local, String name) {
        LaneRule former = local.lanes().formerLane(name);
        if (former == null) {
            return;
        }
        GroupSettings parent = find(draft, local, former.parent());
        if (parent != null && parent.hasLanes()) {
            throw RefusedException.invalid("the name " + name + " is reserved for a lane while " + parent.name()
                    + " has lanes; add --lane-of " + ShellWords.quote(parent.name()) + " --lane " + former.lane()
                    + ", or choose another name");
        }
        draft.remove(CatalogRecord.Rule.LANE_NAME + name);
    }

    private static Stream<GroupSettings> lanesOf(Draft draft, String parent) {
        return draft.all(CatalogRecord.ConsumerGroup.PREFIX, CatalogRecord.ConsumerGroup.class)
                .map(CatalogRecord.ConsumerGroup::settings)
                .filter(group -> group.laneOf().equals(parent));
    }

    private static @Nullable GroupSettings find(Draft draft, GroupTable local, String name) {
        CatalogRecord.ConsumerGroup recorded = draft.group(name);
        return recorded != null ? recorded.settings() : local.get(name);
    }
}
