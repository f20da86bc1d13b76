package io.triadmq.ops.cli.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.ops.cli.output.Json;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import io.triadmq.protocol.body.TopicConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

final class SettingsChangeTest {
    @Test
    void groupOfWhichOneSettingIsNamed_keepsTheOthers() throws IOException {
        SubscriptionGroupConfig now = SettingsChange.read(
                json("{'groupName':'billing','consumeEnable':false,'retryMaxTimes':3,'attributes':{'a':'1'}}"),
                SubscriptionGroupConfig.class);
        SettingsChange<SubscriptionGroupConfig> change = SettingsChange.of(
                now,
                json("{'groupName':'billing','retryMaxTimes':5,'attributes':{'b':'2'},'groupRetryPolicy':null}"),
                SubscriptionGroupConfig.class);
        assertFalse(change.wanted().consumeEnable(), "it stays paused");
        assertEquals(5, change.wanted().retryMaxTimes());
        assertEquals(Map.of("a", "1", "b", "2"), change.wanted().attributes());
        assertEquals("attributes {\"a\":\"1\"} -> {\"a\":\"1\",\"b\":\"2\"}, retryMaxTimes 3 -> 5", change.words());
        assertFalse(change.isNothing());
    }

    @Test
    void topicOfWhichNothingElseIsNamed_staysAsItIs() throws IOException {
        TopicConfig now = SettingsChange.read(
                json("{'topicName':'Orders','readQueueNums':4,'writeQueueNums':4,'perm':4}"), TopicConfig.class);
        JsonNode named = json("{'topicName':'Orders','perm':4,'unknown':1}");
        assertTrue(SettingsChange.of(now, named, TopicConfig.class).isNothing());
        assertEquals("new", SettingsChange.of(null, named, TopicConfig.class).words());
    }

    private static JsonNode json(String text) throws IOException {
        return Json.read(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }
}
