package io.triadmq.protocol.tls;

import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslCertificateException;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.ReferenceCounted;
import io.triadmq.protocol.tls.ReloadingSslContext.Loaded;
import java.nio.ByteBuffer;
import java.security.PublicKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.interfaces.ECKey;
import java.security.interfaces.RSAKey;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;

/** Configures the bundled BoringSSL, and knows what it cannot do. {@link PeerTrust} still verifies every certificate. */
final class BoringSsl {
    /** X509_V_ERR_CERT_REJECTED, which BoringSSL sends as the alert bad_certificate. */
    private static final int CERTIFICATE_REJECTED = 28;

    private static final List<String> TLS_13_CIPHERS =
            List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

    /** X25519, P-256 and P-384, by their numbers in RFC 8446. */
    private static final List<Integer> GROUPS = List.of(0x001d, 0x0017, 0x0018);

    /** ECDSA with P-256 and P-384, and RSA-PSS with SHA-256, SHA-384 and SHA-512. */
    private static final List<Integer> SIGNATURES = List.of(0x0403, 0x0503, 0x0804, 0x0805, 0x0806);

    /** RSA's PKCS #1 with the same three hashes, which signs a handshake only in TLS 1.2. */
    private static final List<Integer> TLS_12_SIGNATURES = List.of(0x0401, 0x0501, 0x0601);

    private static final int MAX_CURVE_BITS = 384;
    private static final int MAX_RSA_BITS = 8192;

    /**
     * A client withholds a certificate whose key type the server has not offered, so a missing certificate counts too. A JDK
     * with a P-521 key reports an internal error.
     */
    private static final Pattern UNSUPPORTED_PEER = Pattern.compile("[Aa]lgorithm constraints|OPENSSL_internal:\\w*"
            + "(HANDSHAKE_FAILURE|PEER_DID_NOT_RETURN|NO_SHARED|NO_COMMON|WRONG_SIGNATURE|WRONG_CURVE|UNSUPPORTED_ALG"
            + "|CANNOT_PARSE_LEAF|DECODE_ERROR|ALERT_INTERNAL_ERROR)");

    private static final Pattern NO_CERTIFICATE = Pattern.compile("PEER_DID_NOT_RETURN");

    private BoringSsl() {}

    /** Why BoringSSL cannot serve these files; empty if it can. The first call loads the library. */
    static Optional<String> obstacle(Loaded files) {
        return Stream.concat(files.chain().stream(), files.authorities().stream())
                .filter(each -> !isSupported(each))
                .findFirst()
                .map(each -> "it does not support the key type of '" + each.getSubjectX500Principal() + "'")
                .or(() -> Optional.ofNullable(OpenSsl.unavailabilityCause()).map(Throwable::toString));
    }

    /**
     * Why BoringSSL cannot keep to what the JDK's engine would allow. Its TLS 1.3 ciphers, groups and signatures are fixed, so
     * the JDK must allow all of them.
     */
    static Optional<String> obstacle(SSLContext jdk, SSLParameters allowed) throws SSLException {
        List<String> protocols = List.of(allowed.getProtocols());
        ByteBuffer offer = offerOf(jdk, allowed);
        List<Integer> signatures = ClientHello.signatureAlgorithms(offer);
        boolean allowsAll = ClientHello.groups(offer).containsAll(GROUPS)
                && signatures.containsAll(SIGNATURES)
                && (!protocols.contains("TLSv1.2") || signatures.containsAll(TLS_12_SIGNATURES))
                && (!protocols.contains("TLSv1.3")
                        || List.of(allowed.getCipherSuites()).containsAll(TLS_13_CIPHERS));
        return allowsAll ? Optional.empty() : Optional.of("it cannot be limited to the allowed algorithms");
    }

    /**
     * The first record of a client of the JDK. No getter tells which groups and signatures the security policy leaves enabled,
     * because the JDK applies that policy only in a handshake.
     */
    private static ByteBuffer offerOf(SSLContext jdk, SSLParameters allowed) throws SSLException {
        SSLEngine client = jdk.createSSLEngine();
        client.setUseClientMode(true);
        client.setSSLParameters(allowed);
        ByteBuffer record = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
        client.wrap(ByteBuffer.allocate(0), record);
        return record.flip();
    }

    /** BoringSSL offers neither EdDSA nor P-521 to its peer, and Netty has no setting for that. */
    private static boolean isSupported(Certificate certificate) {
        PublicKey key = certificate.getPublicKey();
        if (key instanceof ECKey ec) {
            return ec.getParams().getOrder().bitLength() <= MAX_CURVE_BITS;
        }
        return key.getAlgorithm().equals("RSA")
                && key instanceof RSAKey rsa
                && rsa.getModulus().bitLength() <= MAX_RSA_BITS;
    }

    /** The garbage collector frees the context's native memory after its last engine. */
    static SslContext context(
            Loaded files, SSLParameters allowed, boolean client, boolean checksHostName, boolean http2)
            throws SSLException {
        SslContextBuilder builder = client
                ? SslContextBuilder.forClient().keyManager(files.own())
                : SslContextBuilder.forServer(Objects.requireNonNull(files.own()));
        if (http2) {
            builder.applicationProtocolConfig(new ApplicationProtocolConfig(
                    ApplicationProtocolConfig.Protocol.ALPN,
                    ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                    ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                    ApplicationProtocolNames.HTTP_2));
        }
        return builder.sslProvider(SslProvider.OPENSSL)
                .trustManager(files.trust())
                .endpointIdentificationAlgorithm(checksHostName ? "HTTPS" : null)
                .protocols(allowed.getProtocols())
                // Netty's own list would allow TLS 1.2 ciphers that the JDK's security policy has disabled.
                .ciphers(Stream.of(allowed.getCipherSuites())
                        .filter(OpenSsl.availableJavaCipherSuites()::contains)
                        .toList())
                .build();
    }

    /** Without an error code BoringSSL reports an internal error, and the peer would not learn the cause. */
    static CertificateException withAlert(SSLEngine engine, PeerTrust.Refusal refusal) {
        return engine instanceof ReferenceCounted
                ? new OpenSslCertificateException(refusal.getMessage(), refusal, CERTIFICATE_REJECTED)
                : refusal;
    }

    /** Whether a handshake may have failed only because BoringSSL lacks an algorithm that the peer needs. */
    static boolean mayLackAlgorithm(Throwable failure) {
        return mentions(failure, UNSUPPORTED_PEER);
    }

    static boolean isMissingCertificate(Throwable failure) {
        return mentions(failure, NO_CERTIFICATE);
    }

    /** Whether BoringSSL could have verified the peer of this finished handshake. */
    static boolean supportsPeerOf(SSLEngine engine) {
        try {
            return Stream.of(engine.getSession().getPeerCertificates()).allMatch(BoringSsl::isSupported);
        } catch (SSLPeerUnverifiedException noCertificate) {
            return true;
        }
    }

    private static boolean mentions(Throwable failure, Pattern pattern) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (pattern.matcher(String.valueOf(cause.getMessage())).find()) {
                return true;
            }
        }
        return false;
    }
}
