package io.triadmq.broker.service.layout;

import io.triadmq.broker.store.state.Losses;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Holds a topic's keyed sends after an accepted loss, such as a restore, until the leader has compared its layout epoch with the
 * other running broker groups. If the log has lost a change, the leader repeats it first. Thread-safe; never blocks.
 */
public final class LostChanges {
    private final Losses losses;
    private final Placements placements;
    private final LayoutCoordinator coordinator;
    private final LayoutPeers peers;

    /** By topic: the last loss that it was checked for. */
    private final Map<String, Long> checked = new ConcurrentHashMap<>();

    private final Set<String> checking = ConcurrentHashMap.newKeySet();

    public LostChanges(Losses losses, Placements placements, LayoutCoordinator coordinator, LayoutPeers peers) {
        this.losses = losses;
        this.placements = placements;
        this.coordinator = coordinator;
        this.peers = peers;
    }

    /** Starts the check if it is due. The producer's retry repeats a check that has failed. */
    public boolean holds(String topic) {
        long loss = losses.last();
        if (!losses.anyWithin(Losses.RECENT)
                || checked.getOrDefault(topic, 0L) == loss
                || placements.brokerGroups(topic).size() < 2) {
            return false;
        }
        if (checking.add(topic)) {
            var unused = LayoutStore.DONE
                    .thenCompose(started -> peers.statuses(placements.brokerGroups(topic), topic))
                    .thenCompose(statuses -> LayoutCoordinator.hasLostChange(statuses)
                            ? coordinator.followSettings(topic)
                            : LayoutStore.DONE)
                    .thenRun(() -> checked.put(topic, loss))
                    .whenComplete((done, failure) -> checking.remove(topic));
        }
        return true;
    }
}
