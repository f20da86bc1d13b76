package io.triadmq.protocol.audit;

import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.transport.LogThrottle;
import java.nio.charset.StandardCharsets;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes one node's audit records: logs each result as a JSON line, and delivers the records to a broker group's log.
 * Records wait in a bounded queue until they are stored; a search drops the duplicates of a retry. Thread-safe; never
 * blocks.
 *
 * <p>The trail is always on. It leaves out application traffic even from {@code triad}: sends, the commits and seeks of
 * consumers, and automatic creation. It also misses commands that work directly on files, such as a restore. With
 * authorization on, a search needs {@code Get} on the cluster.
 *
 * <p>A broker group stores its records in its Raft log, so they survive the loss of a node and are part of a backup. It
 * keeps the newest 64 MiB of each kind, whatever the retention of messages. That is about 50,000 changes. The
 * {@code reported.*} records have 64 MiB of their own, so they push out nothing that a server has recorded. A
 * NameServer hands its records to a registered broker group.
 *
 * <p>The node stores a {@code started} record before it executes a change, and the result before it answers. If the
 * node dies in between, the {@code started} record remains. An operator must be able to repair a broker group that
 * cannot store records. The node therefore waits at most 2 s for each record, and then continues. It buffers up to 4
 * MiB of records in memory, and stores them when it can. When the buffer is full, the node drops {@code reported.*}
 * records first, then refusals.
 *
 * <p>Each node writes its own results and refusals to {@code NAME-audit.jsonl} beside its log file, as one JSON object
 * per line. It keeps 11 files of 32 MB. In a container, the lines also go to standard output, behind the usual log
 * prefix. A custom Logback configuration gets them from the logger {@code triadmq.audit}. The files are private. A log
 * shipper can read them if its account is in the group of the log directory, and that directory has the mode 750 before
 * the server starts. The {@code install.sh} of {@code triad init} creates it so.
 */
public final class AuditTrail {
    /** Logging configurations send this logger to a file of its own. */
    private static final Logger LINES = LoggerFactory.getLogger("triadmq.audit");

    private static final Logger LOG = LoggerFactory.getLogger(AuditTrail.class);
    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);
    private static final long STORE_TIMEOUT_MILLIS = 2_000;
    private static final long RETRY_MILLIS = 1_000;
    private static final int MAX_QUEUED_CHARS = 4 << 20;
    private static final int MAX_BATCH_CHARS = 64 << 10;

    /** A full queue drops records in this order. A sender without rights can cause only the first two. */
    private enum Priority {
        REPORT,
        REFUSAL,
        CHANGE;

        static Priority of(AuditRecord record) {
            if (record.comesFromClient()) {
                return REPORT;
            }
            return record.kind().equals(AuditRecord.REFUSAL) ? REFUSAL : CHANGE;
        }
    }

    private record Queued(String json, Priority priority, CompletableFuture<Boolean> stored) {}

    private final String node;
    private final ScheduledExecutorService timer;
    private final Function<Command, CompletableFuture<Command>> store;
    private final String idPrefix =
            Long.toHexString(Environment.current().secureRandom().nextLong());
    private final AtomicLong ids = new AtomicLong();
    private final LogThrottle overflows = new LogThrottle(1);

    // Owned by the timer thread.
    private final Deque<Queued> queue = new ArrayDeque<>();
    private int queuedChars;
    private boolean inFlight;
    private boolean retryScheduled;

    /** @param store gets APPEND_AUDIT answered by a broker group's leader; it must not throw, and its future must end */
    public AuditTrail(
            String node, ScheduledExecutorService timer, Function<Command, CompletableFuture<Command>> store) {
        this.node = node;
        this.timer = timer;
        this.store = store;
    }

    ScheduledExecutorService timer() {
        return timer;
    }

    /** A new record with the result {@link AuditRecord#STARTED}, which is not appended yet. */
    public AuditRecord start(
            String kind, AuditRecord.Actor actor, String action, List<String> objects, Map<String, String> request) {
        String id = idPrefix + "-" + HexFormat.of().toHexDigits(ids.incrementAndGet(), 10);
        String time = TIME.format(Environment.current().clock().instant());
        return new AuditRecord(
                id, time, kind, node, actor, action, objects, request, null, null, AuditRecord.STARTED, "");
    }

    /** Completes with true when a majority has stored the record, or with false after a failed attempt or 2 s. */
    public CompletableFuture<Boolean> append(AuditRecord record) {
        Queued queued = new Queued(
                new String(record.toJson(), StandardCharsets.UTF_8), Priority.of(record), new CompletableFuture<>());
        if (!record.result().equals(AuditRecord.STARTED)) {
            LINES.info("{}", queued.json());
        }
        schedule(0, () -> enqueue(queued));
        return Environment.current()
                .completeOnTimeout(queued.stored(), false, STORE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }

    void schedule(long delayMillis, Runnable task) {
        try {
            var unused = timer.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("stopping: the remaining audit records are only in the audit file");
        }
    }

    private void enqueue(Queued record) {
        queue.add(record);
        queuedChars += record.json().length();
        while (queuedChars > MAX_QUEUED_CHARS) {
            Queued dropped = Collections.min(queue, Comparator.comparing(Queued::priority));
            queue.remove(dropped);
            queuedChars -= dropped.json().length();
            if (overflows.permits()) {
                LOG.warn("no broker group stores audit records; the oldest are now only in this node's audit file");
            }
        }
        deliver();
    }

    private void deliver() {
        if (inFlight || queue.isEmpty()) {
            return;
        }
        List<Queued> batch = new ArrayList<>();
        StringJoiner body = new StringJoiner(",", "[", "]");
        for (Queued record : queue) {
            batch.add(record);
            if (body.add(record.json()).length() > MAX_BATCH_CHARS) {
                break;
            }
        }
        inFlight = true;
        var unused = store.apply(Command.request(AuditCode.APPEND_AUDIT)
                        .withBody(body.toString().getBytes(StandardCharsets.UTF_8)))
                .whenCompleteAsync(
                        (answer, failure) -> delivered(batch, answer != null && answer.code() == ResponseCode.SUCCESS),
                        timer);
    }

    private void delivered(List<Queued> batch, boolean stored) {
        inFlight = false;
        if (stored) {
            for (Queued record : batch) {
                if (record.equals(queue.peek())) { // unless an overflow has dropped it
                    queuedChars -= queue.remove().json().length();
                }
                record.stored().complete(true);
            }
            deliver();
            return;
        }
        queue.forEach(record -> record.stored().complete(false));
        if (!retryScheduled) {
            retryScheduled = true;
            schedule(RETRY_MILLIS, () -> {
                retryScheduled = false;
                deliver();
            });
        }
    }
}
