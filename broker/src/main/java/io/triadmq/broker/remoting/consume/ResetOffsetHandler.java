package io.triadmq.broker.remoting.consume;

import io.triadmq.broker.remoting.base.Responses;
import io.triadmq.broker.service.messaging.offset.OffsetResetService;
import io.triadmq.broker.service.messaging.offset.WorkResets;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.protocol.body.MessageQueue;
import io.triadmq.protocol.body.ResetOffsetTable;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.HeaderFields;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.internal.ResetEffect;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;
import java.util.LinkedHashMap;
import java.util.Map;

/** INVOKE_BROKER_TO_RESET_OFFSET, SKIP_TO_TIME, PLAN_RESET and CLONE_GROUP_OFFSET, on the leader. */
final class ResetOffsetHandler implements RequestHandler {
    private final WorkResets resets;
    private final String brokerName;

    ResetOffsetHandler(WorkResets resets, String brokerName) {
        this.resets = resets;
        this.brokerName = brokerName;
    }

    @Override
    public void handle(Connection connection, Command request, Responder responder) {
        HeaderFields fields = request.fields();
        String group = fields.required("group");
        String topic = fields.required("topic");
        long offset = fields.longOr("offset", -1);
        boolean byTime = offset < 0;
        OffsetResetService.Reset reset = new OffsetResetService.Reset(
                group,
                topic,
                fields.intOr("queueId", -1),
                offset,
                byTime ? fields.requiredLong("timestamp") : -1,
                byTime && fields.booleanOr("isForce", true));
        resets.reset(
                reset,
                /* forwardOnly= */ false,
                outcome ->
                        responder.respond(Responses.of(request, outcome, offsets -> encode(request, topic, offsets))));
    }

    void handleSkip(Connection connection, Command request, Responder responder) {
        OffsetResetService.Reset reset = toTime(request.fields(), /* force= */ true);
        resets.reset(
                reset,
                /* forwardOnly= */ true,
                outcome -> responder.respond(
                        Responses.of(request, outcome, offsets -> encode(request, reset.topic(), offsets))));
    }

    void handlePlan(Connection connection, Command request, Responder responder) {
        HeaderFields fields = request.fields();
        Outcome<ResetEffect> outcome;
        if (fields.get("timestamp") == null) {
            outcome = resets.countRetries(fields.required("group"), fields.get("topic"));
        } else {
            boolean forwardOnly = fields.booleanOr("forwardOnly", false);
            outcome = resets.plan(toTime(fields, forwardOnly || fields.requiredLong("timestamp") < 0), forwardOnly);
        }
        responder.respond(Responses.of(
                request,
                outcome,
                effect -> Command.response(request, ResponseCode.SUCCESS).withBody(effect.toJson())));
    }

    private static OffsetResetService.Reset toTime(HeaderFields fields, boolean force) {
        return new OffsetResetService.Reset(
                fields.required("group"), fields.required("topic"), -1, -1, fields.requiredLong("timestamp"), force);
    }

    void handleClone(Connection connection, Command request, Responder responder) {
        HeaderFields fields = request.fields();
        String topic = fields.get("topic");
        resets.copy(
                fields.required("srcGroup"),
                fields.required("destGroup"),
                topic == null || topic.isEmpty() ? null : topic,
                outcome -> responder.respond(Responses.of(request, outcome)));
    }

    private Command encode(Command request, String topic, Map<Integer, Long> offsets) {
        Map<MessageQueue, Long> table = new LinkedHashMap<>();
        offsets.forEach((number, offset) -> table.put(new MessageQueue(topic, brokerName, number), offset));
        return Command.response(request, ResponseCode.SUCCESS).withBody(new ResetOffsetTable(table).toJson());
    }
}
