package io.triadmq.sim;

import static io.triadmq.sim.StepMenu.Family.CLIENT_FAULTS;

import io.triadmq.protocol.body.HeartbeatData;
import io.triadmq.protocol.body.ProducerData;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.sim.Cluster.Group;
import io.triadmq.sim.Cluster.Machine;
import io.triadmq.sim.Cluster.Node;
import io.triadmq.sim.kernel.SimProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Offers steps in which one host exhausts a budget. They excuse no promise to the other clients. */
final class Greed implements StepMenu.Source {
    /** So little that a few hundred requests exhaust a budget. A broker then takes 135 connections, and a NameServer 488. */
    static final long HEAP_BYTES = 8 << 20;

    static final long OPEN_FILES = 800;

    private static final int MADE_UP_GROUPS = 1_500;
    private static final String HOST = "127.1.7.3";
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Cluster cluster;
    private final List<SimProcess> processes = new ArrayList<>();

    Greed(Cluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void offer(StepMenu menu) {
        if (!processes.isEmpty()) {
            menu.offer(CLIENT_FAULTS, text -> repair(), "end the greedy clients");
            return;
        }
        for (Group group : cluster.groups) {
            List<String> nodes = group.nodes.stream().map(Node::address).toList();
            menu.offer(
                    CLIENT_FAULTS,
                    text -> connect(nodes, 200, 0, null),
                    "exhaust %s with %s",
                    group,
                    "idle connections");
            menu.offer(
                    CLIENT_FAULTS,
                    text -> connect(nodes, 200, 1, n -> heartbeat(n, 1)),
                    "exhaust %s with %s",
                    group,
                    "clients");
            menu.offer(
                    CLIENT_FAULTS,
                    text -> connect(nodes, 40, 1, n -> heartbeat(n, 100)),
                    "exhaust %s with %s",
                    group,
                    "large heartbeats");
            group.leader()
                    .ifPresent(leader -> menu.offer(
                            CLIENT_FAULTS,
                            text -> connect(List.of(leader.address()), 1, MADE_UP_GROUPS, Greed::offset),
                            "exhaust %s with %s",
                            group,
                            "offsets of made-up consumer groups"));
        }
        Command route = Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC).with("topic", "Absent");
        for (Machine server : cluster.nameServers) {
            menu.offer(
                    CLIENT_FAULTS,
                    text -> connect(List.of(server.host + ":9876"), 600, 1, n -> route),
                    "exhaust %s with %s",
                    server,
                    "clients");
        }
    }

    /** @param request null if there are no requests */
    private void connect(
            List<String> addresses, int connections, int requests, @Nullable IntFunction<Command> request) {
        SimProcess process = cluster.sim.newProcess("greedy", HOST);
        processes.add(process);
        process.execute(() -> {
            for (int c = 0; c < connections; c++) {
                RpcClient rpc = process.newRpcClient(TIMEOUT, (connection, push, responder) -> {}, address -> {}, null);
                for (String address : addresses) {
                    var unusedConnect = rpc.connect(address);
                    for (int n = c * requests; n < (c + 1) * requests; n++) {
                        var unused = rpc.invoke(address, request.apply(n), TIMEOUT);
                    }
                }
            }
        });
    }

    private static Command heartbeat(int client, int groups) {
        List<ProducerData> producers = IntStream.range(0, groups)
                .mapToObj(n -> new ProducerData("p".repeat(100) + n, false))
                .toList();
        return Command.request(RequestCode.HEART_BEAT)
                .withBody(new HeartbeatData("greedy@" + client, producers, List.of()).toJson());
    }

    private static String groupName(int group) {
        return "g".repeat(110) + group;
    }

    /** Deletes and purges some of the made-up consumer groups. Returns whether there were any. */
    static boolean purgeGroups(Cluster cluster) {
        boolean purged = false;
        for (int group = 0; group < MADE_UP_GROUPS / 10; group++) {
            purged |= cluster.triad("triad group delete " + groupName(group)).ok()
                    && cluster.triad("triad group purge " + groupName(group)).ok();
        }
        return purged;
    }

    /** These rows outlast the greedy clients. */
    private static Command offset(int group) {
        return Command.request(RequestCode.UPDATE_CONSUMER_OFFSET)
                .with("consumerGroup", groupName(group))
                .with("topic", Operator.TOPICS.get(0))
                .with("queueId", 0)
                .with("commitOffset", 0);
    }

    @Override
    public void repair() {
        processes.forEach(SimProcess::crash);
        processes.clear();
    }
}
