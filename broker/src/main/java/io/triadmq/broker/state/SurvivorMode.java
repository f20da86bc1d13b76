package io.triadmq.broker.state;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when this node answers consumers from its own state, because its broker group has no leader.
 *
 * <p>The mode needs two facts, each for longer than an election takes: this node knows no leader, and the NameServers
 * that it reaches know none. A node that is only cut off from a working majority fails the second test, so it gives no
 * stale answers to consumers that could ask the leader. The mode ends as soon as either fact does.
 *
 * <p>{@link #isActive} is for any thread; {@link #check} belongs to the timer thread.
 *
 * <p>A node in this mode is a <i>survivor</i>, and may also be a learner or a restarted node. It serves the messages
 * that it has applied, like a RocketMQ slave. Consumers that already have queues keep pulling. Others get queues and
 * offsets once the node has had no leader for 4 election timeouts, and the NameServers none for 3 s. Pulls from a topic
 * with an order barrier wait until then too, and so does the first read of a consumer group without a saved offset. An
 * orderly consumer, and a subscribing {@code PullConsumer}, stop when their locks lapse and get no new queues. Each
 * send and POP request is refused after at most 0.5 s.
 *
 * <p>A survivor that was killed before it noticed the outage serves the state of its last flush, which is up to 10 s
 * older. A consumer group that has not passed an order barrier stops there until a leader is back, even a concurrent
 * one, because a survivor cannot tell it from an orderly one. A survivor that has missed the deletion of a topic that
 * was created again serves only those of TriadMQ's consumers that have their queues.
 */
public final class SurvivorMode {
    /** How often to call {@link #check}. */
    public static final long CHECK_MILLIS = 200;

    /** Enough for an election that must be repeated twice. */
    private static final int ELECTION_TIMEOUTS = 4;

    /** A leader registers every second, so a NameServer that has just started knows it by then. */
    private static final Duration REGISTRATION_TIME = Duration.ofSeconds(3);

    /** A longer time between two checks means that this process was paused, and its facts are old. */
    private static final Duration PAUSE = Duration.ofSeconds(3);

    private static final Logger LOG = LoggerFactory.getLogger(SurvivorMode.class);

    private final Leadership leadership;
    private final BooleanSupplier nameServersKnowNoLeader;
    private final long electionNanos;
    private final LongSupplier nanoClock;
    private final Runnable onBegin;

    private volatile boolean active;
    private volatile long leaderKnownNanos;
    private volatile long checkedNanos;
    private long leaderRegisteredNanos;

    /**
     * @param nameServersKnowNoLeader true when at least one NameServer answers, and none of those that answer knows a leader
     * @param onBegin runs on the timer thread before the mode becomes active
     */
    public SurvivorMode(
            Leadership leadership,
            BooleanSupplier nameServersKnowNoLeader,
            Duration electionTimeout,
            LongSupplier nanoClock,
            Runnable onBegin) {
        this.leadership = leadership;
        this.nameServersKnowNoLeader = nameServersKnowNoLeader;
        this.electionNanos = electionTimeout.toNanos() * ELECTION_TIMEOUTS;
        this.nanoClock = nanoClock;
        this.onBegin = onBegin;
        long now = nanoClock.getAsLong();
        this.leaderKnownNanos = now;
        this.leaderRegisteredNanos = now;
        this.checkedNanos = now;
        leadership.addListener(view -> {
            if (view.leaderId() != null) {
                leaderKnownNanos = nanoClock.getAsLong();
            }
        });
    }

    public boolean isActive() {
        if (!active) {
            return false;
        }
        long now = nanoClock.getAsLong();
        return isLeaderless(now) && now - checkedNanos <= PAUSE.toNanos();
    }

    private boolean isLeaderless(long now) {
        return leadership.current().leaderId() == null && now - leaderKnownNanos >= electionNanos;
    }

    public void check() {
        long now = nanoClock.getAsLong();
        if (leadership.current().leaderId() != null) {
            leaderKnownNanos = now;
        }
        if (now - checkedNanos > PAUSE.toNanos() || !nameServersKnowNoLeader.getAsBoolean()) {
            leaderRegisteredNanos = now;
        }
        boolean due = isLeaderless(now) && now - leaderRegisteredNanos >= REGISTRATION_TIME.toNanos();
        if (due && !active) {
            LOG.warn(
                    "event=survivor-mode: the broker group has no leader. This node refuses writes, and serves concurrent"
                            + " consumers from the last saved offsets; messages may be delivered again");
            onBegin.run();
        } else if (active && !due) {
            LOG.info("event=survivor-mode-ended: the broker group may have a leader again");
        }
        active = due;
        checkedNanos = now;
    }
}
