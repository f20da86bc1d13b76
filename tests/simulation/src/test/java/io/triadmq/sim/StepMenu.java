package io.triadmq.sim;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;

/** Collects the steps that are possible at one moment. A step is known by its text, so a history reads and replays as text. */
final class StepMenu {
    /** A seed enables a random subset of these families, which makes long chains within one family likely. */
    enum Family {
        WAITS,
        CHECKS,
        NEW_TOPICS,
        PRODUCERS,
        CONSUMERS,
        CLIENT_FAULTS,
        NODE_FAULTS,
        GROUP_FAULTS,
        NAME_SERVER_FAULTS,
        PARTITIONS,
        BAD_LINKS,
        CLOCKS,
        DELETIONS,
        QUEUE_CHANGES,
        WRITE_BANS,
        REMOVALS,
        RESETS,
        RESTORES,
        LAB,
        USERS,
        TRASH,
        OWNERSHIP,
        /** Exactly the seeds with an archive have it. */
        ARCHIVE,
        // Only everyday life draws from the families below.
        FAILOVERS,
        DEPLOYMENTS,
        OFFSET_RESETS,
        RIGHTS,
        ROLLOUTS,
        SICK_MEMBERS,
        LANES,
        SKIPS,
        RETENTION,
        /** The seeds that have it have no other family. */
        HEALTHY_CONSUMERS,
        /** Its one step comes last in some seeds of everyday life. */
        EXPIRY,
        /** Its steps come after the audit. */
        SUPPORT_CASES;

        boolean isFault() {
            return compareTo(CLIENT_FAULTS) >= 0 && compareTo(CLOCKS) <= 0;
        }

        boolean isOperators() {
            return compareTo(DELETIONS) >= 0;
        }
    }

    /** Offers the steps of one subject. */
    interface Source {
        void offer(StepMenu menu);

        /** Ends this source's faults, as an operator would at the end of an incident. */
        default void repair() throws Exception {}
    }

    interface Action {
        void run(String text) throws Exception;
    }

    record Step(Family family, String template, String text, Action action) {}

    private final List<Step> steps = new ArrayList<>();

    StepMenu(List<Source> sources) {
        sources.forEach(source -> source.offer(this));
    }

    @SuppressWarnings("AnnotateFormatMethod") // The template also names the kind of step.
    void offer(Family family, Action action, String template, Object... arguments) {
        add(new Step(family, template, template.formatted(arguments), action));
    }

    void add(Step step) {
        steps.add(step);
    }

    StepMenu without(String word) {
        steps.removeIf(step -> step.text().contains(word));
        return this;
    }

    StepMenu only(String word) {
        steps.removeIf(step -> !step.text().contains(word));
        return this;
    }

    Optional<Step> find(String text) {
        return steps.stream().filter(step -> step.text().equals(text)).findFirst();
    }

    /** Draws a family, then one of its templates, then one of that template's steps. */
    Optional<Step> pick(Collection<Family> families, Random random) {
        List<Step> left =
                steps.stream().filter(step -> families.contains(step.family())).toList();
        if (left.isEmpty()) {
            return Optional.empty();
        }
        for (Function<Step, Object> trait : List.<Function<Step, Object>>of(Step::family, Step::template, Step::text)) {
            List<Object> values = left.stream().map(trait).distinct().toList();
            Object drawn = values.get(random.nextInt(values.size()));
            left = left.stream().filter(step -> trait.apply(step).equals(drawn)).toList();
        }
        return Optional.of(left.get(0));
    }
}
