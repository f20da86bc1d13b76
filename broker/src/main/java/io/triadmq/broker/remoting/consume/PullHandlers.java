package io.triadmq.broker.remoting.consume;

import static io.triadmq.broker.cluster.messaging.forward.RetrySafety.IDEMPOTENT;
import static io.triadmq.broker.remoting.base.Placement.EVENT_LOOP;
import static io.triadmq.broker.remoting.base.RequestType.query;
import static io.triadmq.broker.service.access.Need.Action.GET;

import io.triadmq.broker.remoting.access.Rights;
import io.triadmq.broker.remoting.base.Dispatcher;
import io.triadmq.broker.remoting.base.RequestType;
import io.triadmq.broker.service.access.Requirement;
import io.triadmq.broker.service.messaging.group.ClientRegistry;
import io.triadmq.broker.service.messaging.pull.PullService;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.protocol.transport.RequestHandler;
import java.util.List;

/** The pull requests. Every node serves them. */
public final class PullHandlers {
    public static final List<RequestType<PullHandlers>> TYPES = List.of(
            query(RequestCode.PULL_MESSAGE)
                    .requires(PullHandlers::pullRights)
                    .retry(IDEMPOTENT)
                    .runs(EVENT_LOOP)
                    .handledBy(it -> it.pull),
            query(RequestCode.LITE_PULL_MESSAGE)
                    .requires(Rights.CONSUME)
                    .retry(IDEMPOTENT)
                    .runs(EVENT_LOOP)
                    .handledBy(it -> it.pull));

    private final RequestHandler pull;

    public PullHandlers(
            PullService pulls, ClientRegistry clients, ExpiryReports expiries, Dispatcher on, String nodeId) {
        this.pull = expiries.countedBefore(new ReadRestriction(
                pulls::readRestriction,
                new SubscribedPull(clients, new SubscriptionQueries(), new PullHandler(pulls, clients, on, nodeId))));
    }

    /** The CLI and the console browse a queue by pulling it. Get shows the same messages by position, so it is enough. */
    private static Requirement pullRights(Command request, String cluster) {
        boolean browses = request.fields().required("consumerGroup").equals(SystemTopic.ADMIN_GROUP)
                && (request.fields().intOr("sysFlag", 0) & PullHandler.FLAG_COMMIT_OFFSET) == 0;
        return (browses ? Rights.topic("topic", GET).or(Rights.CONSUME) : Rights.CONSUME).of(request, cluster);
    }
}
