package io.triadmq.client.produce.internal.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class AdaptiveTimeoutTest {
    private final AdaptiveTimeout adaptiveTimeout = new AdaptiveTimeout(1_000);

    @Test
    void windowThatTimesOut_doublesItOnce() {
        for (int request = 0; request < 5; request++) {
            adaptiveTimeout.ended(1_000, 1_000, false);
        }
        assertEquals(2_000, adaptiveTimeout.millis());
        adaptiveTimeout.ended(2_000, 2_001, false);
        assertEquals(4_000, adaptiveTimeout.millis());
        for (int i = 0; i < 10; i++) {
            adaptiveTimeout.ended(adaptiveTimeout.millis(), adaptiveTimeout.millis(), false);
        }
        assertEquals(16_000, adaptiveTimeout.millis());
    }

    @Test
    void lostConnection_isNoReasonToWaitLonger() {
        adaptiveTimeout.ended(1_000, 3, false);
        assertEquals(1_000, adaptiveTimeout.millis());
    }

    @Test
    void followsSlowAnswers_andShrinksWhenTheyAreFast() {
        adaptiveTimeout.ended(1_000, 900, true);
        assertEquals(1_800, adaptiveTimeout.millis());
        adaptiveTimeout.ended(1_800, 5, true);
        assertTrue(adaptiveTimeout.millis() < 1_800);
        for (int i = 0; i < 100; i++) {
            adaptiveTimeout.ended(adaptiveTimeout.millis(), 5, true);
        }
        assertEquals(1_000, adaptiveTimeout.millis());
    }

    @Test
    void nextLeader_startsAnew() {
        adaptiveTimeout.ended(1_000, 1_000, false);
        adaptiveTimeout.forget();
        assertEquals(1_000, adaptiveTimeout.millis());
    }

    @Test
    void firstRequestToASlowLeader_getsTwiceItsLatency_andLeavesTimeForARetry() {
        assertEquals(4_000, adaptiveTimeout.millisFor(100, 2_000, 30_000));
        assertEquals(2_000, adaptiveTimeout.millisFor(100, 2_000, 3_000));
    }

    @Test
    void largeRequest_getsTimeForASlowLink_andLeavesTimeForARetry() {
        assertEquals(1_000, adaptiveTimeout.millisFor(128_000, 0, 30_000));
        assertEquals(8_000, adaptiveTimeout.millisFor(4_000_000, 0, 30_000));
        assertEquals(3_000, adaptiveTimeout.millisFor(4_000_000, 0, 4_000));
        assertEquals(1_000, adaptiveTimeout.millisFor(4_000_000, 0, 10));
    }
}
