package io.triadmq.protocol.tls;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Holds the loaded certificates of one broker or NameServer, for its connections and its monitoring. Thread-safe. */
public final class NodeTls {
    /** How often to call {@link #reload}, so that a bad file is reported without waiting for a new connection. */
    public static final Duration RELOAD_PERIOD = Duration.ofSeconds(5);

    private final ServerEngines server;
    private final @Nullable ClientEngines client;
    private final Map<String, ReloadingSslContext> byUse = new ConcurrentHashMap<>();

    private NodeTls(ServerEngines server, @Nullable ClientEngines client) {
        this.server = server;
        this.client = client;
        server.context().ifPresent(context -> byUse.put("server", context));
        if (client != null) {
            byUse.put("client", client.context());
        }
    }

    /** @throws IOException naming the file that cannot be used */
    public static NodeTls load(TlsSettings settings) throws IOException {
        ClientTls client = settings.client();
        return new NodeTls(ServerEngines.load(settings.server()), client == null ? null : ClientEngines.load(client));
    }

    public ServerEngines server() {
        return server;
    }

    /** Null when the node's own calls are plain. */
    public @Nullable ClientEngines client() {
        return client;
    }

    /** Includes another context in {@link #reload} and {@link #certificates}. */
    public void watch(String use, ReloadingSslContext context) {
        byUse.put(use, context);
    }

    /** Whether a certificate from a file needs the JDK's TLS, which is slow without {@link CipherWarmUp}. May block. */
    public boolean needsJdk() {
        return byUse.values().stream()
                .anyMatch(each -> each.certificate().isPresent()
                        && BoringSsl.obstacle(each.current()).isPresent());
    }

    /** Reads the files, so it may block. */
    public void reload() {
        byUse.values().forEach(ReloadingSslContext::reload);
    }

    /** The certificates from files, by their use. Does not block. */
    public Map<String, CertificateState> certificates() {
        Map<String, CertificateState> states = new TreeMap<>();
        byUse.forEach((use, context) -> context.certificate().ifPresent(state -> states.put(use, state)));
        return states;
    }
}
