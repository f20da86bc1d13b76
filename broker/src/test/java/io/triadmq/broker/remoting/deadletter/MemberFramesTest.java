package io.triadmq.broker.remoting.deadletter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.triadmq.broker.service.messaging.deadletter.MemberCalls;
import io.triadmq.broker.service.messaging.deadletter.MemberCalls.Heads;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.ConsumerRunningInfo;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MemberFramesTest {
    @ParameterizedTest
    @CsvSource({"1, true", "0, false"})
    void callInAnotherBrokerGroup_makesTheConsumerBusy(String messagesInCall, boolean busy) {
        String answer = """
                {"properties":{"PROP_CONSUMEORDERLY":"true"},"mqTable":{
                {"brokerName":"broker-a","queueId":0,"topic":"Orders"}:{"transactionMsgCount":IN_CALL},
                {"brokerName":"broker-b","queueId":1,"topic":"Orders"}:{"cachedMsgCount":5}}}
                """.replace("IN_CALL", messagesInCall);

        Heads heads = MemberFrames.headsIn(
                BodyCodec.decode(answer.getBytes(StandardCharsets.UTF_8), ConsumerRunningInfo.class), "broker-b");

        assertEquals(busy, heads.busy());
        assertEquals(1, heads.byQueue().size());
    }

    @Test
    void work_comesFromRocketMqsStamps_orFromOurThreads_andIsUnknownWithoutEither() {
        assertEquals(
                Optional.of(new MemberCalls.Work(5, 0, false, 77, false)),
                workIn("{}", "{\"cachedMsgCount\":5,\"lastConsumeTimestamp\":77}"));
        assertEquals(
                Optional.of(new MemberCalls.Work(1, 1, true, 0, true)),
                workIn(
                        "{PROP_THREADPOOL_CORE_SIZE:'4',PROP_BUSY_THREADS:'1',PROP_MILLIS_PER_CALL:'2.0'}",
                        "{cachedMsgCount:5}"));
        assertEquals(
                Optional.of(new MemberCalls.Work(5, 0, false, 0, false)),
                workIn("{PROP_THREADPOOL_CORE_SIZE:'4',PROP_BUSY_THREADS:'4'}", "{cachedMsgCount:5}"));
        assertEquals(Optional.empty(), workIn("{}", "{cachedMsgCount:5}"));
    }

    /** Old C++ clients leave the stamp of an idle queue uninitialized. */
    @Test
    void finishMark_changes_besideAQueueWithAHugeStamp() {
        String idleQueue =
                ",{brokerName:'broker-a',queueId:0,topic:'%RETRY%g'}:{lastConsumeTimestamp:3691300663740948848}";

        assertNotEquals(
                workIn("{}", "{lastConsumeTimestamp:77}" + idleQueue),
                workIn("{}", "{lastConsumeTimestamp:78}" + idleQueue));
    }

    private static Optional<MemberCalls.Work> workIn(String properties, String queueState) {
        String answer = "{\"properties\":" + properties
                + ",\"mqTable\":{{\"brokerName\":\"broker-a\",\"queueId\":0,\"topic\":\"Orders\"}:" + queueState + "}}";
        return MemberFrames.workIn(
                BodyCodec.decode(answer.getBytes(StandardCharsets.UTF_8), ConsumerRunningInfo.class), "broker-a");
    }
}
