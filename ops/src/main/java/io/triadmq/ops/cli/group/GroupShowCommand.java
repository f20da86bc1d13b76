package io.triadmq.ops.cli.group;

import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupActivity;
import io.triadmq.client.admin.GroupMember;
import io.triadmq.client.admin.MemberActivity;
import io.triadmq.client.admin.QueueProgress;
import io.triadmq.ops.cli.input.Moments;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Listing;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.ops.cli.output.Terminal;
import io.triadmq.ops.cli.output.WaitText;
import io.triadmq.ops.cluster.ConsumerSurvey;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.explain.ConsumerWait;
import io.triadmq.protocol.internal.ConsumerState;
import io.triadmq.protocol.internal.ConsumerStates;
import io.triadmq.protocol.internal.ShellWords;
import io.triadmq.protocol.transport.RpcClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code triad group show}, which lists a consumer group's committed offset and lag for each queue. */
@Command(
        name = "show",
        description = {
            "Show a consumer group's lag and offsets per queue.",
            "END is the queue's next offset, SAVED is the committed offset, and LEFT is the lag.",
            "LAG SECONDS is the age of the oldest unconsumed message.",
            "The last line gives the whole consumer group's state: ok, behind, stopped, failing or stuck.",
            "The lines before it give the state and the cause of each topic that is not ok.",
            "Exit code 1 when the consumer group or the topic does not exist."
        },
        footer = "triad group show billing --topic Orders",
        mixinStandardHelpOptions = true)
final class GroupShowCommand implements Callable<Integer> {
    @Spec
    private CommandSpec command;

    @Mixin
    private NameServerOption nameServers;

    @Mixin
    private OutputOption output;

    @Parameters(paramLabel = "GROUP", description = "Name of the consumer group.")
    private String group;

    @Option(
            names = {"-t", "--topic"},
            paramLabel = "TOPIC",
            description = "Only this topic.")
    private @Nullable String topic;

    @Option(names = "--clients", description = "Also show each queue's consumer; ? (null in JSON) means unknown.")
    private boolean withClients;

    @Override
    public Integer call() throws InterruptedException {
        try (Admin admin = nameServers.admin();
                RpcClient rpc = RpcClients.create()) {
            List<QueueProgress> progress = admin.consumerGroups().availableProgress(group, topic);
            if (progress.isEmpty()) {
                KnownGroup.require(admin, group);
                if (topic != null && admin.topic(topic).isEmpty()) { // else a typo looks like zero lag
                    throw new CommandFailure(admin.catalog().whyNoRoute(topic));
                }
            }
            List<GroupMember> members = admin.consumerGroups().members(group);
            GroupActivity activity = withClients ? admin.liveConsumers().activity(group) : new GroupActivity(List.of());
            ConsumerSurvey survey = ConsumerSurvey.of(rpc, admin, group);
            output.show(listing(progress, activity, survey));
            if (progress.isEmpty() && output.isTable()) {
                Terminal.inform(
                        command,
                        group + " has no committed offsets yet. Start a consumer, or set them with: triad group reset "
                                + ShellWords.quote(group) + " --topic "
                                + (topic == null ? "TOPIC" : ShellWords.quote(topic))
                                + " --to begin --forward-only");
            }
            nameServers.warnOfOffline(admin.catalog().offlineGroups());
            activity.members().stream().filter(member -> !member.queuesKnown()).forEach(this::warnOfUnknownQueues);
            if (members.stream().anyMatch(member -> member.model().equals("BROADCASTING"))) {
                output.warn("Broadcasting consumers keep their own offsets; see: triad group client "
                        + ShellWords.quote(group) + " CLIENT");
            }
            if (!GroupMember.agree(members)) {
                output.warn("The members differ in subscription or message model, which is normal only during"
                        + " a deployment: triad group members " + ShellWords.quote(group));
            }
            long expired =
                    progress.stream().mapToLong(QueueProgress::expiredUnread).sum();
            if (expired > 0) {
                output.note("\n" + expired + " message(s) have expired unread, and do not count as left.");
            }
            GroupLanes.of(admin, group).describe().ifPresent(line -> output.note("\n" + line));
            printState(survey);
        }
        return ExitCode.OK;
    }

    private void printState(ConsumerSurvey survey) {
        String state = survey.label(group);
        if (state == null) {
            return;
        }
        ConsumerStates.Entry entry = survey.entry(group);
        String waits = entry.waits().stream()
                .map(wait -> "It is " + Terminal.escaped(WaitText.of(wait)) + ".\n")
                .collect(Collectors.joining());
        String retries = entry.waitingRetries() == 0
                ? ""
                : " Waiting retries: " + (survey.hasLowerBounds() ? "at least " : "") + entry.waitingRetries()
                        + ", of which " + entry.failedOften() + " have failed 3 times or more.";
        String error = entry.error();
        output.note("\n" + waits + "State: " + state + "." + retries
                + (error == null ? "" : " Last error: " + Terminal.escaped(error)));
    }

    private void warnOfUnknownQueues(MemberActivity member) {
        RequestFailedException failure = member.failure();
        String clientId = member.member().clientId();
        output.warn(
                failure == null
                        ? clientId + " reports no queues; RocketMQ 4 pull consumers never report them."
                        : "The queues of " + clientId + " are not known: " + failure.getMessage());
    }

    private Listing listing(List<QueueProgress> progress, GroupActivity activity, ConsumerSurvey survey) {
        List<String> columns = new ArrayList<>(List.of(
                "topic",
                "broker",
                "queue",
                "end",
                "saved",
                "left",
                "lastConsumed",
                "lag seconds",
                "state",
                "topic state",
                "cause"));
        if (withClients) {
            columns.add("clients");
        }
        Listing listing = new Listing(columns.toArray(String[]::new)).hideInTable("state", "topic state", "cause");
        String state = survey.label(group);
        for (QueueProgress queue : progress) {
            Optional<ConsumerWait> wait =
                    survey.entry(group).waitIn(queue.queue().topic());
            List<@Nullable Object> row = new ArrayList<>();
            Collections.<@Nullable Object>addAll(
                    row,
                    queue.queue().topic(),
                    queue.queue().brokerName(),
                    queue.queue().queueId(),
                    queue.endOffset(),
                    queue.savedOffset(),
                    queue.lag(),
                    Moments.text(queue.lastConsumedMillis()),
                    queue.lagTime().map(Duration::toSeconds).orElse(null),
                    state,
                    wait.map(ConsumerWait::state).orElse(survey.namesAllCauses() ? ConsumerState.OK.label() : null),
                    wait.map(ConsumerWait::cause).orElse(null));
            if (withClients) {
                row.add(cell(activity.owners(queue.queue()), activity.ownersKnown()));
            }
            listing.row(row.toArray());
        }
        return listing;
    }

    private @Nullable Object cell(List<String> clients, boolean allAnswered) {
        if (clients.isEmpty() && !allAnswered) {
            return output.isTable() ? "?" : null;
        }
        if (!output.isTable()) {
            return clients;
        }
        return clients.isEmpty() ? null : String.join(",", clients);
    }
}
