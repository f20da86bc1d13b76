package io.triadmq.broker.service.catalog.layout;

import io.triadmq.broker.service.catalog.copy.Placements;
import io.triadmq.broker.service.catalog.topic.GroupValidator;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.protocol.layout.LayoutStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Decides when a consumer group may read beyond a barrier. A barrier is the end offset of each queue at the moment when
 * a topic's queues changed. To keep each key's order, a consumer group must first consume everything before the barrier
 * in all broker groups.
 *
 * <p>The decision, a "release", goes into the log. Followers and later leaders thus need no other broker group for a
 * barrier that was already passed. Runs on the leader. Thread-safe; never blocks.
 */
public final class BarrierReleases {
    private final ConsumerOffsets offsets;
    private final LayoutStore store;
    private final Placements placements;
    private final BiPredicate<String, String> stillServes;

    /** @param stillServes by topic and broker group: whether a drained broker group may still deliver the topic's messages */
    public BarrierReleases(
            ConsumerOffsets offsets,
            LayoutStore store,
            Placements placements,
            BiPredicate<String, String> stillServes) {
        this.offsets = offsets;
        this.store = store;
        this.placements = placements;
        this.stillServes = stillServes;
    }

    /**
     * Releases a consumer group from the current barriers at an operator's request. An offset reset does not undo this
     * release.
     */
    public CompletableFuture<Boolean> force(String topic, String consumerGroup) {
        return store.runSerially(topic, now -> {
            GroupValidator.checkName(consumerGroup);
            return now.barriers().isEmpty()
                    ? LayoutStore.DONE
                    : store.putRelease(topic, consumerGroup, new LayoutStore.Release(0, 0, now.lastBarrier()));
        });
    }

    long lastReset(TopicSettings topic, String consumerGroup) {
        return IntStream.range(0, topic.queueCount())
                .mapToLong(number -> offsets.lastReset(consumerGroup, new QueueId(topic.id(), number)))
                .max()
                .orElse(0);
    }

    /**
     * Logs the releases that the broker groups' statuses allow, and drops the barriers that have no message left before
     * them.
     *
     * @param asked the state before the broker groups were asked. Their answers say nothing about a later barrier
     * @param resets the consumer groups to check, each with its {@link #lastReset} from before the broker groups were
     *     asked
     * @param waits receives each consumer group that may not pass all barriers, with the reason
     */
    CompletableFuture<Boolean> update(
            String topic,
            LayoutState asked,
            Map<String, Long> resets,
            Map<String, LayoutStatus> statuses,
            BiConsumer<String, String> waits) {
        // A release is final. A drained broker group that has missed one call may still deliver older messages, so it
        // counts as gone only when it no longer serves the topic.
        Predicate<String> hasLeft = group ->
                placements.hasLeft(topic, group) && (statuses.containsKey(group) || !stillServes.test(topic, group));
        return store.runSerially(topic, now -> {
            if (now.changeId() != asked.changeId()) {
                return LayoutStore.DONE;
            }
            // If even a consumer group without offsets has nothing to read before a barrier, the barrier is obsolete.
            long expired =
                    progress(now, statuses, LayoutStatus::newcomer, 0, hasLeft).passed();
            List<LayoutState.Barrier> kept = now.barriers().stream()
                    .filter(barrier -> barrier.number() > expired)
                    .toList();
            List<CompletableFuture<Boolean>> writes = new ArrayList<>();
            if (kept.size() < now.barriers().size()) {
                writes.add(store.put(topic, now.withBarriers(kept)));
            }
            if (kept.isEmpty()) {
                store.releasedGroups(topic)
                        .forEach(group -> writes.add(store.putRelease(topic, group, LayoutStore.Release.NONE)));
            } else {
                resets.forEach((group, reset) -> {
                    LayoutStore.Release before = store.release(topic, group);
                    LayoutStatus.Progress progress =
                            progress(now, statuses, status -> status.progressOf(group), before.after(reset), hasLeft);
                    LayoutStore.Release release = new LayoutStore.Release(progress.passed(), reset, before.forced());
                    if (!release.equals(before)) {
                        writes.add(store.putRelease(topic, group, release));
                    }
                    if (release.after(reset) < now.lastBarrier()) {
                        waits.accept(group, progress.waitsFor());
                    }
                });
            }
            return CompletableFuture.allOf(writes.toArray(CompletableFuture<?>[]::new))
                    .thenApply(all -> true);
        });
    }

    /**
     * Combines the broker groups' statuses into the last barrier that a consumer group has reached everywhere. Even a
     * consumer group that starts at the end waits for a silent broker group, because it may start before the barrier
     * there.
     *
     * @param before the last barrier passed so far; a broker group that does not answer cannot lower it
     */
    static LayoutStatus.Progress progress(
            LayoutState state,
            Map<String, LayoutStatus> statuses,
            Function<LayoutStatus, LayoutStatus.Progress> reader,
            long before,
            Predicate<String> hasLeft) {
        for (LayoutState.Barrier barrier : state.barriers()) {
            List<String> waits = new ArrayList<>();
            for (String group : barrier.brokerGroups()) {
                LayoutStatus status = statuses.get(group);
                LayoutStatus.Progress there = status != null
                        ? reader.apply(status)
                        : hasLeft.test(group)
                                ? LayoutStatus.Progress.COMPLETE
                                : new LayoutStatus.Progress(
                                        before, "broker group " + group + ", which does not answer");
                if (there.passed() < barrier.number()) {
                    waits.add(there.waitsFor());
                } else if (status != null
                        && status.epoch() < barrier.number() / 2
                        && (status.writeQueues() > 0 || status.hasMessages())
                        && !hasLeft.test(group)) {
                    // A barrier's number, halved, is the epoch of its change. That broker group is at an older epoch,
                    // for example after a restore.
                    waits.add("broker group " + group
                            + ", which has lost its barriers and gets new ones when all the topic's broker groups run");
                }
            }
            if (!waits.isEmpty()) {
                return new LayoutStatus.Progress(barrier.number() - 1, String.join(" and ", waits));
            }
        }
        return new LayoutStatus.Progress(state.lastBarrier(), "");
    }
}
