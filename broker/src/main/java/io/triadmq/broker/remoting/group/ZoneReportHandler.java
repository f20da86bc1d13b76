package io.triadmq.broker.remoting.group;

import io.triadmq.broker.cluster.messaging.forward.RequestForwarder;
import io.triadmq.broker.service.messaging.zone.ReportedReads;
import io.triadmq.broker.service.messaging.zone.ZoneReport;
import io.triadmq.broker.state.Leadership;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;

/** Handles ZONE_REPORT on the leader: records a follower's reads, and names the log index that keeps the follower current. */
final class ZoneReportHandler implements RequestHandler {
    private final Leadership leadership;
    private final ReportedReads reads;

    ZoneReportHandler(Leadership leadership, ReportedReads reads) {
        this.leadership = leadership;
        this.reads = reads;
    }

    @Override
    public void handle(Connection connection, Command request, Responder responder) {
        ZoneReport report = BodyCodec.decode(request.body(), ZoneReport.class);
        Leadership.View view = leadership.current();
        responder.respond(
                view.leading()
                        ? Command.response(request, ResponseCode.SUCCESS)
                                .with(ZoneReport.APPLIED_INDEX, reads.accept(report))
                        : RequestForwarder.notLeader(request, view));
    }
}
