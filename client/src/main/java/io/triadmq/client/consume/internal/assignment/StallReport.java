package io.triadmq.client.consume.internal.assignment;

import io.triadmq.protocol.body.ListenerStall;
import io.triadmq.protocol.internal.StallCause;
import java.util.List;

/**
 * Describes a message on which the listener is stuck, and why. A consumer reports its most urgent one in full to each
 * broker group, which shows it to operators.
 *
 * @param error the listener's last exception; empty if there is none
 * @param others one stall of each further queue that the listener blocks
 */
public record StallReport(ListenerStall stall, StallCause cause, String error, List<ListenerStall> others) {
    public StallReport(ListenerStall stall, StallCause cause, String error) {
        this(stall, cause, error, List.of());
    }

    /** The most urgent of the reports of a broker group's queues, with the stalls of the other blocked queues. */
    public static StallReport ofQueues(List<StallReport> reports) {
        StallReport first = reports.stream().reduce(StallReport::moreUrgent).orElseThrow();
        List<ListenerStall> others = reports.stream()
                .filter(report -> !report.equals(first) && report.cause != StallCause.KEYED_CALL)
                .map(StallReport::stall)
                .toList();
        return new StallReport(first.stall, first.cause, first.error, others);
    }

    /** A hung or failing call comes before the messages that only wait. Among equals, the longer stall comes first. */
    public static StallReport moreUrgent(StallReport one, StallReport other) {
        if (one.cause != other.cause) {
            return one.cause.compareTo(other.cause) < 0 ? one : other;
        }
        return one.stall.seconds() >= other.stall.seconds() ? one : other;
    }
}
