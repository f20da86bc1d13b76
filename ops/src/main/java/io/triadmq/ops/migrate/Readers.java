package io.triadmq.ops.migrate;

import io.triadmq.protocol.body.ClientConnection;
import io.triadmq.protocol.body.ConsumeStats;
import io.triadmq.protocol.body.ConsumeType;
import io.triadmq.protocol.body.ConsumerConnection;
import io.triadmq.protocol.body.ConsumerRunningInfo;
import io.triadmq.protocol.body.GroupList;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.body.MessageQueue;
import io.triadmq.protocol.body.TopicStatsTable.TopicOffset;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.json.JsonMappers;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import tools.jackson.databind.JsonNode;

/** Finds the consumer groups of a topic on one side of a migration, and how far they have read. Not thread-safe. */
final class Readers {
    private final Brokers brokers;
    private final ClusterCalls calls;

    Readers(Brokers brokers) {
        this.brokers = brokers;
        this.calls = brokers.calls();
    }

    List<Reader> of(String topic) {
        Set<String> holders = brokers.topic(topic).keySet();
        Set<String> names = new TreeSet<>();
        for (String holder : holders) {
            Command answer = calls.call(
                    holder,
                    Command.request(RequestCode.QUERY_TOPIC_CONSUME_BY_WHO).with("topic", topic),
                    "the consumer groups of " + topic);
            names.addAll(calls.decode(answer, GroupList.class).groupList());
        }
        names.removeIf(SystemNames::isSystemGroup);
        List<Reader> readers = new ArrayList<>();
        for (String name : names) {
            SortedMap<String, String> members = new TreeMap<>();
            boolean broadcast = false;
            for (String holder : holders) {
                ConsumerConnection connected = connections(holder, name).orElse(null);
                // A pull consumer that chooses its queues itself subscribes to nothing.
                if (connected != null
                        && (connected.subscriptionTable().containsKey(topic)
                                || connected.consumeType() == ConsumeType.CONSUME_ACTIVELY)) {
                    connected.connectionSet().forEach(member -> members.putIfAbsent(member.clientId(), holder));
                    broadcast |= connected.messageModel() == MessageModel.BROADCASTING;
                }
            }
            readers.add(new Reader(name, members, broadcast));
        }
        return readers;
    }

    private Optional<ConsumerConnection> connections(String holder, String group) {
        Command answer = calls.ask(
                holder,
                Command.request(RequestCode.GET_CONSUMER_CONNECTION_LIST).with("consumerGroup", group));
        return answer.code() == ResponseCode.CONSUMER_NOT_ONLINE
                ? Optional.empty()
                : Optional.of(calls.decode(calls.require(answer, "the members of " + group), ConsumerConnection.class));
    }

    /** The ids of a consumer group's members that send heartbeats to a broker group. */
    Set<String> connectedTo(String holder, String group) {
        return connections(holder, group).stream()
                .flatMap(connected -> connected.connectionSet().stream())
                .map(ClientConnection::clientId)
                .collect(Collectors.toSet());
    }

    /** A member's running info; empty if the member does not answer. */
    Optional<ConsumerRunningInfo> report(Reader reader, String member) {
        Command answer = calls.ask(
                reader.members().getOrDefault(member, ""),
                Command.request(RequestCode.GET_CONSUMER_RUNNING_INFO)
                        .with("consumerGroup", reader.group())
                        .with("clientId", member)
                        .with("jstackEnable", "false"));
        return answer.code() == ResponseCode.SUCCESS && answer.body() != null
                ? Optional.of(calls.decode(answer, ConsumerRunningInfo.class))
                : Optional.empty();
    }

    /** The messages that the consumer group has not finished. For a broadcasting group, those of its slowest member. */
    long unread(String topic, Reader reader) {
        if (reader.broadcast()) {
            return reader.members().keySet().stream()
                    .mapToLong(member -> unreadBy(topic, report(reader, member)))
                    .max()
                    .orElse(0);
        }
        long unread = 0;
        for (String holder : brokers.topic(topic).keySet()) {
            Map<Integer, TopicOffset> ranges = brokers.ranges(holder, topic);
            Command answer = calls.call(
                    holder,
                    Command.request(RequestCode.GET_CONSUME_STATS)
                            .with("consumerGroup", reader.group())
                            .with("topic", topic),
                    "the progress of " + reader.group());
            for (var queue :
                    calls.decode(answer, ConsumeStats.class).offsetTable().entrySet()) {
                TopicOffset range = ranges.get(queue.getKey().queueId());
                long next = Math.max(queue.getValue().consumerOffset(), range == null ? 0 : range.minOffset());
                unread += Math.min(
                        queue.getValue().backlog(), Math.max(0, queue.getValue().brokerOffset() - next));
            }
        }
        return unread;
    }

    /** A queue that the member does not report counts as unread. */
    private long unreadBy(String topic, Optional<ConsumerRunningInfo> report) {
        Map<MessageQueue, Object> queues =
                report.map(ConsumerRunningInfo::mqTable).orElse(Map.of());
        long unread = 0;
        for (String holder : brokers.topic(topic).keySet()) {
            for (var range : brokers.ranges(holder, topic).entrySet()) {
                JsonNode queue = JsonMappers.tree(queues.get(new MessageQueue(topic, holder, range.getKey())));
                long next = Math.max(
                        queue.path("commitOffset").asLong(0), range.getValue().minOffset());
                unread += Math.max(0, range.getValue().maxOffset() - next);
            }
        }
        return unread;
    }

    /**
     * Saves the end of each queue as the offset of those consumer groups that have none there. Call it before the queues get
     * writes. A consumer that starts from the last offset would otherwise skip the messages that arrive before it does.
     */
    void saveStartOffsets(Map<String, List<Reader>> readersByTopic) {
        for (String holder : brokers.names()) {
            List<Start> starts = new ArrayList<>();
            readersByTopic.forEach((topic, readers) -> {
                if (brokers.topic(topic).containsKey(holder)) {
                    brokers.ranges(holder, topic)
                            .forEach((queue, range) -> readers.stream()
                                    .filter(reader -> !reader.broadcast())
                                    .forEach(reader ->
                                            starts.add(new Start(reader.group(), topic, queue, range.maxOffset()))));
                }
            });
            // Small parts keep the time between a lookup and its save short.
            starts.stream()
                    .gather(Gatherers.windowFixed(ClusterCalls.MAX_IN_FLIGHT))
                    .forEach(part -> saveAbsent(holder, part));
        }
    }

    private record Start(String group, String topic, int queue, long offset) {}

    private void saveAbsent(String holder, List<Start> starts) {
        Iterator<Command> saved = calls.askAll(
                        holder,
                        starts.stream()
                                .map(start -> offsetQuery(start.group, start.topic, start.queue))
                                .toList())
                .iterator();
        List<Start> absent = new ArrayList<>();
        for (Start start : starts) {
            if (offsetIn(saved.next(), start.group, start.topic).isEmpty()) {
                absent.add(start);
            }
        }
        List<Command> saves = absent.stream()
                .map(start -> offsetRequest(RequestCode.UPDATE_CONSUMER_OFFSET, start.group, start.topic, start.queue)
                        .with("commitOffset", start.offset))
                .toList();
        Iterator<Command> answers = calls.askAll(holder, saves).iterator();
        for (Start start : absent) {
            calls.require(
                    answers.next(), "the start offset of " + start.group + " in " + start.topic + " in " + holder);
        }
    }

    Optional<Long> savedOffset(String holder, String group, String topic, int queue) {
        return offsetIn(calls.ask(holder, offsetQuery(group, topic, queue)), group, topic);
    }

    private static Command offsetQuery(String group, String topic, int queue) {
        return offsetRequest(RequestCode.QUERY_CONSUMER_OFFSET, group, topic, queue)
                .with("setZeroIfNotFound", "false");
    }

    private Optional<Long> offsetIn(Command answer, String group, String topic) {
        return answer.code() == ResponseCode.QUERY_NOT_FOUND
                ? Optional.empty()
                : Optional.of(calls.require(answer, "the offset of " + group + " in " + topic)
                        .fields()
                        .requiredLong("offset"));
    }

    private static Command offsetRequest(int code, String group, String topic, int queue) {
        return Command.request(code)
                .with("consumerGroup", group)
                .with("topic", topic)
                .with("queueId", queue);
    }
}
