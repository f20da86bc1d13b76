package io.triadmq.ops.cli.group;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.admin.Admin;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.Details;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.protocol.body.BrokerData;
import io.triadmq.protocol.deadletter.SkipResult;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Moves the message that blocks a queue or a key to the dead letters. */
@Command(
        name = "skip",
        description = {
            "Move a blocking message to the dead letters.",
            "For consumers that keep the order. The later messages of its key are then consumed without it."
                    + " triad status prints this command for a stalled listener. Repeating the command is harmless.",
            "Exit code 1 when the message blocks nothing, or while a listener call has it."
        },
        footer = "triad group skip billing --topic Orders --queue 3 --offset 1041",
        mixinStandardHelpOptions = true)
final class GroupSkipCommand implements Callable<Integer> {
    @Mixin
    private NameServerOption nameServers;

    @Mixin
    private OutputOption output;

    @Parameters(paramLabel = "GROUP", description = "Name of the consumer group.")
    private String group;

    @Option(
            names = {"-t", "--topic"},
            paramLabel = "TOPIC",
            required = true,
            description = "Topic of the message.")
    private String topic = "";

    @Option(names = "--queue", paramLabel = "N", required = true, description = "Number of the message's queue.")
    private int queueId;

    @Option(
            names = "--offset",
            paramLabel = "OFFSET",
            required = true,
            description = "Offset of the message in its queue.")
    private long offset;

    @Option(
            names = "--broker",
            paramLabel = "NAME",
            description = "Broker group of the queue. Required if the topic is in several broker groups.")
    private @Nullable String broker;

    @Override
    public Integer call() {
        try (Admin admin = nameServers.admin()) {
            MessageQueue queue = new MessageQueue(topic, broker != null ? broker : onlyBrokerGroup(admin), queueId);
            SkipResult result = admin.consumerGroups().skip(group, queue, offset);
            String message = "offset " + offset + " of queue " + queue.brokerName() + ":" + queueId + " of " + topic;
            output.show(
                    result.skipped()
                            ? "moved " + message + " to the dead letters of " + group
                            : "nothing to skip: " + group + " has already consumed or skipped " + message
                                    + ", or it belongs to another lane",
                    new Details()
                            .with("group", group)
                            .with("topic", topic)
                            .with("broker", queue.brokerName())
                            .with("queue", queueId)
                            .with("offset", offset)
                            .with("skipped", result.skipped())
                            .with("heldBehind", result.heldBehind()));
            if (result.heldBehind() > 0) {
                output.warn("Warning: the consumer still holds " + result.heldBehind()
                        + " later message(s) of the same batch. If it is a gRPC push consumer, restart it: it keeps"
                        + " retrying its own copy of the skipped message.");
            }
        }
        return ExitCode.OK;
    }

    /** Never picks among several: the same queue and offset name another message in each broker group. */
    private String onlyBrokerGroup(Admin admin) {
        SortedSet<String> names = admin
                .route(topic)
                .orElseThrow(() -> new CommandFailure(admin.catalog().whyNoRoute(topic)))
                .brokerDatas()
                .stream()
                .map(BrokerData::brokerName)
                .collect(Collectors.toCollection(TreeSet::new));
        names.addAll(admin.catalog().offline(topic).keySet());
        if (names.size() != 1) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "topic " + topic + " is in the broker groups " + String.join(", ", names)
                            + "; name one with --broker");
        }
        return names.first();
    }
}
