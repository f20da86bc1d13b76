package io.triadmq.broker;

import static io.triadmq.broker.WireClient.ok;
import static io.triadmq.broker.WireClient.property;
import static io.triadmq.broker.WireClient.send;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.message.OffsetMessageId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a flood of expensive message queries does not delay other requests. */
@Tag("system")
final class QueryFloodIT {
    private static final String TOPIC = "orders";
    private static final int MESSAGES = 4_000;
    private static final int QUERIES = 400;

    @Test
    void manySearches_delayNeitherSendsNorRetriesNorOffsetsNorOperators(@TempDir Path root) throws Exception {
        try (TestGroup group = TestGroup.found(root, 1, Map.of());
                WireClient client = new WireClient();
                WireClient searcher = new WireClient()) {
            group.leader();
            String broker = group.address(0);
            OffsetMessageId id = OffsetMessageId.parse(
                    client.sendOk(broker, TOPIC, 0, "first").fields().required("msgId"));
            List<CompletableFuture<Command>> sends = new ArrayList<>();
            for (int i = 0; i < MESSAGES; i++) {
                sends.add(client.call(broker, send(TOPIC, 0, "m" + i, property("KEYS", "same"))));
            }
            for (CompletableFuture<Command> sent : sends) {
                ok(sent.get(60, TimeUnit.SECONDS));
            }

            // Each query reads every message with the key, and finds none in its time range.
            List<CompletableFuture<Command>> queries = new ArrayList<>();
            for (int i = 0; i < QUERIES; i++) {
                queries.add(searcher.call(
                        broker,
                        Command.request(RequestCode.QUERY_MESSAGE)
                                .with("topic", TOPIC)
                                .with("key", "same")
                                .with("beginTimestamp", Long.MAX_VALUE)));
            }
            assertTrue(queries.get(0).get(60, TimeUnit.SECONDS).code() != 0);
            client.sendOk(broker, TOPIC, 0, "meanwhile");
            ok(client.ask(
                    broker,
                    Command.request(RequestCode.CONSUMER_SEND_MSG_BACK)
                            .with("offset", id.position())
                            .with("group", "G")
                            .with("delayLevel", 1)
                            .with("originTopic", TOPIC)
                            .with("maxReconsumeTimes", 16)));
            client.ask(
                    broker,
                    Command.request(RequestCode.QUERY_CONSUMER_OFFSET)
                            .with("consumerGroup", "G")
                            .with("topic", TOPIC)
                            .with("queueId", 0));
            ok(client.ask(broker, Command.request(RequestCode.GET_BROKER_RUNTIME_INFO)));

            // If the other requests had queued behind the queries, all but one query per thread would be complete now.
            long over = queries.stream().filter(QueryFloodIT::wasSearched).count();
            assertTrue(over < QUERIES * 9 / 10, over + " searches were over before");
        }
    }

    private static boolean wasSearched(CompletableFuture<Command> query) {
        return query.isDone() && query.join().code() == ResponseCode.QUERY_NOT_FOUND;
    }
}
