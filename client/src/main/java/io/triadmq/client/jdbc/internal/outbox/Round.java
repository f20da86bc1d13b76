package io.triadmq.client.jdbc.internal.outbox;

import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.SendException;
import io.triadmq.client.SendRefusedException;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.protocol.command.ResponseCode;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Sends the rows of one round as half messages, and finds which rows to delete and which to hold. Not thread-safe.
 *
 * <p>All half messages of a round share one outcome. So the round can commit only if the stored messages are exactly those of the
 * deleted rows. That is not the case if a send has an unknown outcome, or if a message was stored behind a failed one of its key.
 */
final class Round {
    /** A round starts no further send after this time. A send can be slow to start, for example if it creates its topic. */
    private static final long START_MILLIS = 1_000;

    private record Started(OutboxRow row, MessageQueue queue) {}

    private final RelayTransactions.Open transaction;
    private final Destinations destinations;
    private final RowQueue.Kind kind;
    private final long startMillis = ClientRuntime.monotonicMillis();
    private final Map<String, Optional<String>> topicProblems = new HashMap<>();
    private final List<Started> started = new ArrayList<>();
    private final List<Long> stored = new ArrayList<>();
    private final List<Long> postponed = new ArrayList<>();
    private final List<OutboxTable.Hold> holds = new ArrayList<>();
    private final Map<Long, String> errors = new HashMap<>();
    private final Set<Long> failedKeys = new HashSet<>();
    private boolean mayCommit = true;
    private boolean timedOut;

    Round(RelayTransactions.Open transaction, Destinations destinations, RowQueue.Kind kind) {
        this.transaction = transaction;
        this.destinations = destinations;
        this.kind = kind;
    }

    /**
     * @param heldKeys the order keys whose rows must wait
     * @param knownErrors by row id, the errors of a round that has just rolled back; these rows are not tried again
     */
    void send(List<OutboxRow> rows, Set<Long> heldKeys, Map<Long, String> knownErrors) throws SQLException {
        boolean outOfTime = false;
        for (OutboxRow row : rows) {
            if (outOfTime) {
                postponed.add(row.id());
            } else if (heldKeys.contains(row.orderKey()) || failedKeys.contains(row.orderKey())) {
                hold(row, row.problem());
            } else {
                String error = knownErrors.containsKey(row.id()) ? knownErrors.get(row.id()) : start(row);
                if (error != null) {
                    fail(row, error);
                }
                outOfTime = ClientRuntime.monotonicMillis() - startMillis > START_MILLIS;
            }
        }
        collectOutcomes();
    }

    /** Returns the error if the row's send cannot start. */
    private @Nullable String start(OutboxRow row) throws SQLException {
        Message message = row.message();
        if (message == null) {
            return row.problem();
        }
        Optional<String> problem = topicProblems.computeIfAbsent(
                message.topic(), topic -> Optional.ofNullable(destinations.problemOf(topic)));
        if (problem.isPresent()) {
            return problem.get();
        }
        try {
            started.add(new Started(
                    row, transaction.send(message, row.messageId(), queue -> destinations.requireOpen(queue, kind))));
            return null;
        } catch (SendRefusedException | IllegalArgumentException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private void collectOutcomes() {
        Map<Integer, SendException> failures = transaction.awaitFailures();
        Set<Long> keysWithGap = new HashSet<>();
        for (int index = 0; index < started.size(); index++) {
            Started send = started.get(index);
            SendException failure = failures.get(index);
            if (failure == null) {
                mayCommit &= !keysWithGap.contains(send.row.orderKey());
                stored.add(send.row.id());
                destinations.stored(send.queue, startMillis);
                continue;
            }
            mayCommit &= !failure.mayBeStored();
            String error = (failure.mayBeStored() ? "the attempt is rolled back, because " : "") + failure.getMessage();
            if (keysWithGap.add(send.row.orderKey())) {
                fail(send.row, error);
            } else {
                hold(send.row, null);
            }
            boolean rejected = failure instanceof SendRefusedException refusal
                    && refusal.reason() == SendRefusedException.Reason.REJECTED;
            if (!rejected) {
                timedOut = true;
                destinations.timedOut(send.queue, error, startMillis);
            } else if (failure instanceof SendRefusedException refusal
                    && refusal.code() == ResponseCode.NO_PERMISSION) {
                destinations.failedHere(send.queue.topic(), error);
            }
        }
    }

    private void fail(OutboxRow row, String error) {
        errors.put(row.id(), error);
        failedKeys.add(row.orderKey());
        hold(row, error);
    }

    private void hold(OutboxRow row, @Nullable String error) {
        String shown = error == null ? null : OutboxTable.storable(error);
        if (row.heldKey() == 0 || !Objects.equals(shown, row.lastError())) {
            holds.add(new OutboxTable.Hold(row, shown));
        }
    }

    long elapsedMillis() {
        return ClientRuntime.monotonicMillis() - startMillis;
    }

    boolean timedOut() {
        return timedOut;
    }

    boolean mayCommit() {
        return mayCommit;
    }

    /** The ids of the rows whose half messages are stored. */
    List<Long> stored() {
        return stored;
    }

    /** The ids of the rows that the round had no time for. */
    List<Long> postponed() {
        return postponed;
    }

    /** The rows that become held, or whose error has changed. */
    List<OutboxTable.Hold> holds() {
        return holds;
    }

    Map<Long, String> errors() {
        return errors;
    }

    Set<Long> failedKeys() {
        return failedKeys;
    }
}
