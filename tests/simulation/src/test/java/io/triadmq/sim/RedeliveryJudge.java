package io.triadmq.sim;

import io.triadmq.sim.Violation.Kind;
import java.util.List;

/**
 * A consumer group whose members stay alive gets each message once, also across failovers. When an orderly member leaves in good
 * order, the next owner continues exactly where it stopped. The next owner of a concurrent member's queue repeats only the calls that
 * ran during the handover. A reset repeats only the messages that were sent before it. It judges only everyday life.
 */
final class RedeliveryJudge implements Judge {
    private final Oracle oracle;
    private final Disturbances disturbances;

    RedeliveryJudge(Oracle oracle, Disturbances disturbances) {
        this.oracle = oracle;
        this.disturbances = disturbances;
    }

    @Override
    public void callBegan(Call call) {
        List<Call> earlier = call.message.callsOf(call.reader);
        earlier.stream()
                .filter(it -> !it.hasFailed())
                .findFirst()
                .filter(first -> !allowsRepeat(earlier))
                .ifPresent(first -> oracle.report(Kind.REDELIVERED, call, "again after " + first));
    }

    private boolean allowsRepeat(List<Call> earlier) {
        return !earlier.stream().allMatch(disturbances::wasHandedOverAsFinished)
                && oracle.allows(disturbances.causeOfRepeat(earlier.get(0)));
    }

    @Override
    public void callEnded(Call call) {
        if (!disturbances.mayRepeat(call)) {
            oracle.exercised.add(Guarantee.NO_REDELIVERY);
        }
    }
}
