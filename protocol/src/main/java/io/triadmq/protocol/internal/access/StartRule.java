package io.triadmq.protocol.internal.access;

import io.triadmq.protocol.internal.access.ServerSecurity.Authentication;
import io.triadmq.protocol.internal.access.ServerSecurity.RaftPort;
import io.triadmq.protocol.internal.access.StartVerdict.Audience;
import io.triadmq.protocol.tls.ClientTls;
import io.triadmq.protocol.tls.ServerTls;
import io.triadmq.protocol.tls.ServerTls.ClientAuth;
import io.triadmq.protocol.tls.ServerTls.Mode;
import io.triadmq.protocol.tls.TlsKey;
import io.triadmq.protocol.tls.TlsSettings;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides from a server's settings whether it starts, and whom it serves. Brokers, NameServers and {@code triad config
 * check} all use this rule. It reads no file, clock or DNS.
 *
 * <table>
 *   <caption>The first row that matches decides</caption>
 *   <tr><th>the configuration</th><th>the server</th></tr>
 *   <tr><td>asks for a protection, and a default would leave it half open</td><td>does not start</td></tr>
 *   <tr><td>has passwords, or mutual TLS on every port</td><td>serves authenticated callers</td></tr>
 *   <tr><td>has {@value #STATEMENT}</td><td>serves anybody</td></tr>
 *   <tr><td>names an address beyond loopback</td><td>does not start</td></tr>
 *   <tr><td>any other</td><td>serves only loopback</td></tr>
 * </table>
 *
 * <p>The addresses that count are {@code bindAddress}, {@code brokerIP1}, {@code brokerIP2}, {@code dLegerPeers},
 * {@code namesrvAddr}, and the group and external addresses. The only host name that counts as loopback is
 * {@code localhost}. A server that serves only its own machine advertises {@code 127.0.0.1}, and gives other machines
 * an error with the remedy. TLS without client certificates or passwords keeps nobody out, so it does not count as
 * security.
 *
 * <p>{@code triad config check FILE} prints whom a broker would serve, and {@code mqnamesrv -p -c FILE} checks a
 * NameServer's file. Both exit with 2 if the server would not start. Embedded servers follow the same rule;
 * {@code NameServerConfig.withoutAuthentication()} stands for {@value #STATEMENT}.
 *
 * <p>An explicit value may leave a protection half open, because a running cluster is secured in steps. The verdict
 * lists each such gap, and {@code triad status} warns of {@code security-half-open}. These are the protections:
 *
 * <ul>
 *   <li>{@code tls.server.certPath} or a request for client certificates needs {@code tls.server.mode=enforcing}, or an
 *       explicit {@code tls.server.mode=permissive}.
 *   <li>{@code tls.server.need.client.auth=require} or {@code optional} needs {@code tls.server.trustCertPath}, or an
 *       explicit {@code tls.server.authClient=false}.
 *   <li>{@code tls.server.trustCertPath} or {@code tls.server.authClient=true} needs
 *       {@code tls.server.need.client.auth}. An explicit {@code optional} without passwords leaves a gap.
 *   <li>{@code tls.enable=true} needs {@code tls.client.trustCertPath}, or {@code tls.client.authServer=true} for the
 *       JDK's trust store, or an explicit {@code tls.client.authServer=false} or test mode.
 *   <li>{@code raftTlsCertPath} needs {@code raftTlsMode=enforcing}, or an explicit {@code raftTlsMode=permissive}.
 *   <li>Required client certificates in a broker group of several nodes need {@code raftTlsMode=enforcing} or
 *       passwords, or an explicit {@value #STATEMENT}.
 *   <li>{@code initAuthenticationUser} or {@code innerClientAuthenticationCredentials} needs
 *       {@code authenticationEnabled=true}, or an explicit {@value #STATEMENT}.
 * </ul>
 */
public final class StartRule {
    /** The line with which a configuration says that its server is open. */
    public static final String STATEMENT = "authenticationEnabled=false";

    /** The two ways to serve other machines. */
    public static final String REMEDY = "secure the cluster (triad init writes the files; for a running cluster see"
            + " docs/operate/security.md#secure-a-running-cluster), or let everybody who reaches this server read and change"
            + " everything with the line " + STATEMENT;

    /** The line that a server prints when it serves only loopback. */
    public static final String LOOPBACK_NOTICE =
            "serving only this machine (loopback), because no security is configured. To serve other machines, "
                    + REMEDY;

    private StartRule() {}

    public static StartVerdict decide(ServerSecurity server) {
        String missing = missingPart(server);
        if (missing != null) {
            return new StartVerdict.Refused(missing);
        }
        Audience audience = audience(server);
        if (audience == Audience.LOOPBACK && server.remoteAddress() != null) {
            return new StartVerdict.Refused(
                    server.remoteAddress() + ", but no password or client certificate is required. Either " + REMEDY);
        }
        return new StartVerdict.Starts(audience, gaps(server, audience));
    }

    /** Whether these settings let a server serve other machines at all. A server advertises loopback otherwise. */
    public static boolean allowsRemoteCallers(Authentication authentication, TlsSettings tls) {
        return authentication != Authentication.UNSET || isMutual(tls.server());
    }

    private static Audience audience(ServerSecurity server) {
        boolean mutualEverywhere = isMutual(server.tls().server()) && !acceptsPlainPeers(server);
        if (server.authentication() == Authentication.ON || mutualEverywhere) {
            return Audience.AUTHENTICATED;
        }
        return server.authentication() == Authentication.STATED_OFF ? Audience.ANYBODY : Audience.LOOPBACK;
    }

    private static @Nullable String missingPart(ServerSecurity server) {
        String ofTls = missingPartOfTls(server.tls());
        if (ofTls != null || server.authentication() != Authentication.UNSET) {
            return ofTls;
        }
        if (server.credentialsKey() != null) {
            return "key '" + server.credentialsKey() + "' is set, but no password would be checked; set"
                    + " authenticationEnabled=true, or " + STATEMENT + " while you secure a running cluster";
        }
        if (isMutual(server.tls().server()) && acceptsPlainPeers(server)) {
            return "clients need a certificate, but the Raft port would let anybody read and write the log; set"
                    + " raftTlsMode=enforcing or authenticationEnabled=true, or " + STATEMENT
                    + " while you secure a running cluster";
        }
        return null;
    }

    private static @Nullable String missingPartOfTls(TlsSettings tls) {
        ServerTls port = tls.server();
        boolean asksForCertificates = port.clientAuth() != ClientAuth.NONE;
        if (port.clientAuth() == ClientAuth.REQUIRE && port.mode() == Mode.DISABLED) {
            return "key 'tls.server.need.client.auth' requires client certificates, but tls.server.mode is disabled;"
                    + " set tls.server.mode=enforcing";
        }
        if (asksForTls(port) && isDefault(tls, TlsKey.SERVER_MODE)) {
            return "key '" + (asksForCertificates ? TlsKey.SERVER_CLIENT_AUTH : TlsKey.SERVER_CERT).key()
                    + "' asks for TLS, but a client without TLS would be served too; set tls.server.mode=enforcing, or"
                    + " tls.server.mode=permissive while you secure a running cluster";
        }
        // The JDK's trust store is no CA for clients: anybody can get a certificate from a public CA.
        boolean statesNoCheck = !port.verifiesClients() && !isDefault(tls, TlsKey.SERVER_VERIFY_CLIENT);
        if (asksForCertificates && port.files().trusted() == null && !statesNoCheck) {
            return "key 'tls.server.need.client.auth' asks for client certificates, but no CA would verify them; set"
                    + " tls.server.trustCertPath, or tls.server.authClient=false to accept any certificate";
        }
        if (port.verifiesClients() && port.mode() != Mode.DISABLED && isDefault(tls, TlsKey.SERVER_CLIENT_AUTH)) {
            return "tls.server.trustCertPath or tls.server.authClient is set, but no client would be asked for a"
                    + " certificate; set tls.server.need.client.auth to require, optional or none";
        }
        if (acceptsAnyServer(tls) && isDefault(tls, TlsKey.CLIENT_VERIFY_SERVER)) {
            return "key 'tls.enable' is true, but no CA would verify the other servers; set tls.client.trustCertPath,"
                    + " or tls.client.authServer=false to accept any server";
        }
        return null;
    }

    private static List<String> gaps(ServerSecurity server, Audience audience) {
        ServerTls port = server.tls().server();
        List<String> gaps = new ArrayList<>();
        if (asksForTls(port) && port.mode() == Mode.PERMISSIVE) {
            gaps.add("serves clients without TLS (tls.server.mode=permissive)");
        }
        if (port.clientAuth() != ClientAuth.NONE && !port.verifiesClients()) {
            gaps.add("accepts any client certificate (tls.server.authClient=false)");
        }
        if (port.clientAuth() == ClientAuth.OPTIONAL && server.authentication() != Authentication.ON) {
            gaps.add("serves clients without a certificate or password (tls.server.need.client.auth=optional)");
        }
        if (acceptsAnyServer(server.tls())) {
            gaps.add("does not verify the servers that it calls (tls.client.authServer=false or test mode)");
        }
        if (server.raftPort() == RaftPort.PERMISSIVE) {
            gaps.add("accepts Raft connections without TLS (raftTlsMode=permissive)");
        } else if (audience == Audience.ANYBODY && isMutual(port)) {
            gaps.add("lets anybody read and write the log on its Raft port (raftTlsMode=disabled)");
        }
        if (audience == Audience.ANYBODY && server.credentialsKey() != null) {
            gaps.add("has credentials, but checks no password (" + STATEMENT + ")");
        }
        return gaps;
    }

    private static boolean isDefault(TlsSettings tls, TlsKey key) {
        return tls.server().unsetKeys().contains(key);
    }

    private static boolean asksForTls(ServerTls port) {
        return port.files().certificate() != null || port.clientAuth() != ClientAuth.NONE;
    }

    private static boolean isMutual(ServerTls port) {
        return port.mode() == Mode.ENFORCING && port.clientAuth() == ClientAuth.REQUIRE && port.verifiesClients();
    }

    private static boolean acceptsAnyServer(TlsSettings tls) {
        ClientTls client = tls.client();
        return client != null && client.verification() == ClientTls.Verification.NONE;
    }

    private static boolean acceptsPlainPeers(ServerSecurity server) {
        return server.raftPort() == RaftPort.PLAIN || server.raftPort() == RaftPort.PERMISSIVE;
    }
}
