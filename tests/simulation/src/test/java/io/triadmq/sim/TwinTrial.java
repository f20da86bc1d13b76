package io.triadmq.sim;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.consume.AllocationStrategies;
import io.triadmq.client.consume.AllocationStrategy;
import io.triadmq.client.produce.Producer;
import io.triadmq.sim.Application.Member;
import io.triadmq.sim.Application.Verdict;
import io.triadmq.sim.Cluster.Group;
import io.triadmq.sim.Consumers.Style;
import io.triadmq.sim.StockMember.Mode;
import io.triadmq.sim.Violation.Kind;
import io.triadmq.sim.kernel.SimProcess;
import io.triadmq.sim.kernel.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Two consumer groups of one kind of client that read the same new topics. The {@link #subject} goes through an incident, and the
 * {@link #control} does not. The body of each message is its number.
 */
final class TwinTrial {
    private static final int QUEUES = 4;
    private static final Duration ARRIVAL_TIMEOUT = Duration.ofSeconds(150);

    /** Covers a rebalance and a displacement. */
    private static final Duration TOLERANCE = Duration.ofSeconds(10);

    enum Client {
        ORDERLY("orderly", Style.ORDERLY),
        CONCURRENT("concurrent", Style.CONCURRENT),
        SHARED("shared", Style.SHARED),
        STOCK_PUSH("RocketMQ push", Mode.PUSH, false),
        STOCK_PUSH_FROM_FIRST("RocketMQ push from-first", Mode.PUSH, true),
        STOCK_LITE_PULL("RocketMQ lite pull", Mode.LITE_PULL, false),
        STOCK_LITE_PULL_FROM_FIRST("RocketMQ lite pull from-first", Mode.LITE_PULL, true),
        STOCK_POP("RocketMQ POP", Mode.POP, false);

        static final List<Client> OWN = List.of(ORDERLY, CONCURRENT, SHARED);

        final String text;
        final boolean fromFirst;
        private final @Nullable Style style;
        private final @Nullable Mode mode;

        Client(String text, Style style) {
            this.text = text;
            this.style = style;
            this.mode = null;
            this.fromFirst = false;
        }

        Client(String text, Mode mode, boolean fromFirst) {
            this.text = text;
            this.style = null;
            this.mode = mode;
            this.fromFirst = fromFirst;
        }
    }

    final Twin subject;
    final Twin control;

    private final Cluster cluster;
    private final Simulation sim;
    private final Oracle oracle;
    private final Client client;
    private final int number;
    private final List<MessageQueue> queues = new ArrayList<>();
    private final SimProcess shop;
    private final Producer producer;
    private int sent;

    /** @param number makes the names of this trial's topics and consumer groups unique */
    TwinTrial(Cluster cluster, Oracle oracle, Client client, int number) {
        this.cluster = cluster;
        this.sim = cluster.sim;
        this.oracle = oracle;
        this.client = client;
        this.number = number;
        this.subject = new Twin("subject-" + number);
        this.control = new Twin("control-" + number);
        this.shop = sim.newProcess("shop", Cluster.PRODUCER_HOST);
        this.producer = shop.call(
                () -> Producer.builder("shop").nameServers(cluster.addresses()).build());
    }

    /** Returns the topic's unique name. */
    String createTopic(String name, List<Group> places) {
        String topic = name + number;
        StringBuilder command = new StringBuilder("triad topic create " + topic + " --queues " + QUEUES);
        for (Group place : places) {
            command.append(" -g ").append(place.name);
            for (int queue = 0; queue < QUEUES; queue++) {
                queues.add(new MessageQueue(topic, place.name, queue));
            }
        }
        require(command.toString());
        return topic;
    }

    /** Repeats a command until it succeeds. */
    void require(String command) {
        long deadline = sim.nanos() + Duration.ofMinutes(1).toNanos();
        while (!cluster.triad(command).ok()) {
            if (sim.nanos() > deadline) {
                throw new AssertionError(command + " fails");
            }
            sim.sleep(Duration.ofSeconds(1));
        }
    }

    /** Sends to the topic's queues in turn, and returns the numbers of the messages. */
    List<Integer> send(String topic, String tag, int count) {
        List<MessageQueue> ofTopic =
                queues.stream().filter(queue -> queue.topic().equals(topic)).toList();
        List<Integer> numbers = new ArrayList<>();
        shop.run(() -> {
            for (int i = 0; i < count; i++, sent++) {
                byte[] body = Integer.toString(sent).getBytes(UTF_8);
                producer.send(new Message(topic, tag, body), ofTopic.get(i % ofTopic.size()));
                numbers.add(sent);
            }
        });
        return numbers;
    }

    /**
     * Waits until both consumer groups have handled these messages, compares their times, and ends the trial.
     *
     * @param began gives the time from which a consumer group could have handled the messages
     */
    void judge(List<Integer> owed, ToLongFunction<Twin> began) {
        List<Twin> both = List.of(subject, control);
        Run.await(sim, ARRIVAL_TIMEOUT, () -> both.stream().allMatch(twin -> twin.countOf(owed) == owed.size()));
        List<Twin> incomplete =
                both.stream().filter(twin -> twin.countOf(owed) < owed.size()).toList();
        for (Twin twin : incomplete) {
            oracle.report(
                    Kind.NOT_DELIVERED,
                    String.format(
                            Locale.ROOT,
                            "%s has handled %d of %d messages after %d s",
                            twin.group,
                            twin.countOf(owed),
                            owed.size(),
                            ARRIVAL_TIMEOUT.toSeconds()));
        }
        if (incomplete.isEmpty()) {
            long taken = subject.lastOf(owed) - began.applyAsLong(subject);
            long usual = control.lastOf(owed) - began.applyAsLong(control);
            String result = String.format(
                    Locale.ROOT,
                    "%s took %s for %d messages, and %s took %s",
                    subject.group,
                    Oracle.seconds(taken),
                    owed.size(),
                    control.group,
                    Oracle.seconds(usual));
            cluster.output.append(result).append('\n');
            if (taken > usual + TOLERANCE.toNanos()) {
                oracle.report(Kind.HELD_UP, result);
            }
        }
        both.forEach(Twin::closeAll);
        shop.crash();
    }

    /** One of the two consumer groups. */
    final class Twin {
        final String group;
        OptionalInt retries = OptionalInt.empty();

        private final List<Member> members = new ArrayList<>();

        /** When each message was first handled with success. */
        private final Map<Integer, Long> handled = new HashMap<>();

        private Twin(String group) {
            this.group = group;
        }

        Member start(Map<String, String> tags) {
            return start(tags, AllocationStrategies.averagely(), message -> Verdict.SUCCESS);
        }

        Member start(Map<String, String> tags, IntFunction<Verdict> listener) {
            return start(tags, AllocationStrategies.averagely(), listener);
        }

        Member start(Map<String, String> tags, AllocationStrategy allocation, IntFunction<Verdict> listener) {
            IntFunction<Verdict> recording = message -> {
                Verdict verdict = listener.apply(message);
                if (verdict == Verdict.SUCCESS) {
                    handled.putIfAbsent(message, sim.nanos());
                }
                return verdict;
            };
            Member member = client.style != null
                    ? new Application(cluster, group, client.style, retries).startDeciding(tags, allocation, recording)
                    : StockMember.start(
                            cluster,
                            new StockMember.Settings(group, client.mode, client.fromFirst, allocation),
                            new TreeMap<>(tags),
                            queues,
                            message -> {
                                Verdict unused = recording.apply(message);
                            });
            members.add(member);
            return member;
        }

        List<Member> members() {
            return List.copyOf(members);
        }

        void close(Member member) {
            member.close();
            members.remove(member);
        }

        void closeAll() {
            members().forEach(this::close);
        }

        /** When this consumer group first handled a message with success. */
        long firstSuccess() {
            return Collections.min(handled.values());
        }

        long countOf(List<Integer> messages) {
            return messages.stream().filter(handled::containsKey).count();
        }

        private long lastOf(List<Integer> messages) {
            return messages.stream().mapToLong(handled::get).max().orElseThrow();
        }
    }
}
