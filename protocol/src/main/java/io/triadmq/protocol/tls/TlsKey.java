package io.triadmq.protocol.tls;

import io.triadmq.protocol.text.PropertiesText;
import io.triadmq.protocol.text.SettingValue;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The names of the TLS settings. All but {@link #CLIENT_VERIFY_HOST_NAME} are RocketMQ's. */
public enum TlsKey {
    ENABLE("tls.enable", "false", """
            The server uses TLS for its own calls to brokers and NameServers. It needs `tls.client.trustCertPath` or
            `tls.client.authServer`. Ignored in `tls.config.file`."""),
    CONFIG_FILE("tls.config.file", "/etc/rocketmq/tls.properties", """
            A file with more of these keys. The default file need not exist, and is not read when the server's own
            file sets `tls.server.certPath`."""),
    TEST_MODE("tls.test.mode.enable", "", """
            `true` ignores all files and verifies nobody.
            Default: on for a server without a certificate"""),
    SERVER_MODE("tls.server.mode", "permissive", """
            `disabled`, `permissive` or `enforcing`. A server with a certificate, or that asks for client certificates,
            needs this key. Ignored in `tls.config.file`, as in RocketMQ."""),
    SERVER_CERT("tls.server.certPath", "", """
            The server's certificate, with its intermediate CAs.
            Default: a self-signed certificate"""),
    SERVER_KEY("tls.server.keyPath", "", """
            The private key of `tls.server.certPath`.
            Default: the certificate's file"""),
    SERVER_KEY_PASSWORD("tls.server.keyPassword", "", """
            The password of an encrypted `tls.server.keyPath`."""),
    SERVER_CLIENT_AUTH("tls.server.need.client.auth", "none", """
            Whether a TLS client presents a certificate: `none`, `optional` or `require`."""),
    SERVER_VERIFY_CLIENT("tls.server.authClient", "", """
            `false` accepts any client certificate.
            Default: whether `tls.server.trustCertPath` is set"""),
    SERVER_TRUST("tls.server.trustCertPath", "", """
            The CAs of client certificates. A server that asks for certificates needs it, unless
            `tls.server.authClient` is `false`."""),
    CLIENT_VERIFY_SERVER("tls.client.authServer", "", """
            `false` accepts any server.
            Default: whether `tls.client.trustCertPath` is set or host names are verified"""),
    CLIENT_VERIFY_HOST_NAME("tls.client.verifyHostName", "false", """
            The other server's certificate must name the host that was dialled. RocketMQ has no such key."""),
    CLIENT_TRUST("tls.client.trustCertPath", "", """
            The CAs of the other servers.
            Default: the JDK's trust store"""),
    CLIENT_CERT("tls.client.certPath", "", """
            The certificate for the server's own calls."""),
    CLIENT_KEY("tls.client.keyPath", "", """
            The private key of `tls.client.certPath`.
            Default: the certificate's file"""),
    CLIENT_KEY_PASSWORD("tls.client.keyPassword", "", """
            The password of an encrypted `tls.client.keyPath`."""),
    PROTOCOLS("tls.protocols", "TLSv1.3,TLSv1.2", """
            The allowed versions. Older ones than these are never used. The Raft port always uses TLS 1.3."""),
    CIPHERS("tls.ciphers", "", """
            The allowed cipher suites, by their standard names and separated by commas. They do not apply to the Raft port.
            Default: those of the JDK""");

    private final String key;
    private final String serverDefault;
    private final String description;

    TlsKey(String key, String serverDefault, String description) {
        this.key = key;
        this.serverDefault = serverDefault;
        this.description = description;
    }

    /** Matches without regard to case; null for any other name. */
    public static @Nullable TlsKey find(String name) {
        return Arrays.stream(values())
                .filter(each -> each.key.equalsIgnoreCase(name))
                .findFirst()
                .orElse(null);
    }

    public String key() {
        return key;
    }

    /** The default in a broker or NameServer; empty when there is none, or it depends on other keys. */
    public String serverDefault() {
        return serverDefault;
    }

    /** The Markdown text in the settings reference. A last line {@code Default: …} explains an empty default. */
    public String description() {
        return description;
    }

    public boolean isSecret() {
        return this == SERVER_KEY_PASSWORD || this == CLIENT_KEY_PASSWORD;
    }

    /** This key's value in a properties file. A password is taken as written; any other value loses quotes and comments. */
    public String valueIn(PropertiesText.Entry entry) {
        SettingValue.Kind kind = isPath() ? SettingValue.Kind.PATH : SettingValue.Kind.WORD;
        return entry.requireUtf8(
                isSecret()
                        ? entry.value()
                        : SettingValue.of(entry.value(), kind, entry.escapesHash(), System.getenv())
                                .text());
    }

    public boolean isPath() {
        return key.endsWith("Path") || this == CONFIG_FILE;
    }
}
