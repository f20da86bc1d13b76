package io.triadmq.sim;

import io.triadmq.sim.StepMenu.Family;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * Draws the histories of everyday life: broker groups of three, failovers and deployments under traffic, and small {@link Limits}.
 * No step gives a message up except a reset, a skip and retention, so all judges apply.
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
