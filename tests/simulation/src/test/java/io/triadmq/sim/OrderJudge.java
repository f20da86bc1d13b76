package io.triadmq.sim;

import io.triadmq.sim.Consumers.Style;
import io.triadmq.sim.Oracle.Reader;
import io.triadmq.sim.Oracle.Sent;
import io.triadmq.sim.Violation.Kind;
import java.util.HashMap;
import java.util.Map;

/** An orderly consumer group finishes the messages of each key in the order of their sends, and skips none. */
final class OrderJudge implements Judge {
    private final Oracle oracle;

    OrderJudge(Oracle oracle) {
        this.oracle = oracle;
    }

    @Override
    public void beforeGivingUp() {
        conclude();
    }

    @Override
    public void conclude() {
        oracle.readers.stream()
                .filter(it -> it.style == Style.ORDERLY || it.hasOrderPerKey)
                .forEach(this::judge);
    }

    /** One producer at a time sends a key, so the ids of its acknowledged messages give their order. */
    private void judge(Reader reader) {
        Map<String, Sent> previous = new HashMap<>();
        for (Sent next : oracle.messages) {
            if (next.key == null || next.acknowledged == Oracle.NEVER || !oracle.isOwedInOrder(reader, next)) {
                continue;
            }
            Sent first = previous.put(next.key, next);
            if (first == null || reader.rankOf(next) < 0) {
                continue;
            }
            oracle.exercised.add(Guarantee.KEY_ORDER);
            // After a deletion or a loss, the missing message may still come out of the trash.
            boolean skipped = !reader.got(first)
                    && !oracle.allows(Allowance.GAP_AFTER_LOSS, !oracle.isIntact() || reader.wasDeleted);
            if (skipped || reader.rankOf(next) < reader.rankOf(first)) {
                oracle.report(Kind.REORDERED, reader + " got " + next + " before " + first);
                return;
            }
        }
    }
}
