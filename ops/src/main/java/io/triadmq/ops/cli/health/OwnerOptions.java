package io.triadmq.ops.cli.health;

import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.Teams;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cluster.ClusterProblem;
import io.triadmq.ops.cluster.Overview;
import io.triadmq.ops.cluster.ProblemFilter;
import io.triadmq.ops.cluster.Visibility;
import io.triadmq.protocol.condition.ProblemScope;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options with which {@code triad status} judges only one scope or one team. */
final class OwnerOptions {
    @Option(
            names = "--scope",
            paramLabel = "SCOPE",
            description = "Show and judge only the problems of this scope: cluster or application.")
    private @Nullable String scope;

    @Option(
            names = "--team",
            paramLabel = "TEAM",
            description = "Show and judge only the problems of this team's topics and consumer groups.")
    private @Nullable String team;

    @Option(
            names = "--without-team",
            description = "Show and judge only the problems of applications that have no team.")
    private boolean withoutTeam;

    /** @throws CommandFailure if a value is invalid, or the options contradict each other */
    ProblemFilter filter() {
        ProblemScope selected = scope == null
                ? null
                : ProblemScope.find(scope)
                        .orElseThrow(() -> usage("--scope is '" + scope + "', expected cluster or application"));
        // An unset variable in a script must not select the problems of others.
        if (team != null && team.isEmpty()) {
            throw usage("--team is empty; name a team, or use --without-team");
        }
        if (team != null && withoutTeam) {
            throw usage("give either --team or --without-team");
        }
        if (selected == ProblemScope.CLUSTER && (team != null || withoutTeam)) {
            throw usage("only the problems of applications have teams; leave out --scope cluster");
        }
        return new ProblemFilter(selected, withoutTeam ? "" : team);
    }

    /**
     * Checks the selected team against the cluster, and returns a test for the names of the selected consumer groups.
     *
     * @throws CommandFailure if the team would look healthy only because it owns nothing
     */
    Predicate<String> resolveConsumerGroups(Overview overview, List<ClusterProblem> problems, Supplier<Admin> connect) {
        ProblemFilter filter = filter();
        String wanted = filter.team();
        // With a blind spot the command fails anyway, and the brokers may be unable to list the teams.
        if (wanted == null || !filter.blindSpots(problems).isEmpty()) {
            return group -> true;
        }
        try (Admin admin = connect.get()) {
            Teams teams = admin.teams();
            if (!withoutTeam
                    && !teams.names().contains(wanted)
                    && filter.select(problems).isEmpty()) {
                String visible = overview.visibility() == Visibility.WHOLE_CLUSTER ? "" : " that your user may see";
                throw usage("no topic or consumer group" + visible + " has the team '" + wanted + "'; "
                        + (teams.names().isEmpty()
                                ? "see docs/operate/users.md#teams"
                                : "the teams are " + String.join(", ", teams.names())));
            }
            return group -> teams.ofConsumerGroup(group).equals(wanted);
        }
    }

    private static CommandFailure usage(String message) {
        return new CommandFailure(ExitCode.USAGE, message);
    }
}
