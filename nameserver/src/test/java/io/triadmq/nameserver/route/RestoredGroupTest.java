package io.triadmq.nameserver.route;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.triadmq.protocol.cluster.ClusterClaim;
import io.triadmq.protocol.command.AddressAliases;
import io.triadmq.protocol.identity.GroupIdentity;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class RestoredGroupTest {
    private long nanos;
    private final Registry registry = new Registry(() -> nanos, Duration.ofSeconds(5), Duration.ZERO, 1);
    private final Claim old = claim("127.0.0.1:1", "1a2b", 100);
    private final Claim restored = claim("127.0.0.1:2", GroupIdentity.successorId("0f", 100), 0);

    private static Claim claim(String address, String fingerprint, long founded) {
        return new Claim("C", "broker-a", "n0", 1, address, true, 3, 0, "", fingerprint, founded);
    }

    private static Claim original(long started) {
        return run("127.0.0.1:1", "1a2b", 100, started);
    }

    private static Claim successor(long started) {
        return run("127.0.0.1:2", GroupIdentity.successorId("0f", 100), 300, started);
    }

    private static Claim run(String address, String id, long founded, long started) {
        return new Claim(
                "C",
                "broker-a",
                "n0",
                1,
                address,
                true,
                3,
                0,
                "",
                new GroupIdentity(id, founded, 0, false),
                started,
                Claim.UNRESTRICTED,
                AddressAliases.NONE);
    }

    private void assertKeepsTheName(Claim winner, Claim loser) {
        registry.claim(winner, "winner");
        assertThrows(ClaimRefusedException.class, () -> registry.claim(loser, "loser"));
        assertDoesNotThrow(() -> registry.claim(winner, "winner"));
    }

    @Test
    void restoredStore_staysAdmitted_ifItsClaimIsTheFirstAfterAllBrokerGroupsWereLost() {
        Registry survivor = new Registry(() -> nanos, Duration.ofSeconds(5), Duration.ofSeconds(3), 1);
        survivor.claim(old, "a");
        survivor.claim(new Claim("C", "broker-b", "n0", 1, "127.0.0.1:3", true, 3, 0, "", "3c4d", 100), "b");
        for (int i = 0; i < 2; i++) {
            nanos += Duration.ofSeconds(10).toNanos();
            survivor.expire();
        }

        ClusterClaim cluster = new ClusterClaim("cluster", 0, false);
        survivor.claim(restored, cluster, Set.of(), "c");

        assertFalse(survivor.isReady());
        assertDoesNotThrow(() -> survivor.claim(restored, cluster, Set.of(), "c"));
    }

    @Test
    void rehearsal_doesNotDisplaceTheRunningOriginal() {
        assertKeepsTheName(original(400), successor(500));
    }

    @Test
    void rehearsal_thatIsFirstAtARestartedNameServer_givesTheNameBack() {
        registry.claim(successor(500), "loser");

        assertKeepsTheName(original(400), successor(500));
    }

    @Test
    void original_thatStartsAfterItsSuccessor_losesEvenIfItClaimsFirst() {
        registry.claim(original(600), "loser");

        assertKeepsTheName(successor(500), original(600));
    }

    @Test
    void original_thatReturnsFromALongPartition_loses() {
        registry.claim(successor(500), "winner");
        nanos += Duration.ofMinutes(1).toNanos();

        assertKeepsTheName(successor(500), original(200));
    }

    @Test
    void restoredGroup_thatHasHadNoLeader_doesNotDisplaceALiveOne() {
        registry.claim(old, "old");

        assertThrows(IllegalArgumentException.class, () -> registry.claim(restored, "new"));
    }

    @Test
    void nameOfADeadGroup_goesAtOnceToARestoredOne_andToNoOther() {
        registry.claim(old, "old");
        registry.disconnected("old");

        assertThrows(IllegalArgumentException.class, () -> registry.claim(claim("127.0.0.1:3", "3c4d", 200), "other"));
        assertDoesNotThrow(() -> registry.claim(restored, "new"));
    }

    @Test
    void original_neverGetsItsNameBack_evenAfterItsSuccessorHasLeft() {
        Claim successor = claim("127.0.0.1:2", GroupIdentity.successorId("0f", 100), 300);
        registry.claim(old, "old");
        registry.claim(successor, "new");
        registry.leave(successor);

        assertEquals(
                successor.identity(),
                assertThrows(ClaimRefusedException.class, () -> registry.claim(old, "old"))
                        .holder());
    }
}
