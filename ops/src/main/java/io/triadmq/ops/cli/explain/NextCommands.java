package io.triadmq.ops.cli.explain;

import io.triadmq.protocol.explain.GroupStory;
import io.triadmq.protocol.explain.MessageRef;
import io.triadmq.protocol.explain.MessageState;
import io.triadmq.protocol.explain.MessageStory;
import io.triadmq.protocol.internal.ShellWords;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Turns the next step of a story into a command. A command that changes something names its target by an offset, an id or a time. */
final class NextCommands {
    private NextCommands() {}

    /** @param group null for the step of the message itself */
    static @Nullable String of(MessageStory story, @Nullable GroupStory group) {
        MessageRef message = story.message();
        String topic = ShellWords.quote(message.topic());
        String name = group == null ? "" : ShellWords.quote(group.group());
        return switch (group == null ? story.next() : group.next()) {
            case NONE -> null;
            case INSPECT_TRANSACTION ->
                story.state() == MessageState.BEHIND_TRANSACTION
                        ? "triad transaction list --topic " + topic
                        : "triad transaction show " + ShellWords.quote(message.id());
            case EXPLAIN_NAME ->
                "triad explain " + ShellWords.quote(String.valueOf(message.name())) + " --topic " + topic;
            case INSPECT_TOPIC -> "triad topic show " + topic;
            case INSPECT_TRASH -> "triad trash list";
            case INSPECT_MEMBERS -> "triad group members " + name;
            case INSPECT_GROUP -> "triad group show " + name;
            case INSPECT_CLIENT ->
                "triad group client " + name + " "
                        + ShellWords.quote(String.valueOf(
                                Objects.requireNonNull(group).attempts().clientId())) + " --stacks";
            case INSPECT_BARRIERS -> "triad topic barriers " + topic;
            case RESUME_GROUP -> "triad group create " + name + " --no-paused";
            case SKIP ->
                skip(name, Objects.requireNonNull(Objects.requireNonNull(group).blocker()));
            case RESEND -> "triad dlq resend " + name + " " + ShellWords.quote(message.id());
            case DISCARD -> "triad dlq discard " + name + " " + ShellWords.quote(message.id());
            case REWIND ->
                "triad group reset " + name + " --topic " + topic + " --to " + story.queuedMillis() + " --back-only";
        };
    }

    /** What an operator must know before running the step's command; often empty. */
    static String caveat(GroupStory group) {
        return switch (group.next()) {
            case SKIP -> "repair the listener, or run ";
            case RESEND ->
                "fix the listener, then resend the message once. That repeats any effect of its earlier deliveries: ";
            case DISCARD -> "a resend would process it twice, so run: ";
            case REWIND ->
                "to deliver it" + (group.wanted() == null ? " if the subscription takes it" : "")
                        + ", and ALL later messages again, which repeats their effects, run once: ";
            default -> "";
        };
    }

    private static String skip(String group, MessageRef blocker) {
        return "triad group skip " + group + " --topic " + ShellWords.quote(blocker.topic()) + " --queue "
                + blocker.queueId() + " --offset " + blocker.queueOffset() + " --broker "
                + ShellWords.quote(blocker.brokerName());
    }
}
