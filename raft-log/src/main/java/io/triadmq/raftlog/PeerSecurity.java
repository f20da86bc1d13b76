package io.triadmq.raftlog;

import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/**
 * Mutual TLS on the Raft port. Both ends verify the other's certificate chain, and neither checks a host name. So every
 * certificate that the context trusts belongs to a node: its trust store must not contain the CA of the clients.
 *
 * @param mode which connections this node accepts and opens
 * @param context this node's key and the CAs of the nodes; asked for each new connection, so it may reload them
 * @param credentials what connections without TLS prove
 */
public record PeerSecurity(Mode mode, Supplier<SSLContext> context, PeerCredentials credentials) {
    /** No TLS. */
    public static final PeerSecurity NONE = new PeerSecurity(
            Mode.DISABLED,
            () -> {
                throw new IllegalStateException("TLS is disabled on the Raft port");
            },
            PeerCredentials.NONE);

    /**
     * Returns a copy whose connections without TLS prove these credentials. An enforcing node has no such connections,
     * and is returned as it is.
     */
    public PeerSecurity withCredentials(PeerCredentials credentials) {
        return mode == Mode.ENFORCING ? this : new PeerSecurity(mode, context, credentials);
    }

    /** A {@code context} that implements this interface makes the engines itself, for example with a native library. */
    public interface Engines extends Supplier<SSLContext> {
        /** An engine that verifies the chain of the node at this host, and no host name. May block. */
        SSLEngine newEngine(boolean client, String host);

        /** Called on an event loop, so it must not block. */
        void handshakeFailed(boolean client, String host, Throwable failure);

        /** Called on an event loop, so it must not block. */
        void handshakeSucceeded(boolean client, String host, SSLEngine engine);
    }

    /** Nodes in neighbouring modes work together, so a running group can go through them node by node. */
    public enum Mode {
        /** Accepts and opens only plain connections. */
        DISABLED,
        /** Accepts both kinds. Opens TLS connections, and plain ones to a node with which the handshake fails. */
        PERMISSIVE,
        /** Accepts and opens only TLS connections. */
        ENFORCING
    }
}
