package io.triadmq.broker.config;

import io.triadmq.protocol.command.AddressAliases;

/**
 * The addresses and ports on which a broker serves clients.
 *
 * <p>Clients and other broker groups connect to {@code brokerIP1}. The nodes of one broker group use each other's inner
 * address, the host in {@code dLegerPeers}, with {@code listenPort}, {@code grpcPort} and {@code raftPort}. The Raft
 * port listens on the inner address if that is local. Otherwise it listens on {@code bindAddress}, as the other ports
 * do.
 *
 * @param bindAddress the address that the ports bind to
 * @param advertisedHost the host name or IP address in the routes
 * @param listenPort the remoting port; 0 chooses a free one
 * @param vipPort RocketMQ's VIP channel for old clients, {@code listenPort - 2}; 0 if disabled
 * @param maxConnections further connections are closed at once
 * @param aliases load balancers and external addresses that the NameServers give to clients
 * @param grpc the port for gRPC clients, on the same bind address
 */
public record NetworkConfig(
        String bindAddress,
        String advertisedHost,
        int listenPort,
        int vipPort,
        int maxConnections,
        AddressAliases aliases,
        GrpcConfig grpc) {}
