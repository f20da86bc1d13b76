package io.triadmq.ops.console.signin;

import io.triadmq.client.Credentials;
import io.triadmq.client.RequestFailedException;
import io.triadmq.ops.console.history.Sampler;
import io.triadmq.ops.console.web.ClusterClient;
import io.triadmq.ops.console.web.Problem;
import io.triadmq.ops.console.web.Reply;
import io.triadmq.ops.console.web.Secrets;
import io.triadmq.ops.console.web.Session;
import io.triadmq.protocol.audit.AuditRecord;
import java.util.Objects;

/**
 * Checks a name and a password, and opens a session: for the console's own {@code admin}, or for a user of the brokers. Thread-safe.
 *
 * <p>A visitor who has not signed in can use no form that changes the cluster, and sees neither the users nor the audit
 * trail. On brokers with authentication, such a visitor sees what the console's own {@code TRIAD_ACCESS_KEY} may read.
 * {@code TRIAD_CONSOLE_PASSWORD} is asked for with HTTP Basic and any user name. With neither that nor {@code
 * TRIAD_CONSOLE_ADMIN_PASSWORD}, the console listens only on its own machine, and visitors must sign in if it has a
 * {@code TRIAD_ACCESS_KEY}. The printed link is valid until the console stops.
 *
 * <p>Broker users can sign in only if every broker group has {@code authenticationEnabled}, because a broker without it
 * accepts any password. A session ends at once when its user is disabled or deleted, or gets another password. There
 * are at most 32 sessions with a password, each for 12 hours, and 10 failed sign-ins a minute from one address. Over
 * HTTPS, the session cookie is {@code Secure}.
 */
public final class SignIn {
    static final String ADMIN = "admin";

    private final String nameServers;
    private final boolean allowsGuests;
    private final String adminPassword;
    private final ClusterClient console;
    private final BrokerUserCheck brokers;
    private final Sessions sessions;
    private final SignInThrottle throttle;

    /** @param console the console's own identity */
    public SignIn(
            String nameServers,
            boolean allowsGuests,
            String adminPassword,
            ClusterClient console,
            Sessions sessions,
            SignInThrottle throttle) {
        this.nameServers = nameServers;
        this.allowsGuests = allowsGuests;
        this.adminPassword = adminPassword;
        this.console = console;
        this.brokers = new BrokerUserCheck(console);
        this.sessions = sessions;
        this.throttle = throttle;
    }

    /** @throws Problem if the password is wrong or cannot be checked, or if this address has failed too often */
    Session open(String user, String password, String address) throws InterruptedException {
        if (!throttle.allows(address)) {
            throw new Problem(Reply.TOO_MANY_REQUESTS, "tooManyAttempts");
        }
        Session session;
        if (user.equals(ADMIN) && Secrets.match(password, adminPassword)) {
            session = sessions.open(ADMIN, null);
        } else if (!user.isEmpty() && !password.isEmpty() && brokersAccept(user, password, address)) {
            // If visitors need no sign-in, the console's sampled metrics are public anyway, so share them with a
            // user who sees the whole cluster. Other users see only what their own rights can read.
            Sampler shared = allowsGuests && console.signsRequests() ? console.sampler() : null;
            session = sessions.open(user, new ClusterClient(nameServers, new Credentials(user, password), shared));
        } else {
            reportRefusal(user, address);
            throw new Problem(Reply.FORBIDDEN, "wrongPassword");
        }
        throttle.forgive(address);
        ClusterClient client = Objects.requireNonNullElse(session.ownClient(), console);
        client.actFor(user, address);
        client.report("sign-in", "Console", AuditRecord.DONE, "");
        return session;
    }

    /** An outage must not lock users out. An attempt for {@code admin} always counts, because it has tested the console's own password. */
    private boolean brokersAccept(String user, String password, String address) throws InterruptedException {
        try {
            return brokers.accepts(new Credentials(user, password));
        } catch (Problem | RequestFailedException outage) {
            if (!user.equals(ADMIN)) {
                throttle.forgive(address);
            }
            throw outage;
        }
    }

    void reportRefusal(String user, String address) {
        console.actFor(user, address);
        console.report("sign-in", "Console", AuditRecord.DENIED, "wrong user name or password");
    }
}
