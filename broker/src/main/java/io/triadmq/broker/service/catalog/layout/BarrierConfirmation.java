package io.triadmq.broker.service.catalog.layout;

import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.service.messaging.history.ReadNotes;
import io.triadmq.broker.service.messaging.pull.CoalescedCall;
import io.triadmq.broker.service.messaging.pull.Pull;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.history.ReadHistoryTable;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.state.QueueLocks;
import io.triadmq.protocol.body.ConsumeType;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Keeps a node from serving a pull while the node and the log may disagree on a fact that decides an order barrier
 * (see {@link BarrierGate}). There are two such facts:
 *
 * <ul>
 *   <li>A consumer group without a saved offset has read from a queue. The log records that read before the consumer
 *       gets a message. If a later leader finds no record, the consumer group has no message in process there.
 *   <li>An offset reset has voided a release. In a topic with barriers, a follower first applies all committed entries.
 *       A leader first confirms that it still leads, unless the pull shows that no successor has reset the consumer.
 * </ul>
 *
 * <p>A survivor of a broker group without a majority can do neither, and serves the pull. Thread-safe.
 */
public final class BarrierConfirmation {
    private final ConsumerOffsets offsets;
    private final QueueLocks locks;
    private final ReadHistoryTable reads;
    private final Leadership leadership;
    private final LayoutStore store;
    private final GroupDirectory directory;
    private final ReadNotes notes;
    private final CoalescedCall raftRead;
    private final BooleanSupplier survivorMode;

    /** Whether the last Raft read has failed. */
    private volatile boolean lags;

    public BarrierConfirmation(
            ConsumerOffsets offsets,
            QueueLocks locks,
            ReadHistoryTable reads,
            Leadership leadership,
            LayoutStore store,
            GroupDirectory directory,
            ReadNotes notes,
            CoalescedCall raftRead,
            BooleanSupplier survivorMode) {
        this.offsets = offsets;
        this.locks = locks;
        this.reads = reads;
        this.leadership = leadership;
        this.store = store;
        this.directory = directory;
        this.notes = notes;
        this.raftRead = raftRead;
        this.survivorMode = survivorMode;
    }

    /** Never blocks. */
    boolean isNeeded(Pull pull) {
        if (leadership.current().leading()) {
            return lacksLoggedRead(pull) || mayFollowSuccessorsReset(pull);
        }
        return !survivorMode.getAsBoolean() && (needsLoggedRead(pull) || obeysBarriers(pull));
    }

    /** Completes with whether this node may serve the pull. May read from disk. */
    CompletableFuture<Boolean> confirm(Pull pull) {
        Leadership.View view = leadership.current();
        if (view.leading()) {
            return confirmAsLeader(pull);
        }
        if (needsLoggedRead(pull)
                && reads.get(pull.consumerGroup(), pull.queue()).firstRead().isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        if (!obeysBarriers(pull)) {
            return CompletableFuture.completedFuture(true);
        }
        return view.leaderId() == null ? CompletableFuture.completedFuture(false) : catchUp();
    }

    private CompletableFuture<Boolean> confirmAsLeader(Pull pull) {
        CompletableFuture<Boolean> logged = lacksLoggedRead(pull)
                ? notes.logRead(
                        pull.consumerGroup(),
                        pull.queue(),
                        pull.offset(),
                        pull.wanted().takesAll())
                : CompletableFuture.completedFuture(true);
        if (!mayFollowSuccessorsReset(pull)) {
            return logged;
        }
        return raftRead.await().handle((done, failure) -> failure == null).thenCombine(logged, Boolean::logicalAnd);
    }

    private boolean lacksLoggedRead(Pull pull) {
        return needsLoggedRead(pull) && !notes.isFirstReadLogged(pull.consumerGroup(), pull.queue());
    }

    /** TriadMQ's client names the last reset that it has followed, which saves the round of heartbeats. */
    private boolean mayFollowSuccessorsReset(Pull pull) {
        if (!obeysBarriers(pull)) {
            return false;
        }
        long followed = pull.origin().lastReset();
        if (followed >= 0 && followed <= offsets.lastReset(pull.consumerGroup(), pull.queue())) {
            return false;
        }
        return locks.wasEverLocked(pull.consumerGroup(), pull.queue()) || mayBePullConsumer(pull);
    }

    /** A follower that lags leaves pulls to the leader at once. Otherwise each would first wait for the timeout. */
    private CompletableFuture<Boolean> catchUp() {
        CompletableFuture<Boolean> caughtUp = raftRead.await().handle((done, failure) -> {
            lags = failure != null;
            return failure == null;
        });
        return lags ? CompletableFuture.completedFuture(false) : caughtUp;
    }

    /**
     * Whether a leader could take this consumer's next pull for its start. The barrier may come later than the read. The queue's next
     * owner and {@code triad explain} rely on the same record.
     */
    private boolean needsLoggedRead(Pull pull) {
        return !pull.origin().inspectsReplica()
                && offsets.get(pull.consumerGroup(), pull.queue()).isEmpty()
                && notes.records(pull.consumerGroup());
    }

    /** RocketMQ's pull consumers read before their first heartbeat. */
    private boolean mayBePullConsumer(Pull pull) {
        List<ConsumerMember> members = directory.members(pull.consumerGroup());
        return members.isEmpty()
                || members.stream().anyMatch(member -> member.consumeType() != ConsumeType.CONSUME_PASSIVELY);
    }

    private boolean obeysBarriers(Pull pull) {
        return !store.get(pull.topic()).barriers().isEmpty() && !notes.savesNoOffsets(pull.consumerGroup());
    }
}
