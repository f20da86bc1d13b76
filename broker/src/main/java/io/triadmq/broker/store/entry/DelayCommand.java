package io.triadmq.broker.store.entry;

import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.Timer;

/** A replicated command that changes delayed messages, retries or delay levels. */
public sealed interface DelayCommand extends GroupCommand {
    /**
     * Makes a message visible whose time has come, unless that was done before or it was recalled.
     *
     * @param queue where to: that of the timer, or another one of its topic when that has fewer queues by now
     */
    record FireTimer(long due, long id, QueueId queue) implements DelayCommand, MessageMove {
        @Override
        public QueueId destination(long commandPosition, Records records) {
            return queue;
        }
    }

    /** Cancels a delayed message that has not fired. A retry succeeds until the due time. */
    record RecallTimer(long due, long id) implements DelayCommand {}

    /**
     * Schedules a message that a consumer failed to process, for the retry topic or the dead-letter topic.
     *
     * @param timer the record, target queue and due time (0 for at once); it has a {@link Timer#retry} and no id yet
     * @param once whether apply drops duplicates of this command; false in logs of earlier versions, and for a retry
     *     that an operator's change moves
     */
    record SendBack(Timer timer, boolean once) implements DelayCommand, MessageMove {
        public SendBack(Timer timer) {
            this(timer, true);
        }

        @Override
        public QueueId destination(long commandPosition, Records records) {
            return timer.queue();
        }
    }

    /**
     * Changes the delays that levels stand for, for messages that are sent from now on.
     *
     * @param levels as in the setting {@code messageDelayLevel}
     * @param onlyIfAbsent true: levels that were set before stay
     */
    record PutDelayLevels(String levels, boolean onlyIfAbsent) implements DelayCommand {}

    /**
     * Brings the due times of all delayed messages and retries forward. Only {@code Broker.advanceTimers} proposes it, for the
     * tests of applications; no request does.
     */
    record AdvanceTimers(long millis) implements DelayCommand {}
}
