package io.triadmq.broker.service.upkeep.members;

import io.triadmq.broker.config.AccessConfig;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.state.LiveRoster;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.protocol.body.GroupRoster;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.env.Environment;
import io.triadmq.raftlog.CommitLog;
import io.triadmq.raftlog.CommitLogConfig.Peer;
import io.triadmq.raftlog.MemberProgress;
import io.triadmq.raftlog.Roster;
import io.triadmq.raftlog.RosterChangeException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lists and changes the members of the broker group, on its leader.
 *
 * <p>The log guards the majority. This class adds the broker's conditions: the feature level, the node credentials, and
 * that a new voter knows the level, has the cluster key and can forward to the leader. Every call is idempotent and
 * answers with the members after it. A refusal has the cause {@link Cause#NOT_READY} when a retry can help, else {@link
 * Cause#ILLEGAL_OPERATION}.
 *
 * <p>A node joins as a learner, which receives the log but does not vote. The feature level says which formats a broker
 * group may write into its log. The cluster key encrypts the stored passwords.
 *
 * <p>Thread-safe, does not block. The futures never fail.
 */
public final class MembershipService {
    /** Below the 2 s after which TriadMQ's client retries a request. */
    private static final long PROGRESS_TIMEOUT_MILLIS = 1_500;

    /** 9 voters, as in {@code dLegerPeers}, and a node that replaces one of them. */
    private static final int MAX_MEMBERS = 10;

    /** Node ids are limited, because the leader lists them in each registration at a NameServer. */
    private static final int MAX_ID_CHARS = 127;

    private static final MemberProgress SILENT = new MemberProgress(false, 0, 0, 0, 0, false);
    private static final MemberProgress COMPLETE = new MemberProgress(true, 0, 0, 0, 0, true);

    private final LiveRoster roster;
    private final CommitLog<?> log;
    private final Leadership leadership;
    private final FeatureLevel level;
    private final AccessConfig access;
    private final Supplier<CompletableFuture<List<NodeStatus>>> followers;
    private final LearnerKeyCheck keys;
    private final Transfers transfers;

    /** Runs a change during which the log may hand leadership over. */
    public interface Transfers {
        CompletableFuture<Void> during(Supplier<CompletableFuture<Void>> change);
    }

    /** @param followers asks the nodes that are connected to this leader's client port */
    public MembershipService(
            LiveRoster roster,
            CommitLog<?> log,
            Leadership leadership,
            FeatureLevel level,
            AccessConfig access,
            Supplier<CompletableFuture<List<NodeStatus>>> followers,
            LearnerKeyCheck keys,
            Transfers transfers) {
        this.roster = roster;
        this.log = log;
        this.leadership = leadership;
        this.level = level;
        this.access = access;
        this.followers = followers;
        this.keys = keys;
        this.transfers = transfers;
    }

    /** The members, and how much of the log each one holds. */
    public CompletableFuture<Outcome<GroupRoster>> list() {
        Roster now = log.roster();
        List<CompletableFuture<GroupRoster.Node>> nodes =
                now.members().stream().map(this::describe).toList();
        return CompletableFuture.allOf(nodes.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> !leadership.current().leading()
                        ? notLeader()
                        : Outcome.done(new GroupRoster(
                                roster.identity().group(),
                                selfId(),
                                now.changing(),
                                nodes.stream().map(Environment.current()::join).toList())));
    }

    /** Adds a node with an empty store as a member without a vote. A retry for a filled learner checks its cluster keys. */
    public CompletableFuture<Outcome<GroupRoster>> addLearner(Peer peer) {
        if (access.authenticate() && access.node() == null) {
            return refuse(
                    Cause.ILLEGAL_OPERATION,
                    "authentication is on and " + selfId()
                            + " has no innerClientAuthenticationCredentials, with which nodes authenticate each"
                            + " other; set the same value on all nodes and restart " + selfId());
        }
        if (peer.id().length() > MAX_ID_CHARS) {
            return refuse(
                    Cause.ILLEGAL_OPERATION,
                    "a node id has at most " + MAX_ID_CHARS + " characters, got "
                            + peer.id().length());
        }
        Roster now = log.roster();
        if (now.member(peer.id()).isEmpty() && now.members().size() >= MAX_MEMBERS) {
            return refuse(
                    Cause.ILLEGAL_OPERATION,
                    "a broker group has at most " + MAX_MEMBERS + " members, learners included; remove one first");
        }
        return change(() -> log.addLearner(peer))
                .thenCompose(added -> isFilledLearner(peer.id(), added)
                        ? keys.require(List.of(peer.id()), () -> CompletableFuture.completedFuture(added))
                        : CompletableFuture.completedFuture(added));
    }

    private static boolean isFilledLearner(String id, Outcome<GroupRoster> listed) {
        return listed instanceof Outcome.Done<GroupRoster> done
                && done.value()
                        .node(id)
                        .filter(node -> !node.voter() && node.caughtUp())
                        .isPresent();
    }

    /** Makes learners that are caught up voters, in one change. */
    public CompletableFuture<Outcome<GroupRoster>> promote(Set<String> ids) {
        return changeWithVoters(ids, () -> log.promote(ids));
    }

    /** Gives a learner that is caught up the vote of another member, in one change. */
    public CompletableFuture<Outcome<GroupRoster>> replace(String oldId, String learnerId) {
        return changeWithVoters(Set.of(learnerId), removing(oldId, () -> log.replace(oldId, learnerId)));
    }

    /** A leader that is to be removed hands over and answers "not leader"; the caller repeats the request. */
    public CompletableFuture<Outcome<GroupRoster>> remove(String id) {
        return change(removing(id, () -> log.remove(id)));
    }

    private Supplier<CompletableFuture<Void>> removing(String id, Supplier<CompletableFuture<Void>> change) {
        return id.equals(selfId()) ? () -> transfers.during(change) : change;
    }

    private CompletableFuture<Outcome<GroupRoster>> changeWithVoters(
            Set<String> ids, Supplier<CompletableFuture<Void>> change) {
        List<String> learners = log.roster().members().stream()
                .filter(member -> !member.voter() && ids.contains(member.id()))
                .map(Roster.Member::id)
                .toList();
        if (learners.isEmpty() || !leadership.current().leading()) {
            return change(change);
        }
        return followers.get().exceptionally(failure -> List.of()).thenCompose(connected -> {
            for (String id : learners) {
                Outcome<GroupRoster> obstacle = obstacleToVote(id, connected);
                if (obstacle != null) {
                    return CompletableFuture.completedFuture(obstacle);
                }
            }
            return keys.require(learners, () -> change(change));
        });
    }

    private @Nullable Outcome<GroupRoster> obstacleToVote(String id, List<NodeStatus> connected) {
        NodeStatus status = connected.stream()
                .filter(node -> node.nodeId().equals(id))
                .findFirst()
                .orElse(null);
        if (status == null) {
            return Outcome.refused(
                    Cause.NOT_READY,
                    id + " has not connected to the client port of the leader " + selfId()
                            + ", so it cannot forward requests and stays a learner; it must run, catch up, reach that port"
                            + (access.authenticate() ? " and have the same innerClientAuthenticationCredentials" : ""));
        }
        return status.knownLevel() >= level.current()
                ? null
                : Outcome.refused(
                        Cause.ILLEGAL_OPERATION,
                        id + " knows only feature level " + status.knownLevel() + ", and the broker group has level "
                                + level.current() + "; upgrade " + id);
    }

    private CompletableFuture<Outcome<GroupRoster>> change(Supplier<CompletableFuture<Void>> change) {
        if (!leadership.current().leading()) {
            return CompletableFuture.completedFuture(notLeader());
        }
        return change.get()
                .thenCompose(committed -> list())
                .thenApply(listed -> listed instanceof Outcome.NotLeader<?>
                        ? new Outcome.Unknown<GroupRoster>("leadership was lost after the change; repeat the request")
                        : listed)
                .exceptionally(this::failed);
    }

    private Outcome<GroupRoster> failed(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        String message = String.valueOf(cause.getMessage());
        if (!(cause instanceof RosterChangeException refusal)) {
            return new Outcome.Unknown<>(cause.toString());
        }
        return switch (refusal.reason()) {
            case NOT_LEADER -> notLeader();
            case BUSY, NOT_CAUGHT_UP -> Outcome.refused(Cause.NOT_READY, message);
            case NO_MAJORITY, INVALID -> Outcome.refused(Cause.ILLEGAL_OPERATION, message);
            case UNKNOWN -> new Outcome.Unknown<>(message);
        };
    }

    private CompletableFuture<GroupRoster.Node> describe(Roster.Member member) {
        CompletableFuture<MemberProgress> asked = member.id().equals(selfId())
                ? CompletableFuture.completedFuture(COMPLETE)
                : Environment.current()
                        .completeOnTimeout(
                                log.progress(member.id()).exceptionally(failure -> SILENT),
                                SILENT,
                                PROGRESS_TIMEOUT_MILLIS,
                                TimeUnit.MILLISECONDS);
        return asked.thenApply(progress -> new GroupRoster.Node(
                member.id(),
                member.host() + ":" + member.port(),
                member.number(),
                member.voter(),
                progress.reachable(),
                progress.caughtUp(),
                percent(progress)));
    }

    /** 100 only for a member that is caught up. */
    private static int percent(MemberProgress progress) {
        return progress.caughtUp()
                ? 100
                : (int) Math.min(99, 100 * progress.copiedBytes() / Math.max(1, progress.totalBytes()));
    }

    private Outcome<GroupRoster> notLeader() {
        Leadership.View view = leadership.current();
        return new Outcome.NotLeader<>(selfId().equals(view.leaderId()) ? null : view.leaderAddress());
    }

    private String selfId() {
        return roster.identity().nodeId();
    }

    private static CompletableFuture<Outcome<GroupRoster>> refuse(Cause cause, String detail) {
        return CompletableFuture.completedFuture(Outcome.refused(cause, detail));
    }
}
