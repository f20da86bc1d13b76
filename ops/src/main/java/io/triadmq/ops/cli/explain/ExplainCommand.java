package io.triadmq.ops.cli.explain;

import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.KeyStory;
import io.triadmq.ops.cli.input.Moments;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.Details;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.ops.cli.output.Terminal;
import io.triadmq.ops.cli.output.WaitText;
import io.triadmq.protocol.explain.ConsumerWait;
import io.triadmq.protocol.explain.GroupStory;
import io.triadmq.protocol.explain.MessageRef;
import io.triadmq.protocol.explain.MessageStory;
import io.triadmq.protocol.internal.ShellWords;
import io.triadmq.protocol.json.JsonMappers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Implements {@code triad explain}, which prints the timeline of a key. */
@Command(
        name = "explain",
        description = {
            "Show what happened to the messages of a key.",
            "The timeline has each message, its state in each consumer group, and the next step. It needs no tracing.",
            "Exit code 1 when no message is found, or a broker group could not be searched."
        },
        footer = {"triad explain order-17", "triad explain order-17 --topic Orders -o json"},
        mixinStandardHelpOptions = true)
public final class ExplainCommand implements Callable<Integer> {
    private static final JsonMapper MAPPER = JsonMappers.plain();
    private static final List<String> REASONS_FOR_A_MISS = List.of(
            "If you expected a message:",
            "  Give the whole key: 17 does not find order-17. Bodies are not searched.",
            "  Read the producer's log: a failed send or a rolled-back database transaction may leave no message.",
            "  In outbox mode, look for waiting or held rows in the outbox table: docs/develop/outbox.md#held-rows",
            "  Check that the producer sets a key: the argument of RocketMQ's queue selector is not stored.");

    @Mixin
    private NameServerOption nameServers;

    @Mixin
    private OutputOption output;

    @Parameters(
            paramLabel = "KEY",
            description = "A key, a sharding key, the name of a delayed message, or a message id.")
    private String key = "";

    @Option(
            names = {"-t", "--topic"},
            paramLabel = "TOPIC",
            description = "Search only this topic, which reaches further back in a large log. Default: all.")
    private @Nullable String topic;

    @Option(names = "--continue", paramLabel = "TOKEN", description = "Continue an earlier search with older messages.")
    private @Nullable String continuation;

    @Override
    public Integer call() {
        KeyStory story;
        try (Admin admin = nameServers.admin()) {
            story = admin.stories().ofKey(key, topic, continuation);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()));
        }
        output.show(
                timeline(story),
                new Details()
                        .with("key", key)
                        .with("complete", isComplete(story))
                        .with("mainGap", story.mainGap().map(KeyStory.Gap::name).orElse(null))
                        .with(
                                "messages",
                                story.messages().stream()
                                        .map(ExplainCommand::fields)
                                        .toList())
                        .with("outboxProducerGroups", story.outboxProducerGroups())
                        .with("otherTopics", story.otherTopics())
                        .with("searched", story.searched())
                        .with("continuation", story.continuation()));
        if (!story.unavailable().isEmpty()) {
            throw new CommandFailure(
                    "the answer is incomplete, because a broker group is unavailable; see triad status");
        }
        if (story.messages().isEmpty()) {
            throw new CommandFailure(nothingFound(story));
        }
        return ExitCode.OK;
    }

    /** A continued search does not know the gaps of its earlier pages. */
    private boolean isComplete(KeyStory story) {
        return continuation == null && story.mainGap().isEmpty();
    }

    /** Says that no message was found only after a complete search. Otherwise the cause comes first. */
    private String nothingFound(KeyStory story) {
        String wanted = (topic == null ? "" : " in topic " + topic) + " with the key, sharding key, name or id " + key;
        if (isComplete(story)) {
            return "found no message" + wanted
                    + (story.otherTopics().isEmpty() ? "; none was ever stored under exactly that text" : "");
        }
        return story.mainGap()
                .map(gap -> causeOf(gap) + "; the part that was searched has no match" + wanted)
                .orElse("the search has reached its end, without a further match" + wanted);
    }

    private static String causeOf(KeyStory.Gap gap) {
        return switch (gap) {
            case UNAVAILABLE -> "a broker group is unavailable";
            case STOPPED_EARLY -> "the search has stopped at its limit, and can be continued";
            case OLD_BROKER -> "a broker group cannot explain messages";
            case RESTRICTED -> "you may not read all topics";
            case ARCHIVED -> "older messages are in the archive, where a sharding key or a name needs --topic";
            case EXPIRED -> "retention has deleted older messages";
        };
    }

    private String timeline(KeyStory story) {
        List<String> lines = new ArrayList<>();
        List<KeyStory.Searched> unavailable = story.unavailable();
        unavailable.forEach(searched -> lines.add(StoryText.of(searched)));
        story.messages().forEach(message -> addLines(message, lines));
        for (String group : story.outboxProducerGroups()) {
            lines.add("Producer group " + group + " uses an outbox table, whose unsent rows are not visible here."
                    + " If a message is missing, see docs/develop/outbox.md#held-rows");
        }
        String again = "triad explain " + ShellWords.quote(key);
        if (!story.otherTopics().isEmpty()) {
            lines.add("Other topics have this key: " + String.join(", ", story.otherTopics()) + ". See " + again);
        }
        story.searched().stream()
                .filter(searched -> !unavailable.contains(searched))
                .forEach(searched -> lines.add(StoryText.of(searched)));
        if (story.continuation() != null) {
            lines.add("To search further: " + again + (topic == null ? "" : " --topic " + ShellWords.quote(topic))
                    + " --continue " + ShellWords.quote(story.continuation()));
        }
        if (story.messages().isEmpty()
                && story.otherTopics().isEmpty()
                && unavailable.isEmpty()
                && continuation == null) {
            lines.addAll(REASONS_FOR_A_MISS);
        }
        return lines.stream().map(Terminal::escaped).collect(Collectors.joining("\n"));
    }

    private static void addLines(MessageStory story, List<String> lines) {
        MessageRef message = story.message();
        lines.add(Moments.text(story.storedMillis()) + "  " + message.topic()
                + (message.tag() == null ? "" : "  tag " + message.tag())
                + (message.name() == null ? "" : "  name " + message.name()) + "  id " + message.id());
        lines.add("  " + StoryText.of(story));
        addIfKnown(lines, "next: ", NextCommands.of(story, null));
        for (GroupStory group : story.groups()) {
            lines.add("  " + group.group() + ": " + StoryText.of(group));
            ConsumerWait wait = group.waiting();
            addIfKnown(lines, "the consumer group is ", wait == null ? null : WaitText.of(wait));
            addIfKnown(lines, "last error: ", group.attempts().error());
            addIfKnown(lines, "next: " + NextCommands.caveat(group), NextCommands.of(story, group));
        }
        if (story.groupsOmitted()) {
            lines.add("  Further consumer groups are left out: you may not see them, or there are more than 200.");
        }
        lines.add("");
    }

    private static void addIfKnown(List<String> lines, String label, @Nullable String text) {
        if (text != null) {
            lines.add("    " + label + text);
        }
    }

    /** The story's own fields, and for each state its sentence, its next step and that step's command. */
    private static ObjectNode fields(MessageStory story) {
        ObjectNode fields = MAPPER.valueToTree(story);
        for (int i = 0; i < story.groups().size(); i++) {
            GroupStory group = story.groups().get(i);
            ((ObjectNode) fields.path("groups").path(i))
                    .put("text", StoryText.of(group))
                    .put("next", group.next().name())
                    .put("mayRepeatEffects", group.next().mayRepeatEffects())
                    .put("command", NextCommands.of(story, group));
        }
        return fields.put("text", StoryText.of(story))
                .put("next", story.next().name())
                .put("command", NextCommands.of(story, null));
    }
}
