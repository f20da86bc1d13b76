package io.triadmq.ops.cluster;

import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.command.RestorableMoment;
import io.triadmq.protocol.condition.ConditionKind;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the newest time to which a broker group could be restored from its archive, the continuous backup that its
 * leader writes. The leader normally reports that time. A leader of an older release reports only its upload lag, so
 * the followers' checks of the archive decide whether that lag can be believed.
 */
public final class ArchiveHealth {
    private ArchiveHealth() {}

    /** Null unless the node leads and has an archive. */
    public static @Nullable RestorableMoment restorable(NodeStatus node, List<NodeStatus> group) {
        Long lag = node.archiveLagMillis();
        if (!node.serving() || lag == null) {
            return null;
        }
        RestorableMoment own = node.restorable();
        if (own != null) {
            return own;
        }
        List<RestorableMoment> checked = group.stream()
                .flatMap(other -> Stream.ofNullable(other.restorable()))
                .sorted(Comparator.comparingLong(RestorableMoment::untilMillis).reversed())
                .toList();
        Optional<RestorableMoment> faulty =
                checked.stream().filter(moment -> moment.problem() != null).findFirst();
        if (faulty.isPresent()) {
            return faulty.get();
        }
        // The lag never reaches back before the leader's election, so it understates the gap while uploads fail.
        if (lag > 0 && node.conditions().stream().anyMatch(ArchiveHealth::stopsUploads)) {
            return checked.isEmpty() ? new RestorableMoment(RestorableMoment.UNKNOWN, null) : checked.get(0);
        }
        return new RestorableMoment(node.timeMillis() - lag, null);
    }

    private static boolean stopsUploads(NodeCondition condition) {
        return ConditionKind.ARCHIVE_BEHIND.matches(condition) || ConditionKind.ARCHIVE_FAILING.matches(condition);
    }

    /** The condition that a leader of an older release cannot report itself. */
    static Stream<NodeCondition> foundByFollowers(List<NodeStatus> group) {
        return group.stream().filter(node -> node.restorable() == null).flatMap(node -> {
            RestorableMoment moment = restorable(node, group);
            return moment == null || moment.problem() == null
                    ? Stream.empty()
                    : Stream.of(ConditionKind.ARCHIVE_UNRESTORABLE.of(
                            node.nodeId(),
                            "a restore from the archive would fail or lose messages: " + moment.describe()));
        });
    }
}
