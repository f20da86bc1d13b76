package io.triadmq.client.jdbc.internal.outbox;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Chooses the rows for a relay's rounds. Not thread-safe.
 *
 * <p>The queue lists rows in one snapshot, and serves several rounds from that listing. A snapshot that has a row also has the
 * earlier rows of its key. A cursor on the id would not be safe, because transactions commit in another order than they get their
 * ids. A listing for each round would make draining quadratic, because each listing skips the index entries of all deleted rows.
 *
 * <p>A <i>pass</i> ends with the first listing that reaches the end of the rows.
 */
final class RowQueue {
    enum Kind {
        READY,
        HELD
    }

    private static final long MAX_ROUND_BYTES = 4 << 20;

    /** Listings grow from one round to this size while they are full, so that processes that take turns waste little. */
    private static final int MAX_LISTED_ROWS = 32_000;

    private final OutboxTable table;
    private final Kind kind;
    private final List<OutboxTable.Entry> listed = new ArrayList<>();
    private int limit = RoundSize.USUAL_ROWS;
    private boolean listingWasFull;

    /** The pass has finished with all held keys up to this one. */
    private long passedKey;

    /** The turn's version when the rows were listed. */
    private long listedVersion;

    RowQueue(OutboxTable table, Kind kind) {
        this.table = table;
        this.kind = kind;
    }

    /**
     * Lists rows, unless the last listing is still valid and has some left. The caller has the turn, with this version.
     *
     * @return the lowest id in a new listing that hints at a {@link SequenceRestart}
     */
    OptionalLong refill(Connection connection, long version) throws SQLException {
        if (version != listedVersion) {
            listedVersion = version;
            reset();
        }
        if (!listed.isEmpty()) {
            return OptionalLong.empty();
        }
        list(connection);
        return listed.stream()
                .filter(OutboxTable.Entry::suspect)
                .mapToLong(OutboxTable.Entry::id)
                .min();
    }

    /** Returns the rows for the next round. */
    List<OutboxTable.Entry> next(int maxRows) {
        List<OutboxTable.Entry> round = new ArrayList<>();
        Set<Long> retriedKeys = new HashSet<>();
        long bytes = 0;
        for (OutboxTable.Entry entry : listed) {
            // A row that has failed before goes without its successors. Otherwise each failure would roll the round
            // back.
            if (retriedKeys.contains(entry.heldKey())) {
                continue;
            }
            bytes += entry.bytes();
            if (round.size() == maxRows || (bytes > MAX_ROUND_BYTES && !round.isEmpty())) {
                break;
            }
            round.add(entry);
            if (kind == Kind.HELD && entry.hasError()) {
                retriedKeys.add(entry.heldKey());
            }
        }
        return round;
    }

    private void list(Connection connection) throws SQLException {
        listed.addAll(
                kind == Kind.READY ? table.listReady(connection, limit) : table.listHeld(connection, passedKey, limit));
        listingWasFull = listed.size() == limit;
        limit = listingWasFull ? Math.min(MAX_LISTED_ROWS, 4 * limit) : RoundSize.USUAL_ROWS;
        // The last key of a full listing may have further rows.
        passedKey = listingWasFull ? listed.get(listed.size() - 1).heldKey() - 1 : 0;
    }

    /** Removes the rows that a round has finished with. The held rows of a key that has failed again wait for the next pass. */
    void remove(Set<Long> ids, Set<Long> failedKeys) {
        listed.removeIf(entry -> ids.contains(entry.id()) || failedKeys.contains(entry.heldKey()));
        if (listingWasFull && failedKeys.contains(passedKey + 1)) {
            passedKey++;
            listingWasFull = passedKey != Long.MAX_VALUE;
        }
        if (!listingWasFull) {
            passedKey = 0;
        }
    }

    boolean isInPass() {
        return listingWasFull || !listed.isEmpty();
    }

    /** Drops the listing, which another process or an error has made obsolete. */
    void reset() {
        listed.clear();
        limit = RoundSize.USUAL_ROWS;
        listingWasFull = false;
        passedKey = 0;
    }
}
