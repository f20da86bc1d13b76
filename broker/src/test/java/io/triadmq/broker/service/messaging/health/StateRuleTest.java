package io.triadmq.broker.service.messaging.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.service.messaging.health.RecentMessages.Verdict;
import io.triadmq.broker.store.model.RetryCount;
import io.triadmq.protocol.internal.WaitCause;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StateRuleTest {
    /** The facts are the recorded causes, and the words absent, holds and grows. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            # case                            | facts                | backlog | failed often | dead letters | recent messages | standstill seconds | cause
            idle                              | -                    | 0 | 0  | 0  | UNKNOWN          | 0   |
            no member and no backlog          | absent               | 0 | 0  | 0  | UNKNOWN          | 0   |
            works a backlog off               | -                    | 9 | 0  | 0  | MOSTLY_SUCCEEDED | 0   |
            its oldest message gets older     | grows                | 9 | 0  | 0  | MOSTLY_SUCCEEDED | 0   | SLOW
            has caught up since the last look | grows                | 0 | 0  | 0  | NONE             | 300 |
            blocked comes first               | blocked absent       | 9 | 10 | 0  | MOSTLY_FAILED    | 0   | BLOCKED
            stopped comes before failing      | absent               | 9 | 10 | 0  | MOSTLY_FAILED    | 300 | NO_MEMBER
            failing comes before a standstill | -                    | 9 | 10 | 0  | MOSTLY_FAILED    | 300 | FAILING
            fails without any lag             | -                    | 0 | 10 | 0  | MOSTLY_FAILED    | 0   | FAILING
            nine bad messages                 | -                    | 0 | 9  | 0  | MOSTLY_FAILED    | 0   |
            retries and dead letters add up   | -                    | 0 | 5  | 5  | MOSTLY_FAILED    | 0   | FAILING
            dead letters alone                | -                    | 0 | 0  | 10 | MOSTLY_FAILED    | 0   | FAILING
            bad messages among good ones      | -                    | 0 | 99 | 99 | MOSTLY_SUCCEEDED | 0   |
            a new leader has only begun       | -                    | 0 | 10 | 0  | UNKNOWN          | 0   |
            a new leader sees only retries    | -                    | 0 | 10 | 0  | NONE             | 0   | FAILING
            a new leader sees dead letters    | -                    | 0 | 0  | 10 | NONE             | 0   |
            another wait does not hide it     | quota                | 9 | 10 | 0  | MOSTLY_FAILED    | 0   | FAILING
            nothing moves                     | grows                | 9 | 0  | 0  | NONE             | 300 | NO_PROGRESS
            nothing moves, not yet for long   | grows                | 9 | 0  | 0  | NONE             | 299 | SLOW
            a hold explains the standstill    | grows barrier        | 9 | 0  | 0  | NONE             | 600 | BARRIER
            hung, and its prefetch is refused | grows quota holds    | 9 | 0  | 0  | NONE             | 300 | NO_PROGRESS
            throttled for a moment            | quota                | 9 | 0  | 0  | MOSTLY_SUCCEEDED | 0   |
            paused without a backlog          | paused               | 0 | 0  | 0  | UNKNOWN          | 0   |
            paused without a member           | paused absent        | 9 | 0  | 0  | UNKNOWN          | 0   | PAUSED
            missing, so it has no offsets     | group-missing absent | 0 | 0  | 0  | UNKNOWN          | 0   | GROUP_MISSING
            denied, so it has no offsets      | denied absent        | 0 | 0  | 0  | UNKNOWN          | 0   | DENIED
            a stranger is denied              | denied               | 0 | 0  | 0  | UNKNOWN          | 0   |
            has passed messages over          | passed-over          | 0 | 0  | 0  | UNKNOWN          | 0   | PASSED_OVER
            that hides no standstill          | passed-over          | 9 | 0  | 0  | NONE             | 300 | NO_PROGRESS
            """)
    void firstCauseThatApplies_counts(
            String name,
            String words,
            long backlog,
            long failedOften,
            long deadLetters,
            Verdict recent,
            int standstill,
            @Nullable WaitCause expected) {
        Observation seen = new Observation(new RetryCount(failedOften, failedOften), deadLetters, recent, Map.of());
        Set<WaitCause> recorded = Stream.of(words.split(" ", -1))
                .flatMap(word -> WaitCause.find(word).stream())
                .collect(Collectors.toSet());
        Observation.Topic topic = new Observation.Topic(
                backlog,
                Duration.ofSeconds(standstill),
                words.contains("holds"),
                words.contains("grows"),
                words.contains("grows"),
                /* hasFailures= */ true);

        Optional<WaitCause> cause = StateRule.decide(
                new StateRule.Facts(recorded, !words.contains("absent"), StateRule.fails(seen), backlog, topic));

        assertEquals(Optional.ofNullable(expected), cause, name);
    }

    @ParameterizedTest
    @CsvSource({"ALMOST_ALL_FAILED, true, true", "ALMOST_ALL_FAILED, false, false", "MOSTLY_FAILED, true, false"})
    void messagesThatFailedOnce_count_onlyIfAlmostAllFailBehindALag(Verdict recent, boolean lags, boolean fails) {
        Observation.Topic topic = new Observation.Topic(
                99, Duration.ZERO, /* holdsMessages= */ true, lags, /* lagGrows= */ false, /* hasFailures= */ true);

        assertEquals(
                fails, StateRule.fails(new Observation(new RetryCount(10, 0), 0, recent, Map.of("Orders", topic))));
    }
}
