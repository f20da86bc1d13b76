package io.triadmq.ops.cluster;

import io.triadmq.ops.cluster.StopCheck.Reached;
import io.triadmq.protocol.body.ElectionSteps;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.transport.RpcClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Checks, before a planned stop, whether RocketMQ's clients may still send to a node. These clients send to broker id 0
 * of their cached route. If a broker does not answer a query, for example for lack of permission, this class assumes
 * that clients still use the node.
 */
final class ClientRoutes {
    /** The election steps after which the NameServers give out the new leader. */
    private static final Set<String> TAKEOVER_STEPS = Set.of("SERVING", "ROUTED");

    private static final List<ConditionKind> CLOCK_FAULTS =
            List.of(ConditionKind.CLOCK_OUTLIER, ConditionKind.CLOCKS_DISAGREE, ConditionKind.CLOCK_JUMPED);

    private final RpcClient rpc;
    private final NodeProbe probe;
    private final List<String> nameServers;

    /** @param rpc owned by the caller */
    ClientRoutes(RpcClient rpc, String nameServers) {
        this.rpc = rpc;
        this.probe = new NodeProbe(rpc);
        this.nameServers = List.of(nameServers.split("\\s*;\\s*"));
    }

    /**
     * Whether all routes have a load balancer as broker id 0. Asks the running node, because its file may already have the
     * settings for its next start.
     */
    boolean useGroupAddress(Reached node) throws InterruptedException {
        Command request = Command.request(RequestCode.GET_BROKER_CONFIG);
        Command answer = Answer.await(Answer.to(rpc, node.address(), request, RemoteCluster.PATIENCE))
                .value();
        byte[] body = answer == null || answer.code() != ResponseCode.SUCCESS ? null : answer.body();
        if (body == null) {
            return false;
        }
        List<String> settings = new String(body, StandardCharsets.UTF_8).lines().toList();
        boolean externalClientsUseNodes =
                isSet(settings, "externalAddress") && !isSet(settings, "externalGroupAddress");
        return isSet(settings, "groupAddress") && !externalClientsUseNodes;
    }

    private static boolean isSet(List<String> settings, String key) {
        return settings.stream().anyMatch(line -> line.matches(key + "=\\S+"));
    }

    /** For how long the routes have named this leader, by the leader's own account; zero if that is not known. */
    Duration ageOfRoutes(Reached leader) throws InterruptedException {
        Answer<ElectionSteps> answer =
                probe.electionSteps(List.of(leader.address())).get(leader.address());
        ElectionSteps journal = answer == null ? null : answer.value();
        // The steps have the time of the leader's clock, and its status has the broker group's time.
        boolean timesDiffer = leader.status().conditions().stream()
                .anyMatch(condition -> CLOCK_FAULTS.stream().anyMatch(fault -> fault.matches(condition)));
        if (journal == null || timesDiffer) {
            return Duration.ZERO;
        }
        OptionalLong takeover = journal.steps().stream()
                .filter(step -> step.term() == leader.status().term() && TAKEOVER_STEPS.contains(step.kind()))
                .mapToLong(ElectionSteps.Step::timeMillis)
                .max();
        long now = leader.status().timeMillis();
        return Duration.ofMillis(Math.max(0, now - takeover.orElse(now)));
    }

    /** Whether a NameServer that answers still gives out the node as the leader. It lists each other node under its number. */
    boolean stillLeadTo(NodeStatus node, NodeStatus leader) throws InterruptedException {
        for (Answer<Map<String, Map<Long, String>>> answer :
                probe.askNameServers(nameServers).values()) {
            Map<String, Map<Long, String>> groups = answer.value();
            Map<Long, String> route = groups == null ? Map.of() : groups.getOrDefault(node.group(), Map.of());
            // A NameServer's external port gives other addresses than the node's own.
            boolean inLeadersPlace =
                    route.containsKey((long) leader.number()) && !route.containsKey((long) node.number());
            if (inLeadersPlace || node.address().equals(route.get(0L))) {
                return true;
            }
        }
        return false;
    }
}
