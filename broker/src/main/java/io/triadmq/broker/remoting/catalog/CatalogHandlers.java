package io.triadmq.broker.remoting.catalog;

import static io.triadmq.broker.cluster.messaging.forward.RetrySafety.IDEMPOTENT;
import static io.triadmq.broker.cluster.messaging.forward.RetrySafety.UNSAFE_WHEN_LATE;
import static io.triadmq.broker.remoting.base.Placement.EVENT_LOOP;
import static io.triadmq.broker.remoting.base.Placement.LEADER;
import static io.triadmq.broker.remoting.base.Placement.LEADER_QUERY_POOL;
import static io.triadmq.broker.remoting.base.Placement.QUERY_POOL;
import static io.triadmq.broker.remoting.base.RequestType.change;
import static io.triadmq.broker.remoting.base.RequestType.read;
import static io.triadmq.broker.remoting.base.RequestType.traffic;
import static io.triadmq.broker.service.access.Need.Action.CREATE;
import static io.triadmq.broker.service.access.Need.Action.DELETE;
import static io.triadmq.broker.service.access.Need.Action.GET;
import static io.triadmq.broker.service.access.Need.Action.LIST;
import static io.triadmq.broker.service.access.Need.Action.PUB;
import static io.triadmq.broker.service.access.Need.Action.UPDATE;

import io.triadmq.broker.cluster.catalog.CatchUpGate;
import io.triadmq.broker.cluster.catalog.ClusterJoiner;
import io.triadmq.broker.cluster.catalog.Importer;
import io.triadmq.broker.cluster.catalog.OwnerClient;
import io.triadmq.broker.cluster.catalog.PeerLink;
import io.triadmq.broker.cluster.messaging.nameserver.TopicConfigs;
import io.triadmq.broker.remoting.access.AccessRule;
import io.triadmq.broker.remoting.access.Rights;
import io.triadmq.broker.remoting.base.Audits;
import io.triadmq.broker.remoting.base.RequestType;
import io.triadmq.broker.remoting.base.Responses;
import io.triadmq.broker.service.access.Requirement;
import io.triadmq.broker.service.access.Resources;
import io.triadmq.broker.service.catalog.copy.CatalogFailure;
import io.triadmq.broker.service.catalog.copy.MembershipState;
import io.triadmq.broker.service.catalog.copy.Placements;
import io.triadmq.broker.service.messaging.explain.Viewer;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.catalog.Cluster;
import io.triadmq.broker.store.catalog.LocalRecord;
import io.triadmq.broker.store.catalog.Topic;
import io.triadmq.protocol.audit.Audit;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.catalog.CatalogStatus;
import io.triadmq.protocol.catalog.CatalogTopics;
import io.triadmq.protocol.catalog.DroppedTopics;
import io.triadmq.protocol.catalog.FieldChange;
import io.triadmq.protocol.catalog.GroupDeletions;
import io.triadmq.protocol.catalog.TopicUpdates;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.Responder;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Declares and handles the requests about the catalog, the cluster-wide metadata on broker groups, topics, consumer
 * groups and users.
 *
 * <p>One broker group, the "owner", decides all changes, and {@link OwnerRouter} intercepts the requests for them. A
 * change reaches its handler here only if it names a topic that the catalog does not list, or concerns the import of an
 * older release's data.
 */
public final class CatalogHandlers {
    public static final List<RequestType<CatalogHandlers>> TYPES = List.of(
            // The encrypted body proves the sender.

            traffic(ClusterCode.CATALOG_CALL)
                    .requires(AccessRule.of(AccessRule.Senders.ANYBODY, Rights.NONE))
                    .retry(IDEMPOTENT)
                    .runs(QUERY_POOL)
                    .handledBy(it -> it.link::answer),
            change(Audits.topic("topic.put"), ClusterCode.CHANGE_TOPIC)
                    .requires(Rights.topic("topic", CREATE))
                    .retry(UNSAFE_WHEN_LATE)
                    .runs(LEADER)
                    .handledBy(it -> CatalogHandlers::notInCatalog),
            change(Audits.PUT_TOPICS, ClusterCode.CHANGE_TOPICS)
                    .requires(Rights.ofBody(
                            TopicUpdates.class,
                            updates -> Rights.each(updates.topics(), topic -> Resources.topic(topic, CREATE))))
                    .retry(UNSAFE_WHEN_LATE)
                    .runs(LEADER)
                    .handledBy(it -> CatalogHandlers::notInCatalog),
            change(Audits.change("broker.add", Audit.named("BrokerGroup", "brokerName")), ClusterCode.ADD_MEMBER)
                    .requires(AccessRule.of(AccessRule.Senders.SUPER_USERS, Rights.NONE))
                    .retry(UNSAFE_WHEN_LATE)
                    .runs(LEADER)
                    .handledBy(it -> CatalogHandlers::notInCatalog),
            change(Audits.ofBrokerGroup("catalog.own"), ClusterCode.MOVE_OWNER)
                    .requires(Rights.cluster(UPDATE))
                    .retry(UNSAFE_WHEN_LATE)
                    .runs(LEADER)
                    .handledBy(it -> CatalogHandlers::notInCatalog),
            change(Audits.ofBrokerGroup("broker.promote"), ClusterCode.PROMOTE_COPY)
                    .requires(AccessRule.of(AccessRule.Senders.SUPER_USERS, Rights.NONE))
                    .retry(UNSAFE_WHEN_LATE)
                    .runs(LEADER)
                    .handledBy(it -> it::promote),
            traffic(ClusterCode.AWAIT_CATALOG)
                    .requires(AccessRule.of(AccessRule.Senders.NODES, Rights.cluster(UPDATE)))
                    .retry(IDEMPOTENT)
                    .runs(EVENT_LOOP)
                    .handledBy(it -> it::await),
            change(Audits.topic("topic.put"), ClusterCode.PLACE_TOPIC)
                    .requires(Rights.topic("topic", CREATE))
                    .retry(UNSAFE_WHEN_LATE)
                    .runs(LEADER)
                    .handledBy(it -> CatalogHandlers::notPlaceable),
            change(Audits.topic("topic.delete"), ClusterCode.DELETE_CLUSTER_TOPIC)
                    .requires(Rights.topic("topic", DELETE))
                    .retry(UNSAFE_WHEN_LATE)
                    .runs(LEADER)
                    .handledBy(it -> CatalogHandlers::notInCatalog),
            change(Audits.DELETE_GROUP, ClusterCode.DELETE_CLUSTER_GROUP)
                    .requires(Rights.group("groupName", DELETE))
                    .retry(UNSAFE_WHEN_LATE)
                    .runs(LEADER)
                    .handledBy(it -> CatalogHandlers::notInCatalog),
            change(Audits.DELETE_GROUPS, ClusterCode.DELETE_CLUSTER_GROUPS)
                    .requires(Rights.ofBody(
                            GroupDeletions.class,
                            deletions -> Rights.each(
                                    deletions.groupNames(),
                                    group -> Requirement.all(List.of(
                                            Resources.group(group, DELETE),
                                            Resources.topic(SystemTopic.retryTopic(group), DELETE))))))
                    .retry(UNSAFE_WHEN_LATE)
                    .runs(LEADER)
                    .handledBy(it -> CatalogHandlers::notInCatalog),
            change(Audits.DROP_TOPICS, ClusterCode.FORGET_SUBSCRIPTIONS)
                    .requires(Rights.ofBody(
                            DroppedTopics.class,
                            dropped -> Rights.each(
                                    dropped.droppedTopics(), item -> Resources.group(item.group(), DELETE))))
                    .retry(UNSAFE_WHEN_LATE)
                    .runs(LEADER)
                    .handledBy(it -> CatalogHandlers::notInCatalog),
            read(ClusterCode.GET_CATALOG_TOPICS)
                    .requires(AccessRule.users(CatalogHandlers::readRights).orPart(Rights.NONE))
                    .retry(IDEMPOTENT)
                    .runs(LEADER_QUERY_POOL)
                    .listedBy(it -> it::topics),
            read(ClusterCode.CATALOG_STATUS)
                    .requires(Rights.cluster(GET).orClusterUpdate().orPart())
                    .retry(IDEMPOTENT)
                    .runs(LEADER_QUERY_POOL)
                    .listedBy(it -> it::status),
            change(Audits.change("catalog.adopt", Audit.named("Entry", "key")), ClusterCode.ADOPT_CATALOG_ENTRY)
                    .requires(AccessRule.of(AccessRule.Senders.SUPER_USERS, Rights.NONE))
                    .retry(UNSAFE_WHEN_LATE)
                    .runs(LEADER)
                    .handledBy(it -> it::adopt),
            change(
                            Audits.change("broker-group.forget", Audit.named("BrokerGroup", "brokerName")),
                            ClusterCode.FORGET_CATALOG_MEMBER)
                    .requires(Rights.cluster(UPDATE))
                    .retry(IDEMPOTENT)
                    .runs(LEADER)
                    .handledBy(it -> it::forget));

    /**
     * Field of AWAIT_CATALOG: how long the leader may try to reach the owner. Without the field, the leader does not
     * ask the owner.
     */
    public static final String OWNER_MILLIS = "ownerMillis";

    private static final int TOPICS_PER_PAGE = 2_000;

    private final Catalog catalog;
    private final MembershipState membershipState;
    private final Placements placements;
    private final PeerLink link;
    private final OwnerClient owner;
    private final CatchUpGate gate;
    private final ClusterJoiner joiner;
    private final Importer importer;

    public CatalogHandlers(
            Catalog catalog,
            MembershipState membershipState,
            Placements placements,
            PeerLink link,
            OwnerClient owner,
            CatchUpGate gate,
            ClusterJoiner joiner,
            Importer importer) {
        this.joiner = joiner;
        this.catalog = catalog;
        this.membershipState = membershipState;
        this.placements = placements;
        this.link = link;
        this.owner = owner;
        this.gate = gate;
        this.importer = importer;
    }

    private static Requirement readRights(Command request, String cluster) {
        Rights rights = request.fields().get("topic") == null
                ? Rights.cluster(GET).or(Rights.allTopics(GET)).or(Rights.allTopics(LIST))
                : Rights.READ_TOPIC.or(Rights.topic("topic", PUB));
        return rights.of(request, cluster);
    }

    /** A change of a topic needs to know these, if a broker group is down or behind. */
    private static CatalogStatus membersAndOwner(CatalogStatus all) {
        return new CatalogStatus(0, 0, all.members(), List.of(), all.ownership(), all.takingOver());
    }

    private static void notInCatalog(Connection connection, Command request, Responder responder) {
        responder.respond(Command.response(
                request,
                ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                "each broker group has its own system, retry and dead-letter topics; change them there"));
    }

    private static void notPlaceable(Connection connection, Command request, Responder responder) {
        responder.respond(Responses.refusal(
                request,
                Cause.INVALID_REQUEST,
                "each broker group has its own topic " + request.fields().required("topic") + "; change it there"));
    }

    public void await(Connection connection, Command request, Responder responder) {
        long ownerMillis = request.fields().longOr(OWNER_MILLIS, -1);
        var unused = gate.passed()
                .thenCompose(passed -> ownerMillis < 0 || !catalog.hasOwner()
                        ? CompletableFuture.completedFuture("")
                        : owner.reach(ownerMillis))
                .whenComplete((reached, failure) ->
                        responder.respond(Responses.of(request, CatalogFailure.outcomeOf(failure))));
    }

    private void promote(Connection connection, Command request, Responder responder) {
        respond(request, responder, joiner::promote);
    }

    private void adopt(Connection connection, Command request, Responder responder) {
        String key = request.fields().required("key");
        respond(request, responder, () -> {
            if (catalog.hasOwner()) {
                throw RefusedException.invalid("the catalog has an owner, so its copies cannot differ");
            }
            return importer.adopt(key);
        });
    }

    private void forget(Connection connection, Command request, Responder responder) {
        String group = request.fields().required("brokerName");
        respond(request, responder, () -> importer.forget(group));
    }

    private static void respond(Command request, Responder responder, Supplier<CompletableFuture<?>> change) {
        var _ = CompletableFuture.allOf()
                .thenCompose(none -> change.get())
                .whenComplete(
                        (done, failure) -> responder.respond(Responses.of(request, CatalogFailure.outcomeOf(failure))));
    }

    private void status(Command request, Viewer viewer, Responder responder) {
        CatalogStatus status = catalog.hasOwner() ? statusOf(catalog.cluster()) : importer.status();
        CatalogStatus shown = viewer.seesAll() ? status : membersAndOwner(status);
        responder.respond(Command.response(request, ResponseCode.SUCCESS).withBody(shown.toJson()));
    }

    private CatalogStatus statusOf(Cluster cluster) {
        return new CatalogStatus(
                cluster.version().run() ^ cluster.sequence(),
                (int) catalog.startingWith("")
                        .filter(record -> !(record instanceof LocalRecord))
                        .count(),
                List.copyOf(cluster.active()),
                List.of(),
                new CatalogStatus.Ownership(cluster.id(), cluster.owner(), cluster.epoch(), cluster.sequence()),
                cluster.owner().equals(membershipState.group()) && !membershipState.isOwner());
    }

    private void topics(Command request, Viewer viewer, Responder responder) {
        Placements known = placements;
        String only = request.fields().get("topic");
        Stream<String> names = only != null
                ? Stream.of(only)
                : known.topicsAfter(Objects.requireNonNullElse(request.fields().get("after"), ""));
        SortedMap<String, CatalogTopics.Topic> page = new TreeMap<>();
        names.filter(name -> viewer.meets(Resources.knowTopic(name)))
                .takeWhile(name -> page.size() < TOPICS_PER_PAGE)
                .forEachOrdered(name -> {
                    SortedMap<String, TopicConfig> placement = new TreeMap<>();
                    known.placement(name).forEach((group, topic) -> placement.put(group, TopicConfigs.of(topic)));
                    if (!placement.isEmpty()) {
                        page.put(name, new CatalogTopics.Topic(placement, List.copyOf(known.subscribers(name))));
                    }
                });
        Topic single = only == null || !viewer.meets(Resources.knowTopic(only)) ? null : catalog.topic(only);
        responder.respond(Command.response(request, ResponseCode.SUCCESS)
                .with(FieldChange.TOPIC_ID, single == null ? null : Long.toString(single.id()))
                .withBody(new CatalogTopics(page).toJson()));
    }
}
