package io.triadmq.broker.grpc.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.protocol.attribute.TopicAttributes;
import io.triadmq.protocol.body.BrokerData;
import io.triadmq.protocol.body.QueueData;
import io.triadmq.protocol.body.TopicRouteData;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** How {@link FifoQueues} and {@link GroupChooser} follow broker groups that come and go. */
final class SendTargetTest {
    private static final TopicSettings TOPIC =
            new TopicSettings(1, "T", 2, 2, 6, 0, false, Map.of(TopicAttributes.UNIQUE_KEY_WINDOW.name(), "1m"));
    private static final Set<String> A = Set.of("a");
    private static final Set<String> BOTH = Set.of("a", "b");

    /** The targets of message group "g" with and without the queues of broker group b. */
    private static final SendTarget IN_B = new SendTarget("b", 1);

    private static final SendTarget IN_A = new SendTarget("a", 1);

    private long nanos;
    private final FifoQueues fifo = new FifoQueues("a", () -> nanos);
    private final GroupChooser chooser = new GroupChooser("a", () -> nanos);

    private static TopicRouteData route(String... groups) {
        return new TopicRouteData(
                Stream.of(groups)
                        .map(group -> new BrokerData("c", group, Map.of(0L, "host:1")))
                        .toList(),
                Stream.of(groups).map(group -> new QueueData(group, 2, 2, 6, 0)).toList());
    }

    private SendTarget target(TopicRouteData route, Set<String> registered) {
        return fifo.choose("T", TOPIC, route, registered, "g");
    }

    private void pass(long seconds) {
        nanos += TimeUnit.SECONDS.toNanos(seconds);
    }

    @Test
    void brokerGroupThatIsDown_isKeptForTenMinutes() {
        target(route("a", "b"), BOTH);
        pass(600);
        assertEquals(IN_B, target(route("a"), A));
        pass(1);
        assertEquals(IN_A, target(route("a"), A));
    }

    @Test
    void registeredBrokerGroup_losesItsMessageGroupsOnlyWhenTheRoutesHaveSettled() {
        target(route("a", "b"), BOTH);
        assertEquals(IN_B, target(route("a"), BOTH));
        assertEquals(IN_B, target(route("a"), A));
        pass(60);
        assertEquals(IN_B, target(route("a"), BOTH));
        pass(4);
        assertEquals(IN_A, target(route("a"), BOTH));
    }

    private List<String> groupsOfIds(TopicRouteData route) {
        return IntStream.range(0, 300)
                .mapToObj(i -> chooser.choose("T", TOPIC, route, "id-" + i, () -> false))
                .toList();
    }

    @Test
    void deduplicatedIds_moveOnlyFromTheBrokerGroupThatLeft() {
        List<String> before = groupsOfIds(route("a", "b", "c"));
        List<String> after = groupsOfIds(route("c", "a"));

        assertEquals(Set.of("a", "b", "c"), Set.copyOf(before));
        for (int i = 0; i < before.size(); i++) {
            assertTrue(before.get(i).equals("b") || before.get(i).equals(after.get(i)));
        }
    }

    @Test
    void deduplicatedIds_waitForAnElectionButNotForALostMajority() {
        TopicRouteData led = route("a", "b");
        TopicRouteData leaderless = new TopicRouteData(
                List.of(led.brokerDatas().get(0), new BrokerData("c", "b", Map.of(1L, "host:2"))), led.queueDatas());
        List<String> usual = groupsOfIds(led);

        assertEquals(usual, groupsOfIds(leaderless));
        pass(11);
        assertEquals(A, Set.copyOf(groupsOfIds(leaderless)));
        assertEquals(usual, groupsOfIds(led));
    }
}
