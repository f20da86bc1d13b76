package io.triadmq.broker.store.sequencer;

import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.SendRequest;
import io.triadmq.broker.store.entry.SendResult;
import io.triadmq.raftlog.AppendOutcome;
import java.util.function.Consumer;

/**
 * Proposes sends and commands to the replicated log. A call is refused with NOT_LEADER on a follower, and with BUSY
 * above the in-flight limits. Thread-safe; never blocks.
 */
public interface Proposals {
    /**
     * Stores the messages of one request in one queue, all or none. Requests of one thread keep their order.
     *
     * @param done called exactly once, on the apply thread or another internal one: must not block
     * @throws IllegalArgumentException no message, a negative epoch or sequence, or more bytes than a log segment takes;
     *     {@code done} is not called then
     */
    void send(SendRequest request, Consumer<AppendOutcome<SendResult>> done);

    /** Proposes a command. */
    void propose(GroupCommand command, Consumer<AppendOutcome<CommandResult>> done);

    /**
     * Runs work that proposes several things, and holds back the next entry meanwhile. The first proposal would
     * otherwise get an entry alone, and the others would wait for a second fsync. This is best effort, and gives no
     * atomicity: each proposal keeps its own outcome.
     *
     * @param work runs on the calling thread, and must not block
     */
    default void inOneEntry(Runnable work) {
        work.run();
    }
}
