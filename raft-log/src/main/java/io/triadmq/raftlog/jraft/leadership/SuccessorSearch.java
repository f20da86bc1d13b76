package io.triadmq.raftlog.jraft.leadership;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import io.triadmq.raftlog.LogHealth.Stage;
import io.triadmq.raftlog.jraft.admission.PeerProbe;
import io.triadmq.raftlog.jraft.admission.ProbeResponse;
import io.triadmq.raftlog.jraft.admission.ProbeResponse.Candidacy;
import io.triadmq.raftlog.jraft.admission.ProbeResponse.Details;
import io.triadmq.raftlog.jraft.base.Peers;
import io.triadmq.raftlog.jraft.node.GroupNode;
import io.triadmq.raftlog.jraft.rpc.LinkProbe;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Finds a follower that would do better than a stalled leader. Takes none of JRaft's locks, and never blocks. */
final class SuccessorSearch {
    /** How long a silent node delays the search once another one has answered. */
    private static final Duration ANSWER_TIMEOUT = Duration.ofMillis(200);

    private static final int CALL_TIMEOUT_MILLIS = 1_000;

    private final GroupNode node;
    private final Peers peers;
    private final PeerProbe peerProbe;
    private final LinkProbe links;

    SuccessorSearch(GroupNode node, Peers peers, LinkProbe links) {
        this.node = node;
        this.peers = peers;
        this.peerProbe = node.peerProbe();
        this.links = links;
    }

    /** @param applied the last entry in the leader's state */
    CompletableFuture<Optional<PeerId>> find(Stage overdue, long committed, long applied, long inFlightBytes) {
        return peerProbe
                .askWithoutBlocking(node.getRpcService(), peers.otherVoters(), Runnable::run, ANSWER_TIMEOUT)
                .thenApply(answers -> ranked(answers, committed, overdue == Stage.APPLY ? applied : 0))
                .thenCompose(able -> overdue == Stage.COMMIT
                        ? firstWithFastLinks(able, inFlightBytes)
                        : CompletableFuture.completedFuture(able.stream().findFirst()))
                .exceptionally(stopping -> Optional.empty());
    }

    /** The followers that can lead and are not behind the leader. The longest log comes first, because it gets every vote. */
    static List<PeerId> ranked(Map<PeerId, ProbeResponse> answers, long committed, long applied) {
        Map<PeerId, Details> able = new HashMap<>();
        answers.forEach((peer, answer) -> {
            Details details = answer.details();
            if (answer.fromMember()
                    && details != null
                    && details.candidacy() != Candidacy.NONE
                    && details.last().index() >= committed
                    && details.applied() >= applied) {
                able.put(peer, details);
            }
        });
        Comparator<Details> bestFirst = Comparator.comparing(Details::last)
                .thenComparing(Details::candidacy)
                .reversed();
        return able.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(bestFirst))
                .map(Map.Entry::getKey)
                .toList();
    }

    private CompletableFuture<Optional<PeerId>> firstWithFastLinks(List<PeerId> able, long bytes) {
        if (able.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return links.isFast(able.get(0), bytes)
                .thenCompose(fast -> fast
                        ? CompletableFuture.completedFuture(Optional.of(able.get(0)))
                        : firstWithFastLinks(able.subList(1, able.size()), bytes));
    }

    /** Saves the successor the wait for its election timeout. If the request is lost, that timeout starts the election. */
    void tellToStand(PeerId successor, long term) {
        TimeoutNowRequest request = TimeoutNowRequest.newBuilder()
                .setGroupId(node.getGroupId())
                .setServerId(peers.self().toString())
                .setPeerId(successor.toString())
                .setTerm(term)
                .build();
        var unused = node.getRpcService().timeoutNow(successor.getEndpoint(), request, CALL_TIMEOUT_MILLIS, null);
    }
}
