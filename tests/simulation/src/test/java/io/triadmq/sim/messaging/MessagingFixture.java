package io.triadmq.sim.messaging;

import io.triadmq.sim.Cluster.Group;
import io.triadmq.sim.Cluster.Node;
import io.triadmq.sim.ClusterFixture;
import java.util.Optional;

/** One simulated broker group, whose nodes a test addresses by their roles. */
abstract class MessagingFixture extends ClusterFixture {
    static final String BROKER_GROUP = "broker-a";

    Group brokers;

    void start(int nodes, String... lines) throws Exception {
        brokers = add(BROKER_GROUP, nodes, lines);
        awaitLeader();
    }

    /** Waits until every running node knows where the leader is. */
    Node awaitLeader() throws Exception {
        until("a leader that all nodes know", () -> {
            Optional<Node> leader = brokers.leader();
            return leader.isPresent()
                    && brokers.nodes.stream().filter(Node::runs).allMatch(node -> leader.get()
                            .address()
                            .equals(node.call(
                                    broker -> broker.leadership().current().leaderAddress())));
        });
        return brokers.leader().orElseThrow();
    }

    String leader() {
        return brokers.leader().orElseThrow().address();
    }

    String follower() {
        return brokers.nodes.stream()
                .filter(Node::runs)
                .map(Node::address)
                .filter(address -> !address.equals(leader()))
                .findFirst()
                .orElseThrow();
    }

    /** Returns when another node leads. */
    void crashLeader() throws Exception {
        brokers.leader().orElseThrow().crash();
        awaitLeader();
    }
}
