package io.triadmq.broker.remoting.access;

import io.triadmq.broker.service.access.Need;
import io.triadmq.broker.service.access.Requirement;
import io.triadmq.protocol.command.Command;
import org.jspecify.annotations.Nullable;

/**
 * The senders and rights that {@link AccessGate} requires for a request while authentication is on.
 *
 * @param message the second check, for a request that names or finds stored messages; null for other requests
 * @param part the rights that suffice for the user's own part of a list; null for a request that has no part
 */
public record AccessRule(
        Senders senders,
        Rights rights,
        @Nullable MessageRule message,
        @Nullable Rights part) {
    /** For a code that the broker does not know. */
    public static final AccessRule UNDECLARED = users(Rights.cluster(Need.Action.UPDATE));

    /** Which senders the gate admits. */
    public enum Senders {
        /** Unsigned requests too. */
        ANYBODY,
        /** Only nodes of this broker group. */
        NODES,
        /** Super users and nodes. No rule admits another user. */
        SUPER_USERS,
        /** Users, who need the rights when authorization is on. */
        USERS,
        /** Users, who need the rights even when authorization is off. */
        AUTHORIZED_USERS,
        /** As {@link #USERS}, and {@link SuperUserGuard} protects super users and passwords. */
        ACCOUNT_ADMINISTRATORS
    }

    /** How the gate learns the topic of the messages that a request concerns. */
    public enum MessageSource {
        /** The response holds the records. */
        RESPONSE,
        /** The header field {@code offset} is a record's position. */
        OFFSET_FIELD,
        /** The header field {@code msgId} is an offset message id. */
        MESSAGE_ID_FIELD,
        /** The header field {@code commitLogOffset} is a half message's position. */
        HALF_MESSAGE
    }

    /** @param rights evaluated with the stored message's topic in the header field {@code topic} */
    public record MessageRule(MessageSource source, Rights rights) {
        Requirement of(String topic, String cluster) {
            return rights.of(Command.request(0).with("topic", topic), cluster);
        }
    }

    public static AccessRule users(Rights rights) {
        return new AccessRule(Senders.USERS, rights, null, null);
    }

    public static AccessRule of(Senders senders, Rights rights) {
        return new AccessRule(senders, rights, null, null);
    }

    /** Also requires rights on the topic of each stored message. A topic in the header proves nothing about a position. */
    public AccessRule andOnMessage(MessageSource source, Rights onTopic) {
        return new AccessRule(senders, rights, new MessageRule(source, onTopic), part);
    }

    /**
     * Lets a user without the rights ask for its own part of a list. The request's handler must build that part.
     *
     * @param remaining what the user still needs, such as a right on a topic that the request names
     */
    public AccessRule orPart(Rights remaining) {
        return new AccessRule(senders, rights, message, remaining);
    }
}
