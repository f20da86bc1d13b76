package io.triadmq.broker.service.messaging.transaction;

import io.triadmq.broker.service.messaging.group.ClientRegistry;
import io.triadmq.broker.service.messaging.group.ClientSession;
import io.triadmq.broker.service.messaging.group.GroupMembership;
import io.triadmq.broker.service.messaging.group.PushTarget;
import io.triadmq.broker.service.messaging.group.TransactionCheck;
import io.triadmq.broker.store.archived.ArchiveReadException;
import io.triadmq.broker.store.model.HalfMessage;
import io.triadmq.broker.store.state.MessageLookup;
import io.triadmq.protocol.message.BodyCompression;
import io.triadmq.protocol.message.HostAddress;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.MessageRecordBuilder;
import io.triadmq.protocol.message.OffsetMessageId;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.transaction.CheckRoute;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a transaction check to one producer of the half message's group, directly or through a follower.
 *
 * <p>A message's checks rotate over the producers, so a dead connection cannot use up all of them. Producers whose
 * heartbeat names the group are preferred, and among them those that have used transactions, because a group may have
 * non-transactional producers too. Thread-safe; reads from disk.
 *
 * <p>The heartbeat counts because RocketMQ's proxy drops checks on the connections that carry its sends. Every fourth
 * check of a message goes to another producer, in case the preferred ones are dead. RocketMQ's plain producers do not
 * say that they cannot answer checks, so they get checks in turn until a member has answered one or sent a half
 * message, and occasionally after that.
 *
 * <p>A {@code TransactionMQProducer} of client 5.5 connects to no broker until it sends, unless its constructor names
 * its topics. Older clients and TriadMQ's client do not need that. A producer that only waits for checks registers with
 * a new leader at its next heartbeat, so it gets none for up to 30 s after a failover.
 */
public final class TransactionCheckSender {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionCheckSender.class);

    /** One in this many checks goes to a producer that is not preferred, because the preferred ones may all be dead. */
    private static final int ANYONE_EVERY = 4;

    private final ClientRegistry clients;
    private final GroupMembership membership;
    private final MessageLookup messages;
    private final HostAddress storeHost;
    private final String brokerName;
    private final BiPredicate<ClientSession, String> mayPublish;

    /**
     * @param storeHost this node's address for clients, part of the message ids
     * @param mayPublish whether a session's user may publish to a topic; only such a session gets that topic's half messages
     */
    public TransactionCheckSender(
            ClientRegistry clients,
            GroupMembership membership,
            MessageLookup messages,
            HostAddress storeHost,
            String brokerName,
            BiPredicate<ClientSession, String> mayPublish) {
        this.clients = clients;
        this.membership = membership;
        this.messages = messages;
        this.storeHost = storeHost;
        this.brokerName = brokerName;
        this.mayPublish = mayPublish;
    }

    /** Returns the producer groups that can receive a check on any node. */
    Set<String> groups() {
        Set<String> groups = clients.groupsToAsk();
        groups.addAll(membership.producerGroupsOfFollowers());
        return groups;
    }

    /** Whether a check for this topic has anybody to go to. A follower checks the rights of its own clients later. */
    public boolean canAsk(String group, String topic) {
        return !targets(group, topic).isEmpty();
    }

    private List<PushTarget> localTargets(String group, String topic) {
        List<PushTarget> targets = new ArrayList<>();
        for (ClientSession session : clients.connectionsOfProducers(group)) {
            if (mayPublish.test(session, topic)) {
                targets.add(session);
            }
        }
        return targets;
    }

    private List<PushTarget> targets(String group, String topic) {
        List<PushTarget> targets = localTargets(group, topic);
        targets.addAll(membership.followersWithProducer(group));
        return targets;
    }

    /** @param checks questions for this message so far, this one included */
    private PushTarget choose(
            List<PushTarget> targets, String group, byte @Nullable [] record, long position, int checks) {
        String route = record == null ? null : CheckRoute.ofRecord(group, record);
        List<PushTarget> withTables = route == null ? targets : preferring(targets, clients.announcedProducers(route));
        // RocketMQ's proxy takes checks only on the connection of its heartbeats, and sends half messages on others.
        List<PushTarget> best =
                preferring(preferring(withTables, clients.announcedProducers(group)), clients.answering(group));
        List<PushTarget> others = targets.stream()
                .filter(Predicate.not(Set.copyOf(best)::contains))
                .toList();
        if (others.isEmpty()) {
            return inTurn(best, position, checks);
        }
        return checks % ANYONE_EVERY == 0
                ? inTurn(others, position, checks / ANYONE_EVERY)
                : inTurn(best, position, checks - checks / ANYONE_EVERY);
    }

    /** Returns the preferred targets, or all targets if none is preferred. */
    private static List<PushTarget> preferring(List<PushTarget> targets, Set<ClientSession> preferred) {
        List<PushTarget> found = targets.stream().filter(preferred::contains).toList();
        return found.isEmpty() ? targets : found;
    }

    /** Rotates per message. With a shared counter, all checks of one message could reach the same producer. */
    private static PushTarget inTurn(List<PushTarget> targets, long position, int turn) {
        return targets.get(Math.floorMod(Long.hashCode(position) + turn, targets.size()));
    }

    /**
     * Whether a check would be counted and never sent: the message has to come from the archive first, or this host cannot expand
     * it for a gRPC producer, whose producer group is the topic's name.
     */
    boolean mustWait(HalfMessage half) {
        try {
            byte[] record = messages.readHalf(half);
            return record != null
                    && half.producerGroup().equals(MessageRecord.topic(record, 0))
                    && BodyCompression.hostFault(MessageRecord.sysFlag(record, 0)) != null;
        } catch (IOException e) {
            return e instanceof ArchiveReadException;
        }
    }

    /** The answer comes as END_TRANSACTION, or never. */
    void ask(HalfMessage half) {
        try {
            byte[] record = messages.readHalf(half);
            if (record == null) {
                LOG.error(
                        "the half message at position {} cannot be read, its producers cannot be asked",
                        half.position());
                return;
            }
            List<PushTarget> targets = targets(half.producerGroup(), MessageRecord.topic(record, 0));
            ClientSession sender = connectedSender(record);
            if (sender != null && targets.contains(sender) && half.checks() % 2 == 1) {
                sender.checkTransaction(question(half, record, /* senderConnected= */ true));
            } else if (!targets.isEmpty()) {
                int turn = sender == null ? half.checks() : half.checks() / 2;
                choose(targets, half.producerGroup(), record, half.position(), turn)
                        .checkTransaction(question(half, record, sender != null));
            }
        } catch (IOException | RuntimeException e) {
            LOG.error("cannot send a transaction check for the half message at position {}", half.position(), e);
        }
    }

    /**
     * The sender of a database transaction gets every second check. After a failover of the database, only the sender knows whether
     * the old primary can still commit.
     */
    @Nullable
    ClientSession connectedSender(byte[] record) {
        String clientId = MessageProperties.get(MessageRecord.properties(record, 0), PropertyName.TRANSACTION_SENDER);
        return clientId == null ? null : clients.requester(clientId);
    }

    private TransactionCheck question(HalfMessage half, byte[] record, boolean senderConnected) {
        String topic = MessageRecord.topic(record, 0);
        String id = MessageProperties.get(MessageRecord.properties(record, 0), PropertyName.UNIQ_KEY);
        return new TransactionCheck(
                half.producerGroup(),
                brokerName,
                topic,
                half.position(),
                id,
                OffsetMessageId.format(storeHost, half.position()),
                half.checks(),
                recordFor(half, record, senderConnected));
    }

    private byte[] recordFor(HalfMessage half, byte[] record, boolean senderConnected) {
        int propertiesLength = MessageRecord.propertiesLength(record, 0);
        String added = senderConnected ? MessageProperties.append("", PropertyName.SENDER_CONNECTED, "true") : "";
        byte[] count = MessageProperties.append(
                        added, PropertyName.TRANSACTION_CHECK_TIMES, Integer.toString(half.checks()))
                .getBytes(StandardCharsets.US_ASCII);
        boolean room = propertiesLength + 1 + count.length <= MessageRecord.MAX_PROPERTIES_BYTES;
        return MessageRecordBuilder.of(record, 0)
                .queueId(half.queue().number())
                .queueOffset(half.position())
                .physicalOffset(half.position())
                .storeTimestamp(half.storeTime())
                .storeHost(storeHost)
                .moreProperties(room ? count : new byte[0])
                .build();
    }

    /** On a follower, forwards the leader's transaction check to a local producer. */
    public void passOn(TransactionCheck question) {
        String group = question.producerGroup();
        List<PushTarget> targets = localTargets(group, Objects.requireNonNullElse(question.topic(), ""));
        if (targets.isEmpty()) {
            LOG.debug("the producers of {} have disconnected, so a transaction check is dropped", group);
            return;
        }
        choose(targets, group, question.record(), question.position(), question.checks())
                .checkTransaction(question);
    }
}
