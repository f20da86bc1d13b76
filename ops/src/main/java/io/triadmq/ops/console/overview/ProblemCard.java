package io.triadmq.ops.console.overview;

import io.triadmq.ops.cluster.ClusterProblem;
import io.triadmq.ops.console.web.Links;
import io.triadmq.ops.console.web.TeamLink;
import io.triadmq.ops.console.web.UiTexts;
import io.triadmq.protocol.condition.ConditionKind;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One error or warning on the home page. The button is translated; the nodes write the fact and the remedy
 * in English.
 *
 * @param remedyUnfolded whether the page shows the remedy at once, because the button alone does not solve the problem
 */
record ProblemCard(ClusterProblem problem, String link, String button, boolean remedyUnfolded) {
    /** The linked page has a button for each command in the remedy of these kinds. */
    private static final Set<ConditionKind> SOLVED_BY_BUTTONS = Set.of(
            ConditionKind.LISTENER_STALLED,
            ConditionKind.DEAD_LETTERS_OPEN,
            ConditionKind.DEAD_LETTERS_EXPIRING,
            ConditionKind.OPEN_TRANSACTIONS,
            ConditionKind.PARKED_TRANSACTIONS,
            ConditionKind.CONSUMPTION_DISABLED,
            ConditionKind.CONSUMER_GROUP_MISSING);

    static ProblemCard of(ClusterProblem problem, UiTexts words) {
        Optional<ConditionKind> kind = ConditionKind.find(problem.kind());
        RemedyLink remedy =
                RemedyLink.of(problem.kind(), problem.subject(), Objects.requireNonNullElse(problem.brokerGroup(), ""));
        return new ProblemCard(
                problem,
                remedy.link(),
                words.say(remedy.label()),
                kind.filter(SOLVED_BY_BUTTONS::contains).isEmpty());
    }

    boolean fails() {
        return problem.fails();
    }

    @Nullable
    TeamLink team() {
        return TeamLink.of(problem.team());
    }

    /** Stays the same while the problem lasts, so that a refresh of the page keeps the remedy unfolded. */
    String id() {
        return Links.encoded(problem.kind() + " " + problem.brokerGroup() + " " + problem.subject());
    }
}
