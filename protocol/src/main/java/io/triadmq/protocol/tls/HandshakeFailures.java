package io.triadmq.protocol.tls;

import java.io.IOException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/** Words the reason of a failed TLS handshake, for the side that reports it. */
public final class HandshakeFailures {
    private static final String ALERT = "Received fatal alert: ";
    private static final Pattern NATIVE_ALERT = Pattern.compile("OPENSSL_internal:(?:SSLV3|TLSV1)_(?:ALERT_)?(\\w+)");

    private HandshakeFailures() {}

    /** @param presentedCertificate whether this client has a certificate */
    public static String atClient(Throwable failure, boolean presentedCertificate) {
        Throwable cause = decisive(failure);
        String message = messageOf(cause);
        if (cause instanceof PeerTrust.Refusal) {
            return message;
        }
        if (isCertificateAlert(message)) {
            return presentedCertificate
                    ? "the server refused the client certificate (" + message + "); its log has the reason"
                    : "the server requires a client certificate, and none is configured";
        }
        if (message.startsWith("not an SSL/TLS record")) {
            return "the server does not speak TLS on this port";
        }
        return cause instanceof IOException && !(cause instanceof SSLException)
                ? "the server closed the connection; it may run with tls.server.mode=disabled, or be too old for TLS"
                : message;
    }

    public static String atServer(Throwable failure) {
        Throwable cause = decisive(failure);
        String message = messageOf(cause);
        if (cause instanceof PeerTrust.Refusal) {
            return message;
        }
        if (message.toLowerCase(Locale.ROOT)
                .matches("(?s).*(empty (client )?certificate chain|peer_did_not_return_a_cert).*")) {
            return "the client presented no certificate, and tls.server.need.client.auth is require";
        }
        if (isCertificateAlert(message)) {
            return "the client does not accept this server's certificate (" + message + ")";
        }
        // The rest of this message is a dump of the peer's bytes.
        return message.startsWith("not an SSL/TLS record") ? "the client's bytes are not TLS" : message;
    }

    /** Whether the peer ended the handshake because of this side's certificate, or the lack of one. */
    public static boolean isCertificateRefused(Throwable failure) {
        return isCertificateAlert(messageOf(decisive(failure)));
    }

    private static boolean isCertificateAlert(String message) {
        return message.contains(ALERT) && (message.contains("certificate") || message.contains("unknown_ca"));
    }

    /** Words an alert that BoringSSL has received as the JDK does. */
    private static String messageOf(Throwable cause) {
        String message = String.valueOf(cause.getMessage());
        Matcher alert = NATIVE_ALERT.matcher(message);
        return cause instanceof SSLException && alert.find()
                ? ALERT + alert.group(1).toLowerCase(Locale.ROOT)
                : message;
    }

    /** The refusal of a certificate if there is one, or else the outermost I/O failure. */
    private static Throwable decisive(Throwable failure) {
        Throwable found = failure;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof PeerTrust.Refusal) {
                return cause;
            }
            if (cause instanceof IOException && !(found instanceof IOException)) {
                found = cause;
            }
        }
        return found;
    }
}
