package io.triadmq.broker.remoting.topic;

import static io.triadmq.broker.cluster.messaging.forward.RetrySafety.IDEMPOTENT;
import static io.triadmq.broker.cluster.messaging.forward.RetrySafety.UNSAFE_WHEN_LATE;
import static io.triadmq.broker.remoting.base.Placement.LEADER;
import static io.triadmq.broker.remoting.base.Placement.LEADER_QUERY_POOL;
import static io.triadmq.broker.remoting.base.RequestType.change;
import static io.triadmq.broker.remoting.base.RequestType.read;
import static io.triadmq.broker.remoting.base.RequestType.traffic;
import static io.triadmq.broker.service.access.Need.Action.CREATE;
import static io.triadmq.broker.service.access.Need.Action.DELETE;
import static io.triadmq.broker.service.access.Need.Action.GET;
import static io.triadmq.broker.service.access.Need.Action.LIST;
import static io.triadmq.broker.service.access.Need.Action.PUB;

import io.triadmq.broker.cluster.messaging.nameserver.TopicConfigList;
import io.triadmq.broker.remoting.access.Rights;
import io.triadmq.broker.remoting.base.Audits;
import io.triadmq.broker.remoting.base.RequestType;
import io.triadmq.broker.service.access.Requirement;
import io.triadmq.broker.service.access.Resources;
import io.triadmq.broker.service.catalog.topic.RequestModes;
import io.triadmq.broker.service.catalog.topic.TopicCreation;
import io.triadmq.broker.service.catalog.topic.TopicService;
import io.triadmq.broker.service.catalog.topic.TopicUpdater;
import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.service.messaging.stats.NamedTraffic;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.state.Settings;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.TriadCode;
import java.util.List;

/** The requests that make, change, describe and delete topics. */
public final class TopicHandlers {
    public static final List<RequestType<TopicHandlers>> TYPES = List.of(
            change(Audits.topic("topic.put"), RequestCode.UPDATE_AND_CREATE_TOPIC)
                    .requires(Rights.topic("topic", CREATE))
                    .retry(UNSAFE_WHEN_LATE)
                    .runs(LEADER)
                    .handledBy(it -> new PutTopicHandler(it.updater)),
            change(Audits.PUT_TOPICS, RequestCode.UPDATE_AND_CREATE_TOPIC_LIST)
                    .requires(Rights.ofBody(TopicConfigList.class, TopicHandlers::createRights)
                            .orClusterUpdate())
                    .retry(UNSAFE_WHEN_LATE)
                    .runs(LEADER)
                    .handledBy(it -> new PutTopicListHandler(it.updater)),
            traffic(TriadCode.MAKE_TOPIC)
                    .requires(Rights.topic("topic", PUB))
                    .retry(IDEMPOTENT)
                    .runs(LEADER)
                    .handledBy(it -> new MakeTopicHandler(it.creation)),
            change(Audits.topic("topic.delete"), RequestCode.DELETE_TOPIC_IN_BROKER)
                    .requires(Rights.topic("topic", DELETE))
                    .retry(UNSAFE_WHEN_LATE)
                    .runs(LEADER)
                    .handledBy(it -> new DeleteTopicHandler(it.topics)),
            read(RequestCode.GET_TOPIC_CONFIG)
                    .requires(Rights.topic("topic", GET))
                    .retry(IDEMPOTENT)
                    .runs(LEADER)
                    .handledBy(it -> new GetTopicHandler(it.topicTable)),
            read(RequestCode.GET_ALL_TOPIC_CONFIG)
                    .requires(Rights.cluster(GET)
                            .or(Rights.allTopics(GET))
                            .or(Rights.allTopics(LIST))
                            .orPart())
                    .retry(IDEMPOTENT)
                    .runs(LEADER)
                    .listedBy(it -> new TopicTableHandler(it.topicTable)),
            read(RequestCode.GET_TOPIC_STATS_INFO)
                    .requires(Rights.topic("topic", GET))
                    .retry(IDEMPOTENT)
                    .runs(LEADER_QUERY_POOL)
                    .handledBy(it -> new TopicStatsHandler(it.topicTable, it.index, it.traffic, it.brokerName)),
            read(RequestCode.QUERY_TOPIC_CONSUME_BY_WHO)
                    .requires(Rights.topic("topic", GET))
                    .retry(IDEMPOTENT)
                    .runs(LEADER)
                    .handledBy(it -> new TopicConsumersHandler(
                            it.topicTable, it.offsets, it.directory, new RequestModes(it.settings))));

    private final TopicService topics;
    private final TopicUpdater updater;
    private final TopicCreation creation;
    private final TopicTable topicTable;
    private final ConsumeQueueIndex index;
    private final ConsumerOffsets offsets;
    private final Settings settings;
    private final GroupDirectory directory;
    private final NamedTraffic traffic;
    private final String brokerName;

    public TopicHandlers(
            TopicService topics,
            TopicUpdater updater,
            TopicCreation creation,
            TopicTable topicTable,
            ConsumeQueueIndex index,
            ConsumerOffsets offsets,
            Settings settings,
            GroupDirectory directory,
            NamedTraffic traffic,
            String brokerName) {
        this.topics = topics;
        this.updater = updater;
        this.creation = creation;
        this.topicTable = topicTable;
        this.index = index;
        this.offsets = offsets;
        this.settings = settings;
        this.directory = directory;
        this.traffic = traffic;
        this.brokerName = brokerName;
    }

    private static Requirement createRights(TopicConfigList list) {
        return Rights.each(list.topicConfigList(), config -> Resources.topic(config.topicName(), CREATE));
    }
}
