package io.triadmq.broker.service.messaging.health;

import io.triadmq.broker.service.access.quota.Direction;
import io.triadmq.broker.service.access.quota.QuotaLimiter;
import io.triadmq.broker.service.messaging.consume.BoundedMap;
import io.triadmq.broker.service.messaging.explain.Viewer;
import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.service.messaging.offset.GroupProgress;
import io.triadmq.broker.store.model.RetryCount;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.internal.ConsumerLags;
import io.triadmq.protocol.internal.ConsumerState;
import io.triadmq.protocol.internal.ConsumerStates;
import io.triadmq.protocol.text.internal.Plurals;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives the states of the consumer groups to the conditions, the metrics and the tools. Each state comes from the {@link HealthMonitor}'s
 * latest look, and from the present members and conditions. Thread-safe; only {@link #report} reads from disk.
 */
public final class ConsumerHealth implements GroupDirectory.Listener {
    /** Longer than the minute of traffic that shows a reader without a member, which is sampled every 10 s. */
    private static final Duration DEPARTURE_MEMORY = Duration.ofSeconds(90);

    private static final int MAX_DEPARTURES = 10_000;

    /** A refusal by a quota explains a wait for this long. */
    private static final Duration THROTTLE_MEMORY = Duration.ofMinutes(1);

    /** @param blocked whether it is stuck because of a condition that {@linkplain ConditionKind#blocks blocks} it */
    public record Judged(ConsumerState state, boolean blocked, RetryCount retries) {}

    private record Throttle(long refusals, long risenAtNanos) {}

    private final HealthMonitor monitor;
    private final GroupReader reader;
    private final GroupProgress progress;
    private final GroupDirectory directory;
    private final Supplier<List<NodeCondition>> conditions;
    private final Supplier<Map<QuotaLimiter.Refused, Long>> refusals;
    private final LongSupplier logTime;

    /** When a member has last left each consumer group. */
    private final BoundedMap<String, Long> departures = new BoundedMap<>(MAX_DEPARTURES);

    /** Written by the timer thread. The quota's own counters bound it. */
    private final Map<QuotaLimiter.Refused, Throttle> throttles = new ConcurrentHashMap<>();

    /** @param conditions all conditions of the node, without the limit per kind */
    public ConsumerHealth(
            HealthMonitor monitor,
            GroupReader reader,
            GroupProgress progress,
            GroupDirectory directory,
            Supplier<List<NodeCondition>> conditions,
            Supplier<Map<QuotaLimiter.Refused, Long>> refusals,
            LongSupplier logTime) {
        this.monitor = monitor;
        this.reader = reader;
        this.progress = progress;
        this.directory = directory;
        this.conditions = conditions;
        this.refusals = refusals;
        this.logTime = logTime;
    }

    @Override
    public void groupChanged(String group) {}

    @Override
    public void memberGone(String group, String clientId) {
        departures.put(group, Environment.current().nanoTime());
    }

    /** Judges any number of consumer groups by the conditions of one moment. */
    public Judge judge() {
        long now = Environment.current().nanoTime();
        Set<String> throttled = new HashSet<>();
        throttles.forEach((refused, throttle) -> {
            if (now - throttle.risenAtNanos() < THROTTLE_MEMORY.toNanos()) {
                throttled.add(refused.topic());
            }
        });
        return new Judge(monitor.results(), new KnownWaits(conditions.get(), throttled));
    }

    /** See {@link #judge()}. */
    public final class Judge {
        private final Map<String, HealthMonitor.Result> results;
        private final KnownWaits waits;

        private Judge(Map<String, HealthMonitor.Result> results, KnownWaits waits) {
            this.results = results;
            this.waits = waits;
        }

        private HealthMonitor.Result resultOf(String group) {
            return results.getOrDefault(group, HealthMonitor.Result.NONE);
        }

        public Judged of(String group, long savedBacklog) {
            long backlog = savedBacklog > 0 && broadcasts(group) ? 0 : savedBacklog;
            HealthMonitor.Result result = resultOf(group);
            StateRule.Facts facts = new StateRule.Facts(
                    waits.blocks(group),
                    waits.explains(group, result.topics()),
                    backlog == 0 || isAttended(group),
                    backlog,
                    result.observation());
            return new Judged(
                    StateRule.decide(facts),
                    facts.blocked(),
                    result.observation().retries());
        }
    }

    /** Broadcasting consumers keep their offsets themselves, so the saved ones say nothing about them. */
    private boolean broadcasts(String group) {
        List<ConsumerMember> members = directory.members(group);
        return !members.isEmpty()
                && members.stream().allMatch(member -> member.messageModel() == MessageModel.BROADCASTING);
    }

    /** A consumer with assigned queues is no member, so only its reads show it. The reads of a member that has left do not count. */
    private boolean isAttended(String group) {
        if (!directory.members(group).isEmpty()) {
            return true;
        }
        Long departure = departures.get(group);
        boolean justLeft =
                departure != null && Environment.current().nanoTime() - departure < DEPARTURE_MEMORY.toNanos();
        return !justLeft && reader.lastMinute(group).delivered() > 0;
    }

    /** Warns of the failing consumer groups, and of the stuck ones that have no other condition. For the timer thread. */
    public List<NodeCondition> conditions() {
        noteThrottles();
        List<NodeCondition> found = new ArrayList<>();
        Judge judge = null;
        for (Map.Entry<String, HealthMonitor.Result> entry : monitor.results().entrySet()) {
            String group = entry.getKey();
            Observation seen = entry.getValue().observation();
            if (!StateRule.mayWarn(seen)) {
                continue;
            }
            judge = judge == null ? judge() : judge;
            Judged judged = judge.of(group, entry.getValue().backlog());
            if (judged.state() == ConsumerState.FAILING) {
                found.add(failing(group, seen));
            } else if (judged.state() == ConsumerState.STUCK && !judged.blocked()) {
                found.add(stuck(group, entry.getValue()));
            }
        }
        return found;
    }

    private void noteThrottles() {
        long now = Environment.current().nanoTime();
        refusals.get().forEach((refused, count) -> {
            if (refused.direction() == Direction.CONSUME) {
                throttles.merge(
                        refused, new Throttle(count, now), (old, latest) -> old.refusals() == count ? old : latest);
            }
        });
    }

    private NodeCondition failing(String group, Observation seen) {
        List<String> counts = new ArrayList<>();
        long failedOften = seen.retries().failedOften();
        if (failedOften > 0) {
            counts.add("it has retried " + (monitor.isCounting() ? "at least " : "")
                    + Plurals.count(failedOften, "waiting message") + " " + RetryCount.OFTEN + " times or more");
        }
        if (seen.failed() < StateRule.FAILING_MESSAGES) {
            counts.add(
                    0,
                    "almost all of its recent messages have come back, and "
                            + seen.retries().waiting() + " wait for a retry");
        }
        if (seen.deadLetters() > 0) {
            counts.add("it has got " + Plurals.count(seen.deadLetters(), "dead letter") + " in the last "
                    + StateRule.DEAD_LETTER_WINDOW.toMinutes() + " minutes");
        }
        return ConditionKind.CONSUMER_FAILING.of(
                group, "consumer group " + group + " is failing: " + String.join(", and ", counts));
    }

    private static NodeCondition stuck(String group, HealthMonitor.Result result) {
        Duration standstill = StateRule.withoutProgress(result.observation().standstill());
        return ConditionKind.CONSUMER_STUCK.of(
                group,
                "consumer group " + group + " is stuck: it has a backlog of "
                        + Plurals.count(result.backlog(), "message")
                        + ", and its members have committed or acknowledged none for " + standstill.toMinutes()
                        + " minutes");
    }

    /** A recent exception of a failing consumer group's listener; null if there is none. */
    public ListenerErrorLookup.@Nullable Found errorOf(String group) {
        return monitor.results().getOrDefault(group, HealthMonitor.Result.NONE).error();
    }

    /**
     * @param only null for all consumer groups
     * @param visible selects the consumer groups that the user may see
     * @param viewer decides which errors the user may see
     */
    public ConsumerStates report(@Nullable String only, Predicate<String> visible, Viewer viewer) {
        Judge judge = judge();
        long now = logTime.getAsLong();
        Map<String, ConsumerStates.Entry> entries = new TreeMap<>();
        for (String group : only == null ? progress.groups() : Set.of(only)) {
            if (!visible.test(group)) {
                continue;
            }
            ConsumerLags.Lag lag = GroupProgress.sum(progress.lags(group), now);
            Judged judged = judge.of(group, lag.messages());
            ListenerErrorLookup.Found error = judged.state() == ConsumerState.FAILING ? errorOf(group) : null;
            boolean undecided = !judged.state().isBad()
                    && StateRule.isUndecided(judge.resultOf(group).observation());
            ConsumerStates.Entry entry = new ConsumerStates.Entry(
                    undecided ? null : judged.state(),
                    lag.messages(),
                    lag.millis(),
                    judged.retries().waiting(),
                    judged.retries().failedOften(),
                    error != null && viewer.maySee(group) && viewer.mayRead(error.topic()) ? error.text() : null);
            if (!entry.equals(ConsumerStates.Entry.IDLE)) {
                entries.put(group, entry);
            }
        }
        return new ConsumerStates(entries, monitor.isCounting());
    }
}
