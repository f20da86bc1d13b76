package io.triadmq.broker.remoting.topic;

import io.triadmq.broker.cluster.messaging.nameserver.TopicConfigs;
import io.triadmq.broker.remoting.base.Responses;
import io.triadmq.broker.remoting.base.SettingWarnings;
import io.triadmq.broker.service.catalog.topic.TopicUpdater;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.HeaderFields;
import io.triadmq.protocol.command.TriadCode.TopicField;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;
import java.util.List;

/** UPDATE_AND_CREATE_TOPIC: creates or changes one topic. */
final class PutTopicHandler implements RequestHandler {
    private final TopicUpdater topics;

    PutTopicHandler(TopicUpdater topics) {
        this.topics = topics;
    }

    @Override
    public void handle(Connection connection, Command request, Responder responder) {
        HeaderFields fields = request.fields();
        TopicConfig config = TopicConfigs.requested(fields);
        String groups = fields.get(TopicField.AWAITED_BY);
        List<String> awaitedBy = groups == null ? List.of() : List.of(groups.split(";"));
        topics.put(config, awaitedBy, outcome -> responder.respond(Responses.of(request, outcome)));

        SettingWarnings.TOPICS.log(config.toJson());
    }
}
