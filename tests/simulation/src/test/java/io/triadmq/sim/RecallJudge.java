package io.triadmq.sim;

import io.triadmq.sim.Oracle.Sent;
import io.triadmq.sim.Violation.Kind;

/**
 * A delayed message can be recalled until it is due, and is then never delivered. {@link DeliveryJudge} sees to it that all others are
 * delivered.
 */
final class RecallJudge implements Judge {
    private final Cluster cluster;
    private final Oracle oracle;

    RecallJudge(Cluster cluster, Oracle oracle) {
        this.cluster = cluster;
        this.oracle = oracle;
    }

    /** A restore may take a message or its recall back. */
    @Override
    public void conclude() {
        oracle.messages.stream()
                .filter(it -> it.queue != null && oracle.isIntact(it.queue))
                .forEach(this::judge);
    }

    private void judge(Sent message) {
        if (message.recalled != Oracle.NEVER) {
            oracle.exercised.add(Guarantee.RECALL);
            if (!message.calls.isEmpty()) {
                String detail = "although it was recalled at " + Oracle.seconds(message.recalled);
                oracle.report(Kind.RECALL_BROKEN, message.calls.get(0), detail);
            }
        } else if (message.recallTooLate < message.due
                && !oracle.allows(Allowance.WRONG_CLOCK, cluster.hadWrongClocks)) {
            oracle.report(
                    Kind.RECALL_BROKEN, "the recall of " + message + " was refused as too late before it was due");
        }
    }
}
