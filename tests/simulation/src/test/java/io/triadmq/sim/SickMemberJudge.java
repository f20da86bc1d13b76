package io.triadmq.sim;

import static io.triadmq.sim.StepMenu.Family.SICK_MEMBERS;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.client.Message;
import io.triadmq.client.TriadClientException;
import io.triadmq.client.consume.AllocationStrategies;
import io.triadmq.client.consume.AllocationStrategy;
import io.triadmq.client.produce.Producer;
import io.triadmq.sim.Application.Member;
import io.triadmq.sim.Consumers.Style;
import io.triadmq.sim.Violation.Kind;
import io.triadmq.sim.kernel.SimProcess;
import io.triadmq.sim.kernel.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Checks that a sick member costs at most its own share, while it is there. Two consumer groups read the same messages, each with two
 * healthy members and one sick member. One sick member has the subscription of the healthy members, and the other adds a tag or a
 * topic. The producer sends only messages that the healthy members want.
 *
 * <p>The healthy members must handle their own share, and as much in one consumer group as in the other. Both bounds
 * allow for 25 % of the messages.
 */
final class SickMemberJudge implements StepMenu.Source {
    private static final String PURCHASES = "Purchases";
    private static final String CHARGEBACKS = "Chargebacks";
    private static final Map<String, String> USUAL = Map.of(PURCHASES, "paid");

    /** Also the number of queues in each broker group, so that all members have equal shares. */
    private static final int MEMBERS = 3;

    private static final int MESSAGES = 60;
    private static final Duration SEND_PAUSE = Duration.ofMillis(150);

    /** Ends before a frozen member times out, and includes the return of a crashed one. */
    private static final Duration OBSERVED = Duration.ofSeconds(12);

    /** POP deals messages by chance, so a share varies by this part of all messages. */
    private static final double TOLERANCE = 0.25;

    enum Sickness {
        SLOW("is slow"),
        FROZEN("is frozen"),
        FAILING("always fails"),
        CRASH_LOOP("crashes in a loop"),
        REFUSED("is refused"),
        ONE_QUEUE("takes only queue 0");

        final String text;

        Sickness(String text) {
            this.text = text;
        }
    }

    enum Addition {
        TAG,
        TOPIC;

        Map<String, String> wider() {
            return this == TAG ? Map.of(PURCHASES, "paid || refunded") : Map.of(PURCHASES, "paid", CHARGEBACKS, "*");
        }

        /** Lacks the usual tag, so that the brokers refuse it. */
        Map<String, String> incompatible() {
            return this == TAG ? Map.of(PURCHASES, "refunded") : Map.of(PURCHASES, "refunded", CHARGEBACKS, "*");
        }
    }

    private final Cluster cluster;
    private final Simulation sim;
    private final Oracle oracle;
    private int trials;

    SickMemberJudge(Cluster cluster, Oracle oracle) {
        this.cluster = cluster;
        this.sim = cluster.sim;
        this.oracle = oracle;
    }

    static String step(Style style, Addition addition, Sickness sickness) {
        return "start the %s canary that adds a %s and %s"
                .formatted(
                        style.name().toLowerCase(Locale.ROOT),
                        addition == Addition.TAG ? "tag" : "topic",
                        sickness.text);
    }

    @Override
    public void offer(StepMenu menu) {
        if (!cluster.setup.isEveryday()) {
            return;
        }
        for (Style style : List.of(Style.ORDERLY, Style.CONCURRENT, Style.SHARED)) {
            for (Addition addition : Addition.values()) {
                for (Sickness sickness : Sickness.values()) {
                    if (isPossible(style, sickness)) {
                        menu.offer(
                                SICK_MEMBERS,
                                text -> compare(style, addition, sickness),
                                "%s",
                                step(style, addition, sickness));
                    }
                }
            }
        }
    }

    private boolean isPossible(Style style, Sickness sickness) {
        return sickness != Sickness.ONE_QUEUE || style != Style.SHARED;
    }

    private void compare(Style style, Addition addition, Sickness sickness) {
        cluster.nameServers.forEach(Cluster.Machine::start);
        if (!cluster.heal() || (trials == 0 && !(create(PURCHASES) && create(CHARGEBACKS)))) {
            oracle.report(Kind.STALLED, "the cluster is not ready for a canary");
            return;
        }
        trials++;
        Trial equal = new Trial(new Application(cluster, "equal-" + trials, style), sickness, USUAL);
        Trial changed = new Trial(
                new Application(cluster, "changed-" + trials, style),
                sickness,
                sickness == Sickness.REFUSED ? addition.incompatible() : addition.wider());
        int sent = observe(List.of(equal, changed), sickness);

        String result =
                "the healthy members handled %d of %d messages beside a canary that %s, and %d with equal subscriptions"
                        .formatted(changed.handled.size(), sent, sickness.text, equal.handled.size());
        cluster.output.append(result).append('\n');
        double healthyShare = sent * (MEMBERS - 1.0) / MEMBERS;
        double shortfall = Math.max(healthyShare - equal.handled.size(), equal.handled.size() - changed.handled.size());
        if (shortfall > 0 && !oracle.allows(Allowance.UNEVEN_SHARE, shortfall <= sent * TOLERANCE)) {
            oracle.report(Kind.HELD_UP, result);
        }
        oracle.exercised.add(Guarantee.SICK_MEMBER);
    }

    private boolean create(String topic) {
        String command = "triad topic create " + topic + " --queues " + MEMBERS;
        return Run.await(
                sim, Duration.ofMinutes(1), () -> cluster.triad(command).ok());
    }

    /** Returns the number of acknowledged messages. */
    private int observe(List<Trial> both, Sickness sickness) {
        both.forEach(Trial::startHealthyMembers);
        both.forEach(Trial::startCanary);
        sim.sleep(Duration.ofSeconds(1));
        SimProcess producer = sim.newProcess("payments", Cluster.PRODUCER_HOST);
        CompletableFuture<Integer> sending = producer.spawn(this::produce);
        if (sickness == Sickness.CRASH_LOOP) {
            for (int life = 0; life < 2; life++) {
                both.forEach(trial -> trial.canary().crash());
                sim.sleep(OBSERVED.dividedBy(2).minusSeconds(1));
                both.forEach(Trial::startCanary);
                sim.sleep(Duration.ofSeconds(1));
            }
        } else {
            if (sickness == Sickness.FROZEN) {
                both.forEach(trial -> trial.canary().pause(OBSERVED.multipliedBy(2)));
            }
            sim.sleep(OBSERVED);
        }
        int sent = sim.join(sending);
        producer.crash();
        both.forEach(trial -> trial.members.forEach(member -> member.process().crash()));
        return sent;
    }

    private int produce() {
        Producer producer =
                Producer.builder("payments").nameServers(cluster.addresses()).build();
        int acknowledged = 0;
        for (int number = 0; number < MESSAGES; number++) {
            try {
                producer.send(new Message(
                        PURCHASES,
                        "paid",
                        Integer.toString(trials * MESSAGES + number).getBytes(UTF_8)));
                acknowledged++;
            } catch (TriadClientException e) {
                sim.trace().add("payment " + number + " failed: " + e.getMessage());
            }
            sim.sleep(SEND_PAUSE);
        }
        return acknowledged;
    }

    /** One of the two consumer groups. */
    private final class Trial {
        private final Application application;
        private final Sickness sickness;
        private final Map<String, String> canaryTags;
        private final List<Member> members = new ArrayList<>();

        /** The messages of this trial that the healthy members have handled. */
        private final Set<Integer> handled = new HashSet<>();

        Trial(Application application, Sickness sickness, Map<String, String> canaryTags) {
            this.application = application;
            this.sickness = sickness;
            this.canaryTags = canaryTags;
        }

        void startHealthyMembers() {
            for (int index = 1; index < MEMBERS; index++) {
                members.add(application.start(USUAL, allocation(index), number -> {
                    if (number / MESSAGES == trials) {
                        handled.add(number);
                    }
                    return true;
                }));
            }
        }

        void startCanary() {
            members.add(application.start(canaryTags, allocation(0), number -> {
                if (sickness == Sickness.SLOW) {
                    sim.sleep(Duration.ofMinutes(1));
                }
                return sickness != Sickness.FAILING;
            }));
        }

        SimProcess canary() {
            return members.get(members.size() - 1).process();
        }

        private AllocationStrategy allocation(int index) {
            return sickness == Sickness.ONE_QUEUE
                    ? Application.onlyQueues(number -> number == index)
                    : AllocationStrategies.averagely();
        }
    }
}
