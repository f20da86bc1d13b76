package io.triadmq.client.produce.internal.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.triadmq.client.Message;
import io.triadmq.client.SendRefusedException;
import io.triadmq.client.SendResult;
import io.triadmq.client.SendStatus;
import io.triadmq.client.SendUnknownException;
import io.triadmq.client.produce.Producer;
import io.triadmq.protocol.body.BrokerData;
import io.triadmq.protocol.body.QueueData;
import io.triadmq.protocol.body.TopicRouteData;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode.SendField;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.ConnectionListener;
import io.triadmq.protocol.transport.NettyRpcServer;
import io.triadmq.protocol.transport.RequestRouter;
import io.triadmq.protocol.transport.Responder;
import io.triadmq.protocol.transport.RpcServer;
import io.triadmq.protocol.transport.RpcServerConfig;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntToLongFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests how a producer without idempotence handles each response. One fake server acts as both NameServer and broker.
 */
@Timeout(60)
final class PlainSenderTest {
    private final AtomicInteger sends = new AtomicInteger();

    /** The response code of the first send. */
    private volatile int firstAnswer;

    private volatile int laterAnswer = ResponseCode.SUCCESS;

    private volatile boolean notExecuted;
    private volatile IntToLongFunction delayMillis = _ -> 0;

    private RpcServer server;
    private Producer producer;

    @BeforeEach
    void start() throws Exception {
        server = NettyRpcServer.start(
                RpcServerConfig.of("127.0.0.1", List.of(0)),
                RequestRouter.builder()
                        .on(RequestCode.GET_ROUTEINFO_BY_TOPIC, this::route)
                        .on(RequestCode.SEND_MESSAGE_V2, this::send)
                        .build(),
                ConnectionListener.NONE);
        producer = Producer.builder("p")
                .nameServers(address())
                .sendTimeout(Duration.ofSeconds(20))
                .withoutIdempotence()
                .build();
    }

    @AfterEach
    void stop() {
        producer.close();
        server.close();
    }

    @Test
    void noService_mayHideAStoredMessage() {
        firstAnswer = ResponseCode.SERVICE_NOT_AVAILABLE;
        assertThrows(SendUnknownException.class, this::send);
        assertEquals(1, sends.get(), "repeated, it could be stored twice");
    }

    @Test
    void noServiceForWantOfALeader_isAskedAgain() {
        firstAnswer = ResponseCode.SERVICE_NOT_AVAILABLE;
        notExecuted = true;
        assertEquals(SendStatus.SEND_OK, send().status());
        assertEquals(2, sends.get());
    }

    @Test
    void answerThatTookNearlyHalfOfTheTime_isNotFollowedByAnAttemptThatWouldEndUnknown() {
        firstAnswer = ResponseCode.SERVICE_NOT_AVAILABLE;
        notExecuted = true;
        delayMillis = _ -> 2_800;
        SendRefusedException refused = assertThrows(
                SendRefusedException.class,
                () -> producer.send(new Message("orders", new byte[] {1}), Duration.ofSeconds(6)));
        assertEquals(SendRefusedException.Reason.TIMED_OUT, refused.reason());
        assertEquals(1, sends.get());
    }

    /** The attempts go to different nodes. */
    @Test
    void fasterRefusal_doesNotHideThatAnEarlierOneWasSlow() {
        firstAnswer = ResponseCode.SYSTEM_BUSY;
        laterAnswer = ResponseCode.SYSTEM_BUSY;
        delayMillis = attempt -> attempt == 0 ? 2_000 : attempt == 1 ? 1_200 : 10_000;

        assertThrows(
                SendRefusedException.class,
                () -> producer.send(new Message("orders", new byte[] {1}), Duration.ofMillis(5_500)));
    }

    @Test
    void busyBroker_isAskedAgain() {
        firstAnswer = ResponseCode.SYSTEM_BUSY;
        assertEquals(SendStatus.SEND_OK, send().status());
        assertEquals(2, sends.get());
    }

    @Test
    void refusal_isHandedOn() {
        firstAnswer = ResponseCode.MESSAGE_ILLEGAL;
        assertThrows(SendRefusedException.class, this::send);
    }

    @Test
    void storedLessWellThanWanted_theStatusSaysSo() {
        firstAnswer = ResponseCode.SLAVE_NOT_AVAILABLE;
        assertEquals(SendStatus.SLAVE_NOT_AVAILABLE, send().status());
        assertEquals(1, sends.get());
    }

    private SendResult send() {
        return producer.send(new Message("orders", new byte[] {1}));
    }

    private String address() {
        return "127.0.0.1:" + server.ports().get(0);
    }

    private void route(Connection connection, Command request, Responder responder) {
        TreeMap<Long, String> members = new TreeMap<>();
        members.put(0L, address());
        responder.respond(Command.response(request, ResponseCode.SUCCESS)
                .withBody(new TopicRouteData(
                                List.of(new BrokerData("c", "broker-a", members)),
                                List.of(new QueueData("broker-a", 4, 4, 6, 0)))
                        .toJson()));
    }

    private void send(Connection connection, Command request, Responder responder) {
        int attempt = sends.getAndIncrement();
        int code = attempt == 0 ? firstAnswer : laterAnswer;
        Command answer = Command.response(request, code).with("queueOffset", 0);
        CompletableFuture.delayedExecutor(delayMillis.applyAsLong(attempt), TimeUnit.MILLISECONDS)
                .execute(() -> responder.respond(notExecuted ? answer.with(SendField.NOT_EXECUTED, "true") : answer));
    }
}
