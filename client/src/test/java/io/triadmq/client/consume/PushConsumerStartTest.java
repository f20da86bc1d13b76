package io.triadmq.client.consume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.SharedListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.TriadClientException;
import io.triadmq.client.testing.FakeCluster;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.message.TagExpression;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Where a new push consumer starts, also while servers or topics are missing. */
final class PushConsumerStartTest extends PushConsumerFixture {
    @Test
    void newGroupThatStartsAtATime_getsWhatWasStoredSince() {
        for (int i = 0; i < 8; i++) {
            store("old" + i, i % QUEUES);
        }
        Instant middle = Instant.now().plusMillis(1);
        await(() -> Instant.now().isAfter(middle));
        for (int i = 0; i < 8; i++) {
            store("m" + i, i % QUEUES);
        }
        try (PushConsumer consumer =
                builder().startPosition(StartPosition.at(middle)).start(this::take)) {
            await(() -> received.size() >= 8);
        }
        assertEachOnce(8);
        received.forEach(message -> assertTrue(text(message).startsWith("m"), text(message)));
    }

    @Test
    void topicCreatedLater_isConsumedFromItsFirstMessage() {
        PushConsumerBuilder fromTheEnd = PushConsumer.builder("g")
                .nameServers(cluster.nameServers())
                .subscribe(TOPIC, "*")
                .subscribe("later", "*");
        send(0, 8); // a consumer that starts at the end skips these
        await(() -> IntStream.range(0, QUEUES)
                .allMatch(queue -> cluster.messages(TOPIC, queue).size() == 2));
        try (PushConsumer consumer = fromTheEnd.start(this::take)) {
            await(() -> mine(consumer).size() == QUEUES);
            producer.send(new Message("later", bytes("m0")));
            await(() -> received.size() == 1);
            assertEquals("m0", text(received.remove()));
        }
    }

    @Test
    void newGroup_getsWhateverIsSentOnceItsFirstMemberHasStarted() {
        send(0, 8);
        await(() -> IntStream.range(0, QUEUES)
                .allMatch(queue -> cluster.messages(TOPIC, queue).size() == 2));
        try (PushConsumer consumer = fromTheEnd().start(this::take)) {
            // The start offsets are already committed, so they also apply to a successor if this consumer dies.
            assertEquals(8, savedOffsets());
            send(8, 8);
            await(() -> received.size() == 8);
        }
        assertEquals(8, distinct());
        assertTrue(received.stream().allMatch(message -> message.queueOffset() >= 2));
    }

    @Test
    void membersThatStartTogether_getWhateverIsSentOnceOneOfThemHasStarted() throws Exception {
        int members = 4;
        ExecutorService starters = Executors.newFixedThreadPool(members);
        List<Future<PushConsumer>> starting = new ArrayList<>();
        for (int i = 0; i < members; i++) {
            int from = i * QUEUES;
            starting.add(starters.submit(() -> {
                PushConsumer member = fromTheEnd().start(this::take);
                send(from, QUEUES);
                return member;
            }));
        }
        List<PushConsumer> started = new ArrayList<>();
        for (Future<PushConsumer> each : starting) {
            started.add(each.get());
        }
        await(() -> distinct() == members * QUEUES);
        started.forEach(PushConsumer::close);
        starters.shutdown();
    }

    @Test
    void newBroadcastMember_remembersItsStartAtOnce(@TempDir Path dir) throws Exception {
        try (PushConsumer consumer =
                fromTheEnd().broadcasting(dir.resolve("one")).start(this::take)) {
            assertEquals(QUEUES, Files.readAllLines(dir.resolve("one")).size());
        }
    }

    @Test
    void broadcastMemberWhoseOffsetsCannotBeRead_leavesNoThreadBehind(@TempDir Path dir) throws Exception {
        Path damaged = Files.writeString(dir.resolve("one"), "no offsets");
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        assertThrows(
                TriadClientException.class,
                () -> builder().broadcasting(damaged).start(this::take));
        await(() -> Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().startsWith("triad-client-timer") && !before.contains(thread)));
    }

    @Test
    void newGroupWithoutServers_startsAllTheSame() {
        cluster.failNameServer(true);
        try (PushConsumer consumer = fromTheEnd().start(this::take)) {
            cluster.failNameServer(false);
            await(() -> mine(consumer).size() == QUEUES);
        }
    }

    @Test
    void newMember_isKnownWhenItFirstAsksForTheMembers() {
        cluster.leaderNode().delayHeartbeats(true);
        try (PushConsumer consumer = builder().start(this::take)) {
            await(() -> mine(consumer).size() == QUEUES);
        }
        for (int node = 0; node < 3; node++) {
            assertEquals(0, cluster.node(node).emptyGroupsAsked());
        }
    }

    /** Producers may reach the NameServer first, and send before the consumer retries. */
    @Test
    void consumerThatFoundNobodyToAsk_missesNothingThatIsSentAfterItsStart() {
        send(0, 10);
        cluster.failNameServer(true);
        try (PushConsumer consumer = fromTheEnd().start(this::take)) {
            send(10, 10);
            cluster.failNameServer(false);
            await(() -> received.stream()
                            .map(message -> new String(message.body(), StandardCharsets.UTF_8))
                            .filter(body -> Integer.parseInt(body.substring(1)) >= 10)
                            .distinct()
                            .count()
                    == 10);
        }
    }

    /**
     * Producers may reach the leader meanwhile, so an end offset that the consumer fetches late must not become its
     * start.
     */
    @ParameterizedTest
    @ValueSource(ints = {RequestCode.QUERY_CONSUMER_OFFSET, RequestCode.GET_MAX_OFFSET})
    @Tag("system")
    void consumerWhoseLeaderSaidNothing_missesNothingThatIsSentAfterItsStart(int unanswered) {
        assertNothingIsMissed(fromTheEnd(), unanswered);
    }

    @Test
    @Tag("system")
    void broadcastMemberWhoseLeaderSaidNothing_missesNothingThatIsSentAfterItsStart(@TempDir Path dir) {
        assertNothingIsMissed(fromTheEnd().broadcasting(dir.resolve("one")), RequestCode.GET_MAX_OFFSET);
    }

    private void assertNothingIsMissed(PushConsumerBuilder member, int unanswered) {
        for (int node = 0; node < 3; node++) {
            cluster.node(node).ignore(unanswered);
        }
        try (PushConsumer consumer = member.start(this::take)) {
            for (int i = 0; i < 2 * QUEUES; i++) {
                store("m" + i, i % QUEUES);
            }
            for (int node = 0; node < 3; node++) {
                cluster.node(node).freeze(false);
            }
            await(() -> distinct() == 2 * QUEUES);
        }
    }

    private PushConsumerBuilder fromTheEnd() {
        return builder().startPosition(StartPosition.last());
    }

    @Test
    void consumerThatStartsBeforeItsBrokers_findsThemByItself() {
        producer.send(new Message(TOPIC, new byte[1]));
        cluster.restartNameServer(1_500);
        try (PushConsumer consumer = builder().start(this::take)) {
            await(() -> received.size() == 1 && mine(consumer).size() == QUEUES);
        }
    }

    @Test
    @Tag("system")
    void missingTopic_isLookedForWithoutAskingAboutTheOthers() {
        try (PushConsumer consumer = builder().subscribe("missing", "*").start(this::take)) {
            await(() -> mine(consumer).size() == QUEUES);
            int[] before = {-1, 0}; // member requests, and route requests up to the last of them
            await(() -> {
                int looks = cluster.routeRequests("missing");
                int members = cluster.leaderNode().seen(RequestCode.GET_CONSUMER_LIST_BY_GROUP);
                if (members != before[0]) {
                    before[0] = members;
                    before[1] = looks;
                }
                return looks >= before[1] + 3;
            });
        }
    }

    private static ListAppender<ILoggingEvent> watchLog() {
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        ((Logger) LoggerFactory.getLogger("io.triadmq.client")).addAppender(log);
        return log;
    }

    private static void unwatchLog(ListAppender<ILoggingEvent> log) {
        ((Logger) LoggerFactory.getLogger("io.triadmq.client")).detachAppender(log);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "paid,refunded",
                "paid, refunded",
                "paid|refunded",
                "paid ||| refunded",
                "paid;refunded",
                "paid，refunded",
                "[paid, refunded]",
                "\"paid || refunded\""
            })
    void tagsWithAnotherSeparator_areWarnedOf_andKeepTheirMeaning(String tags) {
        String literalTag = TagExpression.parse(tags).tags().stream()
                .filter(tag -> !tag.equals("paid"))
                .findFirst()
                .orElseThrow();
        producer.send(new Message(TOPIC, bytes("other")).withTag("refunded").withShardingKey("key"));
        producer.send(new Message(TOPIC, bytes("literal")).withTag(literalTag).withShardingKey("key"));
        ListAppender<ILoggingEvent> log = watchLog();
        try (PushConsumer consumer = builder().subscribe(TOPIC, tags).threads(1).start(this::take)) {
            await(() -> !received.isEmpty());
            assertEquals("literal", text(received.element()));
            assertEquals(1, tagWarnings(log), () -> lines(log, Level.WARN).toString());
        } finally {
            unwatchLog(log);
        }
    }

    @Test
    void everyWayToSubscribe_warnsOfAComma_butNotOfCorrectTags() {
        String wrong = "paid,refunded";
        ListAppender<ILoggingEvent> log = watchLog();
        try (PushConsumer push = builder().subscribe(TOPIC, "paid || refunded").start(this::take);
                PullConsumer pull = PullConsumer.builder("assigning")
                        .nameServers(cluster.nameServers())
                        .build()) {
            assertEquals(0, tagWarnings(log));
            push.subscribe(TOPIC, wrong);
            pull.assign(List.of(new MessageQueue(TOPIC, FakeCluster.GROUP, 0)), wrong);
            PullConsumer.builder("polling")
                    .nameServers(cluster.nameServers())
                    .subscribe(TOPIC, wrong)
                    .build()
                    .close();
            SharedConsumer.builder("sharing")
                    .nameServers(cluster.nameServers())
                    .subscribe(TOPIC, wrong)
                    .start(message -> SharedListener.Result.SUCCESS)
                    .close();
            assertEquals(4, tagWarnings(log));
        } finally {
            unwatchLog(log);
        }
    }

    @Test
    void tagsInTheWrongEncoding_areWarnedOf() {
        String tags = "已支付 || Köln";
        String misread = new String(tags.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
        ListAppender<ILoggingEvent> log = watchLog();
        try (PushConsumer consumer = builder().subscribe(TOPIC, tags).start(this::take)) {
            consumer.subscribe(TOPIC, "Köln");
            consumer.subscribe(TOPIC, misread);
            List<String> warnings = lines(log, Level.WARN).stream()
                    .filter(line -> line.contains("whole tag"))
                    .toList();
            assertEquals(1, warnings.size(), warnings::toString);
            assertTrue(warnings.get(0).endsWith(tags), warnings::toString);
        } finally {
            unwatchLog(log);
        }
    }

    private static long tagWarnings(ListAppender<ILoggingEvent> log) {
        return lines(log, Level.WARN).stream()
                .filter(line -> line.contains(TOPIC) && line.endsWith("paid || refunded"))
                .count();
    }

    @Test
    void topicThatDoesNotExist_isNamedOnce() {
        ListAppender<ILoggingEvent> log = watchLog();
        try (PushConsumer consumer = builder().subscribe("mistyped", "*").start(this::take)) {
            await(() -> !lines(log, Level.WARN).isEmpty());
            cluster.createTopic("mistyped", 1);
            await(() -> consumer.assignment().stream()
                    .anyMatch(queue -> queue.topic().equals("mistyped")));
            List<String> warnings = lines(log, Level.WARN);
            assertEquals(1, warnings.size(), warnings::toString);
            assertTrue(warnings.get(0).contains("mistyped"), warnings::toString);
        } finally {
            unwatchLog(log);
        }
    }

    @Test
    @Tag("system")
    void outageOfTheNameServers_isLoggedOnceAndSoIsItsEnd() {
        ListAppender<ILoggingEvent> log = watchLog();
        cluster.failNameServer(true);
        try (PushConsumer consumer = builder().start(this::take)) {
            await(() -> cluster.failedRouteRequests() > 8);
            assertEquals(1, lines(log, Level.WARN).size(), () -> lines(log, Level.WARN)
                    .toString());
            cluster.failNameServer(false);
            await(() -> mine(consumer).size() == QUEUES);
            await(() -> lines(log, Level.INFO).stream().anyMatch(line -> line.contains("can rebalance again")));
        } finally {
            unwatchLog(log);
        }
    }

    private static List<String> lines(ListAppender<ILoggingEvent> log, Level level) {
        return log.list.stream()
                .filter(event -> event.getLevel().equals(level))
                .map(ILoggingEvent::getFormattedMessage)
                .toList();
    }
}
