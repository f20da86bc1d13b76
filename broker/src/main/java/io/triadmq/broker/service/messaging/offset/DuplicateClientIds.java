package io.triadmq.broker.service.messaging.offset;

import io.triadmq.broker.service.messaging.group.ClientRegistry;
import io.triadmq.broker.service.messaging.group.ClientSession;
import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.upkeep.condition.NodeConditions;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.env.Environment;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives queue locks to only one of the consumers that share a client id, and reports such ids. RocketMQ's clients before 4.9
 * build the id from address and process id, which containers have in common.
 *
 * <p>The log knows a lock's owner by its id alone. So the node that the consumers are connected to tells them apart by their
 * connections: the connection that asks for locks keeps that right while it is open and goes on asking. When no connection
 * has it, the one with the oldest heartbeats gets it, so that the choice survives a change of leader.
 *
 * <p>With a load balancer, one consumer has two connections to some node: its own, and the one on which it asks for locks.
 * The first to ask then gets the right.
 *
 * <p>Thread-safe.
 */
public final class DuplicateClientIds {

    private static final String ADVICE =
            "give each consumer its own instance name (setInstanceName, or -Drocketmq.client.name)";

    /** Clients choose the names. Beyond this, a new consumer is told from its duplicate by heartbeats only. */
    private final int maxHolders = Environment.current().tableSize(100_000, 160);

    private record Member(String group, String clientId) {}

    private record Holder(ClientSession connection, long askedNanos) {}

    private final ClientRegistry clients;
    private final NodeConditions conditions;
    private final LongSupplier nanoClock;
    private final int connectionsPerConsumer;

    /** Guarded by this. */
    private final Map<Member, Holder> holders = new HashMap<>();

    /** @param loadBalanced whether routes name a load balancer beside the nodes */
    public DuplicateClientIds(
            ClientRegistry clients, NodeConditions conditions, LongSupplier nanoClock, boolean loadBalanced) {
        this.connectionsPerConsumer = loadBalanced ? 2 : 1;
        this.clients = clients;
        this.conditions = conditions;
        this.nanoClock = nanoClock;
    }

    /**
     * Whether the session may lock or unlock for this client id. Reports a refusal as a node condition.
     *
     * @param locks true for a lock request, false for an unlock request
     */
    public boolean admits(ClientSession session, String group, String clientId, boolean locks) {
        Member member = new Member(group, clientId);
        ClientSession rival = admit(member, session, locks);
        if (rival == null || (!locks && isSameConsumer(member, rival, session))) {
            return true;
        }
        conditions.report(refused(member, rival, session), ClientRegistry.RECENT);
        return false;
    }

    /** Old clients lock on a second connection, but send a one-way unlock on the one with their heartbeats. */
    private boolean isSameConsumer(Member member, ClientSession holder, ClientSession connection) {
        List<ClientSession> withId = clients.connectionsOf(member.group).stream()
                .filter(each -> {
                    ConsumerMember on = clients.memberOn(each, member.group);
                    return on != null && on.clientId().equals(member.clientId);
                })
                .toList();
        return withId.equals(List.of(connection))
                && connection.equals(clients.oldestConnectionOf(member.group, member.clientId))
                && clients.memberOn(holder, member.group) == null;
    }

    /** Returns the other connection that has the right to this member's locks; null when this one has it. */
    private synchronized @Nullable ClientSession admit(Member member, ClientSession connection, boolean locks) {
        ClientSession rival = rival(member, connection);
        if (rival == null && locks && (holders.size() < maxHolders || holders.containsKey(member))) {
            holders.put(member, new Holder(connection, nanoClock.getAsLong()));
        }
        return rival;
    }

    private @Nullable ClientSession rival(Member member, ClientSession connection) {
        ClientSession oldest = clients.oldestConnectionOf(member.group, member.clientId);
        if (oldest == null) {
            return null; // RocketMQ's proxy forwards no heartbeats, and uses several connections per consumer.
        }
        Holder holder = holders.get(member);
        if (holder != null && isActive(holder)) {
            return holder.connection.equals(connection) ? null : holder.connection;
        }
        if (connectionsPerConsumer > 1) {
            return null;
        }
        // Old clients ask for locks on a second connection, which has no heartbeats to compare.
        return oldest.equals(connection) || clients.memberOn(connection, member.group) == null ? null : oldest;
    }

    private boolean isActive(Holder holder) {
        return holder.connection.isOpen()
                && nanoClock.getAsLong() - holder.askedNanos <= ClientRegistry.RECENT.toNanos();
    }

    /** Forgets holders that have stopped, and returns the duplicates that heartbeats show. For the timer thread. */
    public List<NodeCondition> look() {
        synchronized (this) {
            holders.values().removeIf(holder -> !isActive(holder));
        }
        return clients.duplicates().stream()
                .filter(members -> members.size() > connectionsPerConsumer)
                .filter(members -> members.get(0).messageModel() != MessageModel.BROADCASTING)
                .map(DuplicateClientIds::shared)
                .toList();
    }

    private static NodeCondition shared(List<ConsumerMember> members) {
        ConsumerMember first = members.get(0);
        return ConditionKind.DUPLICATE_CLIENT_ID
                .of(
                        first.clientId(),
                        "the consumers of group " + first.group() + " at "
                                + String.join(
                                        ", ",
                                        members.stream()
                                                .map(ConsumerMember::address)
                                                .toList())
                                + " share the client id " + first.clientId()
                                + ", so they take the same queues: messages are consumed twice, or only one of them gets queue locks",
                        ADVICE)
                .withConsumerGroup(first.group());
    }

    private static NodeCondition refused(Member member, ClientSession holder, ClientSession other) {
        return ConditionKind.DUPLICATE_CLIENT_ID
                .of(
                        member.clientId,
                        "the consumer of group " + member.group + " at " + other.address()
                                + " gets no queue locks, because the one at " + holder.address()
                                + " has the same client id " + member.clientId,
                        ADVICE)
                .withConsumerGroup(member.group);
    }
}
