package io.triadmq.nameserver.route;

import io.triadmq.protocol.budget.Budget;
import io.triadmq.protocol.cluster.RouteRules;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the heap of broker groups, their nodes and topics, and the clusters' rules. At the limit, a known broker group
 * can still reconnect its nodes and replace its topic table. Each method that admits something throws an
 * {@link IllegalArgumentException} if there is no room. Owned by {@link Registry}, under its lock.
 *
 * <p>A NameServer has metrics for its budgets, but no conditions. Apart from this budget, it uses up to a tenth of its
 * heap to index the routes that TriadMQ's clients watch, at 200 to 400 bytes per client and topic. A client that does
 * not fit still learns of every change, but fetches all its routes each time.
 */
final class RegistrationBudget {
    /** The memory of 16 nodes. Up to this size, a known broker group may add nodes even at the limit. */
    private static final long LARGEST_GROUP_BYTES = 16L * (GroupMembers.NODE_BYTES + GroupMembers.MEMBER_ID_BYTES);

    private static final int RULE_BYTES = 100;

    final Budget budget;
    private final Map<String, GroupMembers> groups;

    /** By the cluster's id. */
    private final Map<String, Long> ruleBytes = new HashMap<>();

    /** @param groups the registry's, which this class only reads */
    RegistrationBudget(Map<String, GroupMembers> groups) {
        this.groups = groups;
        this.budget = new Budget("registration", Long.MAX_VALUE, groups::size);
    }

    /**
     * Admits a node's registration (claim).
     *
     * @param members null for a new broker group
     * @param roster the ids of the broker group's nodes
     */
    void admitClaim(@Nullable GroupMembers members, Claim claim, Set<String> roster) {
        if (members == null) {
            admit(
                    GroupMembers.GROUP_BYTES
                            + GroupMembers.NODE_BYTES
                            + (long) GroupMembers.MEMBER_ID_BYTES * roster.size(),
                    Long.MAX_VALUE);
        } else {
            long more = members.growth(claim, roster);
            // A known broker group of normal size may exceed the limit (0). An oversized one may not (MAX_VALUE).
            admit(more, members.memberBytes() + more <= LARGEST_GROUP_BYTES ? 0 : Long.MAX_VALUE);
        }
    }

    /** A refusal drops the sender's earlier chunks, so that another node's table can be completed. */
    void admitChunk(TopicTables tables, Object sender, long version, List<TopicQueues> part) {
        try {
            admit(TopicTables.bytesOfChunk(part), tables.excess(sender, version, part));
        } catch (IllegalArgumentException full) {
            tables.forget(sender);
            throw full;
        }
    }

    void admitChanges(TopicTables tables, List<TopicQueues> changed, List<String> deleted) {
        long more = tables.growth(changed, deleted);
        admit(more, tables.bytes() + more);
    }

    void admitRules(RouteRules rules) {
        Long held = ruleBytes.get(rules.clusterId());
        long bytes = bytesOf(rules);
        admit(bytes - (held == null ? 0 : held), held == null ? Long.MAX_VALUE : bytes);
    }

    void setRules(List<RouteRules> all) {
        ruleBytes.clear();
        all.forEach(rules -> ruleBytes.put(rules.clusterId(), bytesOf(rules)));
    }

    private static long bytesOf(RouteRules rules) {
        return Stream.of(
                        List.of(rules.clusterId(), rules.clusterName()),
                        rules.members(),
                        rules.forgotten(),
                        rules.closedGroups(),
                        rules.closedTopics(),
                        rules.expected().keySet(),
                        rules.expected().values(),
                        rules.orderEntries().keySet(),
                        rules.orderEntries().values())
                .flatMap(Collection::stream)
                .mapToLong(text -> RULE_BYTES + text.length())
                .sum();
    }

    void measure() {
        budget.set(ruleBytes.values().stream().mapToLong(Long::longValue).sum()
                + groups.values().stream()
                        .mapToLong(each -> GroupMembers.GROUP_BYTES
                                + each.memberBytes()
                                + each.tables().bytes())
                        .sum());
    }

    /**
     * Reserves memory, or throws. The budget has some headroom beyond its limit for requesters that use little.
     *
     * @param more the additional bytes
     * @param own the bytes that count as the requester's use: 0 always qualifies for the headroom, and {@code
     *     Long.MAX_VALUE} never does
     */
    private void admit(long more, long own) {
        if (more > 0) {
            measure();
            if (!budget.tryAdd(more, own)) {
                throw new IllegalArgumentException("this NameServer has no memory for this: " + budget
                        + "; stop the brokers that do not belong here, or give the NameServer more heap");
            }
        }
    }
}
