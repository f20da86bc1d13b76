package io.triadmq.broker.grpc.route;

import apache.rocketmq.v2.Address;
import apache.rocketmq.v2.AddressScheme;
import apache.rocketmq.v2.Endpoints;
import io.triadmq.broker.grpc.base.SdkProfile;
import io.triadmq.broker.grpc.base.SdkTrait;
import io.triadmq.protocol.command.GrpcMember;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses the broker addresses in the route for one gRPC client, so that the client can reach them. The client reports
 * its access point, the address that it was configured with. That shows which network the client is in: it is a node's
 * own address, a node's external address, or something in front of the nodes, such as a load balancer.
 *
 * <p>For a node's own or external address, the route lists every node's address of that kind. Otherwise it repeats the
 * client's endpoints. A route gives all members of a broker group as one endpoint, so it does not change with the
 * leader. The Python, C# and Rust SDKs reach all broker groups through the one that they are connected to. A list of
 * endpoints takes only IP addresses, because the protocol has no list of host names. The C++ SDK keeps one port for
 * each host. The Rust SDK, which separates its list with commas, and the Go SDK up to 5.1.2 also call the dead nodes of
 * a list.
 *
 * <p>If the leader dies, a follower holds its clients' calls during the election. If the connected node dies, the Java
 * SDK connects to another member and retries. If that node hangs, calls fail until the SDK gives the connection up
 * after two failed heartbeats.
 */
final class EndpointChoice {
    private static final Pattern IPV4 = Pattern.compile("[0-9]{1,3}([.][0-9]{1,3}){3}");

    private enum Network {
        INTERNAL,
        EXTERNAL,
        /** A load balancer or a port mapping: only the access point is known to work. */
        UNKNOWN
    }

    private final Endpoints accessPoint;
    private final GroupView own;
    private final SdkProfile sdk;
    private final Network network;

    /** @param own its contact is this node */
    EndpointChoice(Endpoints accessPoint, SdkProfile sdk, GroupView own) {
        this.accessPoint = accessPoint;
        this.own = own;
        this.sdk = sdk;
        if (accessPoint.getAddressesCount() > 0 && sdk.has(SdkTrait.BOUND_TO_ACCESS_POINT)) {
            network = Network.UNKNOWN;
        } else if (accessPoint.getAddressesCount() == 0
                || namesMember(GrpcMember::host)
                || namesMember(GrpcMember::ip)) {
            network = Network.INTERNAL;
        } else {
            network = namesMember(GrpcMember::externalHost) ? Network.EXTERNAL : Network.UNKNOWN;
        }
    }

    private boolean namesMember(Function<GrpcMember, String> host) {
        return Stream.concat(own.members().stream(), Stream.ofNullable(own.contact()))
                .anyMatch(member -> accessPoint.getAddressesList().stream()
                        .anyMatch(address -> address.getPort() == member.port()
                                && canonical(address.getHost()).equals(canonical(host.apply(member)))));
    }

    /** Whether the client gets the addresses of other broker groups. If not, this node need not look them up. */
    boolean reachesMembers() {
        return network != Network.UNKNOWN && !sdk.usesOneEndpoint();
    }

    /**
     * @param down the node ids to leave out
     * @param alias the number of an {@link EndpointAlias}
     */
    Endpoints ofOwnGroup(Set<String> down, int alias) {
        boolean alone = own.members().size() < 2 && accessPoint.getAddressesCount() == 1;
        Endpoints endpoints = alone ? accessPoint : direct(own.without(down)).orElse(accessPoint);
        return EndpointAlias.of(endpoints, sdk, alias, this::isThisNode);
    }

    private boolean isThisNode(Address address) {
        GrpcMember self = own.contact();
        return self != null
                && address.getPort() == self.port()
                && List.of(self.ip(), self.externalHost()).contains(address.getHost());
    }

    /** Empty when the client cannot be sent to this broker group's members, and needs a node that forwards. */
    Optional<Endpoints> direct(GroupView group) {
        GrpcMember contact = group.contact();
        if (network == Network.UNKNOWN || contact == null) {
            return Optional.empty();
        }
        List<GrpcMember> members =
                sdk.has(SdkTrait.SINGLE_ADDRESS) || group.members().isEmpty() ? List.of(contact) : group.members();
        // The protocol has no list of host names, so a list holds IP addresses.
        Function<GrpcMember, String> host = network == Network.EXTERNAL
                ? member -> canonical(member.externalHost())
                : members.size() == 1 ? GrpcMember::host : GrpcMember::ip;
        return endpoints(members.stream()
                .filter(member -> !host.apply(member).isEmpty())
                .map(member -> Address.newBuilder()
                        .setHost(host.apply(member))
                        .setPort(member.port())
                        .build())
                .distinct()
                .toList());
    }

    private static Optional<Endpoints> endpoints(List<Address> addresses) {
        Set<AddressScheme> schemes =
                addresses.stream().map(address -> schemeOf(address.getHost())).collect(Collectors.toSet());
        if (schemes.size() != 1 || (schemes.contains(AddressScheme.DOMAIN_NAME) && addresses.size() > 1)) {
            return Optional.empty();
        }
        return Optional.of(Endpoints.newBuilder()
                .setScheme(schemes.iterator().next())
                .addAllAddresses(addresses)
                .build());
    }

    private static AddressScheme schemeOf(String host) {
        if (host.contains(":")) {
            return AddressScheme.IPv6;
        }
        return IPV4.matcher(host).matches() ? AddressScheme.IPv4 : AddressScheme.DOMAIN_NAME;
    }

    private static String canonical(String host) {
        return host.equalsIgnoreCase("localhost") ? "127.0.0.1" : host.toLowerCase(Locale.ROOT);
    }
}
