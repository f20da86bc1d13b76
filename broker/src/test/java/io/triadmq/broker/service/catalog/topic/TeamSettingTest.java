package io.triadmq.broker.service.catalog.topic;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class TeamSettingTest {
    private static final GroupSettings OWNED = stored("pay");

    private static GroupSettings stored(String team) {
        return new GroupSettings("G", true, true, true, false, 1, 16, 15, true, null, 0, 1, Map.of("team", team));
    }

    private static GroupSettings change(GroupSettings before, Map<String, String> attributes) {
        return GroupValidator.checked(
                before, SubscriptionGroupConfig.defaults("G").withAttributes(attributes));
    }

    @Test
    void team_staysUnlessTheRequestNamesIt() {
        assertEquals("pay", change(OWNED, Map.of()).attributes().get("team"));
        assertEquals(
                "pay",
                change(OWNED, Map.of("order.per.key", "true")).attributes().get("team"));
        assertEquals(
                Map.of("team", "search"),
                change(OWNED, Map.of("+team", "search")).attributes());
        assertEquals(Map.of(), change(OWNED, Map.of("-team", "")).attributes());
        assertEquals(Map.of(), change(OWNED, Map.of("team", "")).attributes());
    }

    @Test
    void newTeam_needsAValidName() {
        assertThrows(RefusedException.class, () -> change(OWNED, Map.of("team", "two words")));
    }

    @Test
    void teamThatAnOlderReleaseStored_blocksNoOtherChange() {
        for (GroupSettings old : List.of(OWNED, stored("two words"))) {
            assertDoesNotThrow(() -> change(old, old.attributes()));
        }
    }
}
