package io.triadmq.chaos.report;

import io.triadmq.chaos.checker.Anomaly;
import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.checker.key.RolloutSkipsNothing;
import io.triadmq.chaos.checker.log.AckedIsRead;
import io.triadmq.chaos.run.result.Judgement;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Says whether a run has lost, duplicated or reordered messages. A redelivery that the guarantees allow is no duplicate.
 *
 * @param violated whether any promise is broken by more than a missed time limit
 */
record Safety(boolean violated, Loss lost, boolean duplicated, boolean reordered) {
    enum Loss {
        NONE,
        FOUND,
        /** Only messages that a power cut of a majority may lose under ASYNC_FLUSH. */
        ALLOWED,
        /** The run could not read everything back, or none of its workloads checks for loss. */
        UNKNOWN
    }

    static Safety of(Judgement judgement) {
        Set<Anomaly> found = EnumSet.noneOf(Anomaly.class);
        judgement.all().stream().filter(Result::isBroken).forEach(result -> found.addAll(result.anomalies()));
        boolean lost = found.contains(Anomaly.LOST) || found.contains(Anomaly.UNDELIVERED);
        return new Safety(
                judgement.all().stream().anyMatch(Result::breaksSafety),
                lost ? Loss.FOUND : lossWithoutViolation(judgement),
                found.contains(Anomaly.DUPLICATED),
                found.contains(Anomaly.REORDERED));
    }

    private static Loss lossWithoutViolation(Judgement judgement) {
        if (allowedLoss(judgement) > 0) {
            return Loss.ALLOWED;
        }
        List<Result> checks =
                judgement.all().stream().filter(Safety::isAboutLoss).toList();
        boolean allJudged =
                checks.stream().allMatch(result -> result.status() == Result.Status.HELD || result.isBroken());
        return allJudged && !checks.isEmpty() ? Loss.NONE : Loss.UNKNOWN;
    }

    static long allowedLoss(Judgement judgement) {
        return judgement.all().stream()
                .mapToLong(result -> result.counts().getOrDefault(AckedIsRead.ALLOWED_LOSS, 0L))
                .sum();
    }

    static boolean isAboutLoss(Result result) {
        return result.promise().startsWith("acked-is-") || result.promise().equals(RolloutSkipsNothing.PROMISE);
    }

    /** The first part of the headline. */
    @Override
    public String toString() {
        List<String> found = new ArrayList<>();
        if (lost == Loss.FOUND) {
            found.add("lost");
        }
        if (duplicated) {
            found.add("duplicated");
        }
        if (reordered) {
            found.add("reordered");
        }
        if (!found.isEmpty()) {
            return "messages were " + String.join(" and ", found);
        }
        if (lost == Loss.NONE) {
            return "nothing was lost, duplicated or reordered";
        }
        return (lost == Loss.ALLOWED
                        ? "messages were lost only as ASYNC_FLUSH allows"
                        : "it is not known whether messages were lost")
                + ", and no duplicate or reordering was found";
    }
}
