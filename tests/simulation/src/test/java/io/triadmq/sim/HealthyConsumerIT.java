package io.triadmq.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.sim.HealthyConsumerJudge.AddedTopic;
import io.triadmq.sim.HealthyConsumerJudge.Failure;
import io.triadmq.sim.HealthyConsumerJudge.Pause;
import io.triadmq.sim.TwinTrial.Client;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Takes the steps of the {@link HealthyConsumerJudge}. */
@Tag("release")
final class HealthyConsumerIT {
    private static final long SEED = 5;

    @ParameterizedTest
    @EnumSource
    void topicOfARolledBackCanary_keepsItsMessagesForDays(Client client) {
        assertPasses(
                List.of(1),
                Stream.of(AddedTopic.OLD, AddedTopic.EMPTY, AddedTopic.NO_QUEUE)
                        .map(topic -> HealthyConsumerJudge.topicRollback(client, topic, Pause.DAYS)));
    }

    @ParameterizedTest
    @EnumSource
    void topicOfARolledBackCanary_keepsItsMessagesInEveryBrokerGroup(Client client) {
        assertPasses(
                List.of(1, 1),
                Stream.of(AddedTopic.OLD, AddedTopic.ELSEWHERE)
                        .map(topic -> HealthyConsumerJudge.topicRollback(client, topic, Pause.DAYS)));
    }

    @Test
    void tagOfARolledBackCanary_isReplayed() {
        assertPasses(
                List.of(1), Client.OWN.stream().map(client -> HealthyConsumerJudge.tagRollback(client, Pause.SECONDS)));
    }

    @Test
    void repairedApplication_worksAtFullSpeed() {
        assertPasses(
                List.of(1),
                Stream.of(
                        HealthyConsumerJudge.repair(Client.SHARED, Failure.UP_TO_THE_LAST_ATTEMPT),
                        HealthyConsumerJudge.repair(Client.CONCURRENT, Failure.UP_TO_THE_LAST_ATTEMPT),
                        HealthyConsumerJudge.repair(Client.ORDERLY, Failure.LONG)));
    }

    @Test
    void malformedMessages_doNotStallAHealthyCanary() {
        assertPasses(List.of(1), Client.OWN.stream().map(HealthyConsumerJudge::malformed));
    }

    private static void assertPasses(List<Integer> sizes, Stream<String> steps) {
        List<String> texts = steps.toList();

        Run run = Run.replay(new History(SEED, new History.Setup(sizes, 1, false), texts));

        assertEquals(
                List.of(), run.findings().keySet().stream().map(run::describe).toList());
        assertEquals(texts.size() + 1, run.steps.size(), "every step was possible");
    }
}
