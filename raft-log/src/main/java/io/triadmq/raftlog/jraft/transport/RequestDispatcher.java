package io.triadmq.raftlog.jraft.transport;

import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.Message;
import io.triadmq.raftlog.PeerCompression;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Verifies and decodes a request on the event loop, and hands it to the thread of its processor. Thread-safe. */
final class RequestDispatcher {
    final BodyBuffers buffers = new BodyBuffers(BodyBuffers.DIRECT_BYTES);

    final @Nullable PeerCompression compression;

    private final Map<String, RpcProcessor<?>> processors = new ConcurrentHashMap<>();

    RequestDispatcher(@Nullable PeerCompression compression) {
        this.compression = compression;
    }

    void register(RpcProcessor<?> processor) {
        processors.put(processor.interest(), processor);
    }

    /** @param release runs once, when the frame's bytes are no longer needed */
    void dispatch(Frame frame, InboundConnection from, Runnable release) {
        int status = frame.isDropped ? Frame.BUSY : start(frame, from, release);
        if (status != Frame.OK) {
            release.run();
            from.refuse(frame.id, status);
        }
    }

    @SuppressWarnings("unchecked") // a processor is registered under the class of its request
    private int start(Frame frame, InboundConnection from, Runnable release) {
        String name = frame.typeName();
        RequestType type = RequestType.named(name);
        RpcProcessor<Object> processor = (RpcProcessor<Object>) processors.get(name);
        if (type == null || processor == null) {
            CorruptMessages.report("a request", from.remoteAddress(), "the name of its type is unknown");
            return Frame.UNKNOWN_TYPE;
        }
        try {
            Message request = frame.decode(type.request());
            int expandedBytes = CompressedEntries.expandedBytes(request);
            return expandedBytes == 0
                    ? execute(processor, request, frame, from, release)
                    : executeExpanded(processor, (AppendEntriesRequest) request, expandedBytes, frame, from, release);
        } catch (IOException e) {
            CorruptMessages.report(type.request().getClass().getSimpleName(), from.remoteAddress(), Sockets.reason(e));
            return Frame.CORRUPT;
        }
    }

    /** The expanded bytes count towards the budget of requests, beside the frame's. */
    private int executeExpanded(
            RpcProcessor<Object> processor,
            AppendEntriesRequest request,
            int bytes,
            Frame frame,
            InboundConnection from,
            Runnable release)
            throws IOException {
        ByteBudget budget = from.requestBytes();
        if (!budget.tryAcquire(bytes)) {
            return Frame.BUSY;
        }
        AtomicInteger held = new AtomicInteger(bytes);
        int status = Frame.CORRUPT;
        try {
            status = execute(processor, CompressedEntries.expand(request, compression), frame, from, () -> {
                budget.release(held.getAndSet(0));
                release.run();
            });
            return status;
        } finally {
            if (status != Frame.OK) {
                budget.release(held.getAndSet(0));
            }
        }
    }

    private static int execute(
            RpcProcessor<Object> processor, Message request, Frame frame, InboundConnection from, Runnable release) {
        RpcProcessor.ExecutorSelector selector = processor.executorSelector();
        Executor executor = selector == null ? processor.executor() : selector.select(processor.interest(), request);
        long arrived = System.nanoTime();
        try {
            executor.execute(() -> {
                try {
                    if (!hasExpired(frame, arrived)) {
                        processor.handleRequest(new Exchange(from, frame.id), request);
                    }
                } finally {
                    release.run();
                }
            });
            return Frame.OK;
        } catch (RejectedExecutionException full) {
            return Frame.BUSY;
        }
    }

    /** The sender has given up on a request that waited here for its whole timeout. */
    private static boolean hasExpired(Frame request, long arrivedNanos) {
        return request.timeoutOrStatus > 0
                && System.nanoTime() - arrivedNanos > TimeUnit.MILLISECONDS.toNanos(request.timeoutOrStatus);
    }

    private record Exchange(InboundConnection connection, int id) implements RpcContext {
        @Override
        public void sendResponse(Object response) {
            connection.respond(id, (Message) response);
        }

        @Override
        public Connection getConnection() {
            return connection;
        }

        @Override
        public String getRemoteAddress() {
            return connection.remoteAddress();
        }
    }
}
