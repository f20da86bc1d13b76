package io.triadmq.protocol.tls;

/**
 * How a process uses TLS on the connections that it opens.
 *
 * @param files its client certificate, if any, and the CAs that it trusts
 */
public record ClientTls(TlsFiles files, Verification verification, TlsPolicy policy) {
    /** With the default protocols and ciphers. */
    public ClientTls(TlsFiles files, Verification verification) {
        this(files, verification, TlsPolicy.DEFAULT);
    }

    /** What the client checks of a server's certificate. */
    public enum Verification {
        /** Nothing: the connection is encrypted, but to an unknown peer. */
        NONE,
        /** That a trusted CA issued it and that it has not expired, as RocketMQ's clients do. */
        CHAIN,
        /** Also that it names the host that was dialled. */
        CHAIN_AND_HOST_NAME
    }
}
