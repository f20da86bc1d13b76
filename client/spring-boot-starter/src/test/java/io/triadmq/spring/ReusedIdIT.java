package io.triadmq.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.transport.NettyRpcClient;
import io.triadmq.protocol.transport.RpcClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;

/** Listeners with {@code once} get different messages with one id, as RocketMQ's clients send them. */
final class ReusedIdIT extends ClusterFixture {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    static final class Billing {
        final List<String> booked = new CopyOnWriteArrayList<>();
        final List<String> bookedInBatches = new CopyOnWriteArrayList<>();

        @TriadListener(topic = "${name}", group = "${name}", once = true, orderly = true, fromBeginning = true)
        void book(String payment) {
            booked.add(payment);
        }

        @TriadListener(
                topic = "${name}",
                group = "${name}-batched",
                once = true,
                batched = true,
                batchMillis = 600_000,
                orderly = true,
                fromBeginning = true)
        void bookInBatches(String payment) {
            bookedInBatches.add(payment);
        }
    }

    @ParameterizedTest
    @CsvSource({", a b c last", "false, a last"})
    void once_appliesEachBodyOnce_unlessItIsToldToCompareNoContent(String compareContent, String expected) {
        String name = "t" + UUID.randomUUID();
        cluster.createTopic(name, 1);
        try (RpcClient client = new NettyRpcClient(1, TIMEOUT, (connection, request, responder) -> {}, address -> {})) {
            for (String body : List.of("a", "b", "a", "c", "b")) {
                send(client, name, "reused", body);
            }
            send(client, name, "other", "last");
        }
        Map<String, Object> properties = compareContent == null
                ? Map.of("name", name)
                : Map.of("name", name, "triadmq.transaction.compare-content", compareContent);

        try (var context = start(properties, beans -> {
            beans.registerBean(
                    JdbcTransactionManager.class,
                    () -> new JdbcTransactionManager(new DriverManagerDataSource(TestApplication.newH2Url())));
            beans.register(Billing.class);
        })) {
            Billing billing = context.getBean(Billing.class);
            await(() -> billing.booked.contains("last") && billing.bookedInBatches.contains("last"));

            assertEquals(expected, String.join(" ", billing.booked));
            assertEquals(expected, String.join(" ", billing.bookedInBatches));
        }
    }

    private void send(RpcClient client, String topic, String id, String body) {
        Command request = Command.request(RequestCode.SEND_MESSAGE)
                .with("producerGroup", "shop")
                .with("topic", topic)
                .with("defaultTopic", "TBW102")
                .with("defaultTopicQueueNums", 1)
                .with("queueId", 0)
                .with("sysFlag", 0)
                .with("bornTimestamp", 1)
                .with("flag", 0)
                .with("properties", MessageProperties.format(Map.of(PropertyName.UNIQ_KEY, id)))
                .withBody(body.getBytes(UTF_8));
        Command answer = client.invoke(cluster.admin().groups().get(0).leader(), request, TIMEOUT)
                .join();
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
    }
}
