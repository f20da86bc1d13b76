package io.triadmq.chaos.checker.consensus;

import io.triadmq.chaos.checker.Checker;
import io.triadmq.chaos.checker.Findings;
import io.triadmq.chaos.checker.Overrun;
import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.checker.Times;
import io.triadmq.chaos.checker.fault.FaultWindows;
import io.triadmq.chaos.checker.fault.Recovers;
import io.triadmq.chaos.history.Keyword;
import io.triadmq.chaos.history.OpType;
import io.triadmq.chaos.history.Operation;
import io.triadmq.chaos.nemesis.base.FaultKind;
import io.triadmq.chaos.nemesis.disk.PowerWithLaggingFollower;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Checks that NameServers and the client name the leader that the brokers themselves report (see {@link TermsNeverFall}).
 *
 * <p>A route has no term, and names any member while its broker group has no leader. So a route is wrong only if another node led in
 * one term both before and after the route was read.
 *
 * <p>Routes are not judged during faults of the network or of NameServers, or while the leader is paused. A paused leader does not
 * register, and may still report its old term when it resumes.
 */
public final class LeaderIsKnown implements Checker {
    /** The {@code :f} of an operation that asks for the leader. {@link #told} builds its result. */
    public static final String TELL = "tell-leader";
    /** The source name of TriadMQ's client, which reports the node that it would send to. */
    public static final String CLIENT = "client";

    /** The time to learn of a leader. Brokers register once a second, and the client tries another NameServer as often. */
    private static final long LEARN_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final Set<String> OF_LINKS = Set.of(FaultKind.PARTITION.begin(), FaultKind.PACKET.begin());

    /** A broker group's newest known term. The leader is null until a node is seen serving in that term. */
    private record Leadership(long term, @Nullable String leader, long since) {}

    /** A route that named another node than the known leader. It becomes a violation if that leader keeps its term. */
    private record SuspectRoute(Leadership leadership, Overrun delay, String what) {}

    private final Findings findings = new Findings(this);
    private final Set<String> nameServers = new HashSet<>();
    private final Map<String, Leadership> leaderships = new HashMap<>();
    private final Map<String, List<SuspectRoute>> suspects = new HashMap<>();
    private final Map<String, Long> pausedUntil = new HashMap<>();
    private boolean connected = true;
    private long connectedSince;

    /** The value that records which leader a NameServer or the client named. */
    public static Map<Keyword, Object> told(String teller, String group, String leader) {
        return Map.of(Keyword.of("teller"), teller, Keyword.of("group"), group, Keyword.of("leader"), leader);
    }

    @Override
    public String promise() {
        return "leader-is-known";
    }

    @Override
    public String claim() {
        return "Within 3 s of an election, every NameServer and the TriadMQ client know the new leader,"
                + " and none returns to an older one.";
    }

    @Override
    public void see(Operation operation) {
        if (operation.isNemesis()) {
            followPauses(operation);
            follow(operation);
        } else if (operation.type() == OpType.OK && operation.value() instanceof Map<?, ?> said) {
            String group = String.valueOf(said.get(Keyword.of("group")));
            if (operation.f().equals(TELL)) {
                named(operation, said, group);
            } else if (said.get(Keyword.of("term")) instanceof Long term) {
                boolean serves = Boolean.TRUE.equals(said.get(Keyword.of("serving")));
                observed(operation.time(), group, term, serves ? String.valueOf(said.get(Keyword.of("node"))) : null);
            }
        }
    }

    private void followPauses(Operation operation) {
        boolean begins = operation.f().equals(FaultKind.PAUSE.begin());
        if (begins || operation.f().equals(FaultKind.PAUSE.end())) {
            for (String node : String.valueOf(operation.value()).split(",", -1)) {
                pausedUntil.put(node, begins ? Long.MAX_VALUE : operation.time());
            }
        }
    }

    private void follow(Operation operation) {
        if (FaultWindows.BEGIN.equals(operation.text(FaultWindows.PHASE))) {
            String target = String.valueOf(operation.value());
            // This fault also pauses the leader, although its target is a follower.
            boolean pausesLeader =
                    String.valueOf(operation.text(FaultWindows.FAULT)).startsWith(PowerWithLaggingFollower.PREFIX);
            connected &= !pausesLeader
                    && !OF_LINKS.contains(operation.f())
                    && nameServers.stream().noneMatch(target::contains);
        } else if (operation.f().equals(Recovers.RECOVERED) && !connected) {
            connected = true;
            connectedSince = operation.time();
        }
    }

    private void observed(long time, String group, long term, @Nullable String serving) {
        Leadership leadership = leaderships.get(group);
        if (leadership == null
                || leadership.term() < term
                || (leadership.term() == term && leadership.leader() == null)) {
            leaderships.put(group, new Leadership(term, serving, time));
        } else if (leadership.term() == term && serving != null) {
            // The leader still serves in the same term, so no other node was elected before the older routes were read.
            List<SuspectRoute> ofGroup = suspects.getOrDefault(group, List.of());
            for (SuspectRoute suspect : List.copyOf(ofGroup)) {
                if (!suspect.leadership().equals(leadership)) {
                    ofGroup.remove(suspect);
                } else if (time - suspect.delay().to() >= LEARN_NANOS) {
                    ofGroup.remove(suspect);
                    findings.missed(suspect.delay(), "another leader", suspect.what());
                }
            }
        }
    }

    private void named(Operation operation, Map<?, ?> said, String group) {
        String teller = String.valueOf(said.get(Keyword.of("teller")));
        if (!teller.equals(CLIENT)) {
            nameServers.add(teller);
        }
        Leadership leadership = leaderships.get(group);
        if (leadership == null
                || leadership.leader() == null
                || !connected
                || operation.time() - pausedUntil.getOrDefault(leadership.leader(), 0L) < LEARN_NANOS
                || operation.time() - Math.max(leadership.since(), connectedSince) < LEARN_NANOS) {
            return;
        }
        findings.judged(1);
        Object leader = said.get(Keyword.of("leader"));
        if (!leadership.leader().equals(leader)) {
            suspects.computeIfAbsent(group, absent -> new ArrayList<>())
                    .add(new SuspectRoute(
                            leadership,
                            Overrun.ofWait(Math.max(leadership.since(), connectedSince), operation.time(), LEARN_NANOS),
                            "at " + Times.text(operation.time()) + " " + teller + " named " + leader + " in operation "
                                    + operation.index() + ", and " + leadership.leader() + " had led " + group
                                    + " in term "
                                    + leadership.term() + " since " + Times.text(leadership.since())));
        }
    }

    @Override
    public Result result() {
        return findings.result();
    }
}
