package io.triadmq.protocol.tls;

import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * How a server uses TLS on the connections that it accepts.
 *
 * @param files without a certificate the server presents a self-signed one
 * @param verifiesClients false: any client certificate is accepted
 * @param unsetKeys the keys that the server's configuration leaves to their defaults; empty for settings that a program has built. The
 *     set says how the values were given, so {@link #equals} ignores it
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
