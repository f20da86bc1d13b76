package io.triadmq.ops.cli.group;

import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.ConsumerGroups;
import io.triadmq.ops.cli.input.Moments;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Terminal;
import java.time.Instant;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Implements {@code triad group replay} and {@code triad group dismiss}, which deliver or give up passed-over messages.
 * A message is passed over if one member's filter skipped it although another member of the consumer group wanted it,
 * as during a deployment that adds a tag. Brokers report the problem {@code messages-passed-over}, and either command
 * clears it.
 *
 * <p>In the help texts, "once" is the client's deduplicating listener of that name.
 */
abstract class PassedOverCommand implements Callable<Integer> {
    @Spec
    private CommandSpec command;

    @Mixin
    private NameServerOption nameServers;

    @Parameters(paramLabel = "GROUP", description = "Name of the consumer group.")
    private String group;

    @Option(
            names = {"-t", "--topic"},
            paramLabel = "TOPIC",
            required = true,
            description = "Topic of the messages.")
    private String topic = "";

    /** Returns the number of messages. */
    abstract long run(ConsumerGroups groups, String group, String topic);

    abstract String report(String messages);

    /** Runs after the report, if there were messages. */
    void warn(CommandSpec command) {}

    @Override
    public Integer call() {
        try (Admin admin = nameServers.admin()) {
            KnownGroup.require(admin, group);
            long count = run(admin.consumerGroups(), group, topic);
            Terminal.say(
                    command,
                    count == 0
                            ? "No message of " + topic + " is recorded as skipped by " + group
                            : report(count + " message(s) of " + topic + " that " + group + " had skipped"));
            if (count > 0) {
                warn(command);
            }
        }
        return ExitCode.OK;
    }

    @Command(
            name = "replay",
            description = {
                "Deliver the messages that a member's filter skipped.",
                "Each affected queue goes back to its first such message, so the later messages of that queue are redelivered too."
                        + " A listener that drops duplicates, as with once, gets the replayed messages out of order."
                        + " Deploy the version that wants the messages first. Consumers may keep running."
            },
            footer = "triad group replay billing --topic Orders",
            mixinStandardHelpOptions = true)
    static final class Replay extends PassedOverCommand {
        @Override
        long run(ConsumerGroups groups, String group, String topic) {
            return groups.replayPassedOver(group, topic);
        }

        @Override
        String report(String messages) {
            return "Replaying " + messages;
        }

        @Override
        void warn(CommandSpec command) {
            Terminal.inform(
                    command,
                    "Warning: the later messages of their queues are redelivered too. A listener that drops duplicates, as with once,"
                            + " gets the replayed messages out of order.");
        }
    }

    @Command(
            name = "dismiss",
            description = {
                "Give up the messages that a member's filter skipped.",
                "Use it after removing a tag on purpose. The brokers stop counting for members that have left. No message is"
                        + " deleted, and no offset changes."
            },
            footer = "triad group dismiss billing --topic Orders",
            mixinStandardHelpOptions = true)
    static final class Dismiss extends PassedOverCommand {
        @Option(
                names = "--before",
                paramLabel = "TIME",
                description =
                        "Refuse if a message was skipped since this time: 2026-12-17T10:00, an age such as 90m, or epoch milliseconds.")
        private @Nullable String before;

        @Override
        long run(ConsumerGroups groups, String group, String topic) {
            return before == null
                    ? groups.dismissPassedOver(group, topic)
                    : groups.dismissPassedOverBefore(group, topic, Instant.ofEpochMilli(Moments.parse(before)));
        }

        @Override
        String report(String messages) {
            return "Dismissed " + messages;
        }
    }
}
