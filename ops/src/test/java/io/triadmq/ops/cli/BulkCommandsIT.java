package io.triadmq.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Message;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.protocol.json.JsonMappers;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A command for many items needs few log entries, each of which costs an fsync, and does not collect its output. */
@Tag("system")
final class BulkCommandsIT extends OneBrokerFixture {
    private List<String> fill(String topic, int count, IntFunction<Message> message) throws Exception {
        done("topic", "create", topic, "--queues", "1");
        return IntStream.range(0, count).mapToObj(i -> producer.sendAsync(message.apply(i))).toList().stream()
                .map(sent -> sent.join().msgId())
                .toList();
    }

    private List<String> deadLetters(String group, int count) throws Exception {
        done("group", "create", group);
        String topic = "%DLQ%" + group;
        return fill(topic, count, i -> message(topic, "m" + i));
    }

    @Test
    void listings_arePrintedInParts() throws Exception {
        done("group", "create", "large");
        fill("%DLQ%large", 12, i -> message("%DLQ%large", "x".repeat(1 << 20)));

        for (String line : List.of("message list %DLQ%large", "dlq list large")) {
            int[] longestPart = {0};
            StringWriter out = new StringWriter() {
                @Override
                public void write(String text, int offset, int length) {
                    longestPart[0] = Math.max(longestPart[0], length);
                    super.write(text, offset, length);
                }
            };
            String[] words = (line + " -o json -n " + cluster.nameServers()).split(" ", -1);

            assertEquals(
                    ExitCode.OK,
                    Triad.commandLineFor(words).setOut(new PrintWriter(out)).execute(words));

            assertEquals(12, JsonMappers.plain().readTree(out.toString()).size());
            assertTrue(longestPart[0] < 6 << 20, line + " printed " + longestPart[0] + " characters at once");
        }
    }
}
