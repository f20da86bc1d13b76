package io.triadmq.broker.service.access.sealing;

import static io.triadmq.broker.service.access.sealing.KeyRingTest.ring;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.config.AccessConfig;
import io.triadmq.broker.service.access.Accounts;
import io.triadmq.broker.service.access.UserService;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.service.outcome.ProposalOutcomes;
import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.entry.SendRequest;
import io.triadmq.broker.store.entry.SendResult;
import io.triadmq.broker.store.sequencer.Proposals;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.broker.testing.MemoryCommitLog;
import io.triadmq.broker.testing.TestReplica;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.raftlog.AppendOutcome;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sealing and rotation on a real replica. Each {@link Leader} is the same node, started with another key file. */
final class KeyAdoptionTest {
    private TestReplica replica;
    private List<String> membersWithout = List.of();

    private final class Leader implements Proposals {
        final UserRecords records;
        final UserService users;
        final KeyAdoption adoption;
        final KeyConditions conditions;

        Leader(KeyRing keys) {
            ReplicaState state = replica.state();
            CommandProposer proposer = new CommandProposer(this, new ProposalOutcomes(state.leadership(), () -> false));
            Accounts accounts = new Accounts(state.settings(), keys);
            records = accounts.records();
            users = new UserService(accounts, proposer);
            adoption = new KeyAdoption(
                    records,
                    state.leadership(),
                    key -> CompletableFuture.completedFuture(membersWithout),
                    proposer,
                    () -> records.reseal(200).forEach(command -> proposer.propose(command, outcome -> {})));
            conditions = new KeyConditions(records, adoption, "n0", () -> 0);
        }

        @Override
        public void send(SendRequest request, Consumer<AppendOutcome<SendResult>> done) {
            replica.replica().proposals().send(request, done);
        }

        @Override
        public void propose(GroupCommand command, Consumer<AppendOutcome<CommandResult>> done) {
            replica.replica().proposals().propose(command, done);
        }

        /** More rounds than an adoption and the sealing after it take. */
        void work() throws Exception {
            for (int round = 0; round < 5; round++) {
                adoption.check();
                awaitApplied();
            }
        }

        Outcome<?> create(String name, String password) {
            CompletableFuture<Outcome<?>> done = new CompletableFuture<>();
            users.create(name, new UserInfo(name, password, null, null), done::complete);
            return done.join();
        }

        @Nullable
        String password(String name) {
            return Objects.requireNonNull(records.find(name)).password();
        }
    }

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        replica = TestReplica.start(directory, new MemoryCommitLog.Stored());
    }

    @AfterEach
    void stop() {
        replica.close();
    }

    private void awaitApplied() throws Exception {
        replica.propose(new MetadataCommand.PutSetting("marker", ""));
    }

    private @Nullable String keyOf(String user) {
        return KeyRing.keyIdOf(Objects.requireNonNull(replica.state().settings().get(UserRecords.settingOf(user))));
    }

    @Test
    void existingUsers_areSealed_onceAllMembersAreThere() throws Exception {
        new Leader(KeyRing.EMPTY).create("alice", "wonder");
        Leader leader = new Leader(ring(1));
        membersWithout = List.of("n2");
        leader.work();
        assertNull(keyOf("alice"));
        assertInstanceOf(Outcome.Done.class, leader.create("bob", "builder"), "an old cluster stays manageable");
        assertTrue(leader.conditions.current().get(0).advice().contains("start n2 with this key"));

        membersWithout = List.of();
        leader.work();
        assertEquals(ring(1).firstId(), keyOf("alice"));
        assertEquals(ring(1).firstId(), keyOf("bob"));
        assertEquals("wonder", leader.password("alice"));
        assertEquals(List.of(), leader.conditions.current());
    }

    @Test
    void newGroup_storesNoUser_beforeItCanSealOne() throws Exception {
        Leader leader = new Leader(ring(1));
        AccessConfig.Login root = new AccessConfig.Login("root", "first");

        assertFalse(leader.users.createFirst(root));
        assertInstanceOf(Outcome.Refused.class, leader.create("alice", "wonder"));
        leader.work();
        assertEquals(List.of(), leader.records.all());

        assertFalse(leader.users.createFirst(root));
        awaitApplied();
        assertEquals(ring(1).firstId(), keyOf("root"));
    }

    @Test
    void rotation_keepsTheOldKey_untilEveryMemberHasTheNewOne() throws Exception {
        sealedWithKeyOne();
        Leader both = new Leader(ring(2, 1));
        membersWithout = List.of("n1");

        both.work();
        both.create("bob", "builder");
        assertEquals(ring(1).firstId(), keyOf("bob"));

        membersWithout = List.of();
        both.work();
        Leader onlyNew = new Leader(ring(2));
        assertEquals("wonder", onlyNew.password("alice"));
        assertEquals("builder", onlyNew.password("bob"));
    }

    @Test
    void wrongKey_overwritesNoUser() throws Exception {
        sealedWithKeyOne();
        Leader wrong = new Leader(ring(9));

        wrong.work();

        assertTrue(wrong.conditions.current().get(0).fails());
        assertTrue(wrong.users.createFirst(new AccessConfig.Login("alice", "takeover")));
        assertInstanceOf(Outcome.Refused.class, wrong.create("alice", "takeover"));
        assertInstanceOf(Outcome.Refused.class, new Leader(KeyRing.EMPTY).create("bob", "unsealed"));
        assertEquals("wonder", new Leader(ring(1)).password("alice"));
    }

    @Test
    void nodeWithoutTheKey_stopsOnlyIfItStillLacksItAfterCatchingUp() throws Exception {
        sealedWithKeyOne();
        List<Throwable> stops = new ArrayList<>();
        CompletableFuture<Void> caughtUp = new CompletableFuture<>();
        new MissingKeyStop(new Leader(ring(2)).records, "has-new-key", () -> caughtUp, stops::add).check();
        new MissingKeyStop(new Leader(ring(9)).records, "has-wrong-key", () -> caughtUp, stops::add).check();

        new Leader(ring(2, 1)).work();
        assertEquals(List.of(), stops);
        caughtUp.complete(null);

        assertEquals(1, stops.size());
        assertTrue(String.valueOf(stops.get(0).getMessage()).contains("has-wrong-key's clusterKeyFile holds only"));
    }

    private void sealedWithKeyOne() throws Exception {
        Leader first = new Leader(ring(1));
        first.work();
        assertInstanceOf(Outcome.Done.class, first.create("alice", "wonder"));
    }
}
