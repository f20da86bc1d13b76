package io.triadmq.ops.cluster;

import io.triadmq.broker.service.upkeep.time.ClockOffsets;
import io.triadmq.protocol.command.NodeStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Compares the times of broker groups. Each follows its own clocks, so no node notices when all of those are wrong. */
public final class GroupTimes {
    public static final String ADVICE =
            "correct the clocks; a broker group of one node then needs triad node confirm-clock GROUP";

    /** The answers to one round of questions are at most about 10 s apart. */
    private static final long TOLERANCE_MILLIS = 30_000;

    private GroupTimes() {}

    /** Names each broker group whose time differs from the median. The nodes must have been asked at once. */
    public static List<String> differences(Stream<NodeStatus> statuses) {
        List<NodeStatus> leaders = statuses.filter(status -> status.serving() && millis(status) != 0)
                .sorted(Comparator.comparingLong(GroupTimes::millis))
                .toList();
        List<String> differences = new ArrayList<>();
        for (NodeStatus leader : leaders) {
            NodeStatus median = leaders.get((leaders.size() - 1) / 2);
            long offset = millis(leader) - millis(median);
            if (Math.abs(offset) > TOLERANCE_MILLIS) {
                differences.add("the time of " + leader.group() + " is " + ClockOffsets.describe(offset) + " that of "
                        + median.group());
            }
        }
        return differences;
    }

    private static long millis(NodeStatus status) {
        return status.timeMillis();
    }
}
