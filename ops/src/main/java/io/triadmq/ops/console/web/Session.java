package io.triadmq.ops.console.web;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A signed-in browser: its identity, its CSRF token, and the changes that wait for its confirmation. Thread-safe. */
public final class Session {
    /** After this time a preview no longer describes the cluster. */
    public static final Duration CONFIRM_TIMEOUT = Duration.ofMinutes(10);

    /** The limit of unconfirmed changes, of which each open tab can have one. At the limit the oldest expires. As many results are kept. */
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

    private record Pending(Ticket ticket, Instant expires) {}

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

    /** Keeps a review until it is confirmed, and returns the id of its ticket. */
    public synchronized String hold(Ticket.Review review) {
        dropOldest(/* used= */ false, MAX_PENDING - 1);
        dropOldest(/* used= */ true, MAX_PENDING);
        String ticketId = Secrets.random();
        pending.put(ticketId, new Pending(new Ticket(review), clock.instant().plus(CONFIRM_TIMEOUT)));
        return ticketId;
    }

    private void dropOldest(boolean used, int keep) {
        List<String> ids = pending.entrySet().stream()
                .filter(each -> each.getValue().ticket().isUsed() == used)
                .map(Map.Entry::getKey)
                .toList();
        ids.subList(0, Math.max(0, ids.size() - keep)).forEach(pending::remove);
    }

    /** Empty if the ticket is unknown, or has expired unused. */
    public synchronized Optional<Ticket> held(String ticketId) {
        return Optional.ofNullable(pending.get(ticketId))
                .filter(each -> each.ticket().isUsed() || clock.instant().isBefore(each.expires()))
                .map(Pending::ticket);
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
