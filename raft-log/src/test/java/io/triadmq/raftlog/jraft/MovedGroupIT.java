package io.triadmq.raftlog.jraft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.raftlog.Roster;
import io.triadmq.raftlog.StoredReplica;
import io.triadmq.raftlog.segment.file.SegmentNames;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts stopped groups at other addresses, or with a forced roster. */
@Tag("system")
class MovedGroupIT {
    @TempDir
    Path root;

    @Test
    void groupOfAnEarlierRelease_movesAndThenGrows() throws Exception {
        try (ChangingGroup group = new ChangingGroup(root, 4).found(3)) {
            Group nodes = group.nodes;
            // Without its roster file, a node knows its former address only from its log.
            nodes.awaitEqual();
            group.underLoad();
            String groupId = nodes.log(0).roster().groupId();
            group.crash(0, 1, 2);
            for (int node = 0; node < 3; node++) {
                Files.delete(nodes.directory(node).resolve("roster"));
                nodes.move(node);
            }
            nodes.list(0, 0, 1, 2).list(1, 0, 1, 2).list(2, 0, 1, 2).list(3, 1, 3);
            group.start(0, 1, 2, 3);
            group.add(3);
            group.promote(3);
            group.awaitVoters(0, 1, 2, 3);
            assertEquals(groupId, nodes.log(3).roster().groupId());
            awaitCurrentAddresses(nodes, 3);

            // No list has both n0 and n3, and n2 loses its store on the way.
            group.crash(0, 1, 2, 3);
            for (int node = 0; node < 4; node++) {
                nodes.move(node);
            }
            group.wipe(2);
            nodes.list(0, 0, 1, 2).list(1, 0, 1, 2).list(2, 0, 1, 2).list(3, 1, 3);
            group.start(0, 1, 2, 3);
            group.awaitVoters(0, 1, 2, 3);
            for (int node = 0; node < 4; node++) {
                awaitCurrentAddresses(nodes, node);
            }
            group.assertNothingLost();
        }
    }

    @Test
    void uneditedSeedList_doesNotUndoAMove_andAnEmptyNamesakeIsNotTaken() throws Exception {
        try (ChangingGroup group = new ChangingGroup(root, 3).found(3)) {
            Group nodes = group.nodes;
            group.crash(2);
            nodes.move(2);
            nodes.list(2, 0, 1, 2);
            group.start(2);
            awaitCurrentAddresses(nodes, 0);
            awaitCurrentAddresses(nodes, 1);
            Path file = nodes.directory(0).resolve("roster");
            Group.awaitTrue("the move is stored", () -> read(file)
                    .contains(" " + nodes.peer(2).port() + " "));
            group.crash(0, 1, 2);
            group.start(0);
            assertEquals(
                    nodes.peer(2).port(), nodes.log(0).roster().members().get(2).port());

            group.wipe(2);
            nodes.move(2);
            nodes.list(2, 0, 1, 2);
            group.start(2);
            group.awaitWait(2, "the group has its member n2 at");
        }
    }

    @Test
    void groupOfOne_growsFromAnotherAddressThanItWasFoundedAt() throws Exception {
        try (ChangingGroup group = new ChangingGroup(root, 2).found(1)) {
            Group nodes = group.nodes;
            group.crash(0);
            nodes.move(0);
            nodes.list(0, 0);
            group.start(0, 1);
            group.add(1);
            group.promote(1);
            Group.get(nodes.log(nodes.awaitLeader()).transferLeadership("n1", Group.PATIENCE));
            nodes.mustAppend("second");
            nodes.awaitEqual();
            assertEquals(List.of("first", "second"), nodes.machineOf(1).payloads());
            awaitCurrentAddresses(nodes, 1);
        }
    }

    @Test
    void survivorIsForcedToGoOnAlone_andFormerMembersStayOut() throws Exception {
        try (ChangingGroup group = new ChangingGroup(root, 3).found(3)) {
            Group nodes = group.nodes;
            nodes.awaitEqual();
            IOException running = assertThrows(IOException.class, () -> JRaftCommitLog.inspect(nodes.config(1)));
            assertTrue(String.valueOf(running.getMessage()).contains("stop it first"), running::getMessage);
            Roster before = nodes.log(1).roster();
            long lastIndex = nodes.log(1).status().lastIndex();
            long lastTerm = nodes.log(1).lastTerm();
            group.crash(1, 0, 2);
            assertEquals(new StoredReplica(lastTerm, lastIndex, before), JRaftCommitLog.inspect(nodes.config(1)));

            Roster alone = new Roster(before.groupId(), List.of(before.members().get(1)), false);
            JRaftCommitLog.forceRoster(nodes.config(1), alone);
            group.start(1);
            nodes.mustAppend("recovered");
            assertEquals(List.of("first", "recovered"), nodes.machineOf(1).payloads());
            assertEquals(alone, nodes.log(1).roster());

            group.start(0);
            group.awaitWait(0, "was removed");
            group.crash(0);
            group.wipe(0);
            group.start(0);
            group.add(0);
            group.promote(0);
            nodes.mustAppend("pair");
            nodes.awaitEqual();
        }
    }

    @Test
    void copiesOfOneLog_becomeANewGroup() throws Exception {
        try (ChangingGroup group = new ChangingGroup(root, 4).found(1)) {
            Group nodes = group.nodes;
            group.crash(0);
            nodes.list(1, 1, 2, 3).list(2, 1, 2, 3).list(3, 1, 2, 3);
            Roster restored = new Roster(
                    "restored-1", Roster.founding(nodes.config(1).peers()).members(), false);
            for (int node = 1; node <= 3; node++) {
                MembershipIT.copy(
                        nodes.directory(0).resolve("log"), nodes.directory(node).resolve("log"));
                JRaftCommitLog.forceRoster(nodes.config(node), restored);
                assertEquals(-1, Files.mismatch(firstSegment(nodes, 1), firstSegment(nodes, node)));
            }
            group.start(1, 2, 3);
            nodes.mustAppend("restored");
            nodes.awaitEqual();
            assertEquals(List.of("first", "restored"), nodes.machineOf(3).payloads());
            assertEquals(restored, nodes.log(3).roster());
        }
    }

    private static Path firstSegment(Group nodes, int node) {
        return SegmentNames.segment(nodes.directory(node).resolve("log"), 0);
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void awaitCurrentAddresses(Group nodes, int node) {
        Group.awaitTrue("n" + node + " knows all addresses", () -> nodes.log(node).roster().members().stream()
                .allMatch(member ->
                        member.port() == nodes.peer(nodes.index(member.id())).port()));
    }
}
