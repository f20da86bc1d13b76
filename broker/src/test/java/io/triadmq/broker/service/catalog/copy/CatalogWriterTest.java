package io.triadmq.broker.service.catalog.copy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.config.NodeIdentity;
import io.triadmq.broker.service.access.sealing.KeyRing;
import io.triadmq.broker.service.access.sealing.UserRecords;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.ProposalOutcomes;
import io.triadmq.broker.store.catalog.CatalogRecord;
import io.triadmq.broker.store.catalog.Member;
import io.triadmq.broker.store.catalog.StoreId;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.broker.testing.MemoryCommitLog;
import io.triadmq.broker.testing.TestReplica;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A new broker group accepts changes while it builds its first catalog, so that catalog may lack them. */
final class CatalogWriterTest {
    private TestReplica replica;
    private ReplicaState state;
    private LocalEffects effects;
    private CatalogWriter writer;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        replica = TestReplica.start(directory, new MemoryCommitLog.Stored());
        state = replica.state();
        NodeIdentity identity = BrokerConfig.of(Map.of("brokerName", "broker-b", "brokerIP1", "127.0.0.1"), directory)
                .identity();
        MembershipState membership = new MembershipState(identity, state.catalog(), state::store);
        UserRecords users = new UserRecords(state.settings(), KeyRing.EMPTY);
        effects = new LocalEffects(
                state.topics(),
                state.index(),
                state.halves(),
                state.timers(),
                state.settings(),
                state.catalog(),
                state.featureLevel(),
                membership,
                users,
                new WithoutConsumers(),
                Clock.systemUTC());
        writer = new CatalogWriter(
                state.settings(),
                state.catalog(),
                state.leadership(),
                membership,
                effects,
                users,
                new CommandProposer(
                        replica.replica().proposals(), new ProposalOutcomes(state.leadership(), () -> false)),
                Runnable::run);
    }

    @AfterEach
    void stop() {
        replica.close();
    }

    private static CatalogCopy catalogOf(String group, boolean used, CatalogRecord... rules) {
        Member member = new Member(Member.State.SERVING, Member.Ban.NONE, StoreId.NONE, List.of(), 0);
        Inventory nothing = new Inventory(group, member, List.of(), List.of());
        return Inventory.found(List.of(nothing), "DefaultCluster", List.of(rules), used, true, 0);
    }

    private List<String> unrecordedTopics() {
        return effects.unrecordedTopics().map(TopicSettings::name).toList();
    }

    @Test
    void founding_keepsTheChangesThatItsCatalogLacks() throws Exception {
        CatalogCopy first = catalogOf("broker-b", false, new CatalogRecord.Rule("acl/User:a", "earlier"));
        replica.createTopic("Orders", 1);
        replica.propose(new MetadataCommand.PutSetting("acl/User:a", "later"));
        replica.propose(new MetadataCommand.PutSetting("acl/User:b", "new"));

        writer.found(first, draft -> {}).get();

        assertTrue(state.catalog().hasOwner());
        assertEquals(List.of("Orders"), unrecordedTopics());
        assertEquals("later", state.settings().get("acl/User:a"));
        assertEquals("new", state.settings().get("acl/User:b"));
    }

    @Test
    void joiningFromAnUnusedCluster_keepsATopicThatIsNotReportedYet() throws Exception {
        writer.found(catalogOf("broker-b", false), draft -> {}).get();
        replica.createTopic("Orders", 1);

        writer.install(catalogOf("broker-a", true), draft -> {}).get();

        assertNotNull(state.topics().get("Orders"));
    }

    @Test
    void copyOfAnotherMember_removesATopicThatTheClusterHasDeleted() throws Exception {
        replica.createTopic("Orders", 1);

        writer.install(catalogOf("broker-a", true), draft -> {}).get();

        assertNull(state.topics().get("Orders"));
    }

    private static final class WithoutConsumers implements LocalEffects.Node {
        @Override
        public List<GroupCommand> putting(TopicSettings wanted, List<String> awaitedBy) {
            return List.of(new MetadataCommand.PutTopic(wanted, false));
        }

        @Override
        public List<String> readersOf(String topic) {
            return List.of();
        }

        @Override
        public boolean hasMembers(String consumerGroup) {
            return false;
        }

        @Override
        public CompletableFuture<?> flushOffsets() {
            return CompletableFuture.allOf();
        }

        @Override
        public boolean inContact() {
            return true;
        }
    }
}
