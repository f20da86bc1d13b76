package io.triadmq.protocol.tls;

import io.triadmq.protocol.tls.ClientTls.Verification;
import io.triadmq.protocol.tls.ServerTls.ClientAuth;
import io.triadmq.protocol.tls.ServerTls.Mode;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings of a broker or NameServer, read from RocketMQ's keys.
 *
 * <p>RocketMQ ignores all files until test mode is turned off, and a trusted CA until verification is turned on. Here a
 * file that is named is used, unless a key says otherwise.
 *
 * @param client for the connections that the server opens; null: they are plain
 */
public record TlsSettings(ServerTls server, @Nullable ClientTls client) {
    public static final TlsSettings DEFAULT = new TlsSettings(ServerTls.DEFAULT, null);

    /**
     * Opens no certificate or key.
     *
     * @param own the keys in the server's own file
     * @param origin names that file in messages
     * @param warnings gets a line for each setting that does not have the effect that it suggests
     * @throws IllegalArgumentException naming the key whose value is wrong
     */
    public static TlsSettings read(
            Map<TlsKey, String> own, String origin, Properties system, Consumer<String> warnings) {
        return read(own, origin, system, warnings, emptyValue -> {});
    }

    /**
     * As {@link #read(Map, String, Properties, Consumer)}, and also reports each key whose value is empty.
     *
     * @throws IllegalArgumentException naming the key whose value is wrong
     */
    public static TlsSettings read(
            Map<TlsKey, String> own,
            String origin,
            Properties system,
            Consumer<String> warnings,
            Consumer<String> emptyValues) {
        TlsValues values = TlsValues.collect(own, origin, system, warnings);
        boolean testMode = values.flag(TlsKey.TEST_MODE, false);
        values.requireObeyed(testMode);
        if (testMode
                && Stream.of(TlsKey.SERVER_CERT, TlsKey.SERVER_TRUST, TlsKey.CLIENT_CERT, TlsKey.CLIENT_TRUST)
                        .anyMatch(values::has)) {
            warnings.accept(values.name(TlsKey.TEST_MODE) + " is true, so the certificate files are ignored and no peer"
                    + " is verified; set it to false");
        }
        Mode mode = values.choice(TlsKey.SERVER_MODE, Mode.PERMISSIVE);
        ServerTls server = testMode
                ? new ServerTls(mode, TlsFiles.NONE, ClientAuth.NONE, false, values.policy(), Set.of())
                : server(values, mode, warnings);
        boolean enabled = values.flag(TlsKey.ENABLE, false);
        TlsSettings settings =
                new TlsSettings(server, enabled ? client(values, values.has(TlsKey.CLIENT_TRUST), false) : null);
        values.reportEmptyKeys(settings.effective(), emptyValues);
        return settings;
    }

    /**
     * The settings of an application's client in RocketMQ's system properties and their file. Unlike a server's own
     * calls, it verifies chain and host name unless a key turns that off.
     *
     * @return null unless {@code tls.enable} is true
     * @throws IllegalArgumentException naming the key whose value is wrong
     */
    public static @Nullable ClientTls ofApplication(Properties system, Consumer<String> warnings) {
        if (!Boolean.parseBoolean(system.getProperty(TlsKey.ENABLE.key(), "").strip())) {
            return null;
        }
        return client(TlsValues.collect(Map.of(), "", system, warnings), true, true);
    }

    private static ServerTls server(TlsValues values, Mode mode, Consumer<String> warnings) {
        TlsFiles files =
                values.files(TlsKey.SERVER_CERT, TlsKey.SERVER_KEY, TlsKey.SERVER_KEY_PASSWORD, TlsKey.SERVER_TRUST);
        if (values.has(TlsKey.TEST_MODE) && files.certificate() == null && mode != Mode.DISABLED) {
            warnings.accept(values.name(TlsKey.TEST_MODE) + " is false, but tls.server.certPath is not set; the server"
                    + " presents a self-signed certificate");
        }
        ClientAuth clientAuth = values.choice(TlsKey.SERVER_CLIENT_AUTH, ClientAuth.NONE);
        boolean verifies = values.flag(TlsKey.SERVER_VERIFY_CLIENT, files.trusted() != null);

        return new ServerTls(mode, files, clientAuth, verifies, values.policy(), values.unsetKeys());
    }

    private static ClientTls client(TlsValues values, boolean chainByDefault, boolean hostNameByDefault) {
        if (values.flag(TlsKey.TEST_MODE, false)) {
            return new ClientTls(TlsFiles.NONE, Verification.NONE, values.policy());
        }
        TlsFiles files =
                values.files(TlsKey.CLIENT_CERT, TlsKey.CLIENT_KEY, TlsKey.CLIENT_KEY_PASSWORD, TlsKey.CLIENT_TRUST);
        boolean askedForHostName = values.flag(TlsKey.CLIENT_VERIFY_HOST_NAME, false);
        if (!values.flag(TlsKey.CLIENT_VERIFY_SERVER, chainByDefault || askedForHostName)) {
            return new ClientTls(files, Verification.NONE, values.policy());
        }
        return new ClientTls(
                files,
                values.flag(TlsKey.CLIENT_VERIFY_HOST_NAME, hostNameByDefault)
                        ? Verification.CHAIN_AND_HOST_NAME
                        : Verification.CHAIN,
                values.policy());
    }

    /** The values in force by key, wherever they were set. Keys without a value, and passwords, are left out. */
    public Map<String, String> effective() {
        Map<String, String> shown = new TreeMap<>();
        show(shown, TlsKey.ENABLE, client != null);
        show(shown, TlsKey.SERVER_MODE, server.mode().name().toLowerCase(Locale.ROOT));
        show(shown, TlsKey.SERVER_CERT, server.files().certificate());
        show(shown, TlsKey.SERVER_KEY, server.files().key());
        show(shown, TlsKey.SERVER_TRUST, server.files().trusted());
        show(shown, TlsKey.SERVER_CLIENT_AUTH, server.clientAuth().name().toLowerCase(Locale.ROOT));
        show(shown, TlsKey.PROTOCOLS, String.join(",", server.policy().protocols()));
        show(
                shown,
                TlsKey.CIPHERS,
                server.policy().ciphers().isEmpty()
                        ? null
                        : String.join(",", server.policy().ciphers()));
        if (server.clientAuth() != ClientAuth.NONE) {
            show(shown, TlsKey.SERVER_VERIFY_CLIENT, server.verifiesClients());
        }
        if (client != null) {
            show(shown, TlsKey.CLIENT_CERT, client.files().certificate());
            show(shown, TlsKey.CLIENT_KEY, client.files().key());
            show(shown, TlsKey.CLIENT_TRUST, client.files().trusted());
            show(shown, TlsKey.CLIENT_VERIFY_SERVER, client.verification() != Verification.NONE);
            show(shown, TlsKey.CLIENT_VERIFY_HOST_NAME, client.verification() == Verification.CHAIN_AND_HOST_NAME);
        }
        return shown;
    }

    private static void show(Map<String, String> shown, TlsKey key, @Nullable Object value) {
        if (value != null) {
            shown.put(key.key(), value.toString());
        }
    }
}
