package io.triadmq.broker.config;

import io.triadmq.protocol.command.AddressAliases;
import io.triadmq.protocol.internal.access.Loopback;
import io.triadmq.protocol.internal.access.ServerSecurity;
import io.triadmq.protocol.internal.access.ServerSecurity.RaftPort;
import io.triadmq.protocol.internal.access.StartRule;
import io.triadmq.protocol.internal.access.StartVerdict;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Applies {@link StartRule} to a broker's configuration.
 *
 * <p>A server obeys a setting that asks for safety, or does not start. It refuses {@code aclEnable=true} without {@code
 * authenticationEnabled}, an application's own class as a provider or strategy of authentication or authorization,
 * {@code socksProxyConfig} and {@code messageStorePlugIn}. It refuses {@code tls.test.mode.enable=true} together with a
 * key that asks for a certificate check. RocketMQ ignores {@code tls.server.mode=enforcing} and {@code tls.enable=true}
 * in {@code tls.config.file}, so the server refuses them there unless the same value is in force. It also refuses a
 * misspelt key of authentication, authorization, TLS, {@code flushDiskType} or the number of copies.
 *
 * <p>A broker that checks passwords needs the key {@code authorizationEnabled}, because neither default is safe. With
 * false, a dropped line would give every user all rights. With true, an upgrade would lock out the users that have no
 * rules. The decision ignores the stored rules, because rules can arrive at any time after the start.
 *
 * <p>While {@code minInSyncReplicas} or {@code inSyncReplicas} exceeds the size of a majority, the leader refuses
 * sends. With {@code enableControllerMode=true} and no {@code dLegerPeers}, such a value stops the start. {@code
 * allAckInSyncStateSet} needs no treatment, because only a node with all acknowledged messages can be elected.
 */
public final class BrokerSecurity {
    private BrokerSecurity() {}

    /** @throws ConfigException if the broker must not start */
    public static StartVerdict.Starts require(BrokerConfig config) {
        return require(config, config.replicated(), List.of());
    }

    /**
     * Judges the configuration together with facts from the node's store.
     *
     * @param replicated whether the broker group has other members
     * @param servedAddresses the client addresses under which the broker group's leaders have served
     * @throws ConfigException if the broker must not start
     */
    public static StartVerdict.Starts require(
            BrokerConfig config, boolean replicated, Collection<String> servedAddresses) {
        if (config.access().lacksAuthorizationKey()) {
            throw new ConfigException("key 'authenticationEnabled' is true, but no access rule would be enforced; set"
                    + " authorizationEnabled=true if every application has its rules, or authorizationEnabled=false to"
                    + " let every user read and change every topic. All brokers need the same value");
        }
        String named = namedRemoteAddress(config);
        ServerSecurity facts = new ServerSecurity(
                config.access().authentication(),
                credentialsKey(config.access()),
                config.tls(),
                replicated ? raftPort(config) : RaftPort.NONE,
                named == null ? servedRemoteAddress(servedAddresses) : named);
        return switch (StartRule.decide(facts)) {
            case StartVerdict.Starts starts -> starts;
            case StartVerdict.Refused(String cause) -> throw new ConfigException(cause);
        };
    }

    private static @Nullable String credentialsKey(AccessConfig access) {
        if (access.firstUser() != null) {
            return "initAuthenticationUser";
        }
        return access.node() == null ? null : "innerClientAuthenticationCredentials";
    }

    private static RaftPort raftPort(BrokerConfig config) {
        return switch (config.store().raftTls().mode()) {
            case DISABLED -> RaftPort.PLAIN;
            case PERMISSIVE -> RaftPort.PERMISSIVE;
            case ENFORCING -> RaftPort.ENFORCING;
        };
    }

    private static @Nullable String namedRemoteAddress(BrokerConfig config) {
        NetworkConfig network = config.network();
        if (!config.access().bindAddressUnset() && !Loopback.isHost(network.bindAddress())) {
            return beyondLoopback("bindAddress", network.bindAddress());
        }
        if (!Loopback.isHost(network.advertisedHost())) {
            return beyondLoopback("brokerIP1", network.advertisedHost());
        }
        AddressAliases aliases = network.aliases();
        Map<String, List<String>> addresses = new LinkedHashMap<>();
        addresses.put(
                config.effective().getOrDefault("dLegerPeers", "").isEmpty() ? "brokerIP2" : "dLegerPeers",
                config.identity().peers().stream()
                        .map(peer -> peer.host() + ":" + peer.port())
                        .toList());
        addresses.put("groupAddress", List.of(aliases.group()));
        addresses.put("externalAddress", List.of(aliases.external()));
        addresses.put("externalGroupAddress", List.of(aliases.externalGroup()));
        addresses.put("namesrvAddr", config.nameServers());
        for (Map.Entry<String, List<String>> ofKey : addresses.entrySet()) {
            String remote = firstRemote(ofKey.getValue());
            if (remote != null) {
                return beyondLoopback(ofKey.getKey(), remote);
            }
        }
        return null;
    }

    private static String beyondLoopback(String key, String address) {
        return "key '" + key + "' has '" + address + "', which is not a loopback address";
    }

    private static @Nullable String servedRemoteAddress(Collection<String> servedAddresses) {
        String remote = firstRemote(servedAddresses);
        return remote == null
                ? null
                : "this broker's store has served other machines as " + remote
                        + " (set bindAddress=127.0.0.1 if all its clients are on this machine)";
    }

    private static @Nullable String firstRemote(Collection<String> addresses) {
        return addresses.stream()
                .filter(address -> !address.isEmpty() && !Loopback.isAddress(address))
                .findFirst()
                .orElse(null);
    }
}
