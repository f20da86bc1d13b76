package io.triadmq.ops.cli.message;

import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.Messages;
import io.triadmq.ops.cli.input.Moments;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Listing;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.ops.console.messages.BodyText;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Looks up a pending delayed message by the name that its producer gave it. */
@Command(
        name = "pending",
        description = {
            "Show a delayed message by its name.",
            "HELD means that an open transaction replaces or cancels the message, which waits for its end.",
            "Exit code 1 when nothing is pending under that name."
        },
        footer = "triad message pending Timeouts order-42",
        mixinStandardHelpOptions = true)
final class MessagePendingCommand implements Callable<Integer> {
    @Mixin
    private NameServerOption nameServers;

    @Mixin
    private OutputOption output;

    @Parameters(index = "0", paramLabel = "TOPIC", description = "Name of the topic.")
    private String topic;

    @Parameters(index = "1", paramLabel = "NAME", description = "Name of the message.")
    private String name;

    @Override
    public Integer call() {
        try (Admin admin = nameServers.admin()) {
            List<Messages.Named> found = admin.messages().byName(topic, name);
            nameServers.warnOfMissingRows(admin.messages().unroutedGroups(topic));
            if (found.isEmpty()) {
                throw new CommandFailure(
                        admin.topic(topic).isEmpty()
                                ? admin.catalog().whyNoRoute(topic)
                                : "topic " + topic + " has no pending message named " + name);
            }
            Listing listing = new Listing("broker", "due", "held", "id", "body");
            for (Messages.Named named : found) {
                ReceivedMessage message = named.message();
                if (message == null) {
                    listing.row(named.brokerName(), null, named.held(), null, null);
                } else {
                    listing.row(
                            named.brokerName(),
                            Moments.text(named.dueMillis()),
                            named.held(),
                            message.msgId(),
                            output.isTable()
                                    ? BodyText.line(message, MessageCommand.MAX_TEXT)
                                    : BodyText.text(message).orElse(null));
                }
            }
            output.show(listing);
        }
        return ExitCode.OK;
    }
}
