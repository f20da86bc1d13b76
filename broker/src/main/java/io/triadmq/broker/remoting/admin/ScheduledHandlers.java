package io.triadmq.broker.remoting.admin;

import io.triadmq.broker.cluster.messaging.forward.RetrySafety;
import io.triadmq.broker.remoting.access.AccessRule;
import io.triadmq.broker.remoting.access.Rights;
import io.triadmq.broker.remoting.base.Placement;
import io.triadmq.broker.remoting.base.RequestType;
import io.triadmq.broker.service.access.Need;
import io.triadmq.broker.service.access.Requirement;
import io.triadmq.broker.service.messaging.explain.Viewer;
import io.triadmq.broker.service.messaging.timer.TimerListing;
import io.triadmq.protocol.command.BadRequestException;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.internal.timer.TimerCounts;
import io.triadmq.protocol.internal.timer.TimerPage;
import io.triadmq.protocol.internal.timer.TimerPosition;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.Responder;
import java.util.List;

/** Handles the requests with which tools count and list scheduled messages. */
public final class ScheduledHandlers {
    public static final List<RequestType<ScheduledHandlers>> TYPES = List.of(
            RequestType.query(TriadCode.LIST_SCHEDULED_MESSAGES)
                    .requires(Rights.READ_TOPIC)
                    .retry(RetrySafety.IDEMPOTENT)
                    .runs(Placement.LEADER_QUERY_POOL)
                    .handledBy(it -> it::list),
            RequestType.query(TriadCode.COUNT_SCHEDULED_MESSAGES)
                    .requires(AccessRule.users(ScheduledHandlers::countRights).orPart(ScheduledHandlers::namedRights))
                    .retry(RetrySafety.IDEMPOTENT)
                    .runs(Placement.LEADER_QUERY_POOL)
                    .listedBy(it -> it::count));

    private final TimerListing timers;

    public ScheduledHandlers(TimerListing timers) {
        this.timers = timers;
    }

    /** A right to {@code Topic:*} is not enough for all topics, because another rule may deny one of them. */
    private static Requirement countRights(Command request, String cluster) {
        Rights onCluster = Rights.cluster(Need.Action.GET);
        boolean all = TimerCounts.ALL_TOPICS.equals(request.fields().get("topic"));
        return (all ? onCluster : Rights.READ_TOPIC.or(onCluster)).of(request, cluster);
    }

    private static Requirement namedRights(Command request, String cluster) {
        boolean all = TimerCounts.ALL_TOPICS.equals(request.fields().get("topic"));
        return (all ? Rights.NONE : Rights.READ_TOPIC).of(request, cluster);
    }

    private void list(Connection connection, Command request, Responder responder) {
        int max = request.fields().requiredInt("max");
        if (max < 1) {
            throw new BadRequestException("max must be 1 or more, got " + max);
        }
        TimerPage page = timers.list(request.fields().required("topic"), TimerPosition.of(request), max);
        responder.respond(Command.response(request, ResponseCode.SUCCESS).withBody(page.toJson()));
    }

    private void count(Command request, Viewer viewer, Responder responder) {
        TimerCounts counts =
                timers.count(request.fields().required("topic"), TimerPosition.of(request), viewer::mayRead);
        responder.respond(Command.response(request, ResponseCode.SUCCESS).withBody(counts.toJson()));
    }
}
