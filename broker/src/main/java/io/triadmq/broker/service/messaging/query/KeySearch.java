package io.triadmq.broker.service.messaging.query;

import io.triadmq.broker.store.archived.ArchiveReadException;
import io.triadmq.broker.store.state.MessageKeys;
import io.triadmq.broker.store.state.MessageLookup;
import io.triadmq.broker.store.time.TimeSteps;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.PropertyName;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One run of a {@link KeyQuery} over the candidates that the key index names. A candidate that is only in the archive
 * stays pending while the search starts the fetches of the next ones. Owned by the thread that searches.
 *
 * <p>The archive is the copy of the log in a bucket or a shared directory.
 */
final class KeySearch implements MessageKeys.Visitor {
    private static final int MAX_MESSAGES = 1000;
    private static final int MAX_BYTES = 4 << 20;

    /** So many candidates may wait for the archive together. */
    private static final int MAX_PENDING = 32;

    /** A client creates the unique key before the message is stored, and its clock may be ahead. */
    private static final long CLOCK_SKEW_MILLIS = Duration.ofMinutes(10).toMillis();

    private static final class Candidate {
        final long position;
        byte @Nullable [] record;

        /** Why the last read has failed; null once the candidate has been read. */
        @Nullable
        ArchiveReadException miss;

        Candidate(long position) {
            this.position = position;
        }
    }

    private final KeyQuery query;
    private final Predicate<String> visible;
    private final MessageLookup lookup;
    private final SearchTurns.Search turn;
    private final TimeSteps steps;
    private final int maxMessages;
    private final ByteArrayOutputStream found = new ByteArrayOutputStream();

    /** The index may name one message twice. */
    private final Set<Long> foundPositions = new HashSet<>();

    /** In the order of the index. */
    private final Deque<Candidate> pending = new ArrayDeque<>();

    private long pendingBytes;
    private int skipped;
    private int read;
    private boolean full;
    private boolean timedOut;

    /** Whether a message has matched whose topic is not visible. */
    private boolean hasHidden;

    KeySearch(
            KeyQuery query, Predicate<String> visible, MessageLookup lookup, SearchTurns.Search turn, TimeSteps steps) {
        this.steps = steps;
        this.query = query;
        this.visible = visible;
        this.lookup = lookup;
        this.turn = turn;
        this.maxMessages = Math.max(1, Math.min(MAX_MESSAGES, query.maxMessages()));
    }

    /** Returns the matching messages in the stored format. */
    byte[] run(MessageKeys keys) throws IOException {
        // A delayed message is stored before it becomes visible, but never before it gets its unique key.
        long from = query.unique() ? query.fromMillis() - CLOCK_SKEW_MILLIS : query.fromMillis();
        // The index has hashed the topic's name as stored in the record, so a renamed topic is searched without a name.
        String topic = lookup.isRenamed(query.topic()) ? "" : query.topic();
        // The index can skip by time only while stamps grow along the log.
        boolean all = steps.anyBackward();
        keys.find(
                new MessageKeys.Wanted(query.key(), query.unique(), topic),
                all ? 0 : from,
                all ? Long.MAX_VALUE : query.toMillis(),
                this);
        if (!timedOut) {
            takePending(true);
        }
        return found.toByteArray();
    }

    /** The {@link KeyQuery#skip} that continues this search; 0 if it has read all candidates. */
    int nextSkip() {
        return full || timedOut ? skipped + read : 0;
    }

    /**
     * Says which limit stopped the search; null when neither the read limit nor the time limit did. Also null if hidden messages have
     * used up the limit, because the text would reveal them.
     */
    @Nullable
    String limitReached() {
        if (hasHidden || (read < QueryService.MAX_READ && !timedOut)) {
            return null;
        }
        String after = timedOut ? " after " + SearchTurns.LONGEST.toSeconds() + " s" : "";
        return "the last " + read + " messages that may have the key " + query.key()
                + " do not match, and older ones were not searched" + after
                + "; search an earlier time range";
    }

    @Override
    public boolean lookOn() {
        timedOut = !turn.step();
        return !timedOut;
    }

    @Override
    public boolean visit(long position) throws IOException {
        if (!lookOn()) {
            return false;
        }
        if (skipped < query.skip()) {
            skipped++;
            return true;
        }
        Candidate candidate = new Candidate(position);
        pending.add(candidate);
        tryRead(candidate);
        return takePending(false);
    }

    /**
     * Takes the candidates that have been read, in order. Waits for the archive while no further candidate may be added.
     *
     * @param all whether to wait until no candidate is pending
     * @return whether to go on
     */
    private boolean takePending(boolean all) throws IOException {
        ArchiveReadException firstMiss = null;
        while (!full && !pending.isEmpty()) {
            ArchiveReadException miss = pending.getFirst().miss;
            if (miss == null) {
                take(pending.removeFirst().record);
                firstMiss = null;
            } else if (!all && hasRoomForCandidate()) {
                return true;
            } else {
                firstMiss = firstMiss == null ? miss : firstMiss;
                turn.await(miss, firstMiss);
                if (!lookOn()) {
                    return false;
                }
                readPendingAgain();
            }
        }
        return !full;
    }

    /** The search fetches no more candidates than its answer can still take. */
    private boolean hasRoomForCandidate() {
        return pending.size() < Math.min(MAX_PENDING, maxMessages - foundPositions.size()) && pendingBytes < MAX_BYTES;
    }

    /** A moved message needs a second block, and a fetch may have found no room, so each attempt can start further fetches. */
    private void readPendingAgain() throws IOException {
        for (Candidate candidate : pending) {
            if (candidate.miss != null && (candidate == pending.getFirst() || pendingBytes < MAX_BYTES)) {
                tryRead(candidate);
            }
        }
    }

    private void tryRead(Candidate candidate) throws IOException {
        try {
            candidate.record = lookup.readAt(candidate.position);
            candidate.miss = null;
            pendingBytes += candidate.record == null ? 0 : candidate.record.length;
        } catch (ArchiveReadException e) {
            candidate.miss = e;
        }
    }

    private void take(byte @Nullable [] record) {
        if (record != null) {
            pendingBytes -= record.length;
            boolean matches = matches(record);
            if (matches && !visible.test(MessageRecord.topic(record, 0))) {
                hasHidden = true;
            } else if (matches && foundPositions.add(MessageRecord.physicalOffset(record, 0))) {
                found.writeBytes(record);
            }
        }
        full = ++read >= QueryService.MAX_READ || foundPositions.size() >= maxMessages || found.size() >= MAX_BYTES;
    }

    private boolean matches(byte[] record) {
        long stored = MessageRecord.storeTimestamp(record, 0);
        return (isInRange(stored) || isInRange(steps.correct(stored, MessageRecord.physicalOffset(record, 0))))
                && (query.topic().isEmpty() || query.topic().equals(MessageRecord.topic(record, 0)))
                && hasKey(MessageRecord.properties(record, 0));
    }

    private boolean isInRange(long millis) {
        return millis >= query.fromMillis() && millis <= query.toMillis();
    }

    private boolean hasKey(String properties) {
        String value = MessageProperties.get(properties, query.unique() ? PropertyName.UNIQ_KEY : PropertyName.KEYS);
        return value != null
                && (query.unique()
                        ? value.equals(query.key())
                        : List.of(value.split(" ")).contains(query.key()));
    }
}
