package io.triadmq.chaos.checker.fault;

import io.triadmq.chaos.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Finds the times in which a history may lose acknowledged messages: shortly before a majority of a broker group loses power
 * under ASYNC_FLUSH. A run permits that with the operation {@link #ALLOWED}; without it no loss is allowed.
 *
 * <p>Not thread-safe.
 *
 * <p>The allowed window is {@code flushIntervalCommitLog} plus 1.5 s for the fsync: 2 s by default. A message from that
 * window may be missing on all nodes, but not on only some. The report gives the number of lost messages and the age of
 * the oldest. After such a cut, new messages can take offsets that consumers have already read. {@code
 * acked-is-delivered} still demands every message that is stored. {@code polls-go-on} lets a consumer go back once per
 * cut, and never skip.
 *
 * <p>Only the workloads {@code log} and {@code terms} can be judged after a loss. They are the default of the profile
 * {@code blackout}. A run with any other workload skips these cuts under ASYNC_FLUSH.
 */
public final class LostTail implements Consumer<Operation> {
    /** Operation of the nemesis; its value is the length of the allowed time before a cut, in milliseconds. */
    public static final String ALLOWED = "allow-lost-tail";

    /** The faults that cut the power of a majority. */
    public static final Set<String> CUTS = Set.of("power-majority", "power-all");

    /** Times are nanoseconds since the start of the run. */
    private record Cut(long begin, long end) {}

    private final List<Cut> cuts = new ArrayList<>();
    private long allowedNanos = -1;

    @Override
    public void accept(Operation operation) {
        if (!operation.isNemesis()) {
            return;
        }
        if (operation.f().equals(ALLOWED) && operation.value() instanceof Long millis) {
            allowedNanos = TimeUnit.MILLISECONDS.toNanos(millis);
        } else if (isCut(operation, FaultWindows.BEGIN)) {
            cuts.add(new Cut(operation.time(), Long.MAX_VALUE));
        } else if (isCut(operation, FaultWindows.END) && happened()) {
            int last = cuts.size() - 1;
            cuts.set(last, new Cut(cuts.get(last).begin(), operation.time()));
        }
    }

    /** Whether this operation is the given phase of a power cut that may lose messages. */
    public boolean isCut(Operation operation, String phase) {
        String fault = operation.text(FaultWindows.FAULT);
        return allowedNanos >= 0
                && fault != null
                && CUTS.contains(fault)
                && phase.equals(operation.text(FaultWindows.PHASE));
    }

    /** Whether such a cut has begun. */
    public boolean happened() {
        return !cuts.isEmpty();
    }

    /** How many such cuts have begun. */
    public int count() {
        return cuts.size();
    }

    public long allowedNanos() {
        return allowedNanos;
    }

    /**
     * How long before a cut an acknowledgement arrived, in nanoseconds; empty when its message must not be lost. An
     * acknowledgement that arrives while the power is off was in flight at the cut.
     */
    public OptionalLong ageAtCut(long acknowledged) {
        return cuts.stream()
                .filter(cut -> acknowledged >= cut.begin() - allowedNanos && acknowledged <= cut.end())
                .mapToLong(cut -> Math.max(0, cut.begin() - acknowledged))
                .min();
    }
}
