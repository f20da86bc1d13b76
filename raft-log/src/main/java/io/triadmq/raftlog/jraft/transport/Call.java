package io.triadmq.raftlog.jraft.transport;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** A request in flight. It ends once, and its callback runs on the callback's executor. The event loop owns this object. */
final class Call {
    final int id;
    final long startNanos = System.nanoTime();
    private final RequestType type;
    private final InvokeCallback callback;

    /** Null once the connection has taken it. */
    @Nullable
    ByteBuf unsent;

    @Nullable
    Future<?> timeout;

    Call(int id, RequestType type, InvokeCallback callback, ByteBuf frame) {
        this.id = id;
        this.type = type;
        this.callback = callback;
        this.unsent = frame;
    }

    /** The content of a refusal is never read. An older node puts a Hessian object there. */
    void answered(Frame response, Endpoint from) {
        switch (response.timeoutOrStatus) {
            case Frame.OK -> end(decode(response, from), null);
            case Frame.BUSY -> fail(new RemotingException(from + " is busy"));
            case Frame.CORRUPT -> fail(new RemotingException(from + " found the request corrupt"));
            default -> fail(new RemotingException(from + " refused the request, status " + response.timeoutOrStatus));
        }
    }

    /** A corrupt response reaches JRaft as an error, after which it retries. */
    private Message decode(Frame response, Endpoint from) {
        Message prototype = type.responseNamed(response.typeName());
        String problem = "the name of its type is unknown";
        if (prototype != null) {
            try {
                return response.decode(prototype);
            } catch (IOException e) {
                problem = Sockets.reason(e);
            }
        }
        return ErrorResponse.newBuilder()
                .setErrorCode(RaftError.EAGAIN.getNumber())
                .setErrorMsg(CorruptMessages.report(type.response().getClass().getSimpleName(), from, problem))
                .build();
    }

    void fail(RemotingException failure) {
        end(null, failure);
    }

    private void end(@Nullable Message response, @Nullable RemotingException failure) {
        if (timeout != null) {
            timeout.cancel(false);
        }
        Runnable task = () -> callback.complete(response, failure);
        Executor executor = callback.executor();
        try {
            (executor == null ? ForkJoinPool.commonPool() : executor).execute(task);
        } catch (RejectedExecutionException fullOrStopped) {
            // A replicator waits for ever for a callback that is lost.
            ForkJoinPool.commonPool().execute(task);
        }
    }
}
