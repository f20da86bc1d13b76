package io.triadmq.client.jdbc.internal.outbox;

import io.triadmq.client.jdbc.internal.binding.RelayPermit;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the rounds for either the ready rows or the held rows. A round deletes rows and sends their messages in one transaction, so
 * each row is delivered once. Not thread-safe.
 *
 * <p>The two kinds have separate turns and threads, so a retry that times out delays no ready row. That keeps each key's order: a
 * ready row is sent only if its key has no held row, and a held row disappears only after its half message is stored.
 *
 * <p>If the relaying instance crashes, another one goes on at once, and the keys of the interrupted round wait for a
 * check. If it freezes or loses its network, the database ends its session after {@code sendTimeout} plus 5 s. If MySQL
 * or MariaDB was writing a large result, its {@code net_write_timeout} applies. H2 has no such timeout. The session's
 * timeout works behind PgBouncer, also in transaction mode. ProxySQL 2 ignores the relay's {@code SET SESSION
 * wait_timeout}. RDS Proxy pins a session that changes a setting, as each round does, so allow one database connection
 * for each pooled connection there. The status reports a lock that has kept the same row waiting for more than 12 s.
 *
 * <p>When one instance loses some brokers, its next round can delay all rows by one {@code sendTimeout}. It then lets
 * the others send first, for 1 s. If the brokers are down when the producer closes, the rows wait for the next
 * instance. A long transaction that keeps the database from removing deleted rows makes rounds and polls slower, and
 * the relay then polls less often, down to every 5 s.
 */
final class Relay {
    private static final Logger LOG = LoggerFactory.getLogger(Relay.class);

    /** The result of {@link #runRound} if the relay must try again shortly, usually because another process has the turn. */
    static final int BUSY = -1;

    /** How much longer than the send timeout a round may leave its database session idle. */
    private static final Duration IDLE_MARGIN = Duration.ofSeconds(5);

    private static final String TURN_TAKEN =
            "the relay's turn stays taken: another database session locks it, such as that of a frozen"
                    + " instance. See docs/develop/outbox.md#a-turn-that-stays-taken";

    private final OutboxTable table;
    private final RowFormat format;
    private final RelayTransactions transactions;
    private final Destinations destinations;
    private final RowQueue.Kind kind;
    private final RowQueue queue;
    private final RoundSize roundSize;
    private final Turn turn;
    private final RelayPermit permit;
    private final SequenceRestart sequenceRestart;
    private final MissedRounds missedRounds;

    /** Why the last round did not run; null if it ran, or if the wait is still normal. */
    private @Nullable String problem;

    /** The errors that have made the last rounds roll back, by row id. The next round holds those rows, and sends the others. */
    private final Map<Long, String> knownErrors = new HashMap<>();

    Relay(
            OutboxTable table,
            RowFormat format,
            RelayTransactions transactions,
            Destinations destinations,
            RelayPermit permit,
            RowQueue.Kind kind) {
        this.table = table;
        this.format = format;
        this.transactions = transactions;
        this.destinations = destinations;
        this.permit = permit;
        this.kind = kind;
        this.sequenceRestart = new SequenceRestart(table);
        this.missedRounds = new MissedRounds(table, kind);
        this.queue = new RowQueue(table, kind);
        this.roundSize = new RoundSize(kind);
        this.turn =
                new Turn(table, kind, transactions.producer().sendTimeout().plus(IDLE_MARGIN), permit::markOutdated);
    }

    /** Runs one round, and returns the number of sent rows, or {@link #BUSY}. Ends the connection's transaction. */
    int runRound(Connection connection) throws SQLException {
        problem = null;
        if (!transactions.hasRoom()) {
            return waitBecause(connection, "the brokers have not confirmed the commits of earlier rounds");
        }
        int sent = BUSY;
        try {
            Long version = turn.tryTake(connection);
            sent = version == null ? waitBecause(connection, TURN_TAKEN) : runWithTurn(connection, version);
            if (sent != BUSY) {
                missedRounds.roundRan();
            }
            return sent;
        } finally {
            if (sent == BUSY) {
                queue.reset();
            }
            try {
                turn.release(connection);
            } catch (SQLException e) {
                LOG.debug("the relay's database connection is broken", e);
            }
        }
    }

    private int waitBecause(Connection connection, String cause) throws SQLException {
        problem = missedRounds.roundMissed(connection) ? cause : null;
        return BUSY;
    }

    private int runWithTurn(Connection connection, long version) throws SQLException {
        OptionalLong suspect = queue.refill(connection, version);
        List<OutboxTable.Entry> entries = queue.next(roundSize.rows());
        if (entries.isEmpty()) {
            return 0;
        }
        problem = permit.check(connection);
        if (problem != null) {
            return BUSY;
        }
        List<Long> older =
                suspect.isPresent() ? sequenceRestart.findOlderRows(connection, suspect.getAsLong()) : List.of();
        if (!older.isEmpty()) {
            return repairOrder(connection, locked -> sequenceRestart.moveToFront(locked, older));
        }
        OutboxTable.ReadResult read = table.read(connection, entries, format);
        boolean mayFollowHeldRows = kind == RowQueue.Kind.READY && read.groupHasHeldRows();
        // A held row with a corrected topic or key does not hold back the later rows of its new key.
        List<Long> corrected = mayFollowHeldRows
                ? table.heldUnderOldKeys(connection, format)
                : read.rows().stream()
                        .filter(OutboxRow::isHeldUnderOldKey)
                        .map(OutboxRow::id)
                        .toList();
        if (!corrected.isEmpty()) {
            return repairOrder(connection, locked -> table.release(locked, corrected));
        }
        Set<Long> heldKeys = mayFollowHeldRows ? table.heldKeysAmong(connection, read.rows()) : Set.of();
        return send(connection, entries, read.rows(), heldKeys);
    }

    /** Runs a change of the rows' order instead of a round. */
    private int repairOrder(Connection connection, RelayConnection.Action repair) throws SQLException {
        if (!turn.tryTakeBoth(connection)) {
            return waitBecause(connection, TURN_TAKEN);
        }
        repair.run(connection);
        connection.commit();
        missedRounds.roundRan();
        return BUSY;
    }

    private int send(Connection connection, List<OutboxTable.Entry> entries, List<OutboxRow> rows, Set<Long> heldKeys)
            throws SQLException {
        try (RelayTransactions.Open transaction = transactions.begin(connection)) {
            Round round = new Round(transaction, destinations, kind);
            round.send(rows, heldKeys, knownErrors);
            knownErrors.clear();
            roundSize.roundSent(entries.size(), round.elapsedMillis(), round.timedOut());
            if (!round.mayCommit()) {
                knownErrors.putAll(round.errors());
                return 0;
            }
            if (!round.stored().isEmpty() || !round.holds().isEmpty()) {
                table.delete(connection, round.stored());
                table.hold(connection, round.holds());
                transaction.commit();
            }
            Set<Long> finished =
                    entries.stream().map(OutboxTable.Entry::id).collect(Collectors.toCollection(HashSet::new));
            round.postponed().forEach(finished::remove);
            queue.remove(finished, round.failedKeys());
            return round.stored().size();
        }
    }

    @Nullable
    String problem() {
        return problem;
    }

    /** Whether the relay knows of further rows. */
    boolean isInPass() {
        return queue.isInPass();
    }
}
