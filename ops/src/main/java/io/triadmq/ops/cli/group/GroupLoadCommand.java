package io.triadmq.ops.cli.group;

import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.MemberActivity;
import io.triadmq.client.admin.QueueProgress;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Listing;
import io.triadmq.ops.cli.output.OutputOption;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code triad group load}, which shows why the members of a consumer group are slow.
 *
 * <p>TriadMQ's consumers and the Spring starter report every column, even while all their listener threads hang. The
 * averages cover the calls that ended in the last minute. RocketMQ's push consumer reports its queues, rate, time per
 * call and number of threads. Pull consumers report their queues, except for those of RocketMQ 4. gRPC consumers report
 * nothing, because they share all queues of their topics.
 */
@Command(
        name = "load",
        description = {
            "Show each consumer's lag, speed and busy threads.",
            "LEFT and LAG SECONDS cover the member's queues. The averages cover about the last minute.",
            "LONGEST CALL AT has the arguments for triad message at. RocketMQ's clients report neither busy threads nor running calls."
        },
        footer = "triad group load billing",
        mixinStandardHelpOptions = true)
final class GroupLoadCommand implements Callable<Integer> {
    @Mixin
    private NameServerOption nameServers;

    @Mixin
    private OutputOption output;

    @Parameters(paramLabel = "GROUP", description = "Name of the consumer group.")
    private String group;

    @Override
    public Integer call() {
        try (Admin admin = nameServers.admin()) {
            List<MemberActivity> members = admin.liveConsumers().activity(group).members();
            if (members.isEmpty()) {
                KnownGroup.require(admin, group);
            }
            List<QueueProgress> progress = admin.consumerGroups().availableProgress(group, null);

            Listing listing = new Listing(
                    "client",
                    "queues",
                    "left",
                    "lag seconds",
                    "messages per s",
                    "ms per call",
                    "busy",
                    "threads",
                    "longest call ms",
                    "longest call at");
            members.forEach(member -> addRow(member, progress, listing));
            output.show(listing);

            if (members.isEmpty()) {
                output.warn("No member of " + group + " is connected.");
            }
            members.forEach(this::warnOfFailure);
            nameServers.warnOfOffline(admin.catalog().offlineGroups());
        }
        return ExitCode.OK;
    }

    private void warnOfFailure(MemberActivity member) {
        RequestFailedException failure = member.failure();
        if (failure != null) {
            output.warn("The load of " + member.member().clientId() + " is not known: " + failure.getMessage());
        }
    }

    private static void addRow(MemberActivity member, List<QueueProgress> progress, Listing listing) {
        List<QueueProgress> own = progress.stream()
                .filter(queue -> member.consumes(queue.queue()))
                .toList();
        // A broadcasting member keeps its own offsets, so the brokers do not know its lag.
        boolean lagKnown = member.queuesKnown() && !member.member().model().equals("BROADCASTING");
        MemberActivity.RunningCall longest = member.longestCall();
        listing.row(
                member.member().clientId(),
                lagKnown ? own.size() : null,
                lagKnown ? own.stream().mapToLong(QueueProgress::lag).sum() : null,
                lagKnown ? maxLagSeconds(own) : null,
                rounded(member.messagesPerSecond()),
                rounded(member.millisPerCall()),
                member.busyThreads(),
                member.threads(),
                longest == null ? null : longest.duration().toMillis(),
                longest == null ? null : positionOf(longest));
    }

    /** Null if a broker does not report the time. */
    private static @Nullable Long maxLagSeconds(List<QueueProgress> queues) {
        if (queues.stream().anyMatch(queue -> queue.lagTime().isEmpty())) {
            return null;
        }
        return queues.stream()
                .mapToLong(queue -> queue.lagTime().orElseThrow().toSeconds())
                .max()
                .orElse(0);
    }

    private static String positionOf(MemberActivity.RunningCall call) {
        return call.queue().topic() + " " + call.queue().brokerName() + " "
                + call.queue().queueId() + " " + call.offset();
    }

    private static @Nullable Double rounded(@Nullable Double value) {
        return value == null ? null : Listing.rounded(value);
    }
}
