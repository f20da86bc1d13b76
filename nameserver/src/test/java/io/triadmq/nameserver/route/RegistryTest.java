package io.triadmq.nameserver.route;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which nodes the registry lists, and which one as the leader. */
final class RegistryTest extends RegistryFixture {
    @Test
    void leaderIsZero_followersKeepTheirNumbers() {
        allClaim(1, 3);
        assertEquals(Map.of(0, "127.0.0.1:10001", 1, "127.0.0.1:10000", 3, "127.0.0.1:10002"), group().addresses());
        assertEquals("127.0.0.1:10001", group().leaderAddress());
    }

    @Test
    void nodeThatTheLeaderDoesNotList_isInNoRoute_untilItIsAdded() {
        allClaim(1, 3);
        registry.claim(claim(1, true, 3), Set.of("n1", "n2"), "connection1");
        registry.claim(claim(0, false, 3), "connection0");
        registry.claim(claim(0, true, 2), Set.of("n0", "n1", "n2"), "connection0");
        assertEquals(Map.of(0, "127.0.0.1:10001", 3, "127.0.0.1:10002"), group().addresses());

        registry.disconnected("connection1");
        assertEquals(Map.of(0, "127.0.0.1:10002"), group().addresses());

        registry.disconnected("connection2");
        registry.claim(claim(0, true, 2), Set.of("n0"), "connection0");
        assertNull(registry.routes().group("broker-a"));

        registry.claim(claim(2, true, 4), Set.of("n0", "n2"), "connection2");
        assertEquals(Map.of(0, "127.0.0.1:10002", 1, "127.0.0.1:10000"), group().addresses());
    }

    @Test
    void lowerTerm_neverReplacesAHigherOne() {
        allClaim(1, 3);
        registry.claim(claim(0, true, 2), "connection0");
        assertEquals("127.0.0.1:10001", group().leaderAddress());
        assertEquals(3, group().leaderTerm());
    }

    @Test
    void higherTerm_replacesTheLeaderAtOnce_evenWhileTheOldOneStillClaims() {
        allClaim(1, 3);
        registry.claim(claim(2, true, 4), "connection2");
        registry.claim(claim(1, true, 3), "connection1");
        assertEquals(Map.of(0, "127.0.0.1:10002", 1, "127.0.0.1:10000", 2, "127.0.0.1:10001"), group().addresses());
    }

    @Test
    void secondLeaderOfOneTerm_isRefused() {
        allClaim(1, 3);
        registry.claim(claim(2, true, 3), "connection2");
        assertEquals("127.0.0.1:10001", group().leaderAddress());
    }

    @Test
    void leaderConnectionCloses_aFollowerStandsInAsZero_andTopicsStay() {
        allClaim(1, 3);
        registry.topicTable("broker-a", "sender", 7, 0, 1, List.of(new TopicQueues("T", 4, 4, 6, 0)));
        registry.disconnected("connection1");
        assertEquals(Map.of(0, "127.0.0.1:10000", 3, "127.0.0.1:10002"), group().addresses());
        assertNull(group().leaderAddress());
        assertEquals(1, registry.routes().hosting("T").size());
    }

    @Test
    void leaderStepsDownButLives_itStaysZeroUntilAnotherLeads() {
        allClaim(1, 3);
        registry.claim(claim(1, false, 3), "connection1");
        assertEquals("127.0.0.1:10001", group().addresses().get(0));
        assertNull(group().leaderAddress());
        registry.claim(claim(0, true, 4), "connection0");
        assertEquals("127.0.0.1:10000", group().addresses().get(0));
    }

    @Test
    void returnedLeaderOfTheSameTerm_leadsAgain() {
        allClaim(1, 3);
        registry.claim(claim(1, false, 3), "connection1");
        registry.claim(claim(1, true, 3), "connection1");
        assertEquals("127.0.0.1:10001", group().leaderAddress());
    }

    @Test
    void silentNode_isGoneAfterFiveSeconds_notBefore() {
        allClaim(1, 3);
        nanos.set(Duration.ofSeconds(5).toNanos());
        registry.expire();
        assertEquals(3, group().addresses().size());
        registry.claim(claim(0, false, 3), "connection0");
        nanos.addAndGet(1);
        registry.expire();
        assertEquals(Map.of(0, "127.0.0.1:10000"), group().addresses());
    }

    @Test
    void lastNodeGone_groupLeavesTheRoutes_andComesBackWithItsTopics() {
        allClaim(1, 3);
        registry.topicTable("broker-a", "sender", 7, 0, 1, List.of(new TopicQueues("T", 4, 4, 6, 0)));
        for (int node = 0; node < 3; node++) {
            registry.disconnected("connection" + node);
        }
        assertNull(registry.routes().group("broker-a"));
        assertTrue(registry.routes().hosting("T").isEmpty());
        nanos.addAndGet(Duration.ofSeconds(20).toNanos());
        registry.expire();
        assertEquals(7, registry.claim(claim(2, false, 3), "connection2b"));
        assertEquals(1, registry.routes().hosting("T").size());
    }

    @Test
    void closingAnOldConnection_doesNotRemoveANodeThatReconnected() {
        allClaim(1, 3);
        registry.claim(claim(1, true, 3), "connection1b");
        registry.disconnected("connection1");
        assertEquals("127.0.0.1:10001", group().leaderAddress());
    }

    /** After a partition heals, the old connection delivers its buffered claims and then closes. */
    @Test
    void claimThatComesLateOnAnOldConnection_doesNotTakeTheNodeWithIt() {
        allClaim(1, 3);
        registry.claim(claim(1, true, 3), "new");
        registry.claim(claim(1, true, 3), "connection1");
        pass(500);
        registry.disconnected("connection1");
        assertEquals("127.0.0.1:10001", group().leaderAddress());
        registry.disconnected("new");
        assertNull(group().leaderAddress());
    }

    @Test
    void nodeThatDies_isGoneAtOnce_thoughAnOldConnectionOfItsHangs() {
        allClaim(1, 3);
        pass(2_000);
        registry.claim(claim(1, true, 3), "new");
        registry.disconnected("new");
        assertNull(group().leaderAddress());
    }

    @Test
    void allConnectionsLost_staleLeaderThatReturnsFirst_isStillRefused() {
        allClaim(1, 3);
        for (int node = 0; node < 3; node++) {
            registry.disconnected("connection" + node);
        }
        nanos.addAndGet(Duration.ofSeconds(30).toNanos());
        registry.expire();
        registry.claim(claim(0, true, 2), "connection0b");
        assertNull(group().leaderAddress());
        assertEquals(3, group().leaderTerm());
    }

    @Test
    void clusterSetUpAgainUnderItsName_isNotFencedOffByItsPast() {
        allClaim(1, 3);
        registry.topicTable("broker-a", "sender", 900, 0, 1, List.of(new TopicQueues("Old", 4, 4, 6, 0)));
        for (int node = 0; node < 3; node++) {
            registry.disconnected("connection" + node);
        }
        nanos.addAndGet(Duration.ofSeconds(31).toNanos());
        registry.expire();
        assertEquals(-1, registry.claim(claim(0, true, 1), "connection0b"));
        assertEquals("127.0.0.1:10000", group().leaderAddress());
        registry.topicTable("broker-a", "sender", 5, 0, 1, List.of(new TopicQueues("New", 4, 4, 6, 0)));
        assertEquals(List.of("New"), List.copyOf(registry.routes().topics(null)));
    }

    /**
     * The new broker group's term and topic version start again, so they can be lower than, equal to or higher than the
     * old ones.
     */
    @ParameterizedTest
    @CsvSource({"30, 40000", "1, 7", "1, 3"})
    void groupThatReturnsAtOnceWithEmptyStores_isNotTakenForTheFormerOne(long formerTerm, long formerTable) {
        allClaim(1, formerTerm);
        registry.topicTable("broker-a", "sender", formerTable, 0, 1, List.of(queues("Old")));

        founded = 0;
        allClaim(-1, 0);
        founded = 2_000;
        allClaim(2, 1);

        assertEquals("127.0.0.1:10002", group().leaderAddress());
        assertEquals(-1, registry.claim(claim(2, true, 1), "connection2"), "its own table is asked for");
        assertEquals(List.of(), List.copyOf(registry.routes().topics(null)));
    }

    @Test
    void nodeOfAnEarlierGroup_takesTheNameFromANewOne_whoseLateTableIsIgnored() {
        founded = 2_000;
        registry.claim(claim(0, true, 30), "new");
        founded = 1_000;

        registry.claim(claim(2, false, 3), "connection2");
        registry.topicTable("broker-a", "new", 7, 0, 1, List.of(queues("Accidental")));

        assertEquals(Map.of(0, "127.0.0.1:10002"), group().addresses());
        assertEquals(Set.of(), registry.routes().topics(null));
    }

    private static Claim strangerClaim(long term) {
        return new Claim("c", "broker-a", "n0", 1, "127.0.0.1:20000", true, term, 7, "", "theirs", 1_000);
    }

    @Test
    void otherGroupOfTheSameName_isRefusedAndChangesNothing() {
        allClaim(1, 3);
        GroupView before = group();

        IllegalArgumentException refusal =
                assertThrows(IllegalArgumentException.class, () -> registry.claim(strangerClaim(9), "stranger"));
        registry.leave(strangerClaim(9));
        registry.disconnected("stranger");

        assertTrue(refusal.getMessage().contains("'broker-a' belongs to another broker group"), refusal.getMessage());
        assertTrue(refusal.getMessage().contains("n1 at 127.0.0.1:10001"), refusal.getMessage());
        assertEquals(before, group());
    }

    @Test
    void lostConnections_doNotGiveTheNameAway_butAnOrderlyEndDoes() {
        allClaim(1, 3);
        for (int node = 0; node < 3; node++) {
            registry.disconnected("connection" + node);
        }
        assertThrows(IllegalArgumentException.class, () -> registry.claim(strangerClaim(1), "stranger"));

        allClaim(1, 3);
        for (int node = 0; node < 3; node++) {
            registry.leave(claim(node, false, 3));
        }
        registry.claim(strangerClaim(1), "stranger");
        assertEquals("127.0.0.1:20000", group().leaderAddress(), "not fenced off by the terms of another group");
        assertThrows(IllegalArgumentException.class, () -> registry.claim(claim(1, true, 3), "connection1"));
    }

    @Test
    void emptyCopyOfALiveNode_doesNotDisplaceIt_beforeItKnowsWhenItBegan() {
        allClaim(1, 3);
        Claim copy = new Claim("c", "broker-a", "n1", 2, "10.0.0.9:1", false, 0, -1, "", "ours", 0);

        IllegalArgumentException refusal =
                assertThrows(IllegalArgumentException.class, () -> registry.claim(copy, "stranger"));

        assertTrue(refusal.getMessage().contains("still registered"), refusal.getMessage());
        assertEquals("127.0.0.1:10001", group().leaderAddress());
    }

    /** A staging cluster with a copy of the configuration, whose nodes have the same names. */
    @Test
    void copyOfAGroupThatWasSetUpLater_doesNotTakeItsNameWhileItLives() {
        allClaim(1, 3);
        Claim copy = new Claim("c", "broker-a", "n1", 2, "10.0.0.9:1", true, 9, 7, "", "ours", 2_000);
        assertThrows(IllegalArgumentException.class, () -> registry.claim(copy, "stranger"));
        assertEquals("127.0.0.1:10001", group().leaderAddress());

        for (int node = 0; node < 3; node++) {
            registry.disconnected("connection" + node);
        }
        registry.claim(copy, "stranger");
        assertEquals("10.0.0.9:1", group().leaderAddress());
    }

    /** The founder was replaced, wiped, and started with its old file. So it has the group's fingerprint. */
    @Test
    void formerFounder_thatFoundsTheGroupAgain_doesNotDisplaceTheMembersThatLive() {
        registry.claim(claim(1, true, 3), Set.of("n1"), "connection1");
        founded = 2_000;

        assertThrows(IllegalArgumentException.class, () -> registry.claim(claim(0, true, 1), "founder"));
        assertEquals("127.0.0.1:10001", group().leaderAddress());
    }

    @Test
    void repeatedClaim_changesNoRevision() {
        allClaim(1, 3);
        AtomicInteger changes = new AtomicInteger();
        registry.onChange(change -> changes.incrementAndGet());
        long revision = registry.routes().revision();
        allClaim(1, 3);
        assertEquals(revision, registry.routes().revision());
        registry.leave(claim(0, false, 3));
        assertEquals(1, changes.get());
        assertFalse(group().addresses().containsValue("127.0.0.1:10000"));
    }

    @Test
    void claimWithoutPort_isRefusedWithItsText() {
        IllegalArgumentException refusal = assertThrows(
                IllegalArgumentException.class, () -> new Claim("c", "g", "n0", 1, "nowhere", false, 1, -1, "", "", 0));
        assertTrue(refusal.getMessage().contains("nowhere"));
    }
}
