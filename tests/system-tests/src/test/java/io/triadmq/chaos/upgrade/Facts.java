package io.triadmq.chaos.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/**
 * The contents of a cluster as lines of text. A line is a kind and its fields, separated by spaces; {@code -} is an absent field.
 * The {@code README.md} beside the samples lists the kinds.
 */
final class Facts {
    private static final int LONGEST_QUOTED_BODY = 40;

    private final List<String> lines = new ArrayList<>();

    static Facts read(Path file) throws IOException {
        Facts facts = new Facts();
        facts.lines.addAll(Files.readAllLines(file));
        return facts;
    }

    void write(Path file) throws IOException {
        Files.write(file, lines);
    }

    /** A {@link MessageQueue} becomes three fields: the topic, the broker group and the queue's number. */
    void add(String kind, Object... fields) {
        lines.add(kind + " " + Arrays.stream(fields).map(Facts::text).collect(Collectors.joining(" ")));
    }

    void addLine(String line) {
        lines.add(line);
    }

    void addSent(String kind, MessageQueue queue, long offset, String id, Message sent) {
        String color = sent.properties().get("color");
        add(kind, queue, offset, id, sent.tag(), sent.keys(), sent.shardingKey(), color, sent.body());
    }

    void addFound(String kind, ReceivedMessage found) {
        add(
                kind,
                found.queue(),
                found.queueOffset(),
                found.msgId(),
                found.tag(),
                found.keys(),
                found.shardingKey(),
                found.property("color"),
                found.body());
    }

    /** The sorted lines of these kinds. */
    List<String> lines(String... kinds) {
        return lines.stream()
                .filter(line -> Arrays.stream(kinds).anyMatch(kind -> line.startsWith(kind + " ")))
                .sorted()
                .toList();
    }

    /** The fields that follow the given words, for each line that starts with them, in the order of the file. */
    List<List<String>> fields(String words) {
        return lines.stream()
                .filter(line -> line.startsWith(words + " "))
                .map(line -> List.of(line.substring(words.length() + 1).split(" ")))
                .toList();
    }

    /** The first of {@link #fields} of each line. */
    List<String> values(String words) {
        return fields(words).stream().map(List::getFirst).toList();
    }

    private static String text(Object field) {
        return switch (field) {
            case null -> "-";
            case MessageQueue queue -> queue.topic() + " " + queue.brokerName() + " " + queue.queueId();
            case byte[] body when body.length <= LONGEST_QUOTED_BODY -> new String(body, UTF_8);
            case byte[] body -> body.length + "-bytes-crc32c-" + checksum(body);
            default -> field.toString();
        };
    }

    private static String checksum(byte[] body) {
        CRC32C checksum = new CRC32C();
        checksum.update(body);
        return Long.toHexString(checksum.getValue());
    }
}
