package io.triadmq.client.consume.internal.fetch;

import io.triadmq.client.ReceivedMessage;
import io.triadmq.protocol.message.CodecUnavailableException;
import java.util.List;

/**
 * Receives the messages of one {@link QueueFetcher}, in order and one call at a time. The methods run on event loops or
 * timers, and must not block. One more call may arrive after the fetcher has stopped.
 */
public interface FetchSink {
    /**
     * Messages in order of their offsets, all that matched up to {@code nextOffset}; the list may be empty.
     *
     * @param nextOffset first offset not looked at
     */
    void accept(List<ReceivedMessage> messages, long nextOffset);

    /** As {@link #accept(List, long)}, for a sink that needs the offset at which the pull began. */
    default void accept(long from, List<ReceivedMessage> messages, long nextOffset) {
        accept(messages, nextOffset);
    }

    /** Where the next pull begins, given where the last one ended. Called under the fetcher's lock. */
    default long readFrom(long nextOffset) {
        return nextOffset;
    }

    /** This host cannot expand the next message. The fetcher keeps trying, and calls this after each failure. */
    default void blockedBy(CodecUnavailableException fault) {}

    /**
     * Whether the buffer has space. After returning false, the sink must call {@link QueueFetcher#resume} when it has.
     */
    boolean hasRoom();

    /** The stored size of the unfinished messages. Called under the fetcher's lock. */
    long bufferedBytes();

    /** The part of {@link #bufferedBytes} that waits for a retry while other messages may go on. Called under the fetcher's lock. */
    default long retryBytes() {
        return 0;
    }

    /**
     * Whether another message would go straight to a free listener thread, and would not pile up behind waiting or failed ones. Called
     * under the fetcher's lock.
     */
    default boolean canUseFreeThread() {
        return false;
    }

    /**
     * Discards all unfinished messages, before a rewind or after {@link #accept} has thrown.
     *
     * @return the offset from which to fetch them again
     */
    long discardUnfinished();

    /** The position was moved, because the messages before it are gone. */
    void moved(long newOffset);

    /** Discards the buffered messages, because the consumer offset was reset, backwards or forwards. */
    void reset(long newOffset);
}
