package io.triadmq.raftlog.jraft.members;

import com.alipay.sofa.jraft.entity.PeerId;
import io.triadmq.raftlog.Roster;
import io.triadmq.raftlog.Roster.Seat;
import io.triadmq.raftlog.jraft.admission.AdmissionState;
import io.triadmq.raftlog.jraft.admission.PeerProbe;
import io.triadmq.raftlog.jraft.base.JRaftDefaults;
import io.triadmq.raftlog.jraft.base.Peers;
import io.triadmq.raftlog.jraft.base.RosterFile;
import io.triadmq.raftlog.jraft.identity.IdentityGuard;
import io.triadmq.raftlog.jraft.node.GroupNode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores each change of the roster and tells the listeners. Also probes the other members every second: that spreads new
 * addresses and identities, and tells a node that it was removed. One thread writes all state.
 */
public final class RosterWatch {
    private static final Logger LOG = LoggerFactory.getLogger(RosterWatch.class);
    private static final Duration TICK = Duration.ofSeconds(1);

    private final Peers peers;
    private final RosterFile file;
    private final GroupNode node;
    private final IdentityGuard identity;
    private final PeerProbe peerProbe;
    private final Executor network;
    private final ScheduledThreadPoolExecutor thread;
    private final List<Consumer<Roster>> listeners = new ArrayList<>();

    private @Nullable Roster published;
    private volatile Seat publishedSeat = Seat.SEEKING;

    /** @param network for calls that may block while they connect */
    public RosterWatch(Peers peers, RosterFile file, IdentityGuard identity, GroupNode node, Executor network) {
        this.peers = peers;
        this.file = file;
        this.node = node;
        this.identity = identity;
        this.peerProbe = node.peerProbe();
        this.network = network;
        this.thread = new ScheduledThreadPoolExecutor(
                1,
                JRaftDefaults.daemonThreads("raft-roster-" + node.getGroupId() + "-"),
                new ThreadPoolExecutor.DiscardPolicy());
    }

    public void start() {
        var unused = thread.scheduleWithFixedDelay(this::tick, 0, TICK.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** The roster or the seat may have changed. Any thread. */
    public void wake() {
        thread.execute(this::publish);
    }

    /** Any thread. */
    public void probeNow() {
        thread.execute(() -> probe(peers.others()));
    }

    /** Any thread. */
    public void addListener(Consumer<Roster> listener) {
        thread.execute(() -> {
            Roster roster = publish();
            listeners.add(listener);
            tell(listener, roster);
        });
    }

    /** Whether this node was removed and has stored that, as far as the disk allows. Any thread. */
    public boolean hasPublishedRemoval() {
        return publishedSeat == Seat.REMOVED;
    }

    /** Waits for a write of the roster file, so that none follows the stop of the node. */
    public void stop() {
        thread.shutdownNow();
        try {
            if (!thread.awaitTermination(1, TimeUnit.SECONDS)) {
                LOG.warn("broker group {}: the membership thread is still busy", node.getGroupId());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void tick() {
        boolean leaderless = node.getLeaderId() == null;
        if (node.isLeader()) {
            peers.forgetHeard();
        }
        publish();

        // Until the node is a full member, its admission probes the others.
        if (node.admissionState() == AdmissionState.MEMBER) {

            probe(leaderless ? peers.othersAndSeeds() : peers.others());
        }
    }

    private void probe(List<PeerId> asked) {
        var unused = peerProbe
                .askWithoutBlocking(node.getRpcService(), asked, network, TICK)
                .thenAcceptAsync(
                        answers -> {
                            peers.reached(answers.keySet());

                            publish();
                        },
                        thread);
    }

    private Roster publish() {
        Seat seat = peers.seat();
        Roster roster = peers.roster();
        node.followRoster();
        identity.save(false);
        if (!identity.isFit()) {
            abdicate();
        }
        if (seat == Seat.MEMBER || seat == Seat.REMOVED) {
            save();
        }
        if (!roster.equals(published) || seat != publishedSeat) {
            if (seat == Seat.REMOVED && publishedSeat != Seat.REMOVED && identity.isFit()) {
                LOG.warn("broker group {}: this node was removed from the group; stop it", node.getGroupId());
            } else if (published != null && !roster.equals(published)) {
                LOG.info("broker group {}: the members are now {}", node.getGroupId(), roster.members());
            }
            published = roster;
            publishedSeat = seat;
            listeners.forEach(listener -> tell(listener, roster));
        }
        return roster;
    }

    /** The log has the members too, so a full disk must not stop the node here. The next tick tries again. */
    private void save() {
        try {
            file.save(peers);
        } catch (IOException e) {
            if (!thread.isShutdown()) {
                LOG.warn("broker group {}: the roster file cannot be written: {}", node.getGroupId(), e.toString());
            }
        }
    }

    /** The node already refuses appends, so a failure can wait for the next tick. */
    private void abdicate() {
        try {
            node.abdicate();
        } catch (IOException e) {
            LOG.warn("broker group {}: this node could not step down: {}", node.getGroupId(), e.toString());
        }
    }

    private void tell(Consumer<Roster> listener, Roster roster) {
        try {
            listener.accept(roster);
        } catch (RuntimeException e) {
            LOG.error("broker group {}: a membership listener failed", node.getGroupId(), e);
        }
    }
}
