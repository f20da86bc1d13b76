package io.triadmq.broker.config;

import io.triadmq.protocol.command.SecondSecret;
import io.triadmq.protocol.internal.access.ServerSecurity.Authentication;
import io.triadmq.protocol.json.JsonMappers;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * The broker's authentication and authorization settings.
 *
 * <p>With {@code authenticationEnabled=true} and {@code authorizationEnabled=false}, brokers check who sends a request, but
 * apply no rules. Only {@code triad upgrade finalize} still needs a right. The operator can store rules for a later restart,
 * and {@code triad status} then warns of {@code security-half-open}. Both lines must be written out ({@link BrokerSecurity}).
 *
 * <p>With authentication, the nodes also prove the node credentials on the Raft port, unless
 * {@code raftTlsMode=enforcing} protects it. A broker refuses RocketMQ 4's {@code aclEnable=true} unless
 * {@code authorizationEnabled} or {@code authenticationEnabled} is set too.
 *
 * <p>A running cluster is secured in two rounds of restarts. The first gives every server the same
 * {@code innerClientAuthenticationCredentials} with {@code authenticationEnabled=false}, and the second turns the
 * checks on. A broker that has the credentials signs its registrations even with the checks off, so the NameServers can
 * then be restarted one at a time.
 *
 * <p>The configuration file holds {@code initAuthenticationUser} and the node credentials as plain text. Brokers and
 * NameServers never print or log these values. The operator should remove {@code initAuthenticationUser} once the user
 * exists.
 *
 * @param authenticate whether each request must be signed by a user
 * @param authorize whether the user's rights are checked; implies {@code authenticate}
 * @param firstUser the super user that a new broker group creates; null for none
 * @param node the credentials with which the servers authenticate to each other; null for none
 * @param keyFile holds the cluster keys that encrypt stored passwords; null for none
 * @param loginsWaitForCatalog whether a node refuses logins after a start or an outage until it has reached the
 *     catalog's owner, the broker group that decides all changes of users
 * @param secondNodeSecret the secret that is accepted too while the node credentials are rotated; otherwise null
 * @param statedOff whether the configuration has {@code authenticationEnabled=false}, written out
 * @param silentAboutRules whether the configuration lacks the key {@code authorizationEnabled}
 * @param bindAddressUnset whether the broker listens on all addresses only by default, which does not ask for remote
 *     callers
 */
public record AccessConfig(
        boolean authenticate,
        boolean authorize,
        @Nullable Login firstUser,
        @Nullable Login node,
        @Nullable Path keyFile,
        boolean loginsWaitForCatalog,
        @Nullable SecondSecret secondNodeSecret,
        boolean statedOff,
        boolean silentAboutRules,
        boolean bindAddressUnset) {
    /** No authentication and no authorization are configured, so the broker serves only loopback. */
    public static final AccessConfig OPEN = new AccessConfig(
            /* authenticate= */ false,
            /* authorize= */ false,
            null,
            null,
            null,
            /* loginsWaitForCatalog= */ false,
            null,
            /* statedOff= */ false,
            /* silentAboutRules= */ true,
            /* bindAddressUnset= */ false);

    /** Whether the configuration asks for passwords, and does not say whether access rules apply. */
    public boolean lacksAuthorizationKey() {
        return authenticate && silentAboutRules;
    }

    /** What the configuration says about passwords. */
    Authentication authentication() {
        return Authentication.of(authenticate, statedOff);
    }

    static Authentication authentication(ConfigValues values) {
        boolean enabled = values.flag("authenticationEnabled", false) || values.flag("authorizationEnabled", false);
        return Authentication.of(enabled, values.text("authenticationEnabled") != null);
    }

    /** The secrets with which another node may sign, the {@code secretKey} first. Empty without node credentials. */
    public List<String> nodeSecrets() {

        if (node == null) {
            return List.of();
        }
        return secondNodeSecret == null ? List.of(node.secret()) : List.of(node.secret(), secondNodeSecret.value());
    }

    /** Whether one of the {@link #nodeSecrets} has made a signature. */
    public boolean isSignedByNode(Predicate<String> isSignedWith) {

        return node != null
                && (isSignedWith.test(node.secret())
                        || (secondNodeSecret != null && isSignedWith.test(secondNodeSecret.value())));
    }

    /** A name with its secret. */
    public record Login(String name, String secret) {
        @Override
        public String toString() {
            return name;
        }
    }

    static AccessConfig of(ConfigValues values, boolean replicated) {
        boolean authorize = values.flag("authorizationEnabled", false);
        Authentication authentication = authentication(values);
        boolean authenticate = authentication == Authentication.ON;
        if (!authenticate && values.flag("aclEnable", false)) {
            throw new ConfigException("key 'aclEnable' is true, but this broker would serve everybody: set"
                    + " authorizationEnabled=true, or authenticationEnabled=true and authorizationEnabled=false"
                    + " to authenticate users without checking their rights; name the first user in initAuthenticationUser, and"
                    + " create the others with triad user and triad acl. To serve everybody, replace aclEnable"
                    + " with authenticationEnabled=false");
        }
        Login node = login(values, "innerClientAuthenticationCredentials", "accessKey", "secretKey");
        if (authenticate && replicated && node == null) {
            throw values.wrong(
                    "innerClientAuthenticationCredentials",
                    "",
                    "{\"accessKey\":\"...\",\"secretKey\":\"...\"}, the same on all nodes: the nodes"
                            + " authenticate each other with it");
        }
        return new AccessConfig(
                authenticate,
                authorize,
                login(values, "initAuthenticationUser", "username", "password"),
                node,
                keyFile(values),
                values.flag("loginsWaitForCatalog", false),
                secondNodeSecret(values),
                authentication == Authentication.STATED_OFF,
                values.text("authorizationEnabled") == null,
                values.text("bindAddress") == null);
    }

    private static @Nullable SecondSecret secondNodeSecret(ConfigValues values) {
        String key = "innerClientAuthenticationCredentials";
        String text = values.text(key);
        if (text == null) {
            return null;
        }
        try {
            JsonNode json = JsonMappers.plain().readTree(text);
            return SecondSecret.of(field -> json.path(field).asString(""));
        } catch (JacksonException e) {
            throw values.wrong(key, "...", "JSON");
        } catch (IllegalArgumentException e) {
            throw new ConfigException(String.valueOf(e.getMessage()));
        }
    }

    private static @Nullable Path keyFile(ConfigValues values) {
        String text = values.text(ClusterKeyFile.KEY);
        try {
            return text == null ? null : Path.of(text);
        } catch (InvalidPathException e) {
            throw values.wrong(ClusterKeyFile.KEY, String.valueOf(text), "a path");
        }
    }

    private static @Nullable Login login(ConfigValues values, String key, String name, String secret) {
        String text = values.text(key);
        if (text == null) {
            return null;
        }
        try {
            JsonNode json = JsonMappers.plain().readTree(text);
            String givenName = json.path(name).asString("");
            String givenSecret = json.path(secret).asString("");
            if (!givenName.isEmpty() && !givenSecret.isEmpty()) {
                return new Login(givenName, givenSecret);
            }
        } catch (JacksonException e) {
            throw values.wrong(key, "...", "{\"" + name + "\":\"...\",\"" + secret + "\":\"...\"}");
        }
        throw values.wrong(key, "...", "{\"" + name + "\":\"...\",\"" + secret + "\":\"...\"}");
    }
}
