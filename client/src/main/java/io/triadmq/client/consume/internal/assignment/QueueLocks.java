package io.triadmq.client.consume.internal.assignment;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.consume.internal.fetch.FetchFailures;
import io.triadmq.client.internal.RequestBatcher;
import io.triadmq.client.route.BrokerGroup;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.client.route.Heartbeats;
import io.triadmq.client.route.Namespace;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.ListenerStall;
import io.triadmq.protocol.body.LockBatchRequest;
import io.triadmq.protocol.body.LockBatchResponse;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TakeoverField;
import io.triadmq.protocol.command.TriadCode.LockField;
import io.triadmq.protocol.internal.LockTimes;
import io.triadmq.protocol.internal.StallCause;
import io.triadmq.protocol.internal.explain.FailureReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Acquires, renews and releases queue locks at the brokers. Thread-safe, never blocks. Not final, so that tests can
 * control the responses.
 *
 * <p>A lock gives one consumer exclusive use of a queue, and its epoch grows with each new holder. Lock requests also
 * report a <i>stall</i>, a message on which the listener is stuck, so that brokers can show it to operators.
 */
public class QueueLocks {
    private static final Logger LOG = LoggerFactory.getLogger(QueueLocks.class);

    static final long CUT_OFF_MILLIS = LockTimes.TRUST_AFTER_DISCONNECT.toMillis();

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final long UNLOCK_RETRY_MILLIS = 500;
    private static final int MAX_CHANGES_PER_REQUEST = 256;

    private final ClientRuntime runtime;
    private final Heartbeats heartbeats;
    private final String consumerGroup;
    private final MemberTimeout memberTimeout;
    /** Whether this consumer skips the messages after the committed offset that the broker lists as finished. */
    private final boolean skipsFinished;

    /** By broker group. */
    private volatile Map<String, StallReport> stalls = Map.of();

    /** The broker groups that have granted a lock since the disconnect, but have accepted no heartbeat. */
    private final Set<String> untrustedGrants = ConcurrentHashMap.newKeySet();

    /** Numbers the requests, so that brokers can detect a reordered lock and unlock. */
    private final AtomicLong requests = new AtomicLong();

    /** Locks and unlocks share one batcher, so that their numbers follow the order of the calls. */
    private final RequestBatcher<Change, Map<MessageQueue, Long>> batcher;

    private record Change(Set<MessageQueue> queues, boolean locks) {}

    public QueueLocks(
            ClientRuntime runtime,
            Heartbeats heartbeats,
            String consumerGroup,
            MemberTimeout memberTimeout,
            boolean skipsFinished) {
        this.runtime = runtime;
        this.heartbeats = heartbeats;
        this.consumerGroup = consumerGroup;
        this.memberTimeout = memberTimeout;
        this.skipsFinished = skipsFinished;
        this.batcher = new RequestBatcher<>(
                runtime.timer(), MAX_CHANGES_PER_REQUEST, (one, next) -> one.locks() == next.locks(), this::send);
    }

    long trustMillis() {
        return memberTimeout.trustMillis();
    }

    /** Sets the stall that lock requests report to each broker group. */
    public void report(Map<String, StallReport> byBrokerGroup) {
        stalls = byBrokerGroup;
    }

    /** Sends the current stall, or its end, for a consumer that has no locks to renew. */
    public void sendReport(String brokerName) {
        Command request = lockRequest(brokerName)
                .with(LockField.NUMBER, requests.incrementAndGet())
                .withBody(body(Set.of()));
        var unused = runtime.calls().callOnce(runtime.routes().group(brokerName), request, TIMEOUT);
    }

    private Command lockRequest(String brokerName) {
        Command request = Command.request(RequestCode.LOCK_BATCH_MQ)
                .with(TakeoverField.SKIPS_FINISHED, Boolean.toString(skipsFinished));
        StallReport report = stalls.get(brokerName);
        return report == null
                ? request
                : new FailureReport(report.stall().failures(), report.error(), /* skipped= */ false)
                        .addTo(request)
                        .with(TakeoverField.STALL, report.stall().encode())
                        .with(TakeoverField.OTHER_STALLS, ListenerStall.encodeAll(report.others()))
                        .with(StallCause.FIELD, report.cause().name());
    }

    /**
     * Acquires or renews locks. Completes with the epoch of each granted lock, or 0 if the broker reports none. Other
     * members hold the remaining locks. Fails if the broker group refuses the request or does not answer.
     *
     * @param queues queues of this broker group
     */
    CompletableFuture<Map<MessageQueue, Long>> lock(String brokerName, Set<MessageQueue> queues) {
        return batcher.add(brokerName, new Change(queues, /* locks= */ true), RequestBatcher.LINGER_MILLIS);
    }

    /** Sends changes of one kind in one request. Returns the locks that each change has gained. */
    private List<CompletableFuture<Map<MessageQueue, Long>>> send(String brokerName, List<Change> changes) {
        long number = requests.incrementAndGet();
        Set<MessageQueue> all = new HashSet<>();
        changes.forEach(change -> all.addAll(change.queues()));
        if (!changes.get(0).locks()) {
            return Collections.nCopies(
                    changes.size(), unlockForALease(brokerName, all, number).thenApply(done -> Map.of()));
        }
        CompletableFuture<Command> merged = sendLock(brokerName, all, number);
        CompletableFuture<Map<MessageQueue, Long>> granted = merged.thenApply(this::granted);
        List<CompletableFuture<Map<MessageQueue, Long>>> results = new ArrayList<>();
        for (Change change : changes) {
            // An error may concern only another change, such as a missing right on its topic.
            results.add(merged.thenCompose(answer -> answer.code() == ResponseCode.SUCCESS || changes.size() == 1
                            ? granted
                            : sendLock(brokerName, change.queues(), number).thenApply(this::granted))
                    .thenApply(epochs -> change.queues().stream()
                            .filter(epochs::containsKey)
                            .collect(Collectors.toMap(queue -> queue, epochs::get)))
                    .whenComplete((epochs, failure) -> logFailure(brokerName, change.queues(), failure)));
        }
        return results;
    }

    private CompletableFuture<Command> sendLock(String brokerName, Set<MessageQueue> queues, long number) {
        byte[] body = body(queues);
        BrokerGroup group = runtime.routes().group(brokerName);
        // Send a heartbeat first, because brokers release the locks of an unregistered client.
        return heartbeats
                .whenTold(group.target())
                .thenRun(() -> requireNoUntrustedGrant(group))
                .thenCompose(told -> runtime.calls()
                        .call(
                                group,
                                () -> lockRequest(brokerName)
                                        .with(LockField.WITH_EPOCHS, "true")
                                        .with(LockField.NUMBER, number)
                                        .withBody(body),
                                TIMEOUT))
                .thenApply(answer -> requireRegistered(group, answer));
    }

    /** The leader also grants locks to a client that it takes for gone, and may release them at any moment. */
    private Command requireRegistered(BrokerGroup group, Command answer) {
        if (answer.code() == ResponseCode.SUCCESS && heartbeats.isCutOff(group)) {
            untrustedGrants.add(group.name());
            throw unregistered();
        }
        return answer;
    }

    /** One untrusted renewal protects a listener call in flight. Further renewals would keep the idle queues from other members. */
    private void requireNoUntrustedGrant(BrokerGroup group) {
        if (!heartbeats.isCutOff(group)) {
            untrustedGrants.remove(group.name());
        } else if (untrustedGrants.contains(group.name())) {
            throw unregistered();
        }
    }

    private static RequestFailedException unregistered() {
        return new RequestFailedException(
                ResponseCode.SYSTEM_BUSY, "no node has accepted a heartbeat since the disconnect");
    }

    private static void logFailure(String brokerName, Set<MessageQueue> queues, @Nullable Throwable failure) {
        if (failure != null
                && failure.getCause() instanceof RequestFailedException refusal
                && FetchFailures.isRefusal(refusal.code())) {
            LOG.warn(
                    "broker group {} refuses the locks of {}, so they are not consumed: {}",
                    brokerName,
                    queues.stream().map(MessageQueue::describe).collect(Collectors.joining(", ")),
                    refusal.getMessage());
        } else if (failure != null) {
            LOG.info("broker group {} grants no locks: {}", brokerName, failure.getMessage());
        }
    }

    private Map<MessageQueue, Long> granted(Command answer) {
        if (answer.code() != ResponseCode.SUCCESS) {
            throw new RequestFailedException(answer.code(), answer.code() + " " + answer.remark());
        }
        Namespace namespace = runtime.namespace();
        LockBatchResponse body = BodyCodec.decode(answer.body(), LockBatchResponse.class);
        Map<MessageQueue, Long> granted = new HashMap<>();
        body.lockOKMQSet().forEach(queue -> granted.put(namespace.inHere(queue), 0L));
        if (body.lockEpochs() != null) {
            body.lockEpochs().forEach(each -> granted.replace(namespace.inHere(each.queue()), each.epoch()));
        }
        return granted;
    }

    /**
     * Releases a lock, and completes at the first response or the timeout. After an error or a timeout, retries continue in
     * the background for a whole lease, and again after an outage. The next owner would otherwise wait until the lock expires.
     */
    CompletableFuture<Void> unlock(MessageQueue queue) {
        Change change = new Change(Set.of(queue), /* locks= */ false);
        return batcher.add(queue.brokerName(), change, RequestBatcher.LINGER_MILLIS)
                .handle((none, closed) -> null);
    }

    private CompletableFuture<Void> unlockForALease(String brokerName, Set<MessageQueue> queues, long number) {
        long deadline =
                ClientRuntime.monotonicMillis() + TIMEOUT.plus(LockTimes.LEASE).toMillis();
        return unlockUntil(brokerName, queues, number, deadline);
    }

    /** A lease does not run down while the broker group has no leader, so the lock outlasts any outage. */
    private void unlockAfterOutage(String brokerName, Set<MessageQueue> queues, long number) {
        BrokerGroup group = runtime.routes().group(brokerName);
        retryLater(() -> {
            if (group.isAvailable()) {
                var unused = unlockForALease(brokerName, queues, number);
            } else if (!group.isForgotten()) {
                unlockAfterOutage(brokerName, queues, number);
            }
        });
    }

    /** A retry keeps its number, so it cannot release a lock that this member has acquired since. */
    private CompletableFuture<Void> unlockUntil(
            String brokerName, Set<MessageQueue> queues, long number, long deadlineMillis) {
        return sendUnlock(brokerName, queues, number).handle((answer, failure) -> {
            if (answer == null || answer.code() != ResponseCode.SUCCESS) {
                LOG.info(
                        "the locks of {} stay for now: {}",
                        queues.stream().map(MessageQueue::describe).collect(Collectors.joining(", ")),
                        answer == null ? String.valueOf(failure) : answer.remark());
                boolean refused = answer != null && FetchFailures.isRefusal(answer.code());
                if (refused && queues.size() > 1) { // The refusal may concern only one topic.
                    for (MessageQueue queue : queues) {
                        var unused = unlockUntil(brokerName, Set.of(queue), number, deadlineMillis);
                    }
                } else if (!refused && ClientRuntime.monotonicMillis() < deadlineMillis) {
                    retryLater(() -> {
                        var unused = unlockUntil(brokerName, queues, number, deadlineMillis);
                    });
                } else if (answer == null) {
                    unlockAfterOutage(brokerName, queues, number);
                }
            }
            return null;
        });
    }

    private void retryLater(Runnable unlock) {
        try {
            var unused = runtime.timer().schedule(unlock, UNLOCK_RETRY_MILLIS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("closed: the brokers release the locks when the connections close");
        }
    }

    private CompletableFuture<Command> sendUnlock(String brokerName, Set<MessageQueue> queues, long number) {
        byte[] body = body(queues);
        return runtime.calls()
                .call(
                        runtime.routes().group(brokerName),
                        () -> Command.request(RequestCode.UNLOCK_BATCH_MQ)
                                .with(LockField.NUMBER, number)
                                .withBody(body),
                        TIMEOUT);
    }

    private byte[] body(Set<MessageQueue> queues) {
        Namespace namespace = runtime.namespace();
        Set<io.triadmq.protocol.body.MessageQueue> wire = new HashSet<>();
        queues.forEach(queue -> wire.add(namespace.onWire(queue)));
        return new LockBatchRequest(namespace.onWire(consumerGroup), runtime.clientId(), wire).toJson();
    }
}
