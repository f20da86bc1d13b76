package io.triadmq.sim;

import static io.triadmq.sim.StepMenu.Family.ARCHIVE;

import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.command.RestorableMoment;
import io.triadmq.sim.kernel.SimBucket;
import io.triadmq.sim.kernel.SimBucket.Damage;
import io.triadmq.sim.kernel.Simulation;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Damages objects of an archive, gives the leader one round of checks, and compares the moment that it reports with real restores
 * from a copy of the bucket. It then puts the objects back, so that the other judges find a whole archive.
 */
final class RestorableJudge implements StepMenu.Source {
    /** Part of the text of each step. */
    static final String STEP = "judge the restorable moment";

    /** A simulated leader begins a check at one of its ticks of 5 s, and some requests are slow. */
    private static final Duration ROUND = Archives.CHECKPOINT_INTERVAL.plusSeconds(12);

    /** A healthy archive is at most so far behind: the interval of uploads, and some slow requests. */
    private static final Duration FRESH = Duration.ofSeconds(10);

    /** The broker group's time may differ that much from the simulation's. */
    private static final long CLOCK_SLACK_MILLIS = 1_000;

    private static final String COPY = "s3://bucket/judged";
    private static final Pattern RESTORED_TIME = Pattern.compile("(?m)^broker-\\w+ +\\d+ +(\\S+Z) ");

    /** What else happens while the objects are damaged. */
    private enum Meanwhile {
        NOTHING(""),
        NO_UPLOADS(", deny uploads"),
        FAILOVER(", restart the leader"),
        BOTH(", deny uploads, restart the leader");

        final String text;

        Meanwhile(String text) {
            this.text = text;
        }
    }

    private final Cluster cluster;
    private final Simulation sim;
    private final SimBucket bucket;
    private final Oracle oracle;
    private final Random random;

    /** Each takes a minute of simulated time, so an ordinary seed has one. */
    private int stepsLeft = Run.isArchiveDamage() ? Integer.MAX_VALUE : 1;

    RestorableJudge(Cluster cluster, Oracle oracle) {
        this.cluster = cluster;
        this.sim = cluster.sim;
        this.bucket = sim.bucket();
        this.oracle = oracle;
        this.random = sim.random("damage");
    }

    @Override
    public void offer(StepMenu menu) {
        if (cluster.setup.archive() == History.Archive.NONE
                || stepsLeft == 0
                || bucket.fault != SimBucket.Fault.NONE
                || cluster.hadWrongClocks) {
            return;
        }
        for (Cluster.Group group : cluster.reachable()) {
            for (Damage damage : Damage.values()) {
                for (Meanwhile meanwhile : Meanwhile.values()) {
                    // Only the scrub finds rot, and it downloads nothing that it cannot charge to its record.
                    if (damage != Damage.ROT || !deniesUploads(meanwhile)) {
                        menu.offer(
                                ARCHIVE,
                                text -> run(group, damage, meanwhile),
                                "let objects in the archive of %s %s%s, and " + STEP,
                                group,
                                damage.name().toLowerCase(Locale.ROOT),
                                meanwhile.text);
                    }
                }
            }
        }
    }

    private static boolean deniesUploads(Meanwhile meanwhile) {
        return meanwhile == Meanwhile.NO_UPLOADS || meanwhile == Meanwhile.BOTH;
    }

    private void run(Cluster.Group group, Damage damage, Meanwhile meanwhile) {
        stepsLeft--;
        // A second fault puts the scrub off by a round, also an earlier fault that the leader has yet to repair.
        NodeStatus earlier = leaderOf(group);
        if (damage == Damage.ROT && earlier != null && momentOf(earlier).problem() != null) {
            oracle.allow(Allowance.DELAYED_SCRUB);
            sim.sleep(ROUND);
        }
        int damaged = 0;
        for (int left = damage == Damage.ROT ? 1 : 1 + random.nextInt(3); left > 0; left--) {
            List<String> keys = victims(group.archiveUrl());
            keys.forEach(key -> bucket.damage(key, damage));
            damaged += keys.size();
            keys.stream()
                    .limit(1)
                    .forEach(key -> cluster.output.append(
                            key.contains("/state/")
                                    ? "all state files\n"
                                    : key.substring(0, Math.min(key.length(), 115)) + "\n"));
        }
        bucket.deniesWrites = deniesUploads(meanwhile);
        if (meanwhile == Meanwhile.FAILOVER || meanwhile == Meanwhile.BOTH) {
            sim.sleep(Duration.ofSeconds(random.nextInt((int) Archives.CHECKPOINT_INTERVAL.toSeconds())));
            group.leader().ifPresent(leader -> {
                leader.crash();
                sim.sleep(Duration.ofSeconds(3));
                leader.start();
                sim.sleep(Duration.ofSeconds(7));
            });
        }
        NodeStatus before = leaderOf(group);
        sim.sleep(ROUND);
        // A consumer can find one of several rotten files first. Its repair then puts the scrub off in the same way.
        if (damage == Damage.ROT && damaged > 1) {
            oracle.allow(Allowance.DELAYED_SCRUB);
            sim.sleep(ROUND);
        }
        judge(group, before);
        bucket.deniesWrites = false;
        bucket.undoDamage();
        if (meanwhile == Meanwhile.BOTH) {
            // A new leader that cannot continue the damaged tails begins new ones, which only its next checkpoint
            // connects.
            Run.await(sim, ROUND, () -> {
                NodeStatus status = leaderOf(group);
                return !oracle.allows(Allowance.SLOW_ARCHIVE_REPAIR, status == null || failsOnArchive(status));
            });
        }
    }

    private static boolean failsOnArchive(NodeStatus status) {
        return status.conditions().stream()
                .filter(NodeCondition::fails)
                .anyMatch(condition -> condition.kind().startsWith("archive-"));
    }

    /** One object, or all up to one as by a lifecycle rule. State files go together, because their number depends on RocksDB. */
    private List<String> victims(String url) {
        String part = List.of("/log/", "/log/", "/tail/", "/tail/", "/state/", "/points/")
                .get(random.nextInt(6));
        List<String> keys = bucket.keys(url, part);
        double share = random.nextDouble();
        boolean single = random.nextInt(4) > 0;
        if (keys.isEmpty() || part.equals("/state/")) {
            return keys;
        }
        int last = (int) (Math.sqrt(share) * keys.size()); // a restore needs the newer ones more often
        return keys.subList(single ? last : 0, last + 1);
    }

    private static @Nullable NodeStatus leaderOf(Cluster.Group group) {
        return group.servingLeader()
                .map(Cluster.Node::status)
                .filter(NodeStatus::serving)
                .orElse(null);
    }

    private static RestorableMoment momentOf(NodeStatus status) {
        return Objects.requireNonNull(status.restorable());
    }

    private void judge(Cluster.Group group, @Nullable NodeStatus before) {
        NodeStatus status = leaderOf(group);
        if (before == null || status == null || status.term() != before.term()) {
            oracle.allow(Allowance.ARCHIVE_WITHOUT_LEADER);
            return;
        }
        bucket.copyAll(group.archiveUrl(), COPY);
        long now = sim.millis();
        RestorableMoment moment = momentOf(status);
        String reported = group + " reports " + moment + " at " + Instant.ofEpochMilli(now);

        Long newest = restoredTime("");
        boolean fresh = moment.problem() == null && now - moment.untilMillis() <= FRESH.toMillis();
        if (newest == null && !failsOnArchive(status)) {
            report(reported + ", and its status passes, but a restore fails");
        } else if (moment.untilMillis() > RestorableMoment.NONE) {
            Long reached = fresh ? newest : restoredTime(" --time " + moment.untilMillis());
            long owed = lastSendBefore(group, moment.untilMillis());
            if (reached == null || reached < owed - CLOCK_SLACK_MILLIS) {
                report(reported + ", but a restore "
                        + (reached == null ? "fails" : "ends at " + reached + ", before " + owed));
            }
        }
        if (!fresh) {
            judgePessimism(group, status, newest, reported);
        }
        oracle.exercised.add(
                fresh
                        ? Guarantee.ARCHIVE_STAYS_FRESH
                        : moment.untilMillis() > RestorableMoment.NONE
                                ? Guarantee.RESTORABLE_EARLIER
                                : Guarantee.RESTORABLE_NONE);
        bucket.deleteAll(COPY);
    }

    /** Tries a restore from each later checkpoint. A leader in the middle of a repair gets some seconds to notice its success. */
    private void judgePessimism(Cluster.Group group, NodeStatus status, @Nullable Long newest, String reported) {
        long until = momentOf(status).untilMillis();
        List<@Nullable Long> reached = new ArrayList<>();
        reached.add(newest);
        for (String key : bucket.keys(COPY, "/points/")) {
            long time = bucket.modifiedMillis(key);
            if (time > until) {
                reached.add(restoredTime(" --time " + time));
            }
        }
        long best = reached.stream()
                .filter(Objects::nonNull)
                .mapToLong(Long::longValue)
                .max()
                .orElse(Long.MIN_VALUE);
        if (best > until) {
            sim.sleep(FRESH);
            NodeStatus later = leaderOf(group);
            if (later != null
                    && later.term() == status.term()
                    && momentOf(later).untilMillis() == until) {
                report(reported + ", but a restore reaches " + Instant.ofEpochMilli(best));
            } else {
                oracle.allow(Allowance.LATE_RESTORABLE_MOMENT);
            }
        }
    }

    /** When the last send began that the broker group had acknowledged before this time; 0 if there is none. */
    private long lastSendBefore(Cluster.Group group, long millis) {
        long zero = sim.millis() - sim.nanos() / 1_000_000;
        return oracle.messages.stream()
                .filter(it -> it.queue != null && it.isOn(group.name) && it.stored != Oracle.NEVER)
                .filter(it -> zero + it.stored / 1_000_000 < millis - CLOCK_SLACK_MILLIS)
                .mapToLong(it -> zero + it.began / 1_000_000)
                .max()
                .orElse(0);
    }

    /** The time of the last entry that a rehearsal restores from the copy; null if the rehearsal fails. */
    private @Nullable Long restoredTime(String options) {
        Cluster.Result result = cluster.triad(
                Cluster.OPERATOR_HOST,
                "triad backup verify " + COPY + " --rehearse " + sim.directory().resolve("rehearsal") + options);
        Matcher time = RESTORED_TIME.matcher(result.output());
        if (result.ok() && !time.find()) {
            throw new IllegalStateException("the rehearsal has printed no time: " + result.output());
        }
        return result.ok() ? Long.valueOf(Instant.parse(time.group(1)).toEpochMilli()) : null;
    }

    private void report(String text) {
        oracle.report(Violation.Kind.WRONG_RESTORABLE_MOMENT, text);
    }
}
