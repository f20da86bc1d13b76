package io.triadmq.broker.remoting.send;

import io.triadmq.broker.remoting.base.Responses;
import io.triadmq.broker.service.messaging.produce.RetryRequest;
import io.triadmq.broker.service.messaging.produce.RetryResult;
import io.triadmq.broker.service.messaging.produce.RetryService;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.HeaderFields;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode.SendBackField;
import io.triadmq.protocol.internal.explain.FailureReport;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;

/**
 * CONSUMER_SEND_MSG_BACK: schedules another delivery of a message that a consumer failed to process.
 *
 * <p>If the request's {@code maxReconsumeTimes} is -1 or missing, the consumer group's limit of retries applies.
 */
final class SendBackHandler implements RequestHandler {
    private final RetryService retries;

    SendBackHandler(RetryService retries) {
        this.retries = retries;
    }

    @Override
    public void handle(Connection connection, Command request, Responder responder) {
        HeaderFields fields = request.fields();
        RetryRequest retry = new RetryRequest(
                fields.required("group"),
                fields.requiredLong("offset"),
                fields.intOr("delayLevel", 0),
                fields.longOr(SendBackField.DELAY_MILLIS, -1),
                fields.intOr("maxReconsumeTimes", -1),
                FailureReport.in(fields));
        retries.sendBack(
                retry, outcome -> responder.respond(Responses.of(request, outcome, result -> encode(request, result))));
    }

    private static Command encode(Command request, RetryResult result) {
        return switch (result) {
            case SCHEDULED -> Command.response(request, ResponseCode.SUCCESS);
            case MESSAGE_GONE ->
                Command.response(
                                request,
                                ResponseCode.SYSTEM_ERROR,
                                "look message by offset failed, "
                                        + request.fields().get("offset"))
                        .with(SendBackField.GONE, "true");
        };
    }
}
