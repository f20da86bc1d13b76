package io.triadmq.broker.archive;

import io.triadmq.broker.archive.RoundRunner.Failure;
import io.triadmq.broker.config.ArchiveConfig;
import io.triadmq.broker.store.archived.ArchivedSegment;
import io.triadmq.broker.store.entry.ArchiveCommand;
import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.broker.threads.BackgroundLoop;
import io.triadmq.protocol.env.Environment;
import io.triadmq.raftlog.AppendOutcome;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Uploads sealed segments, and tracks which of them this node finds in the archive. The segment thread uploads; any
 * thread may read.
 *
 * <p>This serves the mode <i>small disks</i>, in which nodes keep only the newest CommitLog segments and read older
 * ones from the archive. The leader uploads each sealed (full) segment, and records that in the log. A node deletes its
 * own copy early only after it has seen the files in the archive.
 */
final class SegmentUploads {
    private final ArchiveConfig archive;
    private final Replica replica;
    private final ArchiveLocations locations;
    private final TailUploads tails;
    private final CheckpointRounds rounds;
    private final RoundRunner runner;
    private final BackgroundLoop loop;
    private final Environment environment = Environment.current();

    private volatile @Nullable Failure failure;
    private volatile long storedUpTo;
    private volatile @Nullable String lacking;

    /** A segment that does not come back intact is uploaded again only after a pause. */
    private long nextNanos = environment.nanoTime();

    SegmentUploads(
            ArchiveConfig archive,
            Replica replica,
            ArchiveLocations locations,
            TailUploads tails,
            CheckpointRounds rounds,
            RoundRunner runner,
            BackgroundLoop loop) {
        this.archive = archive;
        this.replica = replica;
        this.locations = locations;
        this.tails = tails;
        this.rounds = rounds;
        this.runner = runner;
        this.loop = loop;
    }

    void runIfDue() {
        if (environment.nanoTime() - nextNanos >= 0) {
            Failure result = runner.attempt(this::storeSegments);
            failure = result;
            boolean pauses = result != null && result.needsOperator();
            nextNanos = environment.nanoTime() + (pauses ? runner.lateNanos() : 0);
        }
    }

    /** On a leader with a small disk, stores the sealed segments and lists them in the log. Every node then looks for their files. */
    private void storeSegments() throws IOException, InterruptedException {
        findStored();
        ArchiveWriter current = tails.writer();
        if (current == null || archive.local() == null) {
            return;
        }
        for (ArchivedSegment segment;
                !loop.isStopped() && (segment = current.storeSegment(rounds::noteRepair)) != null; ) {
            CompletableFuture<AppendOutcome<CommandResult>> outcome = new CompletableFuture<>();
            replica.proposals().propose(new ArchiveCommand.AddSegment(segment), outcome::complete);
            if (!(environment.join(outcome) instanceof AppendOutcome.Applied)) {
                return;
            }
            findStored();
        }
    }

    /** A node trusts only its own URL, because a directory may not be shared after all. */
    private void findStored() throws IOException {
        List<String> missing = new ArrayList<>();
        long from = Math.max(storedUpTo, replica.log().minPosition());
        long end = locations.storedUpTo(from, missing::add);
        storedUpTo = end > from ? end : storedUpTo;
        lacking = missing.isEmpty() ? null : missing.get(0);
    }

    @Nullable
    Failure failure() {
        return failure;
    }

    /** This node has found the files of the archived segments up to this position. */
    long storedUpTo() {
        return storedUpTo;
    }

    /** The first file that the log lists and this node does not find; null if there is none. */
    @Nullable
    String lacking() {
        return lacking;
    }
}
