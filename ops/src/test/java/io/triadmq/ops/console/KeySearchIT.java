package io.triadmq.ops.console;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.client.Message;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.KeyStory;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.TransactionProducer;
import io.triadmq.protocol.body.UserInfo;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** What the search of a key finds, and what it says about itself. */
@Tag("system")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class KeySearchIT {
    private RestartableBroker cluster;
    private Admin admin;
    private Producer producer;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        cluster = new RestartableBroker(directory, Map.of());
        admin = new Admin(cluster.nameServers(), RestartableBroker.TIMEOUT);
        admin.putTopic(TopicSpec.of("Orders", 2));
        admin.awaitRoute("Orders", List.of("broker-a"));
        producer = Producer.builder("shop")
                .nameServers(cluster.nameServers())
                .sendTimeout(RestartableBroker.TIMEOUT)
                .build();
    }

    @AfterAll
    void stop() {
        producer.close();
        admin.close();
        cluster.close();
    }

    private static Message order(String keys) {
        return new Message("Orders", "", keys, new byte[1]);
    }

    @Test
    void messagesOfOneKey_areAllFound_beyondTheLimitOfOneResponse_andOnTheConsolesNextPages() throws Exception {
        // One batch has one store time, so a page ends within a millisecond.
        for (int batch = 0; batch < 5; batch++) {
            producer.send(Stream.generate(() -> order("crowded")).limit(210).toList());
        }
        assertEquals(
                1_050,
                admin.messages()
                        .byKey("Orders", "crowded", 0, Long.MAX_VALUE, 2_000)
                        .size());
        try (Console console = Console.start(new ConsoleConfig("127.0.0.1", 0, null, cluster.nameServers()));
                Operator operator = new Operator(console.address())) {
            List<String> links = matchesOnAllPages(operator, "/messages?topic=Orders&key=crowded", "/messages/\\w+");
            assertEquals(1_050, links.size());
            assertEquals(1_050, Set.copyOf(links).size());
            for (String search : List.of("/messages?key=crowded&", "/messages?id=AB12&", "/explain?q=crowded&")) {
                operator.open(search + "topic=Ordres").shows("there is no topic Ordres");
            }
            operator.open("/scheduled/Ordres").shows("there is no topic Ordres");
            assertEquals(400, operator.open("/messages?topic=Orders&cursor=x").status());
        }
    }

    @Test
    void transactionsAndUsers_beyondOnePage_areOnTheNextPage() throws Exception {
        try (TransactionProducer checkout = TransactionProducer.builder("checkout")
                        .nameServers(cluster.nameServers())
                        .sendTimeout(RestartableBroker.TIMEOUT)
                        .check((message, id) -> Resolution.UNKNOWN)
                        .build();
                Console console = Console.start(new ConsoleConfig("127.0.0.1", 0, null, cluster.nameServers()));
                Operator operator = new Operator(console.address())) {
            for (int i = 0; i < 101; i++) {
                checkout.send(order("open-" + i), (message, id) -> Resolution.UNKNOWN);
                admin.users().create(new UserInfo("user" + i, "secret", UserInfo.NORMAL, UserInfo.ENABLE));
            }
            assertEquals(
                    IntStream.range(0, 101).mapToObj(i -> "open-" + i).toList(),
                    matchesOnAllPages(operator, "/transactions", "open-\\d+"));
            operator.open(console.signInLink().orElseThrow().toString());
            assertEquals(
                    101,
                    Set.copyOf(matchesOnAllPages(operator, "/users", "<h2>user\\d+"))
                            .size());
            operator.shows("Rows 101 to 101 of 101.");
        }
    }

    private static List<String> matchesOnAllPages(Operator operator, String first, String wanted) throws IOException {
        List<String> found = new ArrayList<>();
        operator.open(first);
        while (true) {
            Pattern.compile(wanted).matcher(operator.html()).results().forEach(match -> found.add(match.group()));
            if (!operator.text().contains("Next page")) {
                return found;
            }
            operator.follow("Next page");
        }
    }

    @Test
    void everyFormOfAKey_isFound() throws Exception {
        Map<String, Message> forms = new LinkedHashMap<>();
        forms.put("order 17", order("order 17"));
        forms.put("order 18", order("first order 18 last"));
        forms.put("order  19", order("order  19"));
        forms.put(" padded ", order(" padded "));
        forms.put("a,b", order("a,b"));
        forms.put("订单 20", order("订单 20"));
        forms.put("later 21", order("later 21").withDelay(Duration.ofHours(1)));
        forms.put("later-22", order("later-22").withDelay(Duration.ofHours(1)));
        forms.put("shard 23", order("").withShardingKey("shard 23"));
        forms.put("shard-24 ", order("").withShardingKey("shard-24 "));
        Map<String, String> ids = new LinkedHashMap<>();
        forms.forEach((key, message) -> ids.put(key, producer.send(message).msgId()));

        assertAll(ids.keySet().stream().map(key -> () -> assertEquals(List.of(ids.get(key)), idsOf(key), key)));
        assertEquals(List.of(), idsOf("order 1"));
        assertEquals(List.of(), idsOf("17 order"));
        try (Console console = Console.start(new ConsoleConfig("127.0.0.1", 0, null, cluster.nameServers()));
                Operator operator = new Operator(console.address())) {
            operator.open("/explain?q=shard-24%20").hides("No message was found");
            operator.open("/explain?q=%20later-22%20").hides("No message was found");
        }
    }

    private List<String> idsOf(String key) {
        return admin.stories().ofKey(key, null, null).messages().stream()
                .map(story -> story.message().id())
                .toList();
    }

    @Test
    void searchThatLeavesOutNewerMessages_namesNoOlderTime() {
        for (int i = 0; i < 25; i++) {
            producer.send(order("busy"));
        }
        KeyStory page = admin.stories().ofKey("busy", null, null);

        assertEquals(20, page.messages().size());
        assertEquals(List.of(KeyStory.Gap.STOPPED_EARLY), page.searched().get(0).gaps());
        assertEquals(0, page.searched().get(0).backToMillis());
        assertEquals(
                5,
                admin.stories()
                        .ofKey("busy", null, page.continuation())
                        .messages()
                        .size());
    }
}
