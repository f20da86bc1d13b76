package io.triadmq.ops.console.overview;

import io.triadmq.ops.cluster.ClusterProblem;
import io.triadmq.ops.console.web.Links;
import io.triadmq.ops.console.web.UiTexts;
import io.triadmq.protocol.condition.ConditionKind;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The problems of one kind, which the home page folds into one line.
 *
 * @param problems at least one, errors first
 */
record ProblemGroup(List<ClusterProblem> problems, UiTexts words) {
    private static final Comparator<ClusterProblem> MOST_URGENT_FIRST = Comparator.comparing(ClusterProblem::scope)
            .thenComparing(ClusterProblem::severity)
            .thenComparing(problem -> !problem.blocks())
            .thenComparing(ClusterProblem::kind)
            .thenComparing(ClusterProblem::subject);

    /** Puts the cluster's problems first. In each scope, errors come first, and then warnings of blocked consumer groups. */
    static List<ProblemGroup> byKind(List<ClusterProblem> problems, UiTexts words) {
        return problems.stream()
                .sorted(MOST_URGENT_FIRST)
                .collect(Collectors.groupingBy(ClusterProblem::kind, LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(ofKind -> new ProblemGroup(ofKind, words))
                .toList();
    }

    String kind() {
        return problems.get(0).kind();
    }

    /** Does not depend on the problems, so that a refresh of the page keeps the group unfolded. */
    String id() {
        return "kind-" + Links.encoded(kind());
    }

    String scope() {
        return problems.get(0).scope().label();
    }

    String scopeText() {
        return words.say("scope." + scope());
    }

    String headline() {
        ConditionKind.Area area =
                ConditionKind.find(kind()).map(ConditionKind::area).orElse(ConditionKind.Area.NODES);
        return words.texts().getOrDefault("problem." + kind(), words.say("area." + area));
    }

    /** The fact of a single problem, or the subjects of several. */
    String preview() {
        if (problems.size() == 1) {
            return problems.get(0).fact();
        }
        return problems.stream()
                .map(problem -> problem.subject().split("/", -1)[0])
                .filter(name -> !name.isEmpty())
                .distinct()
                .collect(Collectors.joining(", "));
    }

    /** Empty if there is no error. */
    String errors() {
        return words.count("count.errors", errorCount());
    }

    /** Empty if there is no warning. */
    String warnings() {
        return words.count("count.warnings", problems.size() - errorCount());
    }

    List<ProblemCard> cards() {
        return problems.stream().map(problem -> ProblemCard.of(problem, words)).toList();
    }

    private long errorCount() {
        return problems.stream().filter(ClusterProblem::fails).count();
    }
}
