package io.triadmq.broker.service.catalog.setting;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.triadmq.broker.remoting.group.GroupConfigs;
import io.triadmq.broker.service.catalog.topic.GroupValidator;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import io.triadmq.protocol.json.JsonMappers;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

final class RetryBackoffTest {
    private static GroupSettings stored(String policy) {
        return new GroupSettings(
                "g", true, true, true, false, 1, 16, 15, true, policy.replace('\'', '"'), 0, 1, Map.of());
    }

    private static RetryBackoff list(String millis) {
        return RetryBackoff.of(stored("{'customizedRetryPolicy':{'next':[" + millis + "]}}"));
    }

    private static List<Long> firstFour(RetryBackoff backoff) {
        return IntStream.range(0, 4)
                .mapToObj(failures -> backoff.pause(failures).toMillis())
                .toList();
    }

    @Test
    void pauses_followThePolicy_andTheLastRepeats() {
        assertEquals(List.of(15L, 30L, 30L, 30L), firstFour(list("15,30")));
        assertEquals(
                List.of(5_000L, 10_000L, 20_000L, 40_000L),
                firstFour(RetryBackoff.of(stored("{'type':'EXPONENTIAL'}"))));
        assertEquals(
                List.of(2L, 6L, 10L, 10L),
                firstFour(RetryBackoff.of(stored(
                        "{'type':'EXPONENTIAL','exponentialRetryPolicy':{'initial':2,'max':10,'multiplier':3}}"))));
        assertNull(RetryBackoff.of(stored("{'type':'CUSTOMIZED'}")));
    }

    @Test
    void growth_isFoundOnlyInAnExponentialList() {
        assertEquals(OptionalDouble.of(1), list("7").growth());
        assertEquals(OptionalDouble.of(1.5), list("100,150,225,300").growth());
        for (String irregular : List.of("30,15", "0,5", "1,2,9")) {
            assertEquals(OptionalDouble.empty(), list(irregular).growth());
        }
    }

    @Test
    void malformedPolicy_isRefused_unlessItIsStoredAlready_andThenNamedInAWarning() throws IOException {
        for (String policy : List.of(
                "7",
                "{'type':'LINEAR'}",
                "{'next':[1]}",
                "{'customizedRetryPolicy':{'next':[]}}",
                "{'customizedRetryPolicy':{'next':['15s']}}",
                "{'customizedRetryPolicy':{'next':[43200001]}}",
                "{'exponentialRetryPolicy':{'initial':1}}",
                "{'type':'EXPONENTIAL','exponentialRetryPolicy':{'multiplier':0}}")) {
            GroupSettings before = stored(policy);
            SubscriptionGroupConfig config = GroupConfigs.of(before);
            assertThrows(RefusedException.class, () -> GroupValidator.checked(null, config), policy);
            assertEquals(before, GroupValidator.checked(before, config));
            assertNull(RetryBackoff.of(before));
            JsonNode json = JsonMappers.plain().readTree(config.toJson());
            assertEquals(
                    1,
                    IgnoredSettings.in(SettingSupport.Scope.GROUP, json, SettingSupport.Treatment.CONDITION)
                            .size());
        }
    }
}
