package io.triadmq.client.produce.internal.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.SendRefusedException;
import io.triadmq.client.SendRefusedException.Reason;
import io.triadmq.client.SendUnknownException;
import io.triadmq.client.produce.internal.send.AttemptResult;
import io.triadmq.client.produce.internal.send.AttemptResult.Lost;
import io.triadmq.client.produce.internal.send.AttemptResult.Rejected;
import io.triadmq.client.produce.internal.send.AttemptResult.Retry;
import io.triadmq.client.produce.internal.send.AttemptResult.Stored;
import io.triadmq.client.produce.internal.send.PendingSend;
import io.triadmq.client.produce.internal.send.Refusal;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Drives a {@link SendPipeline} event by event, and checks its requests and outcomes. */
class SendPipelineTest implements PipelineOutlet {
    private static final MessageQueue QUEUE = new MessageQueue("t", "broker-a", 0);

    private final List<PipelineRequest> sent = new ArrayList<>();
    private long offsetsWantedFrom;
    private final List<Integer> fences = new ArrayList<>();
    private final List<String> outcomes = new ArrayList<>();
    private String whyUnknown = "";
    private SendPipeline pipeline = new SendPipeline(new PipelineLimits(2, 1 << 20, 10_000, 3), this);
    private int offered;

    @Test
    void whileTheWindowIsFull_messagesGatherForOneRequest() {
        offer(7);
        assertEquals(List.of("m0"), ids(sent.get(0)), "the first goes alone at once");
        assertEquals(List.of("m1"), ids(sent.get(1)));
        assertEquals(2, sent.size());
        stored(0, 0);
        assertEquals(List.of("m2", "m3", "m4"), ids(sent.get(2)));
        assertEquals(2, sent.get(2).firstSequence());
        stored(1, 1);
        assertEquals(List.of("m5", "m6"), ids(sent.get(3)));
    }

    @Test
    void refusedHead_isRepeatedWithAllThatFollowsIt() {
        offer(2);
        pipeline.answered(sent.get(0), 1, new Retry(21103, "not leader", false), 0);
        assertEquals(4, sent.size(), "the first failure costs no pause");
        assertEquals(2, sent.get(2).attempt());
        assertEquals(sent.get(0), sent.get(2));
        assertEquals(sent.get(1), sent.get(3));
    }

    @Test
    void overQuota_pauses_andRepeatsOneRequestAtATime_inOrder() {
        offer(3);
        pipeline.answered(sent.get(0), 1, new Retry(ResponseCode.FLOW_CONTROL, "over quota", true), 0);
        pipeline.answered(sent.get(1), 1, new Retry(ResponseCode.FLOW_CONTROL, "over quota", true), 0);
        pipeline.tick(9);
        assertEquals(2, sent.size());

        pipeline.tick(10);
        assertEquals(List.of(sent.get(0)), sent.subList(2, sent.size()));
        pipeline.answered(sent.get(0), 2, new Stored(0, "", false, 0), 11);

        assertEquals(sent.get(1), sent.get(3));
        assertEquals(List.of("m2"), ids(sent.get(4)));
    }

    @Test
    void overQuotaUntilTheDeadline_isRefused_notUnknown() {
        offer(1);
        pipeline.answered(sent.get(0), 1, new Retry(ResponseCode.FLOW_CONTROL, "over quota", true), 0);

        pipeline.tick(100);

        assertEquals(List.of("m0 " + Reason.TIMED_OUT), outcomes);
    }

    @Test
    void busyUntilTheDeadline_isUnknown_andNamesTheBrokersReason() {
        offer(1);
        pipeline.answered(sent.get(0), 1, new Retry(ResponseCode.SYSTEM_BUSY, "creates no topic yet", true), 0);

        pipeline.tick(100);

        assertEquals(List.of("m0 unknown"), outcomes);
        assertTrue(whyUnknown.endsWith("the last one failed: creates no topic yet"), whyUnknown);
    }

    @Test
    void overQuota_isNotRetriedWhenTheAnswerCouldMissTheDeadline() {
        offer(1);
        pipeline.answered(sent.get(0), 1, new Retry(ResponseCode.FLOW_CONTROL, "over quota", true), 80);

        pipeline.tick(99);
        pipeline.tick(100);

        assertEquals(List.of("m0 " + Reason.TIMED_OUT), outcomes);
    }

    @Test
    void repeatedFailures_arePausedLongerAndLonger() {
        offer(1);
        fail(1, 0);
        fail(2, 0);
        assertEquals(2, sent.size());
        pipeline.tick(5);
        assertEquals(3, sent.size());
        fail(3, 5);
        pipeline.tick(10);
        assertEquals(3, sent.size());
        pipeline.tick(15);
        assertEquals(4, sent.size());
    }

    @Test
    void newLeader_isAskedAtOnce() {
        offer(1);
        fail(1, 0);
        fail(2, 0);
        pipeline.leaderChanged(0);
        assertEquals(3, sent.size());
    }

    @Test
    void attemptWithoutAnswer_isFencedBeforeTheDeadlineAndGoesAgain() {
        offer(1);
        pipeline.answered(sent.get(0), 1, new Lost("silence"), 0);
        pipeline.tick(70);
        assertEquals(List.of(), fences);
        pipeline.tick(75);
        assertEquals(List.of(1), fences);
        pipeline.fenceAnswered(1, 1, FenceAnswer.Done.NOTHING, 80);
        PipelineRequest again = sent.get(sent.size() - 1);
        assertEquals(1, again.epoch());
        assertEquals(0, again.firstSequence());
        pipeline.answered(again, 1, new Stored(5, "", false, 0), 81);
        assertEquals(List.of("m0 stored 5"), outcomes);
    }

    @Test
    void fenceThatFindsTheMessage_reportsItStored() {
        offer(2);
        pipeline.answered(sent.get(0), 1, new Lost("silence"), 0);
        pipeline.tick(75);
        assertEquals(0, offsetsWantedFrom);
        pipeline.fenceAnswered(1, 1, new FenceAnswer.Done(0, 1, new long[] {17, 41}), 80);
        assertEquals(List.of("m0 stored 17", "m1 stored 41"), outcomes);
        assertTrue(pipeline.isIdle());
    }

    @Test
    void placeThatIsLowerThanTheNumberInTheRequest_isKnownAllTheSame() {
        offer(5);
        stored(0, 0);
        stored(1, 1);
        assertEquals(List.of("m2", "m3", "m4"), ids(sent.get(2)));
        outcomes.clear();
        pipeline.answered(sent.get(2), 1, new Lost("silence"), 0);
        pipeline.tick(75);
        pipeline.fenceAnswered(1, 1, new FenceAnswer.Done(0, 4, new long[] {-1, 0, 1}), 80);
        assertEquals(List.of("m2 stored -1", "m3 stored 0", "m4 stored 1"), outcomes);
    }

    @Test
    void unansweredFence_endsAsUnknownAtTheDeadlineAndStillPrecedesTheNextMessage() {
        offer(1);
        pipeline.tick(75);
        pipeline.tick(100);
        assertEquals(List.of("m0 unknown"), outcomes);
        assertTrue(pipeline.isIdle());
        int before = sent.size();
        offer(1, 100);
        pipeline.fenceAnswered(1, 1, new FenceAnswer.Retry("no leader"), 100);
        pipeline.tick(110);
        assertEquals(before, sent.size(), "nothing is sent before the fence is answered");
        pipeline.fenceAnswered(1, fences.size(), new FenceAnswer.Done(0, 0, new long[] {9}), 120);
        assertEquals(List.of("m1"), ids(sent.get(before)));
        assertEquals(1, sent.get(before).epoch());
    }

    @Test
    void certainlyRefusedMessage_isReportedRefusedAtItsDeadline() {
        offer(1);
        fail(1, 0);
        fail(2, 0);
        pipeline.tick(100);
        assertEquals(List.of("m0 " + Reason.TIMED_OUT), outcomes);
    }

    @Test
    void busyAnswer_doesNotProveThatNoEarlierCopyIsStored() {
        offer(1);
        pipeline.answered(sent.get(0), 1, new Retry(2, "busy", true), 0);
        pipeline.tick(75);
        assertEquals(List.of(1), fences, "the fate is found out before the deadline");
        pipeline.fenceAnswered(1, 1, new FenceAnswer.Done(0, 0, new long[] {7}), 80);
        assertEquals(List.of("m0 stored 7"), outcomes);
    }

    @Test
    void rejectedBatch_isSentOneByOneAndLaterBatchesAreSmaller() {
        offer(5);
        stored(0, 0);
        stored(1, 1);
        PipelineRequest batch = sent.get(2);
        assertEquals(3, batch.messages().size());
        pipeline.answered(batch, 1, new Rejected(13, "too large"), 0);
        pipeline.fenceAnswered(1, 1, new FenceAnswer.Done(0, 1, new long[] {1}), 0);
        assertEquals(List.of("m2"), ids(sent.get(3)));
        assertEquals(List.of("m3"), ids(sent.get(4)));
        pipeline.answered(sent.get(3), 1, new Rejected(13, "too large"), 0);
        assertEquals("m2 " + Reason.REJECTED, outcomes.get(2));
    }

    @Test
    void forgottenProducer_beginsANewEpoch() {
        offer(1);
        stored(0, 0);
        offer(1);
        pipeline.answered(sent.get(1), 1, new AttemptResult.Gap(0), 0);
        assertEquals(List.of(1), fences);
    }

    @Test
    void gapBehindAnOpenHead_waitsForTheHead() {
        offer(2);
        pipeline.answered(sent.get(1), 1, new AttemptResult.Gap(0), 0);
        assertEquals(2, sent.size());
        stored(0, 0);
        assertEquals(sent.get(1), sent.get(2), "goes again as soon as its predecessor is in");
    }

    @Test
    void topicThatDoesNotExistYet_isMadeByTheNextSend() {
        offer(1);
        pipeline.tick(100);
        assertEquals(List.of("m0 unknown"), outcomes);
        offer(1, 100);
        pipeline.fenceAnswered(1, 1, noTopic(), 100);
        assertEquals(List.of("m1"), ids(sent.get(1)));
        assertEquals(1, sent.get(1).epoch(), "a late copy of m0 is stored before m1 or not at all");
        stored(1, 0);
        assertEquals(List.of("m0 unknown", "m1 stored 0"), outcomes);
    }

    @Test
    void topicThatDoesNotExistYet_isMadeByRepeatingWhatMayBeUnderWay() {
        offer(2);
        pipeline.answered(sent.get(0), 1, new Lost("silence"), 0);
        pipeline.tick(75);
        int before = sent.size();
        pipeline.fenceAnswered(1, 1, noTopic(), 80);
        assertEquals(List.of(sent.get(0)), sent.subList(before, sent.size()), "under the same number: stored once");
        assertEquals(List.of(), outcomes);
        pipeline.answered(sent.get(0), sent.get(0).attempt(), new Stored(0, "", false, 0), 81);
        pipeline.fenceAnswered(1, fences.size(), new FenceAnswer.Done(0, 1, new long[] {1}), 82);
        assertEquals(List.of("m0 stored 0", "m1 stored 1"), outcomes);
    }

    @Test
    void topicThatSendsMayNotMake_refusesAllThatWaits() {
        offer(4);
        pipeline.answered(sent.get(0), 1, new Rejected(ResponseCode.TOPIC_NOT_EXIST, "apply first"), 0);
        pipeline.fenceAnswered(1, 1, noTopic(), 0);
        assertEquals(
                List.of("m0 REJECTED", "m1 unknown", "m2 REJECTED", "m3 REJECTED"),
                outcomes,
                "at once, since nothing will change until their deadlines");
        offer(1);
        pipeline.fenceAnswered(2, fences.size(), noTopic(), 0);
        assertEquals(List.of("m4"), ids(sent.get(sent.size() - 1)), "somebody may have allowed it meanwhile");
    }

    @ParameterizedTest
    @CsvSource({"false, 0, 0, false", "false, -1, -1, true", "true, -1, -1, true"})
    void unansweredSend_isNotRefused_byABrokerThatHasForgottenTheProducer(
            boolean topicWasGone, int lastEpoch, long lastSequence, boolean unknown) {
        if (!topicWasGone) {
            offer(1);
            stored(0, 0);
        }
        offer(1);
        PipelineRequest unanswered = sent.get(sent.size() - 1);
        pipeline.answered(unanswered, 1, new Lost("closed"), 0);
        int code = topicWasGone ? ResponseCode.TOPIC_NOT_EXIST : ResponseCode.NO_PERMISSION;
        pipeline.answered(unanswered, 2, new Rejected(code, "no"), 0);
        pipeline.fenceAnswered(1, 1, new FenceAnswer.Done(lastEpoch, lastSequence, new long[0]), 0);

        Throwable failure = assertThrows(
                        CompletionException.class,
                        () -> unanswered.messages().get(0).getNow(null))
                .getCause();
        assertEquals(unknown ? SendUnknownException.class : SendRefusedException.class, failure.getClass());
    }

    /** A broker's answer to a fence. */
    private static FenceAnswer noTopic() {
        return SendCommands.readFence(
                Command.response(Command.request(TriadCode.FENCE_PRODUCER), ResponseCode.TOPIC_NOT_EXIST), null);
    }

    @Test
    void abort_endsEverything() {
        offer(4);
        pipeline.abort("closed", 0);
        assertEquals(List.of("m0 unknown", "m1 unknown", "m2 " + Reason.CLOSED, "m3 " + Reason.CLOSED), outcomes);
        assertTrue(pipeline.isIdle());
    }

    private void offer(int count) {
        offer(count, 0);
    }

    private void offer(int count, long now) {
        for (int i = 0; i < count; i++) {
            PendingSend message = new PendingSend(
                    QUEUE, "m" + offered++, new byte[10], "", 0, 0, 0, now + 100, now + 75, false, false);
            pipeline.offer(message, now);
            pipeline.tick(now);
        }
    }

    private void stored(int request, long offset) {
        pipeline.answered(sent.get(request), sent.get(request).attempt(), new Stored(offset, "", false, 0), 0);
    }

    private void fail(int attempt, long now) {
        pipeline.answered(sent.get(0), attempt, new Retry(21103, "not leader", false), now);
    }

    private static List<String> ids(PipelineRequest request) {
        return request.messages().stream().map(PendingSend::msgId).toList();
    }

    @Override
    public void transmit(PipelineRequest request) {
        sent.add(request);
    }

    @Override
    public void fence(int newEpoch, int attempt, long offsetsFrom) {
        fences.add(newEpoch);
        offsetsWantedFrom = offsetsFrom;
    }

    @Override
    public void stored(PendingSend message, Stored answer, int index) {
        outcomes.add(message.msgId() + " stored " + answer.queueOffset(index));
    }

    @Override
    public void refused(PendingSend message, Refusal refusal) {
        outcomes.add(message.msgId() + " " + refusal.reason());
        message.fail(new SendRefusedException(refusal.reason(), refusal.code(), refusal.why()));
        message.publish();
    }

    @Override
    public void unknown(PendingSend message, String why) {
        whyUnknown = why;
        outcomes.add(message.msgId() + " unknown");
    }
}
