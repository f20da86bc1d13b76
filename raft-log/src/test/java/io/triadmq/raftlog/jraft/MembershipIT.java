package io.triadmq.raftlog.jraft;

import static io.triadmq.raftlog.jraft.ChangingGroup.assertRefused;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import io.triadmq.raftlog.AppendOutcome;
import io.triadmq.raftlog.CommitLogConfig.Peer;
import io.triadmq.raftlog.LogStatus.Role;
import io.triadmq.raftlog.MemberProgress;
import io.triadmq.raftlog.Roster;
import io.triadmq.raftlog.Roster.Seat;
import io.triadmq.raftlog.RosterChangeException.Reason;
import io.triadmq.raftlog.jraft.base.DirectoryTrees;
import io.triadmq.raftlog.jraft.base.Membership;
import io.triadmq.raftlog.jraft.node.GroupNode;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes the members of real groups. */
@Tag("system")
class MembershipIT {
    @TempDir
    Path root;

    @Test
    void oneGrowsToFiveAndShrinksToOne_underLoad() throws Exception {
        try (ChangingGroup group = new ChangingGroup(root, 5).found(1).underLoad()) {
            Group nodes = group.nodes;
            String groupId = nodes.log(0).roster().groupId();
            List<Roster> told = new CopyOnWriteArrayList<>();
            nodes.log(0).onRosterChange(told::add);
            nodes.list(1, 0, 1, 2).list(2, 0, 1, 2);
            group.start(1, 2);
            group.awaitWait(1, "waits for n0");
            assertEquals(Seat.SEEKING, nodes.log(1).seat());
            assertThrows(
                    ConnectException.class,
                    () -> new Socket(nodes.peer(0).host(), nodes.peer(0).port()).close());

            group.add(1, 2);
            group.promote(1, 2);
            group.start(3, 4);
            group.awaitWait(3, "waits to be added");
            assertEquals(Seat.WAITING, nodes.log(3).seat());
            group.add(3, 4, 4);
            group.promote(3, 4);
            group.promote(3, 4);
            group.awaitVoters(0, 1, 2, 3, 4);
            Roster five = nodes.log(4).roster();
            assertEquals(groupId, five.groupId());
            assertEquals(Roster.founding(nodes.config(4).peers()).members(), five.members());
            Group.awaitTrue(
                    "the listener is told", () -> told.get(told.size() - 1).equals(five));

            group.remove(0, 1, 1, 2, 3);
            group.awaitVoters(4);
            for (int removed = 0; removed < 4; removed++) {
                group.awaitWait(removed, "was removed");
                group.crash(removed);
            }
            assertRefused(Reason.INVALID, "only voter", nodes.log(4).remove("n4"));
            group.crash(4);
            group.start(4);
            group.assertNothingLost();
        }
    }

    @Test
    void deadMemberIsReplaced_andOutdatedSeedListsStillWork() throws Exception {
        try (ChangingGroup group = new ChangingGroup(root, 4).found(3).underLoad()) {
            Group nodes = group.nodes;
            group.crash(2);
            JRaftCommitLog<Long> leader = nodes.log(nodes.awaitLeader());
            assertRefused(Reason.NO_MAJORITY, "n2 does not answer", leader.remove("n0"));
            assertRefused(Reason.NOT_CAUGHT_UP, "does not answer", leader.addLearner(nodes.peer(3)));
            nodes.list(3, 0, 1, 3);
            group.start(3);
            Peer fresh = nodes.peer(3);
            assertRefused(
                    Reason.INVALID, "already a member", leader.addLearner(new Peer("n2", fresh.host(), fresh.port())));
            assertRefused(
                    Reason.INVALID, "has the id n3", leader.addLearner(new Peer("n9", fresh.host(), fresh.port())));
            group.add(3);
            group.change(log -> log.replace("n2", "n3"));
            group.change(log -> log.replace("n2", "n3"));
            group.awaitVoters(0, 1, 3);

            group.start(2);
            group.awaitWait(2, "was removed");
            long term = nodes.log(3).status().term();
            ((GroupNode) nodes.log(2).node()).stand(nodes.log(2).status().term());
            assertRefused(
                    Reason.INVALID,
                    "earlier membership",
                    nodes.log(nodes.awaitLeader()).addLearner(nodes.peer(2)));
            assertEquals(term, nodes.log(3).status().term());
            group.crash(2, 0, 1, 3);
            group.start(2);
            assertEquals(Seat.REMOVED, nodes.log(2).seat());

            // Its seed list is the founders. The removed founder must not stand in for the silent n3.
            group.wipe(0);
            group.start(0, 1);
            group.awaitWait(0, "waits for n3");
            group.start(3);
            group.awaitVoters(0, 1, 3);

            group.crash(2);
            group.wipe(2);
            group.start(2);
            group.add(2);
            group.promote(2);
            group.awaitVoters(0, 1, 2, 3);
            group.assertNothingLost();
        }
    }

    @Test
    void reportedRemoval_survivesACrash() throws Exception {
        try (ChangingGroup group = new ChangingGroup(root, 3).found(3)) {
            group.crash(2);
            group.remove(2);
            group.awaitVoters(0, 1);
            group.crash(1);
            Peer silent = group.nodes.peer(1);
            // A member that never answers keeps the round of probes open after the answer of n0.
            try (ServerSocket socket = new ServerSocket()) {
                socket.bind(new InetSocketAddress(silent.host(), silent.port()));
                group.start(2);
                group.awaitWait(2, "was removed");
                group.crash(2, 0);
            }

            group.start(2);

            assertEquals(Seat.REMOVED, group.nodes.log(2).seat());
        }
    }

    @Test
    void newNode_takesTheAddressOfTheDeadOne() throws Exception {
        try (ChangingGroup group = new ChangingGroup(root, 4).found(3).underLoad()) {
            group.crash(2);
            group.nodes.moveTo(3, group.nodes.peer(2).port());
            group.nodes.list(3, 0, 1, 3);
            group.start(3);
            group.awaitWait(3, "waits to be added");
            assertEquals(0, group.nodes.log(3).status().lastIndex());
            group.add(3);
            group.change(leader -> leader.replace("n2", "n3"));
            group.awaitVoters(0, 1, 3);
            group.assertNothingLost();
        }
    }

    @Test
    void leaderDiesDuringAChange_andTheCallIsRepeated() throws Exception {
        try (ChangingGroup group = new ChangingGroup(root, 5).found(3).underLoad()) {
            Group nodes = group.nodes;
            group.start(3, 4);
            group.add(3, 4);
            int leader = nodes.awaitLeader();
            for (String id : List.of("n3", "n4")) {
                Group.awaitTrue(
                        id + " is filled",
                        () -> nodes.log(leader).progress(id).join().caughtUp());
            }
            // The leader goes on to the final configuration on its apply thread, so this keeps the group joint.
            CountDownLatch held = new CountDownLatch(1);
            CountDownLatch dead = new CountDownLatch(1);
            GroupNode raft = (GroupNode) nodes.log(leader).node();
            Membership before = Group.await("settled members", raft::settledMembership);
            nodes.machineOf(leader).beforeApply = entry -> {
                held.countDown();
                Group.awaitTrue("the crash", () -> dead.getCount() == 0);
            };
            held.await();
            assertTrue(raft.changeMembers(before, new Configuration(before.nodes()), status -> {}));
            Group.awaitTrue("a joint roster", () -> nodes.log(3).roster().changing());
            assertEquals(RaftError.EBUSY, readIndex(raft).getRaftError());
            Thread release = new Thread(() -> {
                Group.awaitTrue("the stop", () -> !raft.isLeader());
                dead.countDown();
            });
            release.start();
            group.crash(leader);
            release.join();

            group.promote(3, 4);
            group.awaitVoters(0, 1, 2, 3, 4);
            group.crash(nodes.other(leader));
            nodes.mustAppend("by one founder and two new voters");
            group.start(leader);
            group.assertNothingLost();
        }
    }

    @Test
    void learnerIsFilledByInstall_neverLeads_andStaysReadableAlone() throws Exception {
        try (ChangingGroup group = new ChangingGroup(root, 2).found(1)) {
            Group nodes = group.nodes;
            nodes.machineOf(0).flushEveryRound = true;
            nodes.mustAppend("x".repeat(8_000), 40);
            JRaftCommitLog<Long> master = nodes.log(0);
            for (int i = 0; master.minPosition() == 0 && i < 5; i++) {
                nodes.mustAppend("between");
                master.deleteBefore(master.status().endPosition() / 2);
            }
            nodes.neverFounding = Set.of(1);
            nodes.list(1, 1);
            group.start(1);
            group.awaitWait(1, "has not found its group");
            group.add(1);
            MemberProgress progress = Group.await("the learner is filled", () -> {
                MemberProgress now = master.progress("n1").join();
                return now.caughtUp() ? now : null;
            });
            assertEquals(progress.totalBytes(), progress.copiedBytes());
            assertEquals(1, nodes.machineOf(1).installs.get());
            nodes.machineOf(1).flushEveryRound = true;
            AppendOutcome.Applied<Long> kept = nodes.mustAppend("kept");
            nodes.awaitEqual();
            nodes.machineOf(1).flushEveryRound = false;
            nodes.mustAppend("applied again after the restart");
            nodes.awaitEqual();
            group.crash(1);
            group.start(1);
            nodes.awaitEqual();

            group.crash(0);
            Group.awaitTrue(
                    "the leader is forgotten", () -> nodes.log(1).status().leaderId() == null);
            Group.awaitTrue("the machine is told", () -> nodes.machineOf(1).events().stream()
                    .anyMatch(e -> e.startsWith("follow null")));
            group.crash(1);
            group.start(1);
            byte[] read = new byte[4];
            nodes.log(1).read(kept.position(), read, 0, 4);
            assertArrayEquals(new byte[] {'k', 'e', 'p', 't'}, read);
            assertEquals(Role.LEARNER, nodes.log(1).status().role());
            assertEquals(Seat.MEMBER, nodes.log(1).seat());

            group.start(0);
            group.change(leader -> leader.replace("n0", "n1"));
            group.awaitVoters(1);
            nodes.mustAppend("led by the former learner");
        }
    }

    @Test
    void halfRefilledFounder_doesNotLeadTheGroupOfOneThatItsLogNames() throws Exception {
        try (ChangingGroup group = new ChangingGroup(root, 3).found(1)) {
            Group nodes = group.nodes;
            group.crash(0);
            copy(nodes.directory(0).resolve("log"), root.resolve("early-log"));
            group.start(0, 1, 2);
            group.add(1, 2);
            group.promote(1, 2);
            group.awaitVoters(0, 1, 2);
            // A real refill writes the roster file before its first entry.
            group.awaitRosterFile(0);
            group.crash(0, 1, 2);
            DirectoryTrees.delete(nodes.directory(0).resolve("log"));
            copy(root.resolve("early-log"), nodes.directory(0).resolve("log"));
            Files.writeString(nodes.directory(0).resolve("standing"), "LEARNER");

            group.start(0);
            group.awaitWait(0, "waits for n1 and n2");
            assertEquals(Role.LEARNER, nodes.log(0).status().role());
            group.start(1, 2);
            group.awaitVoters(0, 1, 2);
            nodes.mustAppend("after");
            nodes.awaitEqual();
        }
    }

    private static Status readIndex(GroupNode leader) {
        CompletableFuture<Status> answer = new CompletableFuture<>();
        ReadIndexRequest request = ReadIndexRequest.newBuilder()
                .setGroupId(leader.getGroupId())
                .setServerId(leader.getServerId().toString())
                .build();
        leader.handleReadIndexRequest(request, new RpcResponseClosureAdapter<>() {
            @Override
            public void run(Status status) {
                answer.complete(status);
            }
        });
        return Group.get(answer);
    }

    static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(file.getFileName()));
            }
        }
    }
}
