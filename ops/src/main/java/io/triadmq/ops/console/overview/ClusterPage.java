package io.triadmq.ops.console.overview;

import io.triadmq.ops.cluster.ClusterProblem;
import io.triadmq.ops.cluster.GoneGroup;
import io.triadmq.ops.cluster.Member;
import io.triadmq.ops.cluster.Overview;
import io.triadmq.ops.cluster.UnroutedNode;
import io.triadmq.ops.cluster.Visibility;
import io.triadmq.ops.console.history.Metric;
import io.triadmq.ops.console.history.Sampler;
import io.triadmq.ops.console.web.ConsoleRequest;
import io.triadmq.ops.console.web.Page;
import io.triadmq.ops.console.web.Reply;
import io.triadmq.ops.console.web.Templates;
import io.triadmq.protocol.condition.ProblemScope;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Shows the console's home page. The verdicts, the nodes and the charts come first, and their height does not depend on the
 * number of problems. The problems and a diagram of each broker group follow.
 *
 * <p>The least healthy broker group comes first, and the list scrolls after 5 lines. Each node contributes 50 problems
 * of each kind, and each further team's first one. The address selects problems with {@code scope=cluster}, {@code
 * scope=application}, {@code team=NAME} or {@code team=(none)}, which narrows neither the cluster's verdict nor the
 * nodes nor the charts. The page refreshes every 2 s, and opened lines stay open. Selected text holds its part of the
 * page back for at most 6 s. If a refresh fails, or none has succeeded for 10 s, a banner says since when the page is
 * out of date. An error page reloads by itself when the cluster answers again.
 */
public final class ClusterPage implements Page {
    private static final List<String> WORST_HEALTH_FIRST = List.of("bad", "warn", "good");

    private final Templates templates;

    public ClusterPage(Templates templates) {
        this.templates = templates;
    }

    /** A figure is null until it has been sampled. */
    record View(
            String nameServers,
            @Nullable String owner,
            List<VerdictBanner> verdicts,
            ProblemSelection selection,
            List<ProblemGroup> kinds,
            long nodesUp,
            long nodesInAll,
            @Nullable Long sent,
            @Nullable Long delivered,
            @Nullable Long lag,
            List<Group> groups,
            List<GoneGroup> gone,
            List<UnroutedNode> unrouted,
            List<ZoneRow> zones) {
        boolean hasZones() {
            return !zones.isEmpty();
        }

        /** The list of nodes scrolls in a large cluster, and a dead node must be visible without scrolling. */
        List<Group> worstFirst() {
            return groups.stream()
                    .sorted(Comparator.comparingInt(
                            group -> WORST_HEALTH_FIRST.indexOf(group.picture().health())))
                    .toList();
        }

        boolean allNodesUp() {
            return nodesUp > 0
                    && nodesUp == nodesInAll
                    && gone.isEmpty()
                    && unrouted.stream().noneMatch(UnroutedNode::isRefused);
        }
    }

    /** @param last the latest failover; null if none is recorded */
    record Group(String name, boolean closed, RaftPicture picture, FailoverPage.@Nullable Entry last) {}

    @Override
    public Reply answer(ConsoleRequest request) throws InterruptedException {
        Overview overview = request.cluster().overview();
        Sampler sampler = request.cluster().sampler();
        List<Group> groups = new ArrayList<>();
        overview.groups()
                .forEach((name, members) -> groups.add(new Group(
                        name,
                        overview.closed().contains(name),
                        RaftPicture.of(name, members, request.words()),
                        sampler.steps().failovers(name).stream()
                                .findFirst()
                                .map(failover -> FailoverPage.Entry.of(name, failover, request.words()))
                                .orElse(null))));
        List<Member> all =
                overview.groups().values().stream().flatMap(List::stream).toList();
        String leader = all.stream()
                .filter(Member::leads)
                .map(Member::address)
                .findFirst()
                .orElse(null);
        List<ClusterProblem> problems = overview.all();
        ProblemSelection selection = ProblemSelection.of(request, problems);
        return templates.page(
                request,
                "cluster",
                new View(
                        request.cluster().nameServers(),
                        leader == null ? null : request.cluster().catalogOwner(leader),
                        Stream.of(ProblemScope.values())
                                .map(scope -> VerdictBanner.of(
                                        scope, selection.filter().team(), problems, request.words()))
                                .map(banner -> overview.visibility() == Visibility.OWN
                                        ? banner.withinRights(request.words())
                                        : banner)
                                .toList(),
                        selection,
                        ProblemGroup.byKind(selection.filter().selectWithBlindSpots(problems), request.words()),
                        overview.answerCount(),
                        overview.nodeCount(),
                        sum(sampler, Metric.SENT),
                        sum(sampler, Metric.DELIVERED),
                        sum(sampler, Metric.LAG),
                        groups,
                        overview.gone().stream().filter(GoneGroup::isGone).toList(),
                        overview.unrouted(),
                        overview.zoneLosses().stream()
                                .map(loss -> ZoneRow.of(loss, request.words()))
                                .toList()));
    }

    private static @Nullable Long sum(Sampler sampler, Metric metric) {
        return sampler.samples().latest(metric).values().stream()
                .reduce(Double::sum)
                .map(Math::round)
                .orElse(null);
    }
}
