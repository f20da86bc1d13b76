package io.triadmq.broker.service.messaging.deadletter;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.messaging.group.GroupMembership;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.LeaseCommand;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.Lease;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.SharedQueues;
import io.triadmq.protocol.deadletter.SkipAnswer;
import io.triadmq.protocol.deadletter.SkipResult;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * Moves a message that blocks an orderly POP or gRPC consumer to the dead letters, at an operator's request. The
 * consumer has a "lease" on the message, a hold for its invisible time. One log entry ends the lease and stores the
 * dead letter ("buries" the message).
 *
 * <p>The later messages of the same batch stay with their consumer. A gRPC push consumer works through its own copies
 * of them when it gives up the skipped message, perhaps hours later. If the leader delivered them again now, those
 * copies would arrive out of order.
 *
 * <p>Thread-safe.
 */
public final class PopSkips {
    private final ConsumeQueueIndex index;
    private final SharedQueues shared;
    private final GroupMembership membership;
    private final MemberCalls members;
    private final DeadLetterWriter letters;
    private final SkippedBatches batches;
    private final BiConsumer<String, QueueId> finished;
    private final LongSupplier logTime;
    private final Executor pool;

    /**
     * @param finished wakes a consumer group's long polls on a queue
     * @param pool reads the index
     */
    public PopSkips(
            ConsumeQueueIndex index,
            SharedQueues shared,
            GroupMembership membership,
            MemberCalls members,
            DeadLetterWriter letters,
            SkippedBatches batches,
            BiConsumer<String, QueueId> finished,
            LongSupplier logTime,
            Executor pool) {
        this.index = index;
        this.shared = shared;
        this.membership = membership;
        this.members = members;
        this.letters = letters;
        this.batches = batches;
        this.finished = finished;
        this.logTime = logTime;
        this.pool = pool;
    }

    /** Whether the message has had a lease, and no member has pulled the queue since. */
    boolean isPopped(QueuedMessage message) {
        return shared.leased(message.group(), message.queue()) > 0
                && message.offset()
                        < shared.next(message.group(), message.queue()).orElse(0);
    }

    CompletableFuture<Outcome<SkipResult>> skip(QueuedMessage message) {
        Lease lease = shared.lease(message.group(), message.queue(), message.offset());
        if (lease == null) {
            return completedFuture(Outcome.done(SkipResult.ALREADY_FINISHED));
        }
        if (!lease.holdsBackOthers()) {
            return completedFuture(SkipService.refused("no consumer has received " + message.describe()
                    + " in order, so it blocks nothing; it becomes a dead letter after its retries"));
        }
        Optional<Lease> earlier =
                shared.byOffset(message.group(), message.queue()).headMap(lease.offset()).values().stream()
                        .filter(other -> !other.acknowledged() && lease.waitsFor(other))
                        .findFirst();
        if (earlier.isPresent()) {
            return completedFuture(SkipService.refused(message.describe() + " only waits for the message at offset "
                    + earlier.get().offset()));
        }
        if (shared.dueAt(lease) <= logTime.getAsLong()) {
            return bury(message, lease);
        }
        if (batches.holds(message.group(), message.queue(), lease)) {
            return completedFuture(
                    SkipService.refused(
                            message.describe()
                                    + " came in one batch with a message that was skipped, and has not failed; restart the consumer that holds it"));
        }
        return membership
                .members(message.group())
                .map(known -> askAndBury(message, lease, known))
                .orElseGet(() -> completedFuture(membersUnknown(message)));
    }

    /** A lease does not say who holds it, or whether it covers a call or the pause before a retry. So the leader asks all members. */
    private CompletableFuture<Outcome<SkipResult>> askAndBury(
            QueuedMessage message, Lease lease, List<ConsumerMember> known) {
        Map<String, CompletableFuture<Optional<SkipAnswer>>> answers = new LinkedHashMap<>();
        known.forEach(member -> answers.put(
                member.clientId(),
                members.skip(member.clientId(), message).exceptionally(failure -> Optional.empty())));
        return CompletableFuture.allOf(answers.values().toArray(CompletableFuture[]::new))
                .thenComposeAsync(all -> buryUnlessRunning(message, lease, answers), pool);
    }

    private CompletableFuture<Outcome<SkipResult>> buryUnlessRunning(
            QueuedMessage message, Lease lease, Map<String, CompletableFuture<Optional<SkipAnswer>>> answers) {
        boolean allAnswered = true;
        for (Map.Entry<String, CompletableFuture<Optional<SkipAnswer>>> member : answers.entrySet()) {
            Optional<SkipAnswer> answer = member.getValue().getNow(Optional.empty());
            if (answer.equals(Optional.of(SkipAnswer.RUNNING))) {
                return completedFuture(SkipService.running(member.getKey(), message));
            }
            allAnswered &= answer.isPresent();
        }
        // RocketMQ's clients cannot say whether their listener is running. Assume that it is during a first delivery,
        // until that has lasted long enough to be reported as a stall.
        long heldMillis = logTime.getAsLong() - lease.popTime();
        if (!allAnswered && lease.deliveries() <= 1 && heldMillis < StallDetector.STALL.toMillis()) {
            return completedFuture(SkipService.refused("a consumer received " + message.describe() + " only "
                    + Math.max(0, heldMillis / 1000)
                    + " s ago, so its call may still be running; repeat the command after "
                    + StallDetector.STALL.toSeconds() + " s"));
        }
        return bury(message, lease);
    }

    private CompletableFuture<Outcome<SkipResult>> bury(QueuedMessage message, Lease lease) {
        IndexRow kept = lease.kept();
        IndexRow row = kept != null ? kept : index.get(message.queue(), message.offset());
        if (row == null) {
            return completedFuture(SkipService.refused(
                    "retention has deleted " + message.describe() + "; the queue continues when its lease ends"));
        }
        return letters.store(
                        message.group(),
                        row,
                        new LeaseCommand.FinishMessages(message.group(), List.of(lease.idIn(message.queue()))))
                .thenApply(outcome -> outcome.then(result -> result instanceof CommandResult.Finished
                        ? Outcome.refused(Cause.OVERLOADED, "the lease of " + message.describe() + " has just changed")
                        : Outcome.done(buried(message, lease))));
    }

    private SkipResult buried(QueuedMessage message, Lease lease) {
        long now = logTime.getAsLong();
        int heldBehind = (int) shared.byOffset(message.group(), message.queue()).values().stream()
                .filter(later -> later.follows(lease) && !later.acknowledged() && shared.dueAt(later) > now)
                .count();
        if (heldBehind > 0) {
            batches.add(message.group(), message.queue(), lease);
        }
        finished.accept(message.group(), message.queue());
        return new SkipResult(/* skipped= */ true, heldBehind);
    }

    /** A refusal that the tool retries: a new leader knows the members within seconds. */
    static Outcome<SkipResult> membersUnknown(QueuedMessage message) {
        return Outcome.refused(
                Cause.OVERLOADED, "the leader does not know all members of consumer group " + message.group() + " yet");
    }
}
