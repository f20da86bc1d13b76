package io.triadmq.broker.store.sequencer;

import io.triadmq.broker.store.entry.CommandCodec;
import io.triadmq.broker.store.entry.MessageBatchEncoder;
import io.triadmq.broker.store.entry.SendRequest;
import io.triadmq.broker.store.model.FeatureLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jctools.queues.MessagePassingQueue;
import org.jspecify.annotations.Nullable;

/**
 * Builds log entries from waiting requests: first the sends, then the commands, each in call order. A send that follows
 * a command waits for the next entry, unless the command lets sends pass.
 *
 * <p>Owned by the thread that holds the {@link Sequencer}'s turn, the exclusive right to build entries.
 */
final class BatchBuilder {
    private final MessagePassingQueue<Pending> waiting;
    private final Window window;
    private final int maxEntryBytes;
    private final Consumer<Pending> refuse;
    private final MessageBatchEncoder encoder;

    private List<Pending.Send> sends = new ArrayList<>();
    private List<Pending.Command> commands = new ArrayList<>();
    private boolean closedForSends;

    /** Taken from the queue but for the next entry. */
    private @Nullable Pending held;

    /** An entry ready for the log. */
    record Entry(List<Pending.Send> sends, List<Pending.Command> commands, byte[] payload) {}

    /** @param refuse answers a request that cannot go on in its term */
    BatchBuilder(
            MessagePassingQueue<Pending> waiting,
            Window window,
            int maxEntryBytes,
            FeatureLevel level,
            Consumer<Pending> refuse) {
        this.encoder = new MessageBatchEncoder(level);
        this.waiting = waiting;
        this.window = window;
        this.maxEntryBytes = maxEntryBytes;
        this.refuse = refuse;
    }

    boolean isEmpty() {
        return held == null && waiting.isEmpty();
    }

    /**
     * The next entry; null when nothing is left that was accepted in this term.
     *
     * @param logTime stamped on all of its requests; asked for when they are known, so that no request is older in the log
     *     than when it was made
     */
    @Nullable
    Entry next(long term, LongSupplier logTime) {
        long bytes = gather(term);
        if (sends.isEmpty() && commands.isEmpty()) {
            return null;
        }
        return finish(bytes, logTime);
    }

    /** An entry of one request that the window has admitted. The request bypasses the queue, which must be empty. */
    Entry only(Pending pending, LongSupplier logTime) {
        take(pending);
        return finish(pending.bytes, logTime);
    }

    private Entry finish(long bytes, LongSupplier logTime) {
        Entry entry = new Entry(sends, commands, encode(logTime.getAsLong()));
        sends = new ArrayList<>(sends.size());
        commands = new ArrayList<>(commands.size());
        closedForSends = false;
        window.appended(entry.payload.length);
        window.left(bytes);
        return entry;
    }

    private byte[] encode(long logTime) {
        List<byte[]> encoded = new ArrayList<>(commands.size());
        for (int i = 0; i < commands.size(); i++) {
            encoded.add(commands.get(i).encoded);
        }
        if (sends.isEmpty()) {
            return CommandCodec.payload(encoded, logTime);
        }
        List<SendRequest> requests = new ArrayList<>(sends.size());
        for (int i = 0; i < sends.size(); i++) {
            requests.add(sends.get(i).request);
        }
        return encoder.encode(requests, encoded, logTime);
    }

    /**
     * Takes requests up to the entry size, refusing those of another term.
     *
     * @return their bytes, still counted as waiting
     */
    private long gather(long term) {
        long bytes = 0;
        for (Pending next = poll(); next != null; next = poll()) {
            if (next.term != term) {
                drop(next);
                continue;
            }
            boolean fits = bytes == 0 || bytes + next.bytes <= maxEntryBytes;
            if (!fits || (closedForSends && next instanceof Pending.Send)) {
                held = next;
                return bytes;
            }
            bytes += next.bytes;
            take(next);
        }
        return bytes;
    }

    private void take(Pending pending) {
        if (pending instanceof Pending.Send send) {
            sends.add(send);
            encoder.add(send.request);
        } else {
            Pending.Command command = (Pending.Command) pending;
            commands.add(command);
            closedForSends |= !command.letsSendsPass;
        }
    }

    /** Returns whether anything waited. */
    boolean refuseAll() {
        boolean any = false;
        for (Pending next = poll(); next != null; next = poll()) {
            any = true;
            drop(next);
        }
        return any;
    }

    private void drop(Pending pending) {
        window.left(pending.bytes);
        refuse.accept(pending);
    }

    private @Nullable Pending poll() {
        Pending next = held != null ? held : waiting.poll();
        held = null;
        return next;
    }
}
