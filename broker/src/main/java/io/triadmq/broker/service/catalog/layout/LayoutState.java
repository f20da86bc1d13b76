package io.triadmq.broker.service.catalog.layout;

import io.triadmq.broker.store.catalog.Topic;
import io.triadmq.broker.store.state.LayoutRows;
import io.triadmq.protocol.body.Body;
import io.triadmq.protocol.layout.LayoutChange;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A broker group's record of the order-preserving changes of a topic's layout, the queues that its sharding keys are
 * hashed over. Stored as JSON in a replicated setting.
 *
 * <p>{@code drainedQueues}, {@code pending} and {@code committed} were written by the two-phase protocol of older
 * releases, and only the import reads them.
 *
 * @param epoch the number of the last change; 0 before the first has ended
 * @param layout empty while the epoch is 0
 * @param pauseMillis above 0 while RocketMQ's producers are refused, because they may still have the old route
 * @param drainedQueues the number of queues that a drain has taken out of the layout; else 0
 * @param barriers oldest first
 * @param pending the change that keyed sends wait for
 * @param committed whether the coordinator has decided for the pending change
 */
public record LayoutState(
        long epoch,
        long changeId,
        String layout,
        long pauseMillis,
        int drainedQueues,
        List<Barrier> barriers,
        @Nullable LayoutChange pending,
        boolean committed)
        implements Body {
    public static final LayoutState NONE = new LayoutState(0, 0, "", 0, 0, List.of(), null, /* committed= */ false);

    /**
     * The ends of this broker group's queues at a layout change. A consumer group may read beyond a barrier once it has
     * consumed all messages before the barrier in all the barrier's broker groups. Each change adds two barriers: one
     * after the old messages, and one after the half messages that were pending.
     *
     * @param number twice the epoch, plus 1 for the second barrier
     * @param ends the end offset of each queue; {@link #OPEN} for a queue that half messages may still enter
     */
    public record Barrier(long number, List<String> brokerGroups, List<Long> ends) {
        public static final long OPEN = Long.MAX_VALUE;

        long endOf(int queue) {
            return queue < ends.size() ? ends.get(queue) : 0;
        }

        public Barrier withEnd(int queue, long end) {
            List<Long> changed = new ArrayList<>(ends);
            changed.set(queue, end);
            return new Barrier(number, brokerGroups, changed);
        }
    }

    long lastBarrier() {
        return 2 * epoch + 1;
    }

    /** The queue that half messages from before the last change may still enter; -1 if there is none. */
    public int openQueue() {
        return barriers.isEmpty()
                ? -1
                : barriers.get(barriers.size() - 1).ends().indexOf(Barrier.OPEN);
    }

    public LayoutState withPending(@Nullable LayoutChange change, boolean decided) {
        return new LayoutState(epoch, changeId, layout, pauseMillis, drainedQueues, barriers, change, decided);
    }

    public LayoutState withBarriers(List<Barrier> changed) {
        return new LayoutState(epoch, changeId, layout, pauseMillis, drainedQueues, changed, pending, committed);
    }

    public LayoutState withDrainedQueues(int queues) {
        return new LayoutState(epoch, changeId, layout, pauseMillis, queues, barriers, pending, committed);
    }

    LayoutState withoutPause() {
        return new LayoutState(epoch, changeId, layout, 0, drainedQueues, barriers, pending, committed);
    }

    /**
     * Returns the state after a layout change, with the change's two barriers.
     *
     * @param late null if no half message was pending
     */
    public LayoutState after(Topic.Move move, String newLayout, List<Long> ends, LayoutRows.@Nullable LateQueue late) {
        // After a restore, the messages here precede all the changes that this broker group has lost.
        Barrier first = new Barrier(2 * (epoch + 1), move.groups(), ends);
        Barrier second = new Barrier(2 * move.epoch() + 1, move.groups(), ends);
        List<Barrier> all = new ArrayList<>(barriers);
        all.add(late == null ? first : first.withEnd(late.number(), late.start()));
        all.add(late == null ? second : second.withEnd(late.number(), Barrier.OPEN));
        return new LayoutState(
                move.epoch(),
                move.id(),
                newLayout,
                Math.max(pauseMillis, move.pauseMillis()),
                drainedQueues,
                all,
                null,
                /* committed= */ false);
    }
}
