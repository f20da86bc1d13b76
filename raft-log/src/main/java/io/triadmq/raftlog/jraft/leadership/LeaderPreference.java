package io.triadmq.raftlog.jraft.leadership;

import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.PeerId;
import io.triadmq.raftlog.CommitLogConfig;
import io.triadmq.raftlog.jraft.admission.ProbeResponse;
import io.triadmq.raftlog.jraft.admission.ProbeResponse.Candidacy;
import io.triadmq.raftlog.jraft.admission.ProbeResponse.Details;
import io.triadmq.raftlog.jraft.node.GroupNode;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs on a node that should lead only when no preferred node can ({@link CommitLogConfig#mayLead} is false). Such a
 * node cannot simply never stand: when it has the newest log, nobody else can win an election. So it stands one
 * election timeout after the preferred nodes would, and hands leadership to the first of them that has caught up.
 *
 * <p>A broker with {@code brokerRole=SLAVE} is such a node. If the leader's process has died, it waits only 0.5 to 0.75
 * s. While it leads, it checks every second for a preferred node that has caught up. A node that gave up leadership
 * itself, because of a full disk, a stop or an operator's command, does not ask for it back for 1 minute.
 *
 * <p>Owned by the timer thread.
 */
public final class LeaderPreference {
    public static final long LOOK_MILLIS = 100;

    private static final Logger LOG = LoggerFactory.getLogger(LeaderPreference.class);

    private static final long ASK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A failed handover stops writes for an election timeout, so the next one has to wait. */
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final GroupNode node;
    private final LeadershipTransfer transfer;
    private final Duration electionTimeout;
    private long leaderlessSince;
    private long lastAttempt;

    /** Completes with the time to wait before the next attempt, in nanoseconds. */
    private CompletableFuture<Long> attempt = CompletableFuture.completedFuture(0L);

    public LeaderPreference(GroupNode node, LeadershipTransfer transfer, Duration electionTimeout) {
        this.node = node;
        this.transfer = transfer;
        this.electionTimeout = electionTimeout;
        lastAttempt = System.nanoTime();
        // A node that had a leader notices its loss after one election timeout.
        leaderlessSince = lastAttempt + electionTimeout.toNanos();
    }

    public void look() {
        long now = System.nanoTime();
        State state = node.getNodeState();
        if (node.getLeaderId() != null) {
            leaderlessSince = now;
        }
        // JRaft's election timer fires once per timeout, so half a timeout skips exactly one turn.
        node.eligibility()
                .holdBack(state == State.STATE_FOLLOWER && now - leaderlessSince < electionTimeout.toNanos() / 2);
        if (state != State.STATE_LEADER || !attempt.isDone()) {
            lastAttempt = now;
        } else if (now - lastAttempt >= Math.max(ASK_NANOS, attempt.join())) {
            lastAttempt = now;
            long committed = node.committedIndex();
            attempt = transfer.askOthers()
                    .thenCompose(answers -> handOver(answers, committed))
                    .exceptionally(failure -> {
                        LOG.warn("broker group {}: leadership stays here: {}", node.getGroupId(), failure.toString());
                        return RETRY_NANOS;
                    });
        }
    }

    private CompletableFuture<Long> handOver(Map<PeerId, ProbeResponse> answers, long committed) {
        for (Map.Entry<PeerId, ProbeResponse> answer : answers.entrySet()) {
            Details details = answer.getValue().details();
            if (details != null
                    && details.candidacy() == Candidacy.PREFERRED
                    && details.applied() >= committed - LeadershipTransfer.CAUGHT_UP_ENTRIES) {
                LOG.info(
                        "broker group {}: handing leadership to the preferred node {}",
                        node.getGroupId(),
                        answer.getKey());
                return transfer.to(answer.getKey(), electionTimeout.multipliedBy(2))
                        .thenApply(gone -> 0L);
            }
        }
        return CompletableFuture.completedFuture(0L);
    }
}
