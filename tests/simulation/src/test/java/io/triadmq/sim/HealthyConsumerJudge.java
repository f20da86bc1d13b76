package io.triadmq.sim;

import static io.triadmq.sim.StepMenu.Family.HEALTHY_CONSUMERS;

import io.triadmq.client.consume.AllocationStrategies;
import io.triadmq.sim.Application.Member;
import io.triadmq.sim.Application.Verdict;
import io.triadmq.sim.Cluster.Group;
import io.triadmq.sim.TwinTrial.Client;
import io.triadmq.sim.TwinTrial.Twin;
import io.triadmq.sim.Violation.Kind;
import io.triadmq.sim.kernel.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.function.IntFunction;

/**
 * Checks that no safeguard harms a consumer group whose members are all healthy. Each step is a {@link TwinTrial} with one incident: a
 * rollback and a pause, a bug and its repair, or malformed messages beside a canary. Every good message must arrive, and about as soon
 * as in the consumer group without the incident. {@link SickMemberJudge} checks the opposite case.
 *
 * <p>An incident may cost at most 10 s. There are four incidents:
 *
 * <ul>
 *   <li>A canary adds a topic, is rolled back, and is repaired. The topic is old, empty or in another broker group. The
 *       canary may get no queue. The pause lasts 20 s, 6 minutes or 4 days.
 *   <li>A canary adds a tag, is rolled back, and is repaired. The pause lasts 20 s or 6 minutes. The operator runs the
 *       replay that {@code triad status} advises.
 *   <li>A bug fails all messages, and is repaired. The messages reach their last attempt, or fail for 2 minutes.
 *   <li>Every version gives up some malformed messages. A healthy canary has all queues meanwhile.
 * </ul>
 *
 * <p>The first incident also runs with {@code StockMember}. {@code HealthyConsumerIT} runs fixed steps in the release
 * gate.
 */
final class HealthyConsumerJudge implements StepMenu.Source {
    private static final String PAID = "paid";
    private static final String REFUNDED = "refunded";
    private static final String BOTH_TAGS = PAID + " || " + REFUNDED;
    private static final int OLD_MEMBERS = 3;
    private static final int MESSAGES = 40;
    private static final int MALFORMED_MESSAGES = 8;
    private static final Duration CALL = Duration.ofSeconds(1);

    /** Long enough for a rebalance and the commit that follows it. */
    private static final Duration SETTLING = Duration.ofSeconds(8);

    private static final List<List<Integer>> SIZES = List.of(List.of(1), List.of(1), List.of(1, 1), List.of(3));

    enum Pause {
        SECONDS("20 s", Duration.ofSeconds(20)),
        MINUTES("6 minutes", Duration.ofMinutes(6)),
        /** Longer than every expiry. The whole cluster is stopped meanwhile, which saves the CPU time of its polls. */
        DAYS("4 days", Duration.ofDays(4));

        private final String text;
        private final Duration length;

        Pause(String text, Duration length) {
            this.text = text;
            this.length = length;
        }
    }

    enum AddedTopic {
        OLD("an old topic"),
        EMPTY("an empty topic"),
        NO_QUEUE("an old topic and gets no queue"),
        /** Only the canary knows that broker group, so its leader sees no members that differ. */
        ELSEWHERE("an old topic of another broker group");

        private final String text;

        AddedTopic(String text) {
            this.text = text;
        }
    }

    enum Failure {
        /** The retries are due after 10 s and after 30 s more. */
        UP_TO_THE_LAST_ATTEMPT("up to their last attempt", OptionalInt.of(2), Duration.ofSeconds(20)),
        LONG("for 2 minutes", OptionalInt.empty(), Duration.ofMinutes(2));

        private final String text;
        private final OptionalInt retries;
        private final Duration length;

        Failure(String text, OptionalInt retries, Duration length) {
            this.text = text;
            this.retries = retries;
            this.length = length;
        }
    }

    private final Cluster cluster;
    private final Simulation sim;
    private final Oracle oracle;
    private int trials;

    /** Call it before the brokers start. */
    HealthyConsumerJudge(Cluster cluster, Oracle oracle) {
        this.cluster = cluster;
        this.sim = cluster.sim;
        this.oracle = oracle;
        if (has(sim.seed())) {
            // RocketMQ's consumers start at 0 in a young queue, which would hide a lost start.
            cluster.moreSettings.put("accessMessageInMemoryMaxRatio", "0.0000000001");
            cluster.moreSettings.put("fileReservedTime", "720"); // longer than all pauses
        }
    }

    /** Whether the seed's history has only this judge's steps. None of these seeds has exact timers, which make a pause expensive. */
    static boolean has(long seed) {
        return seed % 12 == 5;
    }

    static History.Setup setup(Random random) {
        return new History.Setup(SIZES.get(random.nextInt(SIZES.size())), 1, false);
    }

    static String topicRollback(Client client, AddedTopic topic, Pause pause) {
        return "roll back the %s canary that adds %s, and repair it after %s"
                .formatted(client.text, topic.text, pause.text);
    }

    static String tagRollback(Client client, Pause pause) {
        return "roll back the %s canary that adds a tag, and replay after %s".formatted(client.text, pause.text);
    }

    static String repair(Client client, Failure failure) {
        return "repair the %s application that has failed its messages %s".formatted(client.text, failure.text);
    }

    static String malformed(Client client) {
        return "send malformed messages beside a healthy %s canary".formatted(client.text);
    }

    /** A history draws each template equally often, so each incident has a template of its own. */
    @Override
    public void offer(StepMenu menu) {
        if (!has(sim.seed())) {
            return;
        }
        for (Client client : Client.values()) {
            for (AddedTopic topic : AddedTopic.values()) {
                for (Pause pause : Pause.values()) {
                    if (topic != AddedTopic.ELSEWHERE || cluster.groups.size() > 1) {
                        offer(menu, "topic", topicRollback(client, topic, pause), () -> addTopic(client, topic, pause));
                    }
                }
            }
        }
        for (Client client : Client.OWN) {
            // After days, a tag counts as removed on purpose.
            for (Pause pause : List.of(Pause.SECONDS, Pause.MINUTES)) {
                offer(menu, "tag", tagRollback(client, pause), () -> addTag(client, pause));
            }
            for (Failure failure : Failure.values()) {
                // An orderly consumer retries within seconds, so no deployment can meet its last attempt.
                if (client != Client.ORDERLY || failure == Failure.LONG) {
                    offer(menu, "repair", repair(client, failure), () -> failAndRepair(client, failure));
                }
            }
            offer(menu, "malformed", malformed(client), () -> sendMalformed(client));
        }
    }

    private void offer(StepMenu menu, String template, String text, Runnable incident) {
        menu.add(new StepMenu.Step(HEALTHY_CONSUMERS, template, text, unused -> {
            incident.run();
            oracle.exercised.add(Guarantee.HEALTHY_CONSUMER);
        }));
    }

    /** The control has the wider subscription from the start, and is stopped for the pause. */
    private void addTopic(Client client, AddedTopic added, Pause pause) {
        TwinTrial trial = new TwinTrial(cluster, oracle, client, ++trials);
        List<Group> all = cluster.groups;
        boolean apart = added == AddedTopic.ELSEWHERE;
        String orders = trial.createTopic("Orders", apart ? all.subList(0, 1) : all);
        String refunds = trial.createTopic("Refunds", apart ? all.subList(1, all.size()) : all);
        List<Integer> older = trial.send(refunds, REFUNDED, added == AddedTopic.EMPTY ? 0 : 8);
        Map<String, String> wide = Map.of(orders, PAID, refunds, "*");

        rollBack(trial, Map.of(orders, PAID), wide, added != AddedTopic.NO_QUEUE);
        List<Integer> owed = new ArrayList<>(client.fromFirst ? older : List.of());
        owed.addAll(trial.send(refunds, REFUNDED, MESSAGES));
        owed.addAll(trial.send(orders, PAID, 8));
        pause(pause);
        long deployed = sim.nanos();
        deploy(trial, wide);

        trial.judge(owed, twin -> deployed);
        if (!client.fromFirst && trial.subject.countOf(older) > 0) {
            oracle.report(Kind.MUST_NOT_ARRIVE, trial.subject.group + " got messages from before it added " + refunds);
        }
    }

    private void addTag(Client client, Pause pause) {
        TwinTrial trial = new TwinTrial(cluster, oracle, client, ++trials);
        String orders = trial.createTopic("Orders", cluster.groups);
        Map<String, String> wide = Map.of(orders, BOTH_TAGS);

        rollBack(trial, Map.of(orders, PAID), wide, /* getsQueues= */ true);
        List<Integer> owed = new ArrayList<>(trial.send(orders, REFUNDED, MESSAGES));
        owed.addAll(trial.send(orders, PAID, 8));
        pause(pause);
        long deployed = sim.nanos();
        deploy(trial, wide);
        String replay = "triad group replay " + trial.subject.group + " --topic " + orders;
        if (cluster.triad("triad status").output().replaceAll("\\s+", " ").contains(replay)) {
            trial.require(replay);
        }

        trial.judge(owed, twin -> deployed);
    }

    private void rollBack(TwinTrial trial, Map<String, String> narrow, Map<String, String> wide, boolean getsQueues) {
        for (int member = 0; member < OLD_MEMBERS; member++) {
            trial.subject.start(narrow);
        }
        sim.sleep(SETTLING);
        trial.control.start(wide);
        Member canary = trial.subject.start(
                wide,
                getsQueues ? AllocationStrategies.averagely() : Application.onlyQueues(number -> false),
                message -> Verdict.SUCCESS);
        sim.sleep(SETTLING);
        trial.subject.close(canary);
        trial.control.closeAll();
        sim.sleep(SETTLING);
    }

    private void pause(Pause pause) {
        if (pause != Pause.DAYS) {
            sim.sleep(pause.length);
            return;
        }
        // A POP response that is lost in the stop would keep its messages leased.
        sim.sleep(SETTLING);
        cluster.groups.forEach(Group::stop);
        sim.pauseOthers(pause.length);
        sim.sleep(pause.length);
        cluster.heal();
        // All clients have sent a heartbeat by then.
        sim.sleep(Duration.ofSeconds(40));
    }

    /** Every other deployment starts the new version beside the old members. The others stop the old members first. */
    private void deploy(TwinTrial trial, Map<String, String> tags) {
        if (trials % 2 == 1) {
            trial.subject.closeAll();
        }
        List<Member> old = trial.subject.members();
        trial.subject.start(tags);
        trial.control.start(tags);
        sim.sleep(Duration.ofSeconds(3));
        old.forEach(trial.subject::close);
    }

    /** The retries' delays are no safeguard, so each consumer group's time counts from its first success. */
    private void failAndRepair(Client client, Failure failure) {
        TwinTrial trial = new TwinTrial(cluster, oracle, client, ++trials);
        Map<String, String> tags = Map.of(trial.createTopic("Orders", cluster.groups), PAID);
        IntFunction<Verdict> repaired = message -> {
            sim.sleep(CALL);
            return Verdict.SUCCESS;
        };
        failure.retries.ifPresent(retries -> {
            trial.require("triad group create " + trial.subject.group + " --retries " + retries);
            trial.subject.retries = failure.retries;
        });
        trial.subject.start(tags, message -> Verdict.RETRY);
        trial.control.start(tags, repaired);
        sim.sleep(SETTLING);

        List<Integer> owed = trial.send(tags.keySet().iterator().next(), PAID, MESSAGES);
        sim.sleep(failure.length);
        trial.subject.closeAll();
        trial.subject.start(tags, repaired);

        trial.judge(owed, Twin::firstSuccess);
    }

    /** Every version gives the malformed messages up. All members of the control have the canary's subscription. */
    private void sendMalformed(Client client) {
        TwinTrial trial = new TwinTrial(cluster, oracle, client, ++trials);
        String orders = trial.createTopic("Orders", cluster.groups);
        Map<String, String> wide = Map.of(orders, BOTH_TAGS);
        int firstMalformed = 8;
        IntFunction<Verdict> listener =
                message -> message >= firstMalformed && message < firstMalformed + MALFORMED_MESSAGES
                        ? Verdict.GIVE_UP
                        : Verdict.SUCCESS;
        for (int member = 0; member <= OLD_MEMBERS; member++) {
            trial.subject.start(member < OLD_MEMBERS ? Map.of(orders, PAID) : wide, listener);
            trial.control.start(wide, listener);
        }
        sim.sleep(SETTLING);
        List<Integer> owed = new ArrayList<>(trial.send(orders, REFUNDED, firstMalformed));
        sim.sleep(SETTLING);
        trial.send(orders, PAID, MALFORMED_MESSAGES);
        sim.sleep(SETTLING.multipliedBy(2));

        long began = sim.nanos();
        owed.addAll(trial.send(orders, REFUNDED, MESSAGES / 2));
        owed.addAll(trial.send(orders, PAID, MESSAGES / 2));
        trial.judge(owed, twin -> began);
    }
}
