package io.triadmq.broker.service.messaging.produce;

import static io.triadmq.protocol.message.MessageProperties.NAME_SEPARATOR;
import static io.triadmq.protocol.message.MessageProperties.PAIR_SEPARATOR;

import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.PropertyName;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Extracts the properties that the broker needs from a sent message, in one pass. If a name occurs twice, the last
 * value wins. One instance per message; not thread-safe.
 */
final class SendProperties {
    /** The timer properties, in RocketMQ's order of precedence. */
    private static final List<String> TIMER_NAMES =
            List.of(PropertyName.TIMER_DELAY_SEC, PropertyName.TIMER_DELAY_MS, PropertyName.TIMER_DELIVER_MS);

    /** The delivery time that Alibaba Cloud's client sets in {@code setStartDeliverTime}. */
    static final String START_DELIVER_TIME = "__STARTDELIVERTIME";

    /** Stock clients add this default to every message, so it is not stored. */
    private static final String WAITS = PropertyName.WAIT + NAME_SEPARATOR + "true";

    @Nullable
    String tag;

    /** The client's own id of the message. */
    @Nullable
    String uniqKey;

    /** Name of the property that asks for a delivery at a later time; null when there is none. */
    @Nullable
    String delayedBy;

    /** Value of that property. */
    String delay = "";

    /** The value of {@link #START_DELIVER_TIME}; null if not set. See {@link DelayedSends#withStartTime}. */
    @Nullable
    String startDeliverTime;

    /** The value of {@code TIMER_DEL_UNIQKEY}, which names a delayed message to remove; else null. */
    @Nullable
    String deletes;

    /** Delay level asked for; 0 when none. */
    int delayLevel;

    /** Whether the delay level is left over from an earlier delivery of a forwarded message, and so must be ignored. */
    private boolean servedLevel;

    /** The message's priority, or -1 if it has none. */
    long priority = -1;

    /** A half message: it waits for its resolution. */
    boolean transactional;

    /** The producer group that answers transaction checks; null if not set. */
    @Nullable
    String producerGroup;

    /** The delay before the first transaction check; -1 if not set. */
    long checkImmunitySeconds = -1;

    /** Id of the client that waits for a reply to this message; null when nobody does. */
    @Nullable
    String replyTo;

    /** The value of {@link PropertyName#TIME_TO_LIVE}; null if not set. */
    @Nullable
    String timeToLive;

    /** The value of {@link PropertyName#WAITED_MILLIS}; null if not set. */
    @Nullable
    String waited;

    /** The value of {@link PropertyName#EXPIRY} from an earlier delivery; null if not set. */
    @Nullable
    String expiry;

    /** Whether it has one of the {@link DeliveryProperties}. */
    boolean wasDelivered;

    /** The properties to store, without the transient ones. */
    final String text;

    SendProperties(String given) {
        boolean clean = true;
        int wait = -1;
        int start = 0;
        int middle = -1;
        while (start < given.length()) {
            int end = given.indexOf(PAIR_SEPARATOR, start);
            end = end < 0 ? given.length() : end;
            middle = MessageProperties.endOfName(given, start, middle);
            boolean complete = middle > start && middle + 1 < end;
            if (complete) {
                look(given, start, middle, end);
            }
            clean &= complete && !given.startsWith(PropertyName.TRANSIENT_PREFIX, start);
            if (given.startsWith(WAITS, start) && end == start + WAITS.length()) {
                wait = start;
            }
            start = end + 1;
        }
        String kept = given;
        if (!clean) {
            kept = cleaned(given);
        } else if (wait >= 0) {
            kept = without(given, wait, wait + WAITS.length());
        }
        text = servedLevel ? MessageProperties.remove(kept, PropertyName.DELAY) : kept;
    }

    private static String without(String text, int start, int end) {
        return end == text.length()
                ? text.substring(0, Math.max(0, start - 1))
                : text.substring(0, start).concat(text.substring(end + 1));
    }

    private void look(String text, int start, int middle, int end) {
        int length = middle - start;
        // The first character and the length rule out nearly everything without making a string.
        switch (text.charAt(start)) {
            case 'T' -> {
                lookAtT(text, start, middle, end, length);
            }
            case 'U' -> {
                if (is(text, start, length, PropertyName.UNIQ_KEY)) {
                    uniqKey = text.substring(middle + 1, end);
                }
            }
            case 'P' -> {
                if (is(text, start, length, PropertyName.PRODUCER_GROUP)) {
                    producerGroup = text.substring(middle + 1, end);
                }
                wasDelivered |= is(text, start, length, DeliveryProperties.POP_RECEIPT);
            }
            case 'O' -> {
                wasDelivered |= is(text, start, length, PropertyName.ORIGIN_MESSAGE_ID);
            }
            case '1' -> {
                wasDelivered |= is(text, start, length, DeliveryProperties.FIRST_POP_TIME);
            }
            case 'C' -> {
                if (is(text, start, length, PropertyName.CHECK_IMMUNITY_TIME)) {
                    checkImmunitySeconds = natural(text.substring(middle + 1, end));
                }
            }
            case 'D' -> {
                if (is(text, start, length, PropertyName.DELAY)) {
                    servedLevel = text.startsWith(DelayedSends.SERVED, middle + 1);
                    delayLevel = servedLevel ? 0 : level(text.substring(middle + 1, end));
                }
            }
            case 'R' -> {
                if (is(text, start, length, PropertyName.REPLY_TO_CLIENT)) {
                    replyTo = text.substring(middle + 1, end);
                }
                wasDelivered |= is(text, start, length, PropertyName.RETRY_TOPIC);
            }
            case '_' -> {
                if (is(text, start, length, PropertyName.PRIORITY)) {
                    priority = natural(text.substring(middle + 1, end));
                } else if (is(text, start, length, START_DELIVER_TIME)) {
                    startDeliverTime = text.substring(middle + 1, end);
                } else if (is(text, start, length, PropertyName.WAITED_MILLIS)) {
                    waited = text.substring(middle + 1, end);
                } else if (is(text, start, length, PropertyName.EXPIRY)) {
                    expiry = text.substring(middle + 1, end);
                    wasDelivered = true;
                }
            }
            default -> {}
        }
    }

    private void lookAtT(String text, int start, int middle, int end, int length) {
        if (is(text, start, length, PropertyName.TAGS)) {
            tag = text.substring(middle + 1, end);
        } else if (is(text, start, length, PropertyName.TRANSACTION_PREPARED)) {
            transactional = text.substring(middle + 1, end).equalsIgnoreCase("true");
        } else if (is(text, start, length, PropertyName.TIME_TO_LIVE)) {
            timeToLive = text.substring(middle + 1, end);
        } else if (is(text, start, length, PropertyName.TIMER_DEL_UNIQKEY)) {
            deletes = text.substring(middle + 1, end);
        } else if (is(text, start, length, PropertyName.TIMER_DELIVER_MS)
                || is(text, start, length, PropertyName.TIMER_DELAY_MS)
                || is(text, start, length, PropertyName.TIMER_DELAY_SEC)) {
            String name = text.substring(start, middle);
            if (delayedBy == null || TIMER_NAMES.indexOf(name) <= TIMER_NAMES.indexOf(delayedBy)) {
                delayedBy = name;
                delay = text.substring(middle + 1, end);
            }
        }
    }

    private static boolean is(String text, int start, int length, String name) {
        return length == name.length() && text.startsWith(name, start);
    }

    private static int level(String value) {
        try {
            return Math.max(0, Integer.parseInt(value.trim()));
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    /** Parses a non-negative number. Returns -1 for anything else. */
    private static long natural(String value) {
        try {
            return Math.max(-1, Long.parseLong(value.trim()));
        } catch (NumberFormatException e) {
            return -1;
        }
    }

    private static String cleaned(String given) {
        Map<String, String> pairs = MessageProperties.parse(given);
        pairs.keySet().removeIf(name -> name.startsWith(PropertyName.TRANSIENT_PREFIX));
        return MessageProperties.format(pairs);
    }
}
