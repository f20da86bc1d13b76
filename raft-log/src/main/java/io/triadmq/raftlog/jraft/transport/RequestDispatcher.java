package io.triadmq.raftlog.jraft.transport;

import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.google.protobuf.Message;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** Verifies and decodes a request on the event loop, and hands it to the thread of its processor. Thread-safe. */
final class RequestDispatcher {
    final BodyBuffers buffers = new BodyBuffers(BodyBuffers.DIRECT_BYTES);

    private final Map<String, RpcProcessor<?>> processors = new ConcurrentHashMap<>();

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
        Message request;
        try {
            request = frame.decode(type.request());
        } catch (IOException e) {
            CorruptMessages.report(type.request().getClass().getSimpleName(), from.remoteAddress(), Sockets.reason(e));
            return Frame.CORRUPT;
        }
        RpcProcessor.ExecutorSelector selector = processor.executorSelector();
        Executor executor = selector == null ? processor.executor() : selector.select(name, request);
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
