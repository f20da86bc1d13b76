package io.triadmq.broker.oldformat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.oldformat.format.CatalogEntry;
import io.triadmq.broker.oldformat.format.CatalogEntry.Origin;
import io.triadmq.broker.oldformat.store.LegacyCatalog;
import io.triadmq.broker.service.access.sealing.StoredUser;
import io.triadmq.broker.service.catalog.copy.Inventory;
import io.triadmq.broker.store.catalog.CatalogRecord;
import io.triadmq.broker.store.catalog.Member;
import io.triadmq.broker.store.catalog.StoreId;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.protocol.catalog.CatalogStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The rules by which the import merges what two broker groups have stored. */
final class MergedHoldingsTest {
    private static final String ALICE = "user/alice";
    private static final long FOUNDED = 1_800_000_000_000L;

    private final Map<String, CatalogEntry> ofA = copyOf("a");
    private final Map<String, CatalogEntry> ofB = copyOf("b");

    @Test
    void userThatOnlyOneBrokerGroupHas_isImported() {
        write(ofB, "b", ALICE, user("secret", UserInfo.NORMAL, 1));
        assertEquals(Map.of(ALICE, user("secret", UserInfo.NORMAL, 1)), rules());
    }

    @Test
    void deletedUser_staysDeleted_evenIfTheOtherBrokerGroupHasChangedIt() {
        write(ofA, "a", ALICE, user("secret", UserInfo.NORMAL, 1));
        ofB.putAll(Map.of(ALICE, entry(ofA, ALICE)));
        write(ofB, "b", ALICE, CatalogEntry.TOMBSTONE);
        assertEquals(Map.of(), rules());

        write(ofA, "a", ALICE, user("changed", UserInfo.NORMAL, 2));
        assertEquals(Map.of(), rules());
    }

    @Test
    void concurrentChangesOfAUser_giveTheNewPasswordAndTheFewerRights() {
        write(ofA, "a", ALICE, user("new", UserInfo.SUPER, 2));
        write(ofB, "b", ALICE, user("old", UserInfo.NORMAL, 1));
        assertEquals(Map.of(ALICE, user("new", UserInfo.NORMAL, 2)), rules());
    }

    @Test
    void equalCopiesFromBeforeTheCatalog_areImported() {
        inherit(ofA, "a", ALICE, user("secret", UserInfo.NORMAL, 1));
        inherit(ofB, "b", ALICE, user("secret", UserInfo.NORMAL, 1));
        assertEquals(Set.of(ALICE), rules().keySet());
    }

    @Test
    void userThatAnUpgradedBrokerGroupLacks_isADifference() {
        inherit(ofA, "a", ALICE, user("secret", UserInfo.NORMAL, 1));
        assertEquals(List.of("user/alice exists in a and not in b"), problems());
    }

    @Test
    void copiesThatDiffer_areNamed_untilOneIsAdopted() {
        inherit(ofA, "a", ALICE, user("one", UserInfo.NORMAL, 1));
        inherit(ofB, "b", ALICE, user("other", UserInfo.NORMAL, 1));
        assertEquals(List.of("the copies of user/alice differ in a, b"), problems());

        ofB.put(ALICE, merged().get(ALICE));
        write(ofB, "b", ALICE, user("other", UserInfo.NORMAL, 1));
        assertEquals(Map.of(ALICE, user("other", UserInfo.NORMAL, 1)), rules());
    }

    @Test
    void brokerGroup_missesTheOthersDeletionOfItsTopic_butGetsNoUser() {
        write(ofB, "b", "topic/Orders/b", "settings");
        ofA.put("topic/Orders/b", entry(ofB, "topic/Orders/b").purge("a@1", FOUNDED));
        write(ofA, "a", ALICE, user("secret", UserInfo.NORMAL, 1));
        assertEquals(
                List.of("member/a", "topic/Orders/b"),
                merged().missedBy(holdings("b", ofB)).stream()
                        .map(CatalogEntry::key)
                        .toList());
    }

    @Test
    void forgottenBrokerGroup_isNotAwaited_andDoesNotImportWhenItReturns() {
        assertEquals("a", merged().importer());
        write(ofB, "b", "member/a", CatalogEntry.TOMBSTONE);
        assertTrue(new MergedHoldings(List.of(holdings("b", ofB))).hasLeft("a"));

        assertFalse(merged().hasLeft("a"));
        assertEquals("b", merged().importer());
    }

    private MergedHoldings merged() {
        return new MergedHoldings(List.of(holdings("a", ofA), holdings("b", ofB)));
    }

    private List<String> problems() {
        return merged().differences().stream()
                .map(CatalogStatus.Difference::problem)
                .toList();
    }

    private Map<String, String> rules() {
        assertEquals(List.of(), problems());
        return merged().rules().records().stream()
                .map(CatalogRecord.Rule.class::cast)
                .collect(Collectors.toMap(CatalogRecord.Rule::key, CatalogRecord.Rule::text));
    }

    private static Holdings holdings(String group, Map<String, CatalogEntry> entries) {
        Member member = new Member(Member.State.SERVING, Member.Ban.NONE, StoreId.NONE, List.of(), 0);
        return new Holdings(
                new Inventory(group, member, List.of(), List.of()),
                FOUNDED,
                List.copyOf(entries.values()),
                List.of(),
                List.of(),
                Set.of(),
                /* settled= */ true);
    }

    private static Map<String, CatalogEntry> copyOf(String group) {
        Map<String, CatalogEntry> entries = new HashMap<>();
        inherit(entries, group, "member/" + group, LegacyCatalog.UPGRADED);
        return entries;
    }

    private static CatalogEntry entry(Map<String, CatalogEntry> entries, String key) {
        return entries.getOrDefault(key, CatalogEntry.absent(key));
    }

    private static void inherit(Map<String, CatalogEntry> entries, String group, String key, String value) {
        entries.put(key, entry(entries, key).add(group + "@1", FOUNDED, Origin.INHERITED, value));
    }

    private static void write(Map<String, CatalogEntry> entries, String group, String key, String value) {
        entries.put(key, entry(entries, key).write(group + "@1", FOUNDED, Origin.REQUESTED, value));
    }

    private static String user(String password, String type, long passwordSince) {
        return StoredUser.of(new UserInfo("alice", password, type, UserInfo.ENABLE), passwordSince)
                .json();
    }
}
