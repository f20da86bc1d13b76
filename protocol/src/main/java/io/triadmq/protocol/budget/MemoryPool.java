package io.triadmq.protocol.budget;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Memory that several {@link Budget}s share. A quarter is divided equally among them and guaranteed. Each may borrow what the others
 * leave of the rest. So a budget alone can be large, and all together still fit. Thread-safe; only {@link #add} takes a lock.
 */
final class MemoryPool {
    private final long guaranteedBytes;
    private final long commonBytes;
    private final AtomicLong borrowedBytes = new AtomicLong();

    /** Guarded by this. */
    private final List<Part> parts = new ArrayList<>();

    private volatile long guaranteedToEach;

    MemoryPool(long bytes) {
        this.guaranteedBytes = bytes / 4;
        this.commonBytes = bytes - guaranteedBytes;
    }

    /** @param unitBytes the memory of one unit of the budget */
    synchronized void add(Budget budget, int unitBytes) {
        Part part = new Part(budget, unitBytes);
        parts.add(part);
        guaranteedToEach = guaranteedBytes / parts.size();
        budget.join(part);
        parts.forEach(Part::settle);
    }

    /** One budget's place in the pool. */
    final class Part {
        private final Budget budget;
        private final int unitBytes;
        private final AtomicLong borrowed = new AtomicLong();

        private Part(Budget budget, int unitBytes) {
            this.budget = budget;
            this.unitBytes = unitBytes;
        }

        /** The units that the budget may hold in all, while the others keep what they have. */
        long room() {
            return (guaranteedToEach + Math.max(0, commonBytes - borrowedBytes.get() + borrowed.get())) / unitBytes;
        }

        /** Tells the pool the budget's use. Within the guarantee it writes nothing. It repeats if another thread has interfered. */
        void settle() {
            for (long now = beyondGuarantee(); now != borrowed.get(); now = beyondGuarantee()) {
                borrowedBytes.addAndGet(now - borrowed.getAndSet(now));
            }
        }

        private long beyondGuarantee() {
            return Math.max(0, budget.used() * unitBytes - guaranteedToEach);
        }
    }
}
