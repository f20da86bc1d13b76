package io.triadmq.broker.service.messaging.pop;

import io.triadmq.broker.store.model.Lease;
import io.triadmq.broker.store.model.LeaseId;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.state.SharedQueues;
import io.triadmq.protocol.env.Environment;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a message that ends its consumer's process from taking other messages to the dead letters. Each crash uses an
 * attempt of every message that the process holds. So if crashes have ended the 2 attempts before a message's last one,
 * the last attempt is isolated: a member holds only one such attempt at a time. With 1 retry, 1 crash must suffice.
 *
 * <p>An attempt has ended in a crash if its member has reported no failure, and has not asked for messages since the
 * lease expired. A fatal message ends every attempt that way. A failing listener ends none, and a deployment ends only
 * one.
 *
 * <p>The leader keeps this state in memory, and forgets the entries that it has not used for longest. It isolates no
 * message whose latest attempt it does not know, so a failover never slows a healthy consumer down.
 *
 * <p>Thread-safe; never touches the disk. Times are log times.
 *
 * <p>{@code SharedConsumer} and the gRPC push consumers report every failure. Other consumers report one by setting an
 * invisible time other than that of their receives. So a SimpleConsumer must extend a lease by the time of its
 * receives; otherwise the broker takes the extension for a reported failure, and does not isolate the message after a
 * crash.
 *
 * <p>With 1 retry, stopping a member that leaves leases open also isolates its messages. With no retry, nothing is
 * isolated, and all messages that a crashed member held become dead letters. A bad message whose first crash comes just
 * before its last attempt is not isolated either. If a crash has another cause, such as a second bad message or one
 * from another broker group, the last attempts that the member holds end as dead letters. The same can happen if the
 * leader changes between a message's last 2 deliveries.
 */
public final class LastAttempts {
    /** An offer that the log has not applied in this time has failed. */
    private static final long OFFER_MILLIS = 10_000;

    /** A client chooses its id, so only a hash is kept. */
    private record MemberId(String group, long idHash) {}

    /** @param number 1 for the first delivery of the message */
    private record AttemptId(String group, QueueId queue, long offset, int number) {
        static AttemptId of(String group, QueueId queue, Lease lease) {
            return new AttemptId(group, queue, lease.offset(), lease.deliveries());
        }

        AttemptId previous() {
            return new AttemptId(group, queue, offset, number - 1);
        }
    }

    /** @param before the message's lease before the isolated attempt */
    private record Isolated(QueueId queue, Lease before, long offeredAt) {}

    private static final class Member {
        /** When its latest pop arrived. A waiting long poll is no sign of life, because it can outlast the process. */
        long askedAt;

        /** Its latest isolated attempt, which may be over. */
        @Nullable
        Isolated isolated;
    }

    private static final class Attempt {
        final Member member;
        final long leaseMillis;
        long expiresAt;
        boolean failureReported;

        Attempt(Member member, long leaseMillis, long expiresAt) {
            this.member = member;
            this.leaseMillis = leaseMillis;
            this.expiresAt = expiresAt;
        }

        /** Valid once the lease has expired. */
        boolean endedInCrash() {
            return !failureReported && member.askedAt < expiresAt;
        }
    }

    private final SharedQueues shared;
    private final LongSupplier logTime;

    // Guarded by this, as their values are.
    private final Map<MemberId, Member> members = boundedMap(50_000);
    private final Map<AttemptId, Attempt> attempts = boundedMap(50_000);

    public LastAttempts(SharedQueues shared, LongSupplier logTime) {
        this.shared = shared;
        this.logTime = logTime;
    }

    private static <K, V> Map<K, V> boundedMap(int wanted) {
        int limit = Environment.current().tableSize(wanted, 400);
        return new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true) {
            @Override
            protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
                return size() > limit;
            }
        };
    }

    /**
     * Notes that a member asks for messages, and returns the limit for that pop.
     *
     * @param processId differs after a restart of the member
     */
    synchronized AttemptLimit popArrived(String group, int retryLimit, String processId, long leaseMillis) {
        Member member = members.computeIfAbsent(new MemberId(group, Lease.hashOf(processId)), id -> new Member());
        member.askedAt = logTime.getAsLong();
        return new PopLimit(group, retryLimit, member, leaseMillis);
    }

    /**
     * Notes a renewal or a failure. RocketMQ's clients use the same request for both. A renewal asks for the lease time
     * again, so any other time reports a failure.
     *
     * @param failed whether the request is known to report a failure
     */
    synchronized void timeChanged(String group, LeaseId id, long millis, boolean failed) {
        AttemptId attemptId = currentAttempt(group, id);
        Attempt attempt = attemptId == null ? null : attempts.get(attemptId);
        if (attempt != null) {
            attempt.failureReported |= failed || millis != attempt.leaseMillis;
            attempt.expiresAt = logTime.getAsLong() + millis;
        }
    }

    /** Forgets attempts that have succeeded. With 1 or 2 retries, they would soon push all others out of the table. */
    synchronized void acknowledged(String group, List<LeaseId> leases) {
        if (attempts.isEmpty()) {
            return;
        }
        for (LeaseId id : leases) {
            AttemptId attemptId = currentAttempt(group, id);
            if (attemptId != null) {
                attempts.remove(attemptId);
            }
        }
    }

    /** Null if the lease has ended. */
    private @Nullable AttemptId currentAttempt(String group, LeaseId id) {
        Lease lease = shared.lease(group, id.queue(), id.offset());
        return lease == null || lease.popTime() != id.popTime() ? null : AttemptId.of(group, id.queue(), lease);
    }

    private final class PopLimit implements AttemptLimit {
        private final String group;
        private final int retries;
        private final Member member;
        private final long leaseMillis;

        PopLimit(String group, int retries, Member member, long leaseMillis) {
            this.group = group;
            this.retries = retries;
            this.member = member;
            this.leaseMillis = leaseMillis;
        }

        @Override
        public boolean covers(QueueId queue, Lease lease) {
            if (lease.deliveries() == 0 || lease.deliveries() != retries) {
                return false;
            }
            AttemptId id = AttemptId.of(group, queue, lease);
            synchronized (LastAttempts.this) {
                Attempt latest = attempts.get(id);
                Attempt previous = attempts.get(id.previous());
                return latest != null && latest.endedInCrash() && (previous == null || previous.endedInCrash());
            }
        }

        @Override
        public boolean isReached(long now) {
            synchronized (LastAttempts.this) {
                if (member.isolated != null && isOver(member.isolated, now)) {
                    member.isolated = null;
                }
                return member.isolated != null;
            }
        }

        @Override
        public boolean tryTake(QueueId queue, Lease lease, long now) {
            synchronized (LastAttempts.this) {
                if (isReached(now)) {
                    return false;
                }
                member.isolated = new Isolated(queue, lease, now);
                return true;
            }
        }

        @Override
        public void delivered(PopBatch batch) {
            for (long offset : batch.offsets()) {
                Lease lease = shared.lease(group, batch.queue(), offset);
                if (lease != null && isAmongLastThree(lease)) {
                    Attempt attempt = new Attempt(member, leaseMillis, shared.dueAt(lease));
                    synchronized (LastAttempts.this) {
                        attempts.put(AttemptId.of(group, batch.queue(), lease), attempt);
                    }
                }
            }
        }

        private boolean isAmongLastThree(Lease lease) {
            return retries > 0 && lease.deliveries() >= retries - 1;
        }

        private boolean isOver(Isolated isolated, long now) {
            Lease before = isolated.before();
            Lease lease = shared.lease(group, isolated.queue(), before.offset());
            if (lease == null) {
                return true;
            }
            if (lease.deliveries() <= before.deliveries()) {
                boolean givenBack = lease.popTime() != before.popTime();
                return givenBack || now - isolated.offeredAt() >= OFFER_MILLIS;
            }
            Attempt attempt = attempts.get(AttemptId.of(group, isolated.queue(), lease));
            return shared.dueAt(lease) <= now || (attempt != null && attempt.failureReported);
        }
    }
}
