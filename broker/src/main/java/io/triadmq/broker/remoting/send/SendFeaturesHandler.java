package io.triadmq.broker.remoting.send;

import io.triadmq.broker.service.messaging.produce.ProduceService;
import io.triadmq.broker.store.model.Feature;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;

/** CHECK_SEND_FEATURES: succeeds if the broker group's feature level allows a time to live and lanes. */
record SendFeaturesHandler(ProduceService produce) implements RequestHandler {
    @Override
    public void handle(Connection connection, Command request, Responder responder) {
        responder.respond(
                produce.takesTimeToLive()
                        ? Command.response(request, ResponseCode.SUCCESS, null)
                        : Command.response(
                                request,
                                ResponseCode.MESSAGE_ILLEGAL,
                                "that needs feature level " + Feature.MESSAGE_EXPIRY.level()
                                        + "; upgrade all nodes, and run triad upgrade finalize"));
    }
}
