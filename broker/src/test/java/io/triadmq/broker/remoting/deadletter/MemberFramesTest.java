package io.triadmq.broker.remoting.deadletter;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.service.messaging.deadletter.MemberCalls.Heads;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.ConsumerRunningInfo;
import java.nio.charset.StandardCharsets;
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
}
