package io.triadmq.broker.cluster.messaging.nameserver;

import io.triadmq.protocol.cluster.ClusterClaim;
import io.triadmq.protocol.command.Command;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers whether each NameServer has accepted this node's last claim, which is its periodic registration. The node
 * uses that to tell whether it may act as a member of its cluster. Thread-safe.
 */
public final class Admissions {

    /** @param claimed what the accepted claim said about the cluster */
    private record Answer(boolean accepted, @Nullable ClusterClaim claimed) {}

    private final Map<String, Answer> answers = new ConcurrentSkipListMap<>();

    /** @param answer null if the NameServer is silent or no longer used */
    void record(String nameServer, @Nullable Command claim, @Nullable Command answer) {
        if (answer == null) {
            answers.remove(nameServer);
        } else {
            answers.put(nameServer, new Answer(claim != null, claim == null ? null : ClusterClaim.of(claim.fields())));
        }
    }

    /**
     * Whether the node counts as registered. One acceptance is normally enough. If the store is new to its NameServers
     * ({@code since} is 0), as after a restore, every NameServer that answers must have accepted this very claim.
     */
    public boolean accept(@Nullable ClusterClaim claim) {
        if (claim == null || claim.since() > 0) {
            return answers.values().stream().anyMatch(Answer::accepted);
        }
        return !answers.isEmpty() && answers.values().stream().allMatch(answer -> claim.equals(answer.claimed()));
    }
}
