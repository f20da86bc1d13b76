package io.triadmq.broker.service.messaging.transaction;

import io.triadmq.broker.config.TransactionConfig;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.ProducerCommand;
import io.triadmq.broker.store.model.HalfMessage;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.sequencer.LogClock;
import io.triadmq.broker.store.sequencer.Proposals;
import io.triadmq.broker.store.state.HalfMessages;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.raftlog.AppendOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules transaction checks on the leader. By default the checks go on until a producer answers, with pauses that
 * grow to an hour. If {@code transactionCheckMax} is set, this class parks the half messages that run out of checks,
 * except for those that are checked {@linkplain HalfMessage#untilResolved until they are resolved}.
 *
 * <p>The log records each check and the time of the next one before the check is sent. A new leader therefore continues
 * the schedule, and the next check replaces a lost one. No check is counted while the producer group has no connected
 * member. A producer that returns is asked within 1 s ({@link OrphanedHalves}).
 *
 * <p>Runs on one scheduler thread, except for {@link #reopened}.
 *
 * <p>A parked message gets no more checks, and waits for an operator to resolve it.
 *
 * <p>By default, the first 15 pauses between checks take 30 s each. After a late commit, a message stays readable for
 * at least three quarters of {@code fileReservedTime}. A producer group may have a quarter of the {@code half-message}
 * budget in half messages that are still open after 15 checks. Beyond that, the broker refuses only that producer
 * group's transactions.
 */
public final class CheckService {
    private static final Logger LOG = LoggerFactory.getLogger(CheckService.class);

    private static final long STEP_MILLIS = 100;

    /** The scan ignores younger half messages, because most are resolved within this time. */
    private static final long LOOK_AFTER_MILLIS = 500;

    /** The most messages that one step checks or parks. */
    private static final int BATCH = 500;

    /** Messages looked at in one step. */
    private static final int LOOKED_AT = 5_000;

    /** Limits the schedule in memory. Further messages are scheduled when there is room, so their checks are late. */
    private static final int MAX_KNOWN = 200_000;

    private static final long RETRY_MILLIS = 1_000;

    /**
     * How often a half message of a deleted topic is looked at, because the topic may be undeleted. It gets no check
     * meanwhile, since a check would reveal the message.
     */
    private static final long TRASHED_MILLIS = 5_000;

    /** While no check is due, the connected producers are refreshed once in this many steps. */
    private static final int STEPS_PER_LOOK = 10;

    /** Each check is a log entry, and RocketMQ's transaction sample answers UNKNOW for ever. */
    private static final long LONGEST_PAUSE_MILLIS = TimeUnit.HOURS.toMillis(1);

    /** With this factor, a pause is at most about a quarter of the time for which the message has been checked. */
    private static final double PAUSE_GROWTH = 1.25;

    /** The check of an undecided message is late by at most this time. */
    private static final long UNDECIDED_SCAN_MILLIS = 5_000;

    /** How long resolutions are remembered: clients repeat themselves for seconds, a check is answered within minutes. */
    private static final Duration MEMORY = Duration.ofMinutes(15);

    private static final long FORGET_EVERY_MILLIS = 10_000;
    private static final int MAX_FORGOTTEN = 1_000_000;

    private final LogClock clock;
    private long clockRestarts;
    private final TransactionConfig config;
    private final Leadership leadership;
    private final TopicTable topics;
    private final HalfMessages halves;
    private final Proposals proposals;
    private final TransactionCheckSender producers;
    private final ScheduledExecutorService thread;

    private final DueChecks known;
    private final UndecidedChecks undecided;

    /** The positions of messages whose check is proposed but not applied. A scan may find them again meanwhile. */
    private final Set<Long> beingCounted = new HashSet<>();

    private final OrphanedHalves orphans;
    private int steps;
    private long term;

    /** Since when this node has led. */
    private long ledSince;

    /** The log position up to which half messages have been scanned in this term. */
    private long lookedAtBefore;

    private long nextForget;

    public CheckService(
            LogClock clock,
            TransactionConfig config,
            Leadership leadership,
            TopicTable topics,
            HalfMessages halves,
            Proposals proposals,
            TransactionCheckSender producers,
            ScheduledExecutorService thread) {
        this(
                clock,
                config,
                leadership,
                topics,
                halves,
                proposals,
                producers,
                Environment.current().tableSize(MAX_KNOWN, 100),
                thread);
    }

    CheckService(
            LogClock clock,
            TransactionConfig config,
            Leadership leadership,
            TopicTable topics,
            HalfMessages halves,
            Proposals proposals,
            TransactionCheckSender producers,
            int maxKnown,
            ScheduledExecutorService thread) {
        this.known = new DueChecks(maxKnown);
        this.undecided = new UndecidedChecks(
                halves, Math.min(UNDECIDED_SCAN_MILLIS, config.checkInterval().toMillis()));
        this.orphans = new OrphanedHalves(halves, producers::groups);
        this.clock = clock;
        this.config = config;
        this.leadership = leadership;
        this.topics = topics;
        this.halves = halves;
        this.proposals = proposals;
        this.producers = producers;
        this.thread = thread;
    }

    public void start() {
        thread.scheduleWithFixedDelay(this::step, STEP_MILLIS, STEP_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** An operator has started the checks of this message again. Any thread. */
    void reopened(HalfMessage half) {
        later(() -> known.add(clock.millis(), half));
    }

    private void step() {
        try {
            Leadership.View view = leadership.current();
            long now = clock.millis();
            long restarts = clock.restarts();
            if (!view.leading() || view.term() != term || restarts != clockRestarts) {
                clockRestarts = restarts;
                known.clear();
                undecided.clear();
                beingCounted.clear();
                orphans.clear();
                lookedAtBefore = 0;
                term = view.leading() ? view.term() : 0;
                ledSince = now;
            }
            if (view.leading()) {
                look(now);
                if (known.isDue(now) || ++steps % STEPS_PER_LOOK == 0) {
                    orphans.look();
                }
                work(now);
                lookAgain(now);
                forget(now);
            }
        } catch (RuntimeException e) {
            LOG.error("half messages are not checked, trying again", e);
        }
    }

    private void look(long now) {
        long before = now - Math.min(LOOK_AFTER_MILLIS, config.timeout().toMillis() / 2);
        boolean more = true;
        for (int i = 0; i < LOOKED_AT && more && !known.isFull(); i += BATCH) {
            more = lookOn(before);
        }
    }

    /** Returns whether there may be more. */
    private boolean lookOn(long storedBefore) {
        List<HalfMessage> next = halves.unresolved(lookedAtBefore, BATCH);
        for (HalfMessage half : next) {
            lookedAtBefore = half.position(); // The next scan skips the resolved messages before it.
            // A stamp in the future is from before a backward step of the time.
            if (half.storeTime() > storedBefore && half.storeTime() <= clock.millis()) {
                return false;
            }
            if (half.isUndecided()) {
                undecided.add(half.nextCheck(), half);
            } else if (half.isOpen() && !known.offer(half.nextCheck(), half)) {
                orphans.add(half);
            }
            lookedAtBefore++;
        }
        return next.size() == BATCH;
    }

    /**
     * Reschedules the orphans whose producer group has returned or has room again, and the undecided messages that are due.
     * Checks that are already due come first.
     */
    private void lookAgain(long now) {
        if (known.isDue(now)) {
            return;
        }
        if (!known.isFull()) {
            orphans.seek(known.takeGroupsWithRoomAgain());
            for (HalfMessage half : orphans.returned(lookedAtBefore)) {
                if (half.isUndecided()) {
                    undecided.add(half.nextCheck(), half);
                } else {
                    known.offerAgain(Math.max(now, half.nextCheck()), half);
                }
            }
        }
        undecided.takeDue(now).forEach(half -> known.add(now, half));
    }

    /** Schedules the next look at a message that has just had its turn. */
    private void schedule(long atMillis, HalfMessage half) {
        if (half.isUndecided()) {
            undecided.add(atMillis, half);
        } else {
            known.add(atMillis, half);
        }
    }

    private void work(long now) {
        List<HalfMessage> toAsk = new ArrayList<>();
        int givenUp = 0;
        for (int i = 0; i < LOOKED_AT && toAsk.size() + givenUp < BATCH && known.isDue(now); i++) {
            HalfMessage half = halves.unresolvedAt(known.take().position());
            if (half == null || !half.isOpen()) {
                continue;
            }
            if (half.nextCheck() > now) {
                schedule(half.nextCheck(), half);
            } else if (topics.isDeleted(half.queue().topicId())) {
                schedule(now + TRASHED_MILLIS, half);
            } else if (!half.untilResolved() && half.checks() >= config.checkMax()) {
                giveUp(half, now);
                givenUp++;
            } else if (orphans.hasProducer(half) && canAsk(half)) {
                if (producers.mustWait(half)) {
                    schedule(now + RETRY_MILLIS, half);
                } else if (beingCounted.add(half.position())) {
                    toAsk.add(half);
                }
            } else if (orphans.hasProducer(half)) {
                schedule(now + config.checkInterval().toMillis(), half);
            } else {
                orphans.add(half);
            }
        }
        long inTerm = term;
        toAsk.stream()
                .collect(Collectors.groupingBy(this::pauseMillis))
                .forEach((pause, asked) -> proposals.propose(
                        new ProducerCommand.CheckHalves(
                                asked.stream().map(HalfMessage::position).toList(), pause),
                        outcome -> later(() -> counted(inTerm, asked, outcome))));
    }

    /** Returns the pause after the message's next check. */
    private long pauseMillis(HalfMessage half) {
        long interval = config.checkInterval().toMillis();
        if (half.untilResolved()) {
            // Later messages of the key may wait for the answer, so the pause grows from 1 s, and only to the interval.
            return Math.min(interval, RETRY_MILLIS << Math.min(half.checks(), Integer.SIZE));
        }
        if (!half.isUndecided() || config.checkMax() != TransactionConfig.UNLIMITED) {
            return interval;
        }
        double grown = interval * StrictMath.pow(PAUSE_GROWTH, half.checks() + 1 - HalfMessage.UNDECIDED_CHECKS);
        return Math.max(interval, (long) Math.min((double) LONGEST_PAUSE_MILLIS, grown));
    }

    /** A member of the producer group that may not publish to the topic must not use up the message's checks. */
    private boolean canAsk(HalfMessage half) {
        TopicSettings topic = topics.get(half.queue().topicId());
        return topic == null || producers.canAsk(half.producerGroup(), topic.name());
    }

    /** Sends the checks that the log has counted. After any other outcome, the messages are rescheduled. */
    private void counted(long inTerm, List<HalfMessage> asked, AppendOutcome<CommandResult> outcome) {
        if (inTerm != term) {
            return;
        }
        asked.forEach(half -> beingCounted.remove(half.position()));
        long now = clock.millis();
        if (outcome instanceof AppendOutcome.Applied<CommandResult> applied
                && applied.result() instanceof CommandResult.Unresolved unresolved) {
            Set<Long> counted = new HashSet<>(unresolved.positions());
            for (HalfMessage before : asked) {
                HalfMessage half = halves.unresolvedAt(before.position());
                if (half != null) {
                    schedule(half.nextCheck(), half);
                    if (counted.contains(half.position())
                            && !topics.isDeleted(half.queue().topicId())) {
                        producers.ask(half);
                    }
                }
            }
        } else {
            asked.forEach(half -> schedule(now + RETRY_MILLIS, half));
        }
    }

    private void giveUp(HalfMessage half, long now) {
        TopicSettings topic = topics.get(SystemTopic.TRANSACTION_GIVEN_UP);
        if (topic != null) {
            LOG.warn(
                    "the half message at position {} of producer group {} is unresolved after {} checks, and goes to {}",
                    half.position(),
                    half.producerGroup(),
                    half.checks(),
                    topic.name());
            proposals.propose(
                    new ProducerCommand.GiveUpHalf(half.position(), new QueueId(topic.id(), 0)),
                    outcome -> LOG.debug("end of the checks of a half message: {}", outcome));
        }
        // Reschedule the message, in case the proposal fails.
        schedule(now + RETRY_MILLIS, half);
    }

    private void forget(long now) {
        // Clients could not retry while there was no leader, so a new leader waits for the whole period.
        if (now < nextForget || now - ledSince < MEMORY.toMillis()) {
            return;
        }
        nextForget = now + FORGET_EVERY_MILLIS;
        long before = halves.forgettableBefore(now - MEMORY.toMillis(), MAX_FORGOTTEN);
        if (before > 0) {
            proposals.propose(
                    new ProducerCommand.ForgetResolutions(before), outcome -> LOG.debug("forgotten: {}", outcome));
        }
    }

    private void later(Runnable work) {
        try {
            thread.execute(work);
        } catch (RejectedExecutionException e) {
            LOG.debug("stopping: a transaction check is not sent");
        }
    }
}
