package io.triadmq.broker.grpc.base;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Status;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;

/** Maps the {@link Outcome} of a service to the status in a gRPC response. */
public final class Statuses {
    public static final Status OK = of(Code.OK, "OK");

    /** Details quote what the client sent, which can be megabytes. */
    private static final int MAX_DETAIL_CHARS = 1000;

    private Statuses() {}

    public static Status of(Code code, String detail) {
        return Status.newBuilder().setCode(code).setMessage(shortened(detail)).build();
    }

    /** Only an unknown outcome gets PROXY_TIMEOUT. Every other failure means that nothing was executed. */
    public static Status of(Outcome<?> outcome) {
        return outcome.match(
                done -> OK,
                refused -> of(codeOf(refused.cause()), refused.detail()),
                notLeader -> of(
                        Code.HA_NOT_AVAILABLE,
                        "the broker group has no leader that can be reached; nothing was executed"),
                unknown -> of(Code.PROXY_TIMEOUT, "the outcome is not known: " + unknown.detail()));
    }

    public static Code codeOf(Cause cause) {
        return switch (cause) {
            case INVALID_REQUEST, INVALID_PARAMETER, ILLEGAL_MESSAGE, ILLEGAL_OPERATION, STALE_CHANGE ->
                Code.BAD_REQUEST;
            case FORBIDDEN -> Code.FORBIDDEN;
            case NO_SUCH_TOPIC -> Code.TOPIC_NOT_FOUND;
            case NO_SUCH_GROUP -> Code.CONSUMER_GROUP_NOT_FOUND;
            case NO_SUCH_USER -> Code.NOT_FOUND;
            case INVALID_FILTER -> Code.ILLEGAL_FILTER_EXPRESSION;
            case NOT_LEASED -> Code.INVALID_RECEIPT_HANDLE;
            case UNSUPPORTED -> Code.NOT_IMPLEMENTED;
            case OVERLOADED, OVER_QUOTA -> Code.TOO_MANY_REQUESTS;
            case NO_SUBSCRIPTION, NOT_READY, READ_FAILED, DISK_FULL, LAYOUT_CHANGING, LAYOUT_CHANGED ->
                Code.INTERNAL_SERVER_ERROR;
        };
    }

    static String shortened(String detail) {
        return detail.length() <= MAX_DETAIL_CHARS ? detail : detail.substring(0, MAX_DETAIL_CHARS) + "...";
    }
}
