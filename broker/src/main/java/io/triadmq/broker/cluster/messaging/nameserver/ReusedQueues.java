package io.triadmq.broker.cluster.messaging.nameserver;

import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.entry.ConsumerCommand.RecordWipe;
import io.triadmq.broker.store.sequencer.Proposals;
import io.triadmq.broker.store.state.Losses;
import io.triadmq.broker.store.state.TermHistory;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.TriadCode.ClaimField;
import io.triadmq.protocol.env.Environment;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that queues have restarted at offset 0, in the two cases that this node's own state cannot show. RocketMQ's
 * consumers do not notice such a restart: they would keep their old offsets, and skip messages.
 *
 * <ul>
 *   <li>A NameServer or the cluster's metadata (the catalog) has known an earlier store under this broker group's name.
 *       The leader then records a <i>wipe</i>: the broker group has lost all its data, and started empty.
 *   <li>A NameServer knows of a topic that was deleted and created again, and this node has not applied the deletion.
 * </ul>
 *
 * <p>The NameServers report both in their answers to this node's registrations (claims). Thread-safe; never blocks.
 */
public final class ReusedQueues implements ClaimCommands.Attachment {
    private static final Logger LOG = LoggerFactory.getLogger(ReusedQueues.class);

    private record Newest(long topicsVersion, long deletion) {}

    private final TopicTable topics;
    private final Leadership leadership;
    private final TermHistory terms;
    private final Losses losses;
    private final Proposals proposals;
    private final AtomicLong heardDeletion = new AtomicLong();
    private final AtomicBoolean proposing = new AtomicBoolean();
    private volatile boolean hasPredecessor;
    private volatile Newest newest = new Newest(-1, 0);

    public ReusedQueues(
            TopicTable topics, Leadership leadership, TermHistory terms, Losses losses, Proposals proposals) {
        this.topics = topics;
        this.leadership = leadership;
        this.terms = terms;
        this.losses = losses;
        this.proposals = proposals;
    }

    /** Whether this node may still hold a topic whose name belongs to a new one. */
    public boolean hasMissedTopicDeletion() {
        return heardDeletion.get() > losses.lastLossOrDeletion();
    }

    /**
     * Compares this store with the one that the catalog lists for this broker group.
     *
     * @param founded the creation time of the listed store; 0 if none is listed
     */
    public void listedAs(long founded) {
        if (founded != 0 && founded != terms.founded()) {
            hasPredecessor = true;
        }
        recordWipe();
    }

    @Override
    public void addTo(Command claim) {
        long version = topics.version();
        Newest known = newest;
        if (known.topicsVersion != version) {
            known = new Newest(version, losses.lastDeletion(topic -> topics.get(topic) != null));
            newest = known;
        }
        if (known.deletion != 0) {
            claim.with(ClaimField.REUSED, known.deletion);
        }
    }

    /** @param answer to a claim, also a refusal */
    @Override
    public void heard(Command answer) {
        long deletion = answer.fields().longOr(ClaimField.REUSED, 0);
        if (heardDeletion.getAndAccumulate(deletion, Math::max) < deletion
                && hasMissedTopicDeletion()
                && leadership.current().leaderId() == null) {
            LOG.warn("event=missed-deletion: this node may hold a topic that was deleted and created again. It serves"
                    + " RocketMQ's consumers when it has caught up with a leader");
        }
        if (answer.fields().booleanOr(ClaimField.PREDECESSOR, false)) {
            hasPredecessor = true;
        }
        recordWipe();
    }

    /**
     * Records the wipe once, if this node leads and the store is new enough for old offsets
     * to matter. A restored or recovered store has recorded its loss of messages instead. After a failure, the next
     * answer to a claim tries again.
     */
    private void recordWipe() {
        if (hasPredecessor
                && !losses.hasWipe()
                && losses.last() == 0
                && leadership.current().leading()
                && Environment.current().currentTimeMillis() - terms.founded() < Losses.TRACKED.toMillis()
                && proposing.compareAndSet(false, true)) {
            proposals.propose(new RecordWipe(), outcome -> {
                if (losses.hasWipe()) {
                    LOG.warn("event=wipe-recorded: another store has had this broker group's name. RocketMQ's consumers"
                            + " are moved back if they bring an offset that this store has not given out");
                }
                proposing.set(false);
            });
        }
    }
}
