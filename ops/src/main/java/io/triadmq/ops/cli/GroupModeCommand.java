package io.triadmq.ops.cli;

import io.triadmq.client.admin.Admin;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Lets more members than queues share a topic, or gives each queue to one member. */
@Command(
        name = "mode",
        description = {
            "Says how a group consumes a topic. pop: its members share all queues, each takes messages that no other has."
                    + " pull, as every group begins: each queue belongs to one member.",
            "Counts for RocketMQ's push consumers of client 5 with setClientRebalance(false); others pull always, and our"
                    + " SharedConsumer always shares."
        },
        mixinStandardHelpOptions = true)
final class GroupModeCommand implements Callable<Integer> {
    /** As the protocol calls them. */
    enum Mode {
        PULL,
        POP
    }

    @Mixin
    private NameServerOption nameServers;

    @Mixin
    private OnlyClusterOption onlyCluster;

    @Mixin
    private OnlyBrokerOption onlyBroker;

    @Spec
    private CommandSpec command;

    @Parameters(index = "0", paramLabel = "GROUP", description = "Name of the group.")
    private String group;

    @Parameters(index = "1", paramLabel = "TOPIC", description = "Name of the topic.")
    private String topic;

    @Parameters(index = "2", paramLabel = "pull|pop", description = "The mode.")
    private Mode mode;

    @Option(
            names = "--others",
            paramLabel = "N",
            defaultValue = "0",
            description = "With how many others a member shares its queues in mode pop. Default: 0, which is with all.")
    private int others;

    @Override
    public Integer call() {
        try (Admin admin = nameServers.admin()) {
            onlyCluster.require(admin);
            onlyBroker.require(admin);
            admin.consumerGroups().share(group, topic, mode == Mode.POP, others);
            if (admin.topic(topic).isEmpty()) {
                PrintWriter err = command.commandLine().getErr();
                err.println("There is no topic " + topic + " yet; the mode holds for it if that is its name.");
                err.flush();
            }
        }
        return ExitCode.OK;
    }
}
