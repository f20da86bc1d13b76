package io.triadmq.broker.service.upkeep.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.config.AccessConfig;
import io.triadmq.broker.config.NodeIdentity;
import io.triadmq.broker.fixture.AccessFixture;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.state.LiveRoster;
import io.triadmq.broker.testing.FakeLeadership;
import io.triadmq.broker.testing.UnusedCommitLog;
import io.triadmq.protocol.body.GroupRoster;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.raftlog.CommitLogConfig.Peer;
import io.triadmq.raftlog.MemberProgress;
import io.triadmq.raftlog.Roster;
import io.triadmq.raftlog.RosterChangeException;
import io.triadmq.raftlog.RosterChangeException.Reason;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class MembershipServiceTest {
    private static final Peer NEW = new Peer("n2", "h", 3);

    private final FakeLeadership leadership = new FakeLeadership();
    private final List<NodeStatus> connected = new ArrayList<>();
    private final List<String> changes = new ArrayList<>();
    private CompletableFuture<Void> result = CompletableFuture.completedFuture(null);
    private AccessConfig access = AccessConfig.OPEN;
    private final int level = 3;

    private final class Log extends UnusedCommitLog<Void> {
        @Override
        public Roster roster() {
            return new Roster(
                    "id",
                    List.of(new Roster.Member("n0", "h", 1, 1, true), new Roster.Member("n1", "h", 2, 2, false)),
                    false);
        }

        @Override
        public CompletableFuture<MemberProgress> progress(String id) {
            return CompletableFuture.completedFuture(new MemberProgress(true, 1, 9, 250, 1000, false));
        }

        @Override
        public CompletableFuture<Void> addLearner(Peer peer) {
            changes.add("add " + peer.id());
            return result;
        }

        @Override
        public CompletableFuture<Void> promote(Set<String> ids) {
            changes.add("promote " + ids);
            return result;
        }
    }

    @BeforeEach
    void lead() {
        leadership.lead(1);
    }

    private MembershipService service() {
        return new MembershipService(
                new LiveRoster(new NodeIdentity(
                        "c", "g", "n0", List.of(new Peer("n0", "h", 1)), "", true, /* joins= */ false)),
                new Log(),
                leadership,
                () -> level,
                access,
                () -> CompletableFuture.completedFuture(connected),
                new LearnerKeyCheck(Set::of, CompletableFuture::new),
                Supplier::get);
    }

    private void connectLearner(int knownLevel) {
        connected.clear();
        connected.add(NodeStatus.fromJson(
                ("{\"nodeId\":\"n1\",\"knownLevel\":" + knownLevel + "}").getBytes(StandardCharsets.UTF_8)));
    }

    private static void assertRefused(Cause cause, String words, CompletableFuture<Outcome<GroupRoster>> answer) {
        Outcome.Refused<?> refused = assertInstanceOf(Outcome.Refused.class, answer.join());
        assertEquals(cause, refused.cause());
        assertTrue(refused.detail().contains(words), refused.detail());
    }

    @Test
    void list_showsHowFarALearnerIs() {
        List<GroupRoster.Node> nodes = List.of(
                new GroupRoster.Node("n0", "h:1", 1, true, true, true, 100),
                new GroupRoster.Node("n1", "h:2", 2, false, true, false, 25));
        assertEquals(
                Outcome.done(new GroupRoster("g", "n0", false, nodes)),
                service().list().join());
    }

    @Test
    void singleNodeWithAuthentication_needsNodeCredentialsToGrow() {
        access = AccessFixture.of(true, false, null);
        assertRefused(
                Cause.ILLEGAL_OPERATION,
                "innerClientAuthenticationCredentials",
                service().addLearner(NEW));
        assertEquals(List.of(), changes);
    }

    @Test
    void learner_votesOnlyWhenItIsConnectedAndKnowsTheLevel() {
        assertRefused(Cause.NOT_READY, "has not connected", service().promote(Set.of("n1")));
        connectLearner(2);
        assertRefused(
                Cause.ILLEGAL_OPERATION, "knows only feature level 2", service().replace("n0", "n1"));
        assertEquals(List.of(), changes);

        connectLearner(3);
        assertInstanceOf(Outcome.Done.class, service().promote(Set.of("n1")).join());
        assertEquals(List.of("promote [n1]"), changes);
    }

    @Test
    void idThatNoClaimCouldCarry_isRefused() {
        assertRefused(Cause.ILLEGAL_OPERATION, "at most 127", service().addLearner(new Peer("n".repeat(128), "h", 3)));
        assertEquals(List.of(), changes);
    }

    @Test
    void unknownOutcome_isNoRefusal() {
        result = CompletableFuture.failedFuture(new RosterChangeException(Reason.UNKNOWN, "leadership was lost"));
        assertInstanceOf(Outcome.Unknown.class, service().addLearner(NEW).join());
        result = CompletableFuture.failedFuture(new RosterChangeException(Reason.BUSY, "another change"));
        assertRefused(Cause.NOT_READY, "another change", service().addLearner(NEW));
    }
}
