package io.triadmq.sim;

import static io.triadmq.sim.StepMenu.Family.CHECKS;

import io.triadmq.client.produce.Producer;
import io.triadmq.sim.Cluster.Group;
import io.triadmq.sim.Cluster.Machine;
import io.triadmq.sim.Consumers.Style;
import io.triadmq.sim.Oracle.Reader;
import io.triadmq.sim.Oracle.Sent;
import io.triadmq.sim.kernel.SimProcess;
import io.triadmq.sim.kernel.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Offers a step that judges what flows while a broker group is down or half messages are abandoned. A healthy broker group that has
 * stored a topic's messages since the operator's last change must go on serving that topic, to running clients and to new ones.
 *
 * <p>The step starts a new producer and two new consumer groups, and needs a whole network and one NameServer. Within
 * 45 s, each healthy broker group must take plain sends, unless it is being drained or its writes are off. Its keys
 * must be sendable, unless the topic's queues are changing, or the new producer cannot learn the layout because one
 * broker group is down and another has lost its majority. Consumer groups must get these messages, but an orderly one
 * may wait for a broker group that is down if keys may have moved.
 */
final class Progress implements StepMenu.Source {
    /** Longer than a frozen consumer keeps its queues. */
    private static final Duration TIMEOUT = Duration.ofSeconds(45);

    private static final Duration NAME_SERVER_START = Duration.ofSeconds(4);

    private static final int MAX_CHECKS = 3;
    private static final int PLAIN_SENDS_PER_SECOND = 6;

    private final Cluster cluster;
    private final Simulation sim;
    private final Oracle oracle;
    private final Operator operator;
    private final Producers producers;
    private final Consumers consumers;
    private int checks;

    Progress(Cluster cluster, Oracle oracle, Operator operator, Producers producers, Consumers consumers) {
        this.cluster = cluster;
        this.sim = cluster.sim;
        this.oracle = oracle;
        this.operator = operator;
        this.producers = producers;
        this.consumers = consumers;
    }

    @Override
    public void offer(StepMenu menu) {
        if (checks == MAX_CHECKS
                || cluster.setup.isEveryday()
                || !cluster.isNetworkWhole()
                || cluster.lacksOlderMessages()
                || cluster.nameServers.stream().noneMatch(Machine::runs)
                || operator.changes.isUnsettled(Changes.Kind.CONTENTS)) {
            return;
        }
        for (String topic : operator.topics) {
            if ((isAnyGroupDown() || producers.mayHaveAbandonedHalves(topic))
                    && recent(topic).findAny().isPresent()) {
                menu.offer(CHECKS, text -> new Check(topic).run(), "check what flows in %s", topic);
            }
        }
    }

    private boolean isAnyGroupDown() {
        return cluster.groups.stream().anyMatch(group -> !group.removed && !isHealthy(group));
    }

    /** Also true for a broker group that has just been started. */
    private boolean isHealthy(Group group) {
        return group.nodes.stream().allMatch(Machine::runs)
                || cluster.reachable().contains(group);
    }

    /** Whether a broker group stays in the routes, because a node of it runs, and has no leader that answers. */
    private boolean isRoutedButSilent(Group group) {
        return !group.removed && !group.isDown() && group.servingLeader().isEmpty();
    }

    /**
     * A new producer whose route lacks a broker group that is down learns the layout from the leader that it sends a key to. A second
     * broker group that has lost its majority cannot tell it.
     */
    private boolean mayNotLearnLayout() {
        return cluster.groups.stream().anyMatch(group -> !group.removed && group.isDown())
                && cluster.groups.stream().anyMatch(group -> isRoutedButSilent(group) && !isHealthy(group));
    }

    private boolean isOnHealthyGroup(Sent message) {
        return message.queue != null
                && cluster.groups.stream()
                        .anyMatch(group -> message.isOn(group.name) && operator.isOpen(group) && isHealthy(group));
    }

    /** What healthy broker groups have stored since the operator's last change. */
    private Stream<Sent> recent(String topic) {
        return oracle.messages.stream()
                .filter(it -> it.began > operator.changes.last && it.topic.equals(topic) && isOnHealthyGroup(it));
    }

    private final class Check {
        private final String topic;
        private final long began = sim.nanos();
        private final SimProcess process = sim.newProcess("new producer", Cluster.PRODUCER_HOST);

        /** The broker groups that have yet to take a plain send of the new producer. */
        private final Set<String> groups = new TreeSet<>();

        /** The keys that the new producer, and the running one, have yet to send. */
        private final Set<String> newKeys = new TreeSet<>();

        private final Set<String> runningKeys = new TreeSet<>();
        private final List<Sent> stored = new ArrayList<>();

        /** By key; that of plain sends is null. */
        private final Map<@Nullable String, String> errors = new HashMap<>();

        Check(String topic) {
            this.topic = topic;
            recent(topic).forEach(message -> {
                groups.add(message.queue.brokerName());
                if (Producers.isPlainKey(message.key)
                        && !oracle.allows(Allowance.KEYS_WAIT_FOR_LAYOUT, operator.mayChangeQueues())) {
                    newKeys.add(message.key);
                }
            });
            if (producers.sendsPlainKeys(topic)) {
                runningKeys.addAll(newKeys);
            }
            if (!newKeys.isEmpty() && oracle.allows(Allowance.KEYS_WAIT_FOR_LAYOUT, mayNotLearnLayout())) {
                newKeys.clear();
            }
        }

        void run() {
            checks++;
            sim.sleep(NAME_SERVER_START);
            List<Reader> readers = new ArrayList<>(oracle.readers);
            readers.removeIf(it -> !it.topic.equals(topic) || !consumers.hasMember(it) || mayWaitForOrder(it));
            Style unordered = sim.random("check " + checks).nextBoolean() ? Style.CONCURRENT : Style.SHARED;
            Reader orderly = consumers.add(new Reader("new-orderly-" + checks, topic, Style.ORDERLY, true));
            if (!mayWaitForOrder(orderly)) {
                readers.add(orderly);
            }
            readers.add(consumers.add(new Reader("new-unordered-" + checks, topic, unordered, true)));
            Producer producer = process.call(() -> Producer.builder("producers")
                    .nameServers(cluster.addresses())
                    .build());
            process.after(Duration.ofMillis(1), () -> sendMissing(producer));
            await(() -> {
                recent(topic)
                        .filter(it -> it.began > began && it.key != null)
                        .forEach(it -> runningKeys.remove(it.key));
                return groups.isEmpty() && newKeys.isEmpty() && runningKeys.isEmpty();
            });
            process.crash();
            groups.forEach(group -> stalled("a new producer cannot send to " + group + ": " + errors.get(null)));
            newKeys.forEach(key -> stalled("a new producer cannot send key " + key + ": " + errors.get(key)));
            runningKeys.forEach(key -> stalled("the keyed producer cannot send key " + key));

            await(() -> readers.stream().flatMap(this::missing).findAny().isEmpty());
            for (Reader reader : readers) {
                missing(reader).limit(1).forEach(it -> stalled(reader + " did not get " + it + " during the fault"));
            }
        }

        /** After keys have moved, their older messages may lie in the broker group that is down. */
        private boolean mayWaitForOrder(Reader reader) {
            return oracle.allows(
                    Allowance.ORDER_WAITS_FOR_BROKER_GROUP,
                    reader.style == Style.ORDERLY && operator.changes.mayHaveMovedKeys && isAnyGroupDown());
        }

        private void sendMissing(Producer producer) {
            for (int i = 0; i < PLAIN_SENDS_PER_SECOND && !groups.isEmpty(); i++) {
                send(producer, null);
            }
            List.copyOf(newKeys).forEach(key -> send(producer, key));
            process.after(Duration.ofSeconds(1), () -> sendMissing(producer));
        }

        /** The oracle is not told the key, because two producers of a key have no order. */
        private void send(Producer producer, @Nullable String key) {
            Sent sent = oracle.send(topic, null);
            var unused = producer.sendAsync(Producers.messageOf(sent, key)).whenComplete((result, failure) -> {
                if (failure != null) {
                    errors.put(key, oracle.failed(sent, failure));
                    return;
                }
                oracle.acknowledged(sent, result);
                stored.add(sent);
                if (key == null) {
                    groups.remove(result.messageQueue().brokerName());
                } else {
                    newKeys.remove(key);
                }
            });
        }

        private Stream<Sent> missing(Reader reader) {
            return oracle.missing(reader).filter(it -> stored.contains(it) && isOnHealthyGroup(it));
        }

        private void await(BooleanSupplier condition) {
            Run.await(sim, TIMEOUT, condition);
        }

        private void stalled(String text) {
            oracle.report(Violation.Kind.STALLED, "in " + topic + ", " + text);
        }
    }
}
