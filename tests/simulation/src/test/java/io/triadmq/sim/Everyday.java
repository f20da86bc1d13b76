package io.triadmq.sim;

import io.triadmq.sim.StepMenu.Family;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * Draws the histories of everyday life: broker groups of three, failovers and deployments under traffic, and small {@link Limits}.
 * No step gives a message up except a reset, a skip and retention, so all judges apply.
 *
 * <p>These seeds have a broker group of three nodes, and sometimes a second broker group. They run four producers and
 * three consumer groups, each of another style. Failovers and deployments of clients alternate with two other families:
 * resets, changes of rights, retention, changes of the queues, or the crash of one NameServer.
 *
 * <p>The faults and listeners:
 *
 * <ul>
 *   <li>Failovers: the leader crashes, stops, freezes, is isolated, loses its connections or its disk, or hands over
 *       and back. All nodes restart in turn, or crash together. Each fault strikes within 4 ms of a send or a
 *       listener's result, and lasts until the next one.
 *   <li>Listeners: they get 1 to 3 messages per call, some with keys in parallel or order per key. One call in 8 takes
 *       up to 2.5 s. One consumer group in 3 filters by tags.
 *   <li>Consumers' faults: a member crashes or freezes while its listener runs, and fetched messages wait behind the
 *       call.
 * </ul>
 *
 * <p>Depending on the seed:
 *
 * <ul>
 *   <li>Rollouts: half of the seeds without retention have one more application, whose deployments add and remove a tag
 *       and a topic. Some meet a failover, or the restart of the only member with the wider subscription.
 *       {@code -Dsim.families=ROLLOUTS} runs only these.
 *   <li>Expiry: a quarter of the seeds without retention end with offers that expire, while consumers freeze or leaders
 *       crash. {@code -Dsim.families=EXPIRY} runs only these.
 *   <li>Sick members: a third of the seeds without retention start a canary that is slow, frozen, failing, crashing,
 *       refused, or takes only one queue. {@code -Dsim.families=SICK_MEMBERS} runs only these.
 *   <li>Lanes: the seeds without retention, rollouts and sick members end with the life of one lane, and a fault in one
 *       of its phases. {@code -Dsim.families=LANES} runs only these.
 *   <li>Retries: the limit is 0, 1 or 2, or the default. With a limit, one message in 40 always fails.
 *   <li>Transactions: {@code transactionCheckMax} is 2, 4 or not set. The application answers some checks with
 *       {@code UNKNOWN}, for seconds or until the faults end.
 *   <li>Retention: {@code fileReservedTime} is 1 or 2 hours, and a step stops all brokers for 70 minutes.
 * </ul>
 */
final class Everyday {
    private static final List<Family> OCCASIONAL = List.of(
            Family.OFFSET_RESETS, Family.RIGHTS, Family.RETENTION, Family.QUEUE_CHANGES, Family.NAME_SERVER_FAULTS);

    private static final List<List<Integer>> SIZES =
            List.of(List.of(3), List.of(3), List.of(3), List.of(3), List.of(3, 1), List.of(3, 3));

    private Everyday() {}

    static boolean has(long seed) {
        return seed % 3 == 1;
    }

    static List<Family> families(Random random) {
        List<Family> occasional = new ArrayList<>(OCCASIONAL);
        Collections.shuffle(occasional, random);
        List<Family> families =
                new ArrayList<>(List.of(Family.FAILOVERS, Family.DEPLOYMENTS, occasional.get(0), occasional.get(1)));
        if (!families.contains(Family.RETENTION) && random.nextBoolean()) {
            families.add(Family.ROLLOUTS);
        }
        if (!families.contains(Family.RETENTION) && random.nextInt(3) == 0) {
            families.add(Family.SICK_MEMBERS);
        }
        // Draws nothing, and takes the last step, so the seed's other steps stay as they are.
        if (Collections.disjoint(families, List.of(Family.RETENTION, Family.ROLLOUTS, Family.SICK_MEMBERS))) {
            families.add(Family.LANES);
        }
        return families;
    }

    static History.Setup setup(Random random, List<Family> families) {
        return new History.Setup(
                SIZES.get(random.nextInt(SIZES.size())),
                families.contains(Family.NAME_SERVER_FAULTS) ? 2 : 1,
                families.contains(Family.RIGHTS),
                History.Archive.NONE,
                Limits.random(random, families.contains(Family.RETENTION)));
    }

    /** The family of each step. */
    static List<Family> plan(Random random, List<Family> families) {
        List<Family> plan = new ArrayList<>(List.of(Family.NEW_TOPICS));
        for (int i = 0; i < 3; i++) {
            plan.addAll(List.of(Family.CONSUMERS, Family.PRODUCERS));
        }
        plan.add(Family.PRODUCERS);
        List<Family> middle = new ArrayList<>(List.of(Family.CHECKS, Family.WAITS));
        for (Family family : families) {
            int steps = switch (family) {
                case FAILOVERS, DEPLOYMENTS, RIGHTS, ROLLOUTS -> 3 + random.nextInt(3);
                case SICK_MEMBERS -> 1;
                case LANES -> 0;
                default -> 1 + random.nextInt(2);
            };
            middle.addAll(Collections.nCopies(steps, family));
        }
        Collections.shuffle(middle, random);
        plan.addAll(middle);
        plan.add(Family.SKIPS);
        if (families.contains(Family.LANES)) {
            plan.add(Family.LANES);
        }
        return plan;
    }
}
