package io.triadmq.broker.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.service.messaging.consume.WaitReasons;
import io.triadmq.broker.service.messaging.offset.StalledListeners;
import io.triadmq.metrics.Readings;
import io.triadmq.protocol.body.ListenerStall;
import io.triadmq.protocol.internal.StallCause;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ConditionReadingsTest {
    @Test
    void longConcurrentCall_isNotLabelledAsBlocking() {
        StalledListeners stalls = new StalledListeners("a", new WaitReasons(), () -> 0);
        ListenerStall stall = new ListenerStall("Orders", 0, 1, 20, 0);
        stalls.report("video", "c1", stall, List.of(), StallCause.CONCURRENT_CALL, false, "");
        stalls.report("billing", "c2", stall, List.of(), StallCause.ORDERLY_CALL, false, "");
        Readings readings = new Readings();

        ConditionReadings.read(stalls.conditions(), readings);

        Map<String, String> blocking = new HashMap<>();
        readings.find("triad_condition_owner")
                .orElseThrow()
                .forEach((labels, value) -> blocking.put(labels.get("consumer_group"), labels.get("blocking")));
        assertEquals(Map.of("video", "false", "billing", "true"), blocking);
    }
}
