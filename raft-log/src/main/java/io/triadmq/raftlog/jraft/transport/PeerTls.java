package io.triadmq.raftlog.jraft.transport;

import io.netty.handler.ssl.SslHandler;
import io.triadmq.raftlog.PeerSecurity;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Makes the TLS handlers of the Raft port: TLS 1.3, with a certificate at both ends. An engine gets no host name,
 * because members move. So it checks no name and resumes no session.
 *
 * <p>With passwords and no TLS, both ends of a Raft connection prove the node credentials, but the log travels
 * unencrypted. With neither, anybody who reaches the port can read and write the log. With TLS, each end checks the
 * other's chain. A broker refuses to start if the Raft CA is also in the trust file for clients. A node does not check
 * open connections again.
 *
 * <p>A {@code disabled} node and an {@code enforcing} node cannot talk to each other. To turn TLS on or off in a
 * running broker group, an operator first restarts the nodes one by one with {@code permissive}. That mode accepts both
 * kinds of connection and falls back to plain ones, so TLS protects nothing yet. {@code enforcing} can follow when no
 * node logs {@code the TLS handshake with the Raft port … failed} any more.
 */
final class PeerTls {
    /** The first byte of a TLS connection. That of a plain one is {@link Frame#PROTOCOL}. */
    static final byte HANDSHAKE_RECORD = 0x16;

    private PeerTls() {}

    /** @param handshakes signs and verifies, so that the event loop does not */
    static SslHandler handler(PeerSecurity security, boolean client, String host, Executor handshakes) {
        if (!(security.context() instanceof PeerSecurity.Engines engines)) {
            return handler(security.context().get().createSSLEngine(), client, handshakes);
        }
        SslHandler handler = handler(engines.newEngine(client, host), client, handshakes);
        var unused = handler.handshakeFuture().addListener(done -> {
            if (done.isSuccess()) {
                engines.handshakeSucceeded(client, host, handler.engine());
            } else {
                engines.handshakeFailed(client, host, done.cause());
            }
        });
        return handler;
    }

    private static SslHandler handler(SSLEngine engine, boolean client, Executor handshakes) {
        engine.setUseClientMode(client);
        if (!client) {
            engine.setNeedClientAuth(true);
        }
        engine.setEnabledProtocols(new String[] {"TLSv1.3"});
        SslHandler handler = new SslHandler(engine, handshakes);
        // The connections have their own limits on silence, which a pause of this process does not use up.
        handler.setHandshakeTimeoutMillis(0);
        // Closing must not wait for a peer that does not read.
        handler.setCloseNotifyFlushTimeoutMillis(1);
        return handler;
    }

    /** Null if the peer's certificate is valid. Another program could resume a session, which skips the verification. */
    static @Nullable SSLException expiry(SslHandler handler) {
        try {
            ((X509Certificate) handler.engine().getSession().getPeerCertificates()[0]).checkValidity();
            return null;
        } catch (CertificateException | SSLException e) {
            return new SSLException("the certificate of a resumed session is not valid: " + e.getMessage());
        }
    }
}
