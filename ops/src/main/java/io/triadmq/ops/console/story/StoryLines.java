package io.triadmq.ops.console.story;

import io.triadmq.client.MessageQueue;
import io.triadmq.ops.console.story.StoryLine.Button;
import io.triadmq.ops.console.story.StoryLine.Urgency;
import io.triadmq.ops.console.web.Formats;
import io.triadmq.ops.console.web.Links;
import io.triadmq.ops.console.web.UiTexts;
import io.triadmq.protocol.deadletter.DeadLetterState;
import io.triadmq.protocol.explain.Attempts;
import io.triadmq.protocol.explain.ConsumerWait;
import io.triadmq.protocol.explain.GroupState;
import io.triadmq.protocol.explain.GroupStory;
import io.triadmq.protocol.explain.MessageRef;
import io.triadmq.protocol.explain.MessageState;
import io.triadmq.protocol.explain.MessageStory;
import io.triadmq.protocol.explain.NextStep;
import io.triadmq.protocol.internal.ConsumerState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Puts the story of one message into words. The brokers decide its states and next steps. */
public final class StoryLines {
    private final MessageStory story;
    private final MessageRef message;
    private final UiTexts words;

    public StoryLines(MessageStory story, UiTexts words) {
        this.story = story;
        this.message = story.message();
        this.words = words;
    }

    /** The name by which an operator knows a message: its timeout's name, a key, or else its id. */
    public static String keyOf(MessageRef message) {
        String keys = message.keys();
        return Stream.of(
                        message.name(),
                        message.shardingKey(),
                        keys == null ? null : keys.strip().split(" ", -1)[0])
                .filter(key -> key != null && !key.isBlank())
                .findFirst()
                .orElse(message.id());
    }

    public static MessageQueue queueOf(MessageRef message) {
        return new MessageQueue(message.topic(), message.brokerName(), message.queueId());
    }

    /** One line for each consumer group, the most urgent first. A message without readers or outside its queue has a line of its own. */
    public List<StoryLine> all() {
        boolean hasOwnLine = story.groups().isEmpty() || story.state() != MessageState.IN_QUEUE;
        return Stream.concat(
                        hasOwnLine ? Stream.of(ofMessage()) : Stream.empty(),
                        story.groups().stream().map(this::of))
                .sorted(Comparator.comparing(StoryLine::urgency))
                .toList();
    }

    private StoryLine ofMessage() {
        String key = story.hasNoReader() ? "message.noReader" : "message." + story.state();
        Urgency urgency = switch (story.state()) {
            case TRANSACTION_PARKED, TOPIC_DELETED -> Urgency.STUCK;
            case TRANSACTION_OPEN, BEHIND_TRANSACTION -> Urgency.DOUBTFUL;
            case SCHEDULED -> Urgency.PENDING;
            case IN_QUEUE -> story.hasNoReader() ? Urgency.DOUBTFUL : Urgency.NEUTRAL;
            case ROLLED_BACK, REPLACED, CANCELLED, WITHDRAWN, CANCELLATION, EXPIRED, UNKNOWN -> Urgency.NEUTRAL;
        };
        Object[] facts = {
            message.topic(),
            Instant.ofEpochMilli(story.dueMillis()),
            Objects.requireNonNullElse(story.producerGroup(), "?"),
            story.checks()
        };
        return new StoryLine(
                "",
                urgency,
                words.say(key),
                words.say(key + ".says", facts),
                words.say(key + ".hint", facts) + (story.producerAbsent() ? " " + words.say("story.noProducer") : ""),
                null,
                buttons(story.next(), "", message));
    }

    /** The message's state in one consumer group. */
    public StoryLine of(GroupStory group) {
        String key = "delivery." + group.state();
        MessageRef blocker = Objects.requireNonNullElse(group.blocker(), message);
        List<Button> buttons = new ArrayList<>(buttons(group.next(), group.group(), blocker));
        if (group.state() == GroupState.BLOCKED && group.blocker() != null) {
            buttons.add(0, new Button(Links.message(blocker.id(), blocker.topic()), words.say("showBlocker")));
        }
        boolean retried = group.state() == GroupState.DONE && group.attempts().failures() > 0;
        return new StoryLine(
                group.group(),
                urgencyOf(group),
                words.say(retried ? "delivery.retried" : key),
                words.say(key + ".says", group.group()),
                detailOf(group),
                group.attempts().error(),
                buttons);
    }

    private boolean isFilteredEverywhere() {
        return story.groups().stream().allMatch(group -> group.state() == GroupState.FILTERED);
    }

    private Urgency urgencyOf(GroupStory group) {
        return switch (group.state()) {
            case LANE_MISSING, FAILING, BLOCKED, UNREADABLE, PASSED_OVER -> Urgency.STUCK;
            case DEAD_LETTER, SKIPPED -> group.letter() == DeadLetterState.DISCARDED ? Urgency.NEUTRAL : Urgency.STUCK;
            case RETRYING, NO_MEMBER, PAUSED, ROLLOUT, BARRIER, STARTED_AFTER, RESET_PAST, FILTER_CONFLICT ->
                Urgency.DOUBTFUL;
            case ACKNOWLEDGED, DROPPED, PURGED, TTL_EXPIRED -> Urgency.DOUBTFUL;
            // The brokers cannot tell a call that hangs from one that is about to return.
            case IN_PROGRESS -> Urgency.DOUBTFUL;
            case WAITING -> urgencyOf(group.waiting());
            case DONE -> Urgency.DONE;
            case FILTERED -> isFilteredEverywhere() ? Urgency.DOUBTFUL : Urgency.NEUTRAL;
            case OTHER_LANE, PASSED, COMMITTED, BROADCAST, DONE_OR_EXPIRED, UNKNOWN -> Urgency.NEUTRAL;
        };
    }

    /** A message waits for as long as its consumer group does. */
    private static Urgency urgencyOf(@Nullable ConsumerWait wait) {
        if (wait == null || wait.state().equals(ConsumerState.BEHIND.label())) {
            return Urgency.PENDING;
        }
        return wait.state().equals(ConsumerState.STOPPED.label()) ? Urgency.DOUBTFUL : Urgency.STUCK;
    }

    private String detailOf(GroupStory group) {
        String key = "delivery." + group.state();
        List<String> sentences = new ArrayList<>();
        MessageRef blocker = group.blocker();
        if (group.state() == GroupState.BLOCKED && blocker != null) {
            sentences.add(words.say("story.blocker", keyOf(blocker), blocker.queueOffset()));
        } else if (group.ahead() > 0) {
            sentences.add(words.say("story.ahead", group.ahead()));
        }
        sentences.addAll(describe(group));
        ConsumerWait wait = group.waiting();
        if (wait != null) {
            sentences.add(WaitLine.of(wait, words).text());
        }
        if (group.timeMillis() > 0 && words.texts().containsKey(key + ".time")) {
            sentences.add(words.say(key + ".time", Instant.ofEpochMilli(group.timeMillis())));
        }
        if (group.filter() != null) {
            sentences.add(words.say("story.filter", group.filter()));
        }
        if (group.nonNumber() != null) {
            sentences.add(words.say("story.nonNumber", group.nonNumber()));
        }
        if (group.letter() == DeadLetterState.OPEN && group.next() != NextStep.RESEND) {
            sentences.add(words.say("story.earlierLetter"));
        } else if (group.letter() != null) {
            sentences.add(words.say("story.letter." + group.letter()));
        }
        Boolean wanted = group.wanted();
        if (wanted != null && wanted == (group.state() == GroupState.FILTERED)) {
            sentences.add(words.say(wanted ? "story.wantedNow" : "story.unwantedNow"));
        }
        if (group.rewoundMillis() > 0) {
            sentences.add(words.say("story.rewound", Instant.ofEpochMilli(group.rewoundMillis())));
        } else if (group.mayBeProcessed() && group.state() != GroupState.RESET_PAST) {
            sentences.add(words.say(doubtOf(group)));
        }
        if (words.texts().containsKey(key + ".hint")) {
            sentences.add(words.say(key + ".hint"));
        }
        return String.join(" ", sentences);
    }

    private static String doubtOf(GroupStory group) {
        if (group.state() == GroupState.FAILING && group.attempts().clientId() != null) {
            return "story.failsInBatch";
        }
        return group.state() == GroupState.WAITING ? "story.fetchedBeforeFailover" : "story.mayBeProcessed";
    }

    private List<String> describe(GroupStory group) {
        Attempts attempts = group.attempts();
        List<String> sentences = new ArrayList<>();
        if (attempts.failures() > 0) {
            sentences.add(words.say("story.failures", attempts.failures()));
            if (attempts.error() == null) {
                sentences.add(words.say("story.noError"));
            }
        } else if (group.state() == GroupState.BLOCKED || group.state() == GroupState.IN_PROGRESS) {
            sentences.add(words.say(activityOf(attempts)));
            if (group.state() == GroupState.IN_PROGRESS
                    && group.ahead() > 0
                    && attempts.clientId() == null
                    && !attempts.running()) {
                sentences.add(words.say("story.behindUncommitted"));
            }
        }
        if (attempts.seconds() >= 0) {
            sentences.add(words.say("story.heldFor", Formats.duration(attempts.seconds() * 1_000)));
        }
        if (attempts.clientId() != null) {
            sentences.add(words.say("story.member", attempts.clientId()));
        }
        return sentences;
    }

    /** The text for a message that a consumer has, and on which it has reported no failure. */
    private static String activityOf(Attempts attempts) {
        if (attempts.clientId() == null) {
            return attempts.running() ? "story.unacknowledged" : "story.uncommitted";
        }
        return attempts.running() ? "story.inCall" : "story.betweenCalls";
    }

    private List<Button> buttons(NextStep step, String group, MessageRef blocker) {
        String topic = message.topic();
        return switch (step) {
            case NONE -> List.of();
            case INSPECT_TRANSACTION -> button("showTransactions", "/transactions?id=" + Links.encoded(message.id()));
            case EXPLAIN_NAME -> button("explainName", Links.explain(keyOf(message), topic));
            case INSPECT_TOPIC -> button("showTopic", Links.to("topics", topic));
            case INSPECT_TRASH -> button("trash", "/trash");
            case INSPECT_MEMBERS, INSPECT_CLIENT -> button("showMembers", Links.to("groups", group) + "#members");
            case INSPECT_GROUP, INSPECT_BARRIERS -> button("showGroup", Links.to("groups", group));
            case RESUME_GROUP -> button("resumeGroup", Links.change("resume-group", "group", group));
            case SKIP ->
                button(
                        blocker.id().equals(message.id()) ? "skipMessage" : "skipBlocker",
                        Links.skip(group, queueOf(blocker), blocker.queueOffset()));
            case RESEND ->
                button(
                        "resendLetter",
                        Links.change("resend-letter", "group", group) + "&id=" + Links.encoded(message.id()));
            case DISCARD -> button("discardLetters", Links.to("dead-letters", group));
            case REWIND ->
                button(
                        "rewind",
                        Links.change("reset-offsets", "group", group) + "&topic=" + Links.encoded(topic)
                                + "&target=time&resetTime="
                                + Links.encoded(Formats.inputTime(Instant.ofEpochMilli(story.queuedMillis()))));
        };
    }

    private List<Button> button(String label, String link) {
        return List.of(new Button(link, words.say(label)));
    }
}
