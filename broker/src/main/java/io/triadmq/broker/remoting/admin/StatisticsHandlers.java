package io.triadmq.broker.remoting.admin;

import static io.triadmq.broker.cluster.messaging.forward.RetrySafety.IDEMPOTENT;
import static io.triadmq.broker.remoting.base.Placement.EVENT_LOOP;
import static io.triadmq.broker.remoting.base.Placement.LEADER;
import static io.triadmq.broker.remoting.base.Placement.LEADER_QUERY_POOL;
import static io.triadmq.broker.remoting.base.RequestType.read;
import static io.triadmq.broker.service.access.Need.Action.GET;
import static io.triadmq.broker.service.access.Need.Action.LIST;

import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.remoting.access.Rights;
import io.triadmq.broker.remoting.base.RequestType;
import io.triadmq.broker.service.access.Resources;
import io.triadmq.broker.service.messaging.explain.Viewer;
import io.triadmq.broker.service.messaging.offset.GroupProgress;
import io.triadmq.broker.service.messaging.stats.NamedTraffic;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.internal.ConsumerLags;
import io.triadmq.protocol.transport.Responder;
import java.util.List;
import java.util.function.LongSupplier;

/** The requests of tools for lag, traffic and system topics. */
public final class StatisticsHandlers {
    public static final List<RequestType<StatisticsHandlers>> TYPES = List.of(
            read(RequestCode.GET_CONSUME_STATS)
                    .requires(Rights.groupAndTopic("consumerGroup", GET))
                    .retry(IDEMPOTENT)
                    .runs(LEADER_QUERY_POOL)
                    .handledBy(it -> new ConsumeStatsHandler(it.progress, it.traffic, it.groupMillis)),
            read(RequestCode.GET_BROKER_CONSUME_STATS)
                    .requires(Rights.cluster(GET).orClusterUpdate())
                    .retry(IDEMPOTENT)
                    .runs(LEADER_QUERY_POOL)
                    .handledBy(it -> new BrokerConsumeStatsHandler(it.progress, it.address)),
            read(TriadCode.GET_CONSUMER_LAGS)
                    .requires(Rights.cluster(GET).orClusterUpdate().orPart())
                    .retry(IDEMPOTENT)
                    .runs(LEADER_QUERY_POOL)
                    .listedBy(it -> it::reportLags),
            read(RequestCode.QUERY_CONSUME_TIME_SPAN)
                    .requires(Rights.groupAndTopic("group", GET).orClusterUpdate())
                    .retry(IDEMPOTENT)
                    .runs(LEADER_QUERY_POOL)
                    .handledBy(it -> new ConsumeTimeSpanHandler(
                            it.topics,
                            it.index,
                            it.offsets,
                            it.config.identity().group(),
                            Environment.current().clock())),
            read(RequestCode.VIEW_BROKER_STATS_DATA)
                    .requires(Rights.cluster(GET).orIfOnlyPermitted(StatsHandler::rightsOnKey))
                    .retry(IDEMPOTENT)
                    .runs(LEADER)
                    .handledBy(it -> new StatsHandler(it.traffic)),
            read(RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_BROKER)
                    .requires(Rights.cluster(GET)
                            .or(Rights.allTopics(GET))
                            .or(Rights.allTopics(LIST))
                            .orClusterUpdate())
                    .retry(IDEMPOTENT)
                    .runs(EVENT_LOOP)
                    .handledBy(it -> new SystemTopicsHandler(it.config, it.address)));

    private final BrokerConfig config;
    private final TopicTable topics;
    private final ConsumeQueueIndex index;
    private final ConsumerOffsets offsets;
    private final GroupProgress progress;
    private final NamedTraffic traffic;
    private final LongSupplier groupMillis;
    private final String address;

    /** @param address this node's address for clients */
    public StatisticsHandlers(
            BrokerConfig config,
            TopicTable topics,
            ConsumeQueueIndex index,
            ConsumerOffsets offsets,
            GroupProgress progress,
            NamedTraffic traffic,
            LongSupplier groupMillis,
            String address) {
        this.config = config;
        this.topics = topics;
        this.index = index;
        this.offsets = offsets;
        this.progress = progress;
        this.traffic = traffic;
        this.groupMillis = groupMillis;
        this.address = address;
    }

    private void reportLags(Command request, Viewer viewer, Responder responder) {
        ConsumerLags lags =
                progress.lagsOf(group -> viewer.meets(Resources.group(group, GET)), groupMillis.getAsLong());
        responder.respond(Command.response(request, ResponseCode.SUCCESS).withBody(lags.toJson()));
    }
}
