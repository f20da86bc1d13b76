package io.triadmq.nameserver.handler;

import io.triadmq.nameserver.route.Audience;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ProtocolVersion;
import io.triadmq.protocol.transport.Connection;

/**
 * Derives from a request the {@link Audience} that decides which broker addresses the client gets. A client is external
 * if it uses the external port; its source address is no guide behind NAT and proxies.
 *
 * @param externalPort 0 when this NameServer has none
 */
record Audiences(int externalPort) {
    /** Every release of TriadMQ's client sends this field with this version. RocketMQ's Java clients omit the field. */
    Audience ofRoute(Connection connection, Command request) {
        boolean ownClient = request.version() == ProtocolVersion.CURRENT
                && request.fields().booleanOr("acceptStandardJsonOnly", false);
        return new Audience(isExternal(connection), ownClient);
    }

    /** Only TriadMQ's client watches routes. */
    Audience ofWatch(Connection connection) {
        return new Audience(isExternal(connection), /* followsLeader= */ true);
    }

    /** Only tools ask for the cluster's nodes. */
    Audience ofClusterInfo(Connection connection) {
        return new Audience(isExternal(connection), /* followsLeader= */ true);
    }

    private boolean isExternal(Connection connection) {
        return externalPort != 0 && connection.localAddress().getPort() == externalPort;
    }
}
