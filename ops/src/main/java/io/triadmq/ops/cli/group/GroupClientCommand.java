package io.triadmq.ops.cli.group;

import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Listing;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.protocol.body.ConsumerRunningInfo;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.internal.ShellWords;
import io.triadmq.protocol.json.JsonMappers;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code triad group client}, which shows a running consumer's settings, subscriptions and queues. */
@Command(
        name = "client",
        description = {"Show a running consumer's settings and offsets.", "The output includes its subscriptions."},
        footer = "triad group client billing 10.0.0.7@4711",
        mixinStandardHelpOptions = true)
final class GroupClientCommand implements Callable<Integer> {
    @Mixin
    private NameServerOption nameServers;

    @Mixin
    private OutputOption output;

    @Parameters(index = "0", paramLabel = "GROUP", description = "Name of the consumer group.")
    private String group;

    @Parameters(index = "1", paramLabel = "CLIENT", description = "Client id, as shown by triad group members.")
    private String client;

    @Option(names = "--stacks", description = "Also show the consumer's thread stacks.")
    private boolean stacks;

    @Override
    public Integer call() {
        try (Admin admin = nameServers.admin()) {
            ConsumerRunningInfo info = ask(admin);
            Listing listing = new Listing("what", "name", "value");
            new TreeMap<>(info.properties())
                    .forEach((name, value) -> listing.row("setting", name.replace("PROP_", ""), value));
            info.subscriptionSet().forEach(each -> listing.row("subscription", each.topic(), each.subString()));
            info.mqTable()
                    .forEach((queue, state) -> listing.row(
                            "queue",
                            queue.topic() + " " + queue.brokerName() + " " + queue.queueId(),
                            JsonMappers.tree(state)));
            info.statusTable().forEach((topic, rates) -> listing.row("rates", topic, JsonMappers.tree(rates)));
            Objects.requireNonNullElse(info.jstack(), "").lines().forEach(line -> listing.row("stack", null, line));
            output.show(listing);
        }
        return ExitCode.OK;
    }

    private ConsumerRunningInfo ask(Admin admin) {
        try {
            return admin.liveConsumers().info(group, client, stacks);
        } catch (RequestFailedException e) {
            if (e.code() == ResponseCode.CONSUMER_NOT_ONLINE
                    && admin.consumerGroups().members(group).stream()
                            .anyMatch(member -> member.clientId().equals(client))) {
                throw new CommandFailure(client + " is a member of " + group + " without a remoting connection, as"
                        + " a gRPC client is, so it cannot be asked; see triad group members "
                        + ShellWords.quote(group));
            }
            throw e;
        }
    }
}
