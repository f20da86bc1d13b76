package io.triadmq.broker.service.messaging.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.store.model.RetryCount;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class GroupWatchTest {
    private static final int LEASED = 5;

    /** A gRPC consumer does not tell whether its threads work, and its topics share them. */
    @ParameterizedTest
    @CsvSource({"1, false", "0, true"})
    void leasedMessages_standStill_onlyIfNoTopicGetsAnAcknowledgement(int ordersPerMinute, boolean standsStill) {
        GroupWatch watch = new GroupWatch(reading(0), _ -> Flow.NONE);
        MemberPoll nobodyAsked = new MemberPoll(null, "billing");

        for (int minute = 1; minute <= 10; minute++) {
            watch.look(Duration.ofMinutes(1), reading(minute * ordersPerMinute), nobodyAsked);
        }

        assertEquals(
                standsStill,
                StateRule.standsStill(
                        watch.observation().topics().get("Refunds").standstill()));
    }

    private static Reading reading(int finishedOrders) {
        return new Reading(Map.of("Orders", topic(finishedOrders), "Refunds", topic(0)), RetryCount.NONE, 0, 0);
    }

    private static Reading.Topic topic(int finished) {
        return new Reading.Topic(
                LEASED,
                60_000,
                new Flow(LEASED + finished, 0, 0, 0, 0, finished),
                new Unfinished(0, LEASED, 0, 0, /* popped= */ true));
    }
}
