package io.triadmq.broker.service.messaging.explain;

import io.triadmq.broker.service.messaging.filter.FilterSyntaxException;
import io.triadmq.broker.service.messaging.filter.PropertyFilters;
import io.triadmq.broker.service.messaging.filter.RecordProperties;
import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.messaging.group.TopicFilter;
import io.triadmq.broker.service.messaging.history.ReadDescription;
import io.triadmq.broker.service.messaging.history.ReadNotes;
import io.triadmq.broker.service.messaging.rollout.RolloutFacts;
import io.triadmq.broker.store.history.ReadHistory;
import io.triadmq.broker.store.history.ReadHistoryTable;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.state.Losses;
import io.triadmq.broker.store.state.MessageReader;
import io.triadmq.protocol.body.SubscriptionData;
import io.triadmq.protocol.explain.GroupState;
import io.triadmq.protocol.explain.GroupStory;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.TagExpression;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Explains the messages that a filter, a rollout, a start or a reset keeps from a consumer group. Thread-safe; reads from disk. */
public final class FilterVerdicts {
    private final ReadHistoryTable histories;
    private final MessageReader reader;
    private final ReadNotes reads;
    private final PropertyFilters propertyFilters;
    private final RolloutFacts rollouts;
    private final Losses losses;

    public FilterVerdicts(
            ReadHistoryTable histories,
            MessageReader reader,
            PropertyFilters propertyFilters,
            RolloutFacts rollouts,
            ReadNotes reads,
            Losses losses) {
        this.losses = losses;
        this.reads = reads;
        this.histories = histories;
        this.reader = reader;
        this.propertyFilters = propertyFilters;
        this.rollouts = rollouts;
    }

    /** Says how the consumer group got past a message. It is done only if the history shows that a listener's filter took the message. */
    GroupStory ofPassed(GroupMessage message) throws IOException {
        ReadHistory.Range range =
                histories.get(message.group(), message.queue()).at(message.offset());
        return switch (range.kind()) {
            // A loss may have taken the reads before this start.
            case BEFORE_START ->
                message.predatesLoss(losses)
                        ? message.is(GroupState.PASSED)
                        : message.is(GroupState.STARTED_AFTER).withTimeMillis(range.millis());
            case RESET_PAST -> message.is(GroupState.RESET_PAST).withTimeMillis(range.millis());
            case SOUGHT -> message.is(GroupState.COMMITTED);
            case READ, UNKNOWN ->
                reads.isBeyondLastRead(message.group(), message.queue(), message.offset())
                        ? message.is(GroupState.PASSED)
                        : ofRead(message, ReadDescription.decode(range.filter()));
        };
    }

    /** Whether the consumer group has begun to read after the message. It need not have committed an offset yet. */
    boolean isBeforeStart(GroupMessage message) {
        return histories
                        .get(message.group(), message.queue())
                        .at(message.offset())
                        .kind()
                == ReadHistory.Kind.BEFORE_START;
    }

    /** Whether an earlier leader has served a read that may have reached the message, and this leader has served none. */
    boolean isReadByEarlierLeader(GroupMessage message) {
        return !reads.hasServed(message.group(), message.queue())
                && histories
                                .get(message.group(), message.queue())
                                .at(message.offset())
                                .kind()
                        == ReadHistory.Kind.READ;
    }

    private GroupStory ofRead(GroupMessage message, ReadDescription read) throws IOException {
        List<TopicFilter> filters = read.filters();
        byte[] record = reader.read(message.queue(), List.of(message.row()));
        if (filters.isEmpty()
                || filters.stream().anyMatch(filter -> takes(filter, record).isEmpty())) {
            return message.is(GroupState.PASSED);
        }
        List<TopicFilter> excluding = filters.stream()
                .filter(filter -> !takes(filter, record).orElse(true))
                .toList();
        if (excluding.isEmpty()) {
            return message.is(ofTaken(message, read));
        }
        String expression = excluding.get(0).expression();
        if (excluding.size() < filters.size()) {
            return message.is(GroupState.FILTER_CONFLICT).withFilter(expression);
        }
        boolean missed =
                rollouts
                        .missedAt(
                                message.group(),
                                message.topic(),
                                message.queue().number(),
                                message.offset())
                        .stream()
                        .anyMatch(wanted -> takes(wanted, record).orElse(false));
        return message.is(missed ? GroupState.PASSED_OVER : GroupState.FILTERED)
                .withFilter(expression)
                .withNonNumber(nonNumberOf(excluding.get(0), record));
    }

    private GroupState ofTaken(GroupMessage message, ReadDescription read) {
        return switch (read.consumers()) {
            case CONFIRMING -> GroupState.DONE;
            case PULLING -> GroupState.COMMITTED;
            case UNREGISTERED -> hasHadListeners(message) ? GroupState.PASSED : GroupState.COMMITTED;
            case UNRECORDED -> ofUnrecordedConsumers(message);
        };
    }

    /** Release 0.6.0 did not record the kind of consumer, so the current members and the later reads stand in. */
    private GroupState ofUnrecordedConsumers(GroupMessage message) {
        if (reads.hasPullConsumer(message.group())) {
            return GroupState.COMMITTED;
        }
        return hasHadListeners(message) ? GroupState.DONE : GroupState.PASSED;
    }

    private boolean hasHadListeners(GroupMessage message) {
        return reads.hasPushConsumer(message.group())
                || histories.get(message.group(), message.queue()).ranges().stream()
                        .anyMatch(
                                range -> ReadDescription.decode(range.filter()).consumers()
                                        == ReadDescription.Consumers.CONFIRMING);
    }

    /** Says whether the filters of the current members keep an unread message from them; empty if they do not. */
    Optional<GroupStory> ofUnread(GroupMessage message, List<ConsumerMember> members) throws IOException {
        byte[] record = reader.read(message.queue(), List.of(message.row()));
        List<TopicFilter> filters = filtersOf(members, message.topic());
        if (members.isEmpty()
                || filters.stream().anyMatch(filter -> takes(filter, record).orElse(true))) {
            return Optional.empty();
        }
        TopicFilter reserving = rollouts.reserving(message.group(), message.topic());
        if (reserving != null && takes(reserving, record).orElse(false)) {
            return Optional.of(message.is(GroupState.ROLLOUT));
        }
        return filters.stream()
                .findFirst()
                .map(filter -> message.is(GroupState.FILTERED)
                        .withFilter(filter.expression())
                        .withNonNumber(nonNumberOf(filter, record))
                        .withMayBeProcessed(mayHaveTaken(message, record)));
    }

    /** Whether a current member would take the message after a reset; null without members, or if that cannot be evaluated. */
    @Nullable
    Boolean isWanted(GroupMessage message, List<ConsumerMember> members) throws IOException {
        byte[] record = reader.read(message.queue(), List.of(message.row()));
        List<Optional<Boolean>> answers = filtersOf(members, message.topic()).stream()
                .map(filter -> takes(filter, record))
                .toList();
        boolean unknown = members.isEmpty() || answers.contains(Optional.<Boolean>empty());
        return unknown ? null : answers.contains(Optional.of(true));
    }

    private static List<TopicFilter> filtersOf(List<ConsumerMember> members, String topic) {
        return members.stream()
                .flatMap(member -> Stream.ofNullable(member.subscriptions().get(topic)))
                .map(TopicFilter::of)
                .distinct()
                .toList();
    }

    /** Whether the last recorded read has a filter that takes the message. Its member may have got that far without a commit. */
    private boolean mayHaveTaken(GroupMessage message, byte[] record) {
        ReadHistory.Range range =
                histories.get(message.group(), message.queue()).at(message.offset());
        List<TopicFilter> filters = ReadDescription.decode(range.filter()).filters();
        return range.kind() == ReadHistory.Kind.READ
                && (filters.isEmpty()
                        || filters.stream()
                                .anyMatch(filter -> takes(filter, record).orElse(true)));
    }

    /** Whether narrower members stop at this row, because it is kept for a wider one. */
    boolean isReserved(GroupMessage message, IndexRow row, List<ConsumerMember> members) throws IOException {
        TopicFilter reserving = rollouts.reserving(message.group(), message.topic());
        if (reserving == null) {
            return false;
        }
        byte[] record = reader.read(message.queue(), List.of(row));
        return takes(reserving, record).orElse(false)
                && members.stream().anyMatch(member -> {
                    SubscriptionData subscription = member.subscriptions().get(message.topic());
                    return subscription == null
                            || !takes(TopicFilter.of(subscription), record).orElse(true);
                });
    }

    private @Nullable String nonNumberOf(TopicFilter filter, byte[] record) {
        try {
            return SubscriptionData.TAG.equals(filter.type())
                    ? null
                    : propertyFilters.nonNumberOf(filter.expression(), new RecordProperties().moveTo(record, 0));
        } catch (FilterSyntaxException e) {
            return null;
        }
    }

    /** Empty if the record is gone, or this node cannot evaluate the filter. */
    private Optional<Boolean> takes(TopicFilter filter, byte[] record) {
        if (record.length == 0) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    SubscriptionData.TAG.equals(filter.type())
                            ? TagExpression.parse(filter.expression())
                                    .matches(MessageProperties.get(
                                            MessageRecord.properties(record, 0), PropertyName.TAGS))
                            : propertyFilters.of(filter.expression()).takes(new RecordProperties().moveTo(record, 0)));
        } catch (FilterSyntaxException e) {
            return Optional.empty();
        }
    }
}
