package io.triadmq.broker.grpc.base;

import io.grpc.Metadata;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Computes and verifies the signatures in a call's metadata.
 *
 * <p>An SDK signs only a timestamp, so one recorded call gives all of its user's rights until the password changes, and
 * only {@code tls.server.mode=enforcing} protects against that.
 *
 * <p>A node signs the calls that it forwards, with the client's address, and another broker group refuses them if its
 * node credentials differ.
 */
public final class Signatures {
    private static final List<Metadata.Key<String>> SIGNED_BY_NODE =
            List.of(Headers.HOP, Headers.BROKER_GROUP, Headers.FORWARDED_FOR, Headers.CLIENT_ID, Headers.AUTHORIZATION);

    /** The Rust SDK sends RFC 3339, and the others send {@code yyyyMMddTHHmmssZ}. */
    private static final Pattern TIME = Pattern.compile(
            "\\d{8}T\\d{6}Z" + "|\\d{4}-\\d\\d-\\d\\d[Tt]\\d\\d:\\d\\d:\\d\\d(\\.\\d{1,9})?([Zz]|[+-]\\d\\d:\\d\\d)");

    private static final ThreadLocal<Mac> SDK_MAC = ThreadLocal.withInitial(() -> newMac("HmacSHA1"));
    private static final ThreadLocal<Mac> NODE_MAC = ThreadLocal.withInitial(() -> newMac("HmacSHA256"));

    private Signatures() {}

    /** Remoting signs with the same key and algorithm, so a signature of any other text must not count as a login. */
    public static boolean isTime(@Nullable String text) {
        return text != null && TIME.matcher(text).matches();
    }

    /** The user in an {@code authorization} header; null when it names none. */
    public static @Nullable String userOf(@Nullable String authorization) {
        String credential = field(authorization, "Credential=");
        int slash = credential == null ? -1 : credential.indexOf('/');
        return credential == null || slash < 0 ? credential : credential.substring(0, slash);
    }

    /** An SDK signs the text of {@code x-mq-date-time} with HMAC-SHA1. The case of the hex digits depends on its language. */
    public static boolean isSignedWith(Origin origin, String password) {
        String time = origin.signedTime();
        return time != null
                && isTime(time)
                && !password.isEmpty()
                && matches(hmac(SDK_MAC.get(), password, time), field(origin.authorization(), "Signature="));
    }

    /** Proves that a node has set the forwarding headers, and binds them to the client's own signature. */
    static String ofNode(Metadata headers, String nodeSecret) {
        return HexFormat.of().formatHex(nodeHmac(headers, nodeSecret));
    }

    public static boolean isSignedByNode(Metadata headers, String nodeSecret) {
        return matches(nodeHmac(headers, nodeSecret), headers.get(Headers.NODE_SIGNATURE));
    }

    private static byte[] nodeHmac(Metadata headers, String nodeSecret) {
        StringBuilder text = new StringBuilder();
        for (Metadata.Key<String> header : SIGNED_BY_NODE) {
            text.append(headers.get(header)).append('\n');
        }
        return hmac(NODE_MAC.get(), nodeSecret, text.toString());
    }

    private static boolean matches(byte[] expected, @Nullable String hex) {
        try {
            return hex != null && MessageDigest.isEqual(expected, HexFormat.of().parseHex(hex));
        } catch (IllegalArgumentException notHex) {
            return false;
        }
    }

    private static @Nullable String field(@Nullable String header, String prefix) {
        int start = header == null ? -1 : header.indexOf(prefix);
        if (header == null || start < 0) {
            return null;
        }
        int end = header.indexOf(',', start);
        return header.substring(start + prefix.length(), end < 0 ? header.length() : end)
                .trim();
    }

    private static byte[] hmac(Mac mac, String key, String text) {
        try {
            mac.init(new SecretKeySpec(key.getBytes(StandardCharsets.UTF_8), mac.getAlgorithm()));
            return mac.doFinal(text.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("an HMAC takes any key but an empty one", e);
        }
    }

    private static Mac newMac(String algorithm) {
        try {
            return Mac.getInstance(algorithm);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + algorithm, e);
        }
    }
}
