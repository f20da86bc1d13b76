package io.triadmq.client.route;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.protocol.message.NamespacedNames;
import io.triadmq.protocol.message.StoredMessage;

/**
 * Separates the topics and groups of some clients from those of others. On the wire, their names start with {@code SPACE%},
 * as with RocketMQ's clients. The application and most of this client use them without that prefix. System names have no
 * prefix.
 */
public final class Namespace {
    /** Names are on the wire as they are. */
    public static final Namespace NONE = new Namespace("");

    private final String prefix;

    private Namespace(String prefix) {
        this.prefix = prefix;
    }

    /** @throws IllegalArgumentException if it is not a valid prefix of a name */
    public static Namespace of(String name) {
        return new Namespace(NamespacedNames.prefixOf(name));
    }

    /** The name that brokers know a topic or group by. */
    public String onWire(String name) {
        return NamespacedNames.add(prefix, name);
    }

    /** Converts a name on the wire to the application's name. */
    public String inHere(String name) {
        return NamespacedNames.remove(prefix, name);
    }

    /**
     * Wraps a fetched record for the application.
     *
     * @param queue the record's queue, without the namespace
     */
    public ReceivedMessage received(StoredMessage stored, MessageQueue queue) {
        ReceivedMessage message = new ReceivedMessage(stored, queue);
        return prefix.isEmpty() ? message : message.sentTo(inHere(message.topic()));
    }

    /** As {@link #received(StoredMessage, MessageQueue)}, for a record of a pull's or a pop's response. */
    public ReceivedMessage received(StoredMessage stored, MessageQueue queue, boolean lanesInUse) {
        ReceivedMessage message = received(stored, queue);
        return lanesInUse ? message.withLanesInUse() : message;
    }

    /** Wraps a record that a broker has pushed, as in a transaction check. */
    public ReceivedMessage received(StoredMessage stored, String brokerName) {
        return received(stored, new MessageQueue(inHere(stored.topic()), brokerName, stored.queueId()));
    }

    /** Adds the namespace to a queue, for a request. */
    public io.triadmq.protocol.body.MessageQueue onWire(MessageQueue queue) {
        return new io.triadmq.protocol.body.MessageQueue(onWire(queue.topic()), queue.brokerName(), queue.queueId());
    }

    /** Removes the namespace from a queue in a response. */
    public MessageQueue inHere(io.triadmq.protocol.body.MessageQueue queue) {
        return new MessageQueue(inHere(queue.topic()), queue.brokerName(), queue.queueId());
    }
}
