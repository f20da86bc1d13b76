package io.triadmq.broker.cluster.upkeep.groups;

import io.triadmq.broker.cluster.peer.FollowerStates;
import io.triadmq.broker.cluster.peer.FollowerStates.Answer;
import io.triadmq.broker.service.upkeep.condition.ProgressConditions;
import io.triadmq.protocol.cluster.GroupReport;
import io.triadmq.protocol.command.NodeStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves this broker group's leadership when too many leaders of the cluster share one machine. The leader reports to
 * the NameServers the machines of the followers that could take over. The NameServers see all broker groups, and may
 * advise one of those machines. The leader hands over when all NameServers keep giving the same advice. Owned by the
 * registration thread.
 *
 * <p>One broker group moves at a time, some seconds after the imbalance began. A leader stays if all nodes of its
 * broker group are on one machine, for 1 hour after {@code triad broker lead} or {@code mqadmin electMaster}, for 3
 * minutes after a transfer by {@code triad node prepare-stop}, and for 5 minutes after its last attempt. It hands over
 * only to a follower that votes, has caught up, is not a {@code SLAVE}, and has enough disk space. A node with {@code
 * spreadLeaders=false} neither gives nor takes leadership. A leader that stays still counts for its machine. The Helm
 * chart sets {@code machineName} to the Kubernetes node.
 */
public final class LeaderSpreading {
    /** How often to call {@link #check}. */
    public static final long CHECK_MILLIS = 1_000;

    /** The advice must outlast an election in another broker group, and the start of a NameServer. */
    static final int STEADY_CHECKS = 5;

    /** After an attempt the leader offers no machine for so long. If it failed, other broker groups get their turn. */
    static final Duration PAUSE = Duration.ofMinutes(5);

    private static final Logger LOG = LoggerFactory.getLogger(LeaderSpreading.class);

    private static final long ADVICE_NANOS = Duration.ofMillis(2_500).toNanos();
    private static final Set<String> LOCAL_NAMES = Set.of("localhost", "::1", "[::1]", "0.0.0.0");

    private record Advice(String machine, long heardNanos) {}

    private final String machineName;
    private final Supplier<NodeStatus> status;
    private final Supplier<CompletableFuture<List<Answer>>> willingFollowers;
    private final BooleanSupplier mayMove;
    private final Function<String, CompletableFuture<Void>> handOver;
    private final Executor timer;
    private final LongSupplier nanoTime;

    /** By NameServer. An empty machine means "stay". */
    private final Map<String, Advice> advice = new HashMap<>();

    /** Node ids by machine. */
    private Map<String, String> candidates = Map.of();

    private long term = -1;
    private long committedAtLastCheck = Long.MAX_VALUE;
    private String advised = "";
    private int steadyChecks;
    private long pausedUntilNanos;

    /**
     * @param machineName this node's setting; empty for the host of its Raft address
     * @param willingFollowers asks for the voters that may lead and have disk space
     * @param mayMove false while a setting or an operator's transfer keeps the leader in place
     * @param handOver transfers leadership to a node id
     */
    public LeaderSpreading(
            String machineName,
            Supplier<NodeStatus> status,
            Supplier<CompletableFuture<List<Answer>>> willingFollowers,
            BooleanSupplier mayMove,
            Function<String, CompletableFuture<Void>> handOver,
            Executor timer,
            LongSupplier nanoTime) {
        this.machineName = machineName;
        this.status = status;
        this.willingFollowers = willingFollowers;
        this.mayMove = mayMove;
        this.handOver = handOver;
        this.timer = timer;
        this.nanoTime = nanoTime;
        this.pausedUntilNanos = nanoTime.getAsLong();
    }

    /** Whether the members of a broker group can be on more than one machine. */
    public boolean spansMachines(NodeStatus node) {
        return !machineName.isEmpty()
                || node.peers().keySet().stream()
                                .map(member -> machineOf(null, member, node))
                                .distinct()
                                .count()
                        > 1;
    }

    private static String machineOf(@Nullable String name, String member, NodeStatus witness) {
        if (name != null && !name.isEmpty()) {
            return name.toLowerCase(Locale.ROOT);
        }
        String address = witness.peers().getOrDefault(member, "");
        String host =
                address.substring(0, Math.max(0, address.lastIndexOf(':'))).toLowerCase(Locale.ROOT);
        return LOCAL_NAMES.contains(host) ? "127.0.0.1" : host;
    }

    GroupReport report(long leaderTerm, long digest) {
        NodeStatus self = status.get();
        List<String> machines = leaderTerm == term ? List.copyOf(candidates.keySet()) : List.of();
        return new GroupReport(self.group(), leaderTerm, digest, machineOf(machineName, self.nodeId(), self), machines);
    }

    /** @param machine null if the NameServer advises no move */
    void advised(String nameServer, @Nullable String machine) {
        advice.put(nameServer, new Advice(Objects.requireNonNullElse(machine, ""), nanoTime.getAsLong()));
    }

    public void check() {
        NodeStatus self = status.get();
        long now = nanoTime.getAsLong();
        advice.values().removeIf(each -> now - each.heardNanos() > ADVICE_NANOS);
        boolean movable =
                self.serving() && now - pausedUntilNanos >= 0 && spansMachines(self) && mayMove.getAsBoolean();
        if (!movable || self.term() != term) {
            term = self.term();
            candidates = Map.of();
            committedAtLastCheck = Long.MAX_VALUE;
            steadyChecks = 0;
            return;
        }
        long committed = committedAtLastCheck;
        committedAtLastCheck = self.committedIndex();
        var unused = willingFollowers.get().thenAcceptAsync(followers -> decide(self, followers, committed), timer);
    }

    /** A follower has caught up if it has applied what was committed one check ago. */
    private void decide(NodeStatus self, List<Answer> followers, long committed) {
        if (self.term() != term || nanoTime.getAsLong() - pausedUntilNanos < 0) {
            return;
        }
        Map<String, String> found = new TreeMap<>();
        for (Answer answer : followers) {
            NodeStatus follower = answer.status();
            if (follower.term() == term
                    && self.peers().containsKey(follower.nodeId())
                    && !ProgressConditions.shouldNotLead(follower)
                    && follower.appliedIndex() >= committed
                    && FollowerStates.inSync(self, follower)) {
                found.putIfAbsent(machineOf(answer.machineName(), follower.nodeId(), self), follower.nodeId());
            }
        }
        found.remove(machineOf(machineName, self.nodeId(), self));
        candidates = found;

        List<String> machines =
                advice.values().stream().map(Advice::machine).distinct().toList();
        String agreed = machines.size() == 1 ? machines.get(0) : "";
        String target = found.get(agreed);
        steadyChecks = target == null ? 0 : agreed.equals(advised) ? steadyChecks + 1 : 1;
        advised = agreed;
        if (target != null && steadyChecks >= STEADY_CHECKS && mayMove.getAsBoolean()) {
            move(target, agreed);
        }
    }

    private void move(String target, String machine) {
        LOG.info("event=spreading-leaders target={} machine={}", target, machine);
        candidates = Map.of();
        steadyChecks = 0;
        pausedUntilNanos = nanoTime.getAsLong() + PAUSE.toNanos();
        var unused = handOver.apply(target); // the handover logs its failure
    }
}
