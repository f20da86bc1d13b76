package io.triadmq.ops.console.messages;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.TriadClientException;
import io.triadmq.client.admin.Admin;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.message.SystemTopic;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The dead letters that a user has selected. It keeps only their places, and reads neighbours with one request. Not thread-safe. */
final class ChosenLetters {
    private static final Pattern PLACE = Pattern.compile("(.+):(\\d{1,9}):(\\d{1,18})");

    /** Stands for the log position of a dead letter that the user has seen in no review. */
    private static final long ANY = -1;

    /** One read passes over a gap of up to this many offsets, which is what one request returns. */
    private static final int MAX_GAP = 32;

    /** By queue and offset, the position in the log, because offsets restart after a purge. */
    private final Map<MessageQueue, NavigableMap<Long, Long>> positions = new TreeMap<>();

    /** @param places each as {@code broker group:queue:offset} */
    static ChosenLetters at(String group, List<String> places) {
        ChosenLetters chosen = new ChosenLetters();
        for (String place : places) {
            Matcher parts = PLACE.matcher(place);
            if (!parts.matches()) {
                throw new IllegalArgumentException("'" + place + "' does not name a dead letter");
            }
            MessageQueue queue = new MessageQueue(
                    SystemTopic.deadLetterTopic(group), parts.group(1), Integer.parseInt(parts.group(2)));
            chosen.put(queue, Long.parseLong(parts.group(3)), ANY);
        }
        return chosen;
    }

    /** Adds a dead letter that a review shows. No later dead letter at its offset can take its place. */
    void add(ReceivedMessage letter) {
        put(letter.queue(), letter.queueOffset(), letter.commitLogOffset());
    }

    private void put(MessageQueue queue, long offset, long position) {
        positions.computeIfAbsent(queue, _ -> new TreeMap<>()).put(offset, position);
    }

    int size() {
        return positions.values().stream().mapToInt(Map::size).sum();
    }

    /** Passes each queue's dead letters to the visitor, oldest first. Throws at the first one that has expired or been purged. */
    void read(Admin admin, Consumer<ReceivedMessage> visitor) {
        positions.forEach((queue, wanted) -> {
            NavigableMap<Long, Long> unread = new TreeMap<>(wanted);
            while (!unread.isEmpty()) {
                long first = unread.firstKey();
                readNeighbours(admin, queue, unread, visitor);
                if (unread.containsKey(first)) {
                    throw new TriadClientException(placeOf(queue, first) + " no longer exists");
                }
            }
        });
    }

    /** Removes the dead letters that it has passed on. Returns at a large gap, and at a missing dead letter. */
    private static void readNeighbours(
            Admin admin, MessageQueue queue, NavigableMap<Long, Long> unread, Consumer<ReceivedMessage> visitor) {
        try {
            admin.messages().browse(queue, unread.firstKey(), unread.lastKey() + 1, letter -> {
                long offset = letter.queueOffset();
                if (offset == unread.firstKey()) {
                    long position = Objects.requireNonNull(unread.remove(offset));
                    if (position != ANY && position != letter.commitLogOffset()) {
                        throw new RequestFailedException(
                                ResponseCode.ILLEGAL_OPERATION, placeOf(queue, offset) + " has been purged");
                    }
                    visitor.accept(letter);
                }
                return !unread.isEmpty() && offset < unread.firstKey() && unread.firstKey() - offset <= MAX_GAP;
            });
        } catch (RequestFailedException e) {
            boolean isPastTheEnd =
                    e.code() == ResponseCode.PULL_NOT_FOUND || e.code() == ResponseCode.PULL_OFFSET_MOVED;
            if (!isPastTheEnd) {
                throw e;
            }
        }
    }

    private static String placeOf(MessageQueue queue, long offset) {
        return queue.brokerName() + ":" + queue.queueId() + ":" + offset;
    }
}
