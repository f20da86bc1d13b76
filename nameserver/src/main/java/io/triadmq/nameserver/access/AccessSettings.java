package io.triadmq.nameserver.access;

import io.triadmq.protocol.command.SecondSecret;
import io.triadmq.protocol.command.SecretProbe;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.protocol.transport.RequestHandler;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Whether a NameServer requires signatures, and the secret that it shares with the brokers.
 *
 * @param enabled registrations and changes must be signed
 * @param accessKey of the node credentials; empty when none are set
 * @param secretKey of the node credentials; empty when none are set
 * @param secondSecret the secret that is accepted too while the node credentials are rotated; otherwise null
 * @param statedOff whether the configuration has {@code authenticationEnabled=false}, written out
 * @param authorizing whether the configuration has {@code authorizationEnabled=true}
 * @param bindAddressUnset whether the server listens on all addresses only by default, which does not ask for remote callers
 */
public record AccessSettings(
        boolean enabled,
        String accessKey,
        String secretKey,
        @Nullable SecondSecret secondSecret,
        boolean statedOff,
        boolean authorizing,
        boolean bindAddressUnset) {
    public static final String ENABLED_KEY = "authenticationEnabled";
    public static final String CREDENTIALS_KEY = "innerClientAuthenticationCredentials";

    /**
     * No authentication is configured, so the NameServer serves only loopback. {@code OPEN.withEnabled(false)} lets it
     * serve everybody, as {@code authenticationEnabled=false} does in a file.
     */
    public static final AccessSettings OPEN = new AccessSettings(
            /* enabled= */ false,
            "",
            "",
            null,
            /* statedOff= */ false,
            /* authorizing= */ false,
            /* bindAddressUnset= */ false);

    private static final String FORM = "{\"accessKey\":\"...\",\"secretKey\":\"...\"}";

    /** The secrets with which a broker may sign. */
    List<String> acceptedSecrets() {

        return secondSecret == null ? List.of(secretKey) : List.of(secretKey, secondSecret.value());
    }

    /** Answers each {@link SecretProbe}, and passes all other requests on. */
    public RequestHandler answeringProbes(RequestHandler next) {
        List<String> accepted = enabled ? acceptedSecrets() : List.of();
        return (connection, request, responder) -> {
            if (request.code() == TriadCode.PROBE_NODE_SECRET) {
                responder.respond(SecretProbe.answer(request, accessKey, accepted, secretKey));
            } else {
                next.handle(connection, request, responder);
            }
        };
    }

    /** Sets {@code authenticationEnabled}. False states that the NameServer is open, unless authorization is on. */
    public AccessSettings withEnabled(boolean on) {
        return new AccessSettings(
                on || authorizing, accessKey, secretKey, secondSecret, !on, authorizing, bindAddressUnset);
    }

    /** Sets {@code authorizationEnabled}. As on a broker, true implies authentication in any order of the keys. */
    public AccessSettings withAuthorization(boolean on) {
        return new AccessSettings(on || enabled, accessKey, secretKey, secondSecret, statedOff, on, bindAddressUnset);
    }

    /** Sets {@link #bindAddressUnset}. */
    public AccessSettings withBindAddressUnset(boolean unset) {
        return new AccessSettings(enabled, accessKey, secretKey, secondSecret, statedOff, authorizing, unset);
    }

    /** @throws IllegalArgumentException on a bad value; the message does not repeat it */
    public AccessSettings withCredentials(String json) {
        JsonNode tree = parse(json);
        String name = tree.path("accessKey").asString("");
        String secret = tree.path("secretKey").asString("");
        if (name.isEmpty() || secret.isEmpty()) {
            throw new IllegalArgumentException(CREDENTIALS_KEY + " should be " + FORM + ", as on the brokers");
        }
        SecondSecret second = SecondSecret.of(field -> tree.path(field).asString(""));
        return new AccessSettings(enabled, name, secret, second, statedOff, authorizing, bindAddressUnset);
    }

    private static JsonNode parse(String json) {
        JsonMapper mapper = JsonMappers.plain();
        try {
            return mapper.readTree(json);
        } catch (JacksonException quotesTheSecret) {
            return mapper.missingNode();
        }
    }

    /** @throws IllegalArgumentException if no broker could register with these settings */
    public void requireComplete() {
        if (enabled && secretKey.isEmpty()) {
            throw new IllegalArgumentException(ENABLED_KEY + "=true needs " + CREDENTIALS_KEY + "=" + FORM
                    + ", with the same value as on the brokers");
        }
    }

    /** The settings for display, with the secret masked. */
    public Map<String, String> shown() {
        Map<String, String> shown = new LinkedHashMap<>();
        shown.put(ENABLED_KEY, Boolean.toString(enabled));

        String masked = secondSecret == null
                ? "(secret)"
                : "(secret, with " + secondSecret.kind().field() + ")";
        shown.put(CREDENTIALS_KEY, secretKey.isEmpty() ? "" : masked);
        return shown;
    }

    @Override
    public String toString() {
        return shown().toString();
    }
}
