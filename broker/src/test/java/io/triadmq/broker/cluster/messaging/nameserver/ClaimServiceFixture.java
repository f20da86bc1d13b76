package io.triadmq.broker.cluster.messaging.nameserver;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.config.NodeIdentity;
import io.triadmq.broker.state.LiveIdentity;
import io.triadmq.broker.state.LiveRoster;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.sequencer.OutsideClocks;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.broker.testing.FakeLeadership;
import io.triadmq.broker.testing.FakeRpcClient;
import io.triadmq.broker.testing.ManualTimer;
import io.triadmq.protocol.cluster.ClusterClaim;
import io.triadmq.protocol.command.AddressAliases;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.command.TriadCode.ClaimField;
import io.triadmq.raftlog.CommitLogConfig.Peer;
import io.triadmq.raftlog.ElectionJournal;
import io.triadmq.raftlog.Lineage;
import io.triadmq.raftlog.ReplicaIdentity;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Runs the service that registers a broker at the NameServers, on a fake network and a manual timer. */
abstract class ClaimServiceFixture {
    final FakeRpcClient network = new FakeRpcClient();
    final FakeLeadership leadership = new FakeLeadership();
    final ManualTimer timer = new ManualTimer();
    final Topics topics = new Topics();
    final LiveRoster roster = new LiveRoster(identity("n1", "h"));
    final CompletableFuture<Void> caughtUp = new CompletableFuture<>();
    final AtomicReference<Lineage> fencedBy = new AtomicReference<>();
    private final LiveIdentity own = new LiveIdentity(this::stored, fencedBy::set);
    final ClaimService claims = new ClaimService(
            roster,
            new RouteEligibility(roster, leadership, () -> caughtUp),
            new ClaimCommands(
                    roster,
                    "1.2.3.4:10911",
                    AddressAliases.NONE,
                    leadership,
                    own,
                    topics,
                    () -> false,
                    new NoCatalog(),
                    new NoCatalog()),
            network,
            leadership,
            own,
            topics,
            new OutsideClocks(() -> 0),
            new ElectionJournal(Clock.systemUTC()),
            timer);

    /** Whether the node is a restored copy that must stay out of the routes. */
    boolean awaitsPromotion;

    static NodeIdentity identity(String node, String host) {
        return new NodeIdentity(
                "C",
                "broker-a",
                node,
                List.of(new Peer("n0", host, 1), new Peer("n1", host, 2)),
                "",
                true,
                /* joins= */ false);
    }

    ReplicaIdentity stored() {
        return new ReplicaIdentity(new Lineage(roster.current().groupId(), 1_800_000_000_000L, 0), 1, fencedBy.get());
    }

    /** A broker group without a catalog adds nothing to its claims. */
    private final class NoCatalog implements ClaimCommands.Cluster, ClaimCommands.Attachment {
        @Override
        public @Nullable ClusterClaim claim() {
            return null;
        }

        @Override
        public boolean isCopy() {
            return false;
        }

        @Override
        public boolean awaitsPromotion(String nameServer) {
            return awaitsPromotion;
        }

        @Override
        public void addTo(Command claim) {}

        @Override
        public void heard(Command answer) {}
    }

    static final class Topics implements TopicTable {
        final List<TopicSettings> all = new ArrayList<>();
        final Map<String, Long> changes = new HashMap<>();
        long version;
        /** The oldest version from which the table can list its changes. Initially it can list none. */
        long changesSince = Long.MAX_VALUE;

        void add(String name) {
            all.add(new TopicSettings(all.size() + 1, name, 4, 4, 6, 0, false, Map.of()));
            changes.put(name, ++version);
        }

        void remove(String name) {
            all.removeIf(topic -> topic.name().equals(name));
            changes.put(name, ++version);
        }

        @Override
        public @Nullable TopicSettings get(String name) {
            return all.stream()
                    .filter(topic -> topic.name().equals(name))
                    .findFirst()
                    .orElse(null);
        }

        @Override
        public @Nullable Set<String> changedAfter(long since) {
            return since < changesSince
                    ? null
                    : changes.entrySet().stream()
                            .filter(change -> change.getValue() > since)
                            .map(Map.Entry::getKey)
                            .collect(Collectors.toSet());
        }

        @Override
        public @Nullable TopicSettings get(int id) {
            return null;
        }

        @Override
        public Collection<TopicSettings> all() {
            return all;
        }

        @Override
        public long version() {
            return version;
        }
    }

    void answerClaim(long heldVersion) {
        FakeRpcClient.Call call = network.next();
        assertEquals(TriadCode.CLAIM, call.request().code());
        call.answer().complete(new Command(ResponseCode.SUCCESS).with(ClaimField.TOPICS, heldVersion));
        timer.run();
    }
}
