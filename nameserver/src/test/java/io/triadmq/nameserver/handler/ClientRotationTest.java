package io.triadmq.nameserver.handler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.triadmq.nameserver.route.Claim;
import io.triadmq.nameserver.route.Registry;
import io.triadmq.nameserver.route.TopicQueues;
import io.triadmq.protocol.cluster.RouteRules;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.Language;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.transport.Connection;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which connections a NameServer closes, on a fake clock. */
final class ClientRotationTest {
    private final AtomicLong nanos = new AtomicLong();
    private final Registry registry = new Registry(nanos::get, Duration.ofHours(1), Duration.ZERO, 1);
    private final NameServerRequests requests = new NameServerRequests(registry, nanos::get, Map.of());
    private final Peer node = new Peer();
    private final Peer client = new Peer();

    @Test
    void withoutALeader_theClientGetsItsRoute_andIsThenDisconnected() {
        claim(/* leader= */ false, 1);

        assertEquals(ResponseCode.SUCCESS, ask(client, routeRequest()).code());
        pass(ClientRotation.DELAY.minusMillis(1));
        assertTrue(client.isOpen());
        ask(client, routeRequest());
        pass(Duration.ofMillis(1));

        assertFalse(client.isOpen());
    }

    @Test
    void withoutAnyBroker_theClientIsDisconnected() {
        assertEquals(ResponseCode.TOPIC_NOT_EXIST, ask(client, routeRequest()).code());
        pass(ClientRotation.DELAY);

        assertFalse(client.isOpen());
    }

    @Test
    void withoutOneOfTheBrokerGroups_theResponseSaysSo_andTheClientIsDisconnected() {
        claim(/* leader= */ true, 1);
        expectTwoGroups();
        pass(Duration.ZERO);

        assertEquals("true", ask(client, routeRequest()).fields().get(RouteRules.LACKS_GROUPS));
        pass(ClientRotation.DELAY);

        assertFalse(client.isOpen());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anotherBrokerGroupsOutage_disconnectsOnlyTheClientsThatItMayConcern(boolean aFollowerRuns) {
        Peer otherNode = new Peer();
        Peer concerned = new Peer();
        Peer ofANewTopic = new Peer();
        claim("broker-a", node, /* leader= */ true, 1, "Orders", "Both", "TBW102");
        claim("broker-b", otherNode, /* leader= */ true, 1, "Both", "TBW102", "%RETRY%billing");
        expectTwoGroups();
        pass(Duration.ZERO);
        if (aFollowerRuns) {
            claim("broker-b", otherNode, /* leader= */ false, 2, "Both", "TBW102", "%RETRY%billing");
        } else {
            registry.disconnected(otherNode);
        }
        pass(Duration.ZERO);

        for (Peer each : List.of(client, concerned, ofANewTopic)) {
            ask(each, routeRequest());
            for (String implicit : List.of("TBW102", "%RETRY%billing", "%RETRY%new", "RMQ_SYS_TRACE_TOPIC")) {
                ask(each, routeRequest().with("topic", implicit));
            }
        }
        ask(concerned, routeRequest().with("topic", "Both"));
        ask(ofANewTopic, routeRequest().with("topic", "New"));
        pass(ClientRotation.DELAY);

        assertTrue(client.isOpen());
        assertFalse(concerned.isOpen());
        assertFalse(ofANewTopic.isOpen());
    }

    @Test
    void cppClient_isDisconnectedDuringARequest_becauseOnlyAFailedRequestMovesIt() {
        claim(/* leader= */ false, 1);
        assertEquals(
                ResponseCode.SUCCESS,
                ask(client, routeRequest().withLanguage(Language.CPP)).code());
        pass(ClientRotation.DELAY.multipliedBy(6));
        assertTrue(client.isOpen());

        requests.router().handle(client, routeRequest().withLanguage(Language.CPP), response -> fail("answered"));

        assertFalse(client.isOpen());
    }

    @Test
    void withAllLeaders_theClientStays_alsoIfItsTopicDoesNotExist() {
        claim(/* leader= */ true, 1);
        pass(Duration.ZERO);

        assertNull(ask(client, routeRequest().with("topic", "Absent")).fields().get(RouteRules.LACKS_GROUPS));
        pass(Duration.ofMinutes(1));

        assertTrue(client.isOpen());
    }

    @Test
    void electionsThatFollowEachOther_disconnectNoClient() {
        for (int term = 1; term <= 3; term++) {
            claim(/* leader= */ false, term);
            ask(client, routeRequest());
            pass(ClientRotation.DELAY.minusSeconds(1));
            claim(/* leader= */ true, term + 1);
            pass(Duration.ofMillis(500));
        }

        assertTrue(client.isOpen());
    }

    @Test
    void nodesAndTriadMqsClients_areNeverDisconnected() {
        claim(/* leader= */ false, 1);

        ask(node, routeRequest());
        ask(client, routeRequest().with("acceptStandardJsonOnly", "true"));
        pass(Duration.ofMinutes(1));

        assertTrue(node.isOpen());
        assertTrue(client.isOpen());
    }

    private void claim(boolean leader, long term) {
        claim("broker-a", node, leader, term, "Orders");
    }

    private void claim(String group, Peer from, boolean leader, long term, String... topics) {
        registry.claim(new Claim("c", group, "n0", 1, group + ":10911", leader, term, 1, "", group, 1), from);
        List<TopicQueues> queues = Stream.of(topics)
                .map(topic -> new TopicQueues(topic, 4, 4, 6, 0))
                .toList();
        registry.topicTable(group, from, 1, 0, 1, queues);
    }

    private void expectTwoGroups() {
        registry.setRules(
                new RouteRules(
                        "id",
                        "c",
                        1,
                        1,
                        List.of("broker-a", "broker-b"),
                        List.of(),
                        Map.of("broker-a", "Orders", "broker-b", "Orders"),
                        List.of(),
                        List.of(),
                        Map.of()),
                node);
    }

    private static Command routeRequest() {
        return Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC).with("topic", "Orders");
    }

    private Command ask(Peer peer, Command request) {
        CompletableFuture<Command> response = new CompletableFuture<>();
        requests.router().handle(peer, request, response::complete);
        assertTrue(response.isDone());
        return response.join();
    }

    private void pass(Duration time) {
        nanos.addAndGet(time.toNanos());
        requests.expire();
    }

    /** A connection that only remembers whether it is closed. */
    private static final class Peer implements Connection {
        private boolean open = true;

        @Override
        public InetSocketAddress remoteAddress() {
            return InetSocketAddress.createUnresolved("client", 1);
        }

        @Override
        public InetSocketAddress localAddress() {
            return InetSocketAddress.createUnresolved("nameserver", 9876);
        }

        @Override
        public boolean isOpen() {
            return open;
        }

        @Override
        public void sendOneWay(Command request) {
            throw new AssertionError("unexpected " + request);
        }

        @Override
        public CompletableFuture<Command> invoke(Command request, Duration timeout) {
            throw new AssertionError("unexpected " + request);
        }

        @Override
        public boolean isBehind() {
            return false;
        }

        @Override
        public void whenCaughtUp(Runnable work) {
            work.run();
        }

        @Override
        public void close(String reason) {
            open = false;
        }
    }
}
