package io.triadmq.broker.remoting.group;

import static io.triadmq.broker.cluster.messaging.forward.RetrySafety.IDEMPOTENT;
import static io.triadmq.broker.remoting.base.Placement.EVENT_LOOP;
import static io.triadmq.broker.remoting.base.Placement.LEADER;
import static io.triadmq.broker.remoting.base.RequestType.read;
import static io.triadmq.broker.remoting.base.RequestType.traffic;
import static io.triadmq.broker.service.access.Need.Action.DELETE;
import static io.triadmq.broker.service.access.Need.Action.GET;
import static io.triadmq.broker.service.access.Need.Action.SUB;
import static io.triadmq.broker.service.access.Need.Action.UPDATE;

import io.triadmq.broker.remoting.access.AccessRule;
import io.triadmq.broker.remoting.access.AccessRule.Senders;
import io.triadmq.broker.remoting.access.Rights;
import io.triadmq.broker.remoting.base.ConnectedProducers;
import io.triadmq.broker.remoting.base.Dispatcher;
import io.triadmq.broker.remoting.base.RequestType;
import io.triadmq.broker.service.access.Requirement;
import io.triadmq.broker.service.access.Resources;
import io.triadmq.broker.service.messaging.group.ClientRegistry;
import io.triadmq.broker.service.messaging.group.ClientService;
import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.service.messaging.group.GroupMembership;
import io.triadmq.broker.service.messaging.group.MemberTimeouts;
import io.triadmq.broker.service.messaging.pull.PullSelections;
import io.triadmq.broker.service.messaging.zone.ReportedReads;
import io.triadmq.broker.service.upkeep.migration.MemberArrival;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.body.ConsumerData;
import io.triadmq.protocol.body.HeartbeatData;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.TriadCode;
import java.util.ArrayList;
import java.util.List;

/**
 * The requests about the members of consumer groups and producer groups.
 *
 * <p>{@code orSurvivor} lets a node answer from its own state while its broker group has no majority.
 */
public final class GroupHandlers {
    public static final List<RequestType<GroupHandlers>> TYPES = List.of(
            traffic(RequestCode.HEART_BEAT)
                    .requires(Rights.ofBody(HeartbeatData.class, GroupHandlers::heartbeatRights))
                    .retry(IDEMPOTENT)
                    .runs(EVENT_LOOP)
                    .handledBy(it -> new HeartbeatHandler(it.service, it.timeouts)),
            traffic(RequestCode.UNREGISTER_CLIENT)
                    .requires(Rights.groupIfNamed("consumerGroup", SUB))
                    .retry(IDEMPOTENT)
                    .runs(EVENT_LOOP)
                    .handledBy(it -> new UnregisterHandler(it.service)),
            // It only checks the syntax of a filter.
            read(RequestCode.CHECK_CLIENT_CONFIG)
                    .requires(Rights.NONE)
                    .retry(IDEMPOTENT)
                    .runs(EVENT_LOOP)
                    .handledBy(it -> new CheckClientHandler(it.selections)),
            read(RequestCode.GET_CONSUMER_LIST_BY_GROUP)
                    .requires(Rights.group("consumerGroup", SUB).or(Rights.group("consumerGroup", GET)))
                    .retry(IDEMPOTENT)
                    .runs(LEADER)
                    .handledBy(
                            (it, next) -> it.on.orSurvivor(it.consumerList::handleOnSurvivor, next),
                            it -> it.consumerList),
            traffic(TriadCode.MEMBERSHIP_REPORT)
                    .requires(AccessRule.of(Senders.NODES, Rights.cluster(UPDATE)))
                    .retry(IDEMPOTENT)
                    .runs(EVENT_LOOP)
                    .handledBy(it -> new MembershipReportHandler(it.leadership, it.membership)),
            traffic(TriadCode.ZONE_REPORT)
                    .requires(AccessRule.of(Senders.NODES, Rights.cluster(UPDATE)))
                    .retry(IDEMPOTENT)
                    .runs(EVENT_LOOP)
                    .handledBy(it -> new ZoneReportHandler(it.leadership, it.reported)),
            // A tool checks that a consumer group has no members before it deletes it.
            read(RequestCode.GET_CONSUMER_CONNECTION_LIST)
                    .requires(Rights.group("consumerGroup", GET).or(Rights.group("consumerGroup", DELETE)))
                    .retry(IDEMPOTENT)
                    .runs(LEADER)
                    .handledBy(it -> new ConsumerConnectionsHandler(it.directory)),
            read(RequestCode.GET_PRODUCER_CONNECTION_LIST)
                    .requires(Rights.cluster(GET).orClusterUpdate())
                    .retry(IDEMPOTENT)
                    .runs(LEADER)
                    .handledBy(it -> new ProducerConnectionsHandler(new ConnectedProducers(it.clients, it.membership))),
            read(RequestCode.QUERY_TOPICS_BY_CONSUMER)
                    .requires(Rights.groupAndTopic("group", GET).orClusterUpdate())
                    .retry(IDEMPOTENT)
                    .runs(LEADER)
                    .handledBy(it -> new GroupTopicsHandler(it.topics, it.offsets, it.directory)));

    private final TopicTable topics;
    private final ConsumerOffsets offsets;
    private final Leadership leadership;
    private final ClientRegistry clients;
    private final GroupMembership membership;
    private final GroupDirectory directory;
    private final PullSelections selections;
    private final ClientService service;
    private final MemberTimeouts timeouts;
    private final ConsumerListHandler consumerList;
    private final ReportedReads reported;
    private final Dispatcher on;

    public GroupHandlers(
            TopicTable topics,
            ConsumerOffsets offsets,
            Leadership leadership,
            ClientRegistry clients,
            GroupMembership membership,
            GroupDirectory directory,
            PullSelections selections,
            ClientService service,
            MemberTimeouts timeouts,
            MemberArrival arrival,
            ReportedReads reported,
            Dispatcher on) {
        this.reported = reported;
        this.on = on;
        this.consumerList = new ConsumerListHandler(leadership, membership, arrival);
        this.topics = topics;
        this.offsets = offsets;
        this.leadership = leadership;
        this.clients = clients;
        this.membership = membership;
        this.directory = directory;
        this.selections = selections;
        this.service = service;
        this.timeouts = timeouts;
    }

    private static Requirement heartbeatRights(HeartbeatData heartbeat) {
        List<Requirement> needs = new ArrayList<>();
        for (ConsumerData consumer : heartbeat.consumerDataSet()) {
            needs.add(Resources.group(consumer.groupName(), SUB));
            consumer.subscriptionDataSet().forEach(wanted -> needs.add(Resources.topic(wanted.topic(), SUB)));
        }
        return Requirement.all(needs);
    }
}
