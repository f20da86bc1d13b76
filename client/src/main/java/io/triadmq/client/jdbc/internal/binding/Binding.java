package io.triadmq.client.jdbc.internal.binding;

import io.triadmq.protocol.internal.ClusterDescription;
import java.util.HexFormat;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Says which cluster gets the rows of a producer group.
 *
 * @param content the stored form: 0 for {@link #NONE}, 1 for {@link #ANY}, and otherwise the first 48 bits of the cluster's id. The
 *     number is negative for a development cluster.
 */
public record Binding(long content) {
    public static final Binding NONE = new Binding(0);

    /** Every regular cluster may get rows. Clusters that share NameServers need this, because one producer can use them all. */
    public static final Binding ANY = new Binding(1);

    /** Returns {@link #NONE} for a cluster without an id. */
    public static Binding to(ClusterDescription cluster) {
        if (!cluster.hasId()) {
            return NONE;
        }
        long number = Math.max(ANY.content + 1, UUID.fromString(cluster.id()).getMostSignificantBits() >>> 16);
        return new Binding(cluster.development() ? -number : number);
    }

    public boolean isDevelopment() {
        return content < 0;
    }

    boolean isRegular() {
        return content > ANY.content;
    }

    boolean namesOneCluster() {
        return isRegular() || isDevelopment();
    }

    /** Compares only the ids, because a cluster can enter and leave development mode. */
    boolean names(ClusterDescription cluster) {
        return cluster.hasId() && Math.abs(to(cluster).content) == Math.abs(content);
    }

    /** Returns the first 13 characters of the cluster's id; null unless the binding names one cluster. */
    public @Nullable String clusterId() {
        if (!namesOneCluster()) {
            return null;
        }
        String digits = HexFormat.of().toHexDigits(Math.abs(content), 12);
        return digits.substring(0, 8) + "-" + digits.substring(8);
    }

    /** Returns a text that can follow "is bound to". */
    public String describe() {
        if (!namesOneCluster()) {
            return equals(NONE) ? "no cluster" : "any cluster outside development mode";
        }
        return (isDevelopment() ? "development cluster " : "cluster ") + clusterId();
    }
}
