package io.triadmq.broker.cluster.messaging.nameserver;

import io.triadmq.broker.state.Leadership;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.TriadCode.ClaimField;
import io.triadmq.raftlog.ElectionJournal;
import java.util.HashMap;
import java.util.Map;

/**
 * Records the last two steps of a failover: the new leader accepts writes, and the NameServers route clients to it.
 *
 * <p>The steps go into the {@link ElectionJournal}, from which an operator can tell how long each part of a failover
 * took.
 *
 * <p>RocketMQ's clients find a new leader at their next route poll. With default polling, they wait about as long as
 * the election behind a group address, and 3 to 4 s if the killed node restarts at once, because it then forwards their
 * requests. A client that reaches only the followers of a live leader waits, because it starts at the leader's address.
 * A consumer of version 4 does not notice that a pull's connection has closed, and waits about 30 s for the timeout.
 * {@code FailoverTimesIT} measures these waits.
 */
final class FailoverSteps {
    private final ElectionJournal journal;

    /** By NameServer. The registration thread only. */
    private final Map<String, Long> routedTerms = new HashMap<>();

    FailoverSteps(ElectionJournal journal) {
        this.journal = journal;
    }

    /** On the apply thread. */
    void changed(Leadership.View view) {
        if (view.leading()) {
            journal.record(ElectionJournal.Kind.SERVING, view.term(), null);
        }
    }

    /**
     * Handles a registration (claim) that a NameServer has accepted. A node registers every second, so only its first
     * registration as a term's leader (role "L") is recorded. Runs on the registration thread.
     */
    void accepted(String nameServer, Command claim) {
        long term = claim.fields().requiredLong(ClaimField.TERM);
        if ("L".equals(claim.fields().get(ClaimField.ROLE)) && routedTerms.getOrDefault(nameServer, 0L) < term) {
            routedTerms.put(nameServer, term);
            journal.record(ElectionJournal.Kind.ROUTED, term, nameServer);
        }
    }
}
