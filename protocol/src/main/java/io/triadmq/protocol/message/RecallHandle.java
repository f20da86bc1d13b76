package io.triadmq.protocol.message;

import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * The handle for recalling a delayed message: URL-safe Base64 of {@code v1 topic brokerName deliverMillis uniqKey}
 * (protocol/PROTOCOL.md#message-ids). TriadMQ's brokers add the position of the message; stock clients read the first
 * parts only and send the text back as it is.
 *
 * @param deliverMillis when it would be delivered, milliseconds since 1970
 * @param position of the message's record in the CommitLog; -1 when the handle has none
 */
public record RecallHandle(String topic, String brokerName, long deliverMillis, String uniqueKey, long position) {
    private static final String VERSION = "v1";
    private static final int STOCK_PARTS = 5;

    /** @throws MessageFormatException if {@code text} is no such handle */
    public static RecallHandle parse(String text) {
        try {
            String[] parts = new String(Base64.getUrlDecoder().decode(text), StandardCharsets.UTF_8).split(" ", -1);
            boolean stock = parts.length == STOCK_PARTS;
            if ((stock || parts.length == STOCK_PARTS + 1) && parts[0].equals(VERSION)) {
                long position = stock ? -1 : Long.parseLong(parts[STOCK_PARTS]);
                return new RecallHandle(parts[1], parts[2], Long.parseLong(parts[3]), parts[4], position);
            }
        } catch (IllegalArgumentException e) {
            throw new MessageFormatException("recall handle '" + text + "' cannot be decoded: " + e.getMessage(), e);
        }
        throw new MessageFormatException("recall handle '" + text + "' should hold '" + VERSION
                + " topic brokerName deliverMillis uniqueKey [position]'");
    }

    /** The handle's text. */
    public String format() {
        String text = String.join(" ", VERSION, topic, brokerName, Long.toString(deliverMillis), uniqueKey);
        if (position >= 0) {
            text += " " + position;
        }
        return Base64.getUrlEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
