package io.triadmq.sim;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.client.Message;
import io.triadmq.client.produce.Producer;
import io.triadmq.sim.Consumers.Style;
import io.triadmq.sim.Violation.Kind;
import io.triadmq.sim.kernel.SimProcess;
import io.triadmq.sim.kernel.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/**
 * Checks that no listener gets a message after its time to live, and that no message expires early. An orderly, a
 * concurrent and a shared consumer read the same messages of one key. Their listeners are slow and sometimes fail, so
 * messages expire at the broker, in buffers and between attempts. Both checks have a tolerance of 250 ms.
 */
final class ExpiryJudge implements StepMenu.Source {
    private static final String TOPIC = "Offers";
    private static final int MESSAGES = 30;
    private static final List<Duration> LIVES =
            List.of(Duration.ofMillis(1_500), Duration.ofSeconds(4), Duration.ofMinutes(10));
    private static final Duration SEND_PAUSE = Duration.ofMillis(100);
    private static final Duration CALL = Duration.ofMillis(200);
    private static final Duration FREEZE = Duration.ofSeconds(3);

    /** Covers the time in transit, and the difference between the clocks of two leaders. */
    private static final long TOLERANCE_NANOS = Duration.ofMillis(250).toNanos();

    private enum Fault {
        NONE("nothing fails"),
        FROZEN_CONSUMERS("the consumers freeze"),
        CRASHED_LEADERS("the leaders crash");

        final String text;

        Fault(String text) {
            this.text = text;
        }
    }

    /** The broker has stored the message during its send, so its deadline is between these times. */
    private record Offer(int number, long earliestDeadline, long latestDeadline) {}

    private record Delivery(int number, long at) {}

    private final Cluster cluster;
    private final Simulation sim;
    private final Oracle oracle;
    private final Random random;

    ExpiryJudge(Cluster cluster, Oracle oracle) {
        this.cluster = cluster;
        this.sim = cluster.sim;
        this.oracle = oracle;
        this.random = sim.random("expiry");
    }

    /** A quarter of the seeds of everyday life end with this judge's step. */
    static boolean has(long seed) {
        return seed % 12 == 1 && !HealthyConsumerJudge.has(seed) && !Run.isArchiveDamage();
    }

    @Override
    public void offer(StepMenu menu) {
        // The judge of retention must know every message of its seeds.
        if (cluster.setup.isEveryday() && cluster.setup.limits().hours() == 0) {
            for (Fault fault : Fault.values()) {
                menu.offer(
                        StepMenu.Family.EXPIRY, text -> play(fault), "send offers that expire, while %s", fault.text);
            }
        }
    }

    private void play(Fault fault) {
        cluster.nameServers.forEach(Cluster.Machine::start);
        String create = "triad topic create " + TOPIC + " --queues 1";
        if (!cluster.heal()
                || !Run.await(
                        sim, Duration.ofMinutes(1), () -> cluster.triad(create).ok())) {
            oracle.report(Kind.STALLED, "the cluster is not ready for offers");
            return;
        }
        Map<Style, List<Delivery>> deliveries = new EnumMap<>(Style.class);
        List<Application.Member> members = new ArrayList<>();
        for (Style style : List.of(Style.ORDERLY, Style.CONCURRENT, Style.SHARED)) {
            List<Delivery> calls = new ArrayList<>();
            deliveries.put(style, calls);
            members.add(new Application(cluster, "drivers-" + style, style)
                    .start(Map.of(TOPIC, "*"), number -> listen(number, calls)));
        }
        sim.sleep(Duration.ofSeconds(2));
        SimProcess producer = sim.newProcess("dispatch", Cluster.PRODUCER_HOST);
        CompletableFuture<List<Offer>> sending = producer.spawn(this::produce);
        sim.sleep(Duration.ofMillis(random.nextInt(2_500)));
        strike(fault, members);
        List<Offer> offers = sim.join(sending);
        producer.crash();
        List<Offer> lasting = offers.stream()
                .filter(offer -> offer.earliestDeadline
                        > sim.nanos() + Duration.ofMinutes(5).toNanos())
                .toList();
        if (!Run.await(
                sim,
                Duration.ofMinutes(2),
                () -> deliveries.values().stream()
                        .allMatch(calls -> lasting.stream().allMatch(offer -> got(calls, offer))))) {
            oracle.report(Kind.EXPIRED_EARLY, "an offer that lives for 10 minutes has not arrived: " + deliveries);
        }
        sim.sleep(Duration.ofSeconds(12)); // A first retry that has lost its deadline arrives meanwhile.
        members.forEach(Application.Member::close);
        cluster.heal();
        deliveries.forEach((style, calls) -> offers.forEach(offer -> judge(style, offer, calls)));
    }

    private void strike(Fault fault, List<Application.Member> members) {
        switch (fault) {
            case NONE -> {}
            case FROZEN_CONSUMERS -> members.forEach(member -> member.process().pause(FREEZE));
            case CRASHED_LEADERS ->
                cluster.groups.stream()
                        .filter(group -> group.nodes.size() > 1)
                        .forEach(group -> group.leader().ifPresent(Cluster.Node::crash));
        }
    }

    /** Fails on every sixth message, which has the shortest life. */
    private boolean listen(int number, List<Delivery> calls) {
        calls.add(new Delivery(number, sim.nanos()));
        sim.sleep(CALL);
        return number % 6 != 0;
    }

    private List<Offer> produce() {
        List<Offer> offers = new ArrayList<>();
        try (Producer producer = Producer.builder("dispatch")
                .nameServers(cluster.addresses())
                .sendTimeout(Duration.ofSeconds(30))
                .build()) {
            for (int number = 0; number < MESSAGES; number++) {
                Duration life = LIVES.get(number % LIVES.size());
                long began = sim.nanos();
                producer.send(new Message(TOPIC, Integer.toString(number).getBytes(UTF_8))
                        .withShardingKey("driver")
                        .withTimeToLive(life));
                offers.add(new Offer(number, began + life.toNanos(), sim.nanos() + life.toNanos()));
                sim.sleep(SEND_PAUSE);
            }
        }
        return offers;
    }

    private static boolean got(List<Delivery> calls, Offer offer) {
        return calls.stream().anyMatch(call -> call.number == offer.number);
    }

    private void judge(Style style, Offer offer, List<Delivery> calls) {
        calls.stream()
                .filter(call -> call.number == offer.number && call.at > offer.latestDeadline + TOLERANCE_NANOS)
                .findFirst()
                .ifPresent(call -> oracle.report(
                        Kind.DELIVERED_LATE, "the " + style + " listener got " + offer + " at " + call.at));
        if (got(calls, offer)) {
            return;
        }
        oracle.exercised.add(Guarantee.TIME_TO_LIVE);
        // A lease can hide a message from a shared consumer, while later messages arrive.
        boolean overtaken = style != Style.SHARED
                && calls.stream()
                        .anyMatch(call ->
                                call.number > offer.number && call.at < offer.earliestDeadline - TOLERANCE_NANOS);
        if (overtaken) {
            oracle.report(Kind.EXPIRED_EARLY, "the " + style + " listener got a later offer in time, but not " + offer);
        }
    }
}
