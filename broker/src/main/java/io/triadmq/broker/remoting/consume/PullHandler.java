package io.triadmq.broker.remoting.consume;

import io.triadmq.broker.remoting.base.Dispatcher;
import io.triadmq.broker.remoting.base.Placement;
import io.triadmq.broker.remoting.base.RemotingSession;
import io.triadmq.broker.remoting.base.RequestUser;
import io.triadmq.broker.service.messaging.consume.PullRequest;
import io.triadmq.broker.service.messaging.group.ClientRegistry;
import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.messaging.pull.PullService;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.protocol.body.SubscriptionData;
import io.triadmq.protocol.command.BadRequestException;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.HeaderFields;
import io.triadmq.protocol.command.Language;
import io.triadmq.protocol.command.LongPolls;
import io.triadmq.protocol.command.PullField;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.TriadCode.OffsetField;
import io.triadmq.protocol.command.TriadCode.SendField;
import io.triadmq.protocol.internal.LaneNames;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** PULL_MESSAGE and LITE_PULL_MESSAGE, on every node. Forwards a pull to the leader when this node cannot serve it. */
final class PullHandler implements RequestHandler {
    /** Bit of {@code sysFlag}: the pull also saves the consumer offset. */
    static final int FLAG_COMMIT_OFFSET = 1;

    /** Bit of {@code sysFlag}: the pull carries its filter expression. */
    static final int FLAG_SUBSCRIPTION = 4;

    /** Bit of {@code sysFlag}: from a lite pull consumer. Clients before 5.0 have no request code for that. */
    private static final int FLAG_LITE_PULL = 16;

    /** A forwarded long poll must end before the relay times out. */
    static final long RELAYED_WAIT_MILLIS = 3_000;

    private final PullService pulls;
    private final ClientRegistry clients;
    private final RequestHandler onLeader;
    private final String nodeId;

    PullHandler(PullService pulls, ClientRegistry clients, Dispatcher on, String nodeId) {
        this.nodeId = nodeId;
        this.pulls = pulls;
        this.clients = clients;
        this.onLeader = on.place(Placement.LEADER, this);
    }

    @Override
    public void handle(Connection connection, Command request, Responder responder) {
        HeldTime held = HeldTime.start();
        PullRequest pull = decode(request);
        String replica = request.fields().get(PullField.REPLICA);
        if (replica != null && !replica.equals(nodeId)) {
            throw new BadRequestException("the pull is for node " + replica + ", but this is node " + nodeId);
        }
        if (replica == null && pulls.needsLeader(pull.topic(), request.fields().get(OffsetField.QUEUE_EPOCH))) {
            onLeader.handle(connection, forLeader(connection, request, pull), responder);
            return;
        }
        String epoch = pull.follows() != PullRequest.UNTRACKED ? pulls.epochOf(pull.topic()) : null;
        pulls.pull(new RemotingSession(connection), pull, outcome -> {
            if (replica != null) {
                responder.respond(PullResponses.of(request, outcome).with(PullField.REPLICA, nodeId));
            } else if (outcome instanceof Outcome.NotLeader) {
                onLeader.handle(connection, forLeader(connection, request, pull), responder);
            } else {
                responder.respond(held.addTo(PullResponses.of(request, outcome))
                        .with(OffsetField.QUEUE_EPOCH, outcome instanceof Outcome.Done ? epoch : null)
                        .with(LaneNames.IN_USE_FIELD, pulls.areLanesInUse() ? "true" : null));
            }
        });
    }

    private static PullRequest decode(Command request) {
        HeaderFields fields = request.fields();
        int sysFlag = fields.requiredInt("sysFlag");
        long offset = fields.requiredLong("queueOffset");
        int maxMessages = fields.requiredInt("maxMsgNums");
        String subscription =
                (sysFlag & FLAG_SUBSCRIPTION) == 0 ? null : Objects.requireNonNullElse(fields.get("subscription"), "");
        String type = fields.get("expressionType");
        long subVersion = fields.longOr("subVersion", 0);
        long lastReset = fields.longOr(OffsetField.LAST_RESET, -1);
        // Tell a consumer group's member from a tool. RocketMQ's push consumers send no expression, because they have
        // registered it. TriadMQ's consumers name the last offset reset that they have seen.
        boolean fromMember = subscription == null
                || lastReset >= 0
                || request.code() == RequestCode.LITE_PULL_MESSAGE
                || (sysFlag & FLAG_LITE_PULL) != 0;
        boolean forwarded = fields.get(SendField.FORWARDED_FOR) != null;
        return new PullRequest(
                fields.required("consumerGroup"),
                fields.required("topic"),
                fields.requiredInt("queueId"),
                offset,
                maxMessages,
                fields.intOr("maxMsgBytes", 0),
                (sysFlag & FLAG_COMMIT_OFFSET) == 0 ? -1 : fields.longOr("commitOffset", -1),
                (sysFlag & LongPolls.PULL_FLAG_SUSPEND) == 0
                        ? 0
                        : Math.max(0, fields.longOr("suspendTimeoutMillis", 0)),
                subscription,
                type == null || type.isEmpty() ? SubscriptionData.TAG : type,
                subVersion,
                lastReset,
                fields.longOr(OffsetField.FOLLOWS, PullRequest.UNTRACKED),
                clientKind(request.language(), subVersion > 0 && type != null),
                fromMember,
                forwarded,
                fields.get(PullField.REPLICA) != null,
                fields.get(OffsetField.SAVED_BY),
                zoneOf(fields),
                RequestUser.of(fields, forwarded));
    }

    private static @Nullable String zoneOf(HeaderFields fields) {
        String zone = fields.get(PullField.ZONE);
        return zone == null || zone.isBlank() ? null : zone.strip();
    }

    /** Other clients also claim to be Java, but omit the subscription's version or the expression's type. */
    private static PullRequest.ClientKind clientKind(Language language, boolean completeHeader) {
        if (language == Language.GO) {
            return PullRequest.ClientKind.GO;
        }
        return language == Language.JAVA && completeHeader
                ? PullRequest.ClientKind.COMPARES_TAGS
                : PullRequest.ClientKind.OTHER;
    }

    /**
     * Adds what the leader cannot learn from the follower's connection: the consumer's subscription, and its client id. The leader
     * needs the id to save the offset, because another member may hold the queue's lock.
     */
    private Command forLeader(Connection connection, Command request, PullRequest pull) {
        ConsumerMember member = clients.memberOn(new RemotingSession(connection), pull.group());
        long wait = Math.min(request.fields().longOr("suspendTimeoutMillis", 0), RELAYED_WAIT_MILLIS);
        Command forwarded = request.copy()
                .with("suspendTimeoutMillis", wait)
                .with(OffsetField.SAVED_BY, member == null ? null : member.clientId());
        SubscriptionData registered =
                member == null ? null : member.subscriptions().get(pull.topic());
        return pull.subscription() == null && registered != null && registered.subVersion() >= pull.subVersion()
                ? SubscribedPull.with(forwarded, registered)
                : forwarded;
    }
}
