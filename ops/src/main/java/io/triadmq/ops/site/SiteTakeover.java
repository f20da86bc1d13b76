package io.triadmq.ops.site;

import io.triadmq.ops.cluster.ClusterException;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.internal.site.ForceRequest;
import io.triadmq.protocol.internal.site.SiteCode;
import io.triadmq.protocol.internal.site.SiteState;
import io.triadmq.protocol.transport.RpcClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs one site takeover: seals and proves all broker groups, then forces all, and then waits for their leaders.
 *
 * <p>All state is on the nodes, so another run continues an interrupted one. The methods block, and throw {@link ClusterException}
 * with the reason when they give up.
 *
 * <p>A refusal lifts the command's own seals, and names its reason for each broker group. Besides a missing proof, the
 * reasons are a zone that does not catch up with a leader at the other site, a second broker group in the zone,
 * archived segments that the zone cannot reach, and a broker group without a node in the zone. In the last case, {@code
 * --accept-loss} moves the other broker groups, and exits with 1. That option affects only the broker groups without a
 * proof, and also stops a site that still serves. With {@code --other-site-took-over}, every broker group records a
 * loss at each run, because no node here knows of that site's messages.
 *
 * <p>Offsets, timers, transactions, users and the archive go on after a takeover. A queue whose orderly consumer ran at
 * the lost site waits for 30 s. The gRPC SDKs stay with any server that answers, and the other clients with a site that
 * has a leader. RocketMQ's client needs one route refresh, and up to one more for each NameServer of the old site. A
 * gRPC SDK knows both sites again only 30 s after the return. After a standby's takeover, the former voters return as
 * learners.
 */
public final class SiteTakeover {
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(90);

    /** How long the command waits for the leaders before it looks again for nodes that are still sealed. */
    private static final Duration SURVEY_INTERVAL = Duration.ofSeconds(3);

    /** A node that has just restarted registers within this time. */
    private static final long REGISTRATION_MILLIS = 2_000;

    /** The steps, in their order. */
    public enum Step {
        SURVEYED("nothing is changed yet"),
        SEALED("the nodes that answer have stopped Raft"),
        PROVED("the zone has every acknowledged entry"),
        FORCED("the new generation has begun"),
        FOLLOWED("the nodes have the new generation"),
        SERVING("the zone's leaders accept writes");

        private final String meaning;

        Step(String meaning) {
            this.meaning = meaning;
        }
    }

    /**
     * The risks that the operator accepts.
     *
     * @param otherSiteTookOver the operator knows of a takeover that no node here has seen, so there is no proof
     */
    public record Consent(boolean acceptsLoss, boolean acceptsSingleVoter, boolean otherSiteTookOver) {
        public Consent(boolean acceptsLoss, boolean acceptsSingleVoter) {
            this(acceptsLoss, acceptsSingleVoter, /* otherSiteTookOver= */ false);
        }
    }

    private final SiteClient client;
    private final List<String> nameServers;
    private final String zone;
    private final Consent consent;
    private final Consumer<String> out;
    private final Map<String, GroupPlanner> planners = new TreeMap<>();
    private List<SiteNode> nodes = List.of();
    private List<GroupPlan> plans = List.of();

    /**
     * @param rpc owned by the caller
     * @param out gets the lines for the operator
     */
    public SiteTakeover(RpcClient rpc, List<String> nameServers, String zone, Consent consent, Consumer<String> out) {
        this.client = new SiteClient(rpc);
        this.nameServers = nameServers;
        this.zone = zone;
        this.consent = consent;
        this.out = out;
    }

    /** Prints the plan, and returns whether it moves any broker group. Changes nothing. */
    public boolean plan() throws InterruptedException {
        SiteSurvey survey = survey(SiteSurvey.QUICK);
        if (!survey.hasZone(zone) || refusal(plans, new Consent(false, false)).isPresent()) {
            // A slow node must cause neither a refusal nor a loss.
            Thread.sleep(REGISTRATION_MILLIS);
            survey = survey(SiteSurvey.THOROUGH);
        }
        if (!survey.hasZone(zone)) {
            throw client.failure("nothing was changed: " + survey.lacks(zone));
        }
        plans.forEach(plan -> out.accept(plan.describe()));
        planners.forEach((group, planner) -> planner.archiveProblem()
                .ifPresent(problem ->
                        out.accept(group + ": the archive was not checked for a newer generation: " + problem)));
        Optional<String> refusal = refusal(plans, consent);
        if (refusal.isPresent()) {
            throw client.failure("nothing was changed: " + refusal.get());
        }
        if (consent.acceptsLoss() && expectsProof()) {
            out.accept("A broker group with a proof records no loss. If the other site has taken over, add"
                    + " --other-site-took-over.");
        }
        reached(Step.SURVEYED);
        return !only(GroupPlan.Move.class, plans).isEmpty();
    }

    /** What the operator must confirm before the {@link #plan} runs. */
    public String condition() {
        return expectsProof()
                ? "Go on only if there is no other takeover: the other site has not taken over, and will not."
                : "Go on only if you give up the messages that zone " + zone
                        + " lacks, and no other takeover will follow this one unseen.";
    }

    private boolean expectsProof() {
        return only(GroupPlan.Move.class, plans).stream().anyMatch(GroupPlan.Move::isProven);
    }

    private SiteSurvey survey(Duration timeout) throws InterruptedException {
        SiteSurvey survey = SiteSurvey.take(client, nameServers, timeout);
        nodes = client.send(
                survey.nodes(),
                node -> Command.request(SiteCode.SURVEY).with(SiteCode.ARCHIVE, Boolean.toString(node.isIn(zone))));
        Set<String> lagging = laggingGroups(timeout);
        planners.clear();
        for (String group : survey.groups()) {
            List<SiteNode> ofGroup = SiteNode.ofGroup(group, nodes);
            Optional<SiteNode> any = SiteNode.ofNewestGeneration(ofGroup.stream());
            planners.put(
                    group,
                    new GroupPlanner(
                            group,
                            zone,
                            ofGroup,
                            new GroupPlanner.Evidence(
                                    any.isEmpty() ? 0 : survey.newestRegistered(client, any.get()),
                                    lagging.contains(group),
                                    consent.otherSiteTookOver())));
        }
        plans = planners.values().stream().map(GroupPlanner::expect).toList();
        return survey;
    }

    /** The broker groups in which the zone does not reach the log that the leader had in the survey, as behind a cut Raft link. */
    private Set<String> laggingGroups(Duration timeout) throws InterruptedException {
        List<SiteNode> inZone = nodes.stream().filter(node -> node.isIn(zone)).toList();
        List<SiteNode> leaders = nodes.stream()
                .filter(node -> node.state().leading())
                .filter(leader -> SiteNode.ofGroup(leader.group(), inZone).stream()
                        .anyMatch(node -> node.isOf(leader.identity())))
                .toList();
        return ahead(leaders, inZone).isEmpty()
                ? Set.of()
                : ahead(
                        leaders,
                        client.poll(inZone, timeout, now -> ahead(leaders, now).isEmpty()));
    }

    private static Set<String> ahead(List<SiteNode> leaders, List<SiteNode> others) {
        return leaders.stream()
                .filter(leader -> SiteNode.ofGroup(leader.group(), others).stream()
                        .allMatch(node -> SiteNode.BY_LOG.compare(node, leader) < 0))
                .map(SiteNode::group)
                .collect(Collectors.toSet());
    }

    private static Optional<String> refusal(List<GroupPlan> all, Consent given) {
        List<GroupPlan.Impossible> impossible = only(GroupPlan.Impossible.class, all);
        if (!impossible.isEmpty() && impossible.size() == all.size()) {
            return Optional.of("no broker group can be taken over");
        }
        if (!impossible.isEmpty() && !given.acceptsLoss()) {
            return Optional.of(names(impossible.stream())
                    + " cannot be taken over; --accept-loss moves only the other broker groups");
        }
        List<GroupPlan.Move> moves = only(GroupPlan.Move.class, all);
        String unproven = names(moves.stream().filter(move -> !move.isProven()));
        if (!unproven.isEmpty() && !given.acceptsLoss()) {
            return Optional.of(
                    "there is no proof for " + unproven + "; remove the cause above, or go on with --accept-loss");
        }
        String single = names(moves.stream().filter(move -> move.voters().size() == 1));
        return single.isEmpty() || given.acceptsSingleVoter()
                ? Optional.empty()
                : Optional.of(
                        single
                                + " would keep new messages on one node only; start another node of the zone, or go on with --single-voter");
    }

    /** Executes the {@link #plan}. */
    public void run() throws InterruptedException {
        List<SiteNode> current = new ArrayList<>(only(GroupPlan.Moved.class, plans).stream()
                .map(GroupPlan.Moved::current)
                .toList());
        List<GroupPlan.Move> expected = only(GroupPlan.Move.class, plans);
        List<SiteNode> sealed = List.of();
        if (!expected.isEmpty()) {
            long id = SiteSurvey.nextId(
                    nodes,
                    expected.stream().flatMap(move -> move.abandoned().stream()).mapToLong(Long::longValue));
            sealed = new Sealing(client, zone, expected).seal(id);
            reached(Step.SEALED);
            Map<SiteNode, ForceRequest> forces = prove(expected, sealed, id).stream()
                    .collect(Collectors.toMap(GroupPlan.Move::base, move -> move.force(id)));
            if (forces.values().stream().allMatch(ForceRequest::proven)
                    && plans.stream().allMatch(GroupPlan::isProven)) {
                reached(Step.PROVED);
            }
            current.addAll(force(forces, id));
            reached(Step.FORCED);
        }
        finish(current, sealed);
    }

    private List<GroupPlan.Move> prove(List<GroupPlan.Move> expected, List<SiteNode> sealed, long id)
            throws InterruptedException {
        List<GroupPlan> decided = expected.stream()
                .map(move -> Objects.requireNonNull(planners.get(move.group())).decide(sealed, id))
                .toList();
        List<GroupPlan.Move> moves = only(GroupPlan.Move.class, decided);
        // The operator has accepted only the losses that the plan showed.
        boolean isWorse = expected.stream()
                .anyMatch(before -> moves.stream()
                        .noneMatch(
                                now -> now.group().equals(before.group()) && (now.isProven() || !before.isProven())));
        Optional<String> refusal = isWorse
                ? Optional.of("the sealed nodes do not confirm the plan; run the command again")
                : refusal(decided, consent);
        if (refusal.isPresent()) {
            ClusterException failure = client.failure("no node was forced: " + refusal.get());
            if (client.refresh(nodes).stream().anyMatch(node -> node.state().highestId() > id)) {
                throw new ClusterException(
                        "no node was forced: another triad site command has overtaken this one; see triad status before you repeat it");
            }
            decided.forEach(plan -> out.accept(plan.describe()));
            List<String> left = Cancellation.run(
                    client,
                    expected.stream().flatMap(move -> move.members().stream()).toList(),
                    id);
            (left.isEmpty() ? List.of("All seals are lifted.") : left).forEach(out);
            throw failure;
        }
        moves.forEach(move -> out.accept(move.result()));
        if (moves.stream().anyMatch(GroupPlan.Move::isProven)) {
            out.accept("A proof holds on one condition: there is no other takeover.");
        }
        return moves;
    }

    /** Returns the bases that are in the new generation. A base can restart before its answer has left. */
    private List<SiteNode> force(Map<SiteNode, ForceRequest> forces, long id) throws InterruptedException {
        List<SiteNode> forced = client.send(
                forces.keySet(),
                base -> Command.request(SiteCode.FORCE)
                        .withBody(Objects.requireNonNull(forces.get(base)).toJson()));
        if (forced.size() < forces.size()) {
            ClusterException failure = client.failure(
                    "a node has not confirmed its force, so the others stay sealed; run the command again");
            forced = client.poll(forces.keySet(), SiteCode.PAUSE_TIME, now -> now.size() == forces.size()).stream()
                    .filter(base -> base.generation() == id)
                    .toList();
            if (forced.isEmpty()) {
                throw failure;
            }
        }
        return forced;
    }

    /** @param current a node of the new generation for each broker group that has one */
    private void finish(List<SiteNode> current, List<SiteNode> sealed) throws InterruptedException {
        Set<String> sealedNow = sealed.stream().map(SiteNode::address).collect(Collectors.toSet());
        Map<SiteNode, SiteState.Takeover> invitations = new HashMap<>();
        for (SiteNode base : current) {
            SiteState.Takeover takeover = base.state().takeover();
            for (SiteNode node : SiteNode.ofGroup(base.group(), nodes)) {
                // Any other node belongs to a lost site, and waits for triad site return.
                boolean takesPart = node.isIn(zone) || !node.seals().isEmpty() || sealedNow.contains(node.address());
                if (takeover != null
                        && takesPart
                        && node.generation() != base.generation()
                        && !node.address().equals(base.address())) {
                    invitations.put(node, takeover);
                }
            }
        }
        client.send(invitations.keySet(), node -> SiteClient.follow(Objects.requireNonNull(invitations.get(node))));
        reached(Step.FOLLOWED);

        List<SiteNode> leaders = awaitLeaders(current);
        if (!invitations.isEmpty() || !sealed.isEmpty()) {
            // This changes nothing on a leader, and puts the takeover into the audit trail of the new log.
            client.send(
                    leaders.stream()
                            .filter(leader -> leader.state().takeover() != null)
                            .toList(),
                    leader -> SiteClient.follow(
                            Objects.requireNonNull(leader.state().takeover())));
        }
        String leaderless = names(plans.stream()
                .filter(plan -> !(plan instanceof GroupPlan.Impossible))
                .filter(plan -> SiteNode.ofGroup(plan.group(), leaders).isEmpty()));
        if (!leaderless.isEmpty()) {
            throw client.failure("zone " + zone + " has no leader of " + leaderless
                    + "; start the zone's nodes and run the command again, or see triad node recover");
        }
        String leftBehind = names(only(GroupPlan.Impossible.class, plans).stream());
        if (!leftBehind.isEmpty()) {
            throw client.failure("left behind: " + leftBehind + ", for the reason above; zone " + zone
                    + " leads all other broker groups");
        }
        reached(Step.SERVING);
    }

    /**
     * Returns the zone's leaders of the new generations, all of them unless the time is up.
     *
     * <p>A voter that is still sealed keeps its broker group without a leader. It may have lost its invitation, or the survey may
     * have missed it: a NameServer drops the old generation's nodes at the first claim of the new one, and lists each again only at
     * that node's next claim.
     */
    private List<SiteNode> awaitLeaders(List<SiteNode> current) throws InterruptedException {
        long deadline = System.nanoTime() + LEADER_TIMEOUT.toNanos();
        Map<String, SiteNode> inZone = new HashMap<>();
        List<SiteNode> found = nodes;
        while (true) {
            found.stream().filter(node -> node.isIn(zone)).forEach(node -> inZone.put(node.address(), node));
            List<SiteNode> leaders = leaders(
                    client.poll(
                            inZone.values(),
                            SURVEY_INTERVAL,
                            now -> leaders(now, current).size() >= current.size()),
                    current);
            if (leaders.size() >= current.size() || System.nanoTime() - deadline > 0) {
                return leaders;
            }
            found = SiteSurvey.take(client, nameServers, SiteSurvey.QUICK).nodes();
            for (SiteNode base : current) {
                inviteSealed(base, found);
            }
        }
    }

    /** Invites only nodes that the run which forced the base has sealed, because only that run's plan covers their logs. */
    private void inviteSealed(SiteNode base, List<SiteNode> found) throws InterruptedException {
        SiteState.Takeover takeover = base.state().takeover();
        if (takeover != null) {
            List<SiteNode> stillSealed = SiteNode.ofGroup(base.group(), found).stream()
                    .filter(node -> node.seals().stream().anyMatch(run -> run.id() == base.generation()))
                    .toList();
            client.send(stillSealed, _ -> SiteClient.follow(takeover));
        }
    }

    private static List<SiteNode> leaders(List<SiteNode> nodes, List<SiteNode> current) {
        return current.stream()
                .flatMap(base -> SiteNode.ofGroup(base.group(), nodes).stream()
                        .filter(node -> node.state().leading() && node.isOf(base.identity()))
                        .limit(1))
                .toList();
    }

    private void reached(Step step) {
        out.accept(step.name().toLowerCase(Locale.ROOT) + ": " + step.meaning);
    }

    private static <T extends GroupPlan> List<T> only(Class<T> kind, List<GroupPlan> all) {
        return all.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    private static String names(Stream<? extends GroupPlan> some) {
        return some.map(GroupPlan::group).collect(Collectors.joining(", "));
    }
}
