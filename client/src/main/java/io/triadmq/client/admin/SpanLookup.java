package io.triadmq.client.admin;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.RequestFailedException;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.BrokerData;
import io.triadmq.protocol.body.TopicRouteData;
import io.triadmq.protocol.body.TopicStatsTable;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Finds the queue offsets that belong to store times, for {@link Messages}. Thread-safe; blocks. */
final class SpanLookup {
    private final AdminCalls calls;

    SpanLookup(AdminCalls calls) {
        this.calls = calls;
    }

    List<QueueSpan> ofTopic(String topic, long fromMillis, long untilMillis) {
        TopicRouteData route = new TopicSettings(calls)
                .route(topic)
                .orElseThrow(() -> new RequestFailedException(
                        ResponseCode.TOPIC_NOT_EXIST, new ClusterCatalog(calls).whyNoRoute(topic)));
        return route.brokerDatas().stream()
                .map(BrokerData::brokerName)
                .sorted()
                .flatMap(group -> ofGroup(topic, group, fromMillis, untilMillis, /* allowStale= */ false).stream())
                .toList();
    }

    List<QueueSpan> ofGroup(String topic, String brokerName, long fromMillis, long untilMillis, boolean allowStale) {
        Command answer = calls.ask(
                brokerName,
                () -> Command.request(TriadCode.GET_QUEUE_SPANS)
                        .with("topic", topic)
                        .with("fromMillis", fromMillis)
                        .with("untilMillis", untilMillis)
                        .with("allowStale", Boolean.toString(allowStale)));
        // RocketMQ does not know the code. With access control, it refuses an unknown code for lack of rights.
        if (answer.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED || answer.code() == ResponseCode.NO_PERMISSION) {
            return ofReadQueues(topic, brokerName, fromMillis, untilMillis);
        }
        AdminCalls.require(answer, "offsets of " + topic + " in group " + brokerName);
        int readQueues = answer.fields().requiredInt("readQueues");
        boolean stale = answer.fields().booleanOr("stale", false);
        List<QueueSpan> spans = new ArrayList<>();
        BodyCodec.decode(answer.body(), TopicStatsTable.class)
                .offsetTable()
                .forEach((queue, offsets) -> spans.add(new QueueSpan(
                        new MessageQueue(topic, brokerName, queue.queueId()),
                        offsets.minOffset(),
                        offsets.maxOffset(),
                        queue.queueId() < readQueues,
                        stale)));
        spans.sort(Comparator.comparing(QueueSpan::queue));
        return spans;
    }

    private List<QueueSpan> ofReadQueues(String topic, String brokerName, long fromMillis, long untilMillis) {
        return calls.requireRoute(topic).readQueues().stream()
                .filter(queue -> queue.brokerName().equals(brokerName))
                .map(queue -> new QueueSpan(
                        queue,
                        firstOffsetAt(queue, fromMillis),
                        untilMillis == Long.MAX_VALUE
                                ? offset(queue, RequestCode.GET_MAX_OFFSET, 0)
                                : firstOffsetAt(queue, untilMillis),
                        /* consumable= */ true,
                        /* stale= */ false))
                .toList();
    }

    long firstOffsetAt(MessageQueue queue, long millis) {
        return offset(queue, RequestCode.SEARCH_OFFSET_BY_TIMESTAMP, millis);
    }

    private long offset(MessageQueue queue, int code, long millis) {
        return calls.call(
                        queue.brokerName(),
                        () -> Command.request(code)
                                .with("topic", queue.topic())
                                .with("queueId", queue.queueId())
                                .with("timestamp", millis),
                        "offsets of " + queue.describe())
                .fields()
                .requiredLong("offset");
    }
}
