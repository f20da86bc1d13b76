package io.triadmq.broker.service.messaging.produce;

import io.triadmq.broker.service.messaging.group.ClientSession;
import io.triadmq.protocol.message.HostAddress;
import org.jspecify.annotations.Nullable;

/**
 * One send: a message or a batch for one queue.
 *
 * @param body not copied; the caller must not change it
 * @param bornHost the producer's address
 * @param session the producer's session; null if another node forwarded the send
 * @param oneWay whether the producer waits for no response
 * @param user whose quota the send counts against; null for an unsigned send
 * @param letter the dead letter that the send resends if it is open; else null
 */
@SuppressWarnings("ArrayRecordComponent")
public record ProduceRequest(
        SendHeader header,
        byte[] body,
        HostAddress bornHost,
        @Nullable ClientSession session,
        boolean oneWay,
        @Nullable String user,
        ResentLetters.@Nullable Place letter) {
    /** An unsigned send. */
    public ProduceRequest(
            SendHeader header, byte[] body, HostAddress bornHost, @Nullable ClientSession session, boolean oneWay) {
        this(header, body, bornHost, session, oneWay, null, null);
    }
}
