package io.triadmq.client.admin;

import io.triadmq.client.ReceivedMessage;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the messages that have a key from one broker group, newest first. A broker limits the messages, bytes and time of one search,
 * so the reader continues the search when it has passed on a page. It holds one page, and the positions of the earlier messages. Not
 * thread-safe.
 */
final class KeyMatches {
    static final Comparator<ReceivedMessage> NEWEST_FIRST =
            Comparator.comparingLong(ReceivedMessage::storeTimestamp).reversed();

    /** @param next continues the search; null if it is complete */
    record Page(List<ReceivedMessage> messages, @Nullable String next) {}

    private final Function<@Nullable String, Page> search;
    private final Deque<ReceivedMessage> unread = new ArrayDeque<>();

    /** A message that arrives during the search shifts the pages, so that they overlap. */
    private final Set<Long> positions = new HashSet<>();

    private @Nullable String next;
    private boolean started;

    /** @param search gets null for the first page */
    KeyMatches(Function<@Nullable String, Page> search) {
        this.search = search;
    }

    /** Blocks while it asks the broker group. */
    boolean hasNext() {
        while (unread.isEmpty() && (!started || next != null)) {
            Page page = search.apply(next);
            page.messages().stream()
                    .filter(message -> positions.add(message.commitLogOffset()))
                    .sorted(NEWEST_FIRST)
                    .forEach(unread::add);
            next = page.next();
            started = true;
        }
        return !unread.isEmpty();
    }

    ReceivedMessage peek() {
        return unread.getFirst();
    }

    ReceivedMessage take() {
        return unread.removeFirst();
    }
}
