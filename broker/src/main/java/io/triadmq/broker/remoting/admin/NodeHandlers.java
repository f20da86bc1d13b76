package io.triadmq.broker.remoting.admin;

import static io.triadmq.broker.cluster.messaging.forward.RetrySafety.IDEMPOTENT;
import static io.triadmq.broker.remoting.base.Placement.EVENT_LOOP;
import static io.triadmq.broker.remoting.base.Placement.LEADER;
import static io.triadmq.broker.remoting.base.Placement.QUERY_POOL;
import static io.triadmq.broker.remoting.base.RequestType.change;
import static io.triadmq.broker.remoting.base.RequestType.read;
import static io.triadmq.broker.service.access.Need.Action.GET;
import static io.triadmq.broker.service.access.Need.Action.UPDATE;

import io.triadmq.broker.remoting.access.AccessRule;
import io.triadmq.broker.remoting.access.AccessRule.Senders;
import io.triadmq.broker.remoting.access.Rights;
import io.triadmq.broker.remoting.base.Audits;
import io.triadmq.broker.remoting.base.ListHandler;
import io.triadmq.broker.remoting.base.RequestType;
import io.triadmq.broker.remoting.base.Responses;
import io.triadmq.broker.service.upkeep.time.ClockService;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;
import java.util.List;

/** The requests about the receiving node: its status, figures, settings and disk. */
public final class NodeHandlers {
    public static final List<RequestType<NodeHandlers>> TYPES = List.of(
            // Needs no login: tools look for the leader before the broker group has any user.
            read(TriadCode.NODE_STATUS)
                    .requires(AccessRule.of(Senders.ANYBODY, Rights.NONE))
                    .retry(IDEMPOTENT)
                    .runs(EVENT_LOOP)
                    .handledBy(it -> it.status),
            read(RequestCode.GET_BROKER_RUNTIME_INFO)
                    .requires(Rights.cluster(GET).orPart())
                    .retry(IDEMPOTENT)
                    .runs(QUERY_POOL)
                    .listedBy(it -> it.runtimeInfo),
            read(RequestCode.GET_BROKER_CONFIG)
                    .requires(Rights.cluster(GET).orClusterUpdate())
                    .retry(IDEMPOTENT)
                    .runs(QUERY_POOL)
                    .handledBy(it -> it.config),
            change(Audits.CONFIGURE, RequestCode.UPDATE_BROKER_CONFIG)
                    .requires(Rights.cluster(UPDATE))
                    .retry(IDEMPOTENT)
                    .runs(QUERY_POOL)
                    .handledBy(it -> it.config),
            change(
                            Audits.ofBrokerGroup("log.clean"),
                            RequestCode.DELETE_EXPIRED_COMMITLOG,
                            RequestCode.CLEAN_EXPIRED_CONSUMEQUEUE,
                            RequestCode.CLEAN_UNUSED_TOPIC)
                    .requires(Rights.cluster(UPDATE))
                    .retry(IDEMPOTENT)
                    .runs(EVENT_LOOP)
                    .handledBy(it -> new CleanHandler(it.deleteExpired)),
            change(Audits.ofBrokerGroup("clock.confirm"), TriadCode.CONFIRM_CLOCK)
                    .requires(Rights.cluster(UPDATE))
                    .retry(IDEMPOTENT)
                    .runs(LEADER)
                    .handledBy(it -> it::confirmClock));

    private final RequestHandler status;
    private final ListHandler runtimeInfo;
    private final RequestHandler config;
    private final Runnable deleteExpired;
    private final ClockService clocks;

    /** @param deleteExpired starts to delete expired data, whatever the hour */
    public NodeHandlers(
            RequestHandler status,
            ListHandler runtimeInfo,
            RequestHandler config,
            Runnable deleteExpired,
            ClockService clocks) {
        this.clocks = clocks;
        this.status = status;
        this.runtimeInfo = runtimeInfo;
        this.config = config;
        this.deleteExpired = deleteExpired;
    }

    private void confirmClock(Connection connection, Command request, Responder responder) {
        clocks.confirm(
                request.fields().requiredLong("now"),
                request.fields().booleanOr("force", false),
                outcome -> responder.respond(Responses.of(
                        request,
                        outcome,
                        node -> Command.response(request, ResponseCode.SUCCESS).with("node", node))));
    }
}
