package io.triadmq.ops.console.signin;

import io.triadmq.client.Credentials;
import io.triadmq.ops.console.sso.OidcProvider;
import io.triadmq.ops.console.sso.Person;
import io.triadmq.ops.console.sso.SsoAttempts;
import io.triadmq.ops.console.sso.SsoConfig;
import io.triadmq.ops.console.sso.SsoRefusedException;
import io.triadmq.ops.console.web.Change;
import io.triadmq.ops.console.web.ClusterClient;
import io.triadmq.ops.console.web.ConsoleRequest;
import io.triadmq.ops.console.web.Links;
import io.triadmq.ops.console.web.Problem;
import io.triadmq.ops.console.web.Reply;
import io.triadmq.ops.console.web.Secrets;
import io.triadmq.ops.console.web.Session;
import io.triadmq.protocol.audit.AuditRecord;
import java.io.IOException;
import java.time.Clock;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Signs a person in through the identity provider, and opens a session as the mapped broker user. The console signs the
 * session's requests with that user's password, so the brokers need not trust the console or know the provider. Thread-safe.
 *
 * <p>The console uses the authorization code flow with PKCE. It refuses to start with {@code TRIAD_CONSOLE_PASSWORD},
 * which would let visitors read without a mapping. The next sign-in uses changed signing keys, a changed CA file and a
 * changed client secret. A mapped user's password changes with {@code --keep-previous}, after which the operator
 * replaces its file; open sessions use the previous password until it is dropped.
 *
 * <p>A change of a person's groups, or a sign-out at the provider, has no effect before the next sign-in, because there
 * is no back-channel logout. "Sign out" ends the console's session. If the provider has an
 * {@code end_session_endpoint}, the next page offers to end the provider's session too. That link carries the ID token,
 * unless the link would exceed 8,000 characters, or reach 2,000 with Entra ID. Okta refuses a link without the token.
 *
 * <p><b>Audit.</b> The brokers verify the user, and always record it. The console states the person, in
 * {@code actor.onBehalfOf}. So any client with that user's password could state a person too: give the password only to
 * the console. Behind a proxy, the address is the proxy's. A sign-in leaves a {@code reported.sign-in} record. A person
 * without a mapping leaves one only if the console has a {@code TRIAD_ACCESS_KEY}. The console's standard error also
 * names the person for each sign-in and each confirmed change.
 *
 * <p><b>Limits.</b> There are at most 1,000 sessions, and 8 for one person; then the oldest ends. A person has 10
 * minutes to sign in at the provider, in the same browser. A call to the provider may take 5 s and 1 MiB, 32 run at a
 * time, and a further one waits up to 2 s. The client authenticates with {@code client_secret_basic}, or with
 * {@code client_secret_post} if the provider excludes that. Clocks may differ by 60 s. ID tokens must be signed with
 * RSA or ECDSA, and not encrypted.
 *
 * <p><b>Troubleshooting.</b> "Single sign-on is unavailable" stands for an unreachable provider, an unknown CA, a
 * different issuer or an unreadable secret. For a person in no group, the log line lists the groups to compare with the
 * mappings. The provider's {@code invalid_client} and {@code unauthorized_client} point to the client secret. A sign-in
 * that keeps expiring, which is not logged, points to blocked cookies or to two consoles behind one {@code publicUrl}.
 * While a registered broker group does not answer, only {@code admin} can sign in.
 */
public final class SingleSignOn {
    /** {@code logback-cli.xml} prints this logger. */
    private static final Logger LOG = LoggerFactory.getLogger(SingleSignOn.class);

    /** @param next the page that the person asked for */
    record SignedIn(Session session, String next) {}

    private final SsoAttempts attempts = new SsoAttempts(Clock.systemUTC());
    private final SsoConfig config;
    private final OidcProvider provider;
    private final ClusterClient console;
    private final BrokerUserCheck brokers;
    private final Sessions sessions;

    /** @param console the console's own identity */
    public SingleSignOn(SsoConfig config, OidcProvider provider, ClusterClient console, Sessions sessions) {
        this.config = config;
        this.provider = provider;
        this.console = console;
        this.brokers = new BrokerUserCheck(console);
        this.sessions = sessions;
    }

    boolean isHttps() {
        return config.isHttps();
    }

    /** The link is absolute, because the host to which the browser returns must also set the cookie. */
    String link(String next) {
        return config.publicUrl() + "/sign-in/sso?next=" + Links.encoded(next);
    }

    /** Sends the browser to the provider. The tabs of a browser share one cookie, so each tab can finish its attempt. */
    Reply begin(ConsoleRequest request, String next) throws InterruptedException {
        String known = browserOf(request);
        String browser = known.matches("[0-9a-f]{32}") ? known : Secrets.random();
        // With SameSite=Strict, the browser would leave the cookie out when it returns from the provider.
        String cookie =
                cookieName() + "=" + browser + "; Path=/; HttpOnly; SameSite=Lax" + (isHttps() ? "; Secure" : "");
        try {
            return Reply.redirect(
                            provider.signInLink(attempts.begin(browser, next)).toString())
                    .with("Set-Cookie", cookie);
        } catch (IOException e) {
            throw unavailable(request, e);
        }
    }

    /**
     * Handles the browser's return from the provider.
     *
     * @throws Problem if the person gets no session
     */
    SignedIn finish(ConsoleRequest request) throws InterruptedException {
        SsoAttempts.Attempt attempt =
                attempts.find(browserOf(request), request.field("state")).orElseThrow(SingleSignOn::unknownAttempt);
        try {
            OidcProvider.Identity identity = identify(request, attempt);
            if (!attempts.complete(attempt)) {
                throw unknownAttempt();
            }
            return new SignedIn(open(request, identity), attempt.next());
        } catch (IOException e) {
            throw unavailable(request, e);
        }
    }

    /** Any visitor can cause a failure here, so the failure goes to the log and not to the audit trail. */
    private OidcProvider.Identity identify(ConsoleRequest request, SsoAttempts.Attempt attempt)
            throws IOException, InterruptedException {
        try {
            if (!request.has("code")) {
                throw new SsoRefusedException(request.field("error"), request.field("error_description"));
            }
            return provider.identify(attempt, request.field("code"));
        } catch (SsoRefusedException e) {
            log(request, "refused by the provider: " + e.getMessage());
            throw new Problem(Reply.FORBIDDEN, "ssoRefused", e.code());
        } catch (Problem e) {
            log(request, "refused: " + e.getMessage());
            throw e;
        }
    }

    private Session open(ConsoleRequest request, OidcProvider.Identity identity)
            throws IOException, InterruptedException {
        Person person = identity.person();
        Session.Sso sso = new Session.Sso(person.subject(), identity.signOutLink());
        String who = person.name() + " (sub " + person.subject() + ")";
        try {
            SsoConfig.Mapping mapping = config.mappingOf(person)
                    .orElseThrow(() -> new Problem(Reply.FORBIDDEN, "ssoNoMapping", person.name()));
            Credentials user = mapping.credentials();
            brokers.requireRulesFor(user);
            Session session = sessions.openSso(
                    person.name(),
                    sso,
                    user,
                    () -> new ClusterClient(console.nameServers(), user, null),
                    new Sessions.Expiry(config.sessionLifetime(), config.idleTimeout()));
            ClusterClient client = Objects.requireNonNull(session.ownClient());
            client.actFor(person.name(), sso.place(request.address()));
            client.report("sign-in", "Console", AuditRecord.DONE, "single sign-on, group " + mapping.group());
            log(
                    request,
                    who + " acts as " + mapping.user()
                            + (identity.groupsError().isEmpty() ? "" : " (" + identity.groupsError() + ")"));
            explainUnusedMappings(request, session, person, mapping);
            return session;
        } catch (Problem e) {
            String groups =
                    person.groups() + (identity.groupsError().isEmpty() ? "" : " (" + identity.groupsError() + ")");
            log(request, "refused " + who + " with " + config.groupsClaim() + "=" + groups + ": " + e.getMessage());
            console.actFor(person.name(), sso.place(request.address()));
            console.report("sign-in", "Console", AuditRecord.DENIED, String.valueOf(e.getMessage()));
            throw e;
        }
    }

    /** A session has one broker user. Without a word, a person in two teams would take the other team's topics for missing. */
    private void explainUnusedMappings(ConsoleRequest request, Session session, Person person, SsoConfig.Mapping used) {
        List<String> unused = config.mappingsOf(person).stream()
                .filter(mapping -> !mapping.user().equals(used.user()))
                .map(SsoConfig.Mapping::group)
                .toList();
        if (!unused.isEmpty()) {
            session.leaveNotice(
                    new Change.Done(request.say("ssoFirstMapping", used.group(), String.join(", ", unused)), "/"));
        }
    }

    /** The prefix keeps other hosts of the same domain from setting the cookie. Browsers allow it only with HTTPS. */
    private String cookieName() {
        return (isHttps() ? "__Host-" : "") + "triad_sso";
    }

    private String browserOf(ConsoleRequest request) {
        return Objects.requireNonNullElse(
                SessionCookie.valueIn(request.visitor().cookies(), cookieName()), "");
    }

    private static Problem unknownAttempt() {
        return new Problem(Reply.FORBIDDEN, "ssoUnknownAttempt");
    }

    /** The cause may name internal addresses and files, so only the log gets it. */
    private static Problem unavailable(ConsoleRequest request, IOException cause) {
        log(request, "unavailable: " + cause.getMessage());
        return new Problem(Reply.UNAVAILABLE, "ssoUnavailable");
    }

    private static void log(ConsoleRequest request, String outcome) {
        LOG.info("single sign-on from {}: {}", request.address(), outcome.replaceAll("\\p{Cntrl}", " "));
    }
}
