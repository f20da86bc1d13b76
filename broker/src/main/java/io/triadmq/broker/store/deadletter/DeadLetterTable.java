package io.triadmq.broker.store.deadletter;

import io.triadmq.broker.store.bytes.ByteCursor;
import io.triadmq.broker.store.bytes.ByteSink;
import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.ConsumerCommand;
import io.triadmq.broker.store.kv.StateStore;
import io.triadmq.broker.store.kv.StoreBatch;
import io.triadmq.broker.store.kv.StoreCursor;
import io.triadmq.broker.store.kv.Table;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.state.DeadLetterRows;
import io.triadmq.protocol.deadletter.DeadLetterState;
import io.triadmq.protocol.deadletter.DeadLetterStates;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Stores which dead letters are resent or discarded. A queue has one row, which goes when its topic is destroyed. Any
 * thread reads; the apply thread changes.
 *
 * <pre>
 * META  "LETTERS/", queue 8 -> for each run: first offset as a varint, state 1
 * </pre>
 *
 * <p>The states are replicated, and backups include them. Neighbouring dead letters with the same state form one run.
 * The broker stores a resent message and closes its dead letter in one step.
 */
public final class DeadLetterTable implements DeadLetterRows {
    /** Per queue. Neighbours with one state share a run, so only scattered changes reach this limit. Part of the format. */
    static final int MAX_RUNS = 4_096;

    private static final byte[] PREFIX = "LETTERS/".getBytes(StandardCharsets.US_ASCII);

    private volatile Map<QueueId, DeadLetterStates> rows = new ConcurrentHashMap<>();

    public void load(StateStore store) {
        Map<QueueId, DeadLetterStates> loaded = new ConcurrentHashMap<>();
        try (StoreCursor cursor = store.cursor(Table.META)) {
            for (boolean more = cursor.seek(PREFIX); more && hasPrefix(cursor); more = cursor.next()) {
                ByteCursor key = new ByteCursor().over(cursor.key(), PREFIX.length, cursor.keyLength());
                loaded.put(
                        QueueId.unpack(key.getLong()),
                        decode(new ByteCursor().over(cursor.value(), 0, cursor.valueLength())));
            }
        }
        rows = loaded;
    }

    @Override
    public DeadLetterStates of(QueueId queue) {
        return rows.getOrDefault(queue, DeadLetterStates.ALL_OPEN);
    }

    /** Forgets the states of expired letters only at the limit, because another node may keep those letters longer. */
    public CommandResult mark(ConsumerCommand.MarkDeadLetters command, StoreBatch batch) {
        DeadLetterStates states = of(command.queue()).with(command.begin(), command.end(), command.state());
        if (states.runs().size() > MAX_RUNS) {
            states = states.with(0, command.firstKept(), DeadLetterState.OPEN);
        }
        if (states.runs().size() > MAX_RUNS) {
            return new CommandResult.Rejected("the states of these dead letters alternate " + MAX_RUNS
                    + " times, which is the limit; wait until the oldest expire, or export and purge them");
        }
        batch.put(Table.META, key(command.queue()), encode(states));
        rows.put(command.queue(), states);
        return new CommandResult.Done();
    }

    public void deleteTopic(int topicId, StoreBatch batch) {
        for (QueueId queue : List.copyOf(rows.keySet())) {
            if (queue.topicId() == topicId) {
                rows.remove(queue);
                batch.delete(Table.META, key(queue));
            }
        }
    }

    private static boolean hasPrefix(StoreCursor cursor) {
        return cursor.keyLength() > PREFIX.length
                && Arrays.equals(cursor.key(), 0, PREFIX.length, PREFIX, 0, PREFIX.length);
    }

    private static byte[] key(QueueId queue) {
        return new ByteSink(16).putBytes(PREFIX).putLong(queue.packed()).toArray();
    }

    private static byte[] encode(DeadLetterStates states) {
        ByteSink value = new ByteSink(64);
        states.runs()
                .forEach(run ->
                        value.putVarint(run.from()).putByte(ConsumerCommand.MarkDeadLetters.numberOf(run.state())));
        return value.toArray();
    }

    private static DeadLetterStates decode(ByteCursor value) {
        List<DeadLetterStates.Run> runs = new ArrayList<>();
        while (value.remaining() > 0) {
            runs.add(new DeadLetterStates.Run(
                    value.getVarint(), ConsumerCommand.MarkDeadLetters.stateOf(value.getByte())));
        }
        return new DeadLetterStates(runs);
    }
}
