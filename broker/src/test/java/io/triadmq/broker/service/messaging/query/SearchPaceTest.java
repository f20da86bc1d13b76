package io.triadmq.broker.service.messaging.query;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class SearchPaceTest {
    /** The time at which the send in flight completes, in nanoseconds. */
    private long sendingUntil;

    private long now;
    private final SearchPace pace = new SearchPace(() -> now < sendingUntil, nanos -> now += nanos);

    @Test
    void searchWithoutSends_neverWaits() {
        pace.step();
        assertEquals(0, now);
    }

    @Test
    void searchGoesOn_whenTheSendHasItsOutcome() {
        sendingUntil = SearchPace.NAP_NANOS * 3 / 2;
        pace.step();
        assertEquals(2 * SearchPace.NAP_NANOS, now);
    }

    @Test
    void sendsWithoutEnd_slowASearchDown_forATenthOfASecondInAll() {
        sendingUntil = Long.MAX_VALUE;
        pace.step();
        assertEquals(SearchPace.NAPS_PER_STEP * SearchPace.NAP_NANOS, now);
        for (int i = 0; i < 10_000; i++) {
            pace.step();
        }
        assertEquals(SearchPace.NAPS_PER_SEARCH * SearchPace.NAP_NANOS, now);
    }

    @Test
    void smallAnswers_needNoRest_onlyWhileTheLogDoesNotGrow() {
        SearchTurns turns = new SearchTurns(() -> pace, () -> now);
        answer(turns, 1_000, 700, 5);
        assertEquals((double) SearchTurns.IDLE_NANOS, (double) now, (double) SearchPace.REST_NANOS);

        long before = now;
        answer(turns, 1, 0, 6);
        assertEquals(SearchPace.REST_NANOS, now - before);
    }

    @Test
    void largeAnswer_isFollowedByARest_onAnIdleBrokerToo() {
        pace.answered(25 * SearchPace.BYTES_PER_REST, /* isWriting= */ false);
        assertEquals(25 * SearchPace.REST_NANOS, now);
    }

    private static void answer(SearchTurns turns, int searches, int bytes, long logEnd) {
        for (int i = 0; i < searches; i++) {
            try (SearchTurns.Search search = turns.begin()) {
                search.answered(bytes, logEnd);
            }
        }
    }

    @Test
    void largerAnswer_isFollowedByALongerRest() {
        pace.answered(0, /* isWriting= */ true);
        assertEquals(SearchPace.REST_NANOS, now);
        pace.answered(25 * SearchPace.BYTES_PER_REST, /* isWriting= */ true);
        assertEquals((2 + 25) * SearchPace.REST_NANOS, now);
    }
}
