package io.triadmq.client.consume.internal.orderly;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.consume.internal.assignment.AssignedQueue;
import io.triadmq.client.consume.internal.assignment.AssignedQueues;
import io.triadmq.client.consume.internal.assignment.LockedQueue;
import io.triadmq.client.consume.internal.assignment.LockedQueue.Delivery;
import io.triadmq.client.consume.internal.assignment.MemberTimeout;
import io.triadmq.client.consume.internal.assignment.QueueLocks;
import io.triadmq.client.consume.internal.assignment.StallReport;
import io.triadmq.client.route.Namespace;
import io.triadmq.protocol.body.ListenerStall;
import io.triadmq.protocol.internal.StallCause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the messages that an orderly listener holds up, reports them to the brokers, and abandons hung calls. Runs on the timer. */
public final class ListenerWatch {
    private static final Logger LOG = LoggerFactory.getLogger(ListenerWatch.class);

    private final AssignedQueues assigned;
    private final @Nullable QueueLocks locks;
    private final StallCauses causes;
    private final Namespace namespace;
    private final long stallMillis;
    private final long abandonMillis;

    /** @param locks null for a broadcasting consumer */
    public ListenerWatch(
            Namespace namespace,
            MemberTimeout memberTimeout,
            @Nullable Duration abandonAfter,
            AssignedQueues assigned,
            @Nullable QueueLocks locks,
            StallCauses causes) {
        this.causes = causes;
        this.assigned = assigned;
        this.locks = locks;
        this.namespace = namespace;
        this.stallMillis = memberTimeout.value().toMillis();
        this.abandonMillis = abandonAfter == null ? Long.MAX_VALUE : abandonAfter.toMillis();
    }

    public void check() {
        causes.dropExpired();
        Map<String, List<StallReport>> byBrokerGroup = new HashMap<>();
        for (AssignedQueue each : assigned.assignedOrRevoking()) {
            LockedQueue queue = (LockedQueue) each;
            List<Delivery> deliveries = queue.deliveries();
            deliveries.stream()
                    .filter(delivery -> delivery.millis() >= stallMillis)
                    .map(delivery -> new StallReport(
                            stall(queue.queue(), delivery),
                            causeOf(queue, delivery),
                            causes.errorOf(queue.queue(), delivery)))
                    .reduce(StallReport::moreUrgent)
                    .ifPresent(report -> byBrokerGroup
                            .computeIfAbsent(queue.queue().brokerName(), _ -> new ArrayList<>())
                            .add(report));
            if (queue instanceof KeyedAssignedQueue keyed) {
                keyed.parkBlockedKeys(stallMillis);
            }
            if (!queue.isAbandoned() && deliveries.stream().anyMatch(this::hangs)) {
                abandon(queue);
            }
        }
        if (locks != null) {
            Map<String, StallReport> reports = new HashMap<>();
            byBrokerGroup.forEach((brokerName, ofQueues) -> reports.put(brokerName, StallReport.ofQueues(ofQueues)));
            locks.report(reports);
        }
    }

    private StallCause causeOf(LockedQueue queue, Delivery delivery) {
        StallCause cause = causes.of(queue.queue(), delivery.queueOffset());
        boolean holdsOneKey = queue instanceof KeyedAssignedQueue && delivery.failures() == 0;
        return cause == StallCause.ORDERLY_CALL && holdsOneKey ? StallCause.KEYED_CALL : cause;
    }

    private ListenerStall stall(MessageQueue queue, Delivery delivery) {
        return new ListenerStall(
                namespace.onWire(queue).topic(),
                queue.queueId(),
                delivery.queueOffset(),
                delivery.millis() / 1000,
                delivery.failures());
    }

    private boolean hangs(Delivery delivery) {
        return delivery.callMillis() >= abandonMillis;
    }

    /** Takes the queue again under a new fencing token, once the calls that do not hang have returned. */
    private void abandon(LockedQueue queue) {
        if (assigned.all().contains(queue)) {
            assigned.reassign(queue.queue());
        }
        queue.stopCalls();
        if (queue.deliveries().stream().allMatch(delivery -> delivery.callMillis() < 0 || hangs(delivery))) {
            LOG.warn(
                    "a listener call for {} has not returned in {} ms; its messages will be redelivered",
                    queue.queue().describe(),
                    abandonMillis);
            queue.abandon();
        }
    }
}
