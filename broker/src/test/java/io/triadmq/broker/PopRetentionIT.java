package io.triadmq.broker;

import static io.triadmq.broker.WireClient.bodies;
import static io.triadmq.broker.WireClient.ok;
import static io.triadmq.broker.WireClient.property;
import static io.triadmq.broker.WireClient.send;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a leased POP message survives when retention deletes its segment. */
@Tag("system")
final class PopRetentionIT {
    private static final String TOPIC = "held";

    /** The topic of the filler messages. No consumer group reads it, so retention does not wait for it. */
    private static final String UNREAD = "unread";

    private static final int NODES = 3;

    /** The number of segments to expire. {@link TestGroup} sets their size to 1 MiB. */
    private static final int SEGMENTS = 3;

    /** The invisible time. It outlasts the deletion of the segments, even on a slow machine. */
    private static final long HELD_MILLIS = 300_000;

    @TempDir
    private Path root;

    private static Command pop(long invisibleMillis) {
        return Command.request(RequestCode.POP_MESSAGE)
                .with("consumerGroup", "G")
                .with("topic", TOPIC)
                .with("queueId", 0)
                .with("maxMsgNums", 1)
                .with("invisibleTime", invisibleMillis)
                .with("pollTime", 0)
                .with("bornTime", 0)
                .with("initMode", 0);
    }

    /** Builds the request that makes a leased message visible again at once. */
    private static Command giveBack(Command held, String broker) {
        String popTime = held.fields().required("popTime");
        return Command.request(RequestCode.CHANGE_MESSAGE_INVISIBLETIME)
                .with("consumerGroup", "G")
                .with("topic", TOPIC)
                .with("queueId", 0)
                .with("extraInfo", "0 " + popTime + " " + HELD_MILLIS + " 0 0 " + broker + " 0 0")
                .with("offset", 0)
                .with("invisibleTime", 0);
    }

    private void ageLog() {
        for (int node = 0; node < NODES; node++) {
            try (Stream<Path> files = Files.list(root.resolve("n" + node + "/commitlog/log"))) {
                for (Path file : files.filter(file -> !file.toString().endsWith(".idx"))
                        .sorted()
                        .limit(SEGMENTS)
                        .toList()) {
                    Files.setLastModifiedTime(file, FileTime.from(Instant.now().minus(Duration.ofDays(365))));
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Test
    void heldMessage_comesAgainAfterItsSegmentIsGone_alsoFromTheNextLeader() throws Exception {
        try (TestGroup group = TestGroup.found(root, NODES, Map.of());
                WireClient client = new WireClient()) {
            group.settled();
            for (String topic : List.of(TOPIC, UNREAD)) {
                ok(client.ask(
                        group.address(group.leader()),
                        Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC)
                                .with("topic", topic)
                                .with("defaultTopic", "TBW102")
                                .with("readQueueNums", 1)
                                .with("writeQueueNums", 1)
                                .with("perm", 6)
                                .with("topicFilterType", "SINGLE_TAG")
                                .with("order", "false")));
            }
            ok(client.ask(group.address(group.leader()), send(TOPIC, 0, "held", property("KEYS", "k"))));
            Command held = client.ask(group.address(group.leader()), pop(HELD_MILLIS));
            assertEquals(List.of("held"), bodies(held));
            String filler = "x".repeat(100_000);
            for (int i = 0; i < (SEGMENTS + 1) * 11; i++) {
                ok(client.ask(group.address(group.leader()), send(UNREAD, 0, filler, "")));
            }
            ageLog();
            Waits.until("the old segments to go, everywhere", () -> IntStream.range(0, NODES)
                    .allMatch(node -> {
                        try {
                            ok(client.ask(group.address(node), Command.request(RequestCode.DELETE_EXPIRED_COMMITLOG)));
                        } catch (Exception e) {
                            throw new AssertionError(e);
                        }
                        return group.broker(node).status().minPosition() > 1 << 20;
                    }));
            group.node(group.leader()).crash();
            ok(client.ask(group.address(group.leader()), giveBack(held, group.name())));
            Waits.until("the message", () -> {
                try {
                    Command answer = client.ask(group.address(group.leader()), pop(1));
                    return answer.body() != null && bodies(answer).equals(List.of("held"));
                } catch (Exception e) {
                    throw new AssertionError(e);
                }
            });
        }
    }
}
