package io.triadmq.broker.store.sequencer;

import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.SendRequest;
import io.triadmq.broker.store.entry.SendResult;
import io.triadmq.raftlog.AppendOutcome;
import java.util.function.Consumer;

/**
 * Refuses clients' sends while the disk is nearly full, and passes all other proposals on. The remaining space is
 * reserved for offset commits, term starts and record copies, which retention needs to free space. Thread-safe.
 */
public final class ClientSends implements Proposals {
    private final Proposals log;
    private volatile boolean diskFull;
    private volatile String cause = "";

    public ClientSends(Proposals log) {
        this.log = log;
    }

    public void setDiskFull(boolean full) {
        diskFull = full;
    }

    /** @param cause what keeps the disk full, for the text of a refusal; empty if that is unknown */
    public void setCauseOfFullDisk(String cause) {
        this.cause = cause;
    }

    public boolean isDiskFull() {
        return diskFull;
    }

    @Override
    public void inOneEntry(Runnable work) {
        log.inOneEntry(work);
    }

    @Override
    public void send(SendRequest request, Consumer<AppendOutcome<SendResult>> done) {
        if (diskFull) {
            String known = cause;
            String detail = "above diskSpaceWarningLevelRatio" + (known.isEmpty() ? "" : "; " + known);
            done.accept(new AppendOutcome.Refused<>(AppendOutcome.Reason.DISK_FULL, detail, null));
        } else {
            log.send(request, done);
        }
    }

    @Override
    public void propose(GroupCommand command, Consumer<AppendOutcome<CommandResult>> done) {
        log.propose(command, done);
    }
}
