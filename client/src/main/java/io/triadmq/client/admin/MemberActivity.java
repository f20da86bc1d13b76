package io.triadmq.client.admin;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.RequestFailedException;
import io.triadmq.protocol.body.ConsumeType;
import io.triadmq.protocol.body.ConsumerRunningInfo;
import io.triadmq.protocol.internal.ListenerProperty;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The queues and the listener's load of one member of a consumer group, as the member reports them. A figure is null if the
 * member does not report it. RocketMQ's push consumers report neither busy threads nor running calls. Immutable.
 */
public final class MemberActivity {
    /** The queue id of a POP assignment that covers all queues of a broker group. */
    private static final int ANY_QUEUE = -1;

    private static final Pattern NUMBER = Pattern.compile("\\d{1,15}(\\.\\d+)?");
    private static final Pattern POSITION = Pattern.compile("(\\S+) (\\S+) (\\d{1,9}) (\\d{1,18})");
    private static final ConsumerRunningInfo NO_REPORT =
            new ConsumerRunningInfo(Map.of(), Set.of(), Map.of(), Map.of(), Map.of(), null, null);

    private final GroupMember member;
    private final ConsumerRunningInfo report;
    private final @Nullable RequestFailedException failure;

    /**
     * A listener call that has not returned.
     *
     * @param offset the queue offset of the call's first message
     */
    public record RunningCall(Duration duration, MessageQueue queue, long offset) {}

    private MemberActivity(GroupMember member, ConsumerRunningInfo report, @Nullable RequestFailedException failure) {
        this.member = member;
        this.report = report;
        this.failure = failure;
    }

    static MemberActivity reported(GroupMember member, ConsumerRunningInfo report) {
        return new MemberActivity(member, report, null);
    }

    static MemberActivity failed(GroupMember member, RequestFailedException failure) {
        return new MemberActivity(member, NO_REPORT, failure);
    }

    /** The member, as the brokers know it. */
    public GroupMember member() {
        return member;
    }

    /** Why the member has not reported; null if it has. A gRPC consumer never reports. */
    public @Nullable RequestFailedException failure() {
        return failure;
    }

    /** Whether {@link #consumes} is reliable. RocketMQ 4's pull consumers answer, but never report their queues. */
    public boolean queuesKnown() {
        if (failure != null) {
            return member.pops();
        }
        return !is(ConsumeType.CONSUME_ACTIVELY) || !report.mqTable().isEmpty();
    }

    /** Whether the member is known to consume a queue. With POP or broadcasting, a queue has several such members. */
    public boolean consumes(MessageQueue queue) {
        // gRPC consumers and SharedConsumer read all queues. SharedConsumer reports only those of which it holds a
        // message.
        if (failure != null ? member.pops() : is(ConsumeType.CONSUME_POP)) {
            return member.subscriptions().containsKey(queue.topic());
        }
        var itself = new io.triadmq.protocol.body.MessageQueue(queue.topic(), queue.brokerName(), queue.queueId());
        var any = new io.triadmq.protocol.body.MessageQueue(queue.topic(), queue.brokerName(), ANY_QUEUE);
        return report.mqTable().containsKey(itself)
                || report.mqPopTable().containsKey(itself)
                || report.mqPopTable().containsKey(any);
    }

    private boolean is(ConsumeType type) {
        return type.name().equals(report.properties().get("PROP_CONSUME_TYPE"));
    }

    /** The number of threads that may call the listener. */
    public @Nullable Integer threads() {
        return number(ListenerProperty.THREADS).map(Double::intValue).orElse(null);
    }

    /** The number of threads that are in a listener call now. */
    public @Nullable Integer busyThreads() {
        return number(ListenerProperty.BUSY_THREADS).map(Double::intValue).orElse(null);
    }

    /** The mean duration of the listener calls that ended in about the last minute; also null if none has ended. */
    public @Nullable Double millisPerCall() {
        double rate = rateOfAllTopics();
        if (rate <= 0) {
            return number(ListenerProperty.MILLIS_PER_CALL).orElse(null);
        }
        return report.statusTable().values().stream()
                        .mapToDouble(topic -> figure(topic, "consumeRT") * rateOf(topic))
                        .sum()
                / rate;
    }

    /** The messages per second that the listener has finished in about the last minute, with or without success. */
    public @Nullable Double messagesPerSecond() {
        if (report.statusTable().isEmpty()) {
            return number(ListenerProperty.MESSAGES_PER_SECOND).orElse(null);
        }
        return rateOfAllTopics();
    }

    /** RocketMQ's clients report their figures per topic. */
    private double rateOfAllTopics() {
        return report.statusTable().values().stream()
                .mapToDouble(MemberActivity::rateOf)
                .sum();
    }

    private static double rateOf(Object topic) {
        return figure(topic, "consumeOKTPS") + figure(topic, "consumeFailedTPS");
    }

    /** 0 if the figure is absent or malformed. */
    private static double figure(Object topic, String name) {
        return switch (topic instanceof Map<?, ?> figures ? figures.get(name) : null) {
            case Number number -> number.doubleValue();
            case String text when NUMBER.matcher(text).matches() -> Double.parseDouble(text);
            case null, default -> 0;
        };
    }

    /** The call that has been running longest; also null if no call is running. */
    public @Nullable RunningCall longestCall() {
        Matcher at = POSITION.matcher(report.properties().getOrDefault(ListenerProperty.LONGEST_CALL_AT, ""));
        if (!at.matches()) {
            return null;
        }
        MessageQueue queue = new MessageQueue(at.group(1), at.group(2), Integer.parseInt(at.group(3)));
        return number(ListenerProperty.LONGEST_CALL_MILLIS)
                .map(millis ->
                        new RunningCall(Duration.ofMillis(millis.longValue()), queue, Long.parseLong(at.group(4))))
                .orElse(null);
    }

    /** A report comes from any client, so a malformed value counts as absent. */
    private Optional<Double> number(String property) {
        return Optional.ofNullable(report.properties().get(property))
                .filter(NUMBER.asMatchPredicate())
                .map(Double::valueOf);
    }
}
