package io.triadmq.chaos.verify;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;

/**
 * Draws the faults of a run from its seed. A round has each fault twice on the leader and once on a follower of each broker
 * group. It starts with one of each on the leaders, so that a short run tests every fault. Not thread-safe.
 */
final class FaultSchedule {
    /** @param follower selects a follower, modulo their number */
    record Turn(FaultsFile.Fault fault, String group, boolean onLeader, int follower, Duration hold) {
        String name() {
            return "user-" + fault.action() + (onLeader ? "-leader" : "-follower");
        }
    }

    private final List<FaultsFile.Fault> faults;
    private final List<String> groups;
    private final Duration hold;
    private final Random random;
    private final Deque<Turn> round = new ArrayDeque<>();

    /** @param hold each fault lasts 1 to 1.5 times as long */
    FaultSchedule(List<FaultsFile.Fault> faults, List<String> groups, Duration hold, long seed) {
        this.faults = faults;
        this.groups = groups;
        this.hold = hold;
        // The first numbers of a Random hardly differ between small seeds.
        this.random = new Random(new SplittableRandom(seed).nextLong());
    }

    Turn next() {
        if (round.isEmpty()) {
            add(true);
            add(true, false);
        }
        return round.remove();
    }

    private void add(boolean... onLeader) {
        List<Turn> turns = new ArrayList<>();
        for (String group : groups) {
            for (FaultsFile.Fault fault : faults) {
                for (boolean leader : onLeader) {
                    turns.add(new Turn(
                            fault,
                            group,
                            leader,
                            random.nextInt(Integer.MAX_VALUE),
                            hold.plusMillis(random.nextLong(hold.toMillis() / 2 + 1))));
                }
            }
        }
        Collections.shuffle(turns, random);
        round.addAll(turns);
    }
}
