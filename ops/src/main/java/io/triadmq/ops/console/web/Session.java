package io.triadmq.ops.console.web;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A signed-in browser: its identity, its CSRF token, and the changes that wait for its confirmation. Thread-safe. */
public final class Session {
    /** After this time a preview no longer describes the cluster. */
    public static final Duration CONFIRM_TIMEOUT = Duration.ofMinutes(10);

    /** The limit of unconfirmed changes, of which each open tab can have one. At the limit the oldest expires. */
    private static final int MAX_PENDING = 8;

    /**
     * The part of a session that comes from single sign-on.
     *
     * @param subject the person's permanent id at the identity provider
     * @param signOutLink ends the session at the provider; may be empty
     */
    public record Sso(String subject, String signOutLink) {
        /** The text after the name in an audit record. It has the subject, because a name can change or be shared. */
        public String place(String address) {
            return address + "|sub:" + subject;
        }
    }

    private record Pending(Change change, Instant expires) {}

    private final String id = Secrets.random();
    private final String csrfToken = Secrets.random();
    private final String user;
    private final @Nullable Sso sso;
    private final @Nullable ClusterClient ownClient;
    private final InstantSource clock;
    private final Map<String, Pending> pending = new LinkedHashMap<>();
    private Change.@Nullable Done notice;

    /**
     * @param user the name from the sign-in form, or the person's name at the identity provider
     * @param sso null after a sign-in with a password
     * @param ownClient signs as the broker user; null for the console's own {@code admin}
     */
    public Session(String user, @Nullable Sso sso, @Nullable ClusterClient ownClient, InstantSource clock) {
        this.user = user;
        this.sso = sso;
        this.ownClient = ownClient;
        this.clock = clock;
    }

    public String id() {
        return id;
    }

    public String user() {
        return user;
    }

    public @Nullable Sso sso() {
        return sso;
    }

    /** The broker user whose rights the session has; empty for the console's own {@code admin}. */
    public String brokerUser() {
        return ownClient == null ? "" : ownClient.user();
    }

    /** The name for the menu and the log. After single sign-on, it includes the broker user. */
    public String label() {
        return sso == null ? user : user + " (" + brokerUser() + ")";
    }

    /** The text after the name in an audit record. */
    public String place(String address) {
        return sso == null ? address : sso.place(address);
    }

    String csrfToken() {
        return csrfToken;
    }

    @Nullable
    public ClusterClient ownClient() {
        return ownClient;
    }

    /** Keeps a change until it is confirmed, and returns the ticket that confirms it. */
    public synchronized String hold(Change change) {
        if (pending.size() == MAX_PENDING) {
            pending.remove(pending.keySet().iterator().next());
        }
        String ticket = Secrets.random();
        pending.put(ticket, new Pending(change, clock.instant().plus(CONFIRM_TIMEOUT)));
        return ticket;
    }

    /** The change of a ticket that has not expired. */
    public synchronized Optional<Change> held(String ticket) {
        return Optional.ofNullable(pending.get(ticket))
                .filter(each -> clock.instant().isBefore(each.expires()))
                .map(Pending::change);
    }

    /** True for one caller only, so a double click or a reload cannot run a change twice. */
    public synchronized boolean redeem(String ticket) {
        return pending.remove(ticket) != null;
    }

    /** Leaves the result of a change for the next page. */
    public synchronized void leaveNotice(Change.Done done) {
        notice = done;
    }

    synchronized Change.@Nullable Done takeNotice() {
        Change.Done taken = notice;
        notice = null;
        return taken;
    }
}
