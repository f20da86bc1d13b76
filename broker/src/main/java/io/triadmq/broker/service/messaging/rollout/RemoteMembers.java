package io.triadmq.broker.service.messaging.rollout;

import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.messaging.group.Coverage;
import io.triadmq.broker.service.messaging.group.GroupMembership;
import io.triadmq.broker.service.messaging.group.Interest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Keeps the members that the leaders of other broker groups report during a rollout, and compares them with this broker
 * group's own members.
 *
 * <p>A member with a wider subscription may not reach this broker group, for example because of a firewall rule. The
 * narrower members would then skip its messages here. So the {@link RolloutTracker} and the {@link RolloutMonitor} count
 * a reported member as present. A reported member never enters the member list, and causes no member's refusal.
 *
 * <p>The reports are only in the leader's memory. Thread-safe; never touches the disk.
 */
public final class RemoteMembers {
    /** A leader repeats its report every second, so an older report is from a leader that has died or is cut off. */
    private static final Duration REPORT_KEPT = Duration.ofSeconds(5);

    private record Report(Map<String, List<ConsumerMember>> byConsumerGroup, long receivedNanos) {}

    private final GroupMembership membership;
    private final Predicate<String> hasQueues;
    private final LongSupplier nanoClock;

    /** The latest report of each other broker group. */
    private final Map<String, Report> reports = new ConcurrentSkipListMap<>();

    /** @param hasQueues whether consumers can read a topic in this broker group */
    public RemoteMembers(GroupMembership membership, Predicate<String> hasQueues, LongSupplier nanoClock) {
        this.membership = membership;
        this.hasQueues = hasQueues;
        this.nanoClock = nanoClock;
    }

    /** Replaces a broker group's report. Returns the consumer groups that the old or the new report names. */
    public Set<String> replace(String brokerGroup, Map<String, List<ConsumerMember>> byConsumerGroup) {
        Report previous = reports.put(brokerGroup, new Report(byConsumerGroup, nanoClock.getAsLong()));
        Set<String> named = new TreeSet<>(byConsumerGroup.keySet());
        if (previous != null) {
            named.addAll(previous.byConsumerGroup().keySet());
        }
        return named;
    }

    /**
     * Compares a consumer group's own and reported members. The reports count only while a reported member wants messages
     * of this broker group that no own member takes. So they have no effect once both versions have connected here.
     */
    Coverage coverage(String group) {
        Coverage own = membership.coverage(group);
        long now = nanoClock.getAsLong();
        List<ConsumerMember> reported = reports.values().stream()
                .filter(report -> now - report.receivedNanos() < REPORT_KEPT.toNanos())
                .flatMap(report -> report.byConsumerGroup().getOrDefault(group, List.of()).stream())
                .toList();
        return reported.stream().anyMatch(member -> wantsMore(member, own))
                ? membership.coverageWith(group, reported)
                : own;
    }

    private boolean wantsMore(ConsumerMember member, Coverage own) {
        return new Interest(member)
                .filters().entrySet().stream()
                        .filter(wanted -> hasQueues.test(wanted.getKey()))
                        .anyMatch(wanted -> own.admittedFilters(wanted.getKey()).stream()
                                .noneMatch(filter -> filter.covers(wanted.getValue())));
    }
}
