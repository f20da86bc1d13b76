package io.triadmq.ops.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.admin.GroupSpec;
import io.triadmq.ops.cli.OneBrokerFixture;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import io.triadmq.protocol.transport.RpcClient;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The start of a migration creates its consumer groups in few log entries. */
@Tag("system")
final class ConsumerGroupCopyIT extends OneBrokerFixture {
    @Test
    void missingConsumerGroups_areCreatedTogether_andAnExistingOneKeepsItsSettings() {
        admin.consumerGroups().put(GroupSpec.of("moved7").withRetries(3));
        String leader = Objects.requireNonNull(admin.groups().getFirst().leader());
        long before = admin.nodeStatus(leader).committedIndex();

        try (RpcClient rpc = RpcClients.create()) {
            ClusterCalls calls = new ClusterCalls("TriadMQ", List.of(cluster.nameServers()), rpc, "");
            Brokers brokers = new Brokers(calls, calls.lookUpGroups());
            brokers.addConsumerGroups(IntStream.range(0, 200)
                    .mapToObj(i -> SubscriptionGroupConfig.defaults("moved" + i))
                    .toList());

            assertEquals(
                    200,
                    brokers.consumerGroups().keySet().stream()
                            .filter(name -> name.startsWith("moved"))
                            .count());
        }

        long entries = admin.nodeStatus(leader).committedIndex() - before;
        assertTrue(entries <= 20, entries + " log entries");
        assertEquals(
                3,
                admin.consumerGroups()
                        .settingsOf("moved7")
                        .firstEntry()
                        .getValue()
                        .retryMaxTimes());
    }
}
