package io.triadmq.broker.service.messaging.zone;

import io.triadmq.protocol.body.Body;
import io.triadmq.protocol.internal.WaitCause;
import java.util.List;

/**
 * A follower's periodic report to its leader. A lost report is not repeated.
 *
 * @param brokerId the follower's id in routes
 * @param current whether the leader may send consumers to the follower
 * @param hasReaders whether consumers have recently pulled from the follower
 * @param reads since the last report, in order
 * @param refusals since the last report
 */
public record ZoneReport(
        String node,
        int brokerId,
        String zone,
        boolean current,
        boolean hasReaders,
        List<ZoneRead> reads,
        List<Refusal> refusals)
        implements Body {
    /** The field of the response: the index of the last entry that the leader has applied. */
    public static final String APPLIED_INDEX = "appliedIndex";

    public ZoneReport {
        reads = List.copyOf(reads);
        refusals = List.copyOf(refusals);
    }

    /** A pull that the follower has refused. */
    public record Refusal(String group, String topic, WaitCause cause, String detail) {}
}
