package io.triadmq.broker.remoting.send;

import static io.triadmq.broker.service.access.Need.Action.PUB;

import io.triadmq.broker.cluster.messaging.forward.RetrySafety;
import io.triadmq.broker.remoting.access.Rights;
import io.triadmq.broker.remoting.base.Placement;
import io.triadmq.broker.remoting.base.RequestType;
import io.triadmq.broker.remoting.base.Responses;
import io.triadmq.broker.service.catalog.layout.MovedNames;
import io.triadmq.broker.service.messaging.timer.NamedMessages;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.layout.NameHolders;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;
import java.util.List;

/**
 * Handles the requests about named delayed messages, which any producer can cancel or replace by their name.
 *
 * <p>A name is hashed over the topic's queues like a sharding key. After those queues change, a pending message may be
 * left in another broker group. So the responses list the "holders", the other broker groups in which a producer must
 * cancel the name too.
 */
public final class NamedHandlers {
    public static final List<RequestType<NamedHandlers>> TYPES = List.of(
            RequestType.traffic(TriadCode.SEND_NAMED_MESSAGE)
                    .requires(Rights.topic("b", PUB))
                    .retry(RetrySafety.SEND)
                    .runs(Placement.LEADER)
                    .handledBy(NamedHandlers::checked, it -> it::send),
            RequestType.traffic(TriadCode.GET_MOVED_NAMES)
                    .requires(Rights.topic("topic", PUB))
                    .retry(RetrySafety.IDEMPOTENT)
                    .runs(Placement.LEADER_LINEARIZABLE)
                    .handledBy(it -> it::reportMoved),
            RequestType.query(TriadCode.GET_NAMED_MESSAGE)
                    .requires(Rights.READ_TOPIC)
                    .retry(RetrySafety.IDEMPOTENT)
                    .runs(Placement.LEADER_LINEARIZABLE)
                    .handledBy(it -> it::show));

    private final SendHandlers sends;
    private final RequestHandler store;
    private final MovedNames moved;
    private final NamedMessages messages;

    public NamedHandlers(SendHandlers sends, MovedNames moved, NamedMessages messages) {
        this.sends = sends;
        this.store = sends.newSendHandler();
        this.moved = moved;
        this.messages = messages;
    }

    private RequestHandler checked(RequestHandler next) {
        return sends.notingHalfSenders(next);
    }

    /**
     * Stores a named message; {@code b} is the topic's field in the short send header. Reads the holders afterwards, so
     * that they reflect every change of the queues before the send.
     */
    private void send(Connection connection, Command request, Responder responder) {
        String topic = request.fields().required("b");
        store.handle(
                connection,
                request,
                response -> responder.respond(
                        response.with(NameHolders.FIELD, moved.holders(topic).format())));
    }

    private void reportMoved(Connection connection, Command request, Responder responder) {
        moved.report(
                request.fields().required("topic"),
                report -> responder.respond(Command.response(request, ResponseCode.SUCCESS)
                        .with(NameHolders.FIELD, report.holders().format())
                        .with("moved", Boolean.toString(report.moved()))));
    }

    private void show(Connection connection, Command request, Responder responder) {
        Outcome<NamedMessages.Found> outcome = messages.find(
                request.fields().required("topic"), request.fields().required("name"));
        responder.respond(Responses.of(request, outcome, found -> {
            Command response =
                    Command.response(request, ResponseCode.SUCCESS).with("held", Boolean.toString(found.held()));
            byte[] record = found.record();
            return record == null
                    ? response
                    : response.with("due", found.dueMillis()).withBody(record);
        }));
    }
}
