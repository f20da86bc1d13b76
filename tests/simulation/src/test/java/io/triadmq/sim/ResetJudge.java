package io.triadmq.sim;

import io.triadmq.sim.Consumers.Style;
import io.triadmq.sim.Oracle.Reader;
import io.triadmq.sim.Oracle.Sent;
import io.triadmq.sim.Violation.Kind;
import java.time.Duration;
import java.util.stream.Stream;

/**
 * After a reset to the beginning, a consumer group gets every stored message again. After a reset to now, it gets no older one; that is
 * judged only in everyday life, because a node without a leader may have missed the reset.
 */
final class ResetJudge implements Judge {
    /** Running members may still work through what they had fetched. */
    private static final long BUFFERED_NANOS = Duration.ofSeconds(30).toNanos();

    private final Cluster cluster;
    private final Oracle oracle;

    ResetJudge(Cluster cluster, Oracle oracle) {
        this.cluster = cluster;
        this.oracle = oracle;
    }

    @Override
    public void callBegan(Call call) {
        Oracle.Reset reset = call.reader.reset;
        if (reset == null || reset.toBegin() || call.position() == null || !cluster.setup.isEveryday()) {
            return;
        }
        oracle.exercised.add(Guarantee.RESET_TO_NOW);
        boolean mayBeBuffered = reset.hadMembers()
                && call.began - BUFFERED_NANOS < Math.max(reset.ended(), call.reader.memberFaultUntil);
        if (reset.covers(call.queue())
                && wasInQueueBefore(
                        call.message, reset.began() - Duration.ofSeconds(1).toNanos())
                && !oracle.allows(Allowance.BUFFERED_AFTER_RESET, mayBeBuffered)) {
            oracle.report(Kind.RESET_IGNORED, call, "although it was reset to now at " + Oracle.seconds(reset.began()));
        }
    }

    /** A delayed, transactional or waiting message enters its queue later than it is stored, so only a call proves that it has. */
    private boolean wasInQueueBefore(Sent message, long time) {
        return message.position != null
                && oracle.isIntact(message.position.queue())
                && !message.calls.isEmpty()
                && message.calls.get(0).began < time;
    }

    @Override
    public Stream<Violation> outstanding() {
        return resetToBegin().flatMap(reader -> notAgain(reader)
                .filter(it -> !isSharedDeadLetter(reader, it))
                .map(it -> oracle.violation(
                        Kind.RESET_IGNORED,
                        reader + " did not get " + it + " after its reset at "
                                + Oracle.seconds(reader.reset.began()))));
    }

    @Override
    public void conclude() {
        if (resetToBegin().anyMatch(reader -> notAgain(reader).anyMatch(it -> isSharedDeadLetter(reader, it)))) {
            oracle.allow(Allowance.DEAD_LETTER_AFTER_RESET);
        }
    }

    private Stream<Reader> resetToBegin() {
        return oracle.readers.stream().filter(it -> it.reset != null && it.reset.toBegin());
    }

    private static boolean isSharedDeadLetter(Reader reader, Sent message) {
        return reader.style == Style.SHARED && reader.deadLetters.contains(message.id);
    }

    private Stream<Sent> notAgain(Reader reader) {
        long began = reader.reset.began();
        oracle.exercised.add(Guarantee.RESET_TO_BEGIN);
        return oracle.messages.stream()
                .filter(it -> reader.subscribesTo(it) && !it.expired && wasInQueueBefore(it, began))
                .filter(it -> reader.reset.covers(it.position.queue()))
                .filter(it -> it.callsOf(reader).stream().noneMatch(call -> call.began > began));
    }
}
