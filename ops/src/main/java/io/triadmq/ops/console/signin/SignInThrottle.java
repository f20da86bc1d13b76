package io.triadmq.ops.console.signin;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;

/** Limits the failed sign-ins of each client address to 10 a minute. Thread-safe. */
public final class SignInThrottle {
    static final int ATTEMPTS = 10;
    static final Duration WINDOW = Duration.ofMinutes(1);

    /** At the limit, further addresses wait for the next window. */
    private static final int MAX_ADDRESSES = 10_000;

    private final InstantSource clock;
    private final Map<String, Integer> attempts = new HashMap<>();
    private Instant windowEnd = Instant.MIN;

    public SignInThrottle(InstantSource clock) {
        this.clock = clock;
    }

    /** Counts an attempt before its password is checked, so that parallel attempts count too. */
    synchronized boolean allows(String address) {
        if (!clock.instant().isBefore(windowEnd)) {
            attempts.clear();
            windowEnd = clock.instant().plus(WINDOW);
        }
        int made = attempts.getOrDefault(address, attempts.size() < MAX_ADDRESSES ? 0 : ATTEMPTS);
        if (made >= ATTEMPTS) {
            return false;
        }
        attempts.put(address, made + 1);
        return true;
    }

    /**
     * Does not count an attempt that has succeeded, or that no broker could check. Earlier failures still count, or a user with one valid account could reset
     * the limit and guess other passwords.
     */
    synchronized void forgive(String address) {
        attempts.computeIfPresent(address, (key, made) -> made - 1);
    }
}
