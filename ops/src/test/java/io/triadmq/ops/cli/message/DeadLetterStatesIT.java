package io.triadmq.ops.cli.message;

import static io.triadmq.ops.cli.MonitoredGroup.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.client.ConcurrentListener.Result;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.ops.cli.OneBrokerFixture;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.protocol.json.JsonMappers;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Dead letters as a list of work. Each test has a topic and a consumer group of one name. */
@Tag("system")
final class DeadLetterStatesIT extends OneBrokerFixture {
    private List<String> send(String name, int count) {
        done("topic", "create", name, "--queues", "1");
        return IntStream.range(0, count)
                .mapToObj(i -> producer.send(message(name, "m" + i)).msgId())
                .toList();
    }

    private PushConsumer failing(String name, List<String> received) {
        return PushConsumer.builder(name)
                .nameServers(cluster.nameServers())
                .startPosition(StartPosition.first())
                .subscribe(name, "*")
                .startConcurrent(messages -> {
                    messages.forEach(message -> received.add(message.msgId()));
                    return Result.DEAD_LETTER;
                });
    }

    private void awaitCounts(String name, int open, int resent, int discarded) throws Exception {
        String row = name + " +" + (open + resent + discarded) + " +" + open + " +" + resent + " +" + discarded;
        until(
                () -> row + " in " + cluster.out(),
                () -> cluster.run("dlq", "list") == ExitCode.OK
                        && cluster.out().lines().anyMatch(line -> line.matches(row)));
    }

    @Test
    void resendOpen_sendsOnlyOpenLetters_andAMessageThatFailsAgainIsOpenAgain() throws Exception {
        List<String> ids = send("work", 3);
        List<String> received = new CopyOnWriteArrayList<>();
        try (PushConsumer unused = failing("work", received)) {
            awaitCounts("work", 3, 0, 0);
            until(
                    cluster::out,
                    () -> cluster.run("status") == ExitCode.OK
                            && cluster.out().contains("consumer group work has 3 open dead letters"));

            assertEquals(ExitCode.FAILED, cluster.run("dlq", "discard", "work", ids.get(0), "nobody"));
            done("dlq", "discard", "work", "--all", "--dry-run");
            awaitCounts("work", 3, 0, 0);
            done("dlq", "discard", "work", ids.get(1));
            received.clear();
            done("dlq", "resend", "work", "--open");
            assertSaid("resent 2 message(s)");
            awaitCounts("work", 2, 2, 1);
        }
        assertEquals(List.of(ids.get(0), ids.get(2)), received.stream().sorted().toList());

        done("dlq", "discard", "work", "--before", "1h");
        assertSaid("discarded 0 open");
        done("dlq", "discard", "work", "--all");
        assertSaid("discarded 2 open");
        done("dlq", "list", "work", "-o", "json");
        assertEquals(
                List.of("discarded", "discarded", "discarded", "resent", "resent"),
                JsonMappers.plain().readTree(cluster.out()).findValuesAsString("state").stream()
                        .sorted()
                        .toList());
        until(
                cluster::out,
                () -> cluster.run("status") == ExitCode.OK && !cluster.out().contains("consumer group work has"));
    }

    @Test
    void messageWithSeveralDeadLetters_isSentOncePerRun_andAllItsLettersAreResent() throws Exception {
        String id = send("twice", 1).get(0);
        try (PushConsumer unused = failing("twice", new CopyOnWriteArrayList<>())) {
            awaitCounts("twice", 1, 0, 0);
            done("dlq", "resend", "twice", id);
            awaitCounts("twice", 1, 1, 0);

            done("dlq", "resend", "twice", "--all");
            assertSaid("resent 1 message(s)");
            awaitCounts("twice", 1, 2, 0);

            done("dlq", "resend", "twice", id);
            assertSaid("resent 1 message(s)");
            awaitCounts("twice", 1, 3, 0);
        }
    }

    @Test
    void lettersAfterAPurge_doNotInheritStates() throws Exception {
        send("purged", 1);
        try (PushConsumer unused = failing("purged", new CopyOnWriteArrayList<>())) {
            awaitCounts("purged", 1, 0, 0);
            done("dlq", "discard", "purged", "--all");
            done("dlq", "purge", "purged");

            producer.send(message("purged", "later"));

            awaitCounts("purged", 1, 0, 0);
        }
    }
}
