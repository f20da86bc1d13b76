package io.triadmq.broker.cluster.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.config.NodeIdentity;
import io.triadmq.broker.testing.FakeRpcClient;
import io.triadmq.protocol.transport.RpcException;
import io.triadmq.raftlog.CommitLogConfig.Peer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A new broker group that took silence for an empty answer would make its own cluster permanent, beside the existing one. */
final class PeerLookupTest {
    private final FakeRpcClient network = new FakeRpcClient();
    private final NodeIdentity identity =
            new NodeIdentity("C", "broker-b", "n0", List.of(new Peer("n0", "h", 1)), "", true, /* joins= */ false);
    private final PeerLookup lookup = new PeerLookup(identity, "h:2", network, () -> List.of("ns:1"));

    @Test
    void nameServerThatTimesOut_doesNotShowThatThereIsNoOtherBrokerGroup() {
        network.connected.add("ns:1");

        var found = lookup.find(Set.of());
        network.next().fail(RpcException.Kind.TIMEOUT, "no answer");

        assertEquals(Optional.empty(), found.join());
        assertTrue(lookup.isInconclusive());
    }

    @Test
    void nameServerThatTimesOut_doesNotShowThatNoBrokerGroupIsDown() {
        network.connected.add("ns:1");

        var remembered = lookup.expected();
        network.next().fail(RpcException.Kind.TIMEOUT, "no answer");

        assertTrue(remembered.isCompletedExceptionally());
    }

    @Test
    void withoutANameServer_noBrokerGroupIsExpected() {
        assertEquals(Set.of(), lookup.expected().join());
    }
}
