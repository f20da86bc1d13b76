package io.triadmq.broker.service.messaging.query;

import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.store.sequencer.GroupClock;
import io.triadmq.broker.store.state.MessageKeys;
import io.triadmq.broker.store.state.MessageLookup;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds stored messages by key or by position. Any node answers from its applied state. Both methods read from disk, so an event
 * loop must not call them. Thread-safe.
 */
public final class QueryService {
    /**
     * Messages that one search reads at most, so that a very common key cannot occupy a thread. The index knows store times only
     * roughly, so about 10,000 candidates may be too new for a search in the past.
     */
    public static final int MAX_READ = 20_000;

    /**
     * @param records the matching messages in the stored format; empty when none was found
     * @param limitReached says why the search stopped early; when it is not null, an empty result does not mean "no such message"
     * @param nextSkip the {@link KeyQuery#skip} that continues the search; 0 if the search is complete
     * @param timeMillis when the search ended
     * @param endPosition the end of the CommitLog at that time
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record SearchResult(
            byte[] records, @Nullable String limitReached, int nextSkip, long timeMillis, long endPosition) {}

    private final MessageKeys keys;
    private final MessageLookup lookup;
    private final MessageLookup waitingLookup;
    private final LongSupplier endPosition;
    private final SearchTurns turns;
    private final GroupClock clock;

    /** @param endPosition end of the CommitLog */
    public QueryService(
            MessageKeys keys,
            MessageLookup lookup,
            MessageLookup waitingLookup,
            LongSupplier endPosition,
            SearchTurns turns,
            GroupClock clock) {
        this.keys = keys;
        this.lookup = lookup;
        this.waitingLookup = waitingLookup;
        this.endPosition = endPosition;
        this.turns = turns;
        this.clock = clock;
    }

    /**
     * Searches by key on the calling thread. Waits for its turn, and pauses after the callback to limit the rate of searches.
     *
     * @param visible whether the result may have the messages of a topic
     */
    public void search(KeyQuery query, Predicate<String> visible, Consumer<Outcome<SearchResult>> done) {
        try (SearchTurns.Search turn = turns.begin()) {
            KeySearch search = new KeySearch(query, visible, lookup, turn, clock.steps());
            byte[] records = search.run(keys);
            done.accept(Outcome.done(new SearchResult(
                    records, search.limitReached(), search.nextSkip(), clock.millis(), endPosition.getAsLong())));
            turn.answered(records.length, endPosition.getAsLong());
        } catch (IOException e) {
            done.accept(Outcome.refused(Cause.READ_FAILED, "cannot read messages: " + e.getMessage()));
        }
    }

    /**
     * Reads the message at a CommitLog position, which is the same on every replica. An empty result is certain only on the
     * leader, after a Raft read.
     *
     * @param expiredToo also return a message that its topic's retention has expired but that is still on disk
     */
    public Outcome<Optional<byte[]>> view(long position, boolean expiredToo) {
        try {
            byte[] record = waitingLookup.readAt(position);
            if (record == null && expiredToo) {
                MessageLookup.Found expired = waitingLookup.findExpired(position);
                record = expired == null ? null : expired.record();
            }
            return Outcome.done(Optional.ofNullable(record));
        } catch (IOException e) {
            return Outcome.refused(Cause.READ_FAILED, "cannot read the message: " + e.getMessage());
        }
    }
}
