package io.triadmq.client.admin;

import io.triadmq.client.RequestFailedException;
import io.triadmq.client.route.OrderConf;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.body.TopicConfigTable;
import io.triadmq.protocol.body.TopicRouteData;
import io.triadmq.protocol.catalog.FieldChange;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.env.Environment;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Reads and deletes topics at the broker groups, and reads their routes at the NameServers. Thread-safe; blocks. */
final class TopicSettings {
    /** Brokers register a change at once; the timeout allows for slow machines. */
    private static final Duration ROUTE_TIMEOUT = Duration.ofSeconds(10);

    private static final long PAUSE_MILLIS = 50;

    private final AdminCalls calls;

    TopicSettings(AdminCalls calls) {
        this.calls = calls;
    }

    Optional<TopicConfig> get(String topic, String brokerName) {
        Command answer = calls.ask(
                brokerName, () -> Command.request(RequestCode.GET_TOPIC_CONFIG).with("topic", topic));
        return answer.code() == ResponseCode.TOPIC_NOT_EXIST
                ? Optional.empty()
                : Optional.of(BodyCodec.decode(
                        AdminCalls.require(answer, topic + " in group " + brokerName)
                                .body(),
                        TopicConfig.class));
    }

    SortedMap<String, TopicConfig> all(String brokerName) {
        Command answer = calls.ask(brokerName, () -> calls.listing(RequestCode.GET_ALL_TOPIC_CONFIG));
        if (calls.needsSingleReads(answer)) {
            return eachPermitted(brokerName);
        }
        AdminCalls.require(answer, "the topics in group " + brokerName);
        return new TreeMap<>(
                BodyCodec.decode(answer.body(), TopicConfigTable.class).topicConfigTable());
    }

    /** The catalog shows a topic's settings to a user with Sub or Pub too. It has no retry and dead-letter topics. */
    private SortedMap<String, TopicConfig> eachPermitted(String brokerName) {
        SortedMap<String, TopicConfig> topics = new TreeMap<>();
        for (String topic : new Users(calls).permittedTopics()) {
            new ClusterCatalog(calls)
                    .placementAt(brokerName, topic)
                    .map(placement -> placement.get(brokerName))
                    .or(() -> CatalogCalls.ifPermitted(() -> get(topic, brokerName)))
                    .ifPresent(settings -> topics.put(topic, settings));
        }
        return topics;
    }

    /** @param ids the topic must have one of these; empty for any */
    void delete(String topic, Set<String> ids) {
        calls.catalog()
                .change(
                        ClusterCode.DELETE_CLUSTER_TOPIC,
                        RequestCode.DELETE_TOPIC_IN_BROKER,
                        request -> request.with("topic", topic)
                                .with(FieldChange.TOPIC_IDS, ids.isEmpty() ? null : String.join(",", ids)),
                        "deleting topic " + topic);
        calls.runtime().routes().forget(topic);
    }

    /**
     * Returns the topic's fixed queue list (RocketMQ's orderTopicConf) from the first NameServer that has one. A
     * NameServer of an older release forgets it at a restart.
     */
    OrderConf orderEntry(String topic) {
        return routes(topic).stream()
                .map(route -> OrderConf.parse(route.orderTopicConf()))
                .filter(entry -> !entry.equals(OrderConf.NONE))
                .findFirst()
                .orElse(OrderConf.NONE);
    }

    /** Gives the NameServers time to show a changed entry. The change holds whether they do or not. */
    void awaitOrderEntry(String topic, Predicate<OrderConf> isCurrent) {
        long deadline = Environment.current().nanoTime() + calls.timeout().toNanos();
        while (Environment.current().nanoTime() - deadline < 0
                && !routes(topic).stream()
                        .map(route -> OrderConf.parse(route.orderTopicConf()))
                        .allMatch(isCurrent)) {
            pause(topic);
        }
    }

    Optional<TopicRouteData> route(String topic) {
        return read(topic, calls.nameServerAnswer(() -> routeRequest(topic), "the route of " + topic));
    }

    private static Command routeRequest(String topic) {
        return Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC)
                .with("topic", topic)
                .with("acceptStandardJsonOnly", "true");
    }

    private static Optional<TopicRouteData> read(String topic, Command answer) {
        return answer.code() == ResponseCode.TOPIC_NOT_EXIST
                ? Optional.empty()
                : Optional.of(BodyCodec.decode(
                        AdminCalls.require(answer, "the route of " + topic).body(), TopicRouteData.class));
    }

    /** Waits until every reachable NameServer's route has the topic's queues in this broker group. */
    void awaitRoute(String topic, String brokerName) {
        TopicConfig there = get(topic, brokerName)
                .orElseThrow(() -> new RequestFailedException(
                        ResponseCode.TOPIC_NOT_EXIST, "there is no topic " + topic + " in group " + brokerName));
        long deadline = Environment.current().nanoTime() + ROUTE_TIMEOUT.toNanos();
        while (true) {
            List<String> behind = calls.runtime().nameServers().addresses().stream()
                    .filter(nameServer -> !isRouted(nameServer, there, brokerName))
                    .toList();
            if (behind.isEmpty()) {
                return;
            }
            if (Environment.current().nanoTime() - deadline >= 0) {
                throw new RequestFailedException(
                        RequestFailedException.NO_ANSWER,
                        topic + " is changed, but NameServer " + String.join(", ", behind)
                                + " does not show its queues in " + brokerName
                                + ", so that NameServer's clients miss them; check the namesrvAddr of "
                                + brokerName + ", and see triad status");
            }
            pause(topic);
        }
    }

    private static void pause(String topic) {
        try {
            Environment.current().sleep(PAUSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RequestFailedException("interrupted while waiting for the route of " + topic, e);
        }
    }

    /** Returns the topic's route at each NameServer that answers. */
    List<TopicRouteData> routes(String topic) {
        return calls.runtime().nameServers().addresses().stream()
                .flatMap(nameServer -> routeAt(nameServer, topic).stream())
                .toList();
    }

    private Optional<TopicRouteData> routeAt(String nameServer, String topic) {
        try {
            return read(topic, calls.nodeAnswer(nameServer, routeRequest(topic), "the route of " + topic));
        } catch (RequestFailedException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private boolean isRouted(String nameServer, TopicConfig there, String brokerName) {
        String topic = there.topicName();
        Command answer;
        try {
            answer = calls.nodeAnswer(nameServer, routeRequest(topic), "the route of " + topic);
        } catch (RequestFailedException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw e;
            }
            return true; // an unreachable NameServer serves no stale route
        }
        if (answer.code() == ResponseCode.SYSTEM_ERROR) {
            return false; // the NameServer has just started
        }
        return read(topic, answer).stream()
                .flatMap(route -> route.queueDatas().stream())
                .anyMatch(queues -> queues.brokerName().equals(brokerName)
                        && queues.readQueueNums() == there.readQueueNums()
                        && queues.writeQueueNums() == there.writeQueueNums());
    }
}
