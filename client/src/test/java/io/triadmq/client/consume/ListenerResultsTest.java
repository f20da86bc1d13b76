package io.triadmq.client.consume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.StartPosition;
import io.triadmq.protocol.command.RequestCode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the results that a listener can return for individual messages of a batch. */
@Timeout(60)
final class ListenerResultsTest extends OrdersFixture {
    private static final String DEAD_LETTERS = "%DLQ%g";

    /** The messages that the listener has seen, as {@code body/reconsumeTimes}. */
    private final List<String> tried = new CopyOnWriteArrayList<>();

    ListenerResultsTest() {
        super(1);
    }

    /** Sends 10 messages, and configures a consumer whose first call gets all of them. */
    private PushConsumerBuilder builder() {
        for (int i = 0; i < 10; i++) {
            producer.send(new Message(TOPIC, ("m" + i).getBytes(StandardCharsets.UTF_8)));
        }
        return PushConsumer.builder("g")
                .nameServers(cluster.nameServers())
                .startPosition(StartPosition.first())
                .subscribe(TOPIC, "*")
                .saveInterval(Duration.ofMillis(20))
                .batchMessages(10);
    }

    private String tried(ReceivedMessage message) {
        String text = new String(message.body(), StandardCharsets.UTF_8) + "/" + message.reconsumeTimes();
        tried.add(text);
        return text;
    }

    private ConcurrentListener.Result judge(ReceivedMessage message) {
        return switch (tried(message)) {
            case "m3/0" -> throw new IllegalStateException("as told");
            case "m5/0" -> ConcurrentListener.Result.RETRY_LATER;
            case "m7/0" -> ConcurrentListener.Result.DEAD_LETTER;
            default -> ConcurrentListener.Result.SUCCESS;
        };
    }

    @Test
    void messagesOfABatchThatFail_costNoOther() {
        ConcurrentListener listener = messages -> {
            boolean leavesOneOut = messages.size() == 10;
            return ConcurrentListener.Result.each(messages.subList(leavesOneOut ? 1 : 0, messages.size()), this::judge);
        };
        try (PushConsumer consumer = builder().start(listener)) {
            await(() -> tried.containsAll(List.of("m0/1", "m3/1", "m5/1")) && saved() == 10);
        }
        assertEquals(12, tried.size(), tried::toString);
        assertEquals(List.of("m7"), deadLetters());
    }

    /** The failure must neither stall the queue nor affect the messages of other calls. */
    @Test
    void listenerThatEmptiesItsList_fails_andGetsTheMessagesAgain() {
        OrderlyListener listener = messages -> {
            if (tried(messages.get(0)).endsWith("/0")) {
                messages.clear();
            }
            return OrderlyListener.Result.SUCCESS;
        };
        try (PushConsumer consumer =
                builder().batchMessages(1).suspendTime(Duration.ofMillis(10)).start(listener)) {
            await(() -> saved() == 10);
        }
        assertEquals(20, tried.size(), tried::toString);
    }

    @Test
    void broadcastingListener_getsAFailedMessageAgain_andADeadLetterKeepsOneThatAlwaysFails(@TempDir Path directory) {
        ConcurrentListener listener = messages -> ConcurrentListener.Result.each(messages, message -> {
            String attempt = tried(message);
            if (attempt.equals("m2/0") || attempt.startsWith("m4/")) {
                throw new IllegalStateException("as told");
            }
            return attempt.equals("m7/0") ? ConcurrentListener.Result.DEAD_LETTER : ConcurrentListener.Result.SUCCESS;
        });
        PushConsumerBuilder builder =
                builder().broadcasting(directory.resolve("offsets")).suspendTime(Duration.ofMillis(1));

        try (PushConsumer consumer = builder.start(listener)) {
            await(() -> deadLetters().size() == 2 && tried.contains("m2/1"));
        }

        assertEquals(List.of("m4", "m7"), deadLetters().stream().sorted().toList());
        assertEquals(10 + 1 + 16, tried.size(), tried::toString);
    }

    @Test
    void broadcastingListener_getsAWaitingMessageAgainAfterARestart(@TempDir Path directory) {
        ConcurrentListener failing = messages -> tried(messages.get(0)).equals("m7/0")
                ? ConcurrentListener.Result.retryLater(Duration.ofHours(1))
                : ConcurrentListener.Result.SUCCESS;
        PushConsumerBuilder builder =
                builder().broadcasting(directory.resolve("offsets")).batchMessages(1);
        try (PushConsumer consumer = builder.start(failing)) {
            await(() -> tried.size() == 10);
        }
        tried.clear();

        try (PushConsumer consumer = builder.start(failing)) {
            await(() -> tried.contains("m7/0"));
        }
    }

    @Test
    void deadLetterThatNoBrokerHasTaken_isNotPassedByTheSavedOffset() {
        PushConsumerBuilder builder = builder().closeTimeout(Duration.ofMillis(300));
        for (int node = 0; node < 3; node++) {
            cluster.node(node).ignore(RequestCode.CONSUMER_SEND_MSG_BACK);
        }
        ConcurrentListener listener = messages -> tried(messages.get(0)).equals("m7/0")
                ? ConcurrentListener.Result.DEAD_LETTER
                : ConcurrentListener.Result.SUCCESS;
        try (PushConsumer consumer = builder.batchMessages(1).start(listener)) {
            await(() -> tried.size() == 10 && saved() == 7);
        }
        assertEquals(7, saved());
        assertEquals(List.of(), deadLetters());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void orderlyBatch_goesOnWithTheMessageThatFailed_andBehindOneThatIsGivenUp(boolean keysInParallel) {
        OrderlyListener listener =
                messages -> OrderlyListener.Result.each(messages, message -> switch (tried(message)) {
                    case "m2/0" -> throw new IllegalStateException("as told");
                    case "m2/1" -> OrderlyListener.Result.suspend(Duration.ofMillis(10));
                    case "m5/0" -> OrderlyListener.Result.DEAD_LETTER;
                    default -> OrderlyListener.Result.SUCCESS;
                });
        PushConsumerBuilder builder = builder().suspendTime(Duration.ofMillis(20));
        try (PushConsumer consumer =
                keysInParallel ? builder.keysInParallel().start(listener) : builder.start(listener)) {
            await(() -> saved() == 10);
        }
        assertEquals(
                List.of("m0/0", "m1/0", "m2/0", "m2/1", "m2/2", "m3/0", "m4/0", "m5/0", "m6/0", "m7/0", "m8/0", "m9/0"),
                tried);
        assertEquals(List.of("m5"), deadLetters());
    }

    /** The message kept failing until retention deleted it. Its queue must not stay blocked. */
    @Test
    void messageThatTheBrokerHasDeleted_goesToTheDeadLetters_fromTheConsumersCopy() {
        PushConsumerBuilder builder = builder();
        for (int node = 0; node < 3; node++) {
            cluster.node(node).forgetOriginals();
        }
        OrderlyListener listener = messages -> tried(messages.get(0)).equals("m5/0")
                ? OrderlyListener.Result.DEAD_LETTER
                : OrderlyListener.Result.SUCCESS;
        try (PushConsumer consumer = builder.batchMessages(1).start(listener)) {
            await(() -> saved() == 10);
        }
        assertEquals(10, tried.size(), tried::toString);
        assertEquals(List.of("m5"), deadLetters());
    }

    @Test
    void orderlyListener_choosesHowLongItsQueueWaits() {
        OrderlyListener listener = messages -> messages.get(0).reconsumeTimes() == 0
                ? OrderlyListener.Result.suspend(Duration.ofMillis(10))
                : OrderlyListener.Result.SUCCESS;
        try (PushConsumer consumer = builder().suspendTime(Duration.ofHours(1)).start(listener)) {
            await(() -> saved() == 10);
        }
    }

    private long saved() {
        return cluster.savedOffset("g", TOPIC, 0);
    }

    private List<String> deadLetters() {
        return cluster.hasTopic(DEAD_LETTERS)
                ? cluster.messages(DEAD_LETTERS, 0).stream()
                        .map(letter -> new String(letter.storedBody(), StandardCharsets.UTF_8))
                        .toList()
                : List.of();
    }

    private static void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) { // bounded by the test's timeout, which interrupts it
            assertFalse(Thread.currentThread().isInterrupted(), "waited in vain");
            LockSupport.parkNanos(1_000_000);
        }
    }
}
