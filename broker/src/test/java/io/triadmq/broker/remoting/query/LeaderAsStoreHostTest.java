package io.triadmq.broker.remoting.query;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.testing.Answer;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode.MessageField;
import io.triadmq.protocol.message.HostAddress;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.MessageRecordBuilder;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

final class LeaderAsStoreHostTest {
    private static final HostAddress FORMER = HostAddress.of(new InetSocketAddress("127.0.0.1", 10911));
    private static final HostAddress HERE = HostAddress.of(new InetSocketAddress("127.0.0.2", 10911));
    private static final Command QUESTION = Command.request(RequestCode.QUERY_MESSAGE);

    private static byte[] twoRecords() {
        byte[] one = new MessageRecordBuilder()
                .topic("orders".getBytes(StandardCharsets.UTF_8))
                .storeHost(FORMER)
                .build();
        byte[] two = Arrays.copyOf(one, 2 * one.length);
        System.arraycopy(one, 0, two, one.length, one.length);
        return two;
    }

    private static byte[] answered(Leadership.View view, Command question) {
        Leadership leadership = new Leadership() {
            @Override
            public View current() {
                return view;
            }

            @Override
            public void addListener(Listener listener) {}
        };
        Answer answer = new Answer();
        new LeaderAsStoreHost(leadership, HERE)
                .rewriting(question, answer)
                .respond(Command.response(question, ResponseCode.SUCCESS).withBody(twoRecords()));
        return answer.get().body();
    }

    private static void assertStoredAt(String host, byte[] records) {
        for (int at = 0; at < records.length; at += MessageRecord.totalSize(records, at)) {
            assertEquals(host, MessageRecord.storeHost(records, at).toString());
            assertEquals("orders", MessageRecord.topic(records, at));
        }
    }

    @Test
    void messageOfAFormerLeader_isShownAtThePresentOne_atEveryNode() {
        assertStoredAt("127.0.0.2:10911", answered(new Leadership.View(2, "n1", "127.0.0.2:10911", true), QUESTION));
        assertStoredAt("127.0.0.3:10912", answered(new Leadership.View(2, "n2", "127.0.0.3:10912", false), QUESTION));
    }

    @Test
    void withoutALeader_andForWhoAsksForIt_itIsAsItWasStored() {
        assertArrayEquals(twoRecords(), answered(new Leadership.View(2, null, null, false), QUESTION));
        assertArrayEquals(
                twoRecords(),
                answered(
                        new Leadership.View(2, "n1", "127.0.0.2:10911", true),
                        QUESTION.copy().with(MessageField.AS_STORED, "true")));
    }
}
