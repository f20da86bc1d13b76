package io.triadmq.broker.state;

import io.triadmq.broker.config.NodeIdentity;
import io.triadmq.raftlog.CommitLog;
import io.triadmq.raftlog.Roster;
import io.triadmq.raftlog.Roster.Member;
import io.triadmq.raftlog.Roster.Seat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The members of this node's broker group as they are now. Code that runs after the start asks this object, because
 * {@link NodeIdentity#peers} is only the seed list. Thread-safe, never blocks.
 *
 * <p>The roster lists the voters and the learners, which receive the log without a vote. The seat is this node's own
 * standing, for example member or removed.
 */
public final class LiveRoster {
    private static final Logger LOG = LoggerFactory.getLogger(LiveRoster.class);

    private final NodeIdentity identity;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile View view;

    private record View(Roster roster, Seat seat, int number, boolean voter) {}

    /** Starts with the configured peers, all of them voters. */
    public LiveRoster(NodeIdentity identity) {
        this.identity = identity;
        this.view = new View(Roster.founding(identity.peers()), Seat.MEMBER, identity.number(), /* voter= */ true);
    }

    /** Follows the log's roster. A log that has none keeps the configured peers. */
    public static LiveRoster of(NodeIdentity identity, CommitLog<?> log) {
        LiveRoster live = new LiveRoster(identity);
        try {
            live.update(log.roster(), log.seat());
        } catch (UnsupportedOperationException fixedMembers) {
            return live;
        }
        log.onRosterChange(roster -> live.update(roster, log.seat()));
        return live;
    }

    /** Called by one thread at a time. */
    public void update(Roster roster, Seat seat) {
        Member self = roster.member(identity.nodeId()).orElse(null);
        View next = self == null
                ? new View(roster, seat, view.number(), /* voter= */ false)
                : new View(roster, seat, self.number(), self.voter() && seat != Seat.REMOVED && seat != Seat.WAITING);
        if (next.equals(view)) {
            return;
        }
        view = next;
        for (Runnable listener : listeners) {
            try {
                listener.run();
            } catch (RuntimeException e) {
                LOG.error("a membership listener failed", e);
            }
        }
    }

    /** Runs the listener after each change, on a thread of the log: it must not block. */
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    /** This node's names and seed list. */
    public NodeIdentity identity() {
        return identity;
    }

    public Roster current() {
        return view.roster();
    }

    public Seat seat() {
        return view.seat();
    }

    /** This node's broker id while it follows. A node that is no member keeps the last one that it had. */
    public int number() {
        return view.number();
    }

    /** Whether the roster counts this node for a majority. */
    public boolean isVoter() {
        return view.voter();
    }

    /** Node ids of the other members, learners included. */
    public List<String> others() {
        return current().members().stream()
                .map(Member::id)
                .filter(id -> !id.equals(identity.nodeId()))
                .toList();
    }

    /** Whether the broker group has more than one member, learners included. */
    public boolean replicated() {
        return current().members().size() > 1;
    }

    /** Whether another member could lead. */
    public boolean hasOtherVoter() {
        return current().voters().stream().anyMatch(voter -> !voter.id().equals(identity.nodeId()));
    }
}
