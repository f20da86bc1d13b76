package io.triadmq.protocol.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.triadmq.protocol.tls.ReloadingSslContext.Loaded;
import io.triadmq.protocol.tls.ServerTls.ClientAuth;
import java.util.LinkedHashMap;
import java.util.Map;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the TLS engines of one side of a port: BoringSSL's where the platform and the keys allow it, and the JDK's
 * otherwise. Both apply the same checks. A peer's key type is unknown before the handshake, so the selector remembers
 * the hosts for which BoringSSL has failed. Thread-safe.
 *
 * <p>The remoting, gRPC and Raft ports, {@code triad} and TriadMQ's Java client encrypt with the bundled BoringSSL. A
 * process unpacks it into {@code java.io.tmpdir}. The JDK verifies all certificates, and its defaults limit the ciphers
 * of TLS 1.2. Unlike the JDK, BoringSSL accepts a peer that signs a TLS 1.2 handshake with SHA-1; {@code
 * tls.protocols=TLSv1.3} excludes that.
 *
 * <p>The JDK replaces BoringSSL in the whole process if the platform is not Linux on x86-64 or AArch64, if the library
 * cannot be loaded, or with {@code -Dio.netty.handler.ssl.noOpenSsl=true}, which an application writes as {@code
 * -Dio.triadmq.shaded.io.netty.handler.ssl.noOpenSsl=true}. It replaces it for files whose chain or CA has an EdDSA,
 * P-521 or RSA-PSS key, or an RSA key above 8,192 bits, and for a connection whose port asks for client certificates if
 * the client's library supports such keys. These cases log {@code using the JDK's TLS}, and a broker then starts about
 * 1 s later, because it has the JIT compile the cipher first.
 *
 * <p>The JDK also takes over if {@code tls.ciphers} or its own policy excludes a cipher of TLS 1.3, X25519, P-256,
 * P-384, or a signature scheme of RSA or these curves with SHA-2. The JDK serves later connections with a host whose
 * key made a handshake fail, a host's next connection after it presented no required certificate, a permissive Raft
 * port, and the console's HTTPS. If only the server has a key that BoringSSL lacks, TriadMQ's client reconnects without
 * an error. A client with such a key connects at once, because the server chooses the JDK from the signature algorithms
 * in the client's first message.
 */
public final class EngineSelector {
    private static final Logger LOG = LoggerFactory.getLogger(EngineSelector.class);

    /** Unverified peers add hosts, so the oldest entry leaves beyond this number. */
    private static final int MAX_JDK_HOSTS = 10_000;

    private final ReloadingSslContext context;
    /** Null for a client. */
    private final @Nullable ClientAuth clientAuth;

    private final boolean checksHostName;
    private final boolean http2;
    private final TlsPolicy policy;

    /**
     * The value is false while only a missing certificate speaks for the JDK, which a health probe causes too. Has its own lock,
     * because event loops write it.
     */
    private final Map<String, Boolean> jdkHosts = new LinkedHashMap<>();

    // Guarded by this.
    private @Nullable Loaded files;
    private @Nullable SslContext boringSsl;

    private EngineSelector(
            ReloadingSslContext context,
            @Nullable ClientAuth clientAuth,
            boolean checksHostName,
            boolean http2,
            TlsPolicy policy) {
        this.policy = policy;
        this.context = context;
        this.clientAuth = clientAuth;
        this.checksHostName = checksHostName;
        this.http2 = http2;
    }

    /** @param http2 whether the engines offer {@code h2} by ALPN */
    public static EngineSelector ofClient(ReloadingSslContext context, boolean checksHostName, boolean http2) {
        return new EngineSelector(context, null, checksHostName, http2, TlsPolicy.DEFAULT);
    }

    /** @param http2 whether the engines offer {@code h2} by ALPN */
    public static EngineSelector ofServer(ReloadingSslContext context, ClientAuth clientAuth, boolean http2) {
        ignoreServerNames();
        return new EngineSelector(context, clientAuth, false, http2, TlsPolicy.DEFAULT);
    }

    /**
     * A server has one certificate, so it needs no server name (SNI), and BoringSSL ignores the name. The JDK refuses a handshake
     * whose name is no legal host name. RocketMQ's Go SDK sends its whole list of endpoints, and a container's name may have an
     * underscore. The JDK has no switch for one engine, and reads this one once, at its first handshake as a server.
     */
    private static void ignoreServerNames() {
        System.getProperties().putIfAbsent("jdk.tls.server.disableExtensions", "server_name");
    }

    EngineSelector within(TlsPolicy narrower) {
        return new EngineSelector(context, clientAuth, checksHostName, http2, narrower);
    }

    /**
     * An engine for a Netty handler, which frees it. May read files, so it is not for an event loop.
     *
     * @param host the peer; for a client, as it was dialled
     * @param port -1 keeps the host from the engine, so that a client sends no name and resumes no session
     */
    public SSLEngine newEngine(String host, int port) {
        String name = port < 0 ? null : host;
        SslContext preferred = needsJdk(host) ? null : boringSsl();
        return preferred == null
                ? jdkEngine(name, port)
                : withClientAuth(preferred.newEngine(ByteBufAllocator.DEFAULT, name, port));
    }

    /**
     * Learns from a failed handshake. Does not block.
     *
     * @return true if the host now gets the JDK's engine, so that another connection may succeed
     */
    public boolean handshakeFailed(String host, Throwable failure) {
        if (!BoringSsl.mayLackAlgorithm(failure)) {
            return false;
        }
        synchronized (jdkHosts) {
            jdkHosts.merge(host, !BoringSsl.isMissingCertificate(failure), Boolean::logicalOr);
            if (jdkHosts.size() > MAX_JDK_HOSTS) {
                jdkHosts.remove(jdkHosts.keySet().iterator().next());
            }
        }
        return true;
    }

    /** Learns whether a host that once presented no certificate really needs the JDK. Does not block. */
    public void handshakeSucceeded(String host, SSLEngine engine) {
        synchronized (jdkHosts) {
            jdkHosts.computeIfPresent(
                    host, (same, certain) -> (certain || !BoringSsl.supportsPeerOf(engine)) ? true : null);
        }
    }

    private boolean needsJdk(String host) {
        synchronized (jdkHosts) {
            return jdkHosts.containsKey(host);
        }
    }

    SSLEngine jdkEngine(@Nullable String host, int port) {
        SSLEngine engine = context.get().createSSLEngine(host, port);
        engine.setUseClientMode(clientAuth == null);
        SSLParameters parameters = policy.restrict(engine).getSSLParameters();
        if (checksHostName) {
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
        }
        if (http2) {
            parameters.setApplicationProtocols(new String[] {"h2"});
        }
        engine.setSSLParameters(parameters);
        return withClientAuth(engine);
    }

    private SSLEngine withClientAuth(SSLEngine engine) {
        if (clientAuth == ClientAuth.REQUIRE) {
            engine.setNeedClientAuth(true);
        } else if (clientAuth == ClientAuth.OPTIONAL) {
            engine.setWantClientAuth(true);
        }
        return engine;
    }

    /** The context for the current files; null if they need the JDK. */
    @SuppressWarnings("ReferenceEquality") // Each reload makes a new instance.
    synchronized @Nullable SslContext boringSsl() {
        Loaded current = context.current();
        if (current != files) {
            files = current;
            boringSsl = null;
            String obstacle;
            try {
                SSLParameters allowed = jdkEngine(null, -1).getSSLParameters();
                obstacle = BoringSsl.obstacle(context.get(), allowed)
                        .or(() -> BoringSsl.obstacle(current))
                        .orElse(null);
                if (obstacle == null) {
                    boringSsl = BoringSsl.context(current, allowed, clientAuth == null, checksHostName, http2);
                }
            } catch (SSLException | LinkageError e) {
                obstacle = e.toString();
            }
            if (obstacle != null) {
                LOG.info("using the JDK's TLS instead of BoringSSL: {}", obstacle);
            }
        }
        return boringSsl;
    }
}
