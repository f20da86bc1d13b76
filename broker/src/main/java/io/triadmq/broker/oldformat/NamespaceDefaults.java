package io.triadmq.broker.oldformat;

import io.triadmq.protocol.cluster.ClusterSetting;
import io.triadmq.protocol.cluster.ClusterSettings;

/**
 * Decides whether the cluster separates the namespaces of gRPC clients.
 *
 * <p>The setting is kept in a last-writer-wins map, in which the version with the highest <i>stamp</i> wins. A broker
 * group's founding time is the time of its creation.
 *
 * <p>Release 0.2.0 ignored namespaces, so a cluster that it founded must go on ignoring them, also in broker groups
 * that are added later. The cluster's oldest broker group therefore decides the default: the stamp of a default falls
 * with the founding time. Every such stamp is far below that of an operator's change.
 *
 * @param founded the founding time of the cluster's oldest broker group, in milliseconds
 */
record NamespaceDefaults(long founded) {
    static final String KEY = "option/separateGrpcNamespaces";

    /** In the year 2286. */
    private static final long LAST_MILLIS = 10_000_000_000_000L;

    /** The defaults of one broker group. A later one replaces an earlier one. */
    private static final int UPGRADED = 1;

    private static final int NEW = 2;
    private static final int NEW_IN_UPGRADED_CLUSTER = 3;

    private long stamp(int rank) {
        return Math.max(0, LAST_MILLIS - founded) * NEW_IN_UPGRADED_CLUSTER + rank;
    }

    /** The version that the first leader of a new broker group stores. */
    ClusterSetting atFounding() {
        return new ClusterSetting(KEY, stamp(NEW), "true");
    }

    boolean separates(ClusterSettings stored) {
        ClusterSetting setting = stored.get(KEY);
        return setting != null && setting.stamp() > stamp(UPGRADED) && "true".equals(setting.value());
    }
}
