package io.triadmq.broker.service.catalog.layout;

import io.triadmq.broker.store.model.HalfMessage;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.LayoutRows;
import io.triadmq.broker.store.state.TopicTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Finishes a change of a topic's queues that began before an upgrade, while transactions were open.
 *
 * <p>The older protocol directs the half messages that were pending at the change into one "late queue". Orderly
 * consumers must finish that queue before they get newer messages, but the offset to reach (the "barrier") is unknown
 * until the last of those transactions ends. This class then records the offset. A transaction may stay open beyond the
 * upgrade, so the class also runs afterwards. Runs on the leader; never blocks.
 */
public final class LateQueues {
    private final TopicTable topics;
    private final ConsumeQueueIndex index;
    private final LayoutStore store;
    private final LayoutReports reports;

    /** Each topic has at most one round in flight. Timer thread only. */
    private final Map<String, CompletableFuture<?>> rounds = new HashMap<>();

    public LateQueues(TopicTable topics, ConsumeQueueIndex index, LayoutStore store, LayoutReports reports) {
        this.topics = topics;
        this.index = index;
        this.store = store;
        this.reports = reports;
    }

    /** Tries to close the late queues of all topics. Timer thread only. */
    public void tick() {
        rounds.values().removeIf(CompletableFuture::isDone);
        for (String topic : store.topics()) {
            rounds.computeIfAbsent(topic, name -> LayoutStore.DONE.thenCompose(unused -> closeIfOpen(name)));
        }
    }

    private CompletableFuture<Boolean> closeIfOpen(String topic) {
        return store.get(topic).openQueue() < 0 ? LayoutStore.DONE : close(topic);
    }

    /** Gives the last barrier its end when no half message from before the change is left. */
    private CompletableFuture<Boolean> close(String name) {
        return store.runSerially(name, now -> {
            TopicSettings topic = topics.get(name);
            LayoutRows.LateQueue late = store.lateQueue(name);
            int queue = now.openQueue();
            if (topic == null
                    || queue < 0
                    || (late != null
                            && reports.pendingHalves(topic.id())
                                            .map(HalfMessage::position)
                                            .findFirst()
                                            .orElse(Long.MAX_VALUE)
                                    < late.beforePosition())) {
                return LayoutStore.DONE;
            }
            return store.putLateQueue(name, null).thenCompose(closed -> {
                List<LayoutState.Barrier> barriers = new ArrayList<>(now.barriers());
                barriers.add(barriers.remove(barriers.size() - 1)
                        .withEnd(
                                queue,
                                index.range(new QueueId(topic.id(), queue)).next()));
                return now.equals(store.get(name)) ? store.put(name, now.withBarriers(barriers)) : LayoutStore.DONE;
            });
        });
    }
}
