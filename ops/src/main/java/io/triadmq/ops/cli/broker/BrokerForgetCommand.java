package io.triadmq.ops.cli.broker;

import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.KeyValues;
import io.triadmq.client.route.OrderConf;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.Details;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.ops.cluster.NodeCensus;
import io.triadmq.ops.cluster.Registrations;
import io.triadmq.ops.cluster.RemoteCluster;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.transport.RpcClient;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code triad broker forget}, which removes a permanently lost broker group from the cluster.
 *
 * <p>The other broker groups remember a lost one, also through a restart of all NameServers. This command, {@code triad
 * status} and {@code triad doctor} ask every NameServer, and treat a broker group as gone only if none knows it. The
 * command refuses a broker group whose refused nodes still run.
 *
 * <p>Afterwards, sharding keys move to the topic's other broker groups and keep their order, an ordered topic's fixed
 * list of queues is rewritten, and TriadMQ's producers follow within seconds. The name of a topic that lived only there
 * is free.
 *
 * <p>A forgotten broker group that starts again learns its state from the other broker groups. While it reaches none of
 * them, it acknowledges the sends of producers that still know its address. Those messages then go to its trash, and
 * {@code triad status} fails. It is then a guest. After {@code triad broker add}, an operator can undelete its topics.
 */
@Command(
        name = "forget",
        description = {
            "Remove a broker group that is lost for good.",
            "Its keys move to the other broker groups, and its topics can be created elsewhere. If it owned the catalog, another"
                    + " member takes over.",
            "It deletes no data. If the broker group starts again, it is a guest until triad broker add."
        },
        footer = "triad broker forget broker-b",
        mixinStandardHelpOptions = true)
final class BrokerForgetCommand implements Callable<Integer> {
    @Mixin
    private NameServerOption nameServers;

    @Mixin
    private OutputOption output;

    @Parameters(paramLabel = "GROUP", description = "Broker group.")
    private String group = "";

    @Override
    public Integer call() throws InterruptedException {
        try (Admin admin = nameServers.admin();
                RpcClient rpc = RpcClients.create()) {
            Set<String> gone = new TreeSet<>(admin.brokerGroups().expected().keySet());
            if (!gone.contains(group)) {
                admin.catalog()
                        .status()
                        .values()
                        .forEach(status -> status.ifPresent(known -> gone.addAll(known.members())));
            }
            Registrations running = new RemoteCluster(rpc, nameServers.addresses()).registrations();
            running.incomplete().forEach(problem -> output.warn("Warning: " + problem));
            if (running.groups().containsKey(group)) {
                throw new CommandFailure(
                        "broker group " + group + " is running; take it out with triad broker drain " + group);
            }
            if (!running.refusedAddresses().isEmpty()
                    && NodeCensus.take(rpc, running).unrouted().stream()
                            .anyMatch(node -> node.group().equals(group) && node.hasFormerLog())) {
                throw new CommandFailure("broker group " + group + " has running nodes with its messages, which the"
                        + " NameServers refuse; see triad status, or stop those nodes first");
            }
            gone.removeAll(running.groups().keySet());
            if (!gone.contains(group)) {
                throw new CommandFailure("no broker group " + group + " is reported as gone"
                        + (gone.isEmpty() ? "" : "; these are: " + String.join(", ", gone)));
            }
            List<String> awaited = admin.brokerGroups().forgetMember(group);
            // Ordered topics list their queues in ORDER_TOPIC_CONFIG. If a broker group owns the cluster-wide metadata
            // (the catalog), it removes the lost queues from those lists itself.
            Set<String> ordered = admin.catalog().ownership().isPresent() ? Set.of() : orderedTopics(admin);
            output.show(
                    awaited.isEmpty()
                            ? "Forgot broker group " + group + "."
                            : "Broker group " + group
                                    + " is forgotten as soon as the catalog has a running owner. That needs "
                                    + String.join(", ", awaited)
                                    + ": start each, or run triad broker forget for it too.",
                    new Details()
                            .with("group", group)
                            .with("ordered topics", ordered)
                            .with("awaited", awaited));
            if (running.groups().isEmpty()) {
                output.warn("Warning: no broker group runs, so only the NameServers have forgotten " + group
                        + "; repeat the command when one does");
            }
            for (String topic : ordered) {
                output.warn("Warning: the ordered topic " + topic + " still sends keys to " + group
                        + ", and those sends fail; name only the other broker groups with triad kv put "
                        + KeyValues.ORDERED_TOPICS + " " + topic + " ENTRY");
            }
        }
        return ExitCode.OK;
    }

    private Set<String> orderedTopics(Admin admin) {
        Set<String> topics = new TreeSet<>();
        for (Map<String, String> entries :
                admin.keyValues().list(KeyValues.ORDERED_TOPICS).values()) {
            entries.forEach((topic, entry) -> {
                if (OrderConf.parse(entry).queues().containsKey(group)) {
                    topics.add(topic);
                }
            });
        }
        return topics;
    }
}
