package io.triadmq.raftlog.jraft.leadership;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import io.triadmq.raftlog.jraft.admission.EntryId;
import io.triadmq.raftlog.jraft.admission.PeerProbe;
import io.triadmq.raftlog.jraft.admission.ProbeResponse;
import io.triadmq.raftlog.jraft.admission.ProbeResponse.Candidacy;
import io.triadmq.raftlog.jraft.admission.ProbeResponse.Details;
import io.triadmq.raftlog.jraft.base.Peers;
import io.triadmq.raftlog.jraft.node.GroupNode;
import io.triadmq.raftlog.jraft.node.Proposals;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands leadership over and watches until it is gone. JRaft gives a target one election timeout to catch up and then
 * leads on in the same term. The group takes no entries meanwhile, so the leader first asks which nodes can lead. A
 * named node is told to lead once only; otherwise each node that can lead has its turn until the caller's time is over.
 *
 * <p>Preferred nodes have their turn first. Learners and nodes without disk space have none.
 */
public final class LeadershipTransfer {
    /** A follower under load is a few entries behind at any moment, and fetches them within milliseconds. */
    static final long CAUGHT_UP_ENTRIES = 32;

    private static final Logger LOG = LoggerFactory.getLogger(LeadershipTransfer.class);

    private static final long POLL_MILLIS = 5;
    private static final long ASK_AGAIN_MILLIS = 100;

    /** How long a silent node delays a handover to another one that has answered. */
    private static final Duration ANSWER_TIMEOUT = Duration.ofMillis(200);

    /** How long a handover waits for the entries in flight. A leader that cannot commit them must still hand over. */
    private static final Duration DRAIN_TIMEOUT = Duration.ofMillis(500);

    private final GroupNode node;
    private final Supplier<@Nullable Proposals> proposals;
    private final Peers peers;
    private final PeerProbe peerProbe;
    private final ScheduledExecutorService timer;
    private final Executor network;
    private CompletableFuture<Void> unattended = CompletableFuture.completedFuture(null);

    /** @param network for calls that may block while they connect */
    public LeadershipTransfer(
            GroupNode node,
            Supplier<@Nullable Proposals> proposals,
            Peers peers,
            ScheduledExecutorService timer,
            Executor network) {
        this.node = node;
        this.proposals = proposals;
        this.peers = peers;
        this.peerProbe = node.peerProbe();
        this.timer = timer;
        this.network = network;
    }

    /** @param target {@link PeerId#ANY_PEER} for the best member that can lead */
    public CompletableFuture<Void> to(PeerId target, Duration timeout) {
        if (node.getNodeState() == State.STATE_LEADER
                && target.equals(node.getNodeId().getPeerId())) {
            return CompletableFuture.completedFuture(null);
        }
        Handover handover = new Handover(target, System.nanoTime() + timeout.toNanos());
        handover.step();
        return handover.gone;
    }

    /** For a leader that is unfit: tries each member that can lead. Does not block; does nothing while it is trying. */
    public synchronized void toAnyMember() {
        if (unattended.isDone()) {
            long electionMillis = node.getOptions().getElectionTimeoutMs();
            unattended = to(
                            PeerId.ANY_PEER,
                            Duration.ofMillis(
                                    electionMillis * (peers.otherVoters().size() + 1)))
                    .exceptionally(failure -> {
                        LOG.warn(
                                "broker group {}: no other member took leadership: {}",
                                node.getGroupId(),
                                failure.toString());
                        return null;
                    });
        }
    }

    /** The answers of the other nodes. Does not block. */
    CompletableFuture<Map<PeerId, ProbeResponse>> askOthers() {
        return peerProbe.askWithoutBlocking(node.getRpcService(), peers.otherVoters(), network, ANSWER_TIMEOUT);
    }

    /**
     * The member that should be told to lead next: the one that was tried least often; then one that has caught up, a
     * preferred one, and the one with the longest log. Null when none can lead.
     */
    public static @Nullable PeerId choose(
            Map<PeerId, ProbeResponse> answers, Map<PeerId, Integer> tries, long committed) {
        Map<PeerId, Details> able = new HashMap<>();
        answers.forEach((peer, answer) -> {
            // A member of feature level 1 does not say how far it is.
            Details details = answer.details() != null ? answer.details() : Details.ofCandidate(EntryId.NONE);
            if (answer.fromMember() && details.candidacy() != Candidacy.NONE) {
                able.put(peer, details);
            }
        });
        Comparator<Map.Entry<PeerId, Details>> worstFirst = Comparator.<Map.Entry<PeerId, Details>>comparingInt(
                        one -> -tries.getOrDefault(one.getKey(), 0))
                .thenComparing(one -> one.getValue().last().index() >= committed - CAUGHT_UP_ENTRIES)
                .thenComparing(one -> one.getValue().candidacy())
                .thenComparing(one -> one.getValue().last());
        return able.entrySet().stream().max(worstFirst).map(Map.Entry::getKey).orElse(null);
    }

    private final class Handover {
        private final PeerId wanted;
        private final boolean isNamed;
        private final long deadline;
        private final CompletableFuture<Void> gone = new CompletableFuture<>();
        private final Map<PeerId, Integer> tries = new HashMap<>();
        private Status last = Status.OK();

        Handover(PeerId wanted, long deadline) {
            this.wanted = wanted;
            this.isNamed = !wanted.equals(PeerId.ANY_PEER);
            this.deadline = deadline;
        }

        void step() {
            State state = node.getNodeState();
            if (state == State.STATE_LEADER && isNamed && last.isOk() && !tries.isEmpty()) {
                gone.completeExceptionally(new TimeoutException(wanted + " was told to lead and did not within an"
                        + " election timeout; it may be short of disk space, or far behind"));
            } else if (state == State.STATE_LEADER) {
                ask();
            } else if (state == State.STATE_TRANSFERRING) {
                stepAgainAfter(POLL_MILLIS);
            } else {
                gone.complete(null);
            }
        }

        private void ask() {
            long committed = node.committedIndex();
            peerProbe
                    .askWithoutBlocking(
                            node.getRpcService(),
                            isNamed ? List.of(wanted) : peers.otherVoters(),
                            network,
                            ANSWER_TIMEOUT)
                    .thenAcceptAsync(answers -> answered(answers, committed), timer)
                    .exceptionally(failure -> {
                        gone.completeExceptionally(failure);
                        return null;
                    });
        }

        private void answered(Map<PeerId, ProbeResponse> answers, long committed) {
            ProbeResponse named = answers.get(wanted);
            // A transfer to a node that declines would stop the writes for an election timeout.
            PeerId target = choose(answers, tries, committed);
            if (target == null) {
                last = isNamed
                        ? new Status(RaftError.EAGAIN, "%s %s", wanted, obstacle(named))
                        : new Status(RaftError.EAGAIN, "no other member that answers can lead");
                stepAgainAfter(ASK_AGAIN_MILLIS);
                return;
            }
            Proposals held = proposals.get();
            if (held != null) {
                held.hold();
            }
            transferWhenDrained(target, held, System.nanoTime() + DRAIN_TIMEOUT.toNanos());
        }

        private String obstacle(@Nullable ProbeResponse named) {
            if (named == null) {
                return "does not answer";
            }
            return named.fromMember() && peers.isVoter(wanted)
                    ? "declines leadership; it prepares to stop, is slow, lacks disk space or has a wrong clock"
                    : "does not vote yet";
        }

        /** JRaft tells the target to lead once it has sent the last entry. The outcome of an entry that is not applied by then is unknown. */
        private void transferWhenDrained(PeerId target, @Nullable Proposals held, long drainDeadline) {
            try {
                if (held != null
                        && !held.isDrained()
                        && node.getNodeState() == State.STATE_LEADER
                        && System.nanoTime() - drainDeadline < 0) {
                    var unused = timer.schedule(
                            () -> transferWhenDrained(target, held, drainDeadline), 1, TimeUnit.MILLISECONDS);
                    return;
                }
                node.noteHandover();
                tries.merge(target, 1, Integer::sum);
                last = node.transferLeadershipTo(target);
                stepAgainAfter(POLL_MILLIS);
            } catch (RuntimeException stopped) {
                gone.completeExceptionally(stopped);
            }
            if (held != null) {
                held.release();
            }
        }

        private void stepAgainAfter(long millis) {
            if (deadline - System.nanoTime() <= 0) {
                gone.completeExceptionally(new TimeoutException(
                        node.getNodeState() == State.STATE_TRANSFERRING
                                ? "a node was told to lead and may still do so, so the outcome is unknown"
                                : "still leading, last answer: " + last));
                return;
            }
            try {
                var unused = timer.schedule(this::step, millis, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException stopped) {
                gone.completeExceptionally(stopped);
            }
        }
    }
}
