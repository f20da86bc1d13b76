package io.triadmq.broker.service.messaging.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.testing.FakeConnection;
import io.triadmq.broker.testing.Members;
import io.triadmq.broker.testing.TestClock;
import io.triadmq.protocol.body.SubscriptionData;
import io.triadmq.protocol.message.TagExpression;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ClientRegistryTest {
    private Instant now = Instant.ofEpochSecond(1000);
    private long nanos;
    private final List<String> changed = new ArrayList<>();
    private final ClientRegistry registry = new ClientRegistry(new TestClock(() -> now), () -> nanos);
    private final FakeConnection first = new FakeConnection(1);
    private final FakeConnection second = new FakeConnection(2);

    @BeforeEach
    void listen() {
        registry.addListener(changed::add);
    }

    private static Heartbeat heartbeat(String clientId, boolean withoutSubscriptions, String... topics) {
        Map<String, SubscriptionData> subscriptions = new java.util.HashMap<>();
        for (String topic : topics) {
            subscriptions.put(topic, SubscriptionData.ofTags(topic, TagExpression.ALL, 1));
        }
        ConsumerMember member = Members.member("G", clientId, subscriptions);
        return new Heartbeat(clientId, "JAVA", 513, List.of("PG"), List.of(member), withoutSubscriptions);
    }

    private void pass(Duration time) {
        now = now.plus(time);
        nanos += time.toNanos();
    }

    @Test
    void heartbeat_makesAMember_andItsConnectionKnowsIt() {
        registry.register(first, heartbeat("c1", false, "T"));

        assertEquals(List.of("c1"), changed);
        assertNotNull(registry.memberOn(first, "G"));
        assertNull(registry.memberOn(first, "other"));
        assertNull(registry.memberOn(second, "G"));
        assertEquals(List.of(first), registry.connectionsOf("G"));
        assertEquals(1, registry.producersOf("PG").size());
    }

    @Test
    void sameHeartbeatAgain_changesNothing() {
        registry.register(first, heartbeat("c1", false, "T"));
        changed.clear();

        registry.register(first, heartbeat("c1", false, "T"));

        assertTrue(changed.isEmpty());
    }

    @Test
    void digest_findsOnlyTheHeartbeatThatIsRegisteredOnItsConnection() {
        Heartbeat heartbeat = heartbeat("c1", false, "T");
        registry.register(first, heartbeat, "a");
        assertEquals(heartbeat, registry.registered(first, "a"));
        assertNull(registry.registered(first, "b"));
        assertNull(registry.registered(second, "a"));

        registry.register(first, heartbeat("c1", false, "U"), "b");
        assertNull(registry.registered(first, "a"));

        registry.unregister(first, "c1", null, "G");
        assertNull(registry.registered(first, "b"));

        registry.register(first, heartbeat, "a");
        registry.closed(first);
        assertNull(registry.registered(first, "a"));
    }

    @Test
    void heartbeatWithContentThatTheBudgetDoesNotCount_isNotKept() {
        ConsumerMember member = heartbeat("c1", false, "T").consumers().get(0);
        registry.register(first, new Heartbeat("c1", "JAVA", 513, List.of(), List.of(member, member), false), "a");
        assertNull(registry.registered(first, "a"));

        registry.register(first, heartbeat("c1", true, "U"), "b");
        assertNull(registry.registered(first, "b"));
    }

    @Test
    void heartbeatWithoutSubscriptions_keepsTheKnownOnes() {
        registry.register(first, heartbeat("c1", false, "T"));

        registry.register(first, heartbeat("c1", true));

        assertTrue(registry.memberOn(first, "G").subscriptions().containsKey("T"));
    }

    @Test
    void newConnectionOfAClient_replacesTheOldOne_whoseCloseThenMeansNothing() {
        registry.register(first, heartbeat("c1", false, "T"));
        registry.register(second, heartbeat("c1", false, "T"));
        changed.clear();

        registry.closed(first);

        assertTrue(changed.isEmpty());
        assertEquals(List.of(second), registry.connectionsOf("G"));
    }

    @Test
    void lateHeartbeatOfAConnectionThatWasLeft_doesNotEndItsClientWithIt() {
        registry.register(first, heartbeat("c1", false, "T"));
        registry.register(second, heartbeat("c1", false, "T"));
        changed.clear();

        registry.register(first, heartbeat("c1", false, "T"));
        first.close("test");
        registry.closed(first);
        registry.register(first, heartbeat("c1", false, "T"));

        assertTrue(changed.isEmpty());
        assertNotNull(registry.memberOn(second, "G"));
        assertEquals(List.of(second), registry.connectionsOf("G"));
        registry.closed(second);
        assertTrue(registry.clientIds().isEmpty());
    }

    @Test
    void connectionsOfAGroup_followHeartbeatsFarewellsAndCloses() {
        ConsumerMember inOther = Members.member("OTHER", "c1", Map.of());
        registry.register(first, heartbeat("c1", false, "T"));
        registry.register(second, heartbeat("c2", false, "T"));
        assertEquals(Set.of(first, second), Set.copyOf(registry.connectionsOf("G")));

        registry.register(first, new Heartbeat("c1", "JAVA", 513, List.of(), List.of(inOther), false));
        assertEquals(List.of(second), registry.connectionsOf("G"));
        assertEquals(List.of(first), registry.connectionsOf("OTHER"));

        registry.unregister(second, "c2", null, "G");
        registry.closed(first);
        assertEquals(List.of(), registry.connectionsOf("G"));
        assertEquals(List.of(), registry.connectionsOf("OTHER"));
    }

    @Test
    void closedConnection_endsItsClient() {
        registry.register(first, heartbeat("c1", false, "T"));
        changed.clear();

        registry.closed(first);

        assertEquals(List.of("c1"), changed);
        assertTrue(registry.clientIds().isEmpty());
        assertTrue(registry.membershipsOf("c1").isEmpty());
    }

    @Test
    void heartbeatThatArrivesAfterTheClose_leavesNothingBehind() {
        first.close("test");

        registry.register(first, heartbeat("c1", false, "T"));

        assertTrue(registry.clientIds().isEmpty());
        assertNull(registry.memberOn(first, "G"));
    }

    @Test
    void unregister_leavesOneGroup_andTheClientWhenNothingIsLeft() {
        registry.register(first, heartbeat("c1", false, "T"));
        registry.unregister(first, "c1", null, "G");
        assertNull(registry.memberOn(first, "G"));
        assertEquals(1, registry.producersOf("PG").size());

        registry.unregister(first, "c1", "PG", null);
        assertTrue(registry.clientIds().isEmpty());
    }

    @Test
    void requester_isFoundFromItsRequest_butNotFromAnothersMessageThatNamesIt() {
        registry.waitsForReply("asking", first);
        assertEquals(first, registry.requester("asking"));

        registry.register(second, heartbeat("c2", false, "T"));
        registry.waitsForReply("asking", second);
        assertEquals(first, registry.requester("asking"));

        registry.closed(first);
        assertNull(registry.requester("asking"));
    }

    @Test
    void producer_canBeAskedFromItsFirstHalfMessage_beforeItSaidWhoItIs() {
        registry.sentHalf("PG", first);
        registry.sentHalf("PG", first);
        assertEquals(Set.of(first), registry.connectionsOfProducers("PG"));

        registry.register(first, heartbeat("c1", false, "T"));
        registry.register(second, heartbeat("c2", false, "T"));
        assertEquals(Set.of(first, second), registry.connectionsOfProducers("PG"));

        first.close("test");
        registry.closed(first);
        registry.sentHalf("PG", first);
        assertEquals(Set.of(second), registry.connectionsOfProducers("PG"));
    }

    /**
     * The connection stays open if the producer shared it with a consumer, but the client can no longer answer
     * transaction checks.
     */
    @Test
    void producerThatLeaves_isNotAskedAnyMore_forItsHalfMessagesOnEitherPort() {
        registry.sentHalf("PG", first);
        registry.sentHalf("PG", second);
        registry.sentHalf("other", first);

        registry.unregister(first, "c1", "PG", null);

        assertEquals(Set.of(), registry.connectionsOfProducers("PG"));
        assertEquals(Set.of("other"), registry.groupsToAsk());
    }

    @Test
    void halfMessageThatComesAfterItsProducerLeft_isForgottenWithTheNextHeartbeat() {
        registry.register(first, heartbeat("c1", false, "T"));
        registry.unregister(first, "c1", "PG", null);
        registry.sentHalf("PG", first);

        registry.register(first, new Heartbeat("c1", "JAVA", 513, List.of(), List.of(), false));

        assertEquals(Set.of(), registry.groupsToAsk());
    }

    @Test
    void silentClient_isForgottenAfterTwoMinutes() {
        registry.register(first, heartbeat("c1", false, "T"));
        pass(Duration.ofSeconds(119));
        registry.expire();
        assertEquals(1, registry.clientIds().size());

        pass(Duration.ofSeconds(2));
        registry.expire();

        assertTrue(registry.clientIds().isEmpty());
    }

    @Test
    void wallClockThatStepsForward_forgetsNobody_andIsWhatPeopleAreShown() {
        now = now.plus(Duration.ofHours(1));
        registry.register(first, heartbeat("c1", false, "T"));
        assertEquals(now.toEpochMilli(), registry.producers().get(0).lastSeenMillis());
        now = now.plus(Duration.ofHours(1));

        registry.expire();

        assertNotNull(registry.memberOn(first, "G"));
    }

    @Test
    void anotherClientOnTheSameConnection_endsTheFirst() {
        registry.register(first, heartbeat("c1", false, "T"));
        registry.register(first, heartbeat("c2", false, "T"));

        assertEquals(List.of("c2"), List.copyOf(registry.clientIds()));
        assertTrue(changed.contains("c1"));
    }

    @Test
    void fullBudget_refusesLargeHeartbeats_untilTheirClientsLeave() {
        String[] topics = IntStream.range(0, 1_000).mapToObj(n -> "T" + n).toArray(String[]::new);
        long others = registry.budget().limit();
        registry.budget().add(others);
        assertTrue(registry.register(first, heartbeat("c1", false, "T")));

        registry.budget().add(others);
        assertFalse(registry.register(second, heartbeat("c2", false, topics)));
        assertNull(registry.memberOn(second, "G"));
        assertTrue(registry.register(first, heartbeat("c1", false, "T")));

        registry.budget().add(-2 * others);
        assertTrue(registry.register(second, heartbeat("c2", false, topics)));
        registry.closed(first);
        registry.closed(second);
        assertEquals(0, registry.budget().used());
    }
}
