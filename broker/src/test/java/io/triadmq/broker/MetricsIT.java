package io.triadmq.broker;

import static io.triadmq.broker.WireClient.heartbeat;
import static io.triadmq.broker.WireClient.ok;
import static io.triadmq.broker.WireClient.property;
import static io.triadmq.broker.WireClient.pull;
import static io.triadmq.broker.WireClient.send;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.KVTable;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.PullField;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode.SendField;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.testing.TestPorts;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the Prometheus metrics of a real broker. */
@Tag("system")
final class MetricsIT {
    private static final String TOPIC = "TBW102";

    private static List<String> scrape(Broker broker) throws Exception {
        URI address = URI.create("http://" + TestPorts.OWN_HOST + ":" + broker.metricsPort() + "/metrics");
        HttpResponse<String> answer = HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(address).build(), HttpResponse.BodyHandlers.ofString());
        assertEquals(200, answer.statusCode(), answer.body());
        return answer.body().lines().toList();
    }

    /** Returns the number of consumer groups with conflicting subscriptions. */
    private static int conflicts(Broker broker) {
        try {
            String name = "triad_consumer_groups_in_conflict ";
            return scrape(broker).stream()
                    .filter(line -> line.startsWith(name))
                    .mapToInt(line -> (int) Double.parseDouble(line.substring(name.length())))
                    .sum();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private static void has(List<String> lines, String... expected) {
        for (String line : expected) {
            assertTrue(
                    lines.stream().anyMatch(each -> each.startsWith(line)),
                    () -> line + " is missing in\n" + String.join("\n", lines));
        }
    }

    @Test
    void expiredMessage_isCounted_whenAConsumerReadsPastIt(@TempDir Path root) throws Exception {
        Map<String, String> settings = Map.of("metricsExporterType", "PROM", "metricsPromExporterPort", "0");
        try (TestGroup group = TestGroup.found(root, 1, settings);
                WireClient client = new WireClient()) {
            group.leader();
            String broker = group.address(0);
            Command stale = send(
                    TOPIC,
                    0,
                    "stale",
                    property(PropertyName.TIME_TO_LIVE, "1s") + property(PropertyName.WAITED_MILLIS, "2000"));
            Waits.until("the template topic", () -> {
                try {
                    return client.ask(broker, stale).code() == ResponseCode.SUCCESS;
                } catch (Exception e) {
                    throw new AssertionError(e);
                }
            });
            ok(client.ask(broker, send(TOPIC, 0, "live", "")));
            ok(client.ask(broker, pull("billing", TOPIC, 0, 0, 0)));

            String consumer = "{consumer_group=\"billing\",topic=\"" + TOPIC + "\"} ";
            has(
                    scrape(group.broker(0)),
                    "triad_consumer_expired_total" + consumer + "1.0",
                    "triad_messages_out_total" + consumer + "1.0");

            ok(client.ask(broker, heartbeat("c1", "stopped", TOPIC, "*")));
            ok(client.ask(
                    broker,
                    Command.request(RequestCode.UPDATE_CONSUMER_OFFSET)
                            .with("consumerGroup", "stopped")
                            .with("topic", TOPIC)
                            .with("queueId", 0)
                            .with("commitOffset", 0)));
            String unread = "triad_consumer_expired_unread" + consumer.replace("billing", "stopped") + "1.0";
            Waits.until(unread, () -> {
                try {
                    return scrape(group.broker(0)).contains(unread);
                } catch (Exception e) {
                    throw new AssertionError(e);
                }
            });
        }
    }

    @Test
    void dropsThatAConsumerReports_areCountedOnce_alsoIfTheRequestIsForwarded(@TempDir Path root) throws Exception {
        Map<String, String> settings = Map.of("metricsExporterType", "PROM", "metricsPromExporterPort", "0");
        try (TestGroup group = TestGroup.found(root, 3, settings);
                WireClient client = new WireClient()) {
            group.settled();
            int follower = group.follower();
            String broker = group.address(follower);
            Waits.until("the topic at the follower", () -> {
                try {
                    client.ask(broker, send(TOPIC, 0, "live", ""));
                    return client.ask(broker, pull("billing", TOPIC, 0, 0, 0)).code() == ResponseCode.SUCCESS
                            && scrape(group.broker(follower)).stream()
                                    .anyMatch(line -> line.startsWith("triad_messages_out_total{"));
                } catch (Exception e) {
                    throw new AssertionError(e);
                }
            });
            Command pop = Command.request(RequestCode.POP_MESSAGE)
                    .with("consumerGroup", "billing")
                    .with("topic", TOPIC)
                    .with("maxMsgNums", 1)
                    .with("invisibleTime", 30_000);
            ok(client.ask(broker, pull("billing", TOPIC, 0, 0, 0).with(PullField.EXPIRED_IN_CONSUMER, 700)));
            ok(client.ask(broker, pop.with(PullField.EXPIRED_IN_CONSUMER, 50)));

            String series = "triad_consumer_expired_total{consumer_group=\"billing\",topic=\"" + TOPIC + "\"} ";
            for (int node = 0; node < 3; node++) {
                assertEquals(
                        node == follower ? List.of(series + "750.0") : List.of(),
                        scrape(group.broker(node)).stream()
                                .filter(line -> line.startsWith(series))
                                .toList());
            }
        }
    }

    @Test
    void scrape_showsTrafficBacklogsAndTheNodesRole(@TempDir Path root) throws Exception {
        long start = System.currentTimeMillis();
        Map<String, String> settings = Map.of("metricsExporterType", "PROM", "metricsPromExporterPort", "0");
        try (TestGroup group = TestGroup.found(root, 1, settings);
                WireClient client = new WireClient()) {
            group.leader();
            String broker = group.address(0);
            Waits.until("the template topic", () -> {
                try {
                    return client.ask(broker, send(TOPIC, 0, "12345", property("TAGS", "A")))
                                    .code()
                            == ResponseCode.SUCCESS;
                } catch (Exception e) {
                    throw new AssertionError(e);
                }
            });
            ok(client.ask(
                    broker,
                    send(TOPIC, 0, "12345", property("TAGS", "B"))
                            .with(SendField.PRODUCER_ID, 7)
                            .with(SendField.PRODUCER_EPOCH, 0)
                            .with(SendField.SEQUENCE, 0)));
            ok(client.ask(broker, heartbeat("c1", "billing", TOPIC, "B")));
            ok(client.ask(broker, pull("billing", TOPIC, 0, 0, 0).with("subscription", "B")));
            client.ask(broker, Command.request(31_999));
            client.tell(broker, send(TOPIC, 0, "", ""));
            // This send uses the same connection, so the broker handles it after the one-way send.
            ok(client.ask(broker, send(TOPIC, 0, "", "")));

            try (WireClient another = new WireClient()) {
                ok(another.ask(broker, heartbeat("c2", "billing", TOPIC, "A||B")));
                Waits.until("the conflict", () -> conflicts(group.broker(0)) == 1);
            }
            Waits.until("its end", () -> conflicts(group.broker(0)) == 0);

            List<String> lines = scrape(group.broker(0));
            int recordBytes =
                    ok(client.ask(broker, pull("all", TOPIC, 0, 0, 0))).body().length;
            String consumer = "{consumer_group=\"billing\",topic=\"" + TOPIC + "\"} ";
            has(
                    lines,
                    "# HELP triad_messages_in_total ",
                    "# TYPE triad_messages_in_total counter",
                    "triad_messages_in_total{topic=\"" + TOPIC + "\"} 4.0",
                    "triad_sends_unacknowledged_total 1.0",
                    "triad_messages_in_bytes_total{topic=\"" + TOPIC + "\"} " + recordBytes + ".0",
                    "triad_messages_out_total" + consumer + "1.0",
                    "triad_consumer_filtered_total" + consumer + "1.0",
                    "triad_consumer_backlog" + consumer + "4.0",
                    "triad_filter_cpu_seconds_total 0.0",
                    "triad_filter_non_numbers_total 0.0",
                    "triad_log_kept_unread_bytes 0.0",
                    "triad_log_deleted_unread_bytes_total 0.0",
                    "triad_send_duration_seconds_count 4",
                    "triad_requests_unsuccessful_total{code=\"3\"} 1.0",
                    "triad_leader{broker=\"" + group.name() + "\",cluster=\"DefaultCluster\"} 1.0",
                    "triad_elections_total 1.0",
                    "triad_log_applied_index ",
                    "triad_log_size_bytes ",
                    "triad_disk_used_ratio{directory=\"log\"} ",
                    "triad_transactions_open 0.0",
                    "triad_timers_waiting 0.0",
                    "triad_timers_named 0.0",
                    "triad_timers_held 0.0",
                    "triad_idempotent_producers 1.0",
                    "triad_unique_keys_forgotten_early_total 0.0",
                    "triad_pulls_waiting 0.0",
                    "triad_node_info{broker=\"" + group.name() + "\",cluster=\"DefaultCluster\",node=\"n0\"} 1.0");

            String node = "node_id=\"" + group.name() + "\",node_type=\"broker\"";
            String stockConsumer = "{cluster=\"DefaultCluster\",consumer_group=\"billing\",is_retry=\"false\","
                    + "is_system=\"true\"," + node + ",topic=\"" + TOPIC + "\"} ";
            has(
                    lines,
                    "triad_waiting_to_join 0.0",
                    "triad_consumer_in_flight" + consumer + "2.0",
                    "triad_consumer_queue_backlog{consumer_group=\"billing\",queue=\"0\",topic=\"" + TOPIC + "\"} 4.0",
                    "triad_consumer_queue_lag_seconds{consumer_group=\"billing\",queue=\"1\",topic=\"" + TOPIC
                            + "\"} 0.0",
                    "rocketmq_messages_in_total{cluster=\"DefaultCluster\",is_system=\"true\"," + node + ",topic=\""
                            + TOPIC + "\"} 4.0",
                    "rocketmq_messages_out_total" + stockConsumer + "1.0",
                    "rocketmq_consumer_lag_messages" + stockConsumer + "4.0",
                    "rocketmq_consumer_ready_messages" + stockConsumer + "2.0",
                    "rocketmq_rpc_latency_count{cluster=\"DefaultCluster\"," + node
                            + ",protocol_type=\"remoting\",request_code=\"send_message\",response_code=\"success\"} 4");
            double lag = value(lines, "triad_consumer_lag_seconds" + consumer);
            assertTrue(lag > 0 && lag * 1e3 <= System.currentTimeMillis() - start + 1, "lag " + lag);
            assertEquals(lag * 1e3, value(lines, "rocketmq_consumer_lag_latency_milliseconds" + stockConsumer), 1e-6);

            Command runtime = ok(client.ask(broker, Command.request(RequestCode.GET_BROKER_RUNTIME_INFO)));
            assertReadableByRocketMqTools(
                    BodyCodec.decode(runtime.body(), KVTable.class).table());
        }
    }

    private static double value(List<String> lines, String series) {
        return lines.stream()
                .filter(line -> line.startsWith(series))
                .mapToDouble(line -> Double.parseDouble(line.substring(series.length())))
                .findFirst()
                .orElseThrow();
    }

    /** Every key that rocketmq-exporter or rocketmq-dashboard reads, in the form that they parse. */
    private static void assertReadableByRocketMqTools(Map<String, String> table) {
        String number = "-?\\d+(\\.\\d+)?";
        Map<String, String> keysByForm = Map.of(
                "-?\\d{1,18}",
                """
                bootTimestamp brokerVersion commitLogMaxOffset commitLogMinOffset dispatchBehindBytes dispatchMaxBuffer
                earliestMessageTimeStamp getMessageEntireTimeMax msgGetTotalTodayMorning msgGetTotalTodayNow
                msgGetTotalYesterdayMorning msgPutTotalTodayMorning msgPutTotalTodayNow msgPutTotalYesterdayMorning
                pageCacheLockTimeMills pullThreadPoolQueueCapacity pullThreadPoolQueueHeadWaitTimeMills
                pullThreadPoolQueueSize putMessageEntireTimeMax putMessageSizeTotal putMessageTimesTotal
                queryThreadPoolQueueCapacity queryThreadPoolQueueHeadWaitTimeMills queryThreadPoolQueueSize
                remainTransientStoreBufferNumbs sendThreadPoolQueueCapacity sendThreadPoolQueueHeadWaitTimeMills
                sendThreadPoolQueueSize startAcceptSendRequestTimeStamp""",
                number,
                "commitLogDiskRatio consumeQueueDiskRatio putLatency99 putLatency999 putMessageAverageSize",
                number + " " + number + " " + number,
                "putTps getFoundTps getMissTps getTotalTps getTransferedTps getTransferredTps",
                number + " B",
                "remainHowManyDataToFlush",
                "Total : " + number + " GiB, Free : " + number + " GiB\\.",
                "commitLogDirCapacity",
                "\\[<=0ms]:\\d+( \\[[^ :]+]:\\d+){11} \\[10s~]:\\d+",
                "putMessageDistributeTime",
                ".+",
                "runtime brokerVersionDesc");
        keysByForm.forEach((form, keys) -> {
            for (String key : keys.split("\\s+", -1)) {
                assertTrue(table.getOrDefault(key, "").matches(form), key + " is " + table.get(key));
            }
        });
    }
}
