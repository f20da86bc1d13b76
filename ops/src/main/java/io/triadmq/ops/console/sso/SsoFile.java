package io.triadmq.ops.console.sso;

import static io.triadmq.ops.imports.YamlNodes.where;

import io.triadmq.ops.imports.Findings;
import io.triadmq.ops.imports.YamlNodes;
import io.triadmq.protocol.text.TextFile;
import io.triadmq.protocol.tls.ReloadingSslContext;
import io.triadmq.protocol.tls.TlsFiles;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.yaml.snakeyaml.nodes.Node;

/**
 * Reads and validates the YAML file of {@code triad console --sso}. It does not contact the provider.
 *
 * <p>The console reads the file when it starts, and a relative path starts at the file's directory.
 *
 * <ul>
 *   <li>{@code issuer} must be exactly as the provider's metadata states it, including any final slash.
 *   <li>Without {@code clientSecretFile}, the console is a public client.
 *   <li>{@code publicUrl} is the address in the browser, without a path.
 *   <li>{@code caFile} replaces the JDK's trust store.
 *   <li>{@code scopes} defaults to {@code profile} and {@code email}, besides {@code openid}.
 *   <li>{@code groupsClaim} defaults to {@code groups}, and {@code nameClaim} to {@code preferred_username}, or else
 *       {@code sub}.
 *   <li>{@code hostedDomain} is the value that the claim {@code hd} must have.
 *   <li>{@code idleTimeoutMinutes} defaults to 60 and {@code sessionLifetimeMinutes} to 480, both at most 10080; a page
 *       that only refreshes itself does not count as use.
 * </ul>
 *
 * <p>URLs need {@code https://}, except on the loopback address. A file with a secret has one line; the console ignores
 * white space around it.
 *
 * <p>The console reads the ID token. If that token has no value for {@code groupsClaim} or {@code nameClaim}, the
 * console asks the UserInfo endpoint for that claim. A claim is a string, an array of strings, or Zitadel's object of
 * roles. A mapping's {@code group} must equal a value exactly: {@code /orders} matches neither {@code orders} nor
 * {@code /orders/guests}.
 *
 * <p>Keycloak's roles are in {@code realm_access.roles} or {@code resource_access.triadmq-console.roles}, once their
 * mapper adds them to the ID token. Zitadel's are in {@code urn:zitadel:iam:org:project:roles}, and count whichever
 * organization has granted them. Single people can be mapped by {@code sub} or {@code email}, and {@code email} counts
 * only if {@code email_verified} is true. A private Google account can keep a company address after its mailbox is
 * closed, so even without {@code hostedDomain} only the address of an organization's account or of Gmail counts.
 */
public final class SsoFile {
    private static final Set<String> KEYS = Set.of(
            "issuer",
            "clientId",
            "clientSecretFile",
            "publicUrl",
            "caFile",
            "scopes",
            "nameClaim",
            "groupsClaim",
            "hostedDomain",
            "idleTimeoutMinutes",
            "sessionLifetimeMinutes",
            "mappings");
    private static final Set<String> MAPPING_KEYS = Set.of("group", "user", "passwordFile");
    private static final int MAX_MINUTES = 7 * 24 * 60;

    /** Stands in for a URL whose error has been recorded. */
    private static final URI INVALID = URI.create("https://invalid");

    private final Path file;
    private final Findings findings = new Findings();
    private final YamlNodes yaml = new YamlNodes(findings);

    private SsoFile(Path file) {
        this.file = file;
    }

    /** @throws IOException with the file's name, and each error with its line */
    public static SsoConfig read(Path file) throws IOException {
        try {
            List<Node> documents = YamlNodes.documents(TextFile.read(file)).stream()
                    .filter(document -> !YamlNodes.isEmpty(document))
                    .toList();
            if (documents.size() != 1) {
                throw new IOException("expected one YAML document, found " + documents.size());
            }
            return new SsoFile(file).config(documents.get(0));
        } catch (IOException e) {
            String cause = e instanceof NoSuchFileException ? "no such file" : e.getMessage();
            throw new IOException("cannot use " + file + ": " + cause, e);
        }
    }

    private SsoConfig config(Node document) throws IOException {
        Section top = new Section(document, "the settings", KEYS);
        Path ca = top.has("caFile") ? file.resolveSibling(top.required("caFile")) : null;
        SsoConfig config = new SsoConfig(
                issuer(top),
                top.required("clientId"),
                top.has("clientSecretFile") ? top.secret("clientSecretFile", "clientSecretFile") : null,
                publicUrl(top),
                ReloadingSslContext.load(new TlsFiles(null, null, null, ca)),
                scopes(top),
                top.text("nameClaim", "preferred_username"),
                top.text("groupsClaim", "groups"),
                top.minutes("idleTimeoutMinutes", 60),
                top.minutes("sessionLifetimeMinutes", 480),
                mappings(top),
                top.has("hostedDomain") ? top.required("hostedDomain") : null);
        if (findings.hasErrors()) {
            throw new IOException(findings.errors());
        }
        return config;
    }

    private static URI issuer(Section top) {
        URI url = top.url("issuer");
        if (url.getPath().endsWith(OidcProvider.DISCOVERY_PATH)) {
            top.error("issuer", "issuer must end before " + OidcProvider.DISCOVERY_PATH);
        }
        return url;
    }

    private static URI publicUrl(Section top) {
        URI url = top.url("publicUrl");
        if (url.getPath().length() > 1) {
            top.error("publicUrl", "publicUrl must have no path: the console needs a host name or port of its own");
        }
        boolean defaultPort =
                url.getPort() < 0 || url.getPort() == (url.getScheme().equals("https") ? 443 : 80);
        return URI.create(url.getScheme() + "://" + url.getHost().toLowerCase(Locale.ROOT)
                + (defaultPort ? "" : ":" + url.getPort()));
    }

    private List<String> scopes(Section top) {
        if (!top.has("scopes")) {
            return List.of("profile", "email");
        }
        return yaml.list(top.values, "scopes").stream()
                .map(scope -> yaml.text(scope, "a scope"))
                .filter(Objects::nonNull)
                .toList();
    }

    private List<SsoConfig.Mapping> mappings(Section top) {
        List<SsoConfig.Mapping> mappings = new ArrayList<>();
        for (Node node : yaml.list(top.values, "mappings")) {
            Section entry = new Section(node, "a mapping", MAPPING_KEYS);
            String group = entry.required("group");
            String user = entry.required("user");
            if (!group.isEmpty()
                    && mappings.stream().anyMatch(earlier -> earlier.group().equals(group))) {
                entry.error("group", "the group " + group + " has a mapping already");
            }
            mappings.add(
                    new SsoConfig.Mapping(group, user, entry.secret("passwordFile", "the passwordFile of " + user)));
        }
        if (mappings.isEmpty()) {
            top.error("mappings", "mappings needs at least one entry with group, user and passwordFile");
        }
        return List.copyOf(mappings);
    }

    /** The keys of one YAML mapping. For an invalid value, a method records an error and returns a placeholder. */
    private final class Section {
        private final Node node;
        private final Map<String, Node> values;

        Section(Node node, String what, Set<String> known) {
            this.node = node;
            this.values = yaml.mapping(node, what, known);
        }

        boolean has(String key) {
            return values.containsKey(key);
        }

        void error(String key, String problem) {
            findings.error(where(values.getOrDefault(key, node)), problem);
        }

        String text(String key, String otherwise) {
            return has(key) ? required(key) : otherwise;
        }

        String required(String key) {
            String text = yaml.text(values.get(key), key);
            if (text == null) {
                error(key, key + " needs a value");
                return "";
            }
            return text.replace('\u00A0', ' ').strip();
        }

        Duration minutes(String key, int otherwise) {
            String text = text(key, Integer.toString(otherwise));
            int minutes = text.matches("\\d{1,9}") ? Integer.parseInt(text) : 0;
            if (minutes < 1 || minutes > MAX_MINUTES) {
                error(key, key + " must be a whole number from 1 to " + MAX_MINUTES + ", got '" + text + "'");
            }
            return Duration.ofMinutes(minutes);
        }

        URI url(String key) {
            String text = required(key);
            try {
                URI url = text.isEmpty() ? INVALID : new URI(text);
                if (!SsoConfig.isSecure(url)) {
                    error(key, key + " must start with https:// and a host name; http:// is only for localhost");
                } else if (url.getUserInfo() != null || url.getQuery() != null || url.getFragment() != null) {
                    error(key, key + " must have no user, query or fragment");
                } else {
                    return url;
                }
            } catch (URISyntaxException e) {
                error(key, key + " is not a URL: " + e.getReason());
            }
            return INVALID;
        }

        SsoSecret secret(String key, String setting) {
            String path = required(key);
            SsoSecret secret = new SsoSecret(file.resolveSibling(path), setting);
            try {
                if (!path.isEmpty()) {
                    secret.read();
                }
            } catch (IOException e) {
                error(key, String.valueOf(e.getMessage()));
            }
            return secret;
        }
    }
}
