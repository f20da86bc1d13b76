package io.triadmq.client.admin;

import io.triadmq.protocol.explain.GroupState;
import io.triadmq.protocol.explain.MessageRef;
import io.triadmq.protocol.explain.MessageState;
import io.triadmq.protocol.explain.MessageStory;
import io.triadmq.protocol.message.SystemTopic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Orders the messages of a search, and draws the conclusions that need more than one of them. */
final class Timeline {
    /** A send in one of these states has not changed the pending message of its name. */
    private static final Set<MessageState> WITHOUT_EFFECT =
            Set.of(MessageState.TRANSACTION_OPEN, MessageState.TRANSACTION_PARKED, MessageState.ROLLED_BACK);

    private Timeline() {}

    static List<MessageStory> of(String key, List<MessageStory> found) {
        List<MessageStory> sorted = found.stream()
                .sorted(Comparator.comparingLong(MessageStory::storedMillis)
                        .thenComparingLong(story -> story.message().position()))
                .toList();
        List<MessageStory> timeline = new ArrayList<>();
        for (int i = 0; i < sorted.size(); i++) {
            MessageStory story = sorted.get(i);
            List<MessageStory> later = sorted.subList(i + 1, sorted.size());
            // Only a search for the name itself finds every send that has changed it.
            boolean withdrawnName = story.state() == MessageState.WITHDRAWN
                    && key.equals(story.message().name());
            timeline.add(
                    withdrawnName ? story.withState(endOf(story.message(), later)) : withCopiesElsewhere(story, later));
        }
        return List.copyOf(timeline);
    }

    /** Only a send to the message's own broker group can have withdrawn it. */
    private static MessageState endOf(MessageRef named, List<MessageStory> later) {
        return later.stream()
                .filter(next -> next.message().topic().equals(named.topic())
                        && next.message().brokerName().equals(named.brokerName())
                        && Objects.equals(next.message().name(), named.name()))
                .filter(next -> !WITHOUT_EFFECT.contains(next.state()))
                .findFirst()
                .map(next -> onlyCancels(next) ? MessageState.CANCELLED : MessageState.REPLACED)
                .orElse(MessageState.WITHDRAWN);
    }

    /** A producer that replaces a moved name sends its former broker group a cancel, which has the new message's due time. */
    private static boolean onlyCancels(MessageStory change) {
        return change.state() == MessageState.CANCELLATION && change.dueMillis() <= change.storedMillis();
    }

    /** RocketMQ's consumers may send a failed message to another broker group. The first broker group then takes it for done. */
    private static MessageStory withCopiesElsewhere(MessageStory story, List<MessageStory> later) {
        return story.withGroups(
                story.groups().stream()
                        .map(own -> own.state() != GroupState.DONE
                                ? own
                                : later.stream()
                                        .filter(copy -> isCopy(copy.message(), story.message(), own.group()))
                                        .flatMap(copy -> copy.in(own.group()).stream())
                                        .reduce(own, (older, newer) -> newer))
                        .toList(),
                story.groupsOmitted());
    }

    private static boolean isCopy(MessageRef copy, MessageRef original, String group) {
        return copy.id().equals(original.id())
                && List.of(SystemTopic.retryTopic(group), SystemTopic.deadLetterTopic(group))
                        .contains(copy.topic());
    }
}
