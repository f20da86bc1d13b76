package io.triadmq.ops.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.protocol.internal.ConsumerState;
import io.triadmq.protocol.internal.ConsumerStates;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ConsumerSurveyTest {
    private static ConsumerStates answer(@Nullable ConsumerState billing, long retries, boolean counting) {
        return new ConsumerStates(
                Map.of("billing", new ConsumerStates.Entry(billing, 1, 1, retries, 0, null, List.of())), counting);
    }

    @Test
    void worstBrokerGroup_givesTheState_andTheRetriesAddUp() {
        ConsumerSurvey survey = new ConsumerSurvey(
                List.of(answer(ConsumerState.FAILING, 10, false), answer(ConsumerState.BEHIND, 2, false)), true);

        assertEquals(List.of("billing"), survey.inState(ConsumerState.FAILING));
        assertEquals(12, survey.entry("billing").waitingRetries());
        assertEquals(ConsumerState.OK, survey.state("idle"));
        assertFalse(survey.hasLowerBounds());
    }

    @Test
    void withoutAnAnswerOfEveryBrokerGroup_noConsumerGroupIsCalledOk() {
        assertNull(new ConsumerSurvey(List.of(), true).state("billing"));
        assertNull(new ConsumerSurvey(List.of(answer(ConsumerState.BEHIND, 0, false)), false).state("billing"));

        ConsumerSurvey partial = new ConsumerSurvey(List.of(answer(ConsumerState.FAILING, 10, false)), false);
        assertNull(partial.state("idle"));
        assertEquals(ConsumerState.FAILING, partial.state("billing"));
        assertTrue(partial.hasLowerBounds());
    }

    @Test
    void newLeader_thatCannotTellYet_hidesOnlyAGoodState() {
        ConsumerStates undecided = answer(null, 10, true);

        assertNull(new ConsumerSurvey(List.of(undecided, answer(ConsumerState.OK, 0, false)), true).state("billing"));
        ConsumerSurvey survey = new ConsumerSurvey(List.of(undecided, answer(ConsumerState.STUCK, 0, false)), true);
        assertEquals(ConsumerState.STUCK, survey.state("billing"));
        assertTrue(survey.hasLowerBounds());
    }
}
