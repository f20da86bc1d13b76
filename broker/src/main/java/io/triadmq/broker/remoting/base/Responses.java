package io.triadmq.broker.remoting.base;

import io.triadmq.broker.cluster.messaging.forward.RequestForwarder;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.command.TriadCode.SendField;
import java.util.function.Function;

/**
 * Encodes the {@link Outcome} of a service as a response frame. "Not leader" and "unknown" get TriadMQ's own codes
 * here; {@link RequestForwarder} retries where that is safe, and translates the rest for RocketMQ's own clients.
 */
public final class Responses {
    private Responses() {}

    /** @param whenDone encodes the result of an executed request */
    public static <T> Command of(Command request, Outcome<T> outcome, Function<T, Command> whenDone) {
        return outcome.match(
                whenDone,
                refused -> refusal(request, refused.cause(), refused.detail()),
                notLeader -> RequestForwarder.notLeader(request, notLeader.leaderAddress()),
                unknown -> Command.response(request, TriadCode.OUTCOME_UNKNOWN, unknown.detail()));
    }

    /** For a request whose success has no fields and no body. */
    public static Command of(Command request, Outcome<?> outcome) {
        return of(request, outcome, value -> Command.response(request, ResponseCode.SUCCESS));
    }

    public static Command refusal(Command request, Cause cause, String detail) {
        Command response = Command.response(request, codeOf(cause), detail);
        return cause == Cause.DISK_FULL || cause == Cause.NOT_READY
                ? response.with(SendField.NOT_EXECUTED, "true")
                : response;
    }

    private static int codeOf(Cause cause) {
        return switch (cause) {
            case INVALID_REQUEST -> ResponseCode.SYSTEM_ERROR;
            case INVALID_PARAMETER -> ResponseCode.INVALID_PARAMETER;
            case ILLEGAL_MESSAGE -> ResponseCode.MESSAGE_ILLEGAL;
            case FORBIDDEN -> ResponseCode.NO_PERMISSION;
            case NO_SUCH_TOPIC -> ResponseCode.TOPIC_NOT_EXIST;
            case NO_SUCH_GROUP -> ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST;
            case NO_SUCH_USER -> ResponseCode.USER_NOT_EXIST;
            case ILLEGAL_OPERATION -> ResponseCode.ILLEGAL_OPERATION;
            case STALE_CHANGE -> TriadCode.STALE_CHANGE;
            case NO_SUBSCRIPTION -> ResponseCode.SUBSCRIPTION_NOT_EXIST;
            case INVALID_FILTER -> ResponseCode.SUBSCRIPTION_PARSE_FAILED;
            case NOT_LEASED -> ResponseCode.NO_MESSAGE;
            case UNSUPPORTED -> ResponseCode.REQUEST_CODE_NOT_SUPPORTED;
            case NOT_READY, READ_FAILED -> ResponseCode.SYSTEM_ERROR;
            case LAYOUT_CHANGED -> TriadCode.LAYOUT_CHANGED;
            case OVERLOADED, LAYOUT_CHANGING -> ResponseCode.SYSTEM_BUSY;
            case OVER_QUOTA -> ResponseCode.FLOW_CONTROL;
            case DISK_FULL -> ResponseCode.SERVICE_NOT_AVAILABLE;
        };
    }
}
