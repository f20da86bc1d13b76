package io.triadmq.chaos.checker.pop;

import io.triadmq.chaos.checker.Anomaly;
import io.triadmq.chaos.checker.Checker;
import io.triadmq.chaos.checker.Findings;
import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.history.OpType;
import io.triadmq.chaos.history.Operation;
import io.triadmq.chaos.history.Values;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the leases of a message never overlap. It uses the log times in the responses, so slow responses and wrong clocks do
 * not matter.
 *
 * <p>A delivery and a change of the invisible time carry the extra {@link #LEASE}. Once a change is requested, the previous lease
 * may end at any time, whatever the change's outcome.
 */
public final class HeldByOne implements Checker {
    /** Extra: {@code [begin length]}, milliseconds of log time. */
    public static final String LEASE = "lease";

    /** The {@code :f} of a change of the invisible time. Its invocation has the previous lease in {@link #LEASE}. */
    public static final String CHANGE = "change-time";

    private final Findings findings = new Findings(this);
    private final Map<Long, List<Lease>> leases = new HashMap<>();

    private static final class Lease {
        private final long begin;
        private final long index;
        private long end;

        Lease(long begin, long end, long index) {
            this.begin = begin;
            this.end = end;
            this.index = index;
        }
    }

    @Override
    public String promise() {
        return "held-by-one";
    }

    @Override
    public String claim() {
        return "A message is not delivered to another consumer during its invisible time.";
    }

    @Override
    public void see(Operation operation) {
        if (!(operation.value() instanceof Long value) || !(operation.extras().get(LEASE) instanceof List<?> lease)) {
            return;
        }
        long begin = (Long) lease.get(0);
        List<Lease> known = leases.computeIfAbsent(value, absent -> new ArrayList<>(1));
        if (operation.type() == OpType.OK) {
            findings.judged(1);
            known.add(new Lease(begin, begin + (Long) lease.get(1), operation.index()));
        } else if (operation.type() == OpType.INVOKE && operation.f().equals(CHANGE)) {
            known.stream().filter(each -> each.begin == begin).forEach(each -> each.end = begin);
        }
    }

    @Override
    public Result result() {
        long again = 0;
        for (Map.Entry<Long, List<Lease>> message : leases.entrySet()) {
            List<Lease> inOrder = message.getValue();
            inOrder.sort(Comparator.comparingLong(lease -> lease.begin));
            @Nullable Lease longest = null;
            for (Lease lease : inOrder) {
                if (longest != null && lease.begin < longest.end) {
                    findings.violation(
                            Anomaly.DUPLICATED,
                            "taken from its holder",
                            "value " + Values.name(message.getKey()) + " was invisible from " + longest.begin + " to "
                                    + longest.end + " (operation " + longest.index + ") and delivered at "
                                    + lease.begin + " (operation " + lease.index + ")");
                }
                longest = longest == null || lease.end > longest.end ? lease : longest;
            }
            again += inOrder.size() - 1;
        }
        findings.count("held again or longer", again);
        return findings.result();
    }
}
