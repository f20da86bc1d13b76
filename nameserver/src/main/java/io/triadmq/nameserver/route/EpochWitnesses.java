package io.triadmq.nameserver.route;

import io.triadmq.protocol.identity.GroupIdentity;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * Detects that a cluster has lost the epoch of the route rules that this NameServer holds.
 *
 * <p>A takeover of the cluster's catalog starts a higher epoch. If all members are then restored from earlier backups,
 * the former owner goes on in its lower epoch, so no later rules would ever count as newer. The evidence is the rules
 * that each member sends now, because this NameServer may never have seen a member's earlier store.
 *
 * <p>Owned by {@link KnownClusters}, under the registry's lock.
 */
final class EpochWitnesses {

    /** A leader sends its rules every second while they differ. A member that has caught up sends no more. */
    private static final long RECENT_NANOS = Duration.ofSeconds(5).toNanos();

    /** A restore, a recovery or a wipe gives a broker group another store. */
    private record Store(long founded, long generation) {}

    private record Offer(Store store, boolean hasEpoch, long nanos) {}

    /** By broker group. */
    private final Map<String, Offer> offers = new HashMap<>();

    /**
     * Records that a member has sent rules. A store that has had the epoch keeps it, so that store's older rules are
     * delayed, or come from a node that lags.
     *
     * @param hasEpoch false if the rules have a lower epoch
     */
    void record(String group, GroupIdentity identity, boolean hasEpoch, long nowNanos) {
        Store store = new Store(identity.founded(), identity.generation());
        Offer before = offers.get(group);
        boolean hadEpoch = before != null && before.hasEpoch() && before.store().equals(store);
        offers.put(group, new Offer(store, hasEpoch || hadEpoch, nowNanos));
    }

    /** Whether all these members keep sending a lower epoch, and a restore or a recovery can explain that. */
    boolean isEpochLost(Collection<String> members, long nowNanos) {
        boolean restored = false;
        for (String group : members) {
            Offer offer = offers.get(group);
            if (offer == null || offer.hasEpoch() || nowNanos - offer.nanos() > RECENT_NANOS) {
                return false;
            }
            restored |= offer.store().generation() > 0;
        }
        return restored;
    }

    void retain(Collection<String> members) {
        offers.keySet().retainAll(members);
    }
}
