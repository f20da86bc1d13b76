package io.triadmq.broker.cluster.messaging.nameserver;

import io.triadmq.broker.config.NodeIdentity;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.state.LiveIdentity;
import io.triadmq.broker.state.LiveRoster;
import io.triadmq.broker.store.sequencer.OutsideClocks;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.body.TopicRouteData;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NameConflict;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.identity.GroupIdentity;
import io.triadmq.protocol.identity.IdentityRule;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.raftlog.ElectionJournal;
import io.triadmq.raftlog.Roster;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers this node at every NameServer, each second and after each change. The registration, called a claim, carries
 * the node's role, its term and the version of its topic table. The topics follow only if a NameServer lacks them.
 *
 * <p>Two broker groups can claim one {@code brokerName}, as when a restored copy runs beside its original. The
 * NameServers accept only one of them.
 *
 * <p>A node that loses its {@code brokerName} by the {@link IdentityRule} is fenced. A node that only finds the name
 * taken, by a rival broker group or at an older NameServer, stops claiming until it is restarted. Otherwise it would
 * get the name as soon as the owner restarts. A node that has held the name keeps trying, because the rival only
 * reached a restarted NameServer first.
 *
 * <p>The list of NameServers may change while the broker runs. All work runs on the registration thread.
 */
public final class ClaimService {
    private static final Logger LOG = LoggerFactory.getLogger(ClaimService.class);

    /** A NameServer drops a node after five seconds of silence. */
    private static final long PERIOD_MILLIS = 1000;

    /** Changes within this time share a claim: a client that creates a hundred topics costs a few tables. */
    private static final long GATHER_MILLIS = 10;

    /** The longest time that a topic's creation waits for the NameServers to learn the topic. */
    private static final Duration ANNOUNCE_TIMEOUT = Duration.ofMillis(500);

    private static final Duration LEAVE_TIMEOUT = Duration.ofMillis(500);

    /** After so many periods in a route, every NameServer that runs has had the chance to refuse the node. */
    private static final int PERIODS_TO_OWN_NAME = 3;

    private final NodeIdentity identity;
    private final LiveRoster roster;
    private final RouteEligibility eligibility;
    private final ClaimCommands commands;
    private final RpcClient rpc;
    private final Leadership leadership;
    private final LiveIdentity own;
    private final TopicTable topics;
    private final OutsideClocks clocks;
    private final ScheduledExecutorService timer;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final FailoverSteps takeovers;
    private volatile AfterClaim afterClaim = AfterClaim.NONE;
    private final Admissions admissions = new Admissions();

    // Registration thread only.
    private final Map<String, NameServerClaims> nameServers = new LinkedHashMap<>();

    private boolean left;
    private boolean claiming;
    private int periodsRegistered;

    /** Updated after the outcome of each claim, and after each round of claims. */
    private volatile boolean noLeaderKnown;

    /** The refusal after which this node stopped claiming; null while it claims. */
    private volatile @Nullable String gaveUp;

    private final CompletableFuture<Boolean> firstAnswer = new CompletableFuture<>();
    private final CompletableFuture<String> nameTaken = new CompletableFuture<>();

    /** @param journal records when this node, as a new leader, serves and is in the routes */
    public ClaimService(
            LiveRoster roster,
            RouteEligibility eligibility,
            ClaimCommands commands,
            RpcClient rpc,
            Leadership leadership,
            LiveIdentity own,
            TopicTable topics,
            OutsideClocks clocks,
            ElectionJournal journal,
            ScheduledExecutorService timer) {
        this.identity = roster.identity();
        this.roster = roster;
        this.eligibility = eligibility;
        this.commands = commands;
        this.rpc = rpc;
        this.leadership = leadership;
        this.own = own;
        this.topics = topics;
        this.clocks = clocks;
        this.timer = timer;
        this.takeovers = new FailoverSteps(journal);
        leadership.addListener(takeovers::changed);
    }

    public Admissions admissions() {
        return admissions;
    }

    private void answered(String nameServer, @Nullable Command acceptedClaim, @Nullable Command answer) {
        admissions.record(nameServer, acceptedClaim, answer);
        if (answer != null) {
            commands.heard(answer);
        }
    }

    private void accepted(String nameServer, Command claim, Command answer) {
        answered(nameServer, claim, answer);
        firstAnswer.complete(true);
        takeovers.accepted(nameServer, claim);
    }

    private CompletableFuture<?> beforeTopics(String nameServer, boolean hasNoTopics) {
        updateNoLeaderKnown();
        return afterClaim.accepted(nameServer, hasNoTopics);
    }

    /** Runs on the registration thread after each claim that a NameServer has accepted. */
    public interface AfterClaim {
        AfterClaim NONE = (nameServer, hasNoTopics) -> CompletableFuture.allOf();

        /** The node sends its topics when the returned future has completed. */
        CompletableFuture<?> accepted(String nameServer, boolean hasNoTopics);
    }

    /** Begins to claim; call once. */
    public void start(List<String> addresses, AfterClaim listener) {
        afterClaim = listener;
        setNameServers(addresses);
        leadership.addListener(view -> claimSoon(0));
        roster.onChange(() -> claimSoon(0));
        timer.scheduleWithFixedDelay(this::everyPeriod, PERIOD_MILLIS, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void everyPeriod() {
        eligibility.tick(() -> route(identity.group()));
        if (periodsRegistered < PERIODS_TO_OWN_NAME
                && nameServers.values().stream().anyMatch(NameServerClaims::isRegistered)) {
            periodsRegistered++;
        }
        claimEverywhere();
    }

    private void failed(String nameServer, @Nullable Command answer) {
        answered(nameServer, null, answer);
        updateNoLeaderKnown();
        if (answer != null) {
            refused(answer);
        }
        if (answer != null || nameServers.values().stream().allMatch(NameServerClaims::hasFailed)) {
            firstAnswer.complete(true);
        }
    }

    private void refused(Command answer) {
        String reason = String.valueOf(answer.remark());
        GroupIdentity holder =
                NameConflict.identity(answer.fields(), Environment.current().currentTimeMillis());
        if (answer.fields().booleanOr(NameConflict.CLONE, false)
                || IdentityRule.compare(commands.claimedIdentity(), holder).loses()
                || IdentityRule.haveDiverged(commands.claimedIdentity(), holder)) {
            own.yieldTo(holder, reason);
            claimEverywhere();
        } else if (NameConflict.isTaken(reason)) {
            taken(reason);
        }
    }

    /** Waits up to a second until a NameServer has answered a claim, or all have failed to. */
    public void awaitFirstAnswer() {
        Environment environment = Environment.current();
        environment.join(environment.completeOnTimeout(firstAnswer, false, PERIOD_MILLIS, TimeUnit.MILLISECONDS));
    }

    private void taken(String reason) {
        if (roster.seat() != Roster.Seat.MEMBER) {
            return; // the node may yet join the group that has the name
        }
        if (gaveUp == null && periodsRegistered < PERIODS_TO_OWN_NAME) {
            gaveUp = reason + ". This node stays out of all routes until it is restarted. Change its"
                    + " settings first: while the other group is stopped, a restart gives this node the name";

            claimEverywhere();
        }
        String given = gaveUp;
        nameTaken.complete(given == null ? reason : given);
    }

    /** Completes, with the reason, when a NameServer first refuses this node because its name is taken. Any thread. */
    public CompletionStage<String> nameTaken() {
        return nameTaken.minimalCompletionStage();
    }

    /** Says that this node has stopped claiming; empty while it claims. Any thread. */
    public List<NodeCondition> conditions() {
        return gaveUp == null
                ? List.of()
                : List.of(ConditionKind.BROKER_NAME_TAKEN.of(
                        identity.group(),
                        "another broker group has the brokerName " + identity.group()
                                + ", so clients do not find this node",
                        "give this broker group another brokerName or stop the other one, then restart this node"));
    }

    /** Whether at least one NameServer answers, and none of those that answer knows a leader. Any thread. */
    public boolean nameServersKnowNoLeader() {
        return noLeaderKnown;
    }

    private void updateNoLeaderKnown() {
        List<NameServerClaims> answering = nameServers.values().stream()
                .filter(NameServerClaims::isRegistered)
                .toList();
        noLeaderKnown = !answering.isEmpty() && answering.stream().allMatch(NameServerClaims::knowsNoLeader);
    }

    /** Replaces the list of NameServers. */
    public void setNameServers(List<String> addresses) {
        execute(() -> {
            for (String known : List.copyOf(nameServers.keySet())) {
                if (!addresses.contains(known)) {
                    NameServerClaims removed = nameServers.remove(known);
                    if (removed != null) {
                        removed.stop();
                        admissions.record(known, null, null);
                    }
                    rpc.sendOneWay(known, commands.fill(Command.oneWay(TriadCode.LEAVE)))
                            .whenComplete((sent, failure) -> rpc.disconnect(known, "no longer in namesrvAddr"));
                }
            }
            addresses.forEach(address -> nameServers.computeIfAbsent(
                    address,
                    added -> new NameServerClaims(
                            added,
                            rpc,
                            topics,
                            clocks,
                            () -> claimAt(added),
                            commands,
                            timer,
                            answer -> failed(added, answer),
                            (claim, answer) -> accepted(added, claim, answer),
                            hasNoTopics -> beforeTopics(added, hasNoTopics))));
            claimEverywhere();
        });
    }

    /** Has the NameServers mask the permissions of the group's topics while this node leads. Any thread. */
    public void setPermission(int mask) {
        commands.setPermission(mask);
        claimSoon(0);
    }

    /** The topics may have changed: claim soon if they have. Any thread; cheap. */
    public void topicsChanged() {
        claimSoon(GATHER_MILLIS);
    }

    /**
     * Tells the NameServers of the topics as they are now. Any thread.
     *
     * @return completes without error when every NameServer that answers has them, and after half a second at the latest
     */
    public CompletableFuture<@Nullable Void> announce() {
        long version = topics.version();
        CompletableFuture<@Nullable Void> announced = new CompletableFuture<>();
        execute(() -> CompletableFuture.allOf(nameServers.values().stream()
                        .map(nameServer -> nameServer.holds(version))
                        .toArray(CompletableFuture<?>[]::new))
                .whenComplete((all, failure) -> announced.complete(null)));
        return Environment.current()
                .completeOnTimeout(announced, null, ANNOUNCE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Fetches a topic's route over all broker groups. Fails if no NameServer returns it. Any thread. */
    public CompletableFuture<TopicRouteData> route(String topic) {
        CompletableFuture<TopicRouteData> route = new CompletableFuture<>();
        execute(() -> new RouteQuery(rpc, topic)
                .ask(List.copyOf(nameServers.keySet()))
                .whenComplete((found, failure) -> {
                    if (failure == null) {
                        route.complete(found);
                    } else {
                        route.completeExceptionally(failure);
                    }
                }));
        return route;
    }

    /** Unregisters this node from every NameServer. Blocks for at most 700 ms. */
    public void leave() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        execute(() -> {
            left = true;
            CompletableFuture<?>[] answers = nameServers.keySet().stream()
                    .map(address -> rpc.invoke(address, commands.fill(Command.request(TriadCode.LEAVE)), LEAVE_TIMEOUT)
                            .handle((answer, failure) -> true))
                    .toArray(CompletableFuture<?>[]::new);
            CompletableFuture.allOf(answers).whenComplete((all, failure) -> done.complete(null));
        });
        try {
            Environment.current().get(done, LEAVE_TIMEOUT.toMillis() + 200, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("cannot unregister from a NameServer; it will detect the closed connection");
        }
    }

    private void claimSoon(long delayMillis) {
        if (delayMillis == 0) {
            execute(this::claimEverywhere);
        } else if (scheduled.compareAndSet(false, true)) {
            try {
                timer.schedule(
                        () -> {
                            scheduled.set(false);
                            claimEverywhere();
                        },
                        delayMillis,
                        TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException e) {
                LOG.debug("stopping: no more registrations are sent");
            }
        }
    }

    private void claimEverywhere() {
        claimOrWithdraw();
        updateNoLeaderKnown();
    }

    private void claimOrWithdraw() {
        if (left) {
            return;
        }
        boolean claimed = claiming;
        NodeCondition fenced = own.fenced(identity);
        String refusal = fenced == null ? gaveUp : fenced.problem() + ": " + fenced.advice();
        claiming = refusal == null && eligibility.isEligible(own.group().founded() != 0);
        if (claiming) {
            nameServers.values().forEach(NameServerClaims::claim);
            return;
        }
        nameServers.values().forEach(NameServerClaims::askForClocks);
        if (claimed) {
            tellAll(commands.fill(Command.oneWay(TriadCode.LEAVE)));
        }
        if (refusal != null) {
            nameServers.values().forEach(NameServerClaims::stop);
            tellAll(commands.refusalNotice(refusal));
        } else if (eligibility.awaitsOperator()) {
            tellAll(commands.waitingNotice());
        }
    }

    /** Null if this node must not claim there. The NameServer then gets the reason, and shows it to {@code triad status}. */
    private @Nullable Command claimAt(String nameServer) {
        if (!commands.awaitsPromotion(nameServer)) {
            return commands.claim();
        }
        String group = identity.group();
        String refusal = group
                + " is a restored copy, and this NameServer may be its original's; stop it, or run triad broker add "
                + group
                + " to make it a member of the running cluster. If it replaces its original, run triad broker promote "
                + group;
        var unused = rpc.sendOneWay(nameServer, commands.refusalNotice(refusal).with(NameConflict.GUEST, "true"));
        admissions.record(nameServer, null, null);
        return null;
    }

    /** A lost notice is repeated in the next period, or made up for by the node's silence. */
    private void tellAll(Command notice) {
        for (String address : nameServers.keySet()) {
            var unused = rpc.sendOneWay(address, notice);
        }
    }

    private void execute(Runnable work) {
        try {
            timer.execute(work);
        } catch (RejectedExecutionException e) {
            LOG.debug("stopping: no more registrations are sent");
        }
    }
}
