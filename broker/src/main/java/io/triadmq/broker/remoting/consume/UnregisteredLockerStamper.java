package io.triadmq.broker.remoting.consume;

import io.triadmq.broker.remoting.base.RemotingSession;
import io.triadmq.broker.service.messaging.group.ClientRegistry;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.TriadCode.LockField;
import io.triadmq.protocol.command.TriadCode.SendField;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;

/** Marks a lock request whose connection has had no heartbeat. The leader cannot see that in a request that a follower forwards. */
final class UnregisteredLockerStamper implements RequestHandler {
    private final ClientRegistry clients;
    private final RequestHandler next;

    UnregisteredLockerStamper(ClientRegistry clients, RequestHandler next) {
        this.clients = clients;
        this.next = next;
    }

    @Override
    public void handle(Connection connection, Command request, Responder responder) {
        boolean unregistered = request.fields().get(SendField.FORWARDED_FOR) == null
                && !clients.hasHeartbeat(new RemotingSession(connection));
        next.handle(connection, unregistered ? request.with(LockField.UNREGISTERED, "true") : request, responder);
    }
}
