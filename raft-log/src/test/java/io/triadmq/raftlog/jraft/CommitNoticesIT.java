package io.triadmq.raftlog.jraft;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
final class CommitNoticesIT {
    private static final int APPENDS = 40;

    /** Compares two followers instead of reading a clock, so that a busy machine does not matter. */
    @Test
    void followerWithReaders_appliesEachEntry_whileTheOtherWaitsForAHeartbeat(@TempDir Path root) throws IOException {
        try (Group group = new Group(root, 3).startAll()) {
            group.mustAppend("first");
            int leader = group.awaitLeader();
            int withReaders = group.other(leader);
            int other = group.other(leader, withReaders);
            group.log(leader)
                    .setFollowersWithReaders(Set.of(group.peer(withReaders).id()));

            int otherWasBehind = 0;
            for (int i = 0; i < APPENDS; i++) {
                long index = group.mustAppend("e" + i).logIndex();
                Group.awaitTrue(
                        "entry " + index, () -> group.log(withReaders).status().appliedIndex() >= index);
                otherWasBehind += group.log(other).status().committedIndex() < index ? 1 : 0;
            }

            assertTrue(otherWasBehind > APPENDS * 2 / 3, otherWasBehind + " of " + APPENDS);
            group.awaitEqual();
        }
    }
}
