package io.triadmq.client.route;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.protocol.command.RequestCode;
import org.junit.jupiter.api.Test;

final class RecentResponsesTest {
    private static final int SEND = RequestCode.SEND_MESSAGE_V2;

    private final RecentResponses responses = new RecentResponses();

    @Test
    void leaderThatServesOtherSends_isOnlySlow() {
        responses.succeeded("n0", SEND, 0, 1_400);
        assertTrue(responses.servesOthers("n0", SEND, 100, 1_600));
        assertEquals(1_400, responses.latency("n0", SEND, 1_600));
        assertFalse(responses.servesOthers("n1", SEND, 100, 1_600));
    }

    @Test
    void leaderThatFrozeAfterItsLastResponse_failsAtTheFirstTimeout() {
        responses.succeeded("n0", SEND, 0, 10);
        assertFalse(responses.servesOthers("n0", SEND, 5, 205));
        assertFalse(responses.servesOthers("n0", SEND, 5, 1_505));
        assertEquals(0, responses.latency("n0", SEND, 1_505));
    }

    @Test
    void leaderThatServesOnlyPulls_failsForSends() {
        responses.succeeded("n0", RequestCode.PULL_MESSAGE, 0, 1_400);
        assertFalse(responses.servesOthers("n0", SEND, 100, 1_600));
    }
}
