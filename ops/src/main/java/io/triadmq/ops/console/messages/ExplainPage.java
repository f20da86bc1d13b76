package io.triadmq.ops.console.messages;

import io.triadmq.client.TriadClientException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.KeyStory;
import io.triadmq.ops.console.story.StoryLines;
import io.triadmq.ops.console.web.ConsoleRequest;
import io.triadmq.ops.console.web.Links;
import io.triadmq.ops.console.web.Page;
import io.triadmq.ops.console.web.Problem;
import io.triadmq.ops.console.web.Reply;
import io.triadmq.ops.console.web.Templates;
import io.triadmq.ops.console.web.UiTexts;
import io.triadmq.protocol.explain.MessageRef;
import io.triadmq.protocol.explain.MessageState;
import io.triadmq.protocol.explain.MessageStory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Answers "what happened to this key?": first the answer, then each message, then how far the search has looked.
 *
 * <p>The address is {@code /explain?q=KEY}, with an optional {@code topic}. Before a message enters its queue, its
 * state names the transaction or timer that holds it, or says that it was rolled back, replaced or cancelled. In its
 * queue it has a state in each consumer group, with a button for the next step.
 *
 * <p>The page offers to skip a failing message, resend a dead letter, resume a paused consumer group, or reset the
 * offsets to a message that was purged or never delivered; such a reset moves no queue forward. "Committed, no failure"
 * allows for earlier retries. For a pull consumer or RocketMQ's POP consumer, only the application knows the outcome,
 * and for a broadcast the brokers do not know it either. The page shows the start of the newest 20 bodies.
 */
public final class ExplainPage implements Page {
    /** Each preview of a body takes a request, so only the newest messages get one. */
    private static final int MAX_PREVIEWS = 20;

    private static final int PREVIEW_LENGTH = 160;

    private final Templates templates;

    public ExplainPage(Templates templates) {
        this.templates = templates;
    }

    /**
     * @param continued whether an earlier page has the newer messages
     * @param unavailable the broker groups that could not be searched, which come before every other finding
     * @param miss the headline of a page without messages; null if it has messages, or if a broker group is unavailable
     * @param outboxes one sentence for each sender whose outbox table may have further messages
     * @param older continues the search; empty if nothing is left
     */
    record View(
            String key,
            String topic,
            boolean continued,
            List<Outage> unavailable,
            @Nullable String miss,
            TimelineSummary summary,
            List<TimelineEntry> entries,
            List<String> outboxes,
            List<Templates.Place> otherTopics,
            List<Scope> scopes,
            String older) {
        boolean found() {
            return !entries.isEmpty();
        }

        boolean allAvailable() {
            return unavailable.isEmpty();
        }

        /** Whether the search has left out messages that the brokers still have. */
        boolean partial() {
            return !older.isEmpty() || scopes.stream().anyMatch(Scope::partial);
        }

        String newest() {
            return Links.explain(key, topic);
        }
    }

    record Outage(String headline, @Nullable String failure) {}

    /** How far the search has looked in one broker group. */
    record Scope(
            String broker,
            String text,
            boolean partial,
            @Nullable String failure) {
        static Scope of(KeyStory.Searched searched, UiTexts words) {
            List<String> sentences = new ArrayList<>();
            if (searched.gaps().isEmpty()) {
                sentences.add(words.say("searchedAll"));
            } else if (searched.backToMillis() > 0) {
                sentences.add(words.say("searchedBackTo", Instant.ofEpochMilli(searched.backToMillis())));
            }
            searched.gaps().forEach(gap -> sentences.add(words.say("gap." + gap)));
            boolean partial = searched.gaps().stream().anyMatch(gap -> gap != KeyStory.Gap.EXPIRED);
            return new Scope(searched.brokerName(), String.join(" ", sentences), partial, searched.failure());
        }
    }

    @Override
    public Reply answer(ConsoleRequest request) {
        String key = request.field("q");
        if (key.isEmpty()) {
            throw Problem.badInput("nothingToExplain");
        }
        if (request.has("topic")) {
            request.cluster().requireSearch(request.field("topic"));
        }
        KeyStory story = search(key, request);
        // A pasted key often brings white space along, but a producer can also have set the key with it.
        if (story.messages().isEmpty() && !key.equals(request.raw("q"))) {
            KeyStory exact = search(request.raw("q"), request);
            if (!exact.messages().isEmpty()) {
                key = request.raw("q");
                story = exact;
            }
        }
        if (story.messages().isEmpty() && story.unavailable().isEmpty() && request.has("topic")) {
            MessageSearch.requireTopic(request.admin(), request.field("topic"));
        }
        return page(key, story, request);
    }

    private static KeyStory search(String key, ConsoleRequest request) {
        return request.admin().stories().ofKey(key, request.optional("topic"), request.optional("from"));
    }

    private Reply page(String key, KeyStory story, ConsoleRequest request) {
        List<TimelineEntry> entries = entries(story.messages(), request);
        String continuation = story.continuation();
        return templates.page(
                request,
                "explain",
                new View(
                        key,
                        request.field("topic"),
                        request.has("from"),
                        story.unavailable().stream()
                                .map(group -> new Outage(
                                        request.words().say("notSearched", group.brokerName()), group.failure()))
                                .toList(),
                        missOf(story, request),
                        TimelineSummary.of(entries),
                        entries,
                        story.outboxProducerGroups().stream()
                                .map(group -> request.words().say("unsentRows", group))
                                .toList(),
                        story.otherTopics().stream()
                                .map(topic -> new Templates.Place(Links.explain(key, topic), topic, false))
                                .toList(),
                        story.searched().stream()
                                .map(searched -> Scope.of(searched, request.words()))
                                .toList(),
                        continuation == null ? "" : request.with("from", continuation)));
    }

    /** Says that no message was found only after a complete search. A continued search does not know its earlier gaps. */
    private static @Nullable String missOf(KeyStory story, ConsoleRequest request) {
        if (!story.messages().isEmpty() || !story.unavailable().isEmpty()) {
            return null;
        }
        return request.words()
                .say(story.mainGap().map(gap -> "miss." + gap).orElse(request.has("from") ? "searchEnded" : "noMatch"));
    }

    private static List<TimelineEntry> entries(List<MessageStory> stories, ConsoleRequest request) {
        Map<MessageRef, String> bodies =
                previews(stories.subList(Math.max(0, stories.size() - MAX_PREVIEWS), stories.size()), request.admin());
        List<TimelineEntry> entries = new ArrayList<>();
        for (MessageStory story : stories) {
            entries.add(new TimelineEntry(
                    entries.size() + 1,
                    story,
                    bodies.getOrDefault(story.message(), ""),
                    new StoryLines(story, request.words()).all()));
        }
        return entries;
    }

    private static Map<MessageRef, String> previews(List<MessageStory> stories, Admin admin) {
        Map<MessageRef, String> bodies = new HashMap<>();
        try {
            List<String> browsable = admin.permissions()
                    .topicsWithGet(stories.stream()
                            .map(story -> story.message().topic())
                            .distinct()
                            .toList());
            for (MessageStory story : stories) {
                MessageRef message = story.message();
                if (story.state() == MessageState.IN_QUEUE && browsable.contains(message.topic())) {
                    admin.messages()
                            .at(StoryLines.queueOf(message), message.queueOffset())
                            .ifPresent(stored -> bodies.put(message, BodyText.line(stored, PREVIEW_LENGTH)));
                }
            }
        } catch (TriadClientException e) {
            // The timeline is complete without the bodies, and each further read could wait for its timeout.
        }
        return bodies;
    }
}
