package io.triadmq.broker.service.access.quota;

import io.triadmq.broker.store.state.Settings;
import io.triadmq.protocol.body.Quota;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.condition.ConditionKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Meters the sends and reads that this node executes against the replicated quotas. The buckets are in memory, so a new
 * leader starts with full ones. Without quotas, {@link #allowance} reads two volatile fields and allocates nothing.
 *
 * <p>Thread-safe; never blocks.
 *
 * <p>A quota for one name overrides only those limits of the default that it sets. A request must pass the quotas of
 * both its user and its topic, and a refused request counts against neither. User quotas need {@code
 * authenticationEnabled}, and apply to super users too. A quota for a name that does not exist yet is stored with a
 * warning, and a quota stays when its user or topic is deleted.
 *
 * <p>The send limits count each message of a batch, delayed messages and half messages, with their properties and their
 * bodies after compression. The consume limits count the stored records that a pull, POP or peek returns, for all
 * consumer groups together. A consumer group's retry and dead-letter topics count as separate topics. Browsing with
 * {@code triad} or the console uses only the user's quota. Heartbeats, offsets, acknowledgements, messages sent back
 * for a retry, transaction commits, replies, searches and admin requests are not limited.
 *
 * <p>Each limit is a token bucket that holds one second of its rate. A pull returns at most one second's allowance, but
 * at least one message. The leader meters sends and POP, and each node meters the pulls that it serves.
 *
 * <p>The broker does not store a refused send, but the outcome is unknown if an earlier attempt may have been stored. A
 * refused pull still saves the offset that it carries. TriadMQ's producer retries after 10 to 100 ms, and throws {@code
 * SendRefusedException} at the send's timeout; with {@code withoutIdempotence()} it does not keep the order. TriadMQ's
 * consumers poll again after 100 ms, and RocketMQ 5's after 20 ms. RocketMQ 4's wait 3 s, so they can stay well below
 * their limit. {@code triad_quota_refusals_total} names no user, and the broker logs {@code event=over-quota} at most
 * once in 10 s for each limit.
 */
public final class QuotaLimiter {
    private static final Logger LOG = LoggerFactory.getLogger(QuotaLimiter.class);

    /** Bounds the counters of refusals. Refusals of further topics are counted under an empty topic. */
    private static final int MAX_COUNTERS = 1_000;

    /** A shorter wait is ordinary throttling. */
    private static final long STALL_SECONDS = 30;

    private static final long LOG_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * A class of refused requests.
     *
     * @param kind of the quota that refused them
     * @param topic of the requests
     */
    public record Refused(String kind, Direction direction, String topic) {}

    /** Each quota already has the default quota's limits where it sets none. */
    private record Table(long version, Map<String, Quota> users, Map<String, Quota> topics) {}

    private final Settings settings;
    private final boolean usersAreVerified;
    private final LongSupplier nanoClock;
    private final Map<Allowance.Limit, TokenBucket> buckets = new ConcurrentHashMap<>();
    private final Map<Refused, LongAdder> refusals = new ConcurrentHashMap<>();
    private final Map<Allowance.Limit, Long> loggedAt = new ConcurrentHashMap<>();
    private volatile Table table = new Table(-1, Map.of(), Map.of());

    /** @param usersAreVerified false without authentication; user quotas then do not apply, because a client can claim any name */
    public QuotaLimiter(Settings settings, boolean usersAreVerified, LongSupplier nanoClock) {
        this.settings = settings;
        this.usersAreVerified = usersAreVerified;
        this.nanoClock = nanoClock;
    }

    /**
     * Buckets are created when the result is first used. Validate the topic before that, so that clients cannot fill the memory with
     * names.
     *
     * @param user null for an unsigned request
     */
    public Allowance allowance(Direction direction, @Nullable String user, String topic) {
        return allowance(direction, user, topic, /* topicCounts= */ true);
    }

    /** For a tool that shows messages. The topic's quota does not apply, so operators can look into a throttled topic. */
    public Allowance browsing(@Nullable String user, String topic) {
        return allowance(Direction.CONSUME, user, topic, /* topicCounts= */ false);
    }

    private Allowance allowance(Direction direction, @Nullable String user, String topic, boolean topicCounts) {
        Table now = current();
        if (now.users().isEmpty() && now.topics().isEmpty()) {
            return Allowance.UNLIMITED;
        }
        List<Allowance.Meter> meters = new ArrayList<>();
        if (user != null) {
            addMeters(meters, now.users(), user, direction);
        }
        if (topicCounts) {
            addMeters(meters, now.topics(), topic, direction);
        }
        return meters.isEmpty()
                ? Allowance.UNLIMITED
                : new Allowance(meters, nanoClock, limit -> refused(limit, topic));
    }

    private void addMeters(List<Allowance.Meter> meters, Map<String, Quota> quotas, String name, Direction direction) {
        Quota quota = quotas.getOrDefault(name, quotas.get(Quota.DEFAULT));
        if (quota != null) {
            addMeter(
                    meters,
                    new Allowance.Limit(quota.kind(), name, direction, /* inBytes= */ false),
                    direction.messagesOf(quota));
            addMeter(
                    meters,
                    new Allowance.Limit(quota.kind(), name, direction, /* inBytes= */ true),
                    direction.bytesOf(quota));
        }
    }

    private void addMeter(List<Allowance.Meter> meters, Allowance.Limit limit, @Nullable Long rate) {
        if (rate != null && rate != Quota.UNLIMITED) {
            long perSecond = rate;
            meters.add(new Allowance.Meter(
                    limit,
                    perSecond,
                    () -> buckets.computeIfAbsent(limit, absent -> new TokenBucket(perSecond, nanoClock.getAsLong()))));
        }
    }

    private void refused(Allowance.Limit limit, String topic) {
        Refused key = new Refused(limit.kind(), limit.direction(), topic);
        if (refusals.size() >= MAX_COUNTERS && !refusals.containsKey(key)) {
            key = new Refused(limit.kind(), limit.direction(), "");
        }
        refusals.computeIfAbsent(key, absent -> new LongAdder()).increment();
        if (loggedAt.putIfAbsent(limit, nanoClock.getAsLong()) == null) {
            LOG.info(
                    "event=over-quota {}={} direction={} unit={}",
                    limit.kind(),
                    limit.name(),
                    limit.direction().label(),
                    limit.inBytes() ? "bytes" : "messages");
        }
    }

    /** The refused requests since this node started. */
    public Map<Refused, Long> refusals() {
        Map<Refused, Long> counts = new HashMap<>();
        refusals.forEach((key, count) -> counts.put(key, count.sum()));
        return counts;
    }

    /** An error for each quota that is so far below the size of the messages that it stops delivery. */
    public List<NodeCondition> conditions() {
        List<NodeCondition> found = new ArrayList<>();
        buckets.forEach((limit, bucket) -> {
            long seconds = limit.direction() == Direction.CONSUME ? debtSeconds(limit, bucket) : 0;
            if (seconds > STALL_SECONDS) {
                // Conditions appear in metrics, which name no user.
                String owner = limit.kind().equals(Quota.TOPIC) ? "topic " + limit.name() : "a user";
                found.add(ConditionKind.QUOTA_EXHAUSTED
                        .of(
                                owner,
                                "the consume quota of " + owner + " stops delivery for another " + seconds + " s",
                                "raise or delete the quota; the broker's log names it in event=over-quota")
                        .withTopic(limit.kind().equals(Quota.TOPIC) ? limit.name() : ""));
            }
        });
        return found;
    }

    /** A bucket outlives a change or deletion of its quota, so the rate comes from the table. */
    private long debtSeconds(Allowance.Limit limit, TokenBucket bucket) {
        List<Allowance.Meter> meters = new ArrayList<>();
        addMeters(
                meters,
                limit.kind().equals(Quota.TOPIC)
                        ? current().topics()
                        : current().users(),
                limit.name(),
                limit.direction());
        return meters.stream()
                .filter(meter -> meter.limit().equals(limit))
                .mapToLong(meter -> bucket.debtSeconds(meter.rate(), nanoClock.getAsLong()))
                .sum();
    }

    /** Drops idle buckets, and lets lasting refusals be logged again. Call it every few seconds. */
    public void sweep() {
        long now = nanoClock.getAsLong();
        buckets.values().removeIf(bucket -> bucket.isFull(now));
        loggedAt.values().removeIf(at -> now - at >= LOG_NANOS);
    }

    private Table current() {
        Table known = table;
        long version = settings.revision();
        if (known.version() != version) {
            List<Quota> all = QuotaService.storedIn(settings);
            known = new Table(version, usersAreVerified ? byName(all, Quota.USER) : Map.of(), byName(all, Quota.TOPIC));
            table = known;
        }
        return known;
    }

    private static Map<String, Quota> byName(List<Quota> all, String kind) {
        Map<String, Quota> quotas = new HashMap<>();
        all.stream().filter(quota -> quota.kind().equals(kind)).forEach(quota -> quotas.put(quota.name(), quota));
        Quota fallback = quotas.get(Quota.DEFAULT);
        if (fallback != null) {
            quotas.replaceAll((name, quota) -> quota.or(fallback));
        }
        return quotas;
    }
}
