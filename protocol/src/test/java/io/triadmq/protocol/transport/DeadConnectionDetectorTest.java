package io.triadmq.protocol.transport;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class DeadConnectionDetectorTest {
    private DeadConnectionDetector deadConnection = new DeadConnectionDetector();

    /** All in milliseconds. */
    private boolean isTooLong(long asked, long lastRead, long now) {
        return deadConnection.isTooLong(nanos(asked), nanos(lastRead), nanos(now));
    }

    private static long nanos(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }

    @Test
    void shortAttemptsWithoutAnswer_addUp() {
        assertFalse(isTooLong(20_000, 0, 21_500), "it was idle before");
        assertFalse(isTooLong(21_500, 0, 23_000));
        assertFalse(isTooLong(23_000, 0, 24_500));
        assertTrue(isTooLong(24_500, 0, 26_000));
    }

    @Test
    void whatIsRead_beginsTheCountAnew() {
        assertFalse(isTooLong(20_000, 0, 23_000));
        deadConnection.end();
        assertFalse(isTooLong(23_000, 24_000, 26_000));
        assertFalse(isTooLong(22_000, 24_000, 28_999), "asked long ago, but the server has spoken since");
        assertTrue(isTooLong(26_000, 24_000, 29_000));
    }

    @Test
    void connectionAfterASilentOne_waitsLongerForItsFirstByte() {
        assertNull(deadConnection.successor());
        assertTrue(isTooLong(0, 0, 6_000));
        deadConnection = deadConnection.successor();
        assertFalse(isTooLong(6_000, 6_000, 15_000));
        deadConnection.end();
        assertTrue(isTooLong(16_000, 15_500, 22_000));
    }

    @Test
    void oneLongRequestWithoutAnswer_isEnough() {
        assertFalse(isTooLong(9_000, 0, 9_500));
        assertTrue(isTooLong(1_000, 0, 10_000));
    }
}
