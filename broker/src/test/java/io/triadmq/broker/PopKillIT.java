package io.triadmq.broker;

import static io.triadmq.broker.WireClient.ok;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.message.MessageRecord;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests POP while leaders crash and consumers omit acknowledgements. No acknowledged message is redelivered, and none
 * is lost.
 */
@Tag("system")
final class PopKillIT {
    private static final String TOPIC = "T";
    private static final int COUNT = 2_000;
    private static final int CONSUMERS = 4;

    private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();

    /** Offsets whose acknowledgement has an unknown outcome. The broker may redeliver these messages. */
    private final Set<Long> inDoubt = ConcurrentHashMap.newKeySet();

    private final Set<Long> cameAgain = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean over = new AtomicBoolean();

    @Test
    void leadersCrash_acknowledgedMessagesStayAway_andTheOthersCome(@TempDir Path root) throws Exception {
        try (TestGroup group = TestGroup.found(root, 3, Map.of());
                WireClient client = new WireClient()) {
            group.settled();
            Waits.until("the topic", () -> sent(client, group.address(0), 0));
            for (int i = 1; i < COUNT; i++) {
                ok(client.ask(group.address(0), WireClient.send(TOPIC, 0, "m" + i, "")));
            }
            ExecutorService threads = Executors.newFixedThreadPool(CONSUMERS);
            List<Future<?>> consumers = new ArrayList<>();
            for (int i = 0; i < CONSUMERS; i++) {
                int seed = i;
                consumers.add(threads.submit(() -> consume(group, new Random(seed))));
            }
            for (int kill = 1; kill <= 2; kill++) {
                int enough = kill * COUNT / 4;
                Waits.until(enough + " messages", () -> acknowledged.size() >= enough);
                int leader = group.leader();
                group.node(leader).crash();
                group.leader();
                group.node(leader).start();
            }
            Waits.until("the last message", () -> finished(client, group));
            over.set(true);
            for (Future<?> consumer : consumers) {
                consumer.get(60, TimeUnit.SECONDS);
            }
            threads.shutdown();
        }
        assertEquals(Set.of(), cameAgain);
        Set<Long> all = ConcurrentHashMap.newKeySet();
        all.addAll(acknowledged);
        all.addAll(inDoubt);
        assertEquals(COUNT, all.size(), "messages that some consumer has acknowledged");
    }

    private static boolean sent(WireClient client, String address, int number) {
        try {
            return client.ask(address, WireClient.send(TOPIC, 0, "m" + number, ""))
                            .code()
                    == ResponseCode.SUCCESS;
        } catch (Exception e) {
            return false;
        }
    }

    private static boolean finished(WireClient client, TestGroup group) {
        try {
            Command answer = client.ask(
                    group.address(group.leader()),
                    Command.request(RequestCode.QUERY_CONSUMER_OFFSET)
                            .with("consumerGroup", "G")
                            .with("topic", TOPIC)
                            .with("queueId", 0));
            return answer.code() == ResponseCode.SUCCESS && answer.fields().requiredLong("offset") == COUNT;
        } catch (Exception e) {
            return false;
        }
    }

    /** Pops from a random node, as a client with a stale route does, and omits about 20% of the acknowledgements. */
    private void consume(TestGroup group, Random random) {
        try (WireClient client = new WireClient()) {
            while (!over.get()) {
                String address = group.address(random.nextInt(3));
                try {
                    pop(client, address, random);
                } catch (Exception e) {
                    // That node is down.
                    TimeUnit.MILLISECONDS.sleep(20);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void pop(WireClient client, String address, Random random) throws Exception {
        Set<Long> before = Set.copyOf(acknowledged);
        Command answer = client.ask(
                address,
                Command.request(RequestCode.POP_MESSAGE)
                        .with("consumerGroup", "G")
                        .with("topic", TOPIC)
                        .with("queueId", -1)
                        .with("maxMsgNums", 16)
                        .with("invisibleTime", 1_500)
                        .with("pollTime", 500)
                        .with("initMode", 0));
        byte[] records = answer.body();
        if (answer.code() != ResponseCode.SUCCESS || records == null) {
            return;
        }
        for (int at = 0; at < records.length; at += MessageRecord.totalSize(records, at)) {
            long offset = MessageRecord.queueOffset(records, at);
            if (before.contains(offset)) {
                cameAgain.add(offset);
            }
            if (random.nextInt(5) > 0) {
                acknowledge(client, address, offset, answer.fields().required("popTime"));
            }
        }
    }

    private void acknowledge(WireClient client, String address, long offset, String popTime) {
        try {
            Command answer = client.ask(
                    address,
                    Command.request(RequestCode.ACK_MESSAGE)
                            .with("consumerGroup", "G")
                            .with("topic", TOPIC)
                            .with("queueId", 0)
                            .with("offset", offset)
                            .with("extraInfo", offset + " " + popTime + " 1500 0 0 b 0 " + offset));
            if (answer.code() == ResponseCode.SUCCESS) {
                acknowledged.add(offset);
            } else if (answer.code() != ResponseCode.NO_MESSAGE) {
                inDoubt.add(offset);
            }
        } catch (Exception e) {
            inDoubt.add(offset);
        }
    }
}
