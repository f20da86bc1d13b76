package io.triadmq.broker.cluster.catalog;

import io.triadmq.broker.service.catalog.copy.MembershipState;
import io.triadmq.broker.service.catalog.copy.PeerCall;
import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.messaging.group.Coverage;
import io.triadmq.broker.service.messaging.group.GroupMembership;
import io.triadmq.broker.service.messaging.pull.CoalescedCall;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.catalog.Member;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;

/**
 * Reports this broker group's rollouts to the other broker groups, which the wider version of a consumer may not reach.
 *
 * <p>A rollout is the time in which one admitted subscription of a consumer group covers a different one. The report has
 * one member for each admitted subscription. It has only members that are connected to this broker group, so no leader
 * repeats another leader's report. The leader sends it at each change and once a second. After the last rollout it sends
 * one empty report, and then nothing.
 *
 * <p>Each broker group has its own call in flight, so a silent one delays no other. A failure needs no handling: the next
 * report replaces a lost one, and the receiver lets the last one expire. A release before 0.9.0 refuses the call.
 * Thread-safe; never blocks.
 */
public final class RolloutRelay {
    record ReportRollouts(String brokerGroup, Map<String, List<ConsumerMember>> byConsumerGroup)
            implements PeerCall<Boolean> {
        @Override
        public Class<Boolean> answerType() {
            return Boolean.class;
        }
    }

    private final MemberClient peers;
    private final MembershipState cluster;
    private final Leadership leadership;
    private final GroupMembership membership;

    /** The report, by consumer group. Changed only under this object's lock. */
    private final Map<String, List<ConsumerMember>> rollouts = new ConcurrentSkipListMap<>();

    /** By broker group. */
    private final Map<String, CoalescedCall> calls = new ConcurrentHashMap<>();

    /** @param receiver gets the name and the report of another broker group */
    public RolloutRelay(
            MemberClient peers,
            PeerLink link,
            MembershipState cluster,
            Leadership leadership,
            GroupMembership membership,
            BiConsumer<String, Map<String, List<ConsumerMember>>> receiver) {
        this.peers = peers;
        this.cluster = cluster;
        this.leadership = leadership;
        this.membership = membership;
        link.onLeader(ReportRollouts.class, call -> {
            receiver.accept(call.brokerGroup(), call.byConsumerGroup());
            return CompletableFuture.completedFuture(true);
        });
    }

    /** Looks at a consumer group whose members may have changed. */
    public void update(String group) {
        if (refresh(group)) {
            send();
        }
    }

    /**
     * Call it once a second.
     *
     * @param groups the consumer groups that have members
     */
    public void repeat(Iterable<String> groups) {
        rollouts.keySet().forEach(this::update);
        groups.forEach(this::update);
        if (!rollouts.isEmpty()) {
            send();
        }
    }

    /** Returns whether the report has changed. */
    private synchronized boolean refresh(String group) {
        Coverage members = membership.coverage(group);
        if (!leadership.current().leading() || members.coveringFilters().isEmpty()) {
            return rollouts.remove(group) != null;
        }
        List<ConsumerMember> versions = members.oneOfEachAdmittedInterest();
        return !versions.equals(rollouts.put(group, versions));
    }

    /** A drained broker group has nothing left to read, and may be switched off. */
    private void send() {
        for (String other : peers.otherMembers()) {
            if (!cluster.hasState(other, Member.State.DRAINED)) {
                var _ = calls.computeIfAbsent(other, _ -> new CoalescedCall(() -> sendTo(other)))
                        .await();
            }
        }
    }

    private CompletableFuture<Void> sendTo(String other) {
        return leadership.current().leading()
                ? CompletableFuture.allOf(
                        peers.ask(other, new ReportRollouts(cluster.group(), new TreeMap<>(rollouts))))
                : CompletableFuture.allOf();
    }
}
