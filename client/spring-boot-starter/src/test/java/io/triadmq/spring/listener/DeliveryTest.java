package io.triadmq.spring.listener;

import static io.triadmq.client.Fate.Kind.AGAIN;
import static io.triadmq.client.Fate.Kind.CONSUMED;
import static io.triadmq.client.Fate.Kind.DEAD_LETTER;
import static io.triadmq.spring.listener.TestMessages.message;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.exc.InvalidDefinitionException;
import com.fasterxml.jackson.databind.exc.ValueInstantiationException;
import io.triadmq.client.CallResult;
import io.triadmq.client.Fate;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.internal.ListenerCall;
import io.triadmq.spring.BackOffErrorHandler;
import io.triadmq.spring.DeadLetterException;
import io.triadmq.spring.ListenerErrorHandler;
import io.triadmq.spring.ListenerInterceptor;
import io.triadmq.spring.PayloadConverter;
import io.triadmq.spring.Recovery;
import io.triadmq.spring.TriadHeaders;
import io.triadmq.spring.TriadListener;
import io.triadmq.spring.json.JsonConverter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Type;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.Headers;
import org.springframework.util.backoff.FixedBackOff;
import tools.jackson.databind.json.JsonMapper;

@SuppressWarnings("UnusedMethod") // the scanner reads them
final class DeliveryTest {
    private static final ConsumerFactory CONSUMERS =
            new ConsumerFactory(null, null, JsonConverter.of(new StaticListableBeanFactory()));

    private final List<Object> calls = new ArrayList<>();
    private final ListenerGroup group =
            ListenerScannerTest.scan(new Listeners()).get(0);

    record Order(int id) {}

    class GenericListener<T> {
        @TriadListener(topic = "T", group = "g", tags = "array")
        void array(List<T> payload) {
            calls.add(payload);
        }
    }

    final class Listeners extends GenericListener<Order> {
        @TriadListener(topic = "T", group = "g", tags = "number", batchSize = 3)
        void numbers(List<Integer> numbers, List<ReceivedMessage> messages) {
            assertEquals(numbers.size(), messages.size());
            calls.add(numbers);
            if (numbers.contains(13)) {
                throw new DeadLetterException("un\u0001lucky");
            }
        }
    }

    final class BehindAnInterface implements Consumer<Order> {
        @Override
        @TriadListener(topic = "T", group = "g")
        public void accept(Order order) {
            calls.add(order);
        }
    }

    @Test
    void unconvertibleMessages_leaveTheirBatchAsDeadLetters() throws Exception {
        List<ReceivedMessage> messages = numbers("1", "2", "x", "null", "3");

        CallResult result = CONSUMERS.concurrent(group).consume(messages);

        assertEquals(List.of(CONSUMED, CONSUMED, DEAD_LETTER, DEAD_LETTER, CONSUMED), kinds(result, messages));
        assertEquals(List.of(List.of(1, 2), List.of(3)), calls);
        assertTrue(result.of(messages.get(2)).reason().startsWith("cannot convert the body to java.lang.Integer"));
    }

    @Test
    void batch_endsBeforeAnExpiredMessage() throws Exception {
        List<ReceivedMessage> messages = new ArrayList<>(numbers("1", "2", "3"));
        messages.set(1, messages.get(1).expiringIn(Duration.ZERO));

        CallResult result = CONSUMERS.concurrent(group).consume(messages);

        assertFalse(calls.toString().contains("2"), calls::toString);
        assertEquals(List.of(1), calls.getFirst());
        assertEquals(CONSUMED, result.of(messages.getFirst()).kind());
    }

    @Test
    void messageThatExpiresInAFailedBatch_isNotRepeatedAlone_andIsReported() throws Exception {
        List<ReceivedMessage> messages = new ArrayList<>(numbers("1", "2"));
        ListenerErrorHandler handler = failure -> Recovery.retry();
        ListenerGroup slow = ListenerScannerTest.scan(
                        new Object() {
                            @TriadListener(topic = "T", group = "g", batchSize = 2)
                            void receive(List<Integer> numbers) throws Exception {
                                calls.add(numbers);
                                if (numbers.size() > 1) {
                                    Thread.sleep(Objects.requireNonNull(
                                                    messages.getFirst().timeLeft())
                                            .plusMillis(1));
                                    throw new IOException("too slow");
                                }
                            }
                        },
                        handler)
                .get(0);
        messages.set(0, messages.getFirst().expiringIn(Duration.ofSeconds(2)));

        try (ListenerCall call = ListenerCall.open(() -> true, () -> {})) {
            assertEquals(
                    List.of(CONSUMED, CONSUMED),
                    kinds(CONSUMERS.concurrent(slow).consume(messages), messages));
            assertTrue(call.isExpired(messages.getFirst()));
        }
        assertEquals(List.of(List.of(1, 2), List.of(2)), calls);
    }

    @Test
    void orderlyListener_getsNothingBehindAMessageThatIsNotConsumed() throws Exception {
        List<ReceivedMessage> messages = numbers("1", "x", "3");

        assertEquals(
                List.of(CONSUMED, DEAD_LETTER, AGAIN),
                kinds(CONSUMERS.orderly(group).consume(messages), messages));
        assertEquals(List.of(List.of(1)), calls);
    }

    private ListenerGroup orderlyGroup(Object... handlers) {
        Object listener = new Object() {
            @TriadListener(topic = "T", group = "g", orderly = true)
            void receive(Integer number) {
                calls.add(number);
            }
        };
        return ListenerScannerTest.scan(
                        Stream.concat(Stream.of(listener), Stream.of(handlers)).toArray())
                .get(0);
    }

    @Test
    void unconvertibleMessageOfAnOrderlyListener_isRetried_andNotOvertaken() throws Exception {
        List<ReceivedMessage> messages = numbers("1", "x", "3");

        CallResult result = CONSUMERS.orderly(orderlyGroup()).consume(messages);

        assertEquals(List.of(CONSUMED, AGAIN, AGAIN), kinds(result, messages));
        assertEquals(List.of(1), calls);
    }

    @Test
    void unconvertibleMessageOfAnOrderlyListener_isGivenUpOnlyByARule() throws Exception {
        List<ReceivedMessage> messages = numbers("x");
        BackOffErrorHandler handler = new BackOffErrorHandler(new FixedBackOff(1, FixedBackOff.UNLIMITED_ATTEMPTS));
        OrderlyListener listener = CONSUMERS.orderly(orderlyGroup(handler));

        assertEquals(List.of(AGAIN), kinds(listener.consume(messages), messages));

        handler.giveUp(DeadLetterException.class);

        assertEquals(List.of(DEAD_LETTER), kinds(listener.consume(messages), messages));
    }

    static Stream<Exception> outages() {
        return Stream.of(
                new ConnectException("the schema registry is down"),
                new UncheckedIOException(new SocketTimeoutException()),
                new IllegalStateException("the key is not loaded yet"),
                ValueInstantiationException.from(null, "in a constructor", null, new UnsatisfiedLinkError("noexec")),
                ValueInstantiationException.from(null, "in a constructor", null, new OutOfMemoryError()),
                new JsonMappingException(null, "in a deserializer", new ConnectException()),
                InvalidDefinitionException.from((JsonParser) null, "a module is missing", (JavaType) null));
    }

    @ParameterizedTest
    @MethodSource("outages")
    void converterThatFailsForAnotherReasonThanTheMessage_hasItRetried(Exception failure) throws Exception {
        PayloadConverter converter = new PayloadConverter() {
            @Override
            public byte[] toBody(Object payload) {
                throw new UnsupportedOperationException();
            }

            @Override
            public Object fromBody(byte[] body, Type type) throws IOException {
                if (failure instanceof IOException checked) {
                    throw checked;
                }
                throw (RuntimeException) failure;
            }
        };
        List<ReceivedMessage> messages = numbers("1", "2");

        CallResult result =
                new ConsumerFactory(null, null, converter).orderly(group).consume(messages);

        assertEquals(List.of(AGAIN, AGAIN), kinds(result, messages));
    }

    @Test
    void failedBatch_isRetriedOneByOne() throws Exception {
        List<ReceivedMessage> messages = numbers("1", "13", "3");
        assertEquals(
                List.of(AGAIN, AGAIN, AGAIN), kinds(CONSUMERS.concurrent(group).consume(messages), messages));

        List<ReceivedMessage> retries =
                messages.stream().map(ReceivedMessage::afterLocalAttempt).toList();
        CallResult result = CONSUMERS.concurrent(group).consume(retries);

        assertEquals(List.of(CONSUMED, DEAD_LETTER, CONSUMED), kinds(result, retries));
        assertEquals("un lucky", result.of(retries.get(1)).reason());
    }

    @Test
    void errorHandler_getsOnlyTheMessageThatFailsAlone() throws Exception {
        ListenerErrorHandler handler = failure -> {
            calls.add(failure.reason());
            return Recovery.skip();
        };
        List<ReceivedMessage> messages = numbers("1", "13", "3", "4", "5");

        CallResult result = CONSUMERS
                .orderly(ListenerScannerTest.scan(new Listeners(), handler).get(0))
                .consume(messages);

        assertTrue(result.isConsumed(messages));
        assertEquals(
                List.of(List.of(1, 13, 3), List.of(1), List.of(13), "un\u0001lucky", List.of(3), List.of(4, 5)), calls);
    }

    @Test
    void errorHandler_cannotHaveAMalformedMessageRetried() throws Exception {
        ListenerErrorHandler handler = failure -> Recovery.retry();
        List<ReceivedMessage> messages = numbers("x");

        CallResult result = CONSUMERS
                .orderly(ListenerScannerTest.scan(new Listeners(), handler).get(0))
                .consume(messages);

        assertEquals(List.of(DEAD_LETTER), kinds(result, messages));
    }

    @Test
    void interceptor_surroundsBatchesOfEqualKeys_andMaySkipThem() throws Exception {
        ListenerInterceptor interceptor = new ListenerInterceptor() {
            @Override
            public void intercept(Call call) throws Exception {
                Object digits = batchKey(call.messages().get(0));
                calls.add(digits);
                if (!digits.equals(3)) {
                    call.proceed();
                }
            }

            @Override
            public Object batchKey(ReceivedMessage message) {
                return message.body().length;
            }
        };
        List<ReceivedMessage> messages = numbers("1", "2", "10", "100", "3");

        CallResult result = CONSUMERS
                .concurrent(
                        ListenerScannerTest.scan(new Listeners(), interceptor).get(0))
                .consume(messages);

        assertTrue(result.isConsumed(messages));
        assertEquals(List.of(1, List.of(1, 2), 2, List.of(10), 3, 1, List.of(3)), calls);
    }

    @Test
    void missingOrMalformedHeader_makesADeadLetter() throws Exception {
        Object listener = new Object() {
            @TriadListener(topic = "T", group = "g", batchSize = 4)
            void headers(
                    @Header(TriadHeaders.TAG) List<Integer> tags,
                    @Header("absent") List<Optional<String>> absent,
                    @Headers List<Map<String, Object>> all) {
                calls.addAll(List.of(tags, absent, all.get(0).get(TriadHeaders.RECEIVED_TOPIC)));
            }
        };
        List<ReceivedMessage> messages = List.of(message("1", ""), message("2", ""), message("x", ""), message("", ""));

        CallResult result =
                CONSUMERS.concurrent(ListenerScannerTest.scan(listener).get(0)).consume(messages);

        assertEquals(List.of(CONSUMED, CONSUMED, DEAD_LETTER, DEAD_LETTER), kinds(result, messages));
        assertEquals(List.of(List.of(1, 2), List.of(Optional.empty(), Optional.empty()), "T"), calls);
    }

    record Checked(String name, Instant at, Fate.Kind kind) {
        Checked {
            Objects.requireNonNull(name);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "{",
                "[]",
                "{}",
                "{\"name\":\"a\"} 1",
                "{\"at\":\"soon\"}",
                "{\"kind\":\"NONE\"}",
                "\0\0\0{\uffff"
            })
    void malformedJson_isADeadLetterWithBothJacksons(String body) throws Exception {
        ListenerGroup checked = ListenerScannerTest.scan(new Object() {
                    @TriadListener(topic = "T", group = "g")
                    void receive(Checked payload) {
                        calls.add(payload);
                    }
                })
                .get(0);
        List<ReceivedMessage> messages = numbers(body);

        for (Map<String, Object> beans :
                List.of(Map.<String, Object>of(), Map.<String, Object>of("mapper", new JsonMapper()))) {
            ConsumerFactory factory =
                    new ConsumerFactory(null, null, JsonConverter.of(new StaticListableBeanFactory(beans)));
            assertEquals(List.of(DEAD_LETTER), kinds(factory.orderly(checked).consume(messages), messages));
        }
    }

    @Test
    void tag_choosesTheMethodAndItsGenericType() throws Exception {
        List<ReceivedMessage> messages = List.of(
                message("number", "1"),
                message("array", "[{\"id\":7}]"),
                message("unknown", "1"),
                message("number", "2"));

        assertEquals(
                List.of(CONSUMED, CONSUMED, AGAIN, CONSUMED),
                kinds(CONSUMERS.concurrent(group).consume(messages), messages));
        assertEquals(List.of(List.of(1), List.of(new Order(7)), List.of(2)), calls);
    }

    @Test
    void methodOfAGenericInterface_isCalledThroughAJdkProxy() throws Exception {
        ListenerGroup proxied = ListenerScannerTest.scan(new ProxyFactory(new BehindAnInterface()).getProxy())
                .get(0);

        CONSUMERS.concurrent(proxied).consume(List.of(message("any", "{\"id\":7}")));

        assertEquals(List.of(new Order(7)), calls);
    }

    private static List<Fate.Kind> kinds(CallResult result, List<ReceivedMessage> messages) {
        return messages.stream().map(message -> result.of(message).kind()).toList();
    }

    private static List<ReceivedMessage> numbers(String... bodies) {
        return Stream.of(bodies).map(body -> message("number", body)).toList();
    }
}
