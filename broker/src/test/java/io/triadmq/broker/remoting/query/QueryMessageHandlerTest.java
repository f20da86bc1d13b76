package io.triadmq.broker.remoting.query;

import static io.triadmq.broker.service.messaging.query.QueryService.MAX_READ;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.service.access.Caller;
import io.triadmq.broker.service.access.Rules;
import io.triadmq.broker.service.messaging.explain.Viewer;
import io.triadmq.broker.service.messaging.query.QueryService;
import io.triadmq.broker.service.messaging.query.SearchPace;
import io.triadmq.broker.service.messaging.query.SearchTurns;
import io.triadmq.broker.store.entry.SendRequest;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.testing.Answer;
import io.triadmq.broker.testing.MemoryCommitLog;
import io.triadmq.broker.testing.TestReplica;
import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.internal.KeySearchField;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.MessageRecordBuilder;
import io.triadmq.protocol.message.StoredMessage;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the limits of a query by message key. The key matches one order, followed by more clicks than one query may
 * read.
 */
final class QueryMessageHandlerTest {
    private static final String KEY = "customer-17";

    private final AtomicInteger steps = new AtomicInteger();
    private volatile long nanosPerStep;
    private final SearchTurns turns =
            new SearchTurns(() -> new SearchPace(this::step, nanos -> {}), () -> steps.get() * nanosPerStep);
    /** Runs within the hundredth step. */
    private Runnable meanwhile = () -> {};

    private TestReplica replica;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        replica = TestReplica.start(directory, new MemoryCommitLog.Stored());
        store("orders", 1);
        for (int stored = 0; stored <= MAX_READ; stored += 1000) {
            store("clicks", 1000);
        }
    }

    @AfterEach
    void stop() {
        replica.close();
    }

    private void store(String topic, int messages) throws Exception {
        QueueId queue = new QueueId(replica.createTopic(topic, 1), 0);
        byte[] record = new MessageRecordBuilder()
                .topic(topic.getBytes(StandardCharsets.UTF_8))
                .properties(("KEYS\1" + KEY + "\2").getBytes(StandardCharsets.UTF_8))
                .build();
        replica.send(new SendRequest(queue, Collections.nCopies(messages, new SendRequest.Message(record, 0)), null));
    }

    /** Counts one message read as a step, and reports that no send is in flight. */
    private boolean step() {
        if (steps.incrementAndGet() == 100) {
            meanwhile.run();
        }
        return false;
    }

    private Command search(String topic, long from) {
        return search(topic, from, 0, Viewer.UNLIMITED);
    }

    private Command search(String topic, long from, int skip, Viewer viewer) {
        Answer answer = new Answer();
        new QueryMessageHandler(new QueryService(
                        replica.state().keys(),
                        replica.replica().lookup(),
                        replica.replica().waitingLookup(),
                        () -> 0,
                        turns,
                        replica.replica().clock()))
                .list(
                        Command.request(RequestCode.QUERY_MESSAGE)
                                .with("topic", topic)
                                .with("key", KEY)
                                .with("maxNum", 1000)
                                .with(KeySearchField.SKIP, skip)
                                .with("beginTimestamp", from),
                        viewer,
                        answer);
        return answer.get();
    }

    @Test
    void searchThatStopsAtALimit_saysWhereItContinues() {
        Command first = search("clicks", 0);
        assertEquals(1000, first.fields().requiredInt(KeySearchField.SKIP));
        Command second = search("clicks", 0, 1000, Viewer.UNLIMITED);
        assertEquals(2000, second.fields().requiredInt(KeySearchField.SKIP));
        assertEquals(
                StoredMessage.decodeAll(first.body()).getLast().queueOffset() - 1,
                StoredMessage.decodeAll(second.body()).getFirst().queueOffset());
    }

    @Test
    void hiddenMessages_doNotShowInTheError() {
        Viewer stranger = new Viewer(new Caller("ann", "127.0.0.1", new Rules(new AclInfo(null, List.of()))));
        assertEquals(ResponseCode.QUERY_NOT_FOUND, search("", 0, 0, stranger).code());
    }

    @Test
    void message_isFound_howeverManyOfAnotherTopicHaveItsKey() {
        Command answer = search("orders", 0);
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
        assertEquals("orders", MessageRecord.topic(answer.body(), 0));
        assertEquals(answer.body().length, MessageRecord.totalSize(answer.body(), 0));
    }

    @Test
    void searchThatStopsBeforeItHasSeenAll_saysSo() {
        Command answer = search("clicks", Long.MAX_VALUE);
        assertEquals(ResponseCode.SYSTEM_ERROR, answer.code());
        assertTrue(String.valueOf(answer.remark()).contains("older ones were not searched"), answer.remark());
    }

    @Test
    @Tag("system")
    void shortSearch_doesNotWaitForTheEndOfALongOne() {
        nanosPerStep = TimeUnit.MICROSECONDS.toNanos(100);
        CompletableFuture<Integer> answered = new CompletableFuture<>();
        meanwhile = () -> {
            Thread other = new Thread(() -> {
                search("orders", 0);
                answered.complete(steps.get());
            });
            other.start();
            while (turns.waiting() == 0) {
                Thread.onSpinWait();
            }
        };

        search("clicks", Long.MAX_VALUE);

        assertTrue(steps.get() > MAX_READ);
        assertTrue(answered.join() < MAX_READ / 10, "answered after " + answered.join() + " steps of both");
    }

    @Test
    void searchThatTakesTooLong_isAnsweredWithWhatItHasFound() {
        nanosPerStep = SearchTurns.LONGEST.toNanos() / 100;
        Command some = search("clicks", 0);
        assertEquals(ResponseCode.SUCCESS, some.code(), some.remark());
        int found = some.body().length / MessageRecord.totalSize(some.body(), 0);
        assertTrue(found >= 90 && found <= 101, found + " messages");

        Command none = search("clicks", Long.MAX_VALUE);
        assertEquals(ResponseCode.SYSTEM_ERROR, none.code());
        assertTrue(String.valueOf(none.remark()).contains("older ones were not searched after 10 s"), none.remark());
    }
}
