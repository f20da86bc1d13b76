package io.triadmq.ops.console.sso;

import io.triadmq.client.Credentials;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The settings of single sign-on, which {@link SsoFile} reads.
 *
 * @param clientSecret null for a public client
 * @param publicUrl the console's origin as browsers write it: in lower case, without a path or a default port
 * @param tls trusts the provider's CA
 * @param hostedDomain the value that the ID token's claim {@code hd} must have, as Google's organizations do; null for any
 */
public record SsoConfig(
        URI issuer,
        String clientId,
        @Nullable SsoSecret clientSecret,
        URI publicUrl,
        Supplier<SSLContext> tls,
        List<String> scopes,
        String nameClaim,
        String groupsClaim,
        Duration idleTimeout,
        Duration sessionLifetime,
        List<Mapping> mappings,
        @Nullable String hostedDomain) {

    private static final Pattern LOOPBACK = Pattern.compile("(?i)localhost|127(\\.\\d{1,3}){3}|\\[::1]");

    /** Lets the members of a group at the provider act as a broker user. */
    public record Mapping(String group, String user, SsoSecret password) {
        public Credentials credentials() throws IOException {
            return new Credentials(user, password.read());
        }
    }

    /** The first mapping that matches. The order of the person's groups does not matter, because providers do not keep one. */
    public Optional<Mapping> mappingOf(Person person) {
        return mappingsOf(person).stream().findFirst();
    }

    /** All mappings that match, in the file's order. */
    public List<Mapping> mappingsOf(Person person) {
        return mappings.stream()
                .filter(mapping -> person.groups().contains(mapping.group()))
                .toList();
    }

    /** Whether browsers use HTTPS, perhaps to a proxy. */
    public boolean isHttps() {
        return publicUrl.getScheme().equals("https");
    }

    /** The address to which the provider sends the browser back. */
    public URI redirectUri() {
        return publicUrl.resolve("/sign-in/callback");
    }

    /** Whether secrets may travel to this address: over HTTPS, or within the machine. */
    static boolean isSecure(@Nullable URI url) {
        if (url == null || url.getHost() == null) {
            return false;
        }
        return "https".equals(url.getScheme())
                || ("http".equals(url.getScheme())
                        && LOOPBACK.matcher(url.getHost()).matches());
    }
}
