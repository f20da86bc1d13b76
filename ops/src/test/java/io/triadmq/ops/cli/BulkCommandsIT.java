package io.triadmq.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.protocol.audit.AuditQuery;
import io.triadmq.protocol.audit.AuditRecord;
import io.triadmq.protocol.deadletter.DeadLetterState;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.protocol.message.SystemTopic;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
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

    private long logIndex() {
        return admin.nodeStatus(Objects.requireNonNull(admin.groups().getFirst().leader()))
                .committedIndex();
    }

    private void assertAtMostEntries(long limit, String... command) {
        long before = logIndex();
        done(command);
        long entries = logIndex() - before;
        assertTrue(entries <= limit, entries + " log entries, expected at most " + limit);
    }

    private List<String> resent(String group) throws Exception {
        cluster.runUntilDone("topic", "route", "%RETRY%" + group);
        return browse("%RETRY%" + group).stream().map(ReceivedMessage::msgId).toList();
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

    @Test
    void resend_sharesLogEntriesAndAuditRecords_andKeepsTheOrder() throws Exception {
        List<String> ids = deadLetters("many", 1_000);

        assertAtMostEntries(50, "dlq", "resend", "many", "--open");

        assertSaid("resent 1000 message(s)");
        assertEquals(ids, resent("many"));
        AuditQuery query = new AuditQuery(0, Long.MAX_VALUE, "", "Group:many", "", AuditRecord.MESSAGING, 100);
        assertEquals(2, admin.audit().search(query).records().size());
        done("dlq", "resend", "many", "--all");
        assertSaid("resent 0 message(s)");
        assertAtMostEntries(50, "dlq", "resend", "many", "--all", "--again");
        assertEquals(ids, resent("many").subList(1_000, 2_000));
    }

    @Test
    void scatteredLetters_areDiscardedAndResentTogether() throws Exception {
        List<String> ids = deadLetters("scattered", 800);
        List<String> discard = new ArrayList<>(List.of("dlq", "discard", "scattered"));
        discard.addAll(ids.subList(0, 200));
        IntStream.range(0, 10).forEach(i -> discard.add(ids.get(300 + 2 * i)));

        assertAtMostEntries(40, discard.toArray(String[]::new));
        assertAtMostEntries(29, "dlq", "resend", "scattered", "--all");

        assertEquals(ids.stream().filter(id -> !discard.contains(id)).toList(), resent("scattered"));
        assertEquals(210, admin.deadLetters().queues("scattered").getFirst().count(DeadLetterState.DISCARDED));
    }

    /** "Aa" and "BB" have the same hash. */
    @Test
    void listByTags_isFilteredAtTheBroker() throws Exception {
        List<String> ids = fill(
                "Tagged",
                5_000,
                i -> message("Tagged", "m" + i).withTag(i % 2_000 == 7 ? "Aa" : i == 9 ? "BB" : "other"));

        done("message", "list", "Tagged", "--tags", "Aa||absent", "-o", "json");

        assertEquals(
                List.of(ids.get(7), ids.get(2_007), ids.get(4_007)),
                JsonMappers.plain().readTree(cluster.out()).findValuesAsString("id"));
        assertEquals(4_996, admin.consumerGroups().filteredOut().getOrDefault(SystemTopic.ADMIN_GROUP, 0L));
    }

    @Test
    void offsetsOfManyQueues_areSetTogether() {
        done("topic", "create", "Started", "--queues", "128");
        done("group", "create", "starting");
        Map<MessageQueue, Long> offsets =
                producer.queues("Started").stream().collect(Collectors.toMap(queue -> queue, _ -> 0L));
        long before = logIndex();

        admin.setOffsets("starting", offsets);

        long entries = logIndex() - before;
        assertTrue(entries < 2 * 128, entries + " log entries");
        assertEquals(128, admin.consumerGroups().progress("starting", null).size());
    }
}
