package io.triadmq.broker.cluster.catalog;

import io.triadmq.broker.service.catalog.copy.CatalogCopy;
import io.triadmq.broker.service.catalog.copy.CatalogWriter;
import io.triadmq.broker.service.catalog.copy.Inventory;
import io.triadmq.broker.service.catalog.copy.MembershipState;
import io.triadmq.broker.service.catalog.layout.LayoutState;
import io.triadmq.broker.service.catalog.layout.LayoutStore;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.catalog.CatalogRecord;
import io.triadmq.broker.store.catalog.Member;
import io.triadmq.broker.store.catalog.Topic;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.layout.QueueLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Builds the first catalog of a cluster from the topics, consumer groups and users that its broker groups hold. Runs on
 * the leader. Thread-safe.
 *
 * <p>The catalog is the cluster-wide metadata, whose changes one broker group, the owner, decides. To <i>found</i> a
 * cluster is to create that first catalog. A cluster that is not yet <i>used</i> may still be given up to join another
 * one.
 */
public final class ClusterFounder {

    /**
     * The rules that a cluster starts with.
     *
     * @param records the users, rights, quotas, entries of ORDER_TOPIC_CONFIG, write bans of topics, and subscriptions
     * @param isBanned whether a broker group takes no writes
     * @param namespaces whether the namespaces of gRPC clients are separate, unless a catalog has decided that already
     */
    public record InitialRules(List<CatalogRecord> records, Predicate<String> isBanned, boolean namespaces) {
        static final InitialRules NONE = new InitialRules(List.of(), group -> false, /* namespaces= */ true);
    }

    private final TopicTable topics;
    private final GroupTable groups;
    private final Catalog catalog;
    private final MembershipState membershipState;
    private final LayoutStore layouts;
    private final CatalogWriter writer;
    private final Supplier<Member> member;
    private final Supplier<InitialRules> inherited;

    /**
     * @param member this broker group as a member
     * @param inherited the rules that this broker group has stored while it had no catalog
     */
    public ClusterFounder(
            TopicTable topics,
            GroupTable groups,
            Catalog catalog,
            MembershipState membershipState,
            LayoutStore layouts,
            CatalogWriter writer,
            Supplier<Member> member,
            Supplier<InitialRules> inherited) {
        this.topics = topics;
        this.groups = groups;
        this.catalog = catalog;
        this.membershipState = membershipState;
        this.layouts = layouts;
        this.writer = writer;
        this.member = member;
        this.inherited = inherited;
    }

    /**
     * Lists the topics and consumer groups that this broker group brings to a cluster. Each topic keeps its layout
     * epoch, which counts the order-preserving changes of its queues.
     */
    public Inventory inventory() {
        return Inventory.of(topics, groups, catalog, membershipState, member.get(), topic -> {
            LayoutState local = layouts.get(topic.name());
            Topic.Part part = Objects.requireNonNull(topic.parts().get(membershipState.group()));
            Topic drained =
                    topic.with(membershipState.group(), new Topic.Part(part.settings(), local.drainedQueues(), 0));
            return local.epoch() == 0
                    ? topic
                    : drained.with(
                            catalog.hasOwner() ? QueueLayout.NONE : QueueLayout.parse(local.layout()),
                            new Topic.Move(
                                    local.epoch(), local.changeId(), List.of(membershipState.group()), 0, List.of()));
        });
    }

    /**
     * Builds the catalog of a cluster of only this broker group. A broker group that leaves a cluster keeps that
     * cluster's founding level: the feature level at which that cluster was created.
     *
     * @param level this broker group's feature level, the version of its log formats
     */
    public CatalogCopy alone(boolean used, int level) {
        InitialRules rules = catalog.hasOwner() ? InitialRules.NONE : inherited.get();
        List<CatalogRecord> records = new ArrayList<>(writer.decryptedRules());
        records.addAll(rules.records());
        return catalogOf(
                List.of(inventory()),
                new InitialRules(records, rules.isBanned(), rules.namespaces()),
                used,
                catalog.hasOwner() ? catalog.cluster().foundingLevel() : level);
    }

    /** The catalog of a cluster of these broker groups, which an older release has founded. The first is its owner. */
    public CatalogCopy catalogOf(List<Inventory> inventories, InitialRules rules) {
        return catalogOf(inventories, rules, /* used= */ true, 0);
    }

    private CatalogCopy catalogOf(List<Inventory> inventories, InitialRules rules, boolean used, int foundingLevel) {
        List<Inventory> withBans = inventories.stream()
                .map(each -> rules.isBanned().test(each.group())
                        ? new Inventory(
                                each.group(), each.member().with(Member.Ban.IN_FORCE), each.topics(), each.groups())
                        : each)
                .toList();
        boolean namespaces = catalog.hasOwner() ? catalog.cluster().namespaces() : rules.namespaces();
        return Inventory.found(
                withBans, membershipState.clusterName(), rules.records(), used, namespaces, foundingLevel);
    }
}
