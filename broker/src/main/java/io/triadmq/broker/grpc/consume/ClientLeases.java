package io.triadmq.broker.grpc.consume;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.MessageQueue;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.Settings;
import io.triadmq.broker.grpc.base.Call;
import io.triadmq.broker.grpc.base.CallRefusal;
import io.triadmq.broker.grpc.base.SdkProfile;
import io.triadmq.broker.grpc.base.SdkTrait;
import io.triadmq.broker.grpc.session.GrpcSession;
import io.triadmq.protocol.env.Environment;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Limits and renews the leases of the clients that are connected to this node.
 *
 * <p>A lease is a consumer's time-limited hold on one received message, which is invisible to other consumers
 * meanwhile. gRPC's PushConsumers expect the server to renew it until they acknowledge the message.
 *
 * <p>The client's node does this, and not the leader, because only it knows whether the client is alive. So a change of
 * leader does not interrupt the renewal. Thread-safe; never blocks.
 *
 * <p>A PushConsumer's leases are renewed for up to 3 hours. Its unacknowledged messages are delivered again at these
 * times:
 *
 * <ul>
 *   <li>When it closes: at once, and the attempt does not count. For a FIFO consumer other than Java 5.2 or later,
 *       after 30 s, so that a running listener can end first.
 *   <li>If the connection breaks during a response: after 1 s with the retry of the Java 5.2.2 or Python SDK, and
 *       otherwise after 30 s.
 *   <li>If the leader dies during a response: after the election.
 *   <li>If the consumer's process dies: after at most 36 s. If it hangs: after at most 151 s.
 *   <li>If the connected node stops: after 20 to 30 s, unless the consumer acknowledges them through another node.
 * </ul>
 */
final class ClientLeases {
    /** The SDKs' PushConsumers hold at most 4,096 messages by default. */
    static final int MAX_PER_CLIENT = 16_384;

    /** Of about 200 bytes each, so up to 1/16 of the heap. */
    private final int maxPerNode = 4 * Environment.current().tableSize(125_000, 200);

    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A client whose leases have grown by this many is checked, long before it reaches its limit. */
    private static final int CHECK_GROWTH = MAX_PER_CLIENT / 4;

    /** A PushConsumer has one receive at a time for each of these. */
    private record PolledQueue(String topic, String brokerGroup, int id) {
        static PolledQueue of(ReceiveMessageRequest request) {
            MessageQueue queue = request.getMessageQueue();
            return new PolledQueue(queue.getTopic().getName(), queue.getBroker().getName(), queue.getId());
        }
    }

    private static final class Client {
        final LeaseTable leases = new LeaseTable();
        final AtomicLong finishedMessages = new AtomicLong();

        /** The responses that no receive has followed yet. */
        final Map<PolledQueue, SentResponse> lastResponses = new ConcurrentHashMap<>();

        /** Has the credentials for calls on the client's behalf. */
        volatile Call call;

        /** Whether a receive was refused since the last check. */
        volatile boolean refused;

        /** Owned by the timer thread. */
        long checkedNanos = System.nanoTime() - CHECK_NANOS;

        /** The fewest leases since the last check. Owned by the timer thread. */
        int fewestLeases;

        Client(Call call) {
            this.call = call;
        }
    }

    private final RenewalCalls calls;
    private final Predicate<String> isOrdered;
    private final Map<GrpcSession, Client> clients = new ConcurrentHashMap<>();

    /** As of the last sweep. */
    private volatile int total;

    /** @param isOrdered whether a consumer group consumes in order */
    ClientLeases(RenewalCalls calls, Predicate<String> isOrdered) {
        this.isOrdered = isOrdered;
        this.calls = calls;
    }

    /** @throws CallRefusal if the client may receive no more messages until it has acknowledged some */
    void requireRoom(GrpcSession session) {
        Client client = clients.get(session);
        int held = client == null ? 0 : client.leases.size();
        // On a full node, a client that holds nothing still gets one batch at a time.
        if (client != null && (held >= MAX_PER_CLIENT || (held > 0 && total >= maxPerNode))) {
            client.refused = true;
            throw new CallRefusal(
                    Code.TOO_MANY_REQUESTS,
                    "the client holds " + held + " unacknowledged messages; the limits are " + MAX_PER_CLIENT
                            + " per client and " + maxPerNode + " per node");
        }
    }

    /** Learns from a new receive what became of the response before it. */
    void receiving(GrpcSession session, Call call, ReceiveMessageRequest request) {
        Client client = clients.get(session);
        SentResponse last = client == null ? null : client.lastResponses.remove(PolledQueue.of(request));
        if (client != null && last != null) {
            last.followedBy(call, request.getAttemptId(), session.brokenStreams(), client.finishedMessages.get());
        }
    }

    void add(
            GrpcSession session,
            Call call,
            ReceiveMessageRequest request,
            ConsumedTopic consumed,
            List<ReceiptHandle> handles) {
        Client client = clients.computeIfAbsent(session, key -> new Client(call));
        client.call = call;
        SentResponse response =
                new SentResponse(call, request.getAttemptId(), session.brokenStreams(), client.finishedMessages.get());
        if (request.getAutoRenew() && client.lastResponses.size() < PendingReceives.MAX_PER_CLIENT) {
            client.lastResponses.put(PolledQueue.of(request), response);
        }
        client.leases.add(consumed, handles, ReceiveTimes.leaseMillis(request), System.nanoTime(), response);
    }

    void remove(GrpcSession session, ConsumedTopic consumed, ReceiptHandle handle) {
        Client client = clients.get(session);
        SentResponse response = client == null ? null : client.leases.remove(consumed, handle);
        if (client != null && response != null) {
            response.confirm();
            client.finishedMessages.incrementAndGet();
        }
    }

    /**
     * Ends the renewal for a closed session. A PushConsumer that has left gives its messages back. FIFO messages wait
     * one more lease if its listener may still run, because another member would overtake that listener. A client that is only
     * gone may have moved to another node and still work on them, so its leases run out.
     */
    void closed(GrpcSession session) {
        Client client = clients.remove(session);
        if (client != null && session.hasLeft()) {
            client.leases.matching(ReceiptHandle::isRenewed).forEach((consumed, handles) -> {
                if (isOrdered.test(consumed.group()) && !waitsForListeners(session.settings())) {
                    calls.releaseAfterOneLease(client.call, consumed, handles);
                } else {
                    calls.release(client.call, consumed, handles);
                }
            });
        }
    }

    static boolean waitsForListeners(@Nullable Settings settings) {
        return settings != null && SdkProfile.of(settings.getUserAgent()).has(SdkTrait.WAITS_FOR_LISTENERS);
    }

    /** Starts the renewals that are due. Timer thread only. */
    void sweep() {
        long now = System.nanoTime();
        int sum = 0;
        for (Map.Entry<GrpcSession, Client> entry : clients.entrySet()) {
            Client client = entry.getValue();
            if (entry.getKey().isOpen()) {
                renew(entry.getKey(), client, now);
                check(client, now);
                sum += client.leases.size();
            } else {
                closed(entry.getKey());
            }
        }
        total = sum;
    }

    private void renew(GrpcSession session, Client client, long now) {
        int brokenStreams = session.brokenStreams();
        client.leases
                .takeDue(now, response -> response.mayBeLost(session.remoteAddress(), brokenStreams))
                .forEach((consumed, handles) -> calls.renew(
                        client.call,
                        consumed,
                        handles,
                        (handle, result) -> client.leases.renewed(consumed, handle, result, System.nanoTime())));
    }

    /** A client may have acknowledged messages through another node. The leader knows. */
    private void check(Client client, long now) {
        int held = client.leases.size();
        client.fewestLeases = Math.min(client.fewestLeases, held);
        // Ask the leader only if the leases have grown a lot, or once a second while receives are refused.
        if (held - client.fewestLeases <= CHECK_GROWTH
                && (!client.refused || now - client.checkedNanos < CHECK_NANOS)) {
            return;
        }
        client.fewestLeases = held;
        client.refused = false;
        client.checkedNanos = now;
        client.leases
                .matching(handle -> true)
                .forEach((consumed, handles) -> calls.check(client.call, consumed, handles, (handle, result) -> {
                    if (result == RenewalCalls.Result.ENDED) {
                        client.leases.remove(consumed, handle);
                    }
                }));
    }
}
