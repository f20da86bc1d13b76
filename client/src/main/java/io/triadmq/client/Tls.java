package io.triadmq.client;

import io.triadmq.protocol.tls.ClientEngines;
import io.triadmq.protocol.tls.ClientTls;
import io.triadmq.protocol.tls.ClientTls.Verification;
import io.triadmq.protocol.tls.TlsFiles;
import io.triadmq.protocol.tls.TlsSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Configures whether a client encrypts its connections to NameServers and brokers, and which certificates it uses. With TLS
 * on, the client verifies each server's chain and host name, and never falls back to a plain connection.
 *
 * <p>The files are PEM. A client reads them when it is built, and again for new connections after they change. Immutable.
 *
 * <p>In the {@linkplain #fromEnvironment environment}, {@code TRIAD_TLS} is {@code true}, {@code false},
 * {@code any-name} for no host name check, or {@code insecure} for no check. It defaults to true if a CA or certificate
 * is set. {@code TRIAD_TLS_CA} defaults to the JDK's trust store.
 *
 * <p>A client certificate only opens the connection. The request's signature names the user.
 */
public final class Tls {
    private static final String MODE = "TRIAD_TLS";
    private static final String CA = "TRIAD_TLS_CA";
    private static final String CERTIFICATE = "TRIAD_TLS_CERT";
    private static final String KEY = "TRIAD_TLS_KEY";
    private static final String KEY_PASSWORD = "TRIAD_TLS_KEY_PASSWORD";

    private final @Nullable ClientTls settings;

    private Tls(@Nullable ClientTls settings) {
        this.settings = settings;
    }

    /** Plain connections, whatever the environment says. */
    public static Tls off() {
        return new Tls(null);
    }

    /** TLS with the CAs of the JDK's trust store. */
    public static Tls on() {
        return new Tls(new ClientTls(TlsFiles.NONE, Verification.CHAIN_AND_HOST_NAME));
    }

    /** TLS with only the CAs in this file. */
    public static Tls trusting(Path caFile) {
        Objects.requireNonNull(caFile, "caFile");
        return new Tls(new ClientTls(new TlsFiles(null, null, null, caFile), Verification.CHAIN_AND_HOST_NAME));
    }

    /** TLS that accepts any server, such as one in test mode. It does not stop an attacker who can redirect traffic. */
    public static Tls insecure() {
        return new Tls(new ClientTls(TlsFiles.NONE, Verification.NONE));
    }

    /**
     * The default of every client: the variables {@code TRIAD_TLS}, {@code TRIAD_TLS_CA}, {@code TRIAD_TLS_CERT}, {@code
     * TRIAD_TLS_KEY} and {@code TRIAD_TLS_KEY_PASSWORD}. Without them, RocketMQ's {@code tls.*} system properties if {@code
     * tls.enable} is true. Otherwise off.
     *
     * <p>If the system property {@code triad.tls} is set, it replaces all of these, together with {@code triad.tls.ca},
     * {@code triad.tls.cert}, {@code triad.tls.key} and {@code triad.tls.key.password}.
     *
     * @throws IllegalArgumentException naming the setting whose value is wrong
     */
    public static Tls fromEnvironment() {
        return from(System.getProperties(), System.getenv());
    }

    static Tls from(Properties system, Map<String, String> environment) {
        if (!system.getProperty("triad.tls", "").isBlank()) {
            return fromVariables(asVariables(system));
        }
        if (Stream.of(MODE, CA, CERTIFICATE, KEY)
                .anyMatch(name -> !environment.getOrDefault(name, "").isBlank())) {
            return fromVariables(environment);
        }
        ClientTls stock = TlsSettings.ofApplication(
                system, line -> LoggerFactory.getLogger(Tls.class).warn(line));
        return stock != null ? new Tls(stock) : off();
    }

    private static Map<String, String> asVariables(Properties system) {
        Map<String, String> variables = new HashMap<>();
        for (String name : List.of(MODE, CA, CERTIFICATE, KEY, KEY_PASSWORD)) {
            String value = system.getProperty(name.toLowerCase(Locale.ROOT).replace('_', '.'), "");
            if (!value.isEmpty()) {
                variables.put(name, value);
            }
        }
        return variables;
    }

    private static Tls fromVariables(Map<String, String> environment) {
        TlsFiles files = new TlsFiles(
                path(environment, CERTIFICATE),
                path(environment, KEY),
                environment.get(KEY_PASSWORD),
                path(environment, CA));
        if (files.key() != null && files.certificate() == null) {
            throw new IllegalArgumentException(KEY + " is set, but " + CERTIFICATE + " is not");
        }
        String mode = environment.getOrDefault(MODE, "").strip();
        boolean hasFiles = files.trusted() != null || files.certificate() != null;
        return switch (mode.isEmpty() ? Boolean.toString(hasFiles) : mode.toLowerCase(Locale.ROOT)) {
            case "false", "off", "no", "0" -> off();
            case "true", "on", "yes", "1" -> new Tls(new ClientTls(files, Verification.CHAIN_AND_HOST_NAME));
            case "any-name" -> new Tls(new ClientTls(files, Verification.CHAIN));
            case "insecure" -> new Tls(new ClientTls(files, Verification.NONE));
            default ->
                throw new IllegalArgumentException(
                        MODE + " is '" + mode + "', expected true, false, any-name or insecure");
        };
    }

    private static @Nullable Path path(Map<String, String> environment, String variable) {
        String value = environment.getOrDefault(variable, "").strip();
        return value.isEmpty() ? null : Path.of(value);
    }

    /**
     * Presents a client certificate. Both arguments may name the same file.
     *
     * @throws IllegalStateException if TLS is off
     */
    public Tls withCertificate(Path certificateFile, Path keyFile) {
        return withCertificate(certificateFile, keyFile, null);
    }

    /**
     * Presents a client certificate whose key may be encrypted.
     *
     * @throws IllegalStateException if TLS is off
     */
    public Tls withCertificate(Path certificateFile, Path keyFile, @Nullable String keyPassword) {
        Objects.requireNonNull(certificateFile, "certificateFile");
        ClientTls on = requireOn();
        TlsFiles files =
                new TlsFiles(certificateFile, keyFile, keyPassword, on.files().trusted());
        return new Tls(new ClientTls(files, on.verification(), on.policy()));
    }

    /**
     * Accepts every server certificate of a trusted CA, whichever host it names. RocketMQ's clients do the same.
     *
     * @throws IllegalStateException if TLS is off
     */
    public Tls withoutHostNameCheck() {
        ClientTls on = requireOn();
        return on.verification() == Verification.NONE
                ? this
                : new Tls(new ClientTls(on.files(), Verification.CHAIN, on.policy()));
    }

    /** Whether connections are encrypted. */
    public boolean isOn() {
        return settings != null;
    }

    /**
     * Reads the files, for the transport. Applications need not call it.
     *
     * @return null when TLS is off
     * @throws IllegalArgumentException naming the file that cannot be used
     */
    public @Nullable ClientEngines load() {
        try {
            return settings == null ? null : ClientEngines.load(settings);
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private ClientTls requireOn() {
        if (settings == null) {
            throw new IllegalStateException("TLS is off; start with Tls.on() or Tls.trusting(file)");
        }
        return settings;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Tls tls && Objects.equals(settings, tls.settings);
    }

    @Override
    public int hashCode() {
        return Objects.hashCode(settings);
    }

    /** Without the key's password. */
    @Override
    public String toString() {
        return settings == null ? "off" : settings.toString();
    }
}
