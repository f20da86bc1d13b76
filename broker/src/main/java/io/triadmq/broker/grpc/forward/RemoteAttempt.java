package io.triadmq.broker.grpc.forward;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Context;
import io.grpc.Metadata;
import io.triadmq.broker.grpc.base.Call;
import io.triadmq.broker.grpc.base.CallRefusal;
import io.triadmq.broker.grpc.base.FailureTrailers;
import io.triadmq.broker.grpc.base.Rpc;
import io.triadmq.broker.service.outcome.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Forwards a client's call to another node as one gRPC call, and classifies a failure. A call that never reached a
 * connection ends as "not leader", so a retry is safe. A call that may have been sent and got no answer has an unknown
 * outcome. The listener methods run on an event loop.
 */
final class RemoteAttempt<Q, A> extends ClientCall.Listener<Object> implements ForwardAttempt<A> {
    /** The other node's deadline is this much earlier, so that the client still gets a status from this node. */
    private static final long DEADLINE_MARGIN_MILLIS = 50;

    private final PeerChannels channels;
    private final NextHop.Node node;
    private final Rpc<Q, A> rpc;
    private final Call call;
    private final Q request;
    private final Context.CancellableContext context = Context.ROOT.withCancellation();
    private final CompletableFuture<Outcome<A>> result = new CompletableFuture<>();
    private final List<Object> responses = new ArrayList<>(1);

    /** Whether a connection has taken the call. Until then, the other node cannot have seen it. */
    private volatile boolean maybeSent;

    private volatile @Nullable String connectProblem;

    RemoteAttempt(PeerChannels channels, NextHop.Node node, Rpc<Q, A> rpc, Call call, Q request) {
        this.channels = channels;
        this.node = node;
        this.rpc = rpc;
        this.call = call;
        this.request = request;
    }

    @Override
    public CompletableFuture<Outcome<A>> start() {
        CallOptions options = CallOptions.DEFAULT.withStreamTracerFactory(new SendTracer());
        long remaining = call.remainingMillis();
        if (remaining != Long.MAX_VALUE) {
            options = options.withDeadlineAfter(
                    Math.max(remaining / 2, remaining - DEADLINE_MARGIN_MILLIS), TimeUnit.MILLISECONDS);
        }
        ClientCall<Q, Object> sent = channels.start(node, call.origin(), rpc.method(), options, context, this);
        sent.sendMessage(request);
        sent.halfClose();
        return result;
    }

    @Override
    public void cancel() {
        context.cancel(null);
    }

    @Override
    public @Nullable String connectProblem() {
        return connectProblem;
    }

    @Override
    public void onMessage(Object response) {
        responses.add(response);
    }

    @Override
    public void onClose(io.grpc.Status status, Metadata trailers) {
        context.close();
        try {
            result.complete(outcomeOf(status, trailers));
        } catch (CallRefusal refusal) {
            result.completeExceptionally(refusal);
        }
    }

    private Outcome<A> outcomeOf(io.grpc.Status status, Metadata trailers) {
        if (status.isOk() && !responses.isEmpty()) {
            return Outcome.done(rpc.answerOf(responses));
        }
        Outcome<A> failure = FailureTrailers.read(trailers);
        if (failure != null) {
            return failure;
        }
        Throwable cause = status.getCause();
        String reason = status.getCode() + ": " + (cause == null ? status.getDescription() : cause.getMessage());
        if (maybeSent) {
            return new Outcome.Unknown<>("the node at " + node + " did not answer (" + reason + ")");
        }
        connectProblem = "the gRPC port " + node + " cannot be reached (" + reason + ")";
        return new Outcome.NotLeader<>(null);
    }

    private final class SendTracer extends ClientStreamTracer.Factory {
        @Override
        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new ClientStreamTracer() {
                @Override
                public void streamCreated(Attributes transport, Metadata sentHeaders) {
                    maybeSent = true;
                }
            };
        }
    }
}
