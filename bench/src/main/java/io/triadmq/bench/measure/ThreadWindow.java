package io.triadmq.bench.measure;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Measures the CPU time of each thread of the brokers in a window. On a large server the busiest single thread limits a broker
 * group, so its time per message gives the group's ceiling. Not thread-safe.
 */
public final class ThreadWindow {
    private final List<Long> brokers;
    private final List<Map<Long, Proc.ThreadTime>> before;

    /** @param node the position of its process among the brokers */
    public record Use(int node, String thread, double microsPerMessage) {}

    public ThreadWindow(List<Long> brokers) {
        this.brokers = List.copyOf(brokers);
        this.before = brokers.stream().map(Proc::threadTimes).toList();
    }

    /** The busiest first. The JIT compilers are left out, because their work does not grow with the load. */
    public List<Use> close(long messages) {
        List<Use> uses = new ArrayList<>();
        for (int node = 0; node < brokers.size(); node++) {
            for (Map.Entry<Long, Proc.ThreadTime> thread :
                    Proc.threadTimes(brokers.get(node)).entrySet()) {
                Proc.ThreadTime earlier = before.get(node).get(thread.getKey());
                long nanos = thread.getValue().nanos() - (earlier == null ? 0 : earlier.nanos());
                if (nanos > 0 && messages > 0 && !thread.getValue().isCompiler()) {
                    uses.add(new Use(node, thread.getValue().name(), nanos / 1e3 / messages));
                }
            }
        }
        uses.sort(Comparator.comparingDouble(Use::microsPerMessage).reversed());
        return uses;
    }
}
