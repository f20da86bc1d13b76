package io.triadmq.broker.remoting.topic;

import static io.triadmq.broker.cluster.messaging.forward.RetrySafety.IDEMPOTENT;
import static io.triadmq.broker.cluster.messaging.forward.RetrySafety.UNSAFE_WHEN_LATE;
import static io.triadmq.broker.remoting.base.Placement.LEADER_LINEARIZABLE;
import static io.triadmq.broker.remoting.base.RequestType.read;
import static io.triadmq.broker.service.access.Need.Action.CREATE;
import static io.triadmq.broker.service.access.Need.Action.GET;
import static io.triadmq.broker.service.access.Need.Action.UPDATE;

import io.triadmq.broker.remoting.access.Rights;
import io.triadmq.broker.remoting.base.Audits;
import io.triadmq.broker.remoting.base.RequestType;
import io.triadmq.broker.remoting.base.Responses;
import io.triadmq.broker.service.catalog.layout.BarrierReleases;
import io.triadmq.broker.service.catalog.layout.LayoutReports;
import io.triadmq.broker.service.catalog.layout.UncommittedReaders;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.protocol.body.TopicList;
import io.triadmq.protocol.command.BadRequestException;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.Responder;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Handles the requests that show and change a topic's "layout", the queues that its sharding keys are hashed over. To
 * keep each key's order, a change records the queues' end offsets as a "barrier", which a consumer group must reach
 * everywhere before it reads on. An operator can release a consumer group from that wait.
 */
public final class LayoutHandlers {
    public static final List<RequestType<LayoutHandlers>> TYPES = List.of(
            RequestType.change(Audits.CHANGE_LAYOUT, ClusterCode.CHANGE_LAYOUT)
                    .requires(Rights.topic("topic", CREATE).orClusterUpdate())
                    .retry(UNSAFE_WHEN_LATE)
                    .runs(LEADER_LINEARIZABLE)
                    .handledBy(it -> it::change),
            read(ClusterCode.GET_LAYOUT)
                    .requires(Rights.topic("topic", GET).orClusterUpdate())
                    .retry(IDEMPOTENT)
                    .runs(LEADER_LINEARIZABLE)
                    .handledBy(it -> it::status),
            read(ClusterCode.LIST_ORDERED_TOPICS)
                    .requires(Rights.cluster(GET).orClusterUpdate())
                    .retry(IDEMPOTENT)
                    .runs(LEADER_LINEARIZABLE)
                    .handledBy(it -> it::orderedTopics),
            RequestType.change(Audits.RELEASE_BARRIERS, ClusterCode.RELEASE_BARRIERS)
                    .requires(Rights.groupAndTopic("group", UPDATE))
                    .retry(UNSAFE_WHEN_LATE)
                    .runs(LEADER_LINEARIZABLE)
                    .handledBy(it -> it::release));

    private final String ownGroup;

    private final LayoutReports reports;
    private final BarrierReleases releases;
    private final UncommittedReaders uncommitted;

    public LayoutHandlers(
            String ownGroup, LayoutReports reports, BarrierReleases releases, UncommittedReaders uncommitted) {

        this.ownGroup = ownGroup;

        this.reports = reports;
        this.releases = releases;
        this.uncommitted = uncommitted;
    }

    /** {@code OwnerRouter} intercepts the change of any topic that the catalog can list. */
    private void change(Connection connection, Command request, Responder responder) {
        responder.respond(Responses.refusal(
                request,
                Cause.ILLEGAL_OPERATION,
                request.fields().required("topic")
                        + " is a system, retry or dead-letter topic, which has no key order"));
    }

    private void status(Connection connection, Command request, Responder responder) {
        requireOwnGroup(request);
        String topic = request.fields().required("topic");
        Command response = Command.response(request, ResponseCode.SUCCESS)
                .withBody(reports.status(topic).toJson());
        if (request.fields().booleanOr(ClusterCode.LayoutField.UNCOMMITTED_READERS, false)) {
            response.with(ClusterCode.LayoutField.UNCOMMITTED_READERS, String.join(",", uncommitted.of(topic)));
        }
        responder.respond(response);
    }

    private void orderedTopics(Connection connection, Command request, Responder responder) {
        responder.respond(Command.response(request, ResponseCode.SUCCESS)
                .withBody(new TopicList(reports.orderedTopics()).toJson()));
    }

    private void release(Connection connection, Command request, Responder responder) {
        respond(
                request,
                responder,
                releases.force(
                        request.fields().required("topic"), request.fields().required("group")));
    }

    /** A cached address may belong to another broker group by now. */
    private void requireOwnGroup(Command request) {
        String meant = request.fields().get("brokerName");
        if (meant != null && !meant.equals(ownGroup)) {
            throw new BadRequestException("the request is for " + meant + ", but this is " + ownGroup);
        }
    }

    private static void respond(Command request, Responder responder, CompletableFuture<Boolean> work) {
        var unused = work.whenComplete((done, failure) -> {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            Outcome<?> outcome = cause == null
                    ? Outcome.done(true)
                    : cause instanceof RefusedException refusal
                            ? refusal.outcome()
                            : Outcome.refused(Cause.NOT_READY, String.valueOf(cause.getMessage()));
            responder.respond(Responses.of(request, outcome));
        });
    }
}
