package io.triadmq.broker.store.sequencer;

import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.SendRequest;
import io.triadmq.broker.store.entry.SendResult;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.raftlog.AppendOutcome;
import java.util.function.Consumer;

/**
 * Keeps a command out of the log until the broker group's feature level, the format version that all its nodes support,
 * allows it. A committed command that a member cannot apply would stop that member for good. Callers ask {@link
 * FeatureLevel#allows} first, so a refusal here is a bug in the caller. Thread-safe.
 */
public final class LevelGate implements Proposals {
    private final FeatureLevel level;
    private final Proposals next;

    public LevelGate(FeatureLevel level, Proposals next) {
        this.level = level;
        this.next = next;
    }

    @Override
    public void inOneEntry(Runnable work) {
        next.inOneEntry(work);
    }

    @Override
    public void send(SendRequest request, Consumer<AppendOutcome<SendResult>> done) {
        next.send(request, done);
    }

    /** @throws IllegalArgumentException the level does not allow the command; {@code done} is not called then */
    @Override
    public void propose(GroupCommand command, Consumer<AppendOutcome<CommandResult>> done) {
        // A node below the floor does not lead, or raises the level in the first entry of its term.
        if (command.needs().level() > Math.max(level.current(), FeatureLevel.FLOOR)) {
            throw new IllegalArgumentException(command.getClass().getSimpleName() + " needs feature level "
                    + command.needs().level() + ", the broker group is at level " + level.current()
                    + "; run triad upgrade finalize");
        }
        if (command instanceof GroupCommand.RaiseFeatureLevel raise && raise.level() > FeatureLevel.KNOWN) {
            throw new IllegalArgumentException("feature level " + raise.level()
                    + " cannot be proposed, this version knows up to " + FeatureLevel.KNOWN);
        }
        next.propose(command, done);
    }
}
