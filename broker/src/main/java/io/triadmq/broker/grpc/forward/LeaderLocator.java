package io.triadmq.broker.grpc.forward;

import io.triadmq.broker.cluster.messaging.forward.LeaderRpcClient;
import io.triadmq.broker.grpc.base.Forwarder;
import io.triadmq.broker.grpc.base.Hop;
import io.triadmq.broker.grpc.route.OtherGroups;
import io.triadmq.broker.grpc.route.OwnMembers;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.state.Leadership;
import io.triadmq.protocol.command.GrpcMember;
import java.util.concurrent.CompletableFuture;

/** Finds the next node on the way to a broker group's leader. Thread-safe; never blocks. */
public final class LeaderLocator {
    private static final NextHop HERE = new NextHop.Here();
    private static final NextHop NO_LEADER = new NextHop.Nowhere(null);

    private final String ownGroup;
    private final Leadership leadership;
    private final LeaderRpcClient toLeader;
    private final OwnMembers own;
    private final OtherGroups others;

    public LeaderLocator(
            String ownGroup, Leadership leadership, LeaderRpcClient toLeader, OwnMembers own, OtherGroups others) {
        this.ownGroup = ownGroup;
        this.leadership = leadership;
        this.toLeader = toLeader;
        this.own = own;
        this.others = others;
    }

    String ownGroup() {
        return ownGroup;
    }

    boolean leads() {
        return leadership.current().leading();
    }

    /** Fails with a {@link RefusedException} when the broker group is not known. */
    public CompletableFuture<NextHop> find(String brokerGroup) {
        if (brokerGroup.equals(ownGroup)) {
            return CompletableFuture.completedFuture(ownLeader());
        }
        return others.view(brokerGroup).thenApply(view -> {
            GrpcMember contact = view.orElseThrow(() -> RefusedException.invalid(Forwarder.UNKNOWN_GROUP + brokerGroup))
                    .contact();
            return contact == null
                    ? new NextHop.Nowhere("no node of broker group " + brokerGroup
                            + " that serves gRPC answers; start its nodes, or set their grpcPort. With authentication on,"
                            + " they also need this node's innerClientAuthenticationCredentials")
                    : node(brokerGroup, contact.host(), contact, Hop.GROUP);
        });
    }

    /** gRPC takes no host name with an underscore, which Docker allows. */
    private static NextHop node(String brokerGroup, String host, GrpcMember member, Hop hop) {
        return new NextHop.Node(brokerGroup, host.contains("_") ? member.ip() : host, member.port(), hop);
    }

    /** Uses the host at which remoting calls reach the leader, because the leader's address for clients may not work here. */
    private NextHop ownLeader() {
        Leadership.View view = leadership.current();
        if (view.leading()) {
            return HERE;
        }
        String leaderId = view.leaderId();
        String advertised = view.leaderAddress();
        GrpcMember leader = leaderId == null ? null : own.member(leaderId);
        String dialled = advertised == null ? null : toLeader.targetOf(advertised);
        if (leader == null || dialled == null) {
            return NO_LEADER;
        }
        return leader.serves()
                ? node(ownGroup, dialled.substring(0, dialled.lastIndexOf(':')), leader, Hop.LEADER)
                : new NextHop.Nowhere("node " + leaderId + ", the leader of " + ownGroup
                        + ", does not serve gRPC; upgrade it, or set its grpcPort");
    }
}
