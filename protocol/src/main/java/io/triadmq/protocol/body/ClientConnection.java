package io.triadmq.protocol.body;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One connected client.
 *
 * @param clientAddr {@code host:port}
 * @param language name as in the frame's header
 * @param version protocol version number
 * @param messageModel of a consumer; only TriadMQ sends it, because the members of a consumer group may differ
 * @param subscriptions of a consumer: topic to expression, equal for equal filters; only TriadMQ sends it, and stock tools
 *     ignore it
 * @param pops whether the consumer leases single messages and owns no queue; stock peers leave it out
 */
public record ClientConnection(
        String clientId,
        String clientAddr,
        String language,
        int version,
        @Nullable MessageModel messageModel,

        @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> subscriptions,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean pops) {
    public ClientConnection {
        clientId = Absent.text(clientId);
        clientAddr = Absent.text(clientAddr);
        language = Absent.text(language);
        subscriptions = Absent.map(subscriptions);
    }

    /** The connection of a producer. */
    public ClientConnection(String clientId, String clientAddr, String language, int version) {
        this(clientId, clientAddr, language, version, null, Map.of(), /* pops= */ false);
    }
}
