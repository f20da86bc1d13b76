package io.triadmq.ops.cli.message;

import io.triadmq.client.Message;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.Details;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.OutputOption;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Cancels a pending delayed message by the name that its producer gave it. */
@Command(
        name = "cancel",
        description = {
            "Cancel a delayed message by its name.",
            "The command succeeds also if no message of that name is pending, and says so."
        },
        footer = "triad message cancel Timeouts order-42",
        mixinStandardHelpOptions = true)
final class MessageCancelCommand implements Callable<Integer> {
    @Mixin
    private NameServerOption nameServers;

    @Mixin
    private OutputOption output;

    @Parameters(index = "0", paramLabel = "TOPIC", description = "Name of the topic.")
    private String topic;

    @Parameters(index = "1", paramLabel = "NAME", description = "Name of the message.")
    private String name;

    @Option(names = "--lane", paramLabel = "LANE", description = "Cancel the message of this lane.")
    private @Nullable String lane;

    @Override
    public Integer call() {
        Message cancel = Message.cancellation(topic, name);
        if (lane != null) {
            cancel.withLane(lane);
        }
        Boolean wasPending;
        try (Admin admin = nameServers.admin();
                Producer producer = Producer.builder("triad-admin")
                        .nameServers(nameServers.addresses())
                        .build()) {
            // The send would create a misspelt topic.
            if (admin.topic(topic).isEmpty()) {
                throw new CommandFailure(admin.catalog().whyNoRoute(topic));
            }
            wasPending = lane == null ? isPending(admin) : null; // The brokers look up only names without a lane.
            producer.send(cancel);
        }
        output.show(
                Boolean.FALSE.equals(wasPending)
                        ? "topic " + topic + " had no pending message named " + name
                        : "cancelled the message named " + name + " in topic " + topic + ", if it was still pending",
                new Details().with("topic", topic).with("name", name).with("wasPending", wasPending));
        return ExitCode.OK;
    }

    /** Null if the brokers do not tell, as for a user who may only send. The cancel does not depend on the answer. */
    private @Nullable Boolean isPending(Admin admin) {
        try {
            return !admin.messages().byName(topic, name).isEmpty();
        } catch (RequestFailedException unknown) {
            return null;
        }
    }
}
