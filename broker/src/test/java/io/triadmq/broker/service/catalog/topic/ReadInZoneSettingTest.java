package io.triadmq.broker.service.catalog.topic;

import static io.triadmq.protocol.attribute.GroupAttributes.READ_IN_ZONE;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ReadInZoneSettingTest {
    private static final SubscriptionGroupConfig DEFAULTS = SubscriptionGroupConfig.defaults("G");
    private static final GroupSettings ON =
            GroupValidator.checked(null, DEFAULTS.withAttributes(Map.of("read.in.zone", "true")));

    private static boolean isOnAfter(Map<String, String> attributes) {
        return READ_IN_ZONE.read(
                GroupValidator.checked(ON, DEFAULTS.withAttributes(attributes)).attributes());
    }

    @Test
    void setting_survivesMqadminsChangeOfOtherSettings_andEndsByName() {
        assertTrue(isOnAfter(Map.of()));
        assertTrue(isOnAfter(Map.of("+team", "shop")));
        assertFalse(isOnAfter(Map.of("-read.in.zone", "")));
        assertFalse(isOnAfter(Map.of("read.in.zone", "false")));
    }

    @Test
    void otherValues_areRefused() {
        assertThrows(RefusedException.class, () -> isOnAfter(Map.of("read.in.zone", "b")));
    }
}
