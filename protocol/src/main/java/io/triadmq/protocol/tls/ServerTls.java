package io.triadmq.protocol.tls;

import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * How a server uses TLS on the connections that it accepts.
 *
 * <p>A port tells TLS from plain traffic by the first byte. The mode {@code permissive}, which is the default without a
 * certificate, serves both. {@code enforcing} gives a plain client one error with code 16 and disconnects it, and
 * {@code disabled} disconnects a TLS client. A follower forwards requests to its leader's client port, so
 * {@code enforcing} needs {@code tls.enable=true} on all other nodes. Without {@code tls.server.certPath}, a server
 * makes a self-signed certificate at its first handshake. This <i>test mode</i> encrypts, but no client can verify the
 * server.
 *
 * <p>Servers and TriadMQ's client use TLS 1.3 and 1.2, as far as the JDK's {@code jdk.tls.disabledAlgorithms} allows.
 * {@code tls.protocols} and {@code tls.ciphers} narrow that further on the remoting and gRPC ports. A server also
 * checks the dates of a client's certificate when the client resumes a session. A server closes a connection whose
 * handshake takes more than 10 seconds. A client gives up after 5 seconds. TriadMQ's client reports a TLS error as not
 * sent, because the server has executed nothing.
 *
 * <p>Unlike RocketMQ, a server also takes TLS settings from its own file, which wins over system properties. It uses a
 * certificate without {@code tls.test.mode.enable=false}, and a {@code trustCertPath} turns verification on by itself.
 * It checks host names with {@code tls.client.verifyHostName=true}. {@code -Dorg.apache.rocketmq.remoting.ssl.mode},
 * from RocketMQ's TLS guide, is another name for {@code -Dtls.server.mode}.
 *
 * @param files without a certificate the server presents a self-signed one
 * @param verifiesClients false: any client certificate is accepted
 * @param unsetKeys the keys that the server's configuration leaves to their defaults; empty for settings that a program
 *     has built. The set says how the values were given, so {@link #equals} ignores it
 */
public record ServerTls(
        Mode mode,
        TlsFiles files,
        ClientAuth clientAuth,
        boolean verifiesClients,
        TlsPolicy policy,
        Set<TlsKey> unsetKeys) {
    /** As a RocketMQ server without settings. */
    public static final ServerTls DEFAULT =
            new ServerTls(Mode.PERMISSIVE, TlsFiles.NONE, ClientAuth.NONE, false, TlsPolicy.DEFAULT, Set.of());

    public ServerTls {
        unsetKeys = Set.copyOf(unsetKeys);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ServerTls that
                && mode == that.mode
                && files.equals(that.files)
                && clientAuth == that.clientAuth
                && verifiesClients == that.verifiesClients
                && policy.equals(that.policy);
    }

    @Override
    public int hashCode() {
        return Objects.hash(mode, files, clientAuth, verifiesClients, policy);
    }

    /** Which connections a port accepts. */
    public enum Mode {
        /** Plain ones only. */
        DISABLED,
        /** Both kinds; the first byte distinguishes them. */
        PERMISSIVE,
        /** TLS only. */
        ENFORCING
    }

    /** Whether a TLS client presents a certificate. */
    public enum ClientAuth {
        NONE,
        OPTIONAL,
        REQUIRE
    }
}
