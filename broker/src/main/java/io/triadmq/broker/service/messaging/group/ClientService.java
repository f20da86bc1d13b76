package io.triadmq.broker.service.messaging.group;

import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.protocol.body.ConsumerData;
import io.triadmq.protocol.body.HeartbeatData;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.body.ProducerData;
import io.triadmq.protocol.message.NameRules;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Registers and unregisters clients. Every node does this for itself: consumers send heartbeats to all nodes, so a new leader
 * already knows them. Thread-safe; never blocks.
 */
public final class ClientService {
    private final ClientRegistry clients;
    private final GroupMembership membership;
    private final BiFunction<String, Set<String>, @Nullable String> subscriptionRefusal;
    private final Consumer<String> groupAnnounced;
    private final BiConsumer<ClientSession, String> consumerLeft;

    /**
     * @param subscriptionRefusal gets a consumer group and its topics, and says why the cluster-wide metadata has no
     *     room for them; null if it has
     * @param groupAnnounced gets each consumer group of a heartbeat, to create the group and its retry topic, and to
     *     track its subscriptions
     * @param consumerLeft gets the session and consumer group of a consumer that unregisters, to end its long polls
     */
    public ClientService(
            ClientRegistry clients,
            GroupMembership membership,
            BiFunction<String, Set<String>, @Nullable String> subscriptionRefusal,
            Consumer<String> groupAnnounced,
            BiConsumer<ClientSession, String> consumerLeft) {
        this.clients = clients;
        this.membership = membership;
        this.subscriptionRefusal = subscriptionRefusal;
        this.groupAnnounced = groupAnnounced;
        this.consumerLeft = consumerLeft;
    }

    /**
     * Replaces what the client has registered on this session.
     *
     * @return for each consumer group in which the client's subscription conflicts with older members, the reason. The client
     *     is registered anyway, and gets queues as soon as the conflict ends
     */
    public Outcome<List<String>> heartbeat(ClientSession session, HeartbeatData data, String language, int version) {
        return heartbeat(session, data, language, version, null);
    }

    /** @param digest identifies the encoded data, the language and the version, for {@link #registered} */
    public Outcome<List<String>> heartbeat(
            ClientSession session, HeartbeatData data, String language, int version, @Nullable String digest) {
        String problem = problemOf(data);
        if (problem != null) {
            return Outcome.refused(Cause.INVALID_REQUEST, problem);
        }
        String address = session.address();
        List<ConsumerMember> consumers = data.consumerDataSet().stream()
                .map(consumer -> ConsumerMember.of(consumer, data.clientID(), address, language, version))
                .toList();
        List<String> producers =
                data.producerDataSet().stream().map(ProducerData::groupName).toList();
        Set<String> withoutChecks = data.producerDataSet().stream()
                .filter(ProducerData::withoutChecks)
                .map(ProducerData::groupName)
                .collect(Collectors.toSet());
        return register(
                session,
                new Heartbeat(
                        data.clientID(), language, version, producers, withoutChecks, consumers, data.withoutSub()),
                digest);
    }

    /** The heartbeat that is registered on this session, if it had this digest; otherwise null. */
    public @Nullable Heartbeat registered(ClientSession session, String digest) {
        return clients.registered(session, digest);
    }

    /** As {@link #heartbeat}, for a heartbeat that has been validated. */
    public Outcome<List<String>> register(ClientSession session, Heartbeat heartbeat, @Nullable String digest) {
        for (ConsumerMember consumer : heartbeat.consumers()) {
            String refusal = consumer.messageModel() == MessageModel.CLUSTERING
                    ? subscriptionRefusal.apply(
                            consumer.group(), consumer.subscriptions().keySet())
                    : null;
            if (refusal != null) {
                return Outcome.refused(Cause.OVERLOADED, refusal);
            }
        }
        if (!clients.register(session, heartbeat, digest)) {
            return Outcome.refused(Cause.OVERLOADED, "no memory for these subscriptions: " + clients.budget());
        }
        heartbeat.consumers().forEach(consumer -> groupAnnounced.accept(consumer.group()));
        return Outcome.done(heartbeat.consumers().stream()
                .flatMap(consumer -> membership.refusal(consumer.group(), heartbeat.clientId()).stream())
                .toList());
    }

    /** For each consumer group of a heartbeat in which a member with a wider subscription gets this client's queues, the reason. */
    public List<String> displacements(String clientId, List<String> groups) {
        return groups.stream()
                .flatMap(group -> membership.displacement(group, clientId).stream())
                .toList();
    }

    private static @Nullable String problemOf(HeartbeatData data) {
        if (data.clientID().isEmpty()) {
            return "a heartbeat without clientID";
        }
        int groups = data.producerDataSet().size() + data.consumerDataSet().size();
        if (groups > Heartbeat.MAX_GROUPS) {
            return "a heartbeat with " + groups + " groups, at most " + Heartbeat.MAX_GROUPS;
        }
        int subscriptions = data.consumerDataSet().stream()
                .mapToInt(consumer -> consumer.subscriptionDataSet().size())
                .sum();
        if (subscriptions > Heartbeat.MAX_SUBSCRIPTIONS) {
            return "a heartbeat with " + subscriptions + " subscriptions, at most " + Heartbeat.MAX_SUBSCRIPTIONS;
        }
        for (ConsumerData consumer : data.consumerDataSet()) {
            String problem = NameRules.oldGroupProblem(consumer.groupName());
            if (problem != null) {
                return problem;
            }
        }
        return null;
    }

    /** Removes the client on this session from a producer group, a consumer group, or both. */
    public void unregister(
            ClientSession session, String clientId, @Nullable String producerGroup, @Nullable String consumerGroup) {
        clients.unregister(session, clientId, producerGroup, consumerGroup);
        if (consumerGroup != null) {
            consumerLeft.accept(session, consumerGroup);
        }
    }
}
