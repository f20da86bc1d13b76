package io.triadmq.protocol.tls;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** Verifies a peer's certificate with the JDK's trust manager, and words each refusal for an operator. */
final class PeerTrust extends X509ExtendedTrustManager {
    /** A refusal whose message is complete without its cause. */
    static final class Refusal extends CertificateException {
        private static final long serialVersionUID = 1L;

        Refusal(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    private interface Check {
        void run(X509ExtendedTrustManager verifier) throws CertificateException;
    }

    /** Null accepts every certificate. */
    private final @Nullable X509ExtendedTrustManager verifier;

    private final String source;

    private PeerTrust(@Nullable X509ExtendedTrustManager verifier, String source) {
        this.verifier = verifier;
        this.source = source;
    }

    static PeerTrust ofAnyone() {
        return new PeerTrust(null, "");
    }

    /**
     * @param authorities empty for those of the JDK
     * @param source where they come from, for messages
     */
    static PeerTrust of(List<X509Certificate> authorities, String source) throws GeneralSecurityException, IOException {
        KeyStore store = null;
        if (!authorities.isEmpty()) {
            store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            for (X509Certificate authority : authorities) {
                store.setCertificateEntry("ca" + store.size(), authority);
            }
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(store);
        return new PeerTrust((X509ExtendedTrustManager) factory.getTrustManagers()[0], source);
    }

    /** Says which certificate of the chain is outside its validity period. */
    static Optional<String> invalidAt(Instant now, List<X509Certificate> chain) {
        for (X509Certificate each : chain) {
            Instant from = each.getNotBefore().toInstant();
            Instant until = each.getNotAfter().toInstant();
            if (now.isAfter(until)) {
                return Optional.of(name(each) + " expired at " + until);
            }
            if (now.isBefore(from)) {
                return Optional.of(name(each) + " is not valid before " + from + "; check the clocks");
            }
        }
        return Optional.empty();
    }

    private static String name(X509Certificate certificate) {
        return "the certificate '" + printable(certificate.getSubjectX500Principal()) + "'";
    }

    /** An unverified peer chose this text, and it goes into logs. */
    private static String printable(Object value) {
        String text = value.toString().replaceAll("\\p{Cc}", "?");
        return text.length() > 300 ? text.substring(0, 300) + "..." : text;
    }

    private void verify(X509Certificate[] chain, @Nullable String host, Check all, Check chainOnly) throws Refusal {
        if (verifier == null) {
            return;
        }
        // The JDK does not check the dates of a certificate that is itself in the trusted file.
        Optional<String> invalid = invalidAt(Instant.now(), List.of(chain[0]));
        if (invalid.isPresent()) {
            throw new Refusal(invalid.get(), null);
        }
        try {
            all.run(verifier);
        } catch (CertificateException e) {
            try {
                chainOnly.run(verifier);
            } catch (CertificateException ofChain) {
                throw new Refusal(invalidAt(Instant.now(), List.of(chain)).orElse(untrusted(chain, ofChain)), e);
            }
            boolean aboutName = host != null && String.valueOf(e.getMessage()).matches("(?s).*\\bnames?\\b.*");
            throw new Refusal(
                    aboutName
                            ? name(chain[0]) + " is not valid for the host name " + host + "; it names "
                                    + hostNames(chain[0])
                            : name(chain[0]) + " is refused: " + e.getMessage(),
                    e);
        }
    }

    private String untrusted(X509Certificate[] chain, CertificateException cause) {
        if (chain[0].getSubjectX500Principal().equals(SelfSigned.NAME)) {
            return "the server has only a self-signed test certificate, which nobody can verify; set tls.server.certPath"
                    + " there, or turn verification off in this client";
        }
        String reason = String.valueOf(cause.getMessage());
        if (reason.contains("path building failed")
                || reason.contains("signature check")
                || reason.contains("anchor")) {
            return name(chain[0]) + " comes from an unknown CA: its issuer '"
                    + printable(chain[chain.length - 1].getIssuerX500Principal()) + "' is not in " + source;
        }
        return name(chain[0]) + " is refused: " + printable(reason);
    }

    private static String hostNames(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null
                    ? "no host (it has no subjectAltName)"
                    : printable(names.stream().map(name -> name.get(1)).toList());
        } catch (CertificateParsingException e) {
            return "no host (its subjectAltName is corrupt)";
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        try {
            verify(
                    chain,
                    engine.getPeerHost(),
                    jdk -> jdk.checkServerTrusted(chain, type, engine),
                    jdk -> jdk.checkServerTrusted(chain, type));
        } catch (Refusal e) {
            throw BoringSsl.withAlert(engine, e);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws Refusal {
        SSLSession session = socket instanceof SSLSocket tls ? tls.getHandshakeSession() : null;
        verify(
                chain,
                session == null ? null : session.getPeerHost(),
                jdk -> jdk.checkServerTrusted(chain, type, socket),
                jdk -> jdk.checkServerTrusted(chain, type));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws Refusal {
        Check check = jdk -> jdk.checkServerTrusted(chain, type);
        verify(chain, null, check, check);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        try {
            verify(
                    chain,
                    null,
                    jdk -> jdk.checkClientTrusted(chain, type, engine),
                    jdk -> jdk.checkClientTrusted(chain, type));
        } catch (Refusal e) {
            throw BoringSsl.withAlert(engine, e);
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws Refusal {
        verify(
                chain,
                null,
                jdk -> jdk.checkClientTrusted(chain, type, socket),
                jdk -> jdk.checkClientTrusted(chain, type));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws Refusal {
        Check check = jdk -> jdk.checkClientTrusted(chain, type);
        verify(chain, null, check, check);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return verifier == null ? new X509Certificate[0] : verifier.getAcceptedIssuers();
    }
}
