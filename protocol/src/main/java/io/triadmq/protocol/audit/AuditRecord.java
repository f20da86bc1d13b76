package io.triadmq.protocol.audit;

import io.triadmq.protocol.body.Body;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestSignature;
import io.triadmq.protocol.transport.Connection;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One entry of the audit trail. The constructor shortens all text and replaces control characters, so no input can
 * break a line or steer a terminal.
 *
 * <p>{@code time} is when the request arrived, by the receiving node's clock. {@code node} is that broker, or {@code
 * nameserver}, and {@code actor.connectedTo} is its address. {@code actor.authenticated} says whether the signature was
 * verified. {@code actor.onBehalfOf} is the account that ran {@code triad}, or the console's user and the browser's
 * address; the tool states it, and nobody verifies it. {@code request} has the parameters, and {@code detail} the
 * response. {@code before} and {@code after} have the values that differ, and are absent if the node did not read them.
 * {@code result} is {@code done}, {@code failed}, {@code denied}, {@code unknown} if the change may have happened, or
 * {@code started} if no result is stored. A tool that sends a change to several broker groups or NameServers leaves one
 * record at each.
 *
 * <p>The kind {@code change} covers topics, consumer groups, the trash, users, rules, quotas, transactions, settings,
 * leaders, members, sites, upgrades, migrations and the catalog. {@code messaging} covers changes of offsets, dead
 * letters, skipped and delivered messages, and the console's {@code reported.*} sign-ins and sends. {@code nameserver}
 * covers write bans, key-value entries, routes, forgotten broker groups and settings. {@code refusal} has the action
 * {@code login} for a missing or wrong signature, and the change's own action or {@code access} for a missing right.
 *
 * <p>One record of {@code group.put}, {@code group.delete}, {@code group.drop-topic} or {@code transaction.resolve} can
 * name up to 100 objects. A {@code user.import} record names the users.
 *
 * <p>One {@code dead-letter.resend} record covers up to 500 dead letters. It names their queue and offsets ({@code 7x3}
 * is 7, 8 and 9), and their message ids if there are at most 50. Its detail says how many of the first ones were
 * {@code stored}.
 *
 * <p>Passwords, secret keys and credentials appear as {@code (hidden)}. Signatures, message bodies and message
 * properties are left out. A text is cut at 500 characters, and a set of values at 16,000. With authentication on, only
 * the node credentials can append a record or bypass the trail. Without it, any client can do both.
 *
 * @param id the same for the {@link #STARTED} record of a change and the record of its result
 * @param time when the request arrived, by the node's clock, in ISO 8601
 * @param kind one of {@link #KINDS}
 * @param objects for example {@code Topic:Orders}
 * @param request the parameters, without secrets
 * @param before the values that the change replaced; null if the node did not read them
 */
public record AuditRecord(
        String id,
        String time,
        String kind,
        String node,
        Actor actor,
        String action,
        List<String> objects,
        Map<String, String> request,
        @Nullable Map<String, String> before,
        @Nullable Map<String, String> after,
        String result,
        String detail)
        implements Body {
    public static final String CHANGE = "change";
    public static final String MESSAGING = "messaging";
    public static final String NAMESERVER = "nameserver";
    public static final String REFUSAL = "refusal";

    /** Each kind has its own storage budget, so a flood of one cannot push out another. The order is part of the stored format. */
    public static final List<String> KINDS = List.of(CHANGE, MESSAGING, NAMESERVER, REFUSAL);

    /** Starts the action of an event that a client has reported, and that no server has seen. */
    public static final String REPORTED = "reported.";

    /** The request is in flight, or its node stopped before it recorded the result. */
    public static final String STARTED = "started";

    public static final String DONE = "done";
    public static final String FAILED = "failed";
    public static final String DENIED = "denied";
    public static final String UNKNOWN = "unknown";

    public static final Comparator<AuditRecord> BY_TIME =
            Comparator.comparing(AuditRecord::time).thenComparing(AuditRecord::id);

    private static final int MAX_TEXT_CHARS = 500;
    private static final int MAX_VALUES_CHARS = 16_000;
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}]");

    /**
     * The sender of a request.
     *
     * @param user the access key; empty for an unsigned request
     * @param authenticated whether the node has verified {@code user}
     * @param connectedTo the node's own address on the connection
     * @param onBehalfOf the person at the tool, as the tool states it
     */
    public record Actor(String user, boolean authenticated, String address, String connectedTo, String onBehalfOf) {
        public Actor {
            user = printable(user);
            address = printable(address);
            connectedTo = printable(connectedTo);
            onBehalfOf = printable(onBehalfOf);
        }

        public static Actor of(Connection connection, Command request, boolean authenticated) {
            return new Actor(
                    printable(request.fields().get(RequestSignature.ACCESS_KEY)),
                    authenticated,
                    text(connection.remoteAddress()),
                    text(connection.localAddress()),
                    printable(request.fields().get(AuditCode.ON_BEHALF_OF)));
        }

        public static String text(InetSocketAddress address) {
            return address.getAddress().getHostAddress() + ":" + address.getPort();
        }
    }

    public AuditRecord {
        if (!KINDS.contains(kind)) {
            throw new IllegalArgumentException("the kind of an audit record is one of " + KINDS);
        }
        id = printable(id);
        time = printable(time);
        node = printable(node);
        Objects.requireNonNull(actor, "an audit record needs an actor");
        action = printable(action);
        objects = printable(objects);
        request = printable(request);
        before = before == null ? null : printable(before);
        after = after == null ? null : printable(after);
        result = printable(result);
        detail = printable(detail);
    }

    public long timeMillis() {
        return Instant.parse(time).toEpochMilli();
    }

    /** Any user can cause such a record, so it must never take the place of another one. */
    public boolean comesFromClient() {
        return action.startsWith(REPORTED);
    }

    /** The record of the result. Of an object that existed before and after, it keeps only the values that differ. */
    public AuditRecord ended(
            String outcome, String why, @Nullable Map<String, String> old, @Nullable Map<String, String> now) {
        return new AuditRecord(
                id, time, kind, node, actor, action, objects, request, minus(old, now), minus(now, old), outcome, why);
    }

    /** The same in the storage budget of refusals, where it pushes out no change. */
    AuditRecord asRefusal() {
        return new AuditRecord(id, time, REFUSAL, node, actor, action, objects, request, before, after, result, detail);
    }

    /** A record that fits the smallest log segment. */
    public AuditRecord withoutValues() {
        List<String> first = objects.stream().limit(10).toList();
        return new AuditRecord(id, time, kind, node, actor, action, first, Map.of(), null, null, result, detail);
    }

    private static @Nullable Map<String, String> minus(
            @Nullable Map<String, String> values, @Nullable Map<String, String> others) {
        if (values == null || others == null) {
            return values;
        }
        Map<String, String> rest = new LinkedHashMap<>(values);
        rest.entrySet().removeIf(each -> each.getValue().equals(others.get(each.getKey())));
        return rest;
    }

    private static List<String> printable(List<String> names) {
        Map<String, String> asValues = new LinkedHashMap<>();
        names.forEach(name -> asValues.put(name, ""));
        return List.copyOf(printable(asValues).keySet());
    }

    private static Map<String, String> printable(Map<String, String> values) {
        Map<String, String> kept = new LinkedHashMap<>();
        int chars = 0;
        for (Map.Entry<String, String> each : values.entrySet()) {
            if (chars > MAX_VALUES_CHARS) {
                kept.put("…", "further values are omitted");
                break;
            }
            String name = printable(each.getKey());
            String value = printable(each.getValue());
            kept.put(name, value);
            chars += name.length() + value.length() + 6;
        }
        return Collections.unmodifiableMap(kept);
    }

    private static String printable(@Nullable String text) {
        if (text == null) {
            return "";
        }
        String cut = text.length() > MAX_TEXT_CHARS ? text.substring(0, MAX_TEXT_CHARS - 1) + "…" : text;
        return UNPRINTABLE.matcher(cut).replaceAll("\uFFFD");
    }
}
