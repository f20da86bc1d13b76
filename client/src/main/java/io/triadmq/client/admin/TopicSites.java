package io.triadmq.client.admin;

import io.triadmq.protocol.body.TopicConfig;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds the broker groups that hold a topic, and its settings in each, for a {@link TopicPlan}. The <i>targets</i> are
 * the broker groups that the change names. A target that is down is looked up in the catalog, the cluster-wide metadata
 * of which every broker group has a copy. Immutable once built.
 */
final class TopicSites {
    /**
     * Broker groups that share a catalog.
     *
     * @param targets those that the change names
     * @param running those that can take a request, the targets first
     */
    record Cluster(Set<String> targets, List<String> running) {}

    private final AdminCalls calls;
    private final String topic;
    private final List<String> running;
    private final SortedMap<String, TopicConfig> settings = new TreeMap<>();

    /** For each target with a catalog, a running broker group that has that catalog. */
    private final Map<String, String> sources = new TreeMap<>();

    private final boolean complete;

    TopicSites(AdminCalls calls, String topic, Set<String> targets) {
        this.calls = calls;
        this.topic = topic;
        ClusterCatalog catalog = new ClusterCatalog(calls);
        this.running = catalog.availableGroups();
        Map<String, Optional<TopicConfig>> own = new TreeMap<>();
        for (String target : targets) {
            boolean runs = isRunning(target);
            for (String source : runs ? List.of(target) : running) {
                Optional<Map<String, TopicConfig>> placement =
                        catalog.placementAt(source, topic).filter(found -> runs || found.containsKey(target));
                if (placement.isPresent()) {
                    placement.get().forEach((group, config) -> settings.putIfAbsent(group, config));
                    sources.put(target, source);
                    break;
                }
            }
            if (runs || !sources.containsKey(target)) {
                calls.catalog().requireMember(target);
                own.put(target, new TopicSettings(calls).get(topic, target));
            }
        }
        // The catalog lacks the topics that are local to a broker group.
        own.forEach((group, found) -> settings.compute(group, (name, copy) -> found.orElse(null)));
        this.complete = sources.keySet().containsAll(targets);
    }

    boolean isRunning(String group) {
        return running.contains(group);
    }

    @Nullable
    TopicConfig settingsIn(String group) {
        return settings.get(group);
    }

    /** Those of the first broker group by name; null for a new topic. */
    @Nullable
    TopicConfig anySettings() {
        return settings.isEmpty() ? null : settings.get(settings.firstKey());
    }

    Map<String, TopicConfig> settings() {
        return Collections.unmodifiableMap(settings);
    }

    Set<String> holders() {
        return settings.keySet();
    }

    boolean hasTopic() {
        return !settings.isEmpty()
                || (!complete && new TopicSettings(calls).route(topic).isPresent());
    }

    /** A running broker group with the target's catalog; null if the target has none. */
    @Nullable
    String sourceOf(String target) {
        return sources.get(target);
    }

    /** The targets that have a catalog. NameServers can serve several clusters. */
    Collection<Cluster> clusters() {
        Map<String, String> clusterOf = new TreeMap<>();
        calls.groups().forEach(group -> clusterOf.put(group.brokerName(), group.cluster()));
        Map<String, Set<String>> targets = new TreeMap<>();
        sources.forEach(
                (target, source) -> targets.computeIfAbsent(clusterOf.getOrDefault(source, ""), name -> new TreeSet<>())
                        .add(target));
        return targets.values().stream()
                .map(names -> new Cluster(
                        names, names.stream().map(sources::get).distinct().toList()))
                .toList();
    }
}
