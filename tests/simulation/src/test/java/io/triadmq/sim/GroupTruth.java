package io.triadmq.sim;

import io.triadmq.protocol.deadletter.DeadLetterState;
import io.triadmq.protocol.explain.GroupState;
import io.triadmq.protocol.explain.GroupStory;
import io.triadmq.protocol.explain.MessageRef;
import io.triadmq.protocol.explain.NextStep;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.sim.Consumers.Style;
import io.triadmq.sim.Oracle.Reader;
import io.triadmq.sim.Oracle.Sent;
import io.triadmq.sim.Violation.Kind;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Compares what {@code explain} says about a message in one consumer group with the calls of that consumer group's listeners. */
final class GroupTruth {
    private static final Set<GroupState> UNSURE = EnumSet.of(
            GroupState.PASSED,
            GroupState.COMMITTED,
            GroupState.ACKNOWLEDGED,
            GroupState.FILTER_CONFLICT,
            GroupState.BROADCAST,
            GroupState.UNKNOWN);

    /** The default of a concurrent consumer, which then counts the call as failed. */
    private static final Duration CONSUME_TIMEOUT = Duration.ofMinutes(15);

    /** Why an answer is wrong. */
    record Objection(Kind kind, String text) {}

    /** The calls with the message, also those before an undelete under this name. */
    final List<Call> calls;

    private final Oracle oracle;
    private final Leaders leaders;
    private final Reader reader;
    private final Sent message;
    private final ExplainJudge.Span span;

    GroupTruth(Oracle oracle, Leaders leaders, Reader reader, Sent message, ExplainJudge.Span span) {
        this.oracle = oracle;
        this.leaders = leaders;
        this.reader = reader;
        this.message = message;
        this.span = span;
        this.calls = message.calls.stream().filter(call -> isOwn(call.reader)).toList();
    }

    /** An undelete under another name adds a number to the name. */
    private boolean isOwn(Reader other) {
        return other.equals(reader) || (reader.wasDeleted && reader.name.startsWith(other.name + "-"));
    }

    /** Whether the answer leaves open what the consumer group has done with the message. */
    static boolean isUnsure(GroupStory line) {
        return UNSURE.contains(line.state()) || line.mayBeProcessed();
    }

    static boolean givesUp(Call call) {
        return call.outcome == Call.Outcome.EXHAUSTED
                || call.outcome == Call.Outcome.REJECTED
                || (call.hasFailed() && call.reader.skippable.contains(call.message.id));
    }

    /**
     * Empty if the answer may be true, and its advice is safe.
     *
     * @param found where the answer has found the message
     */
    Optional<Objection> objectionTo(MessageRef found, GroupStory line) {
        return objectionToState(found, line).or(() -> objectionToAdvice(line));
    }

    private Optional<Objection> objectionToState(MessageRef found, GroupStory line) {
        return switch (line.state()) {
            case DONE -> unless(wasHandledBefore(span.ended() + 1), Kind.FALSE_DONE, "no listener has finished it");
            case FILTERED, PASSED_OVER ->
                cause(wasExcluded(), "every filter takes it").or(() -> ifDelivered(line));
            case OTHER_LANE, LANE_MISSING -> cause(/* exists= */ false, "it has no lanes");
            case FILTER_CONFLICT -> cause(wasExcluded(), "every filter takes it");
            case STARTED_AFTER ->
                cause(reader.startsAtEnd || message.expired, "the consumer group starts at the first message")
                        .or(() -> ifDelivered(line));
            case RESET_PAST ->
                cause(reader.offsetsMovedUntil >= 0, "nobody has moved its offsets")
                        .or(() -> ifDelivered(line));
            case DEAD_LETTER, PURGED ->
                unless(
                                calls.stream().anyMatch(GroupTruth::givesUp) || allowsTimeout(),
                                Kind.FALSE_GIVEN_UP,
                                "no listener has given it up")
                        .or(() -> ifHandledSince(line));
            case SKIPPED ->
                unless(reader.skippable.contains(message.id), Kind.FALSE_GIVEN_UP, "no operator has skipped it")
                        .or(() -> ifHandledSince(line));
            case FAILING, RETRYING ->
                cause(calls.stream().anyMatch(Call::hasFailed) || allowsTimeout(), "no call has failed");
            case BROADCAST -> cause(reader.style == Style.BROADCASTING, "no member broadcasts");
            case TTL_EXPIRED, DONE_OR_EXPIRED -> cause(false, "the message has no time to live");
            case DROPPED -> cause(false, "no listener drops messages");
            case ACKNOWLEDGED -> cause(false, "no member is RocketMQ's");
            case COMMITTED -> cause(reader.pulls, "no member is a pull consumer");
            case PAUSED -> cause(false, "nobody has paused the consumer group");
            case BLOCKED -> objectionToBlocker(found, line);
            // These say only that the message is not committed.
            case WAITING, NO_MEMBER, UNREADABLE, ROLLOUT, BARRIER, IN_PROGRESS -> {
                oracle.allow(Allowance.EXPLAIN_UNCHECKED_STATE);
                yield Optional.empty();
            }
            // These claim nothing, and count as unsure.
            case PASSED, UNKNOWN -> Optional.empty();
        };
    }

    /** The consumer group keeps an order, the blocker comes earlier in that order, and a listener has not finished the blocker. */
    private Optional<Objection> objectionToBlocker(MessageRef found, GroupStory line) {
        MessageRef named = line.blocker();
        oracle.exercised.add(Guarantee.EXPLAINED_BLOCKER);
        if (reader.style != Style.ORDERLY && !reader.hasOrderPerKey) {
            return cause(false, "the consumer group keeps no order");
        }
        if (named == null) {
            return cause(oracle.messages.stream().anyMatch(it -> it.expired), "it names no blocker");
        }
        if (!precedes(named, found) && !(line.letter() == DeadLetterState.RESENT && sharesRetryQueue(named, found))) {
            return cause(false, "the blocker " + named + " is not before it in its queue");
        }
        if (reader.hasOrderPerKey && !Objects.equals(named.shardingKey(), found.shardingKey())) {
            return cause(false, "the blocker " + named + " has another key");
        }
        Sent blocker = oracle.byMessageId.get(named.id());
        List<Call> blockerCalls = blocker == null ? List.of() : blocker.callsOf(reader);
        return cause(
                blockerCalls.stream().anyMatch(this::blocksDuringQuestion)
                        || oracle.allows(Allowance.EXPLAIN_ABANDONED_BLOCKER, mayBeAbandoned(blocker)),
                "no listener holds the blocker " + named + ", with the calls " + blockerCalls);
    }

    private static boolean precedes(MessageRef blocker, MessageRef found) {
        return blocker.topic().equals(found.topic())
                && blocker.brokerName().equals(found.brokerName())
                && blocker.queueId() == found.queueId()
                && blocker.queueOffset() < found.queueOffset();
    }

    /** A resent dead letter waits in the consumer group's retry topic. The answer does not give its offset there. */
    private boolean sharesRetryQueue(MessageRef blocker, MessageRef found) {
        return calls.stream().anyMatch(GroupTruth::givesUp)
                && blocker.topic().equals(SystemTopic.retryTopic(reader.name))
                && blocker.brokerName().equals(found.brokerName())
                && !blocker.id().equals(found.id());
    }

    /** An orderly listener's batch blocks as a whole, and an answer names the batch's first message. */
    private boolean blocksDuringQuestion(Call call) {
        if (call.grant.equals(Call.Grant.NONE)) {
            return isUnfinished(call);
        }
        return oracle.messages.stream()
                .flatMap(other -> other.calls.stream())
                .filter(other -> other.member.equals(call.member) && other.grant.equals(call.grant))
                .filter(other -> other.queue().equals(call.queue()))
                .anyMatch(this::isUnfinished);
    }

    /**
     * Whether the call ran during the question, or had failed and no later call had finished its message before the question. An orderly
     * consumer's queue stays blocked if only a resent copy has been finished.
     */
    private boolean isUnfinished(Call call) {
        return call.ended >= span.began()
                || (call.hasFailed()
                        && call.message.callsOf(reader).stream()
                                .filter(later -> reader.style != Style.ORDERLY
                                        || later.queue().equals(call.queue()))
                                .noneMatch(later -> later.began >= call.ended && isHandledBefore(later, span.began())));
    }

    /** A lease outlasts a lost response, a lost acknowledgement and its member. The last report of a member that is silent stands. */
    private boolean mayBeAbandoned(@Nullable Sent blocker) {
        long since = blocker == null ? 0 : blocker.began;
        return reader.memberFaultUntil >= since
                || leaders.hadNetworkFaultSince(since)
                || (reader.style == Style.SHARED && leaders.anyChangedSince(since));
    }

    private Optional<Objection> objectionToAdvice(GroupStory line) {
        boolean deliversAgain = line.next() == NextStep.RESEND || line.next() == NextStep.REWIND;
        boolean repeats = deliversAgain && wasHandledBefore(span.began());
        return unless(!repeats || line.next().mayRepeatEffects(), Kind.UNSAFE_ADVICE, "a listener has handled it");
    }

    private Optional<Objection> ifDelivered(GroupStory line) {
        boolean delivered = callsSinceCreation().stream().anyMatch(call -> call.began < span.began());
        return unless(!delivered || line.mayBeProcessed(), Kind.FALSE_LEFT_OUT, "a listener got it");
    }

    private Optional<Objection> ifHandledSince(GroupStory line) {
        // Without a leader, no node can record that it has served a message again.
        boolean unrecorded = calls.stream()
                .filter(call -> isHandledBefore(call, span.began()))
                .allMatch(call -> leaders.hadNoneAt(call.queue().brokerName(), call.began));
        return unless(
                !wasHandledLast()
                        || line.mayBeProcessed()
                        || oracle.allows(Allowance.EXPLAIN_UNRECORDED_READ, unrecorded),
                Kind.FALSE_GIVEN_UP,
                "a listener has handled it since");
    }

    /** Whether a listener has handled the message before the question, and no call has given it up since. */
    boolean wasHandledLast() {
        long givenUp = calls.stream()
                .filter(GroupTruth::givesUp)
                .mapToLong(call -> call.ended)
                .max()
                .orElse(-1);
        return calls.stream().anyMatch(call -> call.ended > givenUp && isHandledBefore(call, span.began()));
    }

    /** A consumer group that is created after a deletion is a new one, although it has the same name. */
    private List<Call> callsSinceCreation() {
        return calls.stream().filter(call -> call.began > reader.existsSince).toList();
    }

    private boolean wasHandledBefore(long time) {
        return calls.stream().anyMatch(call -> isHandledBefore(call, time));
    }

    private static boolean isHandledBefore(Call call, long time) {
        return call.outcome == Call.Outcome.DONE && call.ended < time;
    }

    private boolean wasExcluded() {
        return !Oracle.FILTER.contains(message.tag())
                && oracle.readers.stream().anyMatch(other -> isOwn(other) && other.hasFiltered);
    }

    private boolean allowsTimeout() {
        return oracle.allows(Allowance.EXPLAIN_TIMED_OUT_ATTEMPT, mayHaveTimedOut());
    }

    /** An attempt also fails without a listener's failure: if its lease runs out, or if its process is suspended in a call. */
    private boolean mayHaveTimedOut() {
        if (reader.style == Style.SHARED) {
            boolean disturbed = Math.max(reader.memberFaultUntil, reader.membersChanged) >= message.began
                    || leaders.hadNetworkFaultSince(message.began);
            List<PopResponses.Counts> responses = oracle.readers.stream()
                    .filter(this::isOwn)
                    .map(own -> oracle.popResponses.of(own, message))
                    .toList();
            return responses.stream().anyMatch(it -> it.lost > 0 || (it.received > 0 && disturbed))
                    || leaders.anyChangedSince(message.began);
        }
        return reader.style == Style.CONCURRENT && calls.stream().anyMatch(GroupTruth::isOverdue);
    }

    /** A process that has ended no longer knows its pauses. */
    private static boolean isOverdue(Call call) {
        long deadline = call.began + CONSUME_TIMEOUT.toNanos();
        return call.member.wasPausedAfter(deadline) || (call.batchEnded != Oracle.NEVER && call.batchEnded > deadline);
    }

    private static Optional<Objection> cause(boolean exists, String text) {
        return unless(exists, Kind.FALSE_STATE, text);
    }

    private static Optional<Objection> unless(boolean holds, Kind kind, String text) {
        return holds ? Optional.empty() : Optional.of(new Objection(kind, text));
    }
}
