package io.triadmq.client.consume.internal.fetch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.protocol.internal.ExpiryStamp;
import org.junit.jupiter.api.Test;

final class ResponseTimeTest {
    private static final long READ = 1_800_000_000_000L;
    private static final long DAY = 86_400_000;
    private static final ExpiryStamp STAMP = new ExpiryStamp(READ + 30_000, READ);

    private static long millisLeft(long wall, long transit) {
        return new ResponseTime(wall, transit, 0).timeLeft(STAMP).toMillis();
    }

    @Test
    void wrongWallClock_movesTheDeadlineByAtMostTheTimeInTransit() {
        assertEquals(29_995, millisLeft(READ + DAY, 5));
        assertEquals(30_000, millisLeft(READ - DAY, 5));
    }

    @Test
    void holdThatTheBrokerDoesNotReport_shortensNoLife() {
        assertEquals(30_000, millisLeft(READ + DAY, ResponseTime.transitOf(99, 0)));
        assertEquals(30_000, millisLeft(READ + DAY, ResponseTime.transitOf(5_020, 5_000)));
        assertEquals(29_100, millisLeft(READ + 1_000, ResponseTime.transitOf(1_000, 0)));
    }

    @Test
    void pauseWithTheResponseInTheSocket_counts() {
        assertEquals(0, millisLeft(READ + 40_000, 41_000));
    }

    @Test
    void slowRequest_doesNotCountAgainstARightClock() {
        assertEquals(29_998, millisLeft(READ + 2, 10_000));
    }

    @Test
    void oldStampOfACopiedLease_countsFromThePop() {
        assertEquals(
                1_000,
                new ResponseTime(READ - DAY, 5, READ + 29_000).timeLeft(STAMP).toMillis());
    }
}
