package io.triadmq.broker.grpc.consume;

import io.triadmq.broker.service.upkeep.condition.NodeConditions;
import io.triadmq.protocol.condition.ConditionKind;
import java.time.Duration;

/**
 * Tells operators that a limit of this node is refusing the receives of gRPC consumers. It raises a condition, a
 * problem that the node shows in its status, log and metrics. The condition expires when the refusals stop.
 * Thread-safe; never blocks.
 */
public final class RefusedReceives {

    /** A refused SDK asks again within about 1 s. */
    private static final Duration LIFETIME = Duration.ofSeconds(10);

    private RefusedReceives() {}

    static void ofClient(NodeConditions conditions, String group, String clientId, String reason) {
        conditions.report(
                ConditionKind.RECEIVE_LIMIT
                        .of(
                                group,
                                "client " + clientId + " of consumer group " + group + " gets no messages, because "
                                        + reason,
                                "make the client acknowledge its messages, or spread the load over more clients and nodes")
                        .withConsumerGroup(group),
                LIFETIME);
    }

    /** For a refusal before the node has read the request, which names the consumer group. */
    public static void ofNode(NodeConditions conditions, String nodeId, String reason) {
        conditions.report(
                ConditionKind.RECEIVE_LIMIT.of(
                        nodeId,
                        "node " + nodeId + " refuses receives of gRPC consumers: " + reason,
                        "spread the load over more clients and nodes, or give the node more heap"),
                LIFETIME);
    }
}
