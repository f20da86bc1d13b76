package io.triadmq.sim;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.message.StoredMessage;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.sim.Cluster.Group;
import io.triadmq.sim.Cluster.Node;
import io.triadmq.sim.Violation.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * After the faults, every node of a broker group serves the same messages at the same offsets, and the offsets have no gap.
 * During the whole run, a {@link StateComparison} judges the rest of the replicated state.
 */
final class ReplicaJudge implements Judge {
    private static final Duration CATCH_UP = Duration.ofSeconds(30);

    /** What one node serves of a queue. Retention may have cut each node's beginning differently. */
    private record Copy(Node node, TreeMap<Long, String> messages, long end) {}

    private final Cluster cluster;
    private final Oracle oracle;
    private final Probe probe;
    private final Set<MessageQueue> queues = new TreeSet<>();

    ReplicaJudge(Cluster cluster, Oracle oracle, Probe probe) {
        this.cluster = cluster;
        this.oracle = oracle;
        this.probe = probe;
        cluster.logs.sampleWith(new StateComparison(oracle));
    }

    @Override
    public void callBegan(Call call) {
        queues.add(call.queue());
    }

    @Override
    public void conclude() {
        cluster.logs.sampleAll();
        // Listeners may be called, and add queues, while this method waits.
        for (MessageQueue queue : List.copyOf(queues)) {
            Optional<Group> group = cluster.group(queue.brokerName()).filter(it -> it.nodes.size() > 1 && !it.removed);
            if (group.isPresent()
                    && !Run.await(cluster.sim, CATCH_UP, () -> difference(group.get(), queue)
                            .isEmpty())) {
                difference(group.get(), queue)
                        .ifPresent(text -> oracle.report(Kind.REPLICAS_DIFFER, "in " + queue.describe() + ", " + text));
                return;
            }
        }
    }

    private Optional<String> difference(Group group, MessageQueue queue) {
        List<Copy> copies = group.nodes.stream().map(node -> read(node, queue)).toList();
        for (Copy copy : copies) {
            TreeMap<Long, String> messages = copy.messages();
            // A delayed message's record is older than its neighbours', so it may expire before them.
            if (!messages.isEmpty() && messages.size() != copy.end() - messages.firstKey() && !mayHaveExpired()) {
                return Optional.of(
                        copy.node() + " serves only the offsets " + messages.keySet() + " before " + copy.end());
            }
            for (Copy other : copies) {
                if (other.end() != copy.end()) {
                    return Optional.of(
                            copy.node() + " ends at " + copy.end() + ", and " + other.node() + " at " + other.end());
                }
                for (Map.Entry<Long, String> it : messages.entrySet()) {
                    String theirs = other.messages().get(it.getKey());
                    if (theirs == null ? !mayHaveExpired() : !theirs.equals(it.getValue())) {
                        return Optional.of(copy.node() + " has " + it + ", and " + other.node() + " has " + theirs);
                    }
                    oracle.exercised.add(Guarantee.EQUAL_REPLICAS);
                }
            }
        }
        return Optional.empty();
    }

    private boolean mayHaveExpired() {
        return oracle.allows(
                Allowance.TRIMMED_REPLICA,
                cluster.hadWrongClocks || oracle.messages.stream().anyMatch(it -> it.expired));
    }

    /** The end is -1 if the node does not serve the queue. */
    private Copy read(Node node, MessageQueue queue) {
        TreeMap<Long, String> messages = new TreeMap<>();
        long offset = 0;
        while (true) {
            Optional<Command> answer =
                    cluster.sim.join(probe.ask(node, Probe.pull(SystemTopic.ADMIN_GROUP, queue, offset)));
            if (answer.isPresent() && answer.get().code() == ResponseCode.SUCCESS) {
                StoredMessage.decodeAll(answer.get().body()).stream()
                        .map(stored -> new ReceivedMessage(stored, queue))
                        .forEach(it -> messages.put(it.queueOffset(), describe(it)));
            }
            long next =
                    answer.map(it -> it.fields().longOr("nextBeginOffset", -1)).orElse(-1L);
            if (next <= offset) {
                return new Copy(node, messages, next);
            }
            offset = next;
        }
    }

    private static String describe(ReceivedMessage message) {
        return "message " + Producers.idOf(message.body()) + " stored at " + message.storeTimestamp() + ", retry "
                + message.reconsumeTimes();
    }
}
