package io.triadmq.protocol.internal.access;

import java.util.List;

/**
 * Says whether a server starts with its security settings, and whom it serves then.
 *
 * <p>The addresses that count are {@code bindAddress}, {@code brokerIP1}, {@code brokerIP2}, {@code dLegerPeers},
 * {@code namesrvAddr}, and the group and external addresses. The only host name that counts as loopback is {@code
 * localhost}. A server that serves only its own machine advertises {@code 127.0.0.1}, and gives other machines an error
 * with the remedy. TLS without client certificates or passwords keeps nobody out, so it does not count as security.
 * {@code triad config check FILE} prints whom a broker would serve, and {@code mqnamesrv -p -c FILE} checks a
 * NameServer's file. Both exit with 2 if the server would not start. Embedded servers follow the same rule; {@code
 * NameServerConfig.withoutAuthentication()} stands for {@code authenticationEnabled=false}.
 *
 * <p>A server does not start if a default would leave a protection half open, but an explicit value may, and {@code
 * triad status} then warns of {@code security-half-open}. A file with {@code tls.server.certPath} or a request for
 * client certificates also needs {@code tls.server.mode=enforcing}, unless it explicitly has {@code
 * tls.server.mode=permissive}. A file with {@code tls.server.need.client.auth=require} or {@code optional} also needs
 * {@code tls.server.trustCertPath}, unless it explicitly has {@code tls.server.authClient=false}. A file with {@code
 * tls.server.trustCertPath} or {@code tls.server.authClient=true} also needs {@code tls.server.need.client.auth},
 * unless it explicitly has {@code optional} and no passwords. A file with {@code tls.enable=true} also needs {@code
 * tls.client.trustCertPath}, or {@code tls.client.authServer=true} for the JDK's trust store, unless it explicitly has
 * {@code tls.client.authServer=false}, or test mode. A file with {@code raftTlsCertPath} also needs {@code
 * raftTlsMode=enforcing}, unless it explicitly has {@code raftTlsMode=permissive}. A file with required client
 * certificates, in a broker group of several nodes also needs {@code raftTlsMode=enforcing}, or passwords, unless it
 * explicitly has {@code authenticationEnabled=false}. A file with {@code initAuthenticationUser} or {@code
 * innerClientAuthenticationCredentials} also needs {@code authenticationEnabled=true}, unless it explicitly has {@code
 * authenticationEnabled=false}.
 */
public sealed interface StartVerdict {
    /** @param cause names the missing part and the lines that add it */
    record Refused(String cause) implements StartVerdict {}

    /** @param gaps one sentence for each protection that an explicit value leaves half open */
    record Starts(Audience audience, List<String> gaps) implements StartVerdict {
        public Starts {
            gaps = List.copyOf(gaps);
        }

        public boolean isLoopbackOnly() {
            return audience == Audience.LOOPBACK;
        }
    }

    /** The callers that a server serves. */
    enum Audience {
        /** Callers with a password, or with a certificate of the server's CA. */
        AUTHENTICATED,
        /** Every caller on this machine, and no other. */
        LOOPBACK,
        /** Every caller, as the configuration states. */
        ANYBODY
    }
}
