package io.triadmq.broker.service.messaging.zone;

import io.triadmq.broker.service.messaging.consume.BoundedMap;
import io.triadmq.broker.service.messaging.consume.GroupQueue;
import io.triadmq.broker.service.messaging.consume.PullRequest;
import io.triadmq.broker.service.messaging.consume.PullResult;
import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.messaging.stats.TrafficMeter;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.protocol.attribute.GroupAttributes;
import io.triadmq.protocol.body.SubscriptionData;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.internal.WaitCause;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the node for the next pull of a consumer that reads in its zone, and passes each of its reads on towards the
 * leader's tables. The package comment has the rules. Runs on every node. Thread-safe; never blocks.
 *
 * <p>RocketMQ's Java client names its zone from 5.0.0 on, also with the variable {@code ROCKETMQ_ZONE}. The leader
 * serves a queue's first batch, also after each rebalance, seek or reset, and then sends the consumer to a follower in
 * its zone. A message arrives less than one round trip later than from the leader. {@code explain}, lags and the states
 * of consumer groups see a follower's reads up to 250 ms late. {@code --no-read-in-zone} brings all consumers back to
 * the leader. Without that attribute, the leader sends only a consumer with a large backlog to a follower
 * ({@code ReplicaChoice}).
 *
 * <p>A consumer stays with the leader if it names no zone, if no follower in its zone is up to date, or while its
 * consumer group's subscriptions differ. {@code triad_zone_reads_ready} is 1 on a follower that can serve. Consumers
 * return to the leader at once when a follower stops normally, and after about 2 s when it lags or is cut off from the
 * leader. No broker can shorten the wait of RocketMQ's client for a killed, frozen or unreachable follower, because its
 * pulls have a fixed timeout of 30 s. After a failed pull, TriadMQ's client reads that queue from the leader for 30 s.
 *
 * <p>RocketMQ's client commits nothing with a follower's pulls, only every 5 s. So its lag looks larger, and a crash
 * repeats up to 5 s of messages. Each node counts its own reads against a quota. A consumer group in three zones can
 * read up to three times its quota. The leader sends one small request per commit to each follower that has such
 * consumers.
 */
public final class ZoneReads implements ZoneRoute.Source {
    /** The longest wait at a follower that is not current. Without any wait, the consumers of a leaderless broker group would spin. */
    private static final long STALE_WAIT_MILLIS = 500;

    /** The pull that continues this follower's last response. */
    private record Expected(long offset, @Nullable String expression) {}

    /** Without a row, this follower serves any pull, because the leader has just sent the consumer. */
    private final BoundedMap<GroupQueue, Expected> expected =
            new BoundedMap<>(Environment.current().tableSize(100_000, 150));

    private final GroupTable groups;
    private final ConsumerOffsets offsets;
    private final Leadership leadership;
    private final ZoneFollower self;
    private final ZoneFollowers followers;
    private final ReportedReads reported;
    private final Predicate<String> savesNoOffsets;
    private final TrafficMeter traffic;

    /** @param savesNoOffsets whether the members of a consumer group read independently, as broadcasting consumers do */
    public ZoneReads(
            GroupTable groups,
            ConsumerOffsets offsets,
            Leadership leadership,
            ZoneFollower self,
            ZoneFollowers followers,
            ReportedReads reported,
            Predicate<String> savesNoOffsets,
            TrafficMeter traffic) {
        this.groups = groups;
        this.offsets = offsets;
        this.leadership = leadership;
        this.self = self;
        this.followers = followers;
        this.reported = reported;
        this.savesNoOffsets = savesNoOffsets;
        this.traffic = traffic;
    }

    static boolean readsInZone(GroupSettings group) {
        return GroupAttributes.READ_IN_ZONE.read(group.attributes());
    }

    @Override
    public @Nullable ZoneRoute routeOf(PullRequest request, @Nullable ConsumerMember member, QueueId queue) {
        GroupSettings group = groups.get(request.group());
        return group != null && readsInZone(group) && !request.inspectsReplica()
                ? new Route(request, member, queue)
                : null;
    }

    private final class Route implements ZoneRoute {
        private final long lastReset;
        private final PullRequest request;
        private final GroupQueue reader;
        private final @Nullable String expression;

        private Route(PullRequest request, @Nullable ConsumerMember member, QueueId queue) {
            SubscriptionData registered =
                    member == null ? null : member.subscriptions().get(request.topic());
            this.request = request;
            this.lastReset = offsets.lastReset(request.group(), queue);
            this.reader = new GroupQueue(request.group(), queue);
            this.expression = request.subscription() != null || registered == null
                    ? request.subscription()
                    : registered.subString();
        }

        @Override
        public void read(ReadSpan span) {
            if (leadership.current().leading()) {
                reported.servedHere(reader, span);
            } else if (!self.zone().isEmpty()) {
                ZoneRead read = new ZoneRead(request.group(), request.topic(), reader.queue(), lastReset, span);
                self.served().add(read, savesNoOffsets.test(request.group()));
            }
        }

        @Override
        public void refused(WaitCause cause, String detail) {
            if (!leadership.current().leading() && !self.zone().isEmpty()) {
                self.served().add(new ZoneReport.Refusal(request.group(), request.topic(), cause, detail));
            }
        }

        private boolean isAtFollowerInZone() {
            return !leadership.current().leading() && self.zone().equals(request.zone());
        }

        @Override
        public boolean admit(boolean isRewound) {
            if (!isAtFollowerInZone()) {
                return true;
            }
            self.pulled();
            Expected next = expected.get(reader);
            boolean continues =
                    !isRewound && (next == null || next.equals(new Expected(request.queueOffset(), expression)));
            if (continues || !self.isCurrent() || savesNoOffsets.test(request.group())) {
                return true;
            }
            expected.remove(reader);
            return false;
        }

        @Override
        public long limitWait(long millis) {
            return isAtFollowerInZone() && !self.isCurrent() ? Math.min(millis, STALE_WAIT_MILLIS) : millis;
        }

        @Override
        public PullResult direct(PullResult result, boolean needsLeader) {
            countIfCrossZone(result);
            boolean mayUseFollower = !needsLeader && !request.forwarded();
            int follower =
                    !mayUseFollower ? 0 : leadership.current().leading() ? followerAfter(result) : selfAfter(result);
            if (follower != 0 && !leadership.current().leading()) {
                expected.put(reader, new Expected(result.nextOffset(), expression));
            } else {
                expected.remove(reader);
            }
            return follower == 0 ? result : result.withNextPullOn(follower);
        }

        /** The leader keeps a consumer until it has delivered messages, because only a read notes a start or a seek. */
        private int followerAfter(PullResult result) {
            String zone = request.zone();
            return zone != null && !zone.equals(self.zone()) && result.status() == PullResult.Status.FOUND
                    ? followers.in(zone, request.queueId())
                    : 0;
        }

        private int selfAfter(PullResult result) {
            boolean goesOn = switch (result.status()) {
                case FOUND, NO_NEW_MESSAGE, NO_MATCH -> true;
                case OFFSET_MOVED, OFFSET_RESET, AFTER_LOSS, NUMBER_ONLY -> false;
            };
            return goesOn && isAtFollowerInZone() && self.isCurrent() ? self.brokerId() : 0;
        }

        private void countIfCrossZone(PullResult result) {
            byte[] records = result.records();
            if (records != null && (request.forwarded() || !self.zone().equals(request.zone()))) {
                traffic.deliveredOutOfZone(request.topic(), request.group(), records.length);
            }
        }
    }
}
