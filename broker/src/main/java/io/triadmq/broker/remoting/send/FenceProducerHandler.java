package io.triadmq.broker.remoting.send;

import io.triadmq.broker.remoting.base.Responses;
import io.triadmq.broker.service.messaging.produce.FenceRequest;
import io.triadmq.broker.service.messaging.produce.FenceResult;
import io.triadmq.broker.service.messaging.produce.ProduceService;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.HeaderFields;
import io.triadmq.protocol.command.OffsetRuns;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.command.TriadCode.SendField;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;

/**
 * Handles FENCE_PRODUCER, with which TriadMQ's idempotent producer settles sends whose outcome it does not know. The
 * request starts a new epoch of the producer on one queue, so the broker refuses any late send of the old epoch. The
 * response says up to which sequence number the sends were stored.
 */
final class FenceProducerHandler implements RequestHandler {
    private final ProduceService produce;

    FenceProducerHandler(ProduceService produce) {
        this.produce = produce;
    }

    @Override
    public void handle(Connection connection, Command request, Responder responder) {
        HeaderFields fields = request.fields();
        long producerId = fields.requiredLong(SendField.PRODUCER_ID);
        int epoch = fields.requiredInt(SendField.PRODUCER_EPOCH);
        FenceRequest fence = new FenceRequest(
                fields.required("topic"),
                fields.requiredInt("queueId"),
                producerId,
                epoch,
                fields.booleanOr(SendField.HALF, false),
                fields.longOr(SendField.SEQUENCE, -1));
        produce.fence(
                fence, outcome -> responder.respond(Responses.of(request, outcome, result -> encode(request, result))));
    }

    private static Command encode(Command request, FenceResult result) {
        return switch (result) {
            case FenceResult.Started started ->
                Command.response(request, ResponseCode.SUCCESS)
                        .with("lastEpoch", started.lastEpoch())
                        .with("lastSeq", started.lastSequence())
                        .with("places", OffsetRuns.format(started.queueOffsets()));
            case FenceResult.Superseded(int epoch) ->
                Command.response(request, TriadCode.PRODUCER_FENCED, "the producer's epoch on this queue is " + epoch)
                        .with("epoch", epoch);
        };
    }
}
