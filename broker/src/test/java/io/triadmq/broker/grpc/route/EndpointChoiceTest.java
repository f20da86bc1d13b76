package io.triadmq.broker.grpc.route;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import apache.rocketmq.v2.Address;
import apache.rocketmq.v2.AddressScheme;
import apache.rocketmq.v2.Endpoints;
import io.triadmq.broker.grpc.base.SdkProfile;
import io.triadmq.protocol.command.GrpcMember;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The addresses that a route names, by the client's access point and language. */
final class EndpointChoiceTest {
    private static final GroupView OWN = group("mq", "10.0.0.", "203.0.113.", 3);
    private static final GroupView OTHER = group("other", "10.0.1.", "198.51.100.", 2);

    /** The contact is the last member. */
    private static GroupView group(String name, String inside, String outside, int size) {
        List<GrpcMember> members = IntStream.rangeClosed(1, size)
                .mapToObj(
                        i -> new GrpcMember("n" + i, name + i, inside + i, outside.isEmpty() ? "" : outside + i, 8081))
                .toList();
        return new GroupView(members, members.get(size - 1));
    }

    private static EndpointChoice choice(String host, int port, String language, GroupView own) {
        Endpoints accessPoint = Endpoints.newBuilder()
                .setScheme(AddressScheme.DOMAIN_NAME)
                .addAddresses(Address.newBuilder().setHost(host).setPort(port))
                .build();
        return new EndpointChoice(accessPoint, SdkProfile.of(language), own);
    }

    private static String text(Endpoints endpoints) {
        return endpoints.getScheme() + " "
                + endpoints.getAddressesList().stream()
                        .map(address -> address.getHost() + ":" + address.getPort())
                        .collect(Collectors.joining(";"));
    }

    @Test
    void memberByNameOrAddress_getsTheIpAddressesOfAllMembers() {
        for (String host : List.of("MQ2", "10.0.0.1")) {
            EndpointChoice choice = choice(host, 8081, "JAVA", OWN);
            assertEquals("IPv4 10.0.0.1:8081;10.0.0.2:8081;10.0.0.3:8081", text(choice.ofOwnGroup(Set.of(), 0)));
            assertEquals(
                    "IPv4 10.0.1.1:8081;10.0.1.2:8081",
                    text(choice.direct(OTHER).orElseThrow()));
        }
    }

    @Test
    void externalAddress_getsExternalAddresses_andNoneForAGroupWithout() {
        EndpointChoice choice = choice("203.0.113.2", 8081, "JAVA", OWN);
        assertEquals("IPv4 203.0.113.1:8081;203.0.113.2:8081;203.0.113.3:8081", text(choice.ofOwnGroup(Set.of(), 0)));
        assertEquals(Optional.empty(), choice.direct(group("other", "10.0.1.", "", 2)));
    }

    @Test
    void severalExternalHostNames_cannotBeListed_soTheAccessPointIsEchoed() {
        GroupView named = group("mq", "10.0.0.", "public", 3);
        assertEquals(
                "DOMAIN_NAME public2:8081",
                text(choice("public2", 8081, "JAVA", named).ofOwnGroup(Set.of(), 0)));
    }

    @Test
    void loadBalancerOrMappedPort_isEchoedForEveryGroup() {
        for (EndpointChoice choice : List.of(choice("lb", 8081, "JAVA", OWN), choice("mq1", 18081, "JAVA", OWN))) {
            assertFalse(choice.reachesMembers());
            assertEquals(1, choice.ofOwnGroup(Set.of(), 0).getAddressesCount());
            assertEquals(Optional.empty(), choice.direct(OTHER));
        }
    }

    @Test
    void nodeAndCSharp_getOnlyTheContact_byName() {
        for (String language : List.of("HTTP", "DOTNET")) {
            EndpointChoice choice = choice("mq3", 8081, language, OWN);
            assertEquals("DOMAIN_NAME mq3:8081", text(choice.ofOwnGroup(Set.of(), 0)));
            assertEquals("DOMAIN_NAME other2:8081", text(choice.direct(OTHER).orElseThrow()));
        }
    }

    @Test
    void localhost_standsForTheLoopbackAddress_andASingleNodeEchoesIt() {
        assertEquals(
                3,
                choice("localhost", 8081, "JAVA", group("mq", "127.0.0.", "", 3))
                        .ofOwnGroup(Set.of(), 0)
                        .getAddressesCount());
        assertEquals(
                "DOMAIN_NAME localhost:8081",
                text(choice("localhost", 8081, "JAVA", group("mq", "127.0.0.", "", 1))
                        .ofOwnGroup(Set.of(), 0)));
    }

    @Test
    void alias_leadsToTheSameNodes() {
        assertEquals(
                "IPv4 10.0.0.1:8081;10.0.0.2:8081;%310%2e0.0.3:8081",
                text(choice("mq1", 8081, "PYTHON", OWN).ofOwnGroup(Set.of(), 2)));
        assertEquals(
                "IPv4 lb:8081;stream-2.invalid:8081",
                text(choice("lb", 8081, "DOTNET", OWN).ofOwnGroup(Set.of(), 2)));
    }

    @Test
    void unreachableGroup_hasNoDirectEndpoint() {
        assertEquals(Optional.empty(), choice("mq1", 8081, "JAVA", OWN).direct(GroupView.UNREACHABLE));
    }
}
