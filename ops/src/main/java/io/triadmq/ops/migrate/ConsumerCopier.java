package io.triadmq.ops.migrate;

import io.triadmq.protocol.attribute.GroupAttributes;
import io.triadmq.protocol.body.Body;
import io.triadmq.protocol.body.RequestModeRequest;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.message.SystemTopic;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/**
 * Copies a topic's consumer groups to the target cluster of a migration, with their retry topics, start offsets and POP
 * modes.
 */
final class ConsumerCopier {
    /** The answer to GET_ALL_MESSAGE_REQUEST_MODE: by topic and consumer group. */
    record RequestModes(JsonNode messageRequestModeMap) implements Body {}

    private final Brokers from;
    private final Brokers to;

    ConsumerCopier(Brokers from, Brokers to) {
        this.from = from;
        this.to = to;
    }

    /** Creates the consumer groups and their retry topics, and saves their start offsets. Call it before the topics open. */
    void prepare(Map<String, List<Reader>> readersByTopic) {
        Map<String, SubscriptionGroupConfig> known = from.consumerGroups();
        readersByTopic.forEach((topic, readers) -> create(topic, readers, known));
        new Readers(to).saveStartOffsets(readersByTopic);
    }

    private void create(String topic, List<Reader> readers, Map<String, SubscriptionGroupConfig> known) {
        for (Reader reader : readers) {
            SubscriptionGroupConfig config =
                    known.getOrDefault(reader.group(), SubscriptionGroupConfig.defaults(reader.group()));
            // A rollback copies to RocketMQ, which does not know the attribute.
            Map<String, String> attributes = new TreeMap<>(config.attributes());
            attributes.remove(GroupAttributes.TEAM.name());
            to.addConsumerGroups(List.of(config.withAttributes(attributes)));
            if (!reader.broadcast() && config.retryQueueNums() > 0) {
                String retry = SystemTopic.retryTopic(reader.group());
                openRetryTopic(retry, config.retryQueueNums(), to.topic(topic).keySet());
            }
        }
    }

    /**
     * Creates the retry topic early, because a consumer discovers it only at a route refresh. Reopens it if {@code
     * finish} has made it read-only.
     */
    private void openRetryTopic(String retry, int queues, Set<String> holders) {
        int open = Brokers.READ | Brokers.WRITE;
        Map<String, TopicConfig> present = to.topic(retry);
        for (String group : holders) {
            TopicConfig now = present.get(group);
            if (now == null) {
                to.put(
                        group,
                        new TopicConfig(retry, queues, queues, open, TopicConfig.SINGLE_TAG, 0, false, Map.of()),
                        Map.of());
            } else if (now.perm() == Brokers.READ) {
                to.setPermission(group, now, open);
            }
        }
    }

    /** Copies from RocketMQ 5 which consumer groups read these topics with POP. */
    void copyRequestModes(Collection<String> topics) {
        for (String old : from.names()) {
            if (from.setting(old, "defaultMessageRequestMode").isEmpty()) {
                continue; // RocketMQ 4, which may leave the request unanswered
            }
            Command answer = from.calls().ask(old, Command.request(RequestCode.GET_ALL_MESSAGE_REQUEST_MODE));
            JsonNode modes = from.calls()
                    .decode(from.calls().require(answer, "the consume modes in " + old), RequestModes.class)
                    .messageRequestModeMap();
            for (String topic : modes == null ? List.<String>of() : topics) {
                modes.path(topic).forEach(mode -> setMode(topic, mode));
            }
        }
    }

    private void setMode(String topic, JsonNode mode) {
        String consumerGroup = mode.path("consumerGroup").asString("");
        RequestModeRequest body = new RequestModeRequest(
                consumerGroup,
                topic,
                mode.path("mode").asString(""),
                mode.path("popShareQueueNum").asInt(0));
        Command request = Command.request(RequestCode.SET_MESSAGE_REQUEST_MODE).withBody(body.toJson());
        if (to.consumerGroups().containsKey(consumerGroup)) {
            to.names().forEach(group -> to.calls().change(group, request, "the consume mode of " + consumerGroup));
        }
    }
}
