package io.triadmq.chaos.verify;

import io.triadmq.chaos.workload.base.ReplicaAddress;
import io.triadmq.ops.cluster.ClusterException;
import io.triadmq.ops.cluster.FlushMode;
import io.triadmq.ops.cluster.Member;
import io.triadmq.ops.cluster.NodeProbe;
import io.triadmq.ops.cluster.Overview;
import io.triadmq.ops.cluster.RemoteCluster;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.ops.cluster.StopSafety;
import io.triadmq.protocol.body.BrokerData;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.transport.RpcClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;

/** Finds the brokers of a running cluster, and asks them for their state. It only reads. Thread-safe. */
public final class LiveCluster implements AutoCloseable {
    /** A follower learns the commit index with the next entry or heartbeat. */
    private static final long CATCH_UP_MILLIS = 500;

    private final String nameServers;
    private final RpcClient rpc = RpcClients.create();
    private final NodeProbe probe = new NodeProbe(rpc);
    private final RemoteCluster routes;
    private final Map<String, GroupView> latest = new ConcurrentSkipListMap<>();
    /** By node name. A NameServer forgets a node that is down. */
    private final Map<String, ReplicaAddress> known = new ConcurrentSkipListMap<>();

    public LiveCluster(String nameServers) {
        this.nameServers = nameServers;
        this.routes = new RemoteCluster(rpc, nameServers);
    }

    /**
     * Finds all brokers. Call it first.
     *
     * @throws ClusterException unless each one answers at an address of its own and can be read back
     */
    public void discover() throws InterruptedException {
        Overview overview = Overview.of(rpc, nameServers);
        if (overview.groups().isEmpty() || !overview.gone().isEmpty()) {
            throw refusal(String.join("; ", overview.problems()));
        }
        for (Map.Entry<String, List<Member>> group : overview.groups().entrySet()) {
            for (Member member : group.getValue()) {
                NodeStatus status = member.answer().value();
                if (status == null) {
                    throw refusal(member.name() + " of " + group.getKey() + ": "
                            + member.answer().problem()
                            + ". Every broker must answer at an address of its own; see triad status");
                }
                latest.put(group.getKey(), new GroupView(group.getKey(), new TreeMap<>(status.peers()), Map.of()));
            }
            if (!routes.takesWrites(group.getKey())) {
                throw refusal("broker group " + group.getKey() + " is closed to producers or is being drained");
            }
        }
        Map<String, String> unready = awaitWhole(RemoteCluster.PATIENCE);
        if (!unready.isEmpty()) {
            throw refusal(inWords(unready) + "; see triad status");
        }
    }

    private static ClusterException refusal(String reason) {
        return new ClusterException("cannot verify this cluster: " + reason);
    }

    static String inWords(Map<String, String> problems) {
        return problems.entrySet().stream()
                .map(each -> each.getKey() + " " + each.getValue())
                .collect(Collectors.joining(", "));
    }

    public String nameServers() {
        return nameServers;
    }

    public List<String> groups() {
        return List.copyOf(latest.keySet());
    }

    /** SYNC only if every broker says so. */
    public FlushMode flush() {
        return latest.values().stream()
                        .flatMap(view -> view.statuses().values().stream())
                        .allMatch(status -> status.flush().equals("SYNC"))
                ? FlushMode.SYNC
                : FlushMode.ASYNC;
    }

    /** The current members that have answered at some time. */
    public List<ReplicaAddress> replicas() {
        return known.values().stream()
                .filter(node -> latest(node.group()).members().containsKey(node.nodeId()))
                .toList();
    }

    GroupView latest(String group) {
        return Objects.requireNonNull(latest.get(group));
    }

    /** Asks all members. Takes 2 s if one is silent. */
    GroupView survey(String group) throws InterruptedException {
        GroupView last = latest(group);
        Set<String> addresses = new TreeSet<>();
        replicas().stream().filter(node -> node.group().equals(group)).forEach(node -> addresses.add(node.address()));
        if (last.statuses().size() < last.members().size()) {
            addresses.addAll(registered(group));
        }
        Map<String, NodeStatus> statuses = new TreeMap<>();
        probe.statuses(List.copyOf(addresses)).forEach((address, status) -> {
            if (status.group().equals(group)) {
                statuses.put(status.nodeId(), status);
                known.put(last.nameOf(status.nodeId()), new ReplicaAddress(group, status.nodeId(), address));
            }
        });
        SortedMap<String, String> members = new TreeMap<>(
                StopSafety.leaderAmong(statuses.values()).map(NodeStatus::peers).orElse(last.members()));
        statuses.keySet().retainAll(members.keySet());
        GroupView view = new GroupView(group, members, statuses);
        latest.put(group, view);
        return view;
    }

    private Collection<String> registered(String group) throws InterruptedException {
        try {
            BrokerData data = routes.groups().get(group);
            return data == null ? List.of() : data.brokerAddrs().values();
        } catch (ClusterException nameServersDown) {
            return List.of();
        }
    }

    /**
     * Waits until every member of every broker group follows its leader and has caught up.
     *
     * @return the problems that remain, by node name
     */
    Map<String, String> awaitWhole(Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            List<GroupView> before = new ArrayList<>();
            for (String group : groups()) {
                before.add(survey(group));
            }
            Thread.sleep(CATCH_UP_MILLIS);
            Map<String, String> problems = new TreeMap<>();
            for (GroupView earlier : before) {
                survey(earlier.name())
                        .unreadySince(earlier)
                        .forEach((id, problem) -> problems.put(earlier.nameOf(id), problem));
            }
            if (problems.isEmpty() || System.nanoTime() - deadline >= 0) {
                return problems;
            }
        }
    }

    @Override
    public void close() {
        rpc.close();
    }
}
