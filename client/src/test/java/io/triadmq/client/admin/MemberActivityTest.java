package io.triadmq.client.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.ConsumerRunningInfo;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class MemberActivityTest {
    private static MemberActivity of(String json) {
        GroupMember member =
                new GroupMember("c@1", "10.0.0.1:1", "JAVA", "CLUSTERING", Map.of("Orders", "*"), /* pops= */ false);
        return MemberActivity.reported(
                member, BodyCodec.decode(json.getBytes(StandardCharsets.UTF_8), ConsumerRunningInfo.class));
    }

    @Test
    void rocketMqsFiguresPerTopic_areWeightedByTheirRates_andTheRestIsUnknown() {
        MemberActivity member = of("""
                {"properties":{"PROP_THREADPOOL_CORE_SIZE":"20"},"statusTable":{
                 "Orders":{"consumeRT":100.0,"consumeOKTPS":2.0,"consumeFailedTPS":1.0},
                 "%RETRY%billing":{"consumeRT":500.0,"consumeOKTPS":0.0,"consumeFailedTPS":1.0}}}
                """);

        assertEquals(200.0, member.millisPerCall());
        assertEquals(4.0, member.messagesPerSecond());
        assertEquals(20, member.threads());
        assertNull(member.busyThreads());
        assertNull(member.longestCall());
    }

    @Test
    void malformedOrMissingFigures_areUnknown() {
        MemberActivity member = of("""
                {"properties":{"PROP_BUSY_THREADS":"many","PROP_LONGEST_CALL_MILLIS":"5","PROP_LONGEST_CALL_AT":"Orders"}}
                """);

        assertNull(member.busyThreads());
        assertNull(member.longestCall());
        assertNull(member.millisPerCall());
        assertNull(member.messagesPerSecond());
    }
}
