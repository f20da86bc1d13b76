package io.triadmq.broker.service.messaging.explain;

import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.messaging.offset.StalledListeners;
import io.triadmq.broker.store.history.FailureTable;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.Lease;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.MessageLookup;
import io.triadmq.broker.store.state.QueueLocks;
import io.triadmq.broker.store.state.SharedQueues;
import io.triadmq.protocol.body.ConsumeType;
import io.triadmq.protocol.body.ListenerStall;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.explain.Attempts;
import io.triadmq.protocol.explain.GroupState;
import io.triadmq.protocol.explain.GroupStory;
import io.triadmq.protocol.explain.MessageRef;
import io.triadmq.protocol.internal.explain.ListenerProgress;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Explains the messages that a listener has, or that wait for such a message. Runs on the leader. Thread-safe; reads from disk. */
public final class ListenerVerdicts {
    /** A shorter call without a failure is ordinary work, and blocks nothing. */
    private static final long BLOCKING_SECONDS = 2;

    /** Without a lock, the leader does not know which member has a queue. */
    private static final int MAX_ASKED = 64;

    private final ConsumeQueueIndex index;
    private final QueueLocks locks;
    private final SharedQueues shared;
    private final FailureTable failures;
    private final StalledListeners stalls;
    private final MemberInspection inspection;
    private final Trails trails;
    private final LongSupplier logTime;

    public ListenerVerdicts(
            ConsumeQueueIndex index,
            QueueLocks locks,
            SharedQueues shared,
            FailureTable failures,
            StalledListeners stalls,
            MemberInspection inspection,
            Trails trails,
            LongSupplier logTime) {
        this.index = index;
        this.locks = locks;
        this.shared = shared;
        this.failures = failures;
        this.stalls = stalls;
        this.inspection = inspection;
        this.trails = trails;
        this.logTime = logTime;
    }

    /** Asks the push consumer that has the queue. If none answers, the last reported stall stands in. */
    CompletableFuture<Optional<ListenerProgress>> askMembers(GroupMessage message, List<ConsumerMember> members) {
        QueueLocks.Lock lock = locks.get(message.group(), message.queue());
        String owner = lock != null && lock.expiresAt() > logTime.getAsLong() ? lock.owner() : null;
        return members.stream()
                .filter(member -> member.consumeType() == ConsumeType.CONSUME_PASSIVELY
                        && (owner == null || owner.equals(member.clientId())))
                .filter(member -> member.messageModel() == MessageModel.CLUSTERING)
                .limit(MAX_ASKED)
                .map(member -> inspection
                        .ask(member.clientId(), message)
                        .thenApply(answer -> answer.or(() -> reportedBy(member.clientId(), message))))
                .reduce(
                        CompletableFuture.completedFuture(Optional.empty()),
                        (one, other) -> one.thenCombine(other, (first, second) -> first.or(() -> second)));
    }

    private Optional<ListenerProgress> reportedBy(String clientId, GroupMessage message) {
        StalledListeners.Report report = stalls.reportOf(message.group(), clientId);
        if (report == null) {
            return Optional.empty();
        }
        ListenerStall stall = report.stall();
        boolean blocksQueue = report.skippable() && !report.skipsFinished();
        if (!report.isAt(
                message.topic(), message.queue().number(), blocksQueue ? stall.queueOffset() : message.offset())) {
            return Optional.empty();
        }
        Attempts attempts = new Attempts(
                stall.failures(),
                report.error().isEmpty() ? null : report.error(),
                clientId,
                stall.seconds(),
                stall.failures() == 0);
        return Optional.of(
                new ListenerProgress(/* finished= */ false, stall.queueOffset(), attempts, report.skippable()));
    }

    /** Empty if the listener neither has the message nor is stuck before it. */
    Optional<GroupStory> ofMember(GroupMessage message, ListenerProgress progress) throws IOException {
        Attempts attempts = progress.attempts();
        boolean inCall = progress.offset() == message.offset() && attempts.running();
        if (!inCall && mayBeOnlyABacklog(message, progress)) {
            return Optional.empty();
        }
        if (progress.offset() == message.offset()) {
            boolean failing = progress.orderly() && (attempts.failures() > 0 || !attempts.running());
            return Optional.of(message.is(failing ? GroupState.FAILING : GroupState.IN_PROGRESS)
                    .withAttempts(attempts)
                    .withMayBeProcessed(progress.inBatch())
                    .withBlocker(progress.orderly() ? refAt(message, message.offset()) : null));
        }
        boolean before = progress.orderly() && progress.offset() >= 0 && progress.offset() < message.offset();
        return before ? blocked(message, progress.offset(), attempts) : Optional.empty();
    }

    /**
     * RocketMQ's orderly consumer reports neither durations nor failures. In its answer, a wait for a thread looks like a pause between
     * retries, and a short call looks like a hung call. Only the leader's stall detector watches long enough to tell them apart.
     */
    private boolean mayBeOnlyABacklog(GroupMessage message, ListenerProgress progress) {
        return progress.attempts().seconds() < 0
                && !stalls.isDetectedAt(
                        message.group(), message.topic(), message.queue().number(), progress.offset());
    }

    /** As {@link #ofMember}, for POP and gRPC consumers, whose leases the leader has. */
    Optional<GroupStory> ofLeases(GroupMessage message) throws IOException {
        Lease own = shared.lease(message.group(), message.queue(), message.offset());
        Optional<Lease> earlier =
                shared.byOffset(message.group(), message.queue()).headMap(message.offset()).values().stream()
                        .filter(other ->
                                !other.acknowledged() && other.deliveries() > 0 && holdsUp(other, own, message))
                        .findFirst();
        if (earlier.isPresent()) {
            return blocked(message, earlier.get().offset(), attemptsOf(message, earlier.get()));
        }
        if (own == null || own.deliveries() == 0) {
            return Optional.empty();
        }
        Attempts attempts = attemptsOf(message, own);
        boolean expired = shared.dueAt(own) <= logTime.getAsLong();
        boolean ordered = own.holdsBackOthers();
        GroupState afterFailure = ordered ? GroupState.FAILING : GroupState.RETRYING;
        return Optional.of(message.is(attempts.failures() > 0 ? afterFailure : GroupState.IN_PROGRESS)
                .withAttempts(attempts)
                .withTimeMillis(expired ? 0 : shared.dueAt(own))
                .withMayBeProcessed(expired && failuresOf(message, own).failures() < own.deliveries())
                .withBlocker(ordered ? refAt(message, message.offset()) : null));
    }

    private static boolean holdsUp(Lease earlier, @Nullable Lease own, GroupMessage message) {
        if (!earlier.holdsBackOthers()) {
            return false;
        }
        if (own != null) {
            return own.waitsFor(earlier);
        }
        return !earlier.hasKey()
                || (message.shardingKey() != null && earlier.keyHash() == Lease.hashOf(message.shardingKey()));
    }

    /** RocketMQ's clients extend a lease and report a failure with the same request, so only an expiry proves that their attempt has failed. */
    private Attempts attemptsOf(GroupMessage message, Lease lease) {
        FailureHistory history = failuresOf(message, lease);
        long now = logTime.getAsLong();
        if (history.failures() >= lease.deliveries() || shared.dueAt(lease) <= now) {
            return Attempts.failed(lease.deliveries(), history.error());
        }
        return new Attempts(
                lease.deliveries() - 1,
                history.error(),
                null,
                Math.max(0, now - lease.popTime()) / 1000,
                /* running= */ true);
    }

    private FailureHistory failuresOf(GroupMessage message, Lease lease) {
        return FailureHistory.of(
                failures, message.group(), Stream.ofNullable(index.get(message.queue(), lease.offset())));
    }

    private Optional<GroupStory> blocked(GroupMessage message, long offset, Attempts attempts) throws IOException {
        boolean ordinary = attempts.failures() == 0 && attempts.seconds() >= 0 && attempts.seconds() < BLOCKING_SECONDS;
        return ordinary
                ? Optional.empty()
                : Optional.of(
                        message.is(GroupState.BLOCKED).withAttempts(attempts).withBlocker(refAt(message, offset)));
    }

    private @Nullable MessageRef refAt(GroupMessage message, long offset) throws IOException {
        IndexRow row = index.get(message.queue(), offset);
        return row == null ? null : trails.refOf(new MessageLookup.Located(message.queue(), row));
    }
}
