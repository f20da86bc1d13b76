package io.triadmq.ops.console.groups;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.ResetPlan;
import io.triadmq.ops.console.forms.Form;
import io.triadmq.ops.console.forms.Inputs;
import io.triadmq.ops.console.history.InternalNames;
import io.triadmq.ops.console.web.Change;
import io.triadmq.ops.console.web.ConsoleRequest;
import io.triadmq.ops.console.web.Formats;
import io.triadmq.ops.console.web.Links;
import io.triadmq.protocol.message.SystemTopic;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The console's action that resets a consumer group's offsets on one topic, after a preview of every queue. */
public final class OffsetReset {
    private static final String[] TARGETS = {"time", "skip", "first", "end"};

    private OffsetReset() {}

    public static Form form(ConsoleRequest request) {
        String group = Inputs.line(request, "group");
        Set<String> consumed = new TreeSet<>();
        request.admin()
                .progress(group, null)
                .forEach(queue -> consumed.add(queue.queue().topic()));
        consumed.removeIf(SystemTopic::isRetry);
        String anHourAgo = LocalDateTime.now(ZoneId.systemDefault())
                .minusHours(1)
                .withNano(0)
                .withSecond(0)
                .toString();
        return new Form(request, "resetOffsets", group, Links.to("groups", group))
                .suggest(
                        "topic",
                        request.has("topic")
                                ? request.field("topic")
                                : consumed.stream().findFirst().orElse(""),
                        consumed.isEmpty() ? InternalNames.userTopics(request.admin()) : consumed)
                .select("target", request.has("target") ? request.field("target") : "time", TARGETS)
                .input(
                        "resetTime",
                        "datetime-local",
                        request.has("resetTime") ? request.field("resetTime") : anHourAgo);
    }

    public static Change plan(ConsoleRequest request) {
        Admin admin = request.admin();
        String group = Inputs.line(request, "group");
        String topic = Inputs.line(request, "topic");
        String target = Inputs.oneOf(request, "target", TARGETS);
        long millis = switch (target) {
            case "first" -> 0;
            case "end" -> Long.MAX_VALUE;
            // A broker reads a negative time as the end of the queue.
            default -> Math.max(0, Formats.millis(request.field("resetTime")));
        };
        boolean skips = target.equals("skip");
        ResetPlan plan = skips
                ? admin.consumerGroups().planSkipTo(group, topic, millis, null)
                : admin.consumerGroups().planReset(group, topic, millis);
        List<Change.Row> rows = plan.queues().stream().map(OffsetReset::rowOf).toList();
        boolean membersRun = !admin.consumerGroups().members(group).isEmpty();
        Change.Builder change = new Change.Builder(request, "resetOffsets", group, Links.to("groups", group));
        if (!membersRun) {
            // Without members, only another operator moves the offsets, and the review's counts are then wrong.
            plan.queues().forEach(queue -> change.dependsOn(queue.before(), "offsetIn", nameOf(queue)));
        }
        return change.fact("topic", topic)
                .fact(
                        "target",
                        skips || target.equals("time") ? Instant.ofEpochMilli(millis) : request.say("target." + target))
                .fact("consumedAgain", plan.again())
                .fact("skipped", plan.skipped())
                .fact("retriesDropped", plan.retriesDropped())
                .fact("retriesKept", plan.retriesKept())
                .fact("toDeliver", plan.toDeliver())
                .preview(List.of("queue", "saved", "newOffset", "moved", "lagAfter"), rows)
                .warnIf(plan.skipped() > 0, "skipsMessages", plan.skipped())
                .warnIf((skips || target.equals("end")) && millis > System.currentTimeMillis(), "skipsLaterMessages")
                .warnIf(!plan.uncounted().isEmpty(), "retriesUncounted", String.join(", ", plan.uncounted()))
                .warnIf(membersRun, "membersRun")
                .doing(() -> {
                    Map<MessageQueue, Long> offsets = skips
                            ? admin.consumerGroups().skipTo(group, topic, millis, null)
                            : admin.consumerGroups().reset(group, topic, millis);
                    return new Change.Done(request.say("resetDone", offsets.size(), topic), Links.to("groups", group));
                });
    }

    private static String nameOf(ResetPlan.Queue queue) {
        return queue.queue().brokerName() + ":" + queue.queue().queueId();
    }

    private static Change.Row rowOf(ResetPlan.Queue queue) {
        long moved = queue.before() < 0 ? 0 : queue.after() - queue.before();
        return new Change.Row(List.of(
                nameOf(queue),
                queue.before() < 0 ? "–" : queue.before(),
                queue.after(),
                (moved > 0 ? "+" : "") + Formats.text(moved),
                Math.max(0, queue.end() - queue.after())));
    }
}
