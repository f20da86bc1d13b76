package io.triadmq.broker.service.messaging.pull;

import io.triadmq.broker.config.PullConfig;
import io.triadmq.broker.service.access.quota.Allowance;
import io.triadmq.broker.service.access.quota.Direction;
import io.triadmq.broker.service.access.quota.QuotaLimiter;
import io.triadmq.broker.service.messaging.consume.GroupReads;
import io.triadmq.broker.service.messaging.consume.PullRequest;
import io.triadmq.broker.service.messaging.consume.PullResult;
import io.triadmq.broker.service.messaging.filter.FilterSyntaxException;
import io.triadmq.broker.service.messaging.group.ClientSession;
import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.messaging.group.GroupMembership;
import io.triadmq.broker.service.messaging.group.TopicFilter;
import io.triadmq.broker.service.messaging.stale.StaleOffsetGuard;
import io.triadmq.broker.service.messaging.start.StartChooser;
import io.triadmq.broker.service.messaging.zone.ZoneRoute;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.protocol.body.ConsumeType;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.internal.WaitCause;
import io.triadmq.protocol.message.SystemTopic;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Validates pulls, saves the offsets that come with them, and hands them to the {@link PullProcessor}. Runs on every node.
 *
 * <p>A follower may be behind, so it reports {@link Outcome.NotLeader} instead of a refusal that depends on replicated state. The
 * caller then forwards the pull to the leader. Thread-safe; never blocks.
 */
public final class PullService {
    /** A stock broker's limit for one response. */
    private static final int DEFAULT_BYTES = 256 * 1024;

    /** A larger response only delays the responses on other connections. */
    private static final int MAX_BYTES = 1024 * 1024;

    /** Bounds the cost of one pull. A larger batch saves nothing. */
    private static final int MAX_MESSAGES = 1024;

    /** Clients time out after 30 seconds. */
    private static final long MAX_WAIT_MILLIS = 20_000;

    private final GroupTable groups;
    private final ConsumerOffsets consumerOffsets;
    private final Leadership leadership;
    private final GroupMembership membership;
    private final ConsumeChecks checks;
    private final PullSelections selections;
    private final ReadGate.Source gates;
    private final PullProcessor processor;
    private final OffsetCommitter offsets;
    private final GroupReads groupReads;
    private final StaleOffsetGuard guard;
    private final StartChooser starts;
    private final QuotaLimiter quotas;
    private final ZoneRoute.Source zones;
    private final BiConsumer<ConsumerMember, TopicSettings> memberPulls;
    private final long longestWaitMillis;
    private final StaleOffsetGuard.PullReader<Selection> reader = this::start;

    /** @param memberPulls learns of each valid pull of a member; must not block */
    public PullService(
            GroupTable groups,
            ConsumerOffsets consumerOffsets,
            Leadership leadership,
            GroupMembership membership,
            ConsumeChecks checks,
            ReadSelection selection,
            PullProcessor processor,
            OffsetCommitter offsets,
            GroupReads groupReads,
            StaleOffsetGuard guard,
            StartChooser starts,
            QuotaLimiter quotas,
            ZoneRoute.Source zones,
            BiConsumer<ConsumerMember, TopicSettings> memberPulls,
            PullConfig config) {
        this.groups = groups;
        this.consumerOffsets = consumerOffsets;
        this.leadership = leadership;
        this.membership = membership;
        this.checks = checks;
        this.selections = selection.selections();
        this.gates = selection.gates();
        this.processor = processor;
        this.offsets = offsets;
        this.groupReads = groupReads;
        this.guard = guard;
        this.starts = starts;
        this.quotas = quotas;
        this.zones = zones;
        this.memberPulls = memberPulls;
        this.longestWaitMillis =
                config.longPolling() ? MAX_WAIT_MILLIS : config.shortPolling().toMillis();
    }

    /**
     * Returns the topic's epoch, which tells it from an earlier topic of the same name; null if there is no such topic.
     */
    public @Nullable String epochOf(String topic) {
        return guard.epochOf(topic);
    }

    /** Whether a follower must forward the pull, because the client knows the topic by another epoch. */
    public boolean needsLeader(String topic, @Nullable String epoch) {
        return guard.needsLeader(topic, epoch);
    }

    /** Whether any consumer group has lanes. */
    public boolean areLanesInUse() {
        return groups.lanes().areInUse();
    }

    /** Returns the refusal if this node's {@code brokerPermission} forbids reads; otherwise null. */
    public <T> @Nullable Outcome<T> readRestriction() {
        return checks.readRestriction();
    }

    /** @param done called at most once, on any thread; not at all when the session ends first */
    public void pull(ClientSession session, PullRequest request, Consumer<Outcome<PullResult>> done) {
        Outcome<PullResult> restricted = readRestriction();
        if (restricted != null) {
            done.accept(restricted);
            return;
        }
        if (leadership.isStalledFollower()) {
            done.accept(new Outcome.NotLeader<>(leadership.current().leaderAddress()));
            return;
        }
        if (request.maxMessages() < 1) {
            done.accept(Outcome.refused(
                    Cause.INVALID_REQUEST, "maxMsgNums is " + request.maxMessages() + ", expected 1 or more"));
            return;
        }
        ConsumerMember member = membership.memberOn(session, request.group());
        TopicSettings topic;
        Selection wanted;
        try {
            topic = checks.check(request.group(), request.topic(), request.queueId());
        } catch (RefusedException e) {
            done.accept(ifLeading(e.outcome()));
            return;
        }
        try {
            wanted = select(request, member);
        } catch (RefusedException e) {
            groupReads
                    .waits()
                    .refused(request.group(), topic.name(), WaitCause.REFUSED, String.valueOf(e.getMessage()));
            done.accept(ifLeading(e.outcome()));
            return;
        }
        if (member == null && request.fromMember() && !request.forwarded()) {
            membership.pulledUnregistered(session, request.group());
        }
        if (wanted == null) {
            done.accept(Outcome.refused(
                    Cause.NO_SUBSCRIPTION,
                    "the subscription of consumer group " + request.group() + " to " + request.topic()
                            + " is not known on this connection; pull again after the next heartbeat"));
            return;
        }
        if (member != null) {
            memberPulls.accept(member, topic);
        }
        guard.admitPull(session, request, member, new QueueId(topic.id(), request.queueId()), wanted, reader, done);
    }

    /** Returns null while the consumer's subscription is unknown. */
    private @Nullable Selection select(PullRequest request, @Nullable ConsumerMember member) {
        selections.requireSupported(request.expressionType());
        if (member != null && member.messageModel() == MessageModel.BROADCASTING) {
            GroupSettings group = groups.get(request.group());
            if (group != null && !group.consumeBroadcastEnable()) {
                throw new RefusedException(
                        Cause.FORBIDDEN,
                        "the consumer group[" + request.group() + "] can not consume by broadcast way");
            }
        }
        try {
            return selections.of(request, member);
        } catch (FilterSyntaxException e) {
            throw new RefusedException(Cause.INVALID_FILTER, String.valueOf(e.getMessage()));
        }
    }

    /** Serves a pull whose offset has passed the {@link StaleOffsetGuard}. */
    private void start(
            ClientSession session,
            PullRequest request,
            @Nullable ConsumerMember member,
            QueueId queue,
            Selection wanted,
            OptionalLong pendingReset,
            Consumer<Outcome<PullResult>> done) {
        boolean isRewound = member != null && isRewound(request, member, queue);
        ZoneRoute route = zones.routeOf(request, member, queue);
        if (route != null && !route.admit(isRewound)) {
            done.accept(Outcome.done(guard.pullAgainOnLeader(request, queue)));
            return;
        }
        if (member != null && isRewound) {
            groupReads.recordBackwardSeek(request.group(), queue, member.clientId());
        }
        Allowance allowance = request.group().equals(SystemTopic.ADMIN_GROUP)
                ? quotas.browsing(request.user(), request.topic())
                : quotas.allowance(Direction.CONSUME, request.user(), request.topic());
        ReadGate gate = gateOf(session, request, member);
        long waitMillis = Math.min(request.suspendMillis(), longestWaitMillis);
        Pull pull = new Pull(
                processor,
                session,
                request.group(),
                request.topic(),
                queue,
                request.queueOffset(),
                new Pull.Origin(request.lastReset(), mayOmitStart(request), request.inspectsReplica(), route),
                wanted.within(groups.lanes(), request.group(), request.topic()),
                gate,
                new Pull.Size(
                        allowance.capMessages(Math.min(request.maxMessages(), MAX_MESSAGES)),
                        allowance.capBytes(
                                request.maxBytes() <= 0 ? DEFAULT_BYTES : Math.min(request.maxBytes(), MAX_BYTES))),
                processor.deadlineAfter(route == null ? waitMillis : route.limitWait(waitMillis)),
                allowance.charging(
                        (quota, result) -> quota.chargeRecords(result.records()),
                        route == null ? done : directed(route, gate, done)));
        if (pendingReset.isPresent()) {
            // Save first that the group has followed the reset. Otherwise its next pull would be sent back again.
            offsets.commitNow(
                    session, commit(request, member, pendingReset.getAsLong()), saved -> read(pull, allowance, done));
            return;
        }
        if (mayStartLate(session, request, queue)) {
            processor.startNoLaterThan(
                    pull,
                    () -> starts.byDefault(request.group(), request.topic(), queue),
                    () -> read(pull, allowance, done));
            return;
        }
        if (lacksOffset(request, queue) && starts.mayBeFirstPullAtEnd(session, request)) {
            processor.startNoLaterThan(
                    pull,
                    () -> starts.beforeFirstPull(request.group(), request.topic(), queue),
                    () -> read(pull, allowance, done));
            return;
        }
        if (request.commitOffset() >= 0) {
            offsets.commit(session, commit(request, member, request.commitOffset()));
        }
        read(pull, allowance, done);
    }

    /** A follower would only forward the pulls that a rollout's gate watches. */
    private static Consumer<Outcome<PullResult>> directed(
            ZoneRoute route, ReadGate gate, Consumer<Outcome<PullResult>> done) {
        return outcome -> done.accept(outcome.map(result -> route.direct(result, gate.restricts() || gate.counts())));
    }

    /** Up to version 2.1.0, Go's push consumer commits nothing in a queue until it has consumed a message there. */
    private static boolean mayOmitStart(PullRequest request) {
        return request.client() == PullRequest.ClientKind.GO;
    }

    /** TriadMQ's client names its consumer group when it asks for a start, so this applies to stock clients. */
    private boolean mayStartLate(ClientSession session, PullRequest request, QueueId queue) {
        return request.follows() == PullRequest.UNTRACKED
                && request.commitOffset() < 0
                && starts.startsAtPresentEnd(session, request)
                && consumerOffsets.get(request.group(), queue).isEmpty();
    }

    /** Whether a stock client pulls without a commit, and its consumer group has no offset in the queue. */
    private boolean lacksOffset(PullRequest request, QueueId queue) {
        return request.follows() == PullRequest.UNTRACKED
                && request.commitOffset() < 0
                && consumerOffsets.get(request.group(), queue).isEmpty();
    }

    private ReadGate gateOf(ClientSession session, PullRequest request, @Nullable ConsumerMember onSession) {
        if (request.group().equals(SystemTopic.ADMIN_GROUP)) {
            return ReadGate.BROWSING;
        }
        ConsumerMember member = onSession == null && request.savedBy() != null
                ? membership.member(request.group(), request.savedBy())
                : onSession;
        // A member that has reconnected can pull for 30 s before its next heartbeat.
        boolean isOutsider = member == null && !request.fromMember() && membership.hasHeartbeat(session);
        if (isOutsider) {
            return ReadGate.OPEN;
        }
        String expression = request.subscription();
        TopicFilter requested = expression == null ? null : TopicFilter.of(request.expressionType(), expression);
        return gates.forPull(request.group(), request.topic(), member, requested);
    }

    /** The quota is checked last, so that a throttled consumer still saves its offset. */
    private void read(Pull pull, Allowance allowance, Consumer<Outcome<PullResult>> done) {
        try {
            allowance.require();
        } catch (RefusedException overQuota) {
            groupReads.waits().refused(pull.consumerGroup(), pull.topic(), WaitCause.QUOTA, WaitCause.QUOTA.meaning());
            ZoneRoute route = pull.origin().zoneRoute();
            if (route != null) {
                route.refused(WaitCause.QUOTA, WaitCause.QUOTA.meaning());
            }
            done.accept(overQuota.outcome());
            return;
        }
        processor.start(pull);
    }

    /** For an outcome that only the leader may give. */
    private Outcome<PullResult> ifLeading(Outcome<PullResult> outcome) {
        Leadership.View view = leadership.current();
        return view.leading() ? outcome : new Outcome.NotLeader<>(view.leaderAddress());
    }

    /** Only pull consumers can seek. TriadMQ's client marks a seek when it saves, so this applies to stock clients. */
    private boolean isRewound(PullRequest request, ConsumerMember member, QueueId queue) {
        return member.consumeType() == ConsumeType.CONSUME_ACTIVELY
                && request.lastReset() < 0
                && request.queueOffset()
                        < consumerOffsets.get(request.group(), queue).orElse(0);
    }

    private static OffsetCommitter.Commit commit(PullRequest request, @Nullable ConsumerMember member, long offset) {
        return new OffsetCommitter.Commit(
                request.group(),
                request.topic(),
                request.queueId(),
                offset,
                member == null ? request.savedBy() : member.clientId());
    }
}
