package io.triadmq.broker.service.messaging.produce;

import io.triadmq.broker.service.catalog.layout.QueueChoice;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.entry.SendRequest;
import io.triadmq.broker.store.model.NameChange;
import io.triadmq.broker.store.model.Timer;
import io.triadmq.protocol.internal.LaneNames;
import io.triadmq.protocol.message.DelayLevels;
import io.triadmq.protocol.message.MessageNames;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.RecallHandle;
import io.triadmq.protocol.message.SystemTopic;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes delayed sends and computes their delivery time, from a delay level or one of the 3 timer properties. As in
 * RocketMQ, the level takes precedence. Thread-safe.
 *
 * <p>The longest delay is 366 days, whatever {@code fileReservedTime} says. If its topic is deleted, a delayed message
 * is delivered only after an undelete, and never to a new topic of that name. A cancel or replacement inside a
 * transaction stops a named message if its half message was stored before the due time and the transaction commits.
 *
 * <p>Alibaba Cloud's {@code setStartDeliverTime} sets {@code __STARTDELIVERTIME}, in milliseconds since 1970. The
 * broker treats that property as {@code TIMER_DELIVER_MS}, and consumers get both properties. A delay level or another
 * timer property takes precedence, except for a {@code TIMER_DELIVER_MS} that has passed. For TriadMQ's client it is a
 * user property without an effect, and the application calls {@code withDeliverAt} instead.
 */
public final class DelayedSends {
    public static final long LONGEST_DAYS = 366;
    public static final long LONGEST_MILLIS = TimeUnit.DAYS.toMillis(LONGEST_DAYS);

    /**
     * Precedes a stored delay level. Clients parse "+3" as 3 and write 3 as "3". So the broker can tell the level that a forwarded
     * message still carries from one that its sender has set again, even to the same value.
     */
    static final String SERVED = "+";

    private final InstantSource clock;
    private final Supplier<DelayLevels> levels;
    private final Predicate<String> isLane;
    private final String brokerName;

    /** @param isLane whether any consumer group has or has had a lane of this name */
    public DelayedSends(
            InstantSource clock, Supplier<DelayLevels> levels, Predicate<String> isLane, String brokerName) {
        this.clock = clock;
        this.levels = levels;
        this.isLane = isLane;
        this.brokerName = brokerName;
    }

    /**
     * Turns Alibaba Cloud's delivery time into {@code TIMER_DELIVER_MS}, which apply and all tools know, unless the message
     * {@linkplain #asksForDelay asks for another delay}. A send of TriadMQ's client stays as it is: that client numbers its delayed sends
     * apart from the others, and takes this property for a user's.
     */
    SendProperties withStartTime(SendHeader header, SendProperties properties) {
        String time = properties.startDeliverTime;
        boolean isStock = header.stamp() == null && header.kind() == SendHeader.Kind.STOCK;
        if (time == null || !isStock || asksForDelay(properties)) {
            return properties;
        }
        long due = due(SendProperties.START_DELIVER_TIME, time, clock.millis());
        String others = MessageProperties.remove(properties.text, PropertyName.TIMER_DELIVER_MS);
        return new SendProperties(MessageProperties.append(others, PropertyName.TIMER_DELIVER_MS, Long.toString(due)));
    }

    /** Returns the delay of a send, or null if it asks for none. */
    SendRequest.@Nullable Later of(String topic, SendProperties properties) {
        if (properties.delayLevel <= 0 && properties.delayedBy == null) {
            return null;
        }
        long now = clock.millis();
        // An overdue message still counts as delayed, so that a retry is deduplicated in the same sequence as its first
        // attempt.
        long due = SystemTopic.isDeadLetter(topic)
                ? 0
                : properties.delayLevel > 0 ? afterLevel(properties.delayLevel) : Math.max(0, due(properties, now));
        return new SendRequest.Later(due, Timer.NONE, due > now);
    }

    /**
     * As {@link #of}, for a send that sets or cancels a named message: a delayed message that any process can replace
     * by its name.
     */
    SendRequest.Later ofNamed(String topic, SendProperties properties, NameChange change) {
        SendRequest.Later later = of(topic, properties);
        if (later == null) {
            throw new RefusedException(Cause.ILLEGAL_MESSAGE, "a named message needs a delay or a delivery time");
        }
        return new SendRequest.Later(later.dueMillis(), Timer.NONE, /* waits= */ true, change);
    }

    /** Reads and validates the name of a send that must have one. Each lane has its own names. An application's own property of that name changes nothing. */
    NameChange nameOf(SendHeader header, SendProperties properties) {
        String name = Objects.requireNonNullElse(MessageProperties.get(properties.text, PropertyName.MESSAGE_NAME), "");
        String problem = MessageNames.problem(name);
        if (header.batch()) {
            problem = "messages of a batch cannot have a name";
        } else if (SystemTopic.isRetry(header.topic()) || SystemTopic.isDeadLetter(header.topic())) {
            problem = "a named message cannot go to a retry or dead-letter topic";
        }
        if (problem != null) {
            throw new RefusedException(Cause.ILLEGAL_MESSAGE, problem);
        }
        boolean cancels = header.choice() instanceof QueueChoice.MovedName
                || Boolean.parseBoolean(MessageProperties.get(properties.text, PropertyName.CANCELS_NAME));
        NameChange change = new NameChange(name, cancels);
        String lane = MessageProperties.get(properties.text, LaneNames.PROPERTY);
        boolean isStated = MessageProperties.get(properties.text, PropertyName.LANE_IS_STATED) != null;
        return lane != null && (isStated || isLane.test(lane)) ? change.inLane(lane) : change;
    }

    /** Returns the delivery time for a delay level, counted from now. */
    long afterLevel(int level) {
        return clock.millis() + levels.get().delay(level).toMillis();
    }

    /** Returns the delivery time for a delay from now, which is capped at {@link #LONGEST_DAYS} days. */
    long after(long millis) {
        return clock.millis() + Math.min(millis, LONGEST_MILLIS);
    }

    private static long due(SendProperties properties, long now) {
        return due(String.valueOf(properties.delayedBy), properties.delay, now);
    }

    private static long due(String name, String text, long now) {
        long value;
        try {
            value = Long.parseLong(text.trim());
        } catch (NumberFormatException e) {
            throw illegal(name, text, "a number");
        }
        long delay = switch (name) {
            case PropertyName.TIMER_DELAY_SEC -> TimeUnit.SECONDS.toMillis(value);
            case PropertyName.TIMER_DELAY_MS -> value;
            default -> value - now;
        };
        if (delay > LONGEST_MILLIS) {
            throw illegal(name, text, "a time within " + LONGEST_DAYS + " days");
        }
        return now + delay;
    }

    private static RefusedException illegal(String name, String value, String expected) {
        return new RefusedException(
                Cause.ILLEGAL_MESSAGE, "property " + name + " is '" + value + "', expected " + expected);
    }

    /** The properties as they are stored. They keep a level only if it delays the message's first delivery. */
    static String text(String topic, SendProperties properties, SendRequest.@Nullable Later later) {
        if (properties.delayLevel <= 0) {
            return properties.text;
        }
        String text = MessageProperties.remove(properties.text, PropertyName.DELAY);
        return later == null || SystemTopic.isRetry(topic) || SystemTopic.isDeadLetter(topic)
                ? text
                : MessageProperties.append(text, PropertyName.DELAY, SERVED + properties.delayLevel);
    }

    /** Whether the properties ask for a delay. A delivery time that has passed, as on a forwarded message, does not. */
    boolean asksForDelay(SendProperties properties) {
        if (properties.delayLevel > 0 || !PropertyName.TIMER_DELIVER_MS.equals(properties.delayedBy)) {
            return properties.delayLevel > 0 || properties.delayedBy != null;
        }
        long now = clock.millis();
        return due(properties, now) > now;
    }

    /**
     * Returns a function from the message's log position to its recall handle, or null if the message cannot be
     * recalled.
     */
    @Nullable
    LongFunction<String> recallHandle(String topic, SendRequest.@Nullable Later later, @Nullable String uniqKey) {
        return later == null || later.named() != null || uniqKey == null || SystemTopic.isRetry(topic)
                ? null
                : position -> new RecallHandle(topic, brokerName, later.dueMillis(), uniqKey, position).format();
    }
}
