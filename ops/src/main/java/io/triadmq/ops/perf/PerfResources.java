package io.triadmq.ops.perf;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.TriadClientException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.admin.QueueContent;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.admin.Transactions;
import io.triadmq.ops.cluster.ClusterException;
import io.triadmq.protocol.transaction.PendingMessage;
import io.triadmq.protocol.transaction.TransactionFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

/** Creates the temporary topic and consumer group of a run, and deletes them. Used by one thread. */
public final class PerfResources {
    private final String name = "triad-perf-" + UUID.randomUUID().toString().substring(24);
    private final Admin admin;
    private final PerfSpec spec;
    /** Each deletion, by the command that does the same. It is noted first, because a failed creation may have had an effect. */
    private final Map<String, Runnable> deletions = new TreeMap<>();

    public PerfResources(Admin admin, PerfSpec spec) {
        this.admin = admin;
        this.spec = spec;
    }

    /** Names the run's producer group, consumer group and tag. */
    public String name() {
        return name;
    }

    public String topic() {
        return Objects.requireNonNullElse(spec.topic(), name);
    }

    public void create() {
        if (admin.groups().isEmpty()) {
            throw new ClusterException("the NameServers know no broker group; see triad status");
        }
        if (spec.topic() == null) {
            deletions.put("triad topic delete " + name, () -> admin.deleteTopic(name));
            admin.putTopic(TopicSpec.of(name, spec.queues()));
            admin.awaitRoute(name, admin.catalog().placement(name).keySet());
        } else if (admin.route(topic()).isEmpty()) {
            throw new ClusterException("there is no topic " + topic() + "; leave --topic out to use a temporary one");
        }
        if (spec.topic() != null
                && spec.type() == PerfSpec.Type.TRANSACTIONAL
                && spec.test() != PerfSpec.Test.CONSUME) {
            deletions.put(
                    "triad transaction list --producer-group " + name + ", then triad transaction rollback ID",
                    this::rollBackPending);
        }
        if (spec.test() != PerfSpec.Test.SEND) {
            deletions.put(
                    "triad group delete " + name, () -> admin.consumerGroups().delete(name, true));
            admin.consumerGroups().put(GroupSpec.of(name));
        }
    }

    /** No producer is left to answer the checks of the run's half messages. */
    private void rollBackPending() {
        Transactions.Page pending =
                admin.transactions().list(new TransactionFilter(null, topic(), name, null), Integer.MAX_VALUE);
        admin.transactions()
                .rollback(pending.messages().stream()
                        .filter(message -> !message.state().equals(PendingMessage.WAITING))
                        .toList());
        if (!pending.failures().isEmpty()) {
            throw pending.failures().values().iterator().next();
        }
    }

    long backlog() {
        return admin.content(topic()).stream()
                .mapToLong(queue -> queue.endOffset() - queue.beginOffset())
                .sum();
    }

    /** Moves the run's consumer group to the end of every queue, and returns the queues. */
    Set<MessageQueue> skipBacklog() {
        Map<MessageQueue, Long> ends =
                admin.content(topic()).stream().collect(Collectors.toMap(QueueContent::queue, QueueContent::endOffset));
        admin.setOffsets(name, ends);
        return ends.keySet();
    }

    /** Returns the commands of the deletions that failed. */
    public List<String> delete() {
        List<String> failed = new ArrayList<>();
        deletions.forEach((command, deletion) -> {
            try {
                deletion.run();
            } catch (TriadClientException e) {
                failed.add(command);
            }
        });
        return failed;
    }
}
