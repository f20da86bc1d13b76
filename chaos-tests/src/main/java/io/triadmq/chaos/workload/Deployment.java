package io.triadmq.chaos.workload;

import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.ops.cluster.NodePlan;
import java.util.List;

/** What the workloads {@code log}, {@code queue} and {@code transactions} need of a cluster, local or remote. */
public interface Deployment {
    int brokerGroupCount();

    /** The name for a topic that the workload will create. */
    String topic(String suffix);

    /** The name of a consumer group that is ready for use. */
    String consumerGroup(String suffix);

    /** The nodes to read back. Called after the load has ended. */
    List<ReplicaAddress> replicas();

    /** The nodes that the harness has started. They create consumer groups at first use. */
    record Local(LocalCluster cluster) implements Deployment {
        @Override
        public int brokerGroupCount() {
            return cluster.groups().size();
        }

        @Override
        public String topic(String suffix) {
            return "chaos-" + suffix;
        }

        @Override
        public String consumerGroup(String suffix) {
            return "chaos-" + suffix;
        }

        @Override
        public List<ReplicaAddress> replicas() {
            return cluster.nodes().stream()
                    .filter(NodePlan::isBroker)
                    .map(node -> new ReplicaAddress(node.group(), node.nodeId(), node.address()))
                    .toList();
        }
    }
}
