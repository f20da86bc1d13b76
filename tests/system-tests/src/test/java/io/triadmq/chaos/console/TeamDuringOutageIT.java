package io.triadmq.chaos.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.SubscriptionGroupTable;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.internal.PermittedField;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.testing.Waiter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A team's lists keep their limits if a follower forwards them, and stay complete while a broker group is down. */
@Tag("release")
final class TeamDuringOutageIT {
    @Test
    void lists_haveAllOfTheTeam_andNothingElse(@TempDir Path directory) throws Exception {
        ClusterSpec spec =
                TwoTeams.withAccessControl(ClusterSpec.in(directory).groups(2).nodesPerGroup(2));
        try (LocalCluster cluster = LocalCluster.start(spec);
                RpcClient ann = RpcClients.create(TwoTeams.ANN)) {
            cluster.awaitReady(TwoTeams.TIMEOUT.multipliedBy(2));
            String nameServers = cluster.nameServerAddresses();
            try (Admin root = new Admin(nameServers, TwoTeams.TIMEOUT, TwoTeams.ROOT)) {
                TwoTeams.createUser(root);
                root.consumerGroups().put(GroupSpec.of("payroll-mail"));
                for (String topic : List.of("orders-far", "payroll-far")) {
                    root.putTopic(TopicSpec.of(topic, 1), List.of("broker-b"));
                }
                Waiter.within(TwoTeams.TIMEOUT)
                        .until(
                                "a follower did not register",
                                () -> root.groups().get(0).addresses().size() == 2);
                for (String node : root.groups().get(0).addresses().values()) {
                    assertEquals(Set.of("orders-mail"), consumerGroupsAt(node, ann), node);
                }

                cluster.kill(cluster.awaitLeader("broker-b", TwoTeams.TIMEOUT).name());
                TwoTeams.Result withoutMajority = TwoTeams.runAsAnn("group", "list", "-n", nameServers);
                assertEquals(ExitCode.OK, withoutMajority.exitCode(), withoutMajority.output());
                assertTrue(
                        withoutMajority.output().matches("(?s)(?=.*orders-mail)(?=.*broker-b).*"),
                        withoutMajority.output());

                cluster.stop(cluster.brokersOf("broker-b"));
                Waiter.within(TwoTeams.TIMEOUT)
                        .until(
                                "broker-b is still registered",
                                () -> root.groups().size() == 1);
            }
            for (String command : List.of("topic list", "config export")) {
                TwoTeams.Result result = TwoTeams.runAsAnn((command + " -n " + nameServers).split(" "));
                assertEquals(ExitCode.OK, result.exitCode(), result.output());
                assertTrue(result.output().contains("orders-far"), result.output());
                TwoTeams.assertNothingForeign(command, result.output());
            }
            Path saved = Files.writeString(directory.resolve("saved.json"), "[\"whole\"]");
            String export = "config export -o json --file " + saved + " -n " + nameServers;
            TwoTeams.Result refused = TwoTeams.runAsAnn(export.split(" "));
            assertEquals(ExitCode.FAILED, refused.exitCode(), refused.output());
            assertTrue(refused.output().contains("lacks Get on the cluster"), refused.output());
            assertEquals("[\"whole\"]", Files.readString(saved));
            assertEquals(
                    ExitCode.OK,
                    TwoTeams.runAsAnn((export + " --partial").split(" ")).exitCode());
            assertTrue(Files.readString(saved).contains("orders-far"));
        }
    }

    private static Set<String> consumerGroupsAt(String node, RpcClient rpc) throws Exception {
        Command request = Command.request(RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG)
                .with(PermittedField.ONLY_PERMITTED, "true");
        Command answer = rpc.invoke(node, request, TwoTeams.TIMEOUT).get();
        return BodyCodec.decode(answer.body(), SubscriptionGroupTable.class)
                .subscriptionGroupTable()
                .keySet();
    }
}
