package io.triadmq.broker.service.catalog.copy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.config.NodeIdentity;
import io.triadmq.broker.store.catalog.CatalogCodec;
import io.triadmq.broker.store.catalog.CatalogRecord;
import io.triadmq.broker.store.catalog.Member;
import io.triadmq.broker.store.catalog.StoreId;
import io.triadmq.broker.store.catalog.Topic;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.entry.Payloads;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.broker.testing.ApplyDriver;
import io.triadmq.broker.testing.Records;
import io.triadmq.raftlog.CommitLogConfig.Peer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class InventoryTest {

    private static final NodeIdentity NODE = new NodeIdentity(
            "cluster", "a", "n0", List.of(new Peer("n0", "127.0.0.1", 1)), "", true, /* joins= */ false);
    private static final Member MEMBER = new Member(Member.State.SERVING, Member.Ban.NONE, StoreId.NONE, List.of(), 0);

    @Test
    void topicsThatMayBeKeyed_stayKeyedInTheNextCluster(@TempDir Path directory) {
        try (ApplyDriver driver = new ApplyDriver(directory)) {
            driver.applyNext(Payloads.commands(1, new GroupCommand.RaiseFeatureLevel(5)));
            create(driver, Topic.empty(CatalogRecord.derivedId("Imported"), "Imported"));
            create(driver, Topic.empty(1, "Keyed").markedOrdered());
            create(driver, Topic.empty(2, "Plain"));
            ReplicaState state = driver.applier().state();

            Inventory inventory = Inventory.of(
                    state.topics(),
                    state.groups(),
                    state.catalog(),
                    new MembershipState(NODE, state.catalog(), state::store),
                    MEMBER,
                    UnaryOperator.identity());

            assertEquals(
                    List.of("Imported true", "Keyed true", "Plain false"),
                    inventory.topics().stream()
                            .map(topic -> topic.name() + " " + topic.ordered())
                            .toList());
        }
    }

    private static void create(ApplyDriver driver, Topic empty) {
        TopicSettings settings = Records.topic(empty.name(), 1);
        Topic topic = empty.with("a", new Topic.Part(settings));
        driver.applyNext(Payloads.commands(
                1,
                new MetadataCommand.UpdateCatalog(
                        driver.applier().state().catalog().revision(),
                        Map.of(topic.key(), CatalogCodec.encode(topic)),
                        new GroupCommand.Together(List.of(new MetadataCommand.PutTopic(settings, false))))));
    }
}
