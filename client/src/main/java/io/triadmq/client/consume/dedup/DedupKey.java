package io.triadmq.client.consume.dedup;

import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.TriadClientException;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.SysFlag;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a message for a {@link DedupStore}: by its id, and also by its content if the id may be reused.
 *
 * <p>RocketMQ's clients keep the id in the message object. An application that changes the object and sends it again
 * therefore gives different messages one id. The <i>content</i> that tells them apart is the body, the tag, the index
 * keys and the sharding key.
 *
 * <p>Two keys stand for the same message if their ids are equal, unless both have a content and the contents differ.
 *
 * <p>{@code once}, {@code markOnce} and {@code markAll} compare the topic, the id and the content of a message, and
 * {@code OnceListener.byMessageId} the id and the content. {@code OnceListener.by}, and every method that takes a key
 * as a string, compare only that key. The consumer logs a warning at the first reused id.
 *
 * <p>TriadMQ's producers give every send a new id, also for an import or a copy of a received message. They say so in a
 * system flag, and consumers then compare no content. The same holds for the {@code message_id} of an outbox row.
 * Retries and resent dead letters keep the id, the content and the flag. Any other message costs a SHA-256 digest, and
 * a second row in the table of marks. A batch inserts these rows with one more statement. The clean-up keeps them an
 * hour longer, and keeps the row of an id as long as the id gets new contents.
 *
 * <p>One object that is sent twice without a change counts as one message, because a retry looks the same. A mark
 * without a content matches every message with its id. {@code compareContent(false)} writes such marks, and so does a
 * message of TriadMQ's producers. If a RocketMQ client forwards such a message with other bodies, let it use another
 * topic or a new {@code Message}. The consumer logs each message that it skips without a comparison, the first one as a
 * warning.
 *
 * <p>A {@code DedupStore} of your own compares only ids, unless it overrides the methods that take a {@code DedupKey}.
 * The consumer logs these skips too. The database can refuse concurrent calls with one id: above READ COMMITTED while
 * the id is new, on PostgreSQL under SERIALIZABLE, and once an hour when a call updates the id's row. The consumer
 * retries these messages.
 *
 * @param id the message's id, or a key of the application
 * @param content a digest of the message's content; null if the id alone identifies the message
 */
public record DedupKey(String id, @Nullable String content) {
    /** The producer group of a {@code JdbcProducer} ends with the id of its database. */
    private static final Pattern JDBC_PRODUCER_GROUP = Pattern.compile(".+-db[0-9a-f]{12}");

    /** Returns a key that stands for every message with this id, whatever its content. */
    public static DedupKey of(String id) {
        return new DedupKey(id, null);
    }

    /**
     * Returns the key of a message. It has no content if a producer of TriadMQ has sent the message, or if the body
     * cannot be decompressed.
     *
     * @param id the message's id, alone or together with its topic
     */
    public static DedupKey of(String id, ReceivedMessage message) {
        boolean idIsUnique = (message.sysFlag() & SysFlag.UNIQUE_ID) != 0 || isFromJdbcProducer(message);
        return new DedupKey(id, idIsUnique ? null : contentOf(message));
    }

    /**
     * Recognizes the messages of an older release's outbox, which lack the flag. Their id may be one that the
     * application chose. The properties alone prove nothing, because RocketMQ's clients forward them. A plain producer
     * then drops the transaction's flag, and a transactional one writes its own producer group.
     */
    private static boolean isFromJdbcProducer(ReceivedMessage message) {
        return SysFlag.transaction(message.sysFlag()) == SysFlag.TRANSACTION_COMMIT
                && message.property(PropertyName.SHARED_TRANSACTION_ID) != null
                && JDBC_PRODUCER_GROUP
                        .matcher(Objects.requireNonNullElse(message.property(PropertyName.PRODUCER_GROUP), ""))
                        .matches();
    }

    /** Stored marks depend on this digest, so it must never change. */
    private static @Nullable String contentOf(ReceivedMessage message) {
        MessageDigest digest = Digests.sha256();
        for (String field : new String[] {message.tag(), message.keys(), message.shardingKey()}) {
            // No property contains U+0002.
            digest.update((Objects.requireNonNullElse(field, "") + '\u0002').getBytes(StandardCharsets.UTF_8));
        }
        try {
            // The body comes from a copy of the message, because the application may have written to the original's
            // array.
            return HexFormat.of()
                    .formatHex(digest.digest(message.afterLocalAttempts(0).body()));
        } catch (TriadClientException reportedIfTheEffectReadsTheBody) {
            return null;
        }
    }

    /** Whether both keys stand for the same message. */
    boolean matches(DedupKey other) {
        return id.equals(other.id) && (content == null || other.content == null || content.equals(other.content));
    }
}
