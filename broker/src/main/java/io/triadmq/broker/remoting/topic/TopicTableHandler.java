package io.triadmq.broker.remoting.topic;

import io.triadmq.broker.cluster.messaging.nameserver.TopicConfigs;
import io.triadmq.broker.remoting.base.ListHandler;
import io.triadmq.broker.service.access.Resources;
import io.triadmq.broker.service.messaging.explain.Viewer;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.body.DataVersion;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.body.TopicConfigTable;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.transport.Responder;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** GET_ALL_TOPIC_CONFIG: all topics, or one page of them for clients that ask with {@code topicSeq}. */
final class TopicTableHandler implements ListHandler {
    private final TopicTable topics;

    TopicTableHandler(TopicTable topics) {
        this.topics = topics;
    }

    @Override
    public void list(Command request, Viewer viewer, Responder responder) {
        DataVersion version = new DataVersion(0, 0, topics.version());
        List<TopicSettings> all = topics.all().stream()
                .filter(topic -> viewer.meets(Resources.knowTopic(topic.name())))
                .sorted(Comparator.comparing(TopicSettings::name))
                .toList();
        int from = Math.min(all.size(), Math.max(0, request.fields().intOr("topicSeq", 0)));
        int page = Math.max(1, request.fields().intOr("maxTopicNum", Integer.MAX_VALUE));
        Map<String, TopicConfig> table = new LinkedHashMap<>();
        all.subList(from, (int) Math.min(all.size(), (long) from + page))
                .forEach(topic -> table.put(topic.name(), TopicConfigs.of(topic)));
        responder.respond(Command.response(request, ResponseCode.SUCCESS)
                .with("totalTopicNum", viewer.seesAll() ? Integer.toString(all.size()) : null)
                .withBody(new TopicConfigTable(table, version).toJson()));
    }
}
