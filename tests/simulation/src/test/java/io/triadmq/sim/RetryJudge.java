package io.triadmq.sim;

import io.triadmq.client.ReceivedMessage;
import io.triadmq.sim.Consumers.Style;
import io.triadmq.sim.Oracle.Reader;
import io.triadmq.sim.Oracle.Sent;
import io.triadmq.sim.Violation.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A failed message comes again after its delay, until it has had its retries. Then it becomes a dead letter, and no other message
 * does. It judges only everyday life.
 *
 * <p>Every attempt that a shared consumer's message has used needs a cause: 1 failed call, 1 lost response, 1 lease
 * that a fault let expire, or 1 failover.
 */
final class RetryJudge implements Judge {
    /** Brokers count whole milliseconds. */
    private static final Duration ROUNDING = Duration.ofMillis(2);

    /** The client's default. */
    private static final Duration CONSUME_TIMEOUT = Duration.ofMinutes(15);

    /** A listener takes at most this long for the other messages of a batch. */
    private static final Duration BATCH_TIME = Duration.ofSeconds(5);

    private final Oracle oracle;
    private final Probe probe;
    private final Disturbances disturbances;
    private final SharedAttempts sharedAttempts;

    RetryJudge(Oracle oracle, Probe probe, Disturbances disturbances, SharedAttempts sharedAttempts) {
        this.oracle = oracle;
        this.probe = probe;
        this.disturbances = disturbances;
        this.sharedAttempts = sharedAttempts;
    }

    @Override
    public void callBegan(Call call) {
        if (call.reader.skippable.contains(call.message.id)) {
            return;
        }
        if (call.reader.style == Style.SHARED) {
            sharedAttempts
                    .objectionTo(call)
                    .ifPresent(objection -> oracle.report(Kind.WRONG_RETRY, call, "although " + objection));
        }
        List<Call> earlier = call.message.callsOf(call.reader);
        if (!earlier.isEmpty() && earlier.get(earlier.size() - 1).hasFailed()) {
            judgeRetry(call, earlier.get(0), earlier.get(earlier.size() - 1));
        }
    }

    private void judgeRetry(Call call, Call first, Call last) {
        // A queue's new owner knows nothing of the former owner's attempts, however late the rebalance came.
        boolean newOwner = call.grant.fencingToken() != last.grant.fencingToken()
                || (call.reader.style != Style.SHARED && disturbances.hasRebalanced(first));
        Optional<Allowance> allowance = newOwner ? Optional.of(Allowance.RETRY_AT_NEW_OWNER) : Optional.empty();
        allowance = allowance.or(() -> disturbances.causeOfRepeat(first));
        if (allowance.isEmpty()) {
            oracle.exercised.add(Guarantee.RETRY);
            if (endsInDeadLetter(last) && disturbances.mayHaveDeferredDeadLetter(last)) {
                allowance = Optional.of(Allowance.DEFERRED_DEAD_LETTER);
            }
        }
        Optional<String> objection = objectionToRetry(call, last);
        if (objection.isPresent() && !oracle.allows(allowance)) {
            oracle.report(Kind.WRONG_RETRY, call, objection.get());
        }
    }

    private static Optional<String> objectionToRetry(Call call, Call last) {
        if (last.outcome != Call.Outcome.FAILED) {
            return Optional.of("although " + last + " made it a dead letter");
        }
        if (call.began < last.ended + call.reader.retryDelay.minus(ROUNDING).toNanos()) {
            return Optional.of("too soon after " + last);
        }
        int added = call.received.reconsumeTimes() - last.received.reconsumeTimes();
        // SharedAttempts judges the attempts that a shared consumer's listener has not seen.
        boolean countsOn = call.reader.style == Style.SHARED ? added >= 1 : added == 1;
        return countsOn ? Optional.empty() : Optional.of("which does not count on from " + last);
    }

    @Override
    public void beforeGivingUp() {
        poll();
    }

    @Override
    public void poll() {
        for (Reader reader : oracle.readers) {
            if (!oracle.auditors.containsValue(reader) && reader.style != Style.BROADCASTING) {
                List<ReceivedMessage> letters = new ArrayList<>();
                var unused = probe.askAdmin(admin -> {
                    admin.deadLetters().browse(reader.name, letters::add);
                    return true;
                });
                letters.forEach(letter -> judge(reader, letter));
            }
        }
    }

    private void judge(Reader reader, ReceivedMessage received) {
        Sent letter = oracle.messages.get(Producers.idOf(received.body()));
        if (!reader.deadLetters.add(letter.id)) {
            return;
        }
        oracle.exercised.add(Guarantee.DEAD_LETTER);
        if (!ContentJudge.isUnchanged(letter, received)) {
            oracle.report(
                    Kind.ALTERED, letter + " is a dead letter with another body, or with " + received.properties());
        }
        List<Call> calls = letter.callsOf(reader);
        if (reader.skippable.contains(letter.id) || calls.stream().anyMatch(RetryJudge::endsInDeadLetter)) {
            return;
        }
        String early = letter + " is a dead letter of " + reader + " after only " + calls;
        if (reader.style == Style.SHARED) {
            sharedAttempts
                    .objectionToDeadLetter(reader, letter)
                    .ifPresent(objection -> oracle.report(Kind.WRONG_RETRY, early + ", although " + objection));
        } else if (!oracle.allows(Allowance.CONSUME_TIMEOUT, calls.stream().anyMatch(this::hasTimedOut))) {
            oracle.report(Kind.WRONG_RETRY, early);
        }
    }

    /**
     * A process can be suspended in the middle of a call. The consumer then counts the call as failed, whatever its result, and so
     * the other messages of that call's batch too.
     */
    private boolean hasTimedOut(Call call) {
        return call.reader.style == Style.CONCURRENT
                && oracle.messages.stream()
                        .flatMap(message -> message.callsOf(call.reader).stream())
                        .filter(it -> it.member.equals(call.member) && it.ended - it.began > CONSUME_TIMEOUT.toNanos())
                        .anyMatch(it -> Math.max(it.began - call.ended, call.began - it.ended) < BATCH_TIME.toNanos());
    }

    private static boolean endsInDeadLetter(Call call) {
        return call.outcome == Call.Outcome.EXHAUSTED || call.outcome == Call.Outcome.REJECTED;
    }

    @Override
    public Stream<Violation> outstanding() {
        return oracle.messages.stream()
                .filter(message -> !message.expired)
                .flatMap(message -> message.calls.stream())
                .filter(call -> endsInDeadLetter(call) && !call.reader.deadLetters.contains(call.message.id))
                .filter(call -> oracle.isOwed(call.reader, call.message))
                .filter(call ->
                        call.message.callsOf(call.reader).stream().allMatch(it -> it.outcome != Call.Outcome.DONE))
                .map(call -> oracle.violation(
                        Kind.DEAD_LETTER_MISSING,
                        call.message + " is no dead letter of " + call.reader + " after " + call));
    }
}
