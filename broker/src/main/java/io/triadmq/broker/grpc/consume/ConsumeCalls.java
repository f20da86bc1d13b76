package io.triadmq.broker.grpc.consume;

import apache.rocketmq.v2.Resource;
import io.triadmq.broker.grpc.base.CallTable;
import io.triadmq.broker.grpc.base.Forwarder;
import io.triadmq.broker.grpc.route.Routes;
import io.triadmq.broker.grpc.session.GrpcSession;
import io.triadmq.broker.grpc.session.GrpcSessions;
import io.triadmq.broker.service.access.Requirement;
import io.triadmq.broker.service.access.Resources;
import io.triadmq.broker.service.messaging.group.GroupMembership;
import io.triadmq.broker.service.messaging.pop.DeadLetterService;
import io.triadmq.broker.service.messaging.pop.PopService;
import io.triadmq.broker.service.upkeep.condition.NodeConditions;

/**
 * Builds the handlers of the gRPC calls that consumers make, and registers each with the rights that it needs. It also
 * drives the renewal of leases. A lease is a consumer's time-limited hold on one received message, which is invisible
 * to other consumers meanwhile.
 */
public final class ConsumeCalls {
    /** How often {@link #sweep} must run. */
    public static final long SWEEP_MILLIS = 200;

    private final PendingReceives pending = new PendingReceives();
    private final LeaderLeases leaderLeases;
    private final TopicWatches watches;
    private final RenewalCalls renewalCalls;
    private final ClientLeases leases;
    private final QueryAssignmentHandler assignments;
    private final ReceiveMessageHandler receives;
    private final AckMessageHandler acks;
    private final RetryHandler retries;

    public ConsumeCalls(
            PopService pops,
            GroupMembership membership,
            DeadLetterService deadLetters,
            Forwarder forwarder,
            GrpcSessions sessions,
            Routes routes,
            NodeConditions conditions) {
        leaderLeases = new LeaderLeases(pops);
        renewalCalls = new RenewalCalls(forwarder, leaderLeases);
        leases = new ClientLeases(renewalCalls, pops::isOrdered);
        assignments = new QueryAssignmentHandler(routes, pops);
        watches = new TopicWatches(pops, membership);
        BrokerGroupPolls polls =
                new BrokerGroupPolls(forwarder, routes, new LeaderReceives(pops, watches, forwarder.ownGroup()));
        receives = new ReceiveMessageHandler(pops, sessions, polls, pending, leases, renewalCalls, conditions);
        acks = new AckMessageHandler(pops, forwarder, sessions, leases);
        retries = new RetryHandler(leaderLeases, deadLetters, forwarder, sessions, leases);
    }

    public void addTo(CallTable table) {
        table.add(ConsumeRpcs.QUERY_ASSIGNMENT, request -> rights(request.getGroup(), request.getTopic()), assignments);
        table.add(
                ConsumeRpcs.RECEIVE,
                request -> rights(request.getGroup(), request.getMessageQueue().getTopic()),
                receives);
        table.add(ConsumeRpcs.ACK, request -> rights(request.getGroup(), request.getTopic()), acks);
        table.add(
                ConsumeRpcs.CHANGE_INVISIBILITY,
                request -> rights(request.getGroup(), request.getTopic()),
                retries::changeInvisibility);
        table.add(
                ConsumeRpcs.DEAD_LETTER,
                request -> rights(request.getGroup(), request.getTopic()),
                retries::moveToDeadLetters);
        table.add(
                ConsumeRpcs.RENEW,
                request -> rights(request.getGroup(), request.getTopic()),
                renewalCalls::handleRenew);
        table.add(
                ConsumeRpcs.RELEASE,
                request -> rights(request.getGroup(), request.getTopic()),
                renewalCalls::handleRelease);
    }

    private static Requirement rights(Resource group, Resource topic) {
        return Resources.consume(group.getName(), topic.getName());
    }

    /** Renews the leases that are due, and resumes deferred watches. Timer thread only. */
    public void sweep() {
        leases.sweep();
        leaderLeases.sweep();
        watches.sweep();
    }

    /** Answers the session's pending receives, and stops renewing its leases. */
    public void closed(GrpcSession session) {
        pending.end(session);
        leases.closed(session);
    }

    /** Answers all pending receives, because the node stops. */
    public void drain() {
        pending.stop();
    }
}
