package io.triadmq.ops.console.sso;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class SsoAttemptsTest {
    private Instant now = Instant.EPOCH;
    private final SsoAttempts attempts = new SsoAttempts(() -> now);
    private final SsoAttempts.Attempt attempt = attempts.begin("browser", "/topics");

    @Test
    void state_isValidOnlyInItsBrowserAndItsProcess() {
        assertEquals(Optional.of(attempt), attempts.find("browser", attempt.state()));
        assertTrue(attempts.find("other", attempt.state()).isEmpty());
        assertTrue(new SsoAttempts(() -> now).find("browser", attempt.state()).isEmpty());
    }

    @Test
    void truncatedState_isRefused() {
        for (int length = 0; length < attempt.state().length(); length++) {
            assertTrue(attempts.find("browser", attempt.state().substring(0, length))
                    .isEmpty());
        }
    }

    @Test
    void attempt_expires() {
        now = now.plus(SsoAttempts.TIMEOUT);
        assertTrue(attempts.find("browser", attempt.state()).isEmpty());
    }

    @Test
    void attempt_completesOnce() {
        assertTrue(attempts.complete(attempt));
        assertFalse(attempts.complete(attempt));
        assertTrue(attempts.find("browser", attempt.state()).isEmpty());
    }
}
