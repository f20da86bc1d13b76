package io.triadmq.protocol.identity;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.protocol.identity.IdentityRule.Name;
import io.triadmq.protocol.identity.IdentityRule.Original;
import io.triadmq.protocol.identity.IdentityRule.Restore;
import io.triadmq.protocol.identity.IdentityRule.Verdict;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class IdentityRuleTest {
    private static final long DAY = Duration.ofDays(1).toMillis();
    private static final GroupIdentity FIRST = young("a", 100, 0);

    private static GroupIdentity young(String id, long founded, long recovered) {
        return GroupIdentity.at(1_000, id, founded, recovered);
    }

    private static GroupIdentity established(String id, long founded) {
        return GroupIdentity.at(2 * DAY, id, founded, 0);
    }

    private static void assertVerdicts(Verdict forth, Verdict back, GroupIdentity one, GroupIdentity other) {
        assertEquals(List.of(forth, back), List.of(IdentityRule.compare(one, other), IdentityRule.compare(other, one)));
    }

    @Test
    void laterFounding_loses_evenIfItWasRecovered() {
        assertVerdicts(Verdict.OUTRANKS, Verdict.OUTRANKED, FIRST, young("a", 200, 0));
        assertVerdicts(Verdict.OUTRANKS, Verdict.OUTRANKED, FIRST, young("b", 200, 300));
    }

    @Test
    void establishedGroup_beatsANewOneWhoseClockIsBehind_andNoOtherEstablishedOne() {
        assertVerdicts(Verdict.OUTRANKS, Verdict.OUTRANKED, established("a", 500), FIRST);
        assertVerdicts(Verdict.RIVAL, Verdict.RIVAL, established("a", 500), established("a", 100));
    }

    @Test
    void lastCommand_wins_whetherRecoveryOrRestore() {
        String restored = GroupIdentity.successorId("0f", FIRST.origin());
        List<GroupIdentity> generations = List.of(
                FIRST,
                young("a", 100, FIRST.nextGeneration(0)),
                young(restored, 300, 1),
                young(restored, 400, 1),
                young("a", 100, 500));

        for (int newer = 1; newer < generations.size(); newer++) {
            for (GroupIdentity older : generations.subList(0, newer)) {
                assertVerdicts(Verdict.SUPERSEDES, Verdict.SUPERSEDED, generations.get(newer), older);
            }
        }
    }

    @Test
    void copy_losesAgainstItsOriginal_atAnyAge() {
        assertVerdicts(
                Verdict.OUTRANKS,
                Verdict.OUTRANKED,
                established("a", 100),
                established(GroupIdentity.copyId("0f", 100), 200));
    }

    @Test
    void whatANodeDoesNotReport_decidesNothing() {
        assertVerdicts(Verdict.SAME, Verdict.SAME, young("a", 100, 300), young("a", 100, GroupIdentity.NOT_REPORTED));
        assertVerdicts(Verdict.SAME, Verdict.SAME, FIRST, young("", 0, 0));
        assertVerdicts(Verdict.UNDECIDED, Verdict.UNDECIDED, FIRST, young("b", 0, 0));
    }

    @Test
    void restore_supersedesOnlyAnOriginalThatItHasLookedFor() {
        assertEquals(Restore.REFUSED, IdentityRule.restore(Original.SILENT, Name.TAKEN));
        assertEquals(Restore.REFUSED, IdentityRule.restore(Original.RUNS, Name.UNKNOWN));
        assertEquals(Restore.COPY, IdentityRule.restore(Original.RUNS, Name.FREE));
        assertEquals(Restore.COPY, IdentityRule.restore(Original.UNKNOWN, Name.UNKNOWN));
        assertEquals(Restore.COPY, IdentityRule.restore(Original.UNKNOWN, Name.FREE));
        assertEquals(Restore.SUCCESSOR, IdentityRule.restore(Original.SILENT, Name.UNKNOWN));
    }
}
