package io.triadmq.broker.cluster.messaging.forward;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.remoting.RequestTable;
import io.triadmq.broker.testing.Answer;
import io.triadmq.broker.testing.FakeConnection;
import io.triadmq.broker.testing.FakeLeadership;
import io.triadmq.broker.testing.FakeRpcClient;
import io.triadmq.broker.testing.ManualTimer;
import io.triadmq.protocol.command.BadRequestException;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.command.TriadCode.SendField;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.RpcException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RequestForwarderTest {
    private final FakeLeadership leadership = new FakeLeadership();
    private final FakeRpcClient network = new FakeRpcClient();
    private final ManualTimer timer = new ManualTimer();
    private final ForwardingLimits limits =
            new ForwardingLimits(Duration.ofSeconds(2), Duration.ofSeconds(2), Duration.ofSeconds(6), 3, 1000);
    private boolean refusing;
    private final RequestForwarder requestForwarder = new RequestForwarder(
            leadership, network, timer, timer::nowNanos, limits, RequestTable::retrySafety, () -> this.refusing);
    private final FakeConnection client = new FakeConnection(4711);
    private final List<Command> executed = new ArrayList<>();
    private int localCode = ResponseCode.SUCCESS;
    private final RequestHandler handler = requestForwarder.leaderOnly((connection, request, responder) -> {
        executed.add(request);
        responder.respond(Command.response(request, localCode, "here"));
    });

    private Answer send(Command request) {
        Answer answer = new Answer();
        handler.handle(client, request, answer);
        return answer;
    }

    private static Command plainSend() {
        return Command.request(RequestCode.SEND_MESSAGE_V2).with("b", "T");
    }

    private static Command idempotentSend() {
        return plainSend().with(SendField.PRODUCER_ID, 7);
    }

    @Test
    void heldRequest_isNotExecuted_whileItsAccessCheckMayBeOutdated() {
        refusing = true;
        Answer answer = send(idempotentSend());
        assertEquals(1, requestForwarder.heldCount());
        leadership.lead(1);
        timer.pass(50);

        assertEquals(TriadCode.NOT_LEADER, answer.code());
        assertEquals(List.of(), executed);
    }

    private Answer popThatHasWaitedAtTheLeader(long millis) {
        leadership.follow(1, "n1", "leader:1");
        Answer answer = send(Command.request(RequestCode.POP_MESSAGE).with("pollTime", 3_000));
        timer.pass(millis);
        return answer;
    }

    private void answerNextCall(int code) {
        network.next().answer().complete(new Command(code));
        timer.pass(50);
    }

    @Test
    void popThatHasWaitedAtTheFormerLeader_isServedByTheNewOne_withoutAnotherWait() {
        Answer answer = popThatHasWaitedAtTheLeader(2_500);

        leadership.lead(2);
        timer.pass(50);

        assertEquals(ResponseCode.SUCCESS, answer.code());
        assertEquals("0", executed.get(0).fields().get("pollTime"));
    }

    @Test
    void latePop_getsOnlyOneMoreAttempt() {
        Answer answer = popThatHasWaitedAtTheLeader(2_500);

        answerNextCall(TriadCode.NOT_LEADER);
        assertFalse(answer.isGiven());
        answerNextCall(TriadCode.NOT_LEADER);

        assertEquals(ResponseCode.SERVICE_NOT_AVAILABLE, answer.code());
        assertTrue(network.calls.isEmpty());
    }

    @Test
    void latePop_leasesNothing_ifItsConsumerMayHaveGivenUp() {
        Answer old = popThatHasWaitedAtTheLeader(9_000);
        answerNextCall(TriadCode.NOT_LEADER);
        Answer disconnected = popThatHasWaitedAtTheLeader(2_500);
        client.close("the consumer has stopped");
        answerNextCall(TriadCode.NOT_LEADER);

        assertEquals(ResponseCode.SERVICE_NOT_AVAILABLE, old.code());
        assertEquals(ResponseCode.SERVICE_NOT_AVAILABLE, disconnected.code());
        assertTrue(network.calls.isEmpty());
    }

    @Test
    void leader_executesItself() {
        leadership.lead(1);

        assertEquals(ResponseCode.SUCCESS, send(plainSend()).code());
        assertEquals(1, executed.size());
        assertTrue(network.calls.isEmpty());
    }

    @Test
    void follower_relaysWithTheClientsAddressAndReturnsTheAnswer() {
        leadership.follow(1, "n1", "leader:1");
        Command request = plainSend().withOpaque(42);

        Answer answer = send(request);
        FakeRpcClient.Call call = network.next();
        call.answer()
                .complete(new Command(ResponseCode.SUCCESS).with("msgId", "X").withBody(new byte[] {1}));

        assertEquals("leader:1", call.address());
        assertEquals("127.0.0.1:4711", call.request().fields().get(SendField.FORWARDED_FOR));
        assertEquals("T", call.request().fields().get("b"));
        assertEquals(42, answer.get().opaque());
        assertEquals("X", answer.get().fields().get("msgId"));
        assertEquals(null, request.fields().get(SendField.FORWARDED_FOR));
    }

    @Test
    void relayedRequest_isNeverRelayedAgain() {
        leadership.follow(1, "n1", "leader:1");

        Answer answer = send(plainSend().with(SendField.FORWARDED_FOR, "1.2.3.4:5"));

        assertEquals(TriadCode.NOT_LEADER, answer.code());
        assertEquals("leader:1", answer.get().fields().get("leader"));
        assertTrue(network.calls.isEmpty());
    }

    /** A paused node reads a deletion late, and the topic may have been recreated by then. */
    @Test
    void requestThatDoesHarmLate_isDropped_whenItsClientHasGone() {
        leadership.follow(1, "n1", "leader:1");
        Command deletion = Command.request(RequestCode.DELETE_TOPIC_IN_BROKER).with("topic", "T");
        send(deletion);
        timer.pass(100);
        assertEquals(deletion.code(), network.next().request().code());

        Answer dropped = send(deletion);
        Answer resolution = send(Command.request(RequestCode.END_TRANSACTION));
        client.close("it has asked another node");
        timer.pass(100);
        assertEquals(RequestCode.END_TRANSACTION, network.next().request().code(), "holds whenever it comes");
        assertTrue(network.calls.isEmpty());
        assertTrue(dropped.isGiven());
        assertFalse(resolution.isGiven());

        leadership.lead(2);
        send(deletion);
        assertEquals(List.of(), executed);
    }

    @Test
    void withoutLeader_aRequestWaitsForOne() {
        leadership.nobodyLeads(1);
        Answer answer = send(plainSend());
        timer.pass(500);
        assertFalse(answer.isGiven());

        leadership.follow(2, "n2", "new:1");
        timer.run();

        assertEquals("new:1", network.next().address());
    }

    @Test
    void withoutLeader_aRequestThatThisNodeMayExecuteAtLastIsExecutedHere() {
        leadership.nobodyLeads(1);
        Answer answer = send(plainSend());

        leadership.lead(2);
        timer.run();

        assertEquals(ResponseCode.SUCCESS, answer.code());
    }

    @Test
    void withoutLeaderForTwoSeconds_stockClientsAreToldToTryAgain_oursThatNothingWasExecuted() {
        leadership.nobodyLeads(1);
        Answer stock = send(plainSend());
        Answer ours = send(idempotentSend());

        timer.pass(2100);

        assertEquals(ResponseCode.SERVICE_NOT_AVAILABLE, stock.code());
        assertEquals("true", stock.get().fields().get(SendField.NOT_EXECUTED));
        assertEquals(TriadCode.NOT_LEADER, ours.code());
    }

    @Test
    void groupWithoutMajority_answersThreeAttemptsOfAStockClientWithinItsTimeout() {
        leadership.follow(1, "n1", "leader:1");
        leadership.nobodyLeads(2);
        timer.pass(1_000);
        Answer electing = send(plainSend());
        timer.pass(900);
        assertFalse(electing.isGiven(), "an election may still take as long");
        timer.pass(200);
        assertEquals(ResponseCode.SERVICE_NOT_AVAILABLE, electing.code());

        for (int attempt = 1; attempt <= 3; attempt++) {
            Answer hopeless = send(plainSend());
            timer.pass(550);
            assertEquals(ResponseCode.SERVICE_NOT_AVAILABLE, hopeless.code());
        }

        leadership.lead(3);
        leadership.nobodyLeads(4);
        Answer hopeful = send(plainSend());
        timer.pass(1_500);
        assertFalse(hopeful.isGiven(), "another leader, another election");
    }

    @Test
    void deposedLeader_passesOnWhatItDidNotExecute() {
        leadership.lead(1);
        localCode = TriadCode.NOT_LEADER;
        Answer answer = send(plainSend());
        assertFalse(answer.isGiven());

        leadership.follow(2, "n1", "new:1");
        timer.run();
        network.next().answer().complete(new Command(ResponseCode.SUCCESS));

        assertEquals(ResponseCode.SUCCESS, answer.code());
    }

    /** A partitioned leader keeps its connections open, and responds only after the partition heals. */
    @Test
    void leaderThatDoesNotAnswer_isNotWaitedForWhenAnotherOneLeads() {
        leadership.follow(1, "n1", "leader:1");
        Answer first = send(idempotentSend());
        Answer second = send(idempotentSend());
        Answer stock = send(plainSend());
        FakeRpcClient.Call late = network.next();
        network.next();
        FakeRpcClient.Call stockCall = network.next();
        leadership.nobodyLeads(2);
        timer.pass(300);
        assertTrue(network.calls.isEmpty());

        leadership.lead(2);
        timer.pass(100);
        assertEquals(ResponseCode.SUCCESS, first.code());
        assertEquals(ResponseCode.SUCCESS, second.code());
        assertEquals(2, executed.size());
        late.answer().complete(new Command(ResponseCode.SUCCESS));

        assertFalse(stock.isGiven(), "sent again, it could be stored twice");
        stockCall.answer().complete(new Command(ResponseCode.SUCCESS));
        assertEquals(ResponseCode.SUCCESS, stock.code());
    }

    @Test
    void lostAnswerOfAStockSend_isNotSentTwice() {
        leadership.follow(1, "n1", "leader:1");
        Answer answer = send(plainSend());

        network.next().fail(RpcException.Kind.CONNECTION_LOST, "gone");
        timer.pass(100);

        assertEquals(ResponseCode.SERVICE_NOT_AVAILABLE, answer.code());
        assertNull(answer.get().fields().get(SendField.NOT_EXECUTED));
        assertTrue(network.calls.isEmpty());
    }

    @Test
    void lostAnswerToAMessageSentBack_isSentAgainForEverybody() {
        leadership.follow(1, "n1", "leader:1");
        Answer answer = send(Command.request(RequestCode.CONSUMER_SEND_MSG_BACK));
        timer.pass(50);

        network.next().fail(RpcException.Kind.CONNECTION_LOST, "gone");
        timer.pass(100);
        network.next().answer().complete(new Command(ResponseCode.SUCCESS));

        assertEquals(ResponseCode.SUCCESS, answer.code());
    }

    @Test
    void lostAnswerOfARecognisableSend_isSentAgain_andUnknownWhenThatFails() {
        leadership.follow(1, "n1", "leader:1");
        Answer stored = send(idempotentSend());
        network.next().fail(RpcException.Kind.CONNECTION_LOST, "gone");
        timer.pass(100);
        network.next().answer().complete(new Command(ResponseCode.SUCCESS));
        assertEquals(ResponseCode.SUCCESS, stored.code());

        Answer unknown = send(idempotentSend());
        network.next().fail(RpcException.Kind.CONNECTION_LOST, "gone");
        leadership.nobodyLeads(2);
        timer.pass(2500);

        // The first attempt may have been executed: "not leader" would say that it was not.
        assertEquals(TriadCode.OUTCOME_UNKNOWN, unknown.code());
    }

    @Test
    void refusalAfterALostAnswer_isUnknown_whateverItSays() {
        leadership.follow(1, "n1", "leader:1");
        for (int code : new int[] {
            ResponseCode.SYSTEM_BUSY,
            ResponseCode.SERVICE_NOT_AVAILABLE,
            ResponseCode.TOPIC_NOT_EXIST,
            TriadCode.SEQUENCE_GAP,
            TriadCode.PRODUCER_FENCED
        }) {
            Answer answer = send(idempotentSend());
            network.next().fail(RpcException.Kind.TIMEOUT, "slow");
            timer.pass(100);
            network.next().answer().complete(new Command(code).withRemark("full"));

            assertEquals(TriadCode.OUTCOME_UNKNOWN, answer.code(), "after code " + code);
            assertTrue(String.valueOf(answer.get().remark()).contains("code " + code + ": full"));
        }
    }

    @Test
    void refusalOfTheOnlyAttempt_isPassedOnAsItIs() {
        leadership.follow(1, "n1", "leader:1");
        Answer answer = send(idempotentSend());
        network.next().fail(RpcException.Kind.NOT_SENT, "refused");
        timer.pass(100);
        network.next().answer().complete(new Command(ResponseCode.SYSTEM_BUSY));

        assertEquals(ResponseCode.SYSTEM_BUSY, answer.code());
    }

    @Test
    void busyAfterALostAnswer_isUnknownForCommandsToo_butTheLogsAnswerHolds() {
        leadership.follow(1, "n1", "leader:1");
        Answer busy = send(Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC).with(SendField.PRODUCER_ID, 7));
        timer.pass(50);
        network.next().fail(RpcException.Kind.CONNECTION_LOST, "gone");
        timer.pass(100);
        network.next().answer().complete(new Command(ResponseCode.SYSTEM_BUSY));
        assertEquals(TriadCode.OUTCOME_UNKNOWN, busy.code());

        Answer none = send(Command.request(RequestCode.QUERY_CONSUMER_OFFSET));
        network.next().fail(RpcException.Kind.CONNECTION_LOST, "gone");
        timer.pass(100);
        network.next().answer().complete(new Command(ResponseCode.QUERY_NOT_FOUND));
        assertEquals(ResponseCode.QUERY_NOT_FOUND, none.code());
    }

    @Test
    void badRequestThatWasHeld_isAnswered_andHoldsUpNobody() {
        RequestHandler strict = requestForwarder.leaderOnly((connection, request, responder) -> {
            if (request.fields().get("b") == null) {
                throw new BadRequestException("field 'b' is missing");
            }
            responder.respond(Command.response(request, ResponseCode.SUCCESS));
        });
        leadership.nobodyLeads(1);
        Answer bad = new Answer();
        Answer good = new Answer();
        strict.handle(client, Command.request(RequestCode.SEND_MESSAGE_V2), bad);
        strict.handle(client, plainSend(), good);

        leadership.lead(2);
        timer.run();

        assertEquals(ResponseCode.SYSTEM_ERROR, bad.code());
        assertEquals(ResponseCode.SUCCESS, good.code());
    }

    @Test
    void requestThatNeverLeft_isTriedAgainEvenForStockClients() {
        leadership.follow(1, "n1", "leader:1");
        Answer answer = send(plainSend());

        network.next().fail(RpcException.Kind.NOT_SENT, "refused");
        timer.pass(30);
        network.next().answer().complete(new Command(ResponseCode.SUCCESS));

        assertEquals(ResponseCode.SUCCESS, answer.code());
    }

    @Test
    void heldRequests_keepTheirOrder() {
        leadership.nobodyLeads(1);
        send(plainSend().with("e", 1));
        send(plainSend().with("e", 2));
        leadership.follow(2, "n1", "leader:1");
        send(plainSend().with("e", 3));
        timer.pass(50);

        assertEquals(
                List.of("1", "2", "3"),
                network.calls.stream()
                        .map(call -> call.request().fields().get("e"))
                        .toList());
    }

    @Test
    void requestsThatComeWhileOthersAreReleased_doNotWaitForTheNextLook() {
        List<Answer> late = new ArrayList<>();
        RequestHandler busy = requestForwarder.leaderOnly((connection, request, responder) -> {
            if (late.isEmpty()) {
                late.add(send(plainSend()));
            }
            responder.respond(Command.response(request, ResponseCode.SUCCESS));
        });
        leadership.nobodyLeads(1);
        busy.handle(client, plainSend(), new Answer());

        leadership.lead(2);
        timer.run();

        assertEquals(ResponseCode.SUCCESS, late.get(0).code());
        assertEquals(0, requestForwarder.heldCount());
    }

    @Test
    void tooManyHeldRequests_areAnsweredBusyWithTheReason() {
        leadership.nobodyLeads(1);
        send(plainSend());
        send(plainSend());
        send(plainSend());

        Answer fourth = send(plainSend());

        assertEquals(ResponseCode.SYSTEM_BUSY, fourth.code());
        assertTrue(String.valueOf(fourth.get().remark()).contains("3 requests wait"));
        assertEquals(3, requestForwarder.heldCount());
    }

    private static Command longPoll() {
        return Command.request(RequestCode.POP_MESSAGE).with("pollTime", 3_000);
    }

    /** All consumers poll again when the leader fails. */
    @Test
    void longPollsThatWaitForALeader_leaveRoomForSends() {
        leadership.nobodyLeads(1);
        List<Answer> polls = Stream.generate(() -> send(longPoll())).limit(20).toList();

        Answer send = send(plainSend());
        leadership.lead(2);
        timer.pass(50);

        assertEquals(ResponseCode.SUCCESS, send.code());
        polls.forEach(poll -> assertEquals(ResponseCode.SUCCESS, poll.code()));
    }

    /** A connection carries at most 65,536 requests at a time. */
    @Test
    void forwardedLongPolls_leaveRoomForSends_onTheConnectionToTheLeader() {
        leadership.follow(1, "n1", "leader:1");
        List<Answer> polls =
                Stream.generate(() -> send(longPoll())).limit(65_536).toList();

        assertTrue(network.calls.size() < 60_000, network.calls.size() + " were forwarded");
        assertEquals(ResponseCode.SYSTEM_BUSY, polls.get(65_535).code());
        assertFalse(send(plainSend()).isGiven());
        network.next().answer().complete(new Command(ResponseCode.POLLING_TIMEOUT));
        assertFalse(send(longPoll()).isGiven());
    }

    @Test
    void tooManyHeldBytes_areAnsweredBusy() {
        leadership.nobodyLeads(1);
        assertFalse(send(plainSend().withBody(new byte[900])).isGiven());
        assertEquals(
                ResponseCode.SYSTEM_BUSY,
                send(plainSend().withBody(new byte[200])).code());
    }

    @Test
    void closing_answersWhatIsHeld() {
        leadership.nobodyLeads(1);
        Answer answer = send(plainSend());

        requestForwarder.close();

        assertEquals(ResponseCode.SERVICE_NOT_AVAILABLE, answer.code());
        assertEquals(ResponseCode.SYSTEM_BUSY, send(plainSend()).code());
    }

    @Test
    void oneWayCommit_isRetried_untilALeaderConfirmsIt() {
        leadership.follow(1, "n1", "leader:1");
        Answer answer = send(Command.oneWay(RequestCode.END_TRANSACTION));

        answerNextCall(TriadCode.NOT_LEADER);
        network.next().fail(RpcException.Kind.CONNECTION_LOST, "the leader has stopped");
        leadership.follow(2, "n2", "leader:2");
        timer.pass(50);
        assertFalse(answer.isGiven());
        assertEquals("leader:2", network.calls.get(0).address());
        assertFalse(network.calls.get(0).request().isOneWay());
        answerNextCall(ResponseCode.SUCCESS);

        assertEquals(ResponseCode.SUCCESS, answer.code());
    }

    @Test
    void oneWaySendWithUnknownOutcome_isNotRetried() {
        leadership.follow(1, "n1", "leader:1");
        Answer answer = send(plainSend().withFlag(Command.FLAG_ONE_WAY));

        network.next().fail(RpcException.Kind.CONNECTION_LOST, "the leader has crashed");
        timer.pass(50);

        assertTrue(answer.isGiven());
        assertEquals(List.of(), network.calls);
    }

    @Test
    void oneWayRequest_outlastsATransferThatFails() {
        leadership.lead(1);
        localCode = TriadCode.NOT_LEADER;
        Answer answer = send(Command.oneWay(RequestCode.END_TRANSACTION));

        timer.pass(5_000);
        localCode = ResponseCode.SUCCESS;
        timer.pass(50);

        assertEquals(ResponseCode.SUCCESS, answer.code());
    }

    @Test
    void oneWayRequest_isDropped_onceTheElectionIsOverdue() {
        leadership.nobodyLeads(1);
        send(Command.oneWay(RequestCode.END_TRANSACTION));

        timer.pass(2_100);

        assertEquals(0, requestForwarder.heldCount());
    }

    /** The leader would take a two-way request for a reset. */
    @Test
    void oneWayOffsetCommit_staysOneWay_andIsFinishedOnceWritten() {
        leadership.follow(1, "n1", "leader:1");

        Answer answer = send(Command.oneWay(RequestCode.UPDATE_CONSUMER_OFFSET));

        assertTrue(network.oneWays.get(0).request().isOneWay());
        assertEquals(ResponseCode.SUCCESS, answer.code());
    }

    @Test
    void oneWayRequestFromAnotherNode_isPassedOnByAFormerLeader_withItsClient() {
        leadership.follow(2, "n2", "leader:2");

        send(Command.oneWay(RequestCode.END_TRANSACTION)
                .with(SendField.FORWARDED_FOR, "9.9.9.9:1")
                .with(SendField.FORWARDED_USER, "shop"));

        Command sent = network.next().request();
        assertEquals("9.9.9.9:1", sent.fields().get(SendField.FORWARDED_FOR));
        assertEquals("shop", sent.fields().get(SendField.FORWARDED_USER));
    }
}
