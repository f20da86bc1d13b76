package io.triadmq.broker.service.messaging.pop;

import io.triadmq.broker.service.access.quota.Allowance;
import io.triadmq.broker.service.access.quota.Direction;
import io.triadmq.broker.service.access.quota.QuotaLimiter;
import io.triadmq.broker.service.catalog.setting.IgnoredRetryPolicies;
import io.triadmq.broker.service.messaging.consume.WaitReasons;
import io.triadmq.broker.service.messaging.filter.FilterSyntaxException;
import io.triadmq.broker.service.messaging.group.ClientSession;
import io.triadmq.broker.service.messaging.group.GroupMembership;
import io.triadmq.broker.service.messaging.group.TopicFilter;
import io.triadmq.broker.service.messaging.pull.ConsumeChecks;
import io.triadmq.broker.service.messaging.pull.PullSelections;
import io.triadmq.broker.service.messaging.pull.ReadGate;
import io.triadmq.broker.service.messaging.pull.ReadSelection;
import io.triadmq.broker.service.messaging.pull.Selection;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.LeaseCommand;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.Lease;
import io.triadmq.broker.store.model.LeaseId;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.broker.store.state.SharedQueues;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.internal.WaitCause;
import io.triadmq.protocol.message.SystemTopic;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Shared consumption (POP): leases messages to the members of a consumer group, and takes their acknowledgements. Runs
 * on the leader. Callbacks run on any thread and must not block. Thread-safe; never blocks.
 *
 * <p>A lease hides a message from the other members until it is acknowledged or its invisible time ends. With order per
 * key, only the oldest unfinished message of each sharding key is delivered.
 */
public final class PopService {
    /** RocketMQ's limit on the messages of a response. It applies unless a consumer asks for a large batch. */
    public static final int MAX_MESSAGES = 32;

    /** A consumer waits for the log once or twice per batch, so a fast one needs large batches. */
    private static final int MAX_LARGE_BATCH = 256;

    /** Clients ask for 15 seconds and time out a few seconds later. */
    public static final long MAX_WAIT_MILLIS = 20_000;

    /** The default retention time. */
    private static final long MAX_INVISIBLE_MILLIS = TimeUnit.DAYS.toMillis(3);

    /** An attempt id is kept in the replicated state. A longer one is ignored. */
    private static final int MAX_ATTEMPT_CHARS = 128;

    /** Per batch acknowledgement: far more than one pop returns, and few enough to list in a log entry. */
    public static final int MAX_ACKS = 8192;

    /** Identifies one delivery of a popped message. */
    public record Receipt(String group, String topic, int queueId, long offset, long popTime) {}

    /** @param offsets bit n stands for the message at {@code startOffset + n} */
    public record ReceiptBatch(
            String group, String topic, int queueId, long startOffset, BitSet offsets, long popTime) {
        public Stream<Receipt> receipts() {
            return offsets.stream().mapToObj(bit -> new Receipt(group, topic, queueId, startOffset + bit, popTime));
        }
    }

    /** A lease ends {@code invisibleMillis} after its pop time. The pop time never changes. */
    public record Renewal(long popTime, long invisibleMillis) {}

    /** Why a consumer changes the invisible time of a message. */
    public enum TimeChange {
        /** It extends the lease or schedules a retry, and the request does not say which. */
        UNSTATED,

        /** Its listener has failed. */
        FAILURE,

        /** It has not tried the message, so the delivery does not count as an attempt. */
        GIVE_BACK;

        public static TimeChange of(boolean suspend, boolean failed) {
            if (suspend) {
                return GIVE_BACK;
            }
            return failed ? FAILURE : UNSTATED;
        }
    }

    private final TopicTable topics;
    private final GroupTable groups;
    private final SharedQueues sharedQueues;
    private final DeliveryPolicies policies;
    private final GroupMembership membership;
    private final ConsumeChecks checks;
    private final PullSelections selections;
    private final ReadGate.Source gates;
    private final PopProcessor processor;
    private final CommandProposer proposer;
    private final QuotaLimiter quotas;
    private final LastAttempts lastAttempts;
    private final IgnoredRetryPolicies retryPolicies;
    private final WaitReasons waits;

    public PopService(
            TopicTable topics,
            GroupTable groups,
            SharedQueues sharedQueues,
            DeliveryPolicies policies,
            GroupMembership membership,
            ConsumeChecks checks,
            ReadSelection selection,
            PopProcessor processor,
            CommandProposer proposer,
            QuotaLimiter quotas,
            LastAttempts lastAttempts,
            IgnoredRetryPolicies retryPolicies,
            WaitReasons waits) {
        this.waits = waits;
        this.retryPolicies = retryPolicies;
        this.topics = topics;
        this.groups = groups;
        this.sharedQueues = sharedQueues;
        this.policies = policies;
        this.membership = membership;
        this.checks = checks;
        this.selections = selection.selections();
        this.gates = selection.gates();
        this.processor = processor;
        this.proposer = proposer;
        this.quotas = quotas;
        this.lastAttempts = lastAttempts;
    }

    /** Whether any consumer group has lanes. */
    public boolean areLanesInUse() {
        return groups.lanes().areInUse();
    }

    /** Returns the refusal if this node may serve no reads now; otherwise null. */
    public <T> @Nullable Outcome<T> readRestriction() {
        return checks.readRestriction();
    }

    /** Leases messages to the consumer. The callback is not called when the session ends first. */
    public void pop(ClientSession session, PopRequest request, Consumer<Outcome<PopResult>> done) {
        if (!request.selfContained()) {
            retryPolicies.popped(request.group());
        }
        start(session, request, /* peek= */ false, allowanceOf(request), done);
    }

    /** Finds the messages that a pop would return, and leases none. */
    public void peek(ClientSession session, PopRequest request, Consumer<Outcome<PopResult>> done) {
        start(session, request, /* peek= */ true, allowanceOf(request), done);
    }

    /** As {@link #peek}, for a caller that tells the consumer only whether there is a message. No quota applies. */
    public void awaitMessage(ClientSession session, PopRequest request, Consumer<Outcome<PopResult>> done) {
        start(session, request, /* peek= */ true, Allowance.UNLIMITED, done);
    }

    private Allowance allowanceOf(PopRequest request) {
        return quotas.allowance(Direction.CONSUME, request.user(), request.topic());
    }

    private static void charge(Allowance allowance, PopResult result) {
        result.popBatches().forEach(popBatch -> allowance.chargeRecords(popBatch.records()));
    }

    private void start(
            ClientSession session,
            PopRequest request,
            boolean peek,
            Allowance allowance,
            Consumer<Outcome<PopResult>> callback) {
        Consumer<Outcome<PopResult>> done = outcome -> {
            if (outcome instanceof Outcome.Refused<PopResult> refusal) {
                recordRefusal(request, refusal);
            }
            callback.accept(outcome);
        };
        Outcome<PopResult> restricted = readRestriction();
        if (restricted != null) {
            done.accept(restricted);
            return;
        }
        ValidatedPop validated;
        try {
            if (!peek) {
                requireAdmitted(request);
                requireInvisibleTime(request.invisibleMillis());
            }
            validated = validate(session, request, peek, allowance);
            allowance.require();
        } catch (RefusedException e) {
            done.accept(e.outcome());
            return;
        } catch (FilterSyntaxException e) {
            done.accept(Outcome.refused(Cause.INVALID_FILTER, String.valueOf(e.getMessage())));
            return;
        }
        long deadline = processor.deadlineAfter(Math.max(0, Math.min(request.waitMillis(), MAX_WAIT_MILLIS)));
        processor.start(new PendingPop(
                session,
                validated,
                deadline,
                peek,
                request.selfContained(),
                checks.lastDeletion(request.group()),
                !peek && validated.byKey() && isOrderedPush(request) ? request.clientId() : null,
                checks,
                proposer.outcomes(),
                allowance.charging(PopService::charge, done)));
    }

    /** Leaves out the refusals that follow from a setting, because {@code ConsumerConditions} records those while the setting lasts. */
    private void recordRefusal(PopRequest request, Outcome.Refused<PopResult> refusal) {
        String group = request.group();
        String topic = request.topic();
        switch (refusal.cause()) {
            case OVER_QUOTA -> waits.refused(group, topic, WaitCause.QUOTA, WaitCause.QUOTA.meaning());
            case OVERLOADED -> waits.refused(group, topic, WaitCause.OVERLOADED, refusal.detail());
            case INVALID_FILTER -> waits.refused(group, topic, WaitCause.REFUSED, refusal.detail());
            default -> {}
        }
    }

    /** A member with a conflicting subscription would make the consumer group skip messages that the others want. */
    private void requireAdmitted(PopRequest request) {
        String clientId = request.clientId();
        Optional<String> refusal = clientId == null ? Optional.empty() : membership.refusal(request.group(), clientId);
        if (refusal.isPresent()) {
            throw new RefusedException(Cause.FORBIDDEN, refusal.get());
        }
    }

    private static void requireInvisibleTime(long millis) {
        if (millis < 0 || millis > MAX_INVISIBLE_MILLIS) {
            throw RefusedException.invalid("invisibleTime is " + millis + ", expected 0 to " + MAX_INVISIBLE_MILLIS);
        }
    }

    /** Such a consumer works through a response in sequence, so a failing key would block the other keys in it. */
    private static boolean isOrderedPush(PopRequest request) {
        return request.ordered() && request.queueId() != ValidatedPop.ANY;
    }

    private ValidatedPop validate(ClientSession session, PopRequest request, boolean peek, Allowance allowance)
            throws FilterSyntaxException {
        String group = request.group();
        TopicSettings topic =
                checks.check(group, request.topic(), request.queueId() == ValidatedPop.ANY ? 0 : request.queueId());
        selections.requireSupported(request.expressionType());
        // A consumer whose heartbeat has not arrived is still a member, and may want messages that no other member
        // wants.
        boolean registered =
                !request.selfContained() && (request.forwarded() || membership.memberOn(session, group) != null);
        if (!registered && !request.selfContained()) {
            membership.pulledUnregistered(session, group);
        }
        GroupSettings settings = groups.get(group);
        GroupSettings effective = settings == null ? GroupSettings.defaults(group) : settings;
        DeliveryPolicy policy = policies.of(effective, topic, request.askedOrder());
        boolean byKey = policy.isByKey();
        int limit = policies.allowsLargeBatches() ? MAX_LARGE_BATCH : MAX_MESSAGES;
        int maxMessages = byKey && isOrderedPush(request) ? 1 : limit;
        String attempt = request.attemptId();
        boolean repeatable = request.ordered() || byKey || request.selfContained();
        // A retry topic is created with its first message, which a start at the end would skip.
        boolean fromEnd = request.fromEnd() && !SystemTopic.isRetry(request.topic());
        Selection wanted = request.selfContained()
                ? selections.exactly(request.expressionType(), request.expression())
                : selections.of(request.expressionType(), request.expression());
        return new ValidatedPop(
                effective,
                topic,
                request.queueId(),
                allowance.capMessages(Math.max(1, Math.min(request.maxMessages(), maxMessages))),
                request.invisibleMillis(),
                fromEnd,
                request.ordered(),
                policy,
                attempt == null || attempt.length() > MAX_ATTEMPT_CHARS || !repeatable ? "" : attempt,
                wanted.within(groups.lanes(), group, request.topic()),
                registered ? selections.ofRedeliveries(group, request.topic()) : null,
                gates.forPop(
                        group,
                        request.topic(),
                        membership.member(group, request.clientId()),
                        TopicFilter.of(request.expressionType(), request.expression())),
                peek
                        ? AttemptLimit.NONE
                        : lastAttempts.popArrived(
                                group, policy.retryLimit(), processIdOf(session, request), request.invisibleMillis()));
    }

    /**
     * A remoting client may keep its id over a restart, so its connection identifies the process. A gRPC client may call
     * through several nodes, and a forwarded request comes on a node's connection.
     */
    private static String processIdOf(ClientSession session, PopRequest request) {
        boolean ownConnection = !request.selfContained() && !request.forwarded();
        return ownConnection ? session.address() : Objects.requireNonNullElseGet(request.clientId(), session::address);
    }

    /**
     * Acknowledges a message, so that it is never delivered again. A repeated acknowledgement succeeds.
     *
     * @param done gets the lease if the consumer no longer holds it; else an empty list
     */
    public void ack(Receipt receipt, Consumer<Outcome<List<LeaseId>>> done) {
        LeaseId lease;
        try {
            lease = leaseOf(receipt);
        } catch (RefusedException e) {
            done.accept(e.outcome());
            return;
        }
        finish(receipt.group(), List.of(lease), done);
    }

    /**
     * Acknowledges messages with one log entry per consumer group, and ignores topics that do not exist. The caller may repeat the
     * whole request.
     *
     * @param done gets the outcome of the first consumer group that failed or named leases that it no longer holds
     */
    public void ackAll(List<ReceiptBatch> batches, Consumer<Outcome<List<LeaseId>>> done) {
        Map<String, List<LeaseId>> byGroup = new HashMap<>();
        int left = MAX_ACKS;
        for (ReceiptBatch batch : batches) {
            List<LeaseId> leases = byGroup.computeIfAbsent(batch.group(), group -> new ArrayList<>());
            TopicSettings topic = topics.get(batch.topic());
            if (topic == null) {
                continue;
            }
            left -= batch.offsets().cardinality();
            if (left < 0) {
                done.accept(Outcome.refused(
                        Cause.INVALID_REQUEST, "more than " + MAX_ACKS + " messages acknowledged at once"));
                return;
            }
            QueueId queue = new QueueId(topic.id(), batch.queueId());
            batch.offsets().stream()
                    .forEach(bit -> leases.add(new LeaseId(queue, batch.startOffset() + bit, batch.popTime())));
        }
        Outcome<List<LeaseId>> success = Outcome.done(List.of());
        CompletableFuture<Outcome<List<LeaseId>>> all = CompletableFuture.completedFuture(success);
        for (Map.Entry<String, List<LeaseId>> group : byGroup.entrySet()) {
            CompletableFuture<Outcome<List<LeaseId>>> one = new CompletableFuture<>();
            finish(group.getKey(), group.getValue(), one::complete);
            all = all.thenCombine(one, (earlier, next) -> earlier.equals(success) ? next : earlier);
        }
        var unused = all.thenAccept(done);
    }

    private void finish(String group, List<LeaseId> leases, Consumer<Outcome<List<LeaseId>>> done) {
        lastAttempts.acknowledged(group, leases);
        proposer.propose(new LeaseCommand.FinishMessages(group, leases, /* acknowledged= */ true), outcome -> {
            leases.stream()
                    .map(LeaseId::queue)
                    .distinct()
                    .filter(queue -> policies.of(
                                    group, topics.get(queue.topicId()), DeliveryPolicy.Asked.MESSAGE_GROUPS)
                            .isOrdered())
                    .forEach(queue -> processor.finished(group, queue));
            done.accept(outcome.map(
                    result -> result instanceof CommandResult.Finished finished ? finished.notLeased() : List.of()));
        });
    }

    /** Whether the consumer group's settings ask for messages in order. */
    public boolean isOrdered(String group) {
        GroupSettings settings = groups.get(group);
        return settings != null && settings.consumeMessageOrderly();
    }

    public boolean ordersPerKey(String group) {
        GroupSettings settings = groups.get(group);
        return settings != null && settings.ordersPerKey();
    }

    /** Whether the request's consumer gets the topic's messages in order. */
    public boolean isOrdered(PopRequest request) {
        return policies.of(request.group(), topics.get(request.topic()), request.askedOrder())
                .isOrdered();
    }

    /** Whether the lease exists in this node's applied state. A deposed leader may not know a recent one. */
    public boolean isLeased(Receipt receipt) {
        return currentLease(receipt) != null;
    }

    /** How often the message was delivered before the receipt's delivery; 0 also if the lease has ended. */
    public int earlierDeliveries(Receipt receipt) {
        Lease lease = currentLease(receipt);
        return lease == null ? 0 : Math.max(0, lease.deliveries() - 1);
    }

    private @Nullable Lease currentLease(Receipt receipt) {
        TopicSettings topic = topics.get(receipt.topic());
        Lease lease = topic == null
                ? null
                : sharedQueues.lease(receipt.group(), new QueueId(topic.id(), receipt.queueId()), receipt.offset());
        return lease != null && lease.popTime() == receipt.popTime() ? lease : null;
    }

    /** Whether the receipt names one of these leases. */
    public boolean isAmong(Receipt receipt, Set<LeaseId> leases) {
        TopicSettings topic = topics.get(receipt.topic());
        return topic != null
                && leases.contains(
                        new LeaseId(new QueueId(topic.id(), receipt.queueId()), receipt.offset(), receipt.popTime()));
    }

    /** Answers the consumer group's long polls of a session without messages. */
    public void endPolls(ClientSession session, String group) {
        processor.leave(session, group);
    }

    /** Sets when a popped message becomes visible again, to extend the lease or to schedule a retry. */
    public void changeInvisibleTime(
            Receipt receipt, long invisibleMillis, TimeChange change, Consumer<Outcome<Renewal>> done) {
        LeaseId lease;
        try {
            lease = leaseOf(receipt);
            requireInvisibleTime(invisibleMillis);
        } catch (RefusedException e) {
            done.accept(e.outcome());
            return;
        }
        boolean suspend = change == TimeChange.GIVE_BACK;
        if (!suspend) {
            lastAttempts.timeChanged(receipt.group(), lease, invisibleMillis, change == TimeChange.FAILURE);
        }
        proposer.propose(
                new LeaseCommand.PostponeMessage(receipt.group(), lease, invisibleMillis, suspend),
                outcome -> done.accept(outcome.then(PopService::renewal)));
    }

    private static Outcome<Renewal> renewal(CommandResult result) {
        return result instanceof CommandResult.Postponed postponed
                ? Outcome.done(new Renewal(postponed.popTime(), postponed.invisibleMillis()))
                : Outcome.refused(Cause.NOT_LEASED, "the consumer no longer holds the message");
    }

    private LeaseId leaseOf(Receipt receipt) {
        TopicSettings topic = topics.get(receipt.topic());
        if (topic == null) {
            throw new RefusedException(Cause.NO_SUCH_TOPIC, "topic not exist");
        }
        return new LeaseId(new QueueId(topic.id(), receipt.queueId()), receipt.offset(), receipt.popTime());
    }

    /** The number of the consumer group's open long polls on a topic. */
    public int waiting(String group, String topicName) {
        TopicSettings topic = topics.get(topicName);
        return topic == null ? 0 : processor.waiting(group, topic.id());
    }
}
