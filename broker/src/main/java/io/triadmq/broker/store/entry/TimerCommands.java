package io.triadmq.broker.store.entry;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.Retry;
import io.triadmq.broker.store.model.Timer;

/** Encodes and decodes the timer commands through {@link TimerRow}. Thread-safe. */
final class TimerCommands {
    private static final WireFormat<TimerRow> ROWS = new WireFormat<>(TimerRow.class);

    private TimerCommands() {}

    static byte[] encode(DelayCommand.FireTimer c) {
        TimerRow row = new TimerRow();
        row.due = c.due();
        row.id = c.id();
        row.queue = c.queue().packed();
        return ROWS.encode(row);
    }

    static byte[] encode(DelayCommand.RecallTimer c) {
        TimerRow row = new TimerRow();
        row.due = c.due();
        row.id = c.id();
        return ROWS.encode(row);
    }

    static byte[] encode(DelayCommand.AdvanceTimers c) {
        TimerRow row = new TimerRow();
        row.millis = c.millis();
        return ROWS.encode(row);
    }

    static DelayCommand.AdvanceTimers advanced(byte[] fields) {
        return new DelayCommand.AdvanceTimers(requireNonNull(ROWS.decode(fields).millis));
    }

    static byte[] encode(DelayCommand.SendBack c) {
        TimerRow row = new TimerRow();
        fill(row, c.timer());
        row.once = c.once() ? Boolean.TRUE : null;
        return ROWS.encode(row);
    }

    private static void fill(TimerRow row, Timer timer) {
        row.due = timer.due();
        row.queue = timer.queue().packed();
        row.position = timer.position();
        row.size = timer.size();
        row.tagHash = timer.tagHash();
        Retry retry = requireNonNull(timer.retry());
        row.reconsumeTimes = retry.reconsumeTimes();
        row.origin = retry.origin();
        row.timeToLive = timer.timeToLive() == 0 ? null : timer.timeToLive();
    }

    static DelayCommand.FireTimer fired(byte[] fields) {
        TimerRow row = ROWS.decode(fields);
        return new DelayCommand.FireTimer(requireNonNull(row.due), requireNonNull(row.id), queue(row));
    }

    static DelayCommand.RecallTimer recalled(byte[] fields) {
        TimerRow row = ROWS.decode(fields);
        return new DelayCommand.RecallTimer(requireNonNull(row.due), requireNonNull(row.id));
    }

    static DelayCommand.SendBack sentBack(byte[] fields) {
        TimerRow row = ROWS.decode(fields);
        Timer timer = new Timer(
                requireNonNull(row.due),
                Timer.NONE,
                queue(row),
                requireNonNull(row.position),
                requireNonNull(row.size),
                requireNonNull(row.tagHash),
                new Retry(requireNonNull(row.reconsumeTimes), requireNonNull(row.origin)),
                Timer.NONE,
                null,
                requireNonNullElse(row.timeToLive, 0L));
        return new DelayCommand.SendBack(timer, row.once != null);
    }

    private static QueueId queue(TimerRow row) {
        return QueueId.unpack(requireNonNull(row.queue));
    }
}
