package io.triadmq.chaos.workload.log;

import io.triadmq.chaos.checker.consensus.ReplicasIdentical;
import io.triadmq.chaos.checker.facts.LogFacts;
import io.triadmq.chaos.checker.log.BytesIntact;
import io.triadmq.chaos.history.ClientProcess;
import io.triadmq.chaos.history.HistoryWriter;
import io.triadmq.chaos.history.Keyword;
import io.triadmq.chaos.history.MicroOp;
import io.triadmq.chaos.history.TestBody;
import io.triadmq.chaos.workload.base.ReplicaAddress;
import io.triadmq.chaos.workload.base.UnreadableException;
import io.triadmq.client.MessageQueue;
import io.triadmq.protocol.command.BadRequestException;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.PullField;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.SerializeType;
import io.triadmq.protocol.message.StoredMessage;
import io.triadmq.protocol.transport.RpcClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads queues directly from each replica at the end of a run, to detect replicas that differ. Each pull names its
 * replica, and only a response that confirms the name counts. Thread-safe.
 */
final class ReplicaReader {
    private static final int BATCH_MESSAGES = 512;
    private static final int BATCH_BYTES = 1 << 20;
    private static final int MAX_BODY_BYTES = 16 << 20;
    private static final int FLAG_SUBSCRIPTION = 4;
    private static final Duration PULL_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(1);
    private static final long RETRY_MILLIS = 100;

    private final RpcClient rpc;
    private final String consumerGroup;
    private final boolean mayBeDown;

    /**
     * @param rpc is not closed by this class
     * @param mayBeDown whether the messages of a node that answers with errors count as unknown instead of lost. Those of a
     *     silent node are always unknown.
     */
    ReplicaReader(RpcClient rpc, String consumerGroup, boolean mayBeDown) {
        this.rpc = rpc;
        this.consumerGroup = consumerGroup;
        this.mayBeDown = mayBeDown;
    }

    /**
     * Reads every queue of the node's broker group in full, and records a checksum of each.
     *
     * @param queues by key; those of other broker groups are skipped
     * @param ends the expected end offsets, by key
     * @param timeout the longest wait without progress
     */
    void read(
            ReplicaAddress node,
            List<MessageQueue> queues,
            Map<Integer, Long> ends,
            HistoryWriter history,
            Duration timeout)
            throws InterruptedException, UnreadableException {
        ClientProcess process = history.newProcess();
        List<Integer> keys = new ArrayList<>(ends.keySet());
        keys.removeIf(key -> !queues.get(key).brokerName().equals(node.group()));
        Map<String, Object> extras = Map.of("seek-to-beginning?", true, LogFacts.NODE, node.name());
        process.invoke("assign", keys, extras);
        process.ok(keys, extras);
        Map<String, Object> digests = new LinkedHashMap<>();
        Duration left = timeout;
        for (int key : keys) {
            long end = ends.getOrDefault(key, 0L);
            CRC32C crc = new CRC32C();
            long read;
            try {
                read = readQueue(node, key, queues.get(key), end, process, crc, left);
            } catch (UnreadableException e) {
                history.nemesis(LogFacts.UNREAD, node.name());
                throw e;
            }
            // After one incomplete queue the node is unlikely to catch up, so wait only briefly.
            left = read < end ? SHORT_TIMEOUT : left;
            digests.put("messages of queue " + key, Long.toHexString(crc.getValue()) + " over " + read);
        }
        process.invoke("poll", MicroOp.poll());
        process.ok(
                MicroOp.polled(Map.of()),
                Map.of(
                        LogFacts.NODE,
                        node.name(),
                        ReplicasIdentical.GROUP,
                        node.group(),
                        ReplicasIdentical.DIGESTS,
                        digests));
    }

    private long readQueue(
            ReplicaAddress node,
            int key,
            MessageQueue queue,
            long end,
            ClientProcess process,
            CRC32C crc,
            Duration timeout)
            throws InterruptedException, UnreadableException {
        long next = 0;
        long progress = System.nanoTime();
        while (next < end) {
            process.invoke("poll", MicroOp.poll());
            String failure;
            boolean endsHere = false;
            boolean silent = false;
            try {
                Command answer = rpc.invoke(node.address(), pull(node, queue, next), PULL_TIMEOUT)
                        .get();
                byte[] body = answer.body();
                boolean own = node.nodeId().equals(answer.fields().get(PullField.REPLICA));
                if (own && answer.code() == ResponseCode.SUCCESS && body != null) {
                    crc.update(body);
                    List<StoredMessage> messages;
                    try {
                        messages = StoredMessage.decodeAll(body);
                    } catch (BadRequestException e) {
                        noteMalformed(place(next, key, node) + ": " + e.getMessage(), node, process);
                        return next; // where the next record begins is unknown
                    }
                    next = note(key, messages, node, process);
                    progress = System.nanoTime();
                    continue;
                }
                endsHere = own && answer.fields().longOr("maxOffset", Long.MAX_VALUE) <= next;
                failure = answer.code() == ResponseCode.SUCCESS
                        ? "the response is not from this node's own copy"
                        : "code " + answer.code() + " " + answer.remark();
            } catch (ExecutionException e) {
                failure = String.valueOf(e.getCause());
                silent = true;
            }
            process.fail(List.of(Keyword.of("pull"), failure));
            if (System.nanoTime() - progress > timeout.toNanos()) {
                if (silent || (mayBeDown && !endsHere)) {

                    throw new UnreadableException(place(next, key, node) + ": " + failure);
                }
                return next; // the checkers report the missing messages
            }
            TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
        }
        return next;
    }

    private Command pull(ReplicaAddress node, MessageQueue queue, long offset) {
        return Command.request(RequestCode.PULL_MESSAGE)
                .withSerializeType(SerializeType.BINARY)
                .with("consumerGroup", consumerGroup)
                .with("topic", queue.topic())
                .with("queueId", queue.queueId())
                .with("queueOffset", offset)
                .with("maxMsgNums", BATCH_MESSAGES)
                .with("maxMsgBytes", BATCH_BYTES)
                .with("sysFlag", FLAG_SUBSCRIPTION)
                .with("commitOffset", 0)
                .with("suspendTimeoutMillis", 0)
                .with("subscription", "*")
                .with("subVersion", 0)
                .with("expressionType", "TAG")
                .with(PullField.REPLICA, node.nodeId());
    }

    /** Records the messages in the history, and returns the next offset. */
    private static long note(int key, List<StoredMessage> messages, ReplicaAddress node, ClientProcess process) {
        List<List<Long>> pairs = new ArrayList<>(messages.size());
        List<Object> corrupt = new ArrayList<>();
        long next = 0;
        for (StoredMessage message : messages) {
            next = message.queueOffset() + 1;
            Long value = valueOf(message);
            if (value == null) {
                corrupt.add(place(message.queueOffset(), key, node));
            } else {
                pairs.add(List.of(message.queueOffset(), value));
            }
        }
        Map<String, Object> extras = new LinkedHashMap<>();
        extras.put(LogFacts.NODE, node.name());
        if (!corrupt.isEmpty()) {
            extras.put(BytesIntact.CORRUPT, corrupt);
        }
        process.ok(MicroOp.polled(Map.of((long) key, pairs)), extras);
        return next;
    }

    /** Returns null if the body is corrupt. */
    private static @Nullable Long valueOf(StoredMessage message) {
        try {
            return TestBody.value(message.body(MAX_BODY_BYTES));
        } catch (BadRequestException e) {
            // The body cannot be decompressed.
            return null;
        }
    }

    private static void noteMalformed(String what, ReplicaAddress node, ClientProcess process) {
        process.ok(MicroOp.polled(Map.of()), Map.of(LogFacts.NODE, node.name(), BytesIntact.CORRUPT, List.of(what)));
    }

    private static String place(long offset, int key, ReplicaAddress node) {
        return "offset " + offset + " of queue " + key + " on " + node.name();
    }
}
