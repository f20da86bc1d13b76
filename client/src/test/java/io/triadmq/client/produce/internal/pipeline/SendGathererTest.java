package io.triadmq.client.produce.internal.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.produce.internal.send.PendingSend;
import io.triadmq.protocol.message.SysFlag;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class SendGathererTest {
    private static final MessageQueue QUEUE = new MessageQueue("orders", "broker-a", 0);

    private static final int QUEUES = 8;
    private static final int BUSY = QUEUES * SendGatherer.BUSY_MESSAGES_PER_QUEUE;

    private final List<String> releases = new ArrayList<>();
    private final SendGatherer gatherer = new SendGatherer(this::release, this::now);
    private Runnable duringNextRelease = () -> {};
    private long now;

    private long now() {
        return now;
    }

    private void release(Deque<PendingSend> messages) {
        Runnable during = duringNextRelease;
        duringNextRelease = () -> {};
        during.run();
        releases.add(messages.stream().map(PendingSend::msgId).collect(Collectors.joining()));
        messages.clear();
    }

    private static PendingSend message(String id, int bytes, int sysFlag, boolean alone) {
        return new PendingSend(QUEUE, id, new byte[bytes], "", 0, sysFlag, 0, 3_000, 2_500, alone, false);
    }

    private void send(String ids) {
        ids.chars().forEach(id -> gatherer.send(message(Character.toString(id), 1, 0, false)));
    }

    @BeforeEach
    void openQueues() {
        for (int i = 0; i < QUEUES; i++) {
            gatherer.addQueue();
        }
    }

    private void sendSynchronously(String ids) {
        ids.chars()
                .forEach(id -> gatherer.send(new PendingSend(
                        QUEUE, Character.toString(id), new byte[1], "", 0, 0, 0, 3_000, 2_500, false, true)));
    }

    @Test
    void lastOfTheSynchronousSenders_releasesTheHeldSends_withoutAResponse() {
        sendSynchronously("abc");
        for (int i = 0; i < 3; i++) {
            gatherer.callerReturns();
        }
        releases.clear();
        now += SenderCount.PERIOD_MILLIS;
        gatherer.transmitted(BUSY);

        sendSynchronously("de");
        assertEquals(List.of(), releases);
        sendSynchronously("f");
        assertEquals(List.of("def"), releases);
    }

    @Test
    void sendsBelowTheLoad_leaveAtOnce() {
        send("a");
        gatherer.transmitted(BUSY - 1);
        send("bc");
        assertEquals(List.of("a", "b", "c"), releases);
        assertFalse(gatherer.tick());
    }

    @Test
    void sendsUnderLoad_leaveTogetherWithTheNextResponse() {
        long generation = gatherer.transmitted(BUSY);
        send("abc");
        assertTrue(gatherer.tick());
        assertEquals(List.of(), releases);
        gatherer.answered(generation, 1);
        assertEquals(List.of("abc"), releases);
    }

    @Test
    void sendersThatReturnBetweenTheResponsesToOneEntry_leaveTogether() {
        long generation = gatherer.transmitted(128);
        for (int request = 0; request < 6; request++) {
            gatherer.answered(generation, 16);
            send("a".repeat(16));
        }
        assertEquals(List.of(), releases);
        gatherer.answered(generation, 16);
        assertEquals(List.of("a".repeat(96)), releases);
    }

    @Test
    void fewMessagesPerQueue_areNoLoad() {
        for (int i = QUEUES; i < 64; i++) {
            gatherer.addQueue();
        }
        gatherer.transmitted(128);
        send("a");
        gatherer.transmitted(128);
        send("b");
        assertEquals(List.of("a"), releases);
    }

    @Test
    void manySendsOrBytes_doNotWaitForAResponse() {
        gatherer.transmitted(BUSY);
        String many = "a".repeat(SendGatherer.MAX_HELD_PER_IN_FLIGHT * BUSY);
        send(many + "b");
        gatherer.send(message("c", SendGatherer.MAX_HELD_BYTES, 0, false));
        assertEquals(List.of(many, "bc"), releases);
    }

    @Test
    void halfOrDelayedMessage_leavesAtOnce_behindTheEarlierSends() {
        gatherer.transmitted(BUSY);
        send("a");
        gatherer.send(message("h", 1, SysFlag.TRANSACTION_PREPARED, false));
        send("b");
        gatherer.send(message("d", 1, 0, true));
        assertEquals(List.of("ah", "bd"), releases);
    }

    @Test
    void requestsThatWaitAtTheBroker_holdUpOthersOnlyOnce() {
        long overdue = gatherer.transmitted(100);
        send("a");
        now += SendGatherer.MAX_HOLD_MILLIS;
        assertTrue(gatherer.tick());
        send("bc");
        assertEquals(List.of("a", "b", "c"), releases);

        gatherer.transmitted(BUSY);
        gatherer.answered(overdue, 100);
        send("d");
        assertEquals(3, releases.size(), "a late response must not count against later requests");
    }

    @Test
    void sendsDuringARelease_followIt() {
        duringNextRelease = () -> send("bc");
        send("a");
        assertEquals(List.of("a", "bc"), releases);
    }

    @Test
    void errorDuringARelease_costsNoSend_andKeepsTheOrder() {
        duringNextRelease = () -> {
            send("c");
            throw new Error("out of memory, as told");
        };
        gatherer.transmitted(BUSY);
        send("ab");
        gatherer.flush();
        assertEquals(List.of(), releases);
        send("d");
        assertEquals(List.of("abcd"), releases);
    }
}
