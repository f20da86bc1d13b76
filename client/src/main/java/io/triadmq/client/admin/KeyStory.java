package io.triadmq.client.admin;

import io.triadmq.protocol.explain.MessageStory;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One page of the answer to "what happened to this key?". An empty page proves nothing beyond what {@link #searched} says.
 *
 * @param messages the newest matches, listed from the oldest to the newest
 * @param otherTopics further topics in which the search has met the key; empty unless the search named a topic
 * @param searched how far the search has looked in each broker group
 * @param continuation continues the search with older messages; null if there is nothing left to search
 */
public record KeyStory(
        List<MessageStory> messages,
        List<String> otherTopics,
        List<Searched> searched,
        @Nullable String continuation) {
    /** A reason why the search may have missed a message. */
    public enum Gap {
        /** The search has stopped at its limit of time or of messages, and can be continued. */
        STOPPED_EARLY,
        /** Retention has deleted the older part of the log. */
        EXPIRED,
        /** The older part of the log is in the archive. There the search finds keys and ids, and a sharding key only in its queue of a named topic. */
        ARCHIVED,
        /** The user may not read all topics. */
        RESTRICTED,
        /** The broker group cannot explain messages, because it is RocketMQ's. */
        OLD_BROKER,
        /** The broker group is down, has no leader, or has failed to search. */
        UNAVAILABLE
    }

    /**
     * How far the search has looked in one broker group.
     *
     * @param backToMillis the search has covered the messages stored since this time; 0 if it knows no such time
     * @param gaps empty if the search has covered every message that the broker group has stored
     * @param failure the error behind {@link Gap#UNAVAILABLE}
     */
    public record Searched(
            String brokerName,
            long backToMillis,
            List<Gap> gaps,
            @Nullable String failure) {}

    /** The gap that most needs the user's attention; empty if this page's search has covered every message. */
    public Optional<Gap> mainGap() {
        return Stream.of(Gap.UNAVAILABLE, Gap.STOPPED_EARLY, Gap.OLD_BROKER, Gap.RESTRICTED, Gap.ARCHIVED, Gap.EXPIRED)
                .filter(gap -> searched.stream().anyMatch(group -> group.gaps().contains(gap)))
                .findFirst();
    }

    /** The producer groups that have sent one of these messages through an outbox table. No broker sees their unsent rows. */
    public List<String> outboxProducerGroups() {
        return messages.stream()
                .filter(MessageStory::fromOutbox)
                .flatMap(story -> Stream.ofNullable(story.producerGroup()))
                .distinct()
                .sorted()
                .toList();
    }

    /** The broker groups that could not be searched. */
    public List<Searched> unavailable() {
        return searched.stream()
                .filter(group -> group.gaps().contains(Gap.UNAVAILABLE))
                .toList();
    }
}
