package io.triadmq.broker.service.messaging.health;

import io.triadmq.broker.service.messaging.consume.BoundedMap;
import io.triadmq.broker.service.messaging.consume.WaitReasons;
import io.triadmq.broker.service.messaging.consume.WaitReasons.Reason;
import io.triadmq.broker.service.messaging.explain.Viewer;
import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.service.messaging.offset.GroupProgress;
import io.triadmq.broker.service.messaging.offset.QueueLag;
import io.triadmq.broker.store.model.RetryCount;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.explain.ConsumerWait;
import io.triadmq.protocol.internal.ConsumerLags;
import io.triadmq.protocol.internal.ConsumerState;
import io.triadmq.protocol.internal.ConsumerStates;
import io.triadmq.protocol.internal.WaitCause;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.protocol.text.internal.Plurals;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives the states and causes of the consumer groups to the conditions, the metrics, {@code explain} and the other tools. Each comes from
 * the {@link WaitReasons}, the {@link HealthMonitor}'s latest look and the present members. Thread-safe; only {@link #report} and
 * {@link #waitIn} read from disk.
 */
public final class ConsumerHealth implements GroupDirectory.Listener {
    /** Longer than the minute of traffic that shows a reader without a member, which is sampled every 10 s. */
    private static final Duration DEPARTURE_MEMORY = Duration.ofSeconds(90);

    private static final int MAX_DEPARTURES = 10_000;

    private final HealthMonitor monitor;
    private final GroupReader reader;
    private final GroupProgress progress;
    private final GroupDirectory directory;
    private final WaitReasons reasons;
    private final LongSupplier logTime;

    /** When a member has last left each consumer group. */
    private final BoundedMap<String, Long> departures = new BoundedMap<>(MAX_DEPARTURES);

    public ConsumerHealth(
            HealthMonitor monitor,
            GroupReader reader,
            GroupProgress progress,
            GroupDirectory directory,
            WaitReasons reasons,
            LongSupplier logTime) {
        this.monitor = monitor;
        this.reader = reader;
        this.progress = progress;
        this.directory = directory;
        this.reasons = reasons;
        this.logTime = logTime;
    }

    @Override
    public void groupChanged(String group) {}

    @Override
    public void memberGone(String group, String clientId) {
        departures.put(group, Environment.current().nanoTime());
    }

    /** The known consumer groups, and those whose consumers were refused. */
    public Set<String> groups() {
        Set<String> groups = new TreeSet<>(progress.groups());
        groups.addAll(reasons.groups());
        return groups;
    }

    public RetryCount retriesOf(String group) {
        return resultOf(group).observation().retries();
    }

    private HealthMonitor.Result resultOf(String group) {
        return monitor.results().getOrDefault(group, HealthMonitor.Result.NONE);
    }

    /**
     * Judges each topic of a consumer group, and leaves out those that are ok.
     *
     * @param backlogs by topic
     */
    public List<Reason> waitsOf(String group, Map<String, Long> backlogs) {
        HealthMonitor.Result result = resultOf(group);
        Observation seen = result.observation();
        List<Reason> ofGroup = reasons.of(group);
        Map<String, Long> waiting = broadcasts(group) ? Map.of() : backlogs;
        boolean hasBacklog = waiting.values().stream().anyMatch(backlog -> backlog > 0);
        Set<String> failing = failingTopics(result);
        Set<String> topics = new TreeSet<>(backlogs.keySet());
        ofGroup.forEach(reason -> topics.add(reason.topic()));

        List<Reason> waits = new ArrayList<>();
        for (String topic : topics) {
            Map<WaitCause, Reason> recorded = new EnumMap<>(WaitCause.class);
            ofGroup.stream()
                    .filter(reason -> reason.topic().equals(topic))
                    .forEach(reason -> recorded.putIfAbsent(reason.cause(), reason));
            boolean attended = isAttended(group, topic);
            dropRefusalsOfStrangers(group, topic, backlogs.get(topic), recorded.keySet());
            // A consumer group that has stopped with a backlog fails no more.
            boolean fails = failing.contains(topic) && (attended || !hasBacklog);
            StateRule.Facts facts = new StateRule.Facts(
                    recorded.keySet(),
                    attended,
                    fails,
                    waiting.getOrDefault(topic, 0L),
                    seen.topics().getOrDefault(topic, Observation.Topic.NONE));
            StateRule.decide(facts)
                    .ifPresent(cause -> waits.add(recorded.getOrDefault(cause, observed(group, topic, cause, result))));
        }
        return waits;
    }

    /**
     * Anybody can start a consumer under a consumer group's name. Its refusal says nothing about members that work.
     *
     * @param backlog null if the consumer group has never read the topic
     */
    private void dropRefusalsOfStrangers(String group, String topic, @Nullable Long backlog, Set<WaitCause> recorded) {
        if (recorded.contains(WaitCause.DENIED)
                && backlog == null
                && !directory.members(group).isEmpty()) {
            recorded.remove(WaitCause.DENIED);
        }
        if (recorded.contains(WaitCause.REFUSED)
                && ((backlog != null && backlog == 0)
                        || reader.lastMinute(group, topic).delivered() > 0)) {
            recorded.remove(WaitCause.REFUSED);
        }
    }

    /** The reason for a cause that the looks have found, and that no other code has recorded. */
    private Reason observed(String group, String topic, WaitCause cause, HealthMonitor.Result result) {
        ListenerErrorLookup.Found error = cause == WaitCause.FAILING ? result.error() : null;
        return new Reason(
                group,
                topic,
                cause,
                cause == WaitCause.FAILING ? describeFailures(result.observation()) : cause.meaning(),
                error != null && error.topic().equals(topic) ? error.text() : "",
                /* hasCondition= */ false);
    }

    /** The retries of all topics wait in one retry topic. So a new leader that has seen no failure blames all of them. */
    private static Set<String> failingTopics(HealthMonitor.Result result) {
        Observation seen = result.observation();
        if (!StateRule.fails(seen)) {
            return Set.of();
        }
        Set<String> failing = seen.topics().entrySet().stream()
                .filter(topic -> topic.getValue().hasFailures()
                        || (result.error() != null && result.error().topic().equals(topic.getKey())))
                .map(Map.Entry::getKey)
                .filter(topic -> !SystemTopic.isRetry(topic))
                .collect(Collectors.toUnmodifiableSet());
        return failing.isEmpty() ? Set.copyOf(seen.topics().keySet()) : failing;
    }

    /** Broadcasting consumers keep their offsets themselves, so the saved ones say nothing about them. */
    private boolean broadcasts(String group) {
        List<ConsumerMember> members = directory.members(group);
        return !members.isEmpty()
                && members.stream().allMatch(member -> member.messageModel() == MessageModel.BROADCASTING);
    }

    /** A consumer with assigned queues subscribes to nothing, so only its reads show it. The reads of a member that has left do not count. */
    private boolean isAttended(String group, String topic) {
        if (directory.members(group).stream()
                .anyMatch(member -> SystemTopic.isRetry(topic)
                        || member.subscriptions().isEmpty()
                        || member.subscriptions().containsKey(topic))) {
            return true;
        }
        Long departure = departures.get(group);
        boolean justLeft =
                departure != null && Environment.current().nanoTime() - departure < DEPARTURE_MEMORY.toNanos();
        return !justLeft && reader.lastMinute(group, topic).delivered() > 0;
    }

    /** Warns of the failing consumer groups, and of the stuck ones that have no other condition. Register it after the other sources. */
    public List<NodeCondition> conditions() {
        reasons.publish();
        List<NodeCondition> found = new ArrayList<>();
        monitor.results().forEach((group, result) -> {
            Observation seen = result.observation();
            if (StateRule.fails(seen)
                    || seen.topics().values().stream().anyMatch(topic -> StateRule.standsStill(topic.standstill()))) {
                conditionOf(group, seen).ifPresent(found::add);
            }
        });
        return found;
    }

    private Optional<NodeCondition> conditionOf(String group, Observation seen) {
        Map<String, Long> backlogs = new HashMap<>();
        seen.topics().forEach((name, topic) -> backlogs.put(name, topic.backlog()));
        List<Reason> waits = waitsOf(group, backlogs);
        if (waits.stream().anyMatch(wait -> wait.cause() == WaitCause.FAILING)) {
            return Optional.of(ConditionKind.CONSUMER_FAILING.of(
                    group, "consumer group " + group + " is failing: " + describeFailures(seen)));
        }
        return waits.stream()
                .filter(wait -> wait.cause().state() == ConsumerState.STUCK && !wait.hasCondition())
                .findFirst()
                .map(wait -> ConditionKind.CONSUMER_STUCK.of(
                        group,
                        "consumer group " + group + " is stuck: it has a backlog of "
                                + Plurals.count(backlogs.getOrDefault(wait.topic(), 0L), "message") + " in topic "
                                + wait.topic() + ", and " + wait.detail()));
    }

    private String describeFailures(Observation seen) {
        List<String> counts = new ArrayList<>();
        if (seen.failed() < StateRule.FAILING_MESSAGES) {
            counts.add("almost all of its recent messages have been retried, and "
                    + seen.retries().waiting() + " wait for a retry");
        }
        long failedOften = seen.retries().failedOften();
        if (failedOften > 0) {
            counts.add("it has retried " + (monitor.isCounting() ? "at least " : "")
                    + Plurals.count(failedOften, "waiting message") + " " + RetryCount.OFTEN + " times or more");
        }
        if (seen.deadLetters() > 0) {
            counts.add("it has got " + Plurals.count(seen.deadLetters(), "dead letter") + " in the last "
                    + StateRule.DEAD_LETTER_WINDOW.toMinutes() + " minutes");
        }
        return String.join(", and ", counts);
    }

    /** Why a consumer group is not ok in the first of these topics in which it is not; null if there is none. */
    public @Nullable ConsumerWait waitIn(String group, List<String> topics, Viewer viewer) {
        List<Reason> waits = waitsOf(group, progress.left(group));
        return topics.stream()
                .flatMap(topic -> waits.stream().filter(wait -> wait.topic().equals(topic)))
                .findFirst()
                .map(wait -> shownTo(viewer, wait))
                .orElse(null);
    }

    private static ConsumerWait shownTo(Viewer viewer, Reason wait) {
        boolean showsError = !wait.error().isEmpty() && viewer.maySee(wait.group()) && viewer.mayRead(wait.topic());
        WaitCause cause = wait.cause();
        return new ConsumerWait(
                wait.topic(), cause.state().label(), cause.label(), wait.detail(), showsError ? wait.error() : null);
    }

    /** A recent exception of a failing consumer group's listener; null if there is none. */
    public ListenerErrorLookup.@Nullable Found errorOf(String group) {
        return resultOf(group).error();
    }

    /**
     * @param only null for all consumer groups
     * @param visible selects the consumer groups that the user may see
     * @param viewer decides which errors the user may see
     */
    public ConsumerStates report(@Nullable String only, Predicate<String> visible, Viewer viewer) {
        long now = logTime.getAsLong();
        Map<String, ConsumerStates.Entry> entries = new TreeMap<>();
        for (String group : only == null ? groups() : Set.of(only)) {
            if (!visible.test(group)) {
                continue;
            }
            List<QueueLag> lags = progress.lags(group);
            ConsumerLags.Lag lag = GroupProgress.sum(lags, now);
            List<Reason> waits = waitsOf(
                    group, lags.stream().collect(Collectors.toMap(QueueLag::topic, QueueLag::backlog, Long::sum)));
            ConsumerState state = waits.stream()
                    .map(wait -> wait.cause().state())
                    .max(Comparator.naturalOrder())
                    .orElse(ConsumerState.OK);
            List<ConsumerWait> shown = waits.stream()
                    .map(wait -> shownTo(viewer, wait))
                    .sorted(WaitCause.WORST_FIRST)
                    .toList();
            Observation seen = resultOf(group).observation();
            ConsumerStates.Entry entry = new ConsumerStates.Entry(
                    !state.isBad() && StateRule.isUndecided(seen) ? null : state,
                    lag.messages(),
                    lag.millis(),
                    seen.retries().waiting(),
                    seen.retries().failedOften(),
                    shown.stream()
                            .flatMap(wait -> Stream.ofNullable(wait.error()))
                            .findFirst()
                            .orElse(null),
                    shown);
            if (!entry.equals(ConsumerStates.Entry.IDLE)) {
                entries.put(group, entry);
            }
        }
        return new ConsumerStates(entries, monitor.isCounting());
    }
}
