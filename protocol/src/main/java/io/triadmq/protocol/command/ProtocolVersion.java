package io.triadmq.protocol.command;

/** Version numbers of the remoting protocol: ordinals in a fixed list of releases (protocol/PROTOCOL.md#version-numbers). */
public final class ProtocolVersion {
    /**
     * The version that TriadMQ reports: 5.5.0. Clients refuse SQL92 subscriptions below 232.
     *
     * <p>The number does not follow RocketMQ's releases. Released NameServers recognize TriadMQ's client by exactly this
     * number, and give any other client the routes for RocketMQ's clients.
     */
    public static final int CURRENT = 513;

    private ProtocolVersion() {}
}
