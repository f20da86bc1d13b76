package io.triadmq.broker.service.messaging.rollout;

import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.messaging.group.Coverage;
import io.triadmq.broker.service.messaging.group.GroupMembership;
import io.triadmq.broker.service.messaging.group.Interest;
import io.triadmq.broker.service.messaging.group.TopicFilter;
import io.triadmq.broker.service.messaging.pull.ReadGate;
import io.triadmq.broker.service.messaging.pull.Selection;
import io.triadmq.broker.service.messaging.rollout.ReservedMessages.Difference;
import io.triadmq.broker.service.messaging.rollout.ReservedMessages.Matcher;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.protocol.body.SubscriptionData;
import io.triadmq.protocol.message.SystemTopic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stops a pull or a pop before the first message that only members with a wider subscription want. No timeout opens the
 * gate while such a member is connected. The gate is asked again at each read, also for a long poll. Runs on every
 * node. Thread-safe.
 *
 * <p>During a rolling deployment, a consumer group can have wider members, whose subscription takes more messages, and
 * narrower ones. A message that only the wider members want is reserved for them. Without the gate, a narrower member
 * would pass it over: filter it out, and move the shared offset past it.
 */
public final class RolloutGates implements ReadGate.Source {
    private final Leadership leadership;
    private final GroupMembership membership;
    private final RolloutTracker tracker;
    private final PassedOverCounter counter;
    private final RolloutMonitor monitor;
    private final ReservedMessages reserved;
    private final ConsumeQueueIndex index;
    private final ConsumerOffsets offsets;

    public RolloutGates(
            Leadership leadership,
            GroupMembership membership,
            RolloutTracker tracker,
            PassedOverCounter counter,
            RolloutMonitor monitor,
            ReservedMessages reserved,
            ConsumeQueueIndex index,
            ConsumerOffsets offsets) {
        this.leadership = leadership;
        this.membership = membership;
        this.tracker = tracker;
        this.counter = counter;
        this.monitor = monitor;
        this.reserved = reserved;
        this.index = index;
        this.offsets = offsets;
    }

    @Override
    public ReadGate forPull(
            String group, String topic, @Nullable ConsumerMember member, @Nullable TopicFilter requested) {
        return isIndependent(member) ? ReadGate.OPEN : new Gate(group, topic, member, requested, /* pops= */ false);
    }

    @Override
    public ReadGate forPop(String group, String topic, @Nullable ConsumerMember member, TopicFilter requested) {
        return isIndependent(member) ? ReadGate.OPEN : new Gate(group, topic, member, requested, /* pops= */ true);
    }

    private static boolean isIndependent(@Nullable ConsumerMember member) {
        return member != null && Interest.kindOf(member) == Interest.Kind.INDEPENDENT;
    }

    /** Judges a request by its member's subscription at the time of the request. */
    private final class Gate implements ReadGate {
        private final String group;
        private final String topic;
        private final @Nullable ConsumerMember member;
        private final @Nullable TopicFilter registered;
        private final @Nullable TopicFilter requested;
        private final boolean pops;

        Gate(
                String group,
                String topic,
                @Nullable ConsumerMember member,
                @Nullable TopicFilter requested,
                boolean pops) {
            SubscriptionData subscription =
                    member == null ? null : member.subscriptions().get(topic);
            this.group = group;
            this.topic = topic;
            this.member = member;
            this.registered = subscription == null ? null : TopicFilter.of(subscription);
            this.requested = requested;
            this.pops = pops;
        }

        /** The leader counts the messages that are passed over, and must see which members wait, start and pull. */
        @Override
        public boolean needsLeader() {
            Leadership.View view = leadership.current();
            return !view.leading()
                    && view.leaderAddress() != null
                    && (counts()
                            || restricts()
                            || tracker.joinedWithUnknownStartAt(group, topic).isPresent()
                            || !membership.coverage(group).displacingMembers().isEmpty());
        }

        @Override
        public boolean restricts() {
            return !differences().isEmpty();
        }

        @Override
        public long firstReserved(QueueId queue, long from, long to) throws IOException {
            List<Difference> differences = differences();
            long first = differences.isEmpty() ? to : firstUnfinished(queue, from);
            if (first >= to) {
                return to;
            }
            Matcher matcher = matcherOf(differences);
            for (IndexRow row : index.scan(queue, first, Math.toIntExact(to - first))) {
                if (row.queueOffset() < to && matcher.isReserved(queue, row)) {
                    reportWait();
                    return row.queueOffset();
                }
            }
            return to;
        }

        /** A member that is late in releasing its queue may still wait at a message that a wider member has finished. */
        private long firstUnfinished(QueueId queue, long from) {
            return Math.max(from, offsets.get(group, queue).orElse(0));
        }

        @Override
        public boolean isReserved(QueueId queue, IndexRow row) throws IOException {
            List<Difference> differences = differences();
            boolean found = !differences.isEmpty() && matcherOf(differences).isReserved(queue, row);
            if (found) {
                reportWait();
            }
            return found;
        }

        /** Without a filter, the request stops at every message until its heartbeat comes. That is no reason to displace members. */
        private void reportWait() {
            boolean holdsQueue =
                    member == null ? !pops && requested != null && !SystemTopic.isRetry(topic) : !member.pops();
            if (holdsQueue) {
                monitor.narrowerMemberWaits(group);
            }
            if (holdsQueue || pops) {
                tracker.readerStopped(group);
            }
        }

        @Override
        public void asksFor(QueueId queue, long offset) {
            if (member != null && membership.coverage(group).displacingMembers().contains(member.clientId())) {
                monitor.widerMemberPulls(group, member.clientId(), queue, offset);
            }
        }

        private Matcher matcherOf(List<Difference> differences) {
            return SystemTopic.isRetry(topic)
                    ? reserved.inRetries(group, differences)
                    : reserved.inTopic(group, differences);
        }

        /**
         * Compares the request's filter with those of the connected members, and with the filters in the log. The
         * latter outlast their members for a grace period.
         */
        private List<Difference> differences() {
            Coverage members = membership.coverage(group);
            Map<String, TopicRollout> rollouts = tracker.of(group);
            if (SystemTopic.isRetry(topic)) {
                return members.isUniform() && rollouts.isEmpty() ? List.of() : inAllTopics(members, rollouts);
            }
            // A pull without a heartbeat may be from a consumer with assigned queues, which never sends one.
            boolean compared = member != null || pops || members.hasNarrowerMember(topic);
            TopicFilter connected = compared ? members.widestFilter(topic) : null;
            TopicRollout rollout = rollouts.get(topic);
            TopicFilter replicated = rollout == null ? null : rollout.covering();
            if (!isNarrowerThan(connected) && !isNarrowerThan(replicated)) {
                return List.of();
            }
            return Stream.concat(Stream.ofNullable(connected), Stream.ofNullable(replicated))
                    .filter(this::isNarrowerThan)
                    .distinct()
                    .map(wider -> new Difference(topic, wider, requested != null ? requested : registered))
                    .toList();
        }

        private List<Difference> inAllTopics(Coverage members, Map<String, TopicRollout> rollouts) {
            Map<String, TopicFilter> own = member == null ? Map.of() : new Interest(member).filters();
            List<Difference> found = new ArrayList<>();
            members.coveringFilters().forEach((name, wider) -> found.add(new Difference(name, wider, own.get(name))));
            rollouts.forEach((name, rollout) -> {
                if (rollout.covering() != null) {
                    found.add(new Difference(name, rollout.covering(), own.get(name)));
                }
            });
            return found.stream()
                    .filter(each -> each.narrower() == null || each.wider().exceeds(each.narrower()))
                    .distinct()
                    .toList();
        }

        /** A gRPC consumer's registration can be minutes older than its request, so either may be the wider one. */
        private boolean isNarrowerThan(@Nullable TopicFilter widest) {
            if (widest == null || (requested != null && requested.covers(widest))) {
                return false;
            }
            TopicFilter own = registered != null ? registered : requested;
            return own == null || widest.exceeds(own);
        }

        @Override
        public boolean counts() {
            TopicRollout rollout = tracker.of(group).get(topic);
            TopicFilter own = requested != null ? requested : registered;
            return rollout != null
                    && rollout.wanted().stream().anyMatch(each -> own == null || !own.covers(each.filter()));
        }

        @Override
        public void filteredOut(QueueId queue, long from, long to, Selection reader) throws IOException {
            TopicRollout rollout = tracker.of(group).get(topic);
            if (rollout != null && counts()) {
                long uncounted = Math.max(
                        firstUnfinished(queue, from), rollout.passedOver().countedUpTo(queue.number()));
                counter.count(group, topic, queue, uncounted, to, reader);
            }
        }

        @Override
        public void dropped(QueueId queue, long offset, Selection reader) throws IOException {
            TopicRollout rollout = tracker.of(group).get(topic);
            if (rollout != null && rollout.topicId() == queue.topicId()) {
                counter.count(group, topic, queue, offset, offset + 1, reader);
            }
        }
    }
}
