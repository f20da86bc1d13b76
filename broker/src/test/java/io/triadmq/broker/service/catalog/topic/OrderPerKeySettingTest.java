package io.triadmq.broker.service.catalog.topic;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.testing.Records;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class OrderPerKeySettingTest {
    private static final GroupSettings ON = Records.orderedPerKey("G", 16);

    private static GroupSettings change(boolean orderly, Map<String, String> attributes) {
        return GroupValidator.checked(
                ON,
                new SubscriptionGroupConfig(
                        "G", true, true, true, orderly, 1, 16, null, 0, 1, true, 0, 15, attributes));
    }

    @Test
    void setting_impliesAFifoGroup_andEndsWithItOrByName() {
        assertTrue(change(false, Map.of("order.per.key", "true")).consumeMessageOrderly());
        assertTrue(change(true, Map.of()).ordersPerKey());
        assertFalse(change(false, Map.of()).ordersPerKey());
        assertFalse(change(true, Map.of("-order.per.key", "")).ordersPerKey());
        assertFalse(change(true, Map.of("order.per.key", "false")).ordersPerKey());
    }

    @Test
    void rocketMqDefaults_countAsNotSet_alsoAfterAChoice() {
        GroupSettings chosen = change(false, Map.of("retries.chosen", "true", "unordered.chosen", "true"));
        assertTrue(chosen.hasRetryLimit());
        assertTrue(chosen.declinesOrder());

        for (Map<String, String> fromMqadmin : List.of(Map.<String, String>of(), Map.of("+team", "shop"))) {
            GroupSettings after = GroupValidator.checked(
                    chosen, SubscriptionGroupConfig.defaults("G").withAttributes(fromMqadmin));
            assertFalse(after.hasRetryLimit());
            assertFalse(after.declinesOrder());
        }
    }

    @Test
    void otherValues_areRefused() {
        assertThrows(RefusedException.class, () -> change(true, Map.of("order.per.key", "yes")));
    }
}
