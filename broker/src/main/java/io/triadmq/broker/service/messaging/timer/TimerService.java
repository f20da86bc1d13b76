package io.triadmq.broker.service.messaging.timer;

import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.archived.ArchiveReadException;
import io.triadmq.broker.store.entry.DelayCommand;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.SendRequest;
import io.triadmq.broker.store.model.NameChange;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.Timer;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.sequencer.Proposals;
import io.triadmq.broker.store.state.CommitOrder;
import io.triadmq.broker.store.state.MessageLookup;
import io.triadmq.broker.store.state.Timers;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.raftlog.AppendOutcome;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers delayed messages on the leader: proposes a command that fires each due timer, or appends a copy of the
 * message if its record is {@linkplain OldRecords old}.
 *
 * <p>Each step works from the applied state alone. An earlier leader's proposals are applied before the first step or
 * never, and {@code TimerApplier} ignores duplicates.
 *
 * <p>Runs on one scheduler thread, except for {@link #copyOf}.
 *
 * <p>A timer is the stored entry of a pending delayed message or retry. Firing it puts the message into its queue.
 */
public final class TimerService {
    private static final Logger LOG = LoggerFactory.getLogger(TimerService.class);

    /** The polling interval, and so the precision of delivery times. */
    private static final long STEP_MILLIS = 20;

    /** The most timers that one command fires. Each takes about 20 bytes. */
    private static final int FIRED_TOGETHER = 1_000;

    /** Limits the records that one step copies, to bound the memory and the delay of sends. */
    private static final int COPIED_TOGETHER = 64;

    private static final long COPIED_BYTES = 4 << 20;

    private final InstantSource clock;
    private final Leadership leadership;
    private final TopicTable topics;
    private final Timers timers;
    private final CommitOrder order;
    private final MessageLookup messages;
    private final Proposals proposals;
    private final OldRecords old;
    private final TimerShift shift;
    private final ScheduledExecutorService thread;

    /** The number of proposals in flight. */
    private int open;

    private int copies;
    private long copiedBytes;
    private @Nullable ScheduledFuture<?> steps;

    /** @param clock by which messages are due; log time is never behind it */
    public TimerService(
            InstantSource clock,
            Leadership leadership,
            TopicTable topics,
            Timers timers,
            CommitOrder order,
            MessageLookup messages,
            Proposals proposals,
            OldRecords old,
            TimerShift shift,
            ScheduledExecutorService thread) {
        this.shift = shift;
        this.clock = clock;
        this.leadership = leadership;
        this.topics = topics;
        this.timers = timers;
        this.order = order;
        this.messages = messages;
        this.proposals = proposals;
        this.old = old;
        this.thread = thread;
    }

    public void start() {
        leadership.addListener(view -> followLeadershipSoon());
        followLeadershipSoon();
    }

    private void followLeadershipSoon() {
        try {
            thread.execute(this::followLeadership);
        } catch (RejectedExecutionException e) {
            LOG.debug("stopping, the change of leadership is ignored");
        }
    }

    /** Steps only while this node leads, so that a follower's thread does not wake 50 times a second. */
    private void followLeadership() {
        boolean leading = leadership.current().leading();
        if (leading && steps == null) {
            steps = thread.scheduleWithFixedDelay(this::step, 0, STEP_MILLIS, TimeUnit.MILLISECONDS);
        } else if (!leading && steps != null) {
            steps.cancel(false);
            steps = null;
        }
    }

    private void step() {
        try {
            if (open == 0 && leadership.current().leading()) {
                copies = 0;
                copiedBytes = 0;
                long now = clock.millis(); // read first: after a clock jump, the timers' shift is then visible too
                GroupCommand shifting = shift.next();
                if (shifting != null) {
                    proposals.propose(shifting, this::ended);
                    open++;
                    return;
                }
                fire(now);
            }
        } catch (ArchiveReadException e) {
            LOG.debug("the shift of the timers waits for the archive", e);
        } catch (RuntimeException e) {
            LOG.error("delayed messages are not delivered, trying again", e);
        }
    }

    private void fire(long now) {
        List<Timer> due = timers.due(now, FIRED_TOGETHER, order::holds);
        if (due.isEmpty()) {
            return;
        }
        long oldBefore = old.before();
        List<GroupCommand> fired = new ArrayList<>(due.size());
        for (Timer timer : due) {
            TopicSettings topic = topics.get(timer.queue().topicId());
            if (timer.isRecalled()
                    || topic == null
                    || timer.position() >= oldBefore
                    || (mayCopy() && !copy(timer, topic))) {
                fired.add(new DelayCommand.FireTimer(timer.due(), timer.id(), queueOf(timer, topic)));
            }
        }
        propose(fired);
    }

    /** A topic may have fewer queues by now. */
    private static QueueId queueOf(Timer timer, @Nullable TopicSettings topic) {
        QueueId queue = timer.queue();
        return topic == null || queue.number() < topic.queueCount() ? queue : new QueueId(queue.topicId(), 0);
    }

    private boolean mayCopy() {
        return copies < COPIED_TOGETHER && copiedBytes < COPIED_BYTES;
    }

    /** The send that appends a timer's record again, and replaces the timer. Any thread; reads from disk. */
    public SendRequest copyOf(Timer timer, TopicSettings topic) throws IOException {
        byte[] record = messages.readTimer(timer);
        if (record == null) {
            throw new IOException("the record at position " + timer.position() + " is missing");
        }
        QueueId queue = queueOf(timer, topic);
        MessageRecord.setQueueId(record, 0, queue.number());
        String name = timer.name();
        return new SendRequest(
                queue,
                List.of(new SendRequest.Message(record, timer.tagHash(), timer.timeToLive())),
                null,
                null,
                new SendRequest.Later(
                        timer.due(),
                        timer.id(),
                        timer.due() > clock.millis(),
                        name == null ? null : new NameChange(name, /* cancels= */ false)));
    }

    /** Writes a message again; false when that cannot be done. */
    private boolean copy(Timer timer, TopicSettings topic) {
        try {
            proposals.send(copyOf(timer, topic), this::ended);
            open++;
            copies++;
            copiedBytes += timer.size();
            return true;
        } catch (ArchiveReadException e) {
            // While its block is fetched, the timer waits for the next step. After a failure it fires with its old
            // record.
            copies += e.fetch() == null ? 0 : 1;
            return e.fetch() != null;
        } catch (IOException | IllegalArgumentException e) {
            LOG.error("cannot re-append a delayed message: {}", timer, e);
            return false;
        }
    }

    private void propose(List<GroupCommand> commands) {
        if (!commands.isEmpty()) {
            proposals.propose(new GroupCommand.Together(commands), this::ended);
            open++;
        }
    }

    /**
     * Handles a proposal's outcome. After a success the next step runs at once; a failure is retried by the next
     * scheduled step.
     */
    private void ended(AppendOutcome<?> outcome) {
        try {
            thread.execute(() -> {
                open--;
                if (outcome instanceof AppendOutcome.Applied) {
                    step();
                }
            });
        } catch (RejectedExecutionException e) {
            LOG.debug("stopping: the next leader delivers the delayed messages");
        }
    }
}
