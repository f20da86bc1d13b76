package io.triadmq.broker.remoting.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.triadmq.broker.testing.Answer;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.internal.PermittedField;
import org.junit.jupiter.api.Test;

final class AccessGateTest {
    private final Command request = Command.request(RequestCode.GET_ALL_TOPIC_CONFIG);
    private final Command list = Command.response(request, ResponseCode.SUCCESS).withBody(new byte[] {'{', '}'});

    private Command passedOn(Command ofLeader) {
        Answer answer = new Answer();
        AccessGate.withholdingWhole(request, answer).respond(ofLeader);
        return answer.get();
    }

    @Test
    void wholeListOfAnOlderLeader_isWithheld_andTheToolIsSentToThatLeader() {
        Command answer = passedOn(list);
        assertEquals(TriadCode.NOT_LEADER, answer.code());
        assertNull(answer.body());
    }

    @Test
    void partAndErrors_arePassedOn() {
        assertEquals(
                ResponseCode.SUCCESS,
                passedOn(list.with(PermittedField.PARTIAL, "true")).code());
        assertEquals(
                ResponseCode.SYSTEM_BUSY,
                passedOn(Command.response(request, ResponseCode.SYSTEM_BUSY)).code());
    }
}
