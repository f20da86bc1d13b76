package io.triadmq.broker.service.upkeep.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.ConsumerCommand;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.entry.SendRequest;
import io.triadmq.broker.store.entry.SendResult;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.sequencer.LevelGate;
import io.triadmq.broker.store.sequencer.Proposals;
import io.triadmq.broker.store.state.TermHistory;
import io.triadmq.broker.testing.FakeLeadership;
import io.triadmq.raftlog.AppendOutcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class FoundingLevelTest implements Proposals, TermHistory {
    private static final GroupCommand RAISE = new GroupCommand.RaiseFeatureLevel(FeatureLevel.KNOWN);
    private static final List<String> MEMBERS = List.of("n0", "n1", "n2");

    private final FakeLeadership leadership = new FakeLeadership();
    private final List<Term> terms = new ArrayList<>();
    private final List<GroupCommand> proposed = new ArrayList<>();
    private final Map<String, Integer> known =
            new HashMap<>(Map.of("n0", FeatureLevel.KNOWN, "n1", FeatureLevel.KNOWN));
    private int level = FeatureLevel.FIRST;
    private boolean refusing;
    private long now = 1_000_000;
    private long founded;
    private final FoundingLevel founding = startedAt(now);

    private FoundingLevel startedAt(long millis) {
        return new FoundingLevel(
                leadership,
                this,
                () -> level,
                () -> CompletableFuture.completedFuture(new MemberLevels(MEMBERS, Map.copyOf(known))),
                this,
                () -> now,
                millis);
    }

    @Test
    void newGroup_isRaisedOnce_whenEveryMemberHasAnswered() {
        lead(1);
        founding.check();
        assertEquals(List.of(), proposed);
        known.put("n2", FeatureLevel.KNOWN + 1);
        founding.check();
        founding.check();
        assertEquals(List.of(RAISE), proposed);
    }

    @Test
    void newGroupWhoseFirstLeaderHandedOver_isRaisedByTheNextOne() {
        known.put("n2", FeatureLevel.KNOWN);
        founded = now + 500;
        terms.add(new Term(1, "n1", 0, founded));
        now += 2_000;
        lead(2);
        founding.check();
        assertEquals(List.of(RAISE), proposed);
    }

    @Test
    void laterLeaderWhoseChecksBeganLongAfterItsLog_raisesTheNewGroup() {
        known.put("n2", FeatureLevel.KNOWN);
        long logOpened = now;
        founded = now + 500;
        terms.add(new Term(1, "n1", 0, founded));
        now += 20_000;
        lead(2);
        startedAt(logOpened).check();
        assertEquals(List.of(RAISE), proposed);
    }

    @Test
    void laterLeader_raisesNeitherAGroupOlderThanItself_norOneThatIsNoLongerNew() {
        known.put("n2", FeatureLevel.KNOWN);
        terms.add(new Term(1, "n1", 0, 0));
        lead(2);
        founded = now - 10_000;
        founding.check();
        founded = now + 500;
        now += 61_000;
        founding.check();
        assertEquals(List.of(), proposed);
    }

    @Test
    void refusedRaise_isProposedAgain() {
        known.put("n2", FeatureLevel.KNOWN);
        lead(3);
        refusing = true;
        founding.check();
        refusing = false;
        founding.check();
        assertEquals(FeatureLevel.KNOWN, level);
    }

    @Test
    void newGroupWithAnOldMember_staysAtItsLevel_alsoAfterThatMemberIsUpgraded() {
        known.put("n2", 1);
        lead(1);
        founding.check();
        known.put("n2", FeatureLevel.KNOWN);
        founding.check();
        assertEquals(List.of(), proposed);
    }

    @Test
    void existingGroup_neverRaisesByItself() {
        known.put("n2", FeatureLevel.KNOWN);
        terms.add(new Term(1, "n1", 0, 0));
        leadership.follow(1, "n1", "other:1");
        founding.check();
        leadership.lead(2);
        founding.check();
        lead(2);
        founding.check();
        assertEquals(List.of(), proposed);
    }

    @Test
    void membersThatAreNotReady_areNamedWithTheReason() {
        assertEquals(
                List.of(
                        "n1 knows only feature level 1: upgrade it",
                        "n2 does not answer, so its version is unknown: start it"),
                new MemberLevels(MEMBERS, Map.of("n0", 2, "n1", 1, "stranger", 2)).obstacles(2));
    }

    @Test
    void commandAboveTheLevel_neverReachesTheLog() {
        GroupCommand command = new ConsumerCommand.BackdateCreation("g", 64);
        Proposals gate = new LevelGate(() -> level, this);
        assertThrows(
                IllegalArgumentException.class,
                () -> gate.propose(new GroupCommand.RaiseFeatureLevel(FeatureLevel.KNOWN + 1), outcome -> {}));
        level = command.needs().level() - 1;
        assertThrows(IllegalArgumentException.class, () -> gate.propose(command, outcome -> {}));
        level++;
        gate.propose(command, outcome -> {});
        assertEquals(List.of(command), proposed);
    }

    /** Such a node has an empty store. The log then answers that the node does not lead. */
    @Test
    void commandOfTheFloor_isPassedOnByANodeBelowIt() {
        GroupCommand command = new GroupCommand.Together(List.of(new MetadataCommand.DeleteTopic("t")));

        new LevelGate(() -> FeatureLevel.FIRST, this).propose(command, outcome -> {});

        assertEquals(List.of(command), proposed);
    }

    private void lead(long term) {
        terms.add(new Term(term, "n0", 0, 0));
        leadership.lead(term);
    }

    @Override
    public void send(SendRequest request, Consumer<AppendOutcome<SendResult>> done) {
        throw new AssertionError("nothing is sent here");
    }

    @Override
    public void propose(GroupCommand command, Consumer<AppendOutcome<CommandResult>> done) {
        proposed.add(command);
        if (refusing) {
            done.accept(new AppendOutcome.Refused<>(AppendOutcome.Reason.BUSY, "busy", null));
            return;
        }
        if (command instanceof GroupCommand.RaiseFeatureLevel raise) {
            level = raise.level();
        }
        done.accept(new AppendOutcome.Applied<>(1, 0, new CommandResult.Done()));
    }

    @Override
    public List<Term> terms() {
        return terms;
    }

    @Override
    public long founded() {
        return founded;
    }
}
