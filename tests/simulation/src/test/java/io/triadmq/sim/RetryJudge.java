package io.triadmq.sim;

import io.triadmq.client.ReceivedMessage;
import io.triadmq.sim.Consumers.Style;
import io.triadmq.sim.Oracle.Reader;
import io.triadmq.sim.Oracle.Sent;
import io.triadmq.sim.Violation.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A failed message comes again after its delay, until it has had its retries. Then it becomes a dead letter, and no other message
 * does. It judges only everyday life.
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

    RetryJudge(Oracle oracle, Probe probe, Disturbances disturbances) {
        this.oracle = oracle;
        this.probe = probe;
        this.disturbances = disturbances;
    }

    private boolean isUndisturbed(List<Call> calls) {
        Call first = calls.get(0);
        return !disturbances.mayRepeat(first) && !disturbances.hasRebalanced(first);
    }

    @Override
    public void callBegan(Call call) {
        List<Call> earlier = call.message.callsOf(call.reader);
        if (earlier.isEmpty() || !isUndisturbed(earlier) || call.reader.skippable.contains(call.message.id)) {
            return;
        }
        Call last = earlier.get(earlier.size() - 1);
        // A queue's new owner knows nothing of the former owner's attempts, however late the rebalance came.
        boolean newOwner = call.grant.fencingToken() != last.grant.fencingToken();
        if (!last.hasFailed() || newOwner) {
            return;
        }
        oracle.exercised.add(Guarantee.RETRY);
        if (endsInDeadLetter(last) && disturbances.mayHaveDeferredDeadLetter(last)) {
            return;
        }
        if (last.outcome != Call.Outcome.FAILED) {
            oracle.report(Kind.WRONG_RETRY, call, "although " + last + " made it a dead letter");
        } else if (call.began
                < last.ended + call.reader.retryDelay.minus(ROUNDING).toNanos()) {
            oracle.report(Kind.WRONG_RETRY, call, "too soon after " + last);
        } else if (call.received.reconsumeTimes() != last.received.reconsumeTimes() + 1) {
            oracle.report(Kind.WRONG_RETRY, call, "which does not count on from " + last);
        }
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
        // A lease that runs out uses an attempt too, perhaps before a listener is called.
        boolean mayHaveLapsed = reader.style == Style.SHARED
                && (reader.memberFaultUntil >= letter.began
                        || disturbances.mayHaveLostLeaseSince(letter.began)
                        || calls.isEmpty()
                        || !isUndisturbed(calls));
        if (!mayHaveLapsed
                && !reader.skippable.contains(letter.id)
                && calls.stream().noneMatch(RetryJudge::endsInDeadLetter)
                && calls.stream().noneMatch(this::hasTimedOut)) {
            oracle.report(Kind.WRONG_RETRY, letter + " is a dead letter of " + reader + " after only " + calls);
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
