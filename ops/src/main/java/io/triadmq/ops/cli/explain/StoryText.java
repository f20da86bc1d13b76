package io.triadmq.ops.cli.explain;

import io.triadmq.client.admin.KeyStory;
import io.triadmq.ops.cli.input.Moments;
import io.triadmq.protocol.deadletter.DeadLetterState;
import io.triadmq.protocol.explain.Attempts;
import io.triadmq.protocol.explain.GroupState;
import io.triadmq.protocol.explain.GroupStory;
import io.triadmq.protocol.explain.MessageRef;
import io.triadmq.protocol.explain.MessageStory;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Puts the facts of a story into English sentences. */
public final class StoryText {
    private static final String UNREPORTED_FAILURES =
            "; RocketMQ's clients report no errors, so it may also have failed many times; see that consumer's log and triad status";

    private StoryText() {}

    static String of(MessageStory story) {
        MessageRef message = story.message();
        String due = "was due at " + Moments.text(story.dueMillis());
        String transaction = "the transaction of producer group " + story.producerGroup();
        return switch (story.state()) {
            case IN_QUEUE ->
                "in queue " + message.brokerName() + ":" + message.queueId() + " at offset " + message.queueOffset()
                        + (story.dueMillis() > 0 || story.producerGroup() != null
                                ? " since " + Moments.text(story.queuedMillis())
                                : "")
                        + (story.hasNoReader()
                                ? ", but no consumer group reads this topic; check its name, and triad trash list for a deleted consumer group"
                                : "");
            case TRANSACTION_OPEN ->
                "not delivered: " + transaction + " is still open, after " + story.checks() + " check(s)"
                        + (story.producerAbsent()
                                ? "; no producer of that group is connected to answer a check; one that runs finds a new leader within 30 s;"
                                        + " otherwise start one, or resolve the transaction yourself"
                                : "");
            case TRANSACTION_PARKED ->
                "not delivered: " + transaction + " is parked after " + story.checks()
                        + " check(s), and waits for an operator";
            case BEHIND_TRANSACTION ->
                "not delivered: it waits for an open transaction with the same "
                        + (message.name() == null ? "sharding key" : "name");
            case ROLLED_BACK -> "never delivered: " + transaction + " was rolled back";
            case SCHEDULED -> "not delivered: scheduled for " + Moments.text(story.dueMillis());
            case REPLACED -> "never delivered: replaced by a later message with its name; it " + due;
            case CANCELLED -> "never delivered: cancelled; it " + due;
            case WITHDRAWN ->
                "never delivered: cancelled" + (message.name() == null ? "" : " or replaced")
                        + (story.producerGroup() == null ? "" : " or rolled back") + "; it " + due;
            case CANCELLATION -> "a request to cancel the pending message with this name";
            case EXPIRED ->
                "deleted: the topic's retention has removed it, and it is unknown which consumer groups had read it";
            case TOPIC_DELETED -> "its topic was deleted";
            case UNKNOWN -> "not in its queue; the cause is unknown";
        };
    }

    /** The state of a message in one consumer group, without the listener's error. */
    public static String of(GroupStory story) {
        DeadLetterState letter = story.letter();
        String rewound = story.rewoundMillis() == 0 ? null : Moments.text(story.rewoundMillis());
        String earlier = otherDeliveries(story, rewound) + wanted(story);
        if (letter == null) {
            return state(story) + earlier;
        }
        if (story.state() == GroupState.DEAD_LETTER || story.state() == GroupState.SKIPPED) {
            return state(story) + "; the dead letter is " + letter.label() + earlier;
        }
        if (letter == DeadLetterState.RESENT) {
            return "resent from the dead letters, and now " + state(story) + earlier;
        }
        return "given up earlier, but "
                + (rewound == null ? "delivered again" : "the consumer group went back to it at " + rewound)
                + ", and now " + state(story) + "; the dead letter is " + letter.label();
    }

    private static String otherDeliveries(GroupStory story, @Nullable String rewound) {
        if (rewound != null) {
            return "; the consumer group went back to it at " + rewound + ", so another delivery may have processed it";
        }
        if (!story.mayBeProcessed()) {
            return "";
        }
        return switch (story.state()) {
            case RESET_PAST ->
                "; a listener may have processed it by then; a clone and a move of a backlog are resets too, so check the other consumer groups first";
            case WAITING ->
                "; a member may have fetched it from the former leader, and may be working or failing on it";
            case TTL_EXPIRED ->
                "; a member may have fetched it in time, before a restart or a failover, and processed it without a commit";
            case NO_MEMBER -> "; a member has fetched it before, and may have processed it without a commit";
            case DEAD_LETTER, SKIPPED ->
                "; a listener may still have processed it: in another delivery, in a call that outlasted its timeout,"
                        + " or in a consumer group that reads the dead letters";
            case RETRYING, FAILING ->
                story.attempts().clientId() != null
                        ? "; its whole batch fails, so another message may be the cause, and this one may be processed already"
                        : "; its last lease has ended without an acknowledgement, so a listener may have processed it";
            default ->
                "; a listener may still have processed it, in another delivery or in a call that outlasted its timeout";
        };
    }

    private static String wanted(GroupStory story) {
        Boolean wanted = story.wanted();
        boolean filtered = story.state() == GroupState.FILTERED;
        if (wanted == null || wanted != filtered) {
            return "";
        }
        return wanted
                ? "; the members' filter has changed since, and now takes it"
                : "; no current member subscribes to it, so a reset would not deliver it";
    }

    private static String state(GroupStory story) {
        Attempts attempts = story.attempts();
        String failures = attempts.failures() == 0 ? "" : " after " + attempts.failures() + " failure(s)";
        String at = story.timeMillis() == 0 ? "" : " at " + Moments.text(story.timeMillis());
        String filter = story.filter() == null ? "the members' filter" : "the filter \"" + story.filter() + "\"";
        return switch (story.state()) {
            case DONE ->
                "committed; no failure reported"
                        + (attempts.failures() == 0 ? "" : " since its " + attempts.failures() + " failure(s)");
            case FILTERED ->
                "filtered out by " + filter
                        + (story.nonNumber() == null ? "" : ", because " + story.nonNumber() + " is no number");
            case OTHER_LANE ->
                "not its message: when it entered the queue, this consumer group took only its own lane's messages, or only those without a lane";
            case LANE_MISSING -> "waiting for a lane that this consumer group lacks; triad status names it";
            case STARTED_AFTER ->
                "left out: the consumer group started after this message" + (at.isEmpty() ? "" : "," + at);
            case RESET_PAST ->
                story.rewoundMillis() > 0
                        ? "not delivered again: an offset reset" + at + " moved past it"
                        : "left out: an offset reset" + at + " moved past it before it was committed";
            case PASSED_OVER -> "left out by " + filter + " during a rollout, although another version wanted it";
            case FILTER_CONFLICT ->
                "possibly dropped: the members had conflicting filters, and " + filter
                        + " excludes it; give all members the same subscription, or use one consumer group for each";
            case PASSED ->
                "unknown: the consumer offset is past it, but its outcome is not on record;"
                        + " members with different filters may have dropped it, a consumer may have used seek to jump over it,"
                        + " its retry may have been deleted, the consumer group or its subscription may have been deleted or undeleted since,"
                        + " or it may have been read before an upgrade of the brokers";
            case COMMITTED ->
                "committed by a pull consumer" + failures
                        + "; only that application knows whether it processed the message, sought over it, or failed on it";
            case ACKNOWLEDGED ->
                "acknowledged by a RocketMQ POP consumer" + failures
                        + ": processed, if that consumer's maxReconsumeTimes (default 16) is above "
                        + attempts.failures()
                        + "; otherwise perhaps unseen, because beyond that limit it acknowledges without calling the listener";
            case DROPPED -> "dropped by the application" + failures + ": its error handler chose to skip the message";
            case TTL_EXPIRED ->
                "expired" + at + failures + ": its time to live is over, so the broker does not deliver it";
            case DONE_OR_EXPIRED ->
                "committed; no failure reported"
                        + (attempts.failures() == 0 ? "" : " since its " + attempts.failures() + " failure(s)")
                        + ", so it was handled, unless it expired" + at + " before it reached the listener";
            case PURGED -> "given up" + failures + ", and its dead letter was purged, or deleted by retention";
            case WAITING ->
                "waiting: not committed yet"
                        + (story.ahead() > 0 ? ", behind " + story.ahead() + " uncommitted message(s)" : "");
            case NO_MEMBER -> "waiting" + failures + ": no connected member subscribes to it";
            case PAUSED -> "waiting" + failures + ": the consumer group is paused";
            case UNREADABLE ->
                "waiting: the topic's permission or its number of read queues keeps consumers from this queue";
            case ROLLOUT ->
                "waiting for a rollout: this message or an earlier one is kept for members with a wider subscription";
            case BARRIER -> "waiting at a barrier: the topic's queues have changed, and older messages are unfinished";
            case BLOCKED -> "blocked behind " + blocker(story.blocker()) + ", which " + activity(attempts);
            case IN_PROGRESS ->
                "in progress: it " + activity(attempts) + (at.isEmpty() ? "" : "; the next delivery is" + at)
                        + behindUncommitted(story);
            case FAILING -> "failing: it " + activity(attempts);
            case RETRYING ->
                "retrying" + failures
                        + (at.isEmpty()
                                ? "; the next attempt is due, and waits for a consumer"
                                : "; the next attempt is" + at);
            case DEAD_LETTER -> "given up" + at + failures;
            case SKIPPED -> "skipped by an operator" + at + failures;
            case BROADCAST -> "unknown: the members broadcast, and keep their own offsets";
            case UNKNOWN -> "unknown to this version of the tool";
        };
    }

    /** A consumer that does not report single messages commits none behind its oldest unfinished one. */
    private static String behindUncommitted(GroupStory story) {
        return story.ahead() > 0
                        && story.attempts().clientId() == null
                        && !story.attempts().running()
                ? "; it may be processed already, because its commit waits for the message " + story.ahead()
                        + " offset(s) before it"
                : "";
    }

    private static String blocker(@Nullable MessageRef message) {
        if (message == null) {
            return "a message that retention has deleted";
        }
        String key = message.shardingKey() != null ? message.shardingKey() : message.keys();
        return "offset " + message.queueOffset() + " (" + (key == null ? "id " + message.id() : "key " + key) + ")";
    }

    private static String activity(Attempts attempts) {
        String duration = attempts.seconds() < 0 ? "" : " for " + attempts.seconds() + " s";
        String client = attempts.clientId();
        if (attempts.failures() > 0) {
            return "has failed " + attempts.failures() + " time(s)" + (client == null ? "" : " in " + client);
        }
        if (client == null) {
            return attempts.running()
                    ? "has been with a consumer" + duration
                            + " without an acknowledgement; its listener is running or has failed"
                    : "was fetched, and is not committed; the consumer is still at work, has stopped polling, or does not commit";
        }
        return attempts.running()
                ? "is in a listener call of " + client + " that has not returned"
                        + (attempts.seconds() < 0 ? UNREPORTED_FAILURES : duration)
                : "stays first in " + client
                        + " with no call running, as between retries; RocketMQ's clients report no errors, so see that consumer's log";
    }

    static String of(KeyStory.Searched searched) {
        String backTo = searched.backToMillis() == 0 ? "" : " back to " + Moments.text(searched.backToMillis());
        if (searched.gaps().contains(KeyStory.Gap.UNAVAILABLE)) {
            return "Broker group " + searched.brokerName() + " is unavailable, and was NOT searched: "
                    + searched.failure();
        }
        if (backTo.isEmpty() && searched.gaps().contains(KeyStory.Gap.STOPPED_EARLY)) {
            return searched.gaps().stream()
                    .filter(gap -> gap != KeyStory.Gap.STOPPED_EARLY)
                    .map(gap -> " " + of(gap))
                    .collect(Collectors.joining(
                            "",
                            "The search of " + searched.brokerName() + " is not finished, so messages may be missing.",
                            ""));
        }
        return searched.gaps().isEmpty()
                ? "Searched all of " + searched.brokerName() + "."
                : searched.gaps().stream()
                        .map(StoryText::of)
                        .collect(Collectors.joining(" ", "Searched " + searched.brokerName() + backTo + ". ", ""));
    }

    private static String of(KeyStory.Gap gap) {
        return switch (gap) {
            case STOPPED_EARLY -> "Older messages may be missing.";
            case EXPIRED -> "Retention has deleted its oldest messages.";
            case ARCHIVED ->
                "In its archive, a sharding key or a name is found only with --topic, and only in the queue of its hash.";
            case RESTRICTED -> "Topics that you may not read were left out.";
            case OLD_BROKER -> "It cannot explain messages, because it does not run TriadMQ.";
            case UNAVAILABLE -> "It did not answer.";
        };
    }
}
