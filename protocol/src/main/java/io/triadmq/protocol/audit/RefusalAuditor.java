package io.triadmq.protocol.audit;

import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.transport.Connection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Records refused logins, denied requests and failed changes. In one minute, a node records at most 5 for one address,
 * user and action, 50 for one address, and 200 in all. One more record then counts the rest. Another instance limits
 * the events that clients report. Thread-safe; never blocks.
 *
 * <p>The record that counts the rest has the action {@code refusals.omitted}, and counts by address. Failed changes,
 * such as those that exceed a budget, have the same limits with separate counters, and so has the action
 * {@code access}.
 *
 * <p>After a client exceeds a limit, the node writes no {@code started} records for that client for up to 2 minutes. It
 * then records the client's failures under the kind {@code refusal}, so that they cannot evict records of changes. It
 * still records each {@code done} or {@code unknown} change before it responds.
 *
 * <p>Any user may report an event, as the console does. In one minute, the limits of such {@code reported.*} records
 * are 120 for one address, user and action, 200 for one address, and 400 in all. A record with the action
 * {@code reported.omitted} counts the others.
 */
public final class RefusalAuditor {
    static final int PER_CAUSE = 5;
    static final int PER_ADDRESS = 50;
    static final int PER_NODE = 200;

    /** A console reports the sign-ins and sends of all its visitors from one address, and often as one user. */
    private static final List<Integer> REPORT_LIMITS = List.of(120, 200, 400);

    /** The action of a denied request that is not an operator's change. */
    private static final String ACCESS = "access";

    private static final long WINDOW_MILLIS = 60_000;

    /** The end of the access check's message names the resource. */
    private static final Pattern RESOURCE = Pattern.compile(" has no right to \\w+ on (\\S+)$");

    private final AuditTrail trail;

    /** The records of one minute: for one address, user and action, for one address, and in all. */
    private final List<Integer> limits;

    /** Names the counted events in the record of the omitted ones. */
    private final String events;

    private final String omittedAction;

    // Guarded by this. The maps get a key only with a record, which bounds them.
    private final Map<List<String>, Integer> recorded = new HashMap<>();
    private final Map<String, Long> omittedByHost = new TreeMap<>();
    private long omitted;

    /** The keys of {@link #recorded} whose limit has left out a record, in this minute and in the last one. */
    private Set<List<String>> limited = new HashSet<>();

    private Set<List<String>> limitedBefore = Set.of();
    private boolean windowOpen;

    public RefusalAuditor(AuditTrail trail) {
        this(trail, List.of(PER_CAUSE, PER_ADDRESS, PER_NODE), "refusals", "refusals.omitted");
    }

    private RefusalAuditor(AuditTrail trail, List<Integer> limits, String events, String omittedAction) {
        this.trail = trail;
        this.limits = limits;
        this.events = events;
        this.omittedAction = omittedAction;
    }

    /** Limits the events that clients report, apart from the refusals that the node has seen itself. */
    public static RefusalAuditor ofReports(AuditTrail trail) {
        return new RefusalAuditor(trail, REPORT_LIMITS, "reports", AuditRecord.REPORTED + "omitted");
    }

    /** As {@link AuditTrail#append}. Beyond a limit, the record is only counted and the result is false. */
    public CompletableFuture<Boolean> appendWithinLimits(AuditRecord record) {
        return permits(record.actor(), record.action(), false)
                ? trail.append(record)
                : CompletableFuture.completedFuture(false);
    }

    /** @param audit null for a request that changes nothing, or that applications send */
    public void refused(
            Connection connection, Command request, boolean authenticated, @Nullable Audit audit, String why) {
        AuditRecord.Actor actor = AuditRecord.Actor.of(connection, request, authenticated);
        if (audit != null && audit.applies().test(request)) {
            refused(
                    actor,
                    audit.action(),
                    () -> Auditor.orElse(() -> audit.objects().apply(request), List.of()),
                    why);
        } else {
            refused(actor, why);
        }
    }

    public void refused(AuditRecord.Actor actor, String why) {
        refused(
                actor,
                actor.authenticated() ? ACCESS : "login",
                () -> RESOURCE.matcher(why)
                        .results()
                        .map(found -> found.group(1))
                        .toList(),
                why);
    }

    public void refused(AuditRecord.Actor actor, String action, Supplier<List<String>> objects, String why) {
        if (permits(actor, action, false)) {
            append(actor, action, objects.get().stream().limit(10).toList(), Map.of(), why);
        }
    }

    /**
     * The keys of the {@link #limits}. {@link #ACCESS} counts separately: a console polls for many users from one address, and
     * their denied reads must not hide a denied change.
     */
    private static List<List<String>> keysOf(AuditRecord.Actor actor, String action) {
        String host = actor.address().substring(0, Math.max(0, actor.address().lastIndexOf(':')));
        String counter = action.equals(ACCESS) ? ACCESS : "";
        return List.of(List.of(host, actor.user(), action), List.of(host, counter), List.of(counter));
    }

    /** Whether such refusals have exceeded a limit in this minute or in the last one. */
    synchronized boolean isLimited(AuditRecord.Actor actor, String action) {
        return keysOf(actor, action).stream().anyMatch(key -> limited.contains(key) || limitedBefore.contains(key));
    }

    /**
     * Counts a refusal, and tells whether it gets a record.
     *
     * @param needed it gets one beyond the limits too
     */
    synchronized boolean permits(AuditRecord.Actor actor, String action, boolean needed) {
        openWindow();
        List<List<String>> keys = keysOf(actor, action);
        for (int i = 0; i < keys.size(); i++) {
            if (recorded.getOrDefault(keys.get(i), 0) >= limits.get(i)) {
                limited.add(keys.get(i));
                if (!needed) {
                    omitted++;
                    omittedByHost.merge(
                            recorded.containsKey(keys.get(1)) ? keys.get(1).get(0) : "others", 1L, Long::sum);
                }
                return needed;
            }
        }
        keys.forEach(key -> recorded.merge(key, 1, Integer::sum));
        return true;
    }

    private void openWindow() {
        if (!windowOpen) {
            windowOpen = true;
            trail.schedule(WINDOW_MILLIS, this::endWindow);
        }
    }

    synchronized void endWindow() {
        windowOpen = false;
        limitedBefore = limited;
        limited = new HashSet<>();
        if (!limitedBefore.isEmpty()) {
            openWindow();
        }
        if (omitted > 0) {
            Map<String, String> counts = new LinkedHashMap<>();
            omittedByHost.forEach((host, count) -> counts.put(host, count.toString()));
            append(
                    new AuditRecord.Actor("", false, "", "", ""),
                    omittedAction,
                    List.of(),
                    counts,
                    omitted + " more " + events + " in the last minute");
        }
        recorded.clear();
        omittedByHost.clear();
        omitted = 0;
    }

    private void append(
            AuditRecord.Actor actor, String action, List<String> objects, Map<String, String> values, String why) {
        var unused = trail.append(trail.start(AuditRecord.REFUSAL, actor, action, objects, values)
                .ended(AuditRecord.DENIED, why, null, null));
    }
}
