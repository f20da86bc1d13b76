package io.triadmq.sim;

import io.triadmq.sim.Oracle.Sent;
import io.triadmq.sim.Violation.Kind;

/** A strict producer's message is stored only behind all earlier messages of its key, until the application resumes that key. */
final class StrictOrderJudge implements Judge {
    private final Oracle oracle;

    StrictOrderJudge(Oracle oracle) {
        this.oracle = oracle;
    }

    @Override
    public void conclude() {
        for (Sent message : oracle.messages) {
            Sent before = message.predecessor;
            if (before == null) {
                continue;
            }
            if (before.acknowledged == Oracle.NEVER) {
                oracle.exercised.add(Guarantee.STRICT_PRODUCER);
            }
            boolean isStored = message.stored != Oracle.NEVER || !message.calls.isEmpty();
            if (isStored && (before.refused || isMissing(before) || overtakes(message, before))) {
                oracle.report(Kind.STRICT_ORDER_BROKEN, message + " is stored, but not behind " + before);
            }
        }
    }

    /** The auditors have read all that is stored. */
    private boolean isMissing(Sent message) {
        return message.calls.isEmpty()
                && !oracle.allows(Allowance.GAP_AFTER_LOSS, message.expired || !oracle.isIntact());
    }

    private boolean overtakes(Sent message, Sent before) {
        return message.position != null
                && before.position != null
                && message.position.queue().equals(before.position.queue())
                && message.position.offset() < before.position.offset();
    }
}
