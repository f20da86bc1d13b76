package io.triadmq.bench.features.tool;

import io.triadmq.bench.features.Baseline;
import io.triadmq.bench.features.Deliveries;
import io.triadmq.bench.features.Feature;
import io.triadmq.bench.features.Trial;
import io.triadmq.bench.features.own.Plain;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Compression;
import io.triadmq.client.produce.Producer;
import io.triadmq.protocol.deadletter.DeadLetterState;
import io.triadmq.protocol.message.SystemTopic;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** The rows of the commands that read, write or mark many messages. */
final class MessageRows {
    private static final int ITEMS = 200;

    /** At the large size, the output is twice the heap. */
    private static final int EXPORT_ITEMS = 1_000;

    private static final String SMALL_HEAP = "-Xmx64m";

    /** At the large size, the output is larger than the tool's own heap of 512 MiB. */
    private static final int LARGE_BODY_BYTES = (4 << 20) - 1_000;

    private static final int TAGGED_ITEMS = 3_000;
    private static final int MATCHES = 100;

    /** Each message of a JSON listing has one line with this text. */
    private static final String ROW = "\"offset\"";

    private MessageRows() {}

    static List<Feature> all() {
        return List.of(
                new Feature("triad/dlq-resend", ITEMS, MessageRows::resend, Floors.COPY),
                new Feature("triad/dlq-discard-scattered", 20, MessageRows::discard, Floors.WRITE),
                new Feature("triad/topic-copy", ITEMS, MessageRows::copy, Floors.COPY),
                new Feature("triad/message-import", ITEMS, MessageRows::importFile, Floors.WRITE),
                new Feature(
                        "triad/export-64m-heap",
                        EXPORT_ITEMS,
                        trial -> export(trial, Plain.filledTopic(trial), SMALL_HEAP),
                        Floors.READ),
                new Feature(
                        "triad/export-4m-bodies",
                        1,
                        trial -> export(trial, largeMessages(trial), ""),
                        new Baseline.Floor(
                                "start, read of 4 MiB bodies", trial -> Floors.read(trial, largeMessages(trial)))),
                new Feature("triad/find-64m-heap", EXPORT_ITEMS, MessageRows::find, Floors.READ),
                new Feature(
                        "triad/list-tags",
                        TAGGED_ITEMS,
                        MessageRows::listTags,
                        new Baseline.Floor("start, consumer of the tag", MessageRows::consumeTag)));
    }

    private static void resend(Trial trial) throws Exception {
        Letters letters = Letters.create(trial, trial.items());
        new Tool(trial).time("dlq", "resend", letters.group(), "--open");
        trial.expect("resent dead letters", trial.items(), letters.count(DeadLetterState.RESENT));
        trial.expect("retries", trial.items(), Plain.stored(trial, SystemTopic.retryTopic(letters.group())));
    }

    private static void discard(Trial trial) throws Exception {
        Letters letters = Letters.create(trial, 2 * trial.items());
        Stream<String> ids = letters.everyOther().stream().map(ReceivedMessage::msgId);
        new Tool(trial)
                .time(Stream.concat(Stream.of("dlq", "discard", letters.group()), ids)
                        .toArray());
        trial.expect("discarded dead letters", trial.items(), letters.count(DeadLetterState.DISCARDED));
    }

    private static void copy(Trial trial) throws Exception {
        String to = trial.newTopic();
        new Tool(trial).time("topic", "copy", Plain.filledTopic(trial), to);
        trial.expect("copies", trial.items(), Plain.stored(trial, to));
    }

    private static void importFile(Trial trial) throws Exception {
        String topic = trial.newTopic();
        Tool tool = new Tool(trial);
        String line = "{\"topic\":\"" + topic + "\",\"bodyBase64\":\""
                + Base64.getEncoder().encodeToString(trial.body()) + "\"}";
        Path file = Files.write(tool.file("messages.jsonl"), Collections.nCopies(trial.items(), line));
        tool.time("message", "import", file);
        trial.expect("stored messages", trial.items(), Plain.stored(trial, topic));
    }

    private static String largeMessages(Trial trial) throws Exception {
        String topic = trial.newTopic();
        byte[] body = new byte[LARGE_BODY_BYTES];
        new Random(1).nextBytes(body);
        Producer producer = trial.closeAtEnd(Producer.builder(trial.newName())
                .nameServers(trial.nameServers())
                .compression(Compression.NONE)
                .build());
        for (int item = 0; item < trial.items(); item++) {
            producer.send(new Message(topic, body));
        }
        return topic;
    }

    private static void export(Trial trial, String topic, String heap) throws Exception {
        Tool tool = new Tool(trial).withJvmOptions(heap);
        tool.time("message", "list", topic, "--max", trial.items(), "-o", "json");
        trial.expect("exported messages", trial.items(), tool.linesWith(ROW));
    }

    private static void find(Trial trial) throws Exception {
        String topic = trial.newTopic();
        Plain.fill(trial, trial.items(), _ -> new Message(topic, trial.body()).withKeys(List.of("hot")));
        Tool tool = new Tool(trial).withJvmOptions(SMALL_HEAP);
        tool.time("message", "find", topic, "hot", "--max", trial.items(), "-o", "json");
        trial.expect("matches", trial.items(), tool.linesWith(ROW));
    }

    /** The bodies are small, because only the number of skipped messages matters. */
    private static String taggedTopic(Trial trial) throws Exception {
        String topic = trial.newTopic();
        int step = trial.items() / MATCHES;
        Plain.fill(
                trial,
                trial.items(),
                item -> new Message(topic, new byte[1]).withTag(item % step == step - 1 ? "rare" : "usual"));
        return topic;
    }

    private static void listTags(Trial trial) throws Exception {
        Tool tool = new Tool(trial);
        tool.time("message", "list", taggedTopic(trial), "--tags", "rare", "-o", "json");
        trial.expect("matches", MATCHES, tool.linesWith(ROW));
    }

    private static void consumeTag(Trial trial) throws Exception {
        String topic = taggedTopic(trial);
        String group = trial.newGroup(topic);
        Tool tool = new Tool(trial);
        Deliveries deliveries = new Deliveries(MATCHES);
        deliveries.time(trial, () -> {
            tool.start(topic);
            return PushConsumer.builder(group)
                    .nameServers(trial.nameServers())
                    .subscribe(topic, "rare")
                    .startConcurrent(messages -> {
                        messages.forEach(message -> deliveries.add(message.msgId()));
                        return ConcurrentListener.Result.SUCCESS;
                    });
        });
    }
}
