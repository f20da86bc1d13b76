package io.triadmq.client.jdbc.internal.binding;

import io.triadmq.protocol.internal.ClusterDescription;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Holds what the broker groups in an instance's routes have said about their clusters. They usually name one cluster.
 *
 * <p>A new broker group has an id of its own until it joins a cluster. Its id is <i>settled</i> once it can no longer change by itself.
 * The package's comment defines regular and development clusters.
 *
 * @param byBrokerGroup not empty
 * @param complete whether every broker group in the routes has answered
 */
public record ClusterView(SortedMap<String, ClusterDescription> byBrokerGroup, boolean complete) {
    /** Whether all broker groups run in development mode. One regular broker group makes the view regular. */
    boolean isDevelopment() {
        return all().allMatch(ClusterDescription::development);
    }

    /** Whether a broker group of a regular cluster does not tell its cluster, or can still go back to a release that does not. */
    boolean needsUpgrade() {
        return all().anyMatch(cluster -> !cluster.development() && !cluster.finalized());
    }

    Optional<ClusterDescription> find(Binding binding) {
        return all().filter(binding::names).findFirst();
    }

    /** Returns the view of one cluster's broker groups. The id has the form of {@link Binding#clusterId}. */
    public Optional<ClusterView> only(String clusterId) {
        SortedMap<String, ClusterDescription> members = new TreeMap<>(byBrokerGroup);
        members.values()
                .removeIf(cluster -> !clusterId.equals(Binding.to(cluster).clusterId()));
        return members.isEmpty() ? Optional.empty() : Optional.of(new ClusterView(members, complete));
    }

    /** Returns a binding for each regular cluster that rows can be bound to. An id that may still change is left out. */
    public List<Binding> regularClusters() {
        return all().filter(cluster -> cluster.settled() && !cluster.development())
                .map(Binding::to)
                .distinct()
                .toList();
    }

    /** Returns the binding that gives the rows to these brokers. It is {@link Binding#NONE} while they cannot be bound yet. */
    public Binding binding() {
        if (isDevelopment()) {
            // New broker groups join a settled cluster, or else the cluster of the first broker group by name.
            return Binding.to(all().filter(ClusterDescription::settled)
                    .findFirst()
                    .or(() -> all().findFirst())
                    .orElseThrow());
        }
        List<Binding> clusters = regularClusters();
        if (clusters.isEmpty() || needsUpgrade()) {
            return Binding.NONE;
        }
        return clusters.size() == 1 ? clusters.get(0) : Binding.ANY;
    }

    public String describe() {
        return all().map(ClusterView::describe).distinct().collect(Collectors.joining(" and "));
    }

    static String describe(ClusterDescription cluster) {
        return cluster.hasId()
                ? Binding.to(cluster).describe() + " (" + cluster.name() + ")"
                : "a cluster that reports no id";
    }

    private Stream<ClusterDescription> all() {
        return byBrokerGroup.values().stream();
    }
}
