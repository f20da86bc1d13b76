package io.triadmq.broker.service.messaging.offset;

import io.triadmq.broker.service.messaging.consume.WaitReasons;
import io.triadmq.protocol.body.ListenerStall;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.condition.Severity;
import io.triadmq.protocol.deadletter.BlockingMessage;
import io.triadmq.protocol.internal.ShellWords;
import io.triadmq.protocol.internal.StallCause;
import io.triadmq.protocol.internal.WaitCause;
import io.triadmq.protocol.text.internal.Plurals;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the current stalls of listeners, and turns them into conditions. TriadMQ's consumers report theirs with lock
 * requests; the leader detects the others. A stall expires unless it is reported again. Thread-safe.
 *
 * <p>A stall is a message on which a consumer's listener hangs or keeps failing. A condition is a problem that a node
 * reports in its status, log and metrics. It may advise to skip the message, which moves it to the dead letters.
 */
public final class StalledListeners {
    /** Longer than the longest time between two renewals, which is 10 s. */
    private static final Duration RENEWAL_LIFETIME = Duration.ofSeconds(15);

    /** Spans two runs of the leader's stall detector, which are 3 s apart. */
    private static final Duration DETECTED_LIFETIME = Duration.ofSeconds(7);

    /** A shorter stall may be a slow call, or a short outage of the listener's database. */
    private static final Duration ERROR_AFTER = Duration.ofMinutes(5);

    /** Clients choose the subjects. Further stalls appear when earlier ones end. */
    private static final int MAX_REPORTS = 1_000;

    private static final int MAX_NAME_CHARS = 512;
    private static final int NAMED_QUEUES = 7;

    /**
     * One stall.
     *
     * @param skipsFinished whether its consumer leaves out the finished messages after the consumer offset
     * @param skippable false if a skip of the message would not help
     * @param error the listener's last exception, or empty. The condition lacks it, because only readers of the topic may see it
     */
    public record Report(
            String group,
            ListenerStall stall,
            boolean skipsFinished,
            boolean skippable,
            NodeCondition condition,
            long expiresNanos,
            String error,
            List<ListenerStall> others) {
        public boolean isAt(String topic, int queueId, long offset) {
            return stall.topic().equals(topic) && stall.queueId() == queueId && stall.queueOffset() == offset;
        }
    }

    private final String brokerName;
    private final WaitReasons waits;
    private final LongSupplier nanoClock;

    /** By the subject of the condition. */
    private final Map<String, Report> reports = new ConcurrentHashMap<>();

    private record Position(String group, String topic, int queueId, long offset) {}

    /** The messages of hung calls, the latest report last. They outlast the reports, because a skip needs stopped consumers. Guarded by this. */
    private final Set<Position> hungMessages = new LinkedHashSet<>();

    public StalledListeners(String brokerName, WaitReasons waits, LongSupplier nanoClock) {
        this.brokerName = brokerName;
        this.waits = waits;
        this.nanoClock = nanoClock;
    }

    /**
     * Takes the stall from a lock request.
     *
     * @param stall null if the consumer has none
     * @param others those of the further queues that it blocks
     */
    public void report(
            String group,
            String clientId,
            @Nullable ListenerStall stall,
            List<ListenerStall> others,
            StallCause cause,
            boolean skipsFinished,
            String error) {
        String subject = group + "/" + clientId;
        if (stall == null) {
            reports.remove(subject);
            return;
        }
        // The consume timeout ends a concurrent call's stall, and the queue's later messages go on meanwhile.
        boolean concurrent = cause == StallCause.CONCURRENT_CALL;
        Severity severity = concurrent ? Severity.WARNING : severityOf(stall);
        NodeCondition condition = ConditionKind.LISTENER_STALLED
                .of(
                        subject,
                        severity,
                        listenerProblem(group, clientId, stall) + alsoHeld(others) + ": " + describe(cause, stall),
                        advice(cause, group, stall))
                .withNonBlocking(concurrent || cause == StallCause.KEYED_CALL);
        boolean skippable =
                cause == StallCause.ORDERLY_CALL || cause == StallCause.KEYED_CALL || cause == StallCause.HELD;
        put(new Report(group, stall, skipsFinished, skippable, condition, after(RENEWAL_LIFETIME), error, others));
    }

    private static String alsoHeld(List<ListenerStall> others) {
        String more = others.size() > NAMED_QUEUES ? " and " + (others.size() - NAMED_QUEUES) + " more" : "";
        return others.isEmpty()
                ? ""
                : others.stream()
                        .limit(NAMED_QUEUES)
                        .map(StalledListeners::position)
                        .collect(Collectors.joining(", ", " (also ", more + ")"));
    }

    private static String position(ListenerStall stall) {
        return "queue " + stall.queueId() + " of topic " + stall.topic() + " at offset " + stall.queueOffset();
    }

    private static String describe(StallCause cause, ListenerStall stall) {
        return switch (cause) {
            case ORDERLY_CALL ->
                stall.failures() == 0
                        ? "its call has not returned"
                        : Plurals.count(stall.failures(), "call") + " failed";
            case KEYED_CALL -> "its call has not returned, and other keys continue";
            case CONCURRENT_CALL ->
                "its call has not returned, so a restart or a rebalance would deliver the later messages again";
            case WAITING -> "its call waits for room in the connection pool";
            case HELD -> "it holds the message for another version of the application";
        };
    }

    private String advice(StallCause cause, String group, ListenerStall stall) {
        return switch (cause) {
            case ORDERLY_CALL, KEYED_CALL ->
                stall.failures() == 0
                        ? "take a thread dump of that consumer, or restart it; if the call hangs again, stop the consumers and run "
                                + skipCommand(group, stall)
                        : repairOrSkip(group, stall);
            case CONCURRENT_CALL ->
                "take a thread dump of that consumer; if such long calls are normal, use SharedConsumer";
            case WAITING ->
                "repair the listeners of that application whose calls are slow, or enlarge its connection pool";
            case HELD ->
                "deploy the version that can process the message; if there will be none, run "
                        + skipCommand(group, stall);
        };
    }

    /** Takes a stall of RocketMQ's orderly consumer, which does not count its failures. */
    public void reportStockConsumer(String group, String clientId, ListenerStall stall) {
        NodeCondition condition = ConditionKind.LISTENER_STALLED.of(
                subjectOfQueue(group, stall.topic(), stall.queueId()),
                severityOf(stall),
                listenerProblem(group, clientId, stall),
                repairOrSkip(group, stall));
        putDetected(group, stall, /* skippable= */ true, condition);
    }

    /**
     * Takes a stall of an ordered POP or gRPC consumer. It stays a warning, because the consumer group's retries end it.
     *
     * @param behindSkipped the message waits in its consumer behind one that was skipped
     */
    public void reportLease(String group, ListenerStall stall, boolean behindSkipped) {
        NodeCondition condition = ConditionKind.LISTENER_STALLED.of(
                subjectOfQueue(group, stall.topic(), stall.queueId()),
                Severity.WARNING,
                "a POP or gRPC consumer of consumer group " + group + heldUp(stall),
                behindSkipped
                        ? "restart that consumer: it still retries its own copy of a message that was skipped"
                        : repairOrSkip(group, stall));
        putDetected(group, stall, !behindSkipped, condition);
    }

    private void putDetected(String group, ListenerStall stall, boolean skippable, NodeCondition condition) {
        long expiry = after(DETECTED_LIFETIME);
        put(new Report(group, stall, /* skipsFinished= */ false, skippable, condition, expiry, "", List.of()));
    }

    /** Forgets the stalls at a message that the consumer group has finished. */
    public synchronized void ended(String group, String topic, int queueId, long offset) {
        hungMessages.remove(new Position(group, topic, queueId, offset));
        reports.values().removeIf(report -> report.group().equals(group) && report.isAt(topic, queueId, offset));
    }

    /** The stall that a member has reported with its latest lock request. */
    public @Nullable Report reportOf(String group, String clientId) {
        return reports.get(group + "/" + clientId);
    }

    /** Whether the leader's stall detector currently reports a stall at the message. */
    public boolean isDetectedAt(String group, String topic, int queueId, long offset) {
        Report report = reports.get(subjectOfQueue(group, topic, queueId));
        return report != null && report.isAt(topic, queueId, offset);
    }

    /** The current stalls. */
    public List<Report> all() {
        return List.copyOf(reports.values());
    }

    /** The messages that an operator may want to skip, the longest stall first. */
    public List<BlockingMessage> blockingMessages(String group) {
        return reports.values().stream()
                .filter(report -> report.group().equals(group) && report.skippable())
                .map(Report::stall)
                .map(stall -> new BlockingMessage(
                        stall.topic(), brokerName, stall.queueId(), stall.queueOffset(), stall.seconds()))
                .sorted(Comparator.comparingLong(BlockingMessage::seconds).reversed())
                .toList();
    }

    /** Call it every second, because it also drops the expired stalls. */
    public List<NodeCondition> conditions() {
        long now = nanoClock.getAsLong();
        reports.values().removeIf(report -> now - report.expiresNanos() >= 0);
        for (Report report : reports.values()) {
            NodeCondition condition = report.condition();
            if (ConditionKind.blocks(condition)) {
                waits.report(
                        report.group(), report.stall().topic(), WaitCause.BLOCKED, condition.problem(), report.error());
                report.others()
                        .forEach(other -> waits.report(
                                report.group(), other.topic(), WaitCause.BLOCKED, condition.problem(), ""));
            }
        }
        return reports.values().stream().map(Report::condition).toList();
    }

    private void put(Report report) {
        String subject = report.condition().subject();
        boolean small = subject.length() <= 2 * MAX_NAME_CHARS
                && Stream.concat(Stream.of(report.stall()), report.others().stream())
                        .allMatch(stall -> stall.topic().length() <= MAX_NAME_CHARS);
        if (small && (reports.size() < MAX_REPORTS || reports.containsKey(subject))) {
            reports.put(subject, report);
            if (report.skippable() && report.skipsFinished() && report.stall().failures() == 0) {
                rememberHung(report.group(), report.stall());
            }
        }
    }

    private synchronized void rememberHung(String group, ListenerStall stall) {
        Position position = new Position(group, stall.topic(), stall.queueId(), stall.queueOffset());
        hungMessages.remove(position);
        hungMessages.add(position);
        if (hungMessages.size() > MAX_REPORTS) {
            hungMessages.remove(hungMessages.iterator().next());
        }
    }

    /** Whether a consumer that leaves out finished messages has told this node of a hung call with the message. */
    public synchronized boolean hasHung(String group, String topic, int queueId, long offset) {
        return hungMessages.contains(new Position(group, topic, queueId, offset));
    }

    private long after(Duration lifetime) {
        return nanoClock.getAsLong() + lifetime.toNanos();
    }

    private static Severity severityOf(ListenerStall stall) {
        return stall.seconds() < ERROR_AFTER.toSeconds() ? Severity.WARNING : Severity.ERROR;
    }

    private static String subjectOfQueue(String group, String topic, int queueId) {
        return group + "/" + topic + "/" + queueId;
    }

    private static String listenerProblem(String group, String clientId, ListenerStall stall) {
        return "the listener of " + clientId + " in consumer group " + group + heldUp(stall);
    }

    /** The time is a lower bound: a new leader counts from 0, and so does a consumer that takes the queue again. */
    private static String heldUp(ListenerStall stall) {
        return " has held up " + position(stall) + " for at least " + stall.seconds() + " s";
    }

    private String repairOrSkip(String group, ListenerStall stall) {
        return "repair the listener, or move the message to the dead letters: " + skipCommand(group, stall);
    }

    private String skipCommand(String group, ListenerStall stall) {
        return "triad group skip " + ShellWords.quote(group) + " --topic " + ShellWords.quote(stall.topic())
                + " --queue " + stall.queueId() + " --offset " + stall.queueOffset() + " --broker "
                + ShellWords.quote(brokerName);
    }
}
