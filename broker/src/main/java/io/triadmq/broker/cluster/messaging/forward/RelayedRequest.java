package io.triadmq.broker.cluster.messaging.forward;

import io.triadmq.broker.state.Leadership;
import io.triadmq.protocol.command.BadRequestException;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.LongPolls;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.RequestSignature;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.command.TriadCode.SendField;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;
import io.triadmq.protocol.transport.RpcException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Tracks one client request while {@link RequestForwarder} tries to get it executed by the leader. As the request's
 * {@link Responder}, it inspects each response, and retries where that is safe. It also translates TriadMQ's response
 * codes for stock clients, the unmodified clients of RocketMQ.
 */
final class RelayedRequest implements Responder {
    /** RocketMQ's consumers wait 10 s longer than their long poll, and TriadMQ's wait over 15 s in all. */
    private static final Duration POP_AWAITED = Duration.ofSeconds(8);

    private final RequestForwarder requestForwarder;
    private final RequestHandler local;
    private final Connection connection;
    private final RetrySafety safety;
    private final Responder client;
    private final long arrivalNanos;

    /** Only {@link #tryShortenPop} replaces it. */
    private volatile Command request;

    /** Set once an attempt has an unknown outcome. The client must then never get the response "not executed". */
    private volatile boolean maybeExecuted;

    RelayedRequest(
            RequestForwarder requestForwarder,
            RequestHandler local,
            Connection connection,
            Command request,
            Responder client,
            long arrivalNanos) {
        this.requestForwarder = requestForwarder;
        this.local = local;
        this.connection = connection;
        this.request = request;
        this.safety = requestForwarder.safetyOf(request);
        this.client = client;
        this.arrivalNanos = arrivalNanos;
    }

    static boolean cameFromNode(Command request) {
        return request.fields().get(SendField.FORWARDED_FOR) != null;
    }

    Command request() {
        return request;
    }

    long arrivalNanos() {
        return arrivalNanos;
    }

    /**
     * Whether the request is a one-way offset commit. The leader buffers it without a response. It must be forwarded
     * one-way, because the leader would take the same fields in a two-way request for a reset.
     */
    boolean hasNoResponse() {
        return request.isOneWay() && safety == RetrySafety.OFFSET_UPDATE;
    }

    /** Finishes a request that {@linkplain #hasNoResponse has no response}, once it is buffered or written to the leader. */
    void handedOver() {
        client.respond(Command.response(request, ResponseCode.SUCCESS));
    }

    boolean isLongPoll() {
        return LongPolls.isLongPoll(request);
    }

    /**
     * Turns a pop's long poll into a request that does not wait for messages. Call it only while the request is not held.
     *
     * @return false if the request is no such long poll, or its consumer may have given up and would not get the leased messages
     */
    boolean tryShortenPop(long nowNanos) {
        boolean hasPollTime = request.code() == RequestCode.POP_MESSAGE
                || request.code() == RequestCode.PEEK_MESSAGE
                || request.code() == RequestCode.NOTIFICATION;
        boolean awaited = connection.isOpen() && nowNanos - arrivalNanos < POP_AWAITED.toNanos();
        if (!hasPollTime || !isLongPoll() || !awaited) {
            return false;
        }
        request = request.copy().with("pollTime", 0);
        return true;
    }

    int bytes() {
        return request.weight();
    }

    /**
     * Runs the local handler. Catches bad requests itself, because a held request runs on the timer thread, which would
     * not answer them.
     */
    void executeHere() {
        try {
            local.handle(connection, request, this);
            if (hasNoResponse()) {
                handedOver();
            }
        } catch (BadRequestException | IllegalArgumentException e) {
            respond(Command.response(request, ResponseCode.SYSTEM_ERROR, e.getMessage()));
        }
    }

    /** The answer of a handler, on this node or on the leader. */
    @Override
    public void respond(Command response) {
        boolean unknown = response.code() == TriadCode.OUTCOME_UNKNOWN;
        maybeExecuted |= unknown;
        if (response.code() == TriadCode.NOT_LEADER || (unknown && mayRetry() && !requestForwarder.isLate(this))) {
            requestForwarder.hold(this);
        } else {
            client.respond(translateForClient(
                    maybeExecuted && coversOnlyThisAttempt(response) ? inDoubt(response) : response));
        }
    }

    /**
     * Whether the response says nothing about earlier attempts. That is true of every refusal before the log. For a
     * send it is true of every error, because the broker remembers only stored messages; and for a recall, because the
     * broker forgets a recalled message at its delivery time. Other requests are idempotent, so the log's result covers
     * all attempts.
     */
    private boolean coversOnlyThisAttempt(Command response) {
        switch (response.code()) {
            case ResponseCode.SUCCESS:
            case TriadCode.OUTCOME_UNKNOWN:
                return false;
            case ResponseCode.SYSTEM_BUSY:
            case ResponseCode.FLOW_CONTROL:
            case ResponseCode.SERVICE_NOT_AVAILABLE:
                return true;
            default:
                return safety.errorCoversOneAttempt();
        }
    }

    private Command inDoubt(Command response) {
        return Command.response(
                request,
                TriadCode.OUTCOME_UNKNOWN,
                "an earlier attempt may have been executed; the last one was answered with code " + response.code()
                        + ": " + response.remark());
    }

    /** Copies the request for the leader, and adds the client's address, its user and a checksum. */
    Command toSend() {
        Command copy = request.copy();
        if (!cameFromNode(request)) {
            InetSocketAddress from = connection.remoteAddress();
            copy.with(SendField.FORWARDED_USER, request.fields().get(RequestSignature.ACCESS_KEY))
                    .with(SendField.FORWARDED_FOR, from.getAddress().getHostAddress() + ":" + from.getPort());
        }
        if (request.isOneWay() && !hasNoResponse()) {
            copy.withFlag(request.flag() & ~Command.FLAG_ONE_WAY).with(SendField.FORWARDED_ONE_WAY, "true");
        }
        return ForwardingChecksum.seal(copy);
    }

    /** Handles the leader's response, or the failure of the call. */
    void answered(@Nullable Command answer, @Nullable Throwable failure) {
        if (answer != null) {
            respond(Command.response(request, answer.code(), answer.remark())
                    .withFields(answer.fields())
                    .withBody(answer.body()));
            return;
        }
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        boolean notSent = cause instanceof RpcException rpc && rpc.kind() == RpcException.Kind.NOT_SENT;
        maybeExecuted |= !notSent;
        if (notSent || mayRetry()) {
            requestForwarder.hold(this);
        } else {
            respond(Command.response(
                    request, TriadCode.OUTCOME_UNKNOWN, "the leader did not answer: " + String.valueOf(cause)));
        }
    }

    void failWithoutLeader(Leadership.View view) {
        Command failure = maybeExecuted
                ? Command.response(request, TriadCode.OUTCOME_UNKNOWN, "no leader answered in time")
                : RequestForwarder.notLeader(request, view);
        client.respond(translateForClient(failure));
    }

    /** Fails the request because the forwarder is full or closing. */
    void failBusy(String reason) {
        int code = maybeExecuted ? TriadCode.OUTCOME_UNKNOWN : ResponseCode.SYSTEM_BUSY;
        client.respond(translateForClient(Command.response(request, code, reason)));
    }

    /** Whether a retry is safe: the request is idempotent, or the leader can detect the duplicate. */
    boolean mayRetry() {
        return safety.mayRetry(request);
    }

    /**
     * Whether the client has disconnected, and a late execution could undo a newer request. A node that was paused or
     * partitioned reads old requests after their client has given up or moved to another node.
     */
    boolean isOutdated() {
        return safety.isUnsafeWhenLate(request) && !request.isOneWay() && !connection.isOpen();
    }

    /**
     * Whether a follower should wait briefly, and check the client's connection again, before it forwards the request.
     */
    boolean waitsForDisconnect() {
        return safety.waitsForDisconnect(request);
    }

    /** Maps NOT_LEADER and OUTCOME_UNKNOWN to SERVICE_NOT_AVAILABLE for stock clients, which retry on that code. */
    private Command translateForClient(Command response) {
        if (response.code() != TriadCode.NOT_LEADER && response.code() != TriadCode.OUTCOME_UNKNOWN) {
            return response;
        }
        if (RequestForwarder.speaksTriad(request)) {
            return response;
        }
        if (response.code() == TriadCode.OUTCOME_UNKNOWN) {
            return Command.response(
                    request, ResponseCode.SERVICE_NOT_AVAILABLE, "the outcome is not known: " + response.remark());
        }
        return Command.response(
                        request,
                        ResponseCode.SERVICE_NOT_AVAILABLE,
                        "this broker group has no leader that can be reached; nothing was executed")
                .with(SendField.NOT_EXECUTED, "true");
    }
}
