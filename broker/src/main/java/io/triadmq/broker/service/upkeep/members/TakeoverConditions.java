package io.triadmq.broker.service.upkeep.members;

import io.triadmq.broker.service.messaging.group.ClientRegistry;
import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.messaging.group.MemberTimeouts;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.state.LiveRoster;
import io.triadmq.protocol.body.ConsumeType;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.raftlog.Roster;
import io.triadmq.raftlog.jraft.SealableLog;
import io.triadmq.raftlog.jraft.identity.Fork;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Reports what an operator still has to do after a site takeover. Thread-safe; never blocks.
 *
 * <p>After a takeover without a proof, {@code consumer-may-skip} lasts until the old site has returned and no store is
 * set aside. A node that has just returned names the consumer groups only after their next heartbeat. No node can see a
 * consumer that is connected only to the old site, or one that goes from the surviving site to the old one and back.
 */
public final class TakeoverConditions {
    private final SealableLog log;
    private final LiveRoster roster;
    private final Leadership leadership;
    private final ClientRegistry clients;
    private final MemberTimeouts timeouts;
    private final BooleanSupplier hasStoreAside;

    public TakeoverConditions(
            SealableLog log,
            LiveRoster roster,
            Leadership leadership,
            ClientRegistry clients,
            MemberTimeouts timeouts,
            BooleanSupplier hasStoreAside) {
        this.log = log;
        this.roster = roster;
        this.leadership = leadership;
        this.clients = clients;
        this.timeouts = timeouts;
        this.hasStoreAside = hasStoreAside;
    }

    public List<NodeCondition> conditions() {
        List<Fork> takeovers = log.forks().forks();
        if (takeovers.isEmpty()) {
            return List.of();
        }
        List<NodeCondition> found = new ArrayList<>();
        Fork.Order last = takeovers.get(takeovers.size() - 1).order();
        boolean leads = leadership.current().leading();
        if (leads) {
            addMissingVotes(found, last);
        }
        boolean oldSiteMayServe =
                leads && !last.proven() && !log.absentMembers().isEmpty();
        if (oldSiteMayServe || hasStoreAside.getAsBoolean()) {
            takeovers.stream()
                    .filter(takeover -> !takeover.order().proven())
                    .reduce((earlier, later) -> later)
                    .ifPresent(lossy -> addUnprotectedConsumers(found, lossy));
        }
        return found;
    }

    /** The tools cannot tell these learners from a standby. */
    private void addMissingVotes(List<NodeCondition> found, Fork.Order takeover) {
        List<String> waiting = roster.current().members().stream()
                .filter(member -> !member.voter() && takeover.homeVoters().contains(member.id()))
                .map(Roster.Member::id)
                .toList();
        if (!waiting.isEmpty()) {
            found.add(ConditionKind.ZONE_AT_RISK.of(
                    takeover.zone(),
                    "the takeover by zone " + takeover.zone() + " has left " + String.join(", ", waiting)
                            + " without a vote, so the loss of that zone could lose messages",
                    "start those nodes with their stores, and run triad site return with their zone"));
        }
    }

    /** Consumers send their heartbeats to every node, so this node's own clients are enough. */
    private void addUnprotectedConsumers(List<NodeCondition> found, Fork takeover) {
        // If both sites took over, their logs parted before this takeover.
        Instant time = takeover.sharedUntil()
                .orElse(Instant.ofEpochMilli(takeover.generation()))
                .truncatedTo(ChronoUnit.SECONDS);
        clients.clientIds().stream()
                .filter(client -> !timeouts.isStatedBy(client))
                .flatMap(client -> clients.membershipsOf(client).stream())
                .filter(TakeoverConditions::keepsItsOwnOffset)
                .map(ConsumerMember::group)
                .distinct()
                .forEach(group -> found.add(ConditionKind.CONSUMER_MAY_SKIP.of(
                        group,
                        "consumer group " + group + " has RocketMQ broadcasting or pull consumers, which skip messages"
                                + " if they have read at the site that a takeover gave up",
                        "stop those consumers or block the old site, and move their offsets back to before " + time
                                + ", as docs/operate/site-takeover.md#accepting-a-loss describes")));
    }

    private static boolean keepsItsOwnOffset(ConsumerMember member) {
        return member.consumeType() == ConsumeType.CONSUME_ACTIVELY
                || (member.messageModel() == MessageModel.BROADCASTING && !member.pops());
    }
}
