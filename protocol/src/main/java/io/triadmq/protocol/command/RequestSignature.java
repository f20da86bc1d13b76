package io.triadmq.protocol.command;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Set;
import java.util.TreeMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates clients (protocol/PROTOCOL.md#signatures): each request carries an access key, and a signature over
 * all header fields and the body that only the owner of its secret can compute.
 */
public final class RequestSignature {
    public static final String ACCESS_KEY = "AccessKey";
    static final String SIGNATURE = "Signature";

    private static final String ALGORITHM = "HmacSHA1";

    /** Saves the provider look-up and the buffers of a new instance for each request. */
    private static final ThreadLocal<Mac> MACS = ThreadLocal.withInitial(RequestSignature::newMac);

    private static final String QUERY_FLAG = "_UNIQUE_KEY_QUERY";

    /** Protocol version of RocketMQ 4.9.3. Java clients up to it leave {@link #QUERY_FLAG} out of the signature. */
    private static final int LAST_WITH_UNSIGNED_QUERY_FLAG = 399;

    /**
     * RocketMQ's Java client adds these fields after signing, unless it repeats a request. They grant nothing: the zone only chooses the
     * node that a pull's response suggests, and no server reads the mode.
     */
    private static final Set<String> ZONE_FIELDS = Set.of(PullField.ZONE, "__ZONE_MODE");

    private RequestSignature() {}

    /** The request as this client sends it: a copy, with its own signature instead of any other. */
    public static Command sign(Command request, String accessKey, String secretKey) {
        HeaderFields fields = new HeaderFields(request.fields().size() + 2);
        request.fields().forEach((name, value) -> {
            if (!name.equals(ACCESS_KEY) && !name.equals(SIGNATURE)) {
                fields.append(name, value);
            }
        });
        fields.append(ACCESS_KEY, accessKey);
        fields.append(SIGNATURE, of(fields, request.body(), secretKey));
        return request.copy().withFields(fields);
    }

    /** Whether the request was signed with this secret. */
    public static boolean isSignedWith(Command request, String secretKey) {
        String given = request.fields().get(SIGNATURE);
        if (given == null) {
            return false;
        }
        return (hasZoneField(request) && matches(given, without(ZONE_FIELDS, request), request, secretKey))
                || matches(given, request.fields(), request, secretKey)
                || (mayOmitQueryFlag(request)
                        && matches(given, without(Set.of(QUERY_FLAG), request), request, secretKey));
    }

    private static boolean matches(String signature, HeaderFields fields, Command request, String secretKey) {
        return MessageDigest.isEqual(
                signature.getBytes(StandardCharsets.UTF_8),
                of(fields, request.body(), secretKey).getBytes(StandardCharsets.UTF_8));
    }

    /** Clients in other languages report such a version too and may sign the flag, so both forms are accepted. */
    private static boolean mayOmitQueryFlag(Command request) {
        return request.code() == RequestCode.QUERY_MESSAGE && request.version() <= LAST_WITH_UNSIGNED_QUERY_FLAG;
    }

    private static boolean hasZoneField(Command request) {
        for (String name : ZONE_FIELDS) {
            if (request.fields().get(name) != null) {
                return true;
            }
        }
        return false;
    }

    private static HeaderFields without(Set<String> names, Command request) {
        HeaderFields fields = new HeaderFields();
        request.fields().forEach((name, value) -> {
            if (!names.contains(name)) {
                fields.append(name, value);
            }
        });
        return fields;
    }

    private static String of(HeaderFields fields, byte @Nullable [] body, String secretKey) {
        TreeMap<String, String> sorted = new TreeMap<>();
        // Of two fields with one name handlers read the first: were the last one signed, anybody could add one before
        // it.
        fields.forEach(sorted::putIfAbsent);
        sorted.remove(SIGNATURE);
        Mac mac = MACS.get();
        try {
            mac.init(new SecretKeySpec(secretKey.getBytes(StandardCharsets.UTF_8), ALGORITHM));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(ALGORITHM + " takes any key but an empty one", e);
        }
        mac.update(String.join("", sorted.values()).getBytes(StandardCharsets.UTF_8));
        return Base64.getEncoder().encodeToString(body == null ? mac.doFinal() : mac.doFinal(body));
    }

    private static Mac newMac() {
        try {
            return Mac.getInstance(ALGORITHM);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has " + ALGORITHM, e);
        }
    }
}
