package io.triadmq.broker.remoting.topic;

import static io.triadmq.broker.cluster.messaging.forward.RetrySafety.IDEMPOTENT;
import static io.triadmq.broker.cluster.messaging.forward.RetrySafety.UNSAFE_WHEN_LATE;
import static io.triadmq.broker.remoting.base.Placement.LEADER;
import static io.triadmq.broker.remoting.base.Placement.LEADER_LINEARIZABLE;
import static io.triadmq.broker.remoting.base.RequestType.change;
import static io.triadmq.broker.remoting.base.RequestType.read;

import io.triadmq.broker.remoting.access.AccessRule;
import io.triadmq.broker.remoting.access.Rights;
import io.triadmq.broker.remoting.base.Audits;
import io.triadmq.broker.remoting.base.RequestType;
import io.triadmq.broker.remoting.base.Responses;
import io.triadmq.broker.service.access.Need.Action;
import io.triadmq.broker.service.access.Requirement;
import io.triadmq.broker.service.access.Resources;
import io.triadmq.broker.service.catalog.trash.TrashService;
import io.triadmq.broker.service.messaging.explain.Viewer;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.protocol.catalog.TrashParts;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.Responder;
import java.util.List;

/**
 * Handles the requests that list and purge the trash, where deleted topics and consumer groups stay for an undelete.
 * {@code OwnerRouter} normally intercepts an undelete, and forwards it to the broker group that owns the cluster's
 * metadata (the catalog). The handler here only refuses it while there is no such owner.
 */
public final class TrashHandlers {
    public static final List<RequestType<TrashHandlers>> TYPES = List.of(
            read(ClusterCode.LIST_TRASH)
                    .requires(AccessRule.users(TrashHandlers::listRights).orPart(TrashHandlers::namedRights))
                    .retry(IDEMPOTENT)
                    .runs(LEADER_LINEARIZABLE)
                    .listedBy(it -> it::list),
            change(
                            Audits.trash("trash.undelete")
                                    .when(request -> !request.fields().booleanOr("dryRun", false)),
                            ClusterCode.UNDELETE)
                    .requires(TrashHandlers::undeleteRights)
                    .retry(UNSAFE_WHEN_LATE)
                    .runs(LEADER)
                    .handledBy(it -> (connection, request, responder) -> responder.respond(Responses.refusal(
                            request, Cause.NOT_READY, "an undelete needs a catalog with an owner; see triad status"))),
            change(Audits.trash("trash.purge"), ClusterCode.PURGE_TRASH)
                    .requires(on("name", Action.DELETE))
                    .retry(IDEMPOTENT)
                    .runs(LEADER)
                    .handledBy(it -> it::purge));

    private final TrashService trash;

    public TrashHandlers(TrashService trash) {
        this.trash = trash;
    }

    private static String kindOf(Command request) {
        return TrashParts.GROUP.equals(request.fields().get("kind")) ? TrashParts.GROUP : TrashParts.TOPIC;
    }

    private static Rights on(String field, Action action) {
        return (request, cluster) -> (kindOf(request).equals(TrashParts.GROUP)
                        ? Rights.group(field, action)
                        : Rights.topic(field, action))
                .of(request, cluster);
    }

    private static Requirement listRights(Command request, String cluster) {
        Rights all = Rights.cluster(Action.GET);
        return (request.fields().get("name") == null
                        ? all
                        : on("name", Action.DELETE).or(all))
                .of(request, cluster);
    }

    private static Requirement namedRights(Command request, String cluster) {
        return (request.fields().get("name") == null ? Rights.NONE : on("name", Action.DELETE)).of(request, cluster);
    }

    /** A user sees what it could have deleted. */
    private static TrashParts permitted(TrashParts all, Viewer viewer) {
        return new TrashParts(
                all.parts().stream()
                        .filter(part -> viewer.meets(
                                part.kind().equals(TrashParts.GROUP)
                                        ? Resources.group(part.name(), Action.DELETE)
                                        : Resources.topic(part.name(), Action.DELETE)))
                        .toList(),
                List.of());
    }

    /**
     * An undelete under a new name also needs Sub on the old name. Otherwise a user could read a forbidden topic by
     * restoring it under a permitted name. That holds for the dead letters of a consumer group too, which move with it, and which a
     * rule for their topic can deny.
     */
    private static Requirement undeleteRights(Command request, String cluster) {
        Requirement restore =
                on("name", Action.DELETE).and(on("as", Action.CREATE)).of(request, cluster);
        String name = request.fields().required("name");
        if (name.equals(request.fields().required("as"))) {
            return restore;
        }
        Requirement rename = restore.and(on("name", Action.SUB).of(request, cluster));
        return kindOf(request).equals(TrashParts.GROUP)
                ? rename.and(Resources.topic(SystemTopic.deadLetterTopic(name), Action.SUB))
                : rename;
    }

    private static TrashService.Target targetOf(Command request) {
        return new TrashService.Target(
                kindOf(request),
                request.fields().required("name"),
                request.fields().requiredLong("id"));
    }

    private void list(Command request, Viewer viewer, Responder responder) {
        TrashParts parts = trash.list(
                kindOf(request), request.fields().get("name"), request.fields().get("as"));
        TrashParts shown = viewer.seesAll() ? parts : permitted(parts, viewer);
        responder.respond(Command.response(request, ResponseCode.SUCCESS).withBody(shown.toJson()));
    }

    private void purge(Connection connection, Command request, Responder responder) {
        trash.purge(targetOf(request), outcome -> responder.respond(Responses.of(request, outcome)));
    }
}
