package io.triadmq.broker.grpc.send;

import static org.junit.jupiter.api.Assertions.assertEquals;

import apache.rocketmq.v2.SystemProperties;
import io.triadmq.broker.cluster.messaging.nameserver.UnknownTopicException;
import io.triadmq.broker.grpc.route.Routes;
import io.triadmq.broker.grpc.route.TopicRoutes;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.body.BrokerData;
import io.triadmq.protocol.body.QueueData;
import io.triadmq.protocol.body.TopicRouteData;
import io.triadmq.protocol.message.SystemTopic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A message group keeps its queue while the routes on a node of broker group a are old or missing. */
@SuppressWarnings("NullAway") // A FIFO send needs no call, no session and no addresses.
@Timeout(120)
final class FifoRoutesTest {
    private static final TopicSettings TOPIC = new TopicSettings(1, "T", 2, 2, 6, 0, false, Map.of());
    private static final String ENTRY = "a:1;b:1";

    /** The targets of message group "g" with and without the queues of broker group b, and by {@link #ENTRY}. */
    private static final SendTarget IN_B = new SendTarget("b", 1);

    private static final SendTarget IN_A = new SendTarget("a", 1);
    private static final SendTarget BY_ENTRY = new SendTarget("b", 0);

    /** The NameServers' answers to the cache, and to a question that bypasses it. */
    private final Map<String, TopicRouteData> cached = new HashMap<>();

    private final Map<String, TopicRouteData> current = new HashMap<>();
    private final List<String> loads = new ArrayList<>();
    private final List<String> questions = new ArrayList<>();

    private final SendTargets targets = new SendTargets(
            "a",
            new Routes(
                    "a",
                    new TopicRoutes("a", topic -> answer(cached, loads, topic), () -> true, new OneTopic()),
                    null,
                    null),
            new Catalog(),
            topic -> answer(current, questions, topic),
            null);

    @Test
    void cachedRoutesThatDenyKnownQueues_areCheckedAtTheNameServers() throws InterruptedException {
        cached.put("T", route(null, "a", "b"));
        cached.put(SystemTopic.TEMPLATE, route(null, "a", "b"));
        register("a", "b");
        assertEquals(IN_B, target());

        cached.put("T", route(null, "a"));
        while (questions.isEmpty()) {
            Thread.sleep(50);
            assertEquals(IN_B, target());
        }
        assertEquals(List.of(SystemTopic.TEMPLATE, "T"), questions);
    }

    @Test
    void orderedTopic_keepsItsRouteWhileRestartedNameServersDoNotKnowIt() throws InterruptedException {
        cached.put("T", route(ENTRY, "a", "b"));
        assertEquals(BY_ENTRY, target());

        cached.clear();
        loads.clear();
        while (!loads.contains("T")) {
            Thread.sleep(50);
            assertEquals(BY_ENTRY, target());
        }
        assertEquals(BY_ENTRY, target());
    }

    @Test
    void withoutARoute_theLocalQueuesAreUsed() {
        assertEquals(IN_A, target());
    }

    private SendTarget target() {
        SystemProperties fields =
                SystemProperties.newBuilder().setMessageGroup("g").build();
        return targets.of(null, "T", TOPIC, fields).join();
    }

    private void register(String... groups) {
        current.put(SystemTopic.TEMPLATE, route(null, groups));
        current.put("T", route(null, groups));
    }

    private static CompletableFuture<TopicRouteData> answer(
            Map<String, TopicRouteData> routes, List<String> asked, String topic) {
        asked.add(topic);
        return routes.containsKey(topic)
                ? CompletableFuture.completedFuture(routes.get(topic))
                : CompletableFuture.failedFuture(new UnknownTopicException(topic));
    }

    private static TopicRouteData route(@Nullable String entry, String... groups) {
        return new TopicRouteData(
                Stream.of(groups)
                        .map(group -> new BrokerData("c", group, Map.of(0L, "host:1")))
                        .toList(),
                Stream.of(groups).map(group -> new QueueData(group, 2, 2, 6, 0)).toList(),
                Map.of(),
                entry);
    }

    private static final class OneTopic implements TopicTable {
        @Override
        public @Nullable TopicSettings get(String name) {
            return name.equals(TOPIC.name()) ? TOPIC : null;
        }

        @Override
        public @Nullable TopicSettings get(int id) {
            return id == TOPIC.id() ? TOPIC : null;
        }

        @Override
        public Collection<TopicSettings> all() {
            return List.of(TOPIC);
        }

        @Override
        public @Nullable Set<String> changedAfter(long version) {
            return null;
        }

        @Override
        public long version() {
            return 1;
        }
    }
}
