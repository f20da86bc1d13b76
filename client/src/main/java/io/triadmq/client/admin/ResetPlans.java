package io.triadmq.client.admin;

import io.triadmq.client.MessageQueue;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.internal.ResetEffect;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Asks the brokers what a reset would do. For a broker group that cannot tell, it derives the answer from the offsets. */
final class ResetPlans {
    private final ConsumerGroups groups;
    private final AdminCalls calls;

    ResetPlans(ConsumerGroups groups, AdminCalls calls) {
        this.groups = groups;
        this.calls = calls;
    }

    /** The protocol uses -1 for the end of the queue, so no other time may be negative. */
    static long timestampOf(long millis) {
        return millis == Long.MAX_VALUE ? -1 : Math.max(0, millis);
    }

    ResetPlan plan(String group, String topic, long millis, boolean forwardOnly, List<String> brokerNames) {
        List<ResetPlan.Queue> queues = new ArrayList<>();
        List<String> uncounted = new ArrayList<>();
        long dropped = 0;
        long kept = 0;
        for (String brokerName : brokerNames) {
            Command answer = calls.ask(
                    brokerName,
                    () -> request(group, topic)
                            .with("timestamp", timestampOf(millis))
                            .with("forwardOnly", Boolean.toString(forwardOnly)));
            if (answer.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
                uncounted.add(brokerName);
                queues.addAll(fromOffsets(group, topic, millis, forwardOnly, brokerName));
                continue;
            }
            ResetEffect effect = effectIn(answer, group);
            for (ResetEffect.Queue each : effect.queues()) {
                MessageQueue queue = new MessageQueue(topic, brokerName, each.queueId());
                queues.add(new ResetPlan.Queue(
                        queue, each.before(), each.after(), each.end(), each.again(), each.skipped()));
            }
            dropped += effect.retriesDropped();
            kept += effect.retriesKept();
        }
        queues.sort(Comparator.comparing(ResetPlan.Queue::queue));
        return new ResetPlan(queues, dropped, kept, uncounted);
    }

    List<ResetPlan.Queue> fromOffsets(String group, String topic, long millis, boolean forwardOnly, String brokerName) {
        // With a topic, the brokers would also list offsets for a consumer group that has never read it.
        Map<MessageQueue, QueueProgress> known = new HashMap<>();
        groups.progress(group, null).forEach(queue -> known.put(queue.queue(), queue));
        Map<MessageQueue, Long> ends = groups.offsetsAt(topic, Long.MAX_VALUE);
        List<ResetPlan.Queue> queues = new ArrayList<>();
        groups.offsetsAt(topic, millis).forEach((queue, found) -> {
            QueueProgress progress = known.get(queue);
            long before = progress == null ? -1 : progress.savedOffset();
            if (queue.brokerName().equals(brokerName) && (!forwardOnly || found > before)) {
                boolean maySkip = forwardOnly || millis == Long.MAX_VALUE || progress == null;
                long after = maySkip ? found : Math.min(found, before);
                long moved = progress == null ? 0 : after - before;
                long end = ends.getOrDefault(queue, after);
                queues.add(new ResetPlan.Queue(queue, before, after, end, Math.max(0, -moved), Math.max(0, moved)));
            }
        });
        return queues;
    }

    long waitingRetries(String group, @Nullable String topic) {
        return calls
                .catalog()
                .readEach(brokerName -> calls.ask(brokerName, () -> request(group, topic)))
                .values()
                .stream()
                .filter(answer -> answer.code() != ResponseCode.REQUEST_CODE_NOT_SUPPORTED)
                .mapToLong(answer -> effectIn(answer, group).retriesKept())
                .sum();
    }

    List<String> uncounted(String group) {
        return calls
                .catalog()
                .readEach(brokerName -> calls.ask(brokerName, () -> request(group, null)))
                .entrySet()
                .stream()
                .filter(answer -> answer.getValue().code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED)
                .map(Map.Entry::getKey)
                .toList();
    }

    private static Command request(String group, @Nullable String topic) {
        return Command.request(TriadCode.PLAN_RESET).with("group", group).with("topic", topic);
    }

    private static ResetEffect effectIn(Command answer, String group) {
        return BodyCodec.decode(
                AdminCalls.require(answer, "the unfinished work of " + group).body(), ResetEffect.class);
    }
}
