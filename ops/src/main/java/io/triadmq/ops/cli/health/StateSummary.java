package io.triadmq.ops.cli.health;

import io.triadmq.ops.cli.output.Terminal;
import io.triadmq.ops.cli.output.WaitText;
import io.triadmq.ops.cluster.ConsumerSurvey;
import io.triadmq.ops.cluster.Overview;
import io.triadmq.ops.cluster.Visibility;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.internal.ConsumerState;
import io.triadmq.protocol.transport.RpcClient;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Describes the selected consumer groups that are not ok, for {@code triad status}. */
record StateSummary(ConsumerSurvey survey, Predicate<String> selected) {
    private static final int NAMED_GROUPS = 3;
    private static final int MAX_LINES = 20;
    private static final List<ConsumerState> BAD_STATES =
            List.of(ConsumerState.STUCK, ConsumerState.FAILING, ConsumerState.STOPPED);

    static StateSummary of(RpcClient rpc, Overview overview, Predicate<String> selected) throws InterruptedException {
        Map<String, NodeStatus> leaders = new TreeMap<>();
        overview.groups().values().stream().flatMap(List::stream).forEach(member -> {
            NodeStatus status = member.answer().value();
            // A periodic health check without credentials must not fill the audit trail with refusals.
            if (status != null && status.serving() && Visibility.of(status) != Visibility.NO_NAMES) {
                leaders.put(member.name(), status);
            }
        });
        ConsumerSurvey survey = ConsumerSurvey.ask(
                rpc, leaders, overview.groups().size() + overview.gone().size(), null);
        return new StateSummary(survey, selected);
    }

    /** One line for each topic in which a consumer group is not ok, the worst consumer groups first. */
    List<String> causes() {
        List<String> lines = Stream.concat(BAD_STATES.stream(), Stream.of(ConsumerState.BEHIND))
                .flatMap(state -> survey.inState(state).stream())
                .filter(selected)
                .flatMap(group -> survey.entry(group).waits().stream()
                        .map(wait -> Terminal.escaped(group + " is " + WaitText.of(wait) + ".")))
                .toList();
        return lines.size() <= MAX_LINES
                ? lines
                : Stream.concat(
                                lines.stream().limit(MAX_LINES),
                                Stream.of("And " + (lines.size() - MAX_LINES) + " more; see triad group list."))
                        .toList();
    }

    /** Names the stuck, failing and stopped consumer groups, in sentences that each begin with a blank. */
    String headline() {
        StringBuilder text = new StringBuilder();
        for (ConsumerState state : BAD_STATES) {
            List<String> names = survey.inState(state).stream().filter(selected).toList();
            if (!names.isEmpty()) {
                int more = names.size() - NAMED_GROUPS;
                text.append(names.size() == 1 ? " Consumer group " : " Consumer groups ")
                        .append(Terminal.escaped(
                                String.join(", ", names.subList(0, Math.min(names.size(), NAMED_GROUPS)))))
                        .append(more > 0 ? " and " + more + " more" : "")
                        .append(names.size() == 1 ? " is " : " are ")
                        .append(state.label())
                        .append('.');
            }
        }
        return text.toString();
    }
}
