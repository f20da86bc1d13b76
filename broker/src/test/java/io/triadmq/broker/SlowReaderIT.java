package io.triadmq.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.broker.testing.MemoryCommitLog;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.CommandCodec;
import io.triadmq.protocol.command.FrameBuffer;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import java.io.DataInputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests backpressure on a consumer that sends many large pulls and reads the responses slowly. */
@Tag("system")
final class SlowReaderIT {
    private static final String TOPIC = "Backlog";
    private static final int MESSAGES = 32;
    private static final int BODY_BYTES = 8 * 1024;
    /** The number of pulls, of 256 KiB each. A stock consumer that returns to a backlog sends one per queue. */
    private static final int REQUESTS = 300;

    @TempDir
    Path root;

    private final WireClient client = new WireClient();
    private Broker broker;

    @BeforeEach
    void fillTopic() throws Exception {
        Map<String, String> keys = Map.of(
                "bindAddress", "127.0.0.1",
                "listenPort", "0",
                "raftPort", "1",
                "vipChannelEnable", "false",
                "storePathRootDir", root.toString());
        broker = Broker.start(
                BrokerConfig.of(keys, root),
                (config, machine) -> new MemoryCommitLog<>(new MemoryCommitLog.Stored(), machine, config.directory()),
                cause -> {
                    throw new AssertionError("broken", cause);
                });
        String body = "x".repeat(BODY_BYTES);
        Waits.until("a send to a new topic", () -> {
            try {
                return client.ask(broker.clientAddress(), WireClient.send(TOPIC, 0, body, ""))
                                .code()
                        == ResponseCode.SUCCESS;
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        });
        for (int i = 1; i < MESSAGES; i++) {
            WireClient.ok(client.ask(broker.clientAddress(), WireClient.send(TOPIC, 0, body, "")));
        }
    }

    @AfterEach
    void stop() {
        client.close();
        broker.close();
    }

    private Socket connect() throws Exception {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(64 * 1024);
        int port = Integer.parseInt(
                broker.clientAddress().substring(broker.clientAddress().lastIndexOf(':') + 1));
        socket.connect(new InetSocketAddress("127.0.0.1", port));
        socket.setSoTimeout((int) WireClient.TIMEOUT.toMillis());
        return socket;
    }

    private void ask(Socket socket, Command request, int times) throws Exception {
        FrameBuffer frame = new FrameBuffer();
        CommandCodec.encode(request, frame);
        for (int i = 0; i < times; i++) {
            socket.getOutputStream().write(frame.toByteArray());
        }
    }

    /**
     * Checks that another connection is still served. This also gives the broker time to handle the earlier requests.
     */
    private void pullOnAnotherConnection() throws Exception {
        for (int i = 0; i < 50; i++) {
            assertEquals(MESSAGES, messages(client.ask(broker.clientAddress(), pull())));
        }
    }

    private static Command pull() {
        return WireClient.pull("readers", TOPIC, 0, 0, 0).with("maxMsgBytes", 1 << 20);
    }

    private static Command pop() {
        return Command.request(RequestCode.POP_MESSAGE)
                .with("consumerGroup", "sharers")
                .with("topic", TOPIC)
                .with("queueId", 0)
                .with("maxMsgNums", 1)
                .with("invisibleTime", 60_000)
                .with("pollTime", 0)
                .with("initMode", 0);
    }

    private static int messages(Command answer) {
        return WireClient.bodies(answer).size();
    }

    private static Command read(DataInputStream in) throws Exception {
        int length = in.readInt();
        ByteBuffer frame = ByteBuffer.allocate(4 + length).putInt(length);
        in.readFully(frame.array(), 4, length);
        return CommandCodec.decode(frame.rewind());
    }

    @Test
    void everyPullOfASlowReader_isAnswered() throws Exception {
        try (Socket slow = connect()) {
            ask(slow, pull(), REQUESTS);
            pullOnAnotherConnection();
            DataInputStream in = new DataInputStream(slow.getInputStream());
            for (int i = 0; i < REQUESTS; i++) {
                Command answer = read(in);
                assertEquals(ResponseCode.SUCCESS, answer.code(), "answer " + i);
                assertEquals(MESSAGES, messages(answer), "answer " + i);
            }
        }
    }

    /** Leased messages would wait behind the unread responses, and be invisible to the other consumers meanwhile. */
    @Test
    void noMessageIsTaken_forAConsumerThatHasMuchToReadStill() throws Exception {
        int pulls = 80;
        try (Socket slow = connect()) {
            ask(slow, pull(), pulls);
            pullOnAnotherConnection();
            ask(slow, pop(), 1);
            pullOnAnotherConnection();

            Command other = client.ask(broker.clientAddress(), pop());

            assertEquals("0 0 0", other.fields().get("startOffsetInfo"), other.toString());
            DataInputStream in = new DataInputStream(slow.getInputStream());
            int answered = 0;
            for (int i = 0; i < pulls + 1; i++) {
                answered += messages(read(in));
            }
            assertEquals(pulls * MESSAGES + 1, answered);
        }
    }
}
