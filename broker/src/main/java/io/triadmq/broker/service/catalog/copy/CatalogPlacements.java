package io.triadmq.broker.service.catalog.copy;

import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.catalog.CatalogRecord;
import io.triadmq.broker.store.catalog.Cluster;
import io.triadmq.broker.store.catalog.Topic;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.protocol.cluster.RouteRules;
import io.triadmq.protocol.layout.QueueLayout;
import io.triadmq.protocol.message.SystemTopic;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Answers which broker groups ("members") the cluster has and where each topic's queues are. It reads the local copy of
 * the catalog, the cluster-wide metadata. A topic's "part" is its settings in one member.
 *
 */
public final class CatalogPlacements implements Placements {

    /** How many of a member's topics a message to the operator names. */
    private static final int NAMED_TOPICS = 3;

    private final Catalog catalog;

    public CatalogPlacements(Catalog catalog) {
        this.catalog = catalog;
    }

    @Override
    public SortedSet<String> members() {
        return catalog.hasOwner() ? catalog.cluster().active() : new TreeSet<>();
    }

    @Override
    public SortedMap<String, TopicSettings> placement(String name) {
        SortedMap<String, TopicSettings> placement = new TreeMap<>();
        Topic topic = catalog.topic(name);
        if (topic != null) {
            topic.parts().forEach((group, part) -> placement.put(group, part.settings()));
            placement.keySet().retainAll(members());
        }
        return placement;
    }

    @Override
    public Stream<String> topicsAfter(String name) {
        return catalog.all(Topic.PREFIX, Topic.class).map(Topic::name).dropWhile(each -> each.compareTo(name) <= 0);
    }

    @Override
    public QueueLayout layout(String name) {
        Topic topic = catalog.topic(name);
        return topic == null ? QueueLayout.NONE : QueueLayout.parse(topic.layout());
    }

    @Override
    public SortedSet<String> subscribers(String topic) {
        return catalog.subscriptions(topic)
                .map(CatalogRecord.Subscription::group)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Override
    public boolean isDeleted(String topic) {
        return catalog.deletion(/* ofTopic= */ true, topic) != null
                && catalog.topic(topic) == null
                && !SystemTopic.isRetry(topic)
                && !SystemTopic.isDeadLetter(topic);
    }

    @Override
    public boolean hasLeft(String topic, String group) {
        return !placement(topic).containsKey(group);
    }

    @Override
    public Map<String, String> orderEntries() {
        return catalog.all(CatalogRecord.OrderEntry.PREFIX, CatalogRecord.OrderEntry.class)
                .collect(Collectors.toMap(CatalogRecord.OrderEntry::topic, CatalogRecord.OrderEntry::text));
    }

    @Override
    public SortedMap<String, String> expected() {
        SortedMap<String, String> expected = new TreeMap<>();
        for (String group : members()) {
            List<String> names = catalog.all(Topic.PREFIX, Topic.class)
                    .filter(topic -> topic.parts().containsKey(group))
                    .map(Topic::name)
                    .limit(NAMED_TOPICS + 1)
                    .toList();
            if (!names.isEmpty()) {
                expected.put(
                        group,
                        String.join(", ", names.subList(0, Math.min(NAMED_TOPICS, names.size())))
                                + (names.size() > NAMED_TOPICS ? " and more" : ""));
            }
        }
        return expected;
    }

    /** The part of the catalog that the NameServers serve: members, write bans and order entries. */
    public RouteRules routeRules() {
        Cluster cluster = catalog.cluster();
        Function<Predicate<String>, List<String>> groups =
                chosen -> cluster.members().keySet().stream().filter(chosen).toList();
        return new RouteRules(
                cluster.id(),
                cluster.name(),
                cluster.epoch(),
                cluster.sequence(),
                groups.apply(cluster::hasMember),
                groups.apply(group -> !cluster.hasMember(group)),
                expected(),
                groups.apply(group -> cluster.hasMember(group)
                        && cluster.memberMatches(group, member -> member.ban().inRoutes())),
                catalog.all(CatalogRecord.TopicBan.PREFIX, CatalogRecord.TopicBan.class)
                        .map(CatalogRecord.TopicBan::topic)
                        .toList(),
                orderEntries());
    }
}
