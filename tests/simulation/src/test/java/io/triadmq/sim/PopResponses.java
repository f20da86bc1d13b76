package io.triadmq.sim;

import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.message.StoredMessage;
import io.triadmq.sim.Oracle.Reader;
import io.triadmq.sim.Oracle.Sent;
import io.triadmq.sim.kernel.Network;
import io.triadmq.sim.kernel.Simulation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Counts the POP responses that have carried each message to each consumer group. Each response can use 1 attempt of the message. */
final class PopResponses implements Network.ResponseObserver {
    /** The responses with one message for one consumer group. */
    static final class Counts {
        /** The responses that no waiting request has received. They include those in flight. */
        int lost;

        /** The responses that a member has received. */
        int received;

        /** When a node last sent a response; -1 if none has. */
        long lastSent = -1;
    }

    /** @param messageId the value of {@link Producers#ID_PROPERTY} */
    private record Key(String consumerGroup, String messageId) {}

    private final Simulation sim;
    private final Map<Key, Counts> counts = new HashMap<>();

    PopResponses(Simulation sim) {
        this.sim = sim;
    }

    Counts of(Reader reader, Sent message) {
        return counts.getOrDefault(new Key(reader.name, Integer.toString(message.id)), new Counts());
    }

    @Override
    public void sent(Command request, Command response) {
        for (Counts message : messagesIn(request, response)) {
            message.lost++;
            message.lastSent = sim.nanos();
        }
    }

    @Override
    public void received(String host, Command request, Command response) {
        for (Counts message : messagesIn(request, response)) {
            message.lost--;
            // A follower that forwards a request receives the response too, and sends it again.
            message.received += host.equals(Cluster.CONSUMER_HOST) ? 1 : 0;
        }
    }

    private List<Counts> messagesIn(Command request, Command response) {
        if (request.code() != RequestCode.POP_MESSAGE
                || response.code() != ResponseCode.SUCCESS
                || response.body() == null) {
            return List.of();
        }
        String consumerGroup = request.fields().required("consumerGroup");
        return StoredMessage.decodeAll(response.body()).stream()
                .map(message -> message.property(Producers.ID_PROPERTY))
                .filter(Objects::nonNull)
                .map(id -> counts.computeIfAbsent(new Key(consumerGroup, id), unused -> new Counts()))
                .toList();
    }
}
