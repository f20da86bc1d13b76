package io.triadmq.ops.cli.topic;

import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupMembers;
import io.triadmq.client.admin.KeyValues;
import io.triadmq.client.admin.Layouts;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.route.OrderConf;
import io.triadmq.ops.cli.input.DryRunOption;
import io.triadmq.ops.cli.input.KeyOrderOptions;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Terminal;
import io.triadmq.protocol.body.TopicConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Gives a topic more queues, or extends it to more broker groups. */
@Command(
        name = "expand",
        description = {
            "Add queues to a topic.",
            "More queues let more consumers work in parallel. Stored messages stay in their queues.",
            "The topic's order configuration (triad kv list " + KeyValues.ORDERED_TOPICS
                    + ") is updated to include the new queues.",
            "Most sharding keys move to another queue. For a topic with orderly consumers, the brokers keep each key's order, and sends go on.",
            "Below feature level 4, only --keep-order keeps order. It turns writes off until all consumer groups have caught up."
        },
        footer = {
            "triad topic expand Orders --queues 16 --keep-order",
            "triad topic expand Orders --queues 16 --group broker-c"
        },
        mixinStandardHelpOptions = true)
final class TopicExpandCommand implements Callable<Integer> {
    @Spec
    private CommandSpec command;

    @Mixin
    private NameServerOption nameServers;

    @Mixin
    private DryRunOption dryRun;

    @Parameters(paramLabel = "TOPIC", description = "Name of the topic.")
    private String topic;

    @Option(
            names = {"-q", "--queues"},
            paramLabel = "N",
            required = true,
            description = "New number of queues in each broker group.")
    private int queues;

    @Option(
            names = {"-g", "--group"},
            paramLabel = "GROUP",
            description = "Also extend the topic to this broker group; may be repeated.")
    private List<String> added = new ArrayList<>();

    @Mixin
    private KeyOrderOptions order;

    @Override
    public Integer call() throws InterruptedException {
        Optional<Boolean> choice = order.choice();
        Duration pause = order.pauseOr(Layouts.DEFAULT_PAUSE);
        try (Admin admin = nameServers.admin()) {
            Map<String, TopicConfig> present = present(admin);
            boolean keepOrder = choice.orElseGet(() -> admin.layouts().isOrdered(topic));
            if (keepOrder && admin.layouts().isSupported(topic)) {
                expandInOrder(admin, present, pause);
            } else {
                expandWithoutBarrier(admin, present, keepOrder ? pause : null);
            }
        }
        return ExitCode.OK;
    }

    private void expandInOrder(Admin admin, Map<String, TopicConfig> present, Duration pause) {
        present.forEach((group, now) -> refuseToCut(admin, group, now.writeQueueNums()));
        Map<String, Integer> before = admin.layouts().of(topic);
        Map<String, Integer> after = new LinkedHashMap<>(before);
        added.forEach(group -> after.put(group, queues));
        after.replaceAll((group, now) -> queues);
        if (after.equals(before)) {
            say(topic + " has " + queues + " queues already");
            return;
        }
        if (!dryRun.isGiven()) {
            admin.layouts().change(topic, after, pause);
            admin.awaitRoute(topic, after.keySet());
        }
        after.keySet().stream()
                .filter(group -> before.getOrDefault(group, 0) != queues)
                .forEach(group -> dryRun.say(expanded(group, before.getOrDefault(group, 0))));
        say(
                "Each key keeps its order: consumer groups get newer messages after the older ones. See triad topic barriers "
                        + topic);
        if (!pause.isZero()) {
            dryRun.say("paused RocketMQ's remoting producers for " + pause.toSeconds() + " s");
        }
    }

    /** @param writesOff the minimum time for which writes stay off to keep order; null to keep no order */
    private void expandWithoutBarrier(Admin admin, Map<String, TopicConfig> present, @Nullable Duration writesOff)
            throws InterruptedException {
        Map<String, Integer> changed = new TreeMap<>();
        // A broker group without write queues has left the layout.
        present.values()
                .removeIf(now -> now.writeQueueNums() == 0 && admin.layouts().isSupported(topic));
        added.stream().filter(group -> !present.containsKey(group)).forEach(group -> changed.put(group, 0));
        present.forEach((group, now) -> {
            refuseToCut(admin, group, Math.max(now.readQueueNums(), now.writeQueueNums()));
            if (now.readQueueNums() != queues || now.writeQueueNums() != queues) {
                changed.put(group, now.writeQueueNums());
            }
        });
        OrderConf before = orderConf(admin);
        Map<String, Integer> entry =
                new LinkedHashMap<>(before.with(present.keySet(), queues).queues());
        if (!entry.isEmpty()) {
            added.forEach(group -> entry.put(group, queues));
        }
        OrderConf after = new OrderConf(entry);
        if (changed.isEmpty() && after.equals(before)) {
            say(topic + " has " + queues + " queues already");
            return;
        }
        if (writesOff != null && !dryRun.isGiven()) {
            try (ClosedTopic closed = new ClosedTopic(admin, topic, before, this::say)) {
                closed.awaitConsumed(writesOff, line -> Terminal.inform(command, line));
                putQueues(admin, changed);
                closed.reopenWith(after);
            }
            return;
        }
        Map<String, Long> lagging = ClosedTopic.left(admin, topic);
        putQueues(admin, changed);
        if (!after.equals(before)) { // last: every queue is there, so a key moves once
            dryRun.run("told producers to use " + after + " instead of " + before, () -> admin.keyValues()
                    .put(KeyValues.ORDERED_TOPICS, topic, after.toString()));
        }
        String effect = writesOff != null
                ? "Writes would be off until these consumer groups catch up: "
                : "Most sharding keys move to another queue. These consumer groups may get a key's messages out of order until they catch up: ";
        say(lagging.isEmpty() ? "No consumer group has lag on this topic." : effect + ClosedTopic.describeLag(lagging));
    }

    private void putQueues(Admin admin, Map<String, Integer> changed) {
        if (!dryRun.isGiven()) {
            // One call checks all broker groups before it changes any.
            admin.putTopicUnordered(TopicSpec.of(topic, queues), changed.keySet());
            admin.awaitRoute(topic, changed.keySet());
        }
        changed.forEach((group, now) -> dryRun.say(expanded(group, now)));
    }

    /** The topic as each group has it that has it. */
    private Map<String, TopicConfig> present(Admin admin) {
        Map<String, TopicConfig> present = admin.catalog().placement(topic);
        if (present.isEmpty()) {
            throw new CommandFailure(
                    "there is no topic " + topic + "; create it with: triad topic create " + topic + " -q " + queues);
        }
        return present;
    }

    /** What the NameServers tell producers to use of the topic. All must answer if they tell anything: all must hear more. */
    private OrderConf orderConf(Admin admin) {
        try {
            return admin.keyValues().list(KeyValues.ORDERED_TOPICS).values().stream()
                    .map(texts -> OrderConf.parse(texts.get(topic)))
                    .filter(conf -> !conf.equals(OrderConf.NONE))
                    .findFirst()
                    .orElse(OrderConf.NONE);
        } catch (RequestFailedException e) {
            if (admin.route(topic).stream().allMatch(route -> route.orderTopicConf() == null)) {
                return OrderConf.NONE; // a NameServer that is down keeps no other topic from growing
            }
            throw e;
        }
    }

    private void refuseToCut(Admin admin, String group, int most) {
        if (most > queues) {
            String cluster = admin.groups().stream()
                    .filter(each -> each.brokerName().equals(group))
                    .map(GroupMembers::cluster)
                    .findFirst()
                    .orElse("CLUSTER");
            throw new CommandFailure(topic + " has " + most + " queues in " + group
                    + ", and expand cannot remove queues; nothing is changed. To remove queues, first stop writes to them with triad topic create "
                    + topic + " --queues " + queues + " --read-queues " + most
                    + " (Apache RocketMQ's own mqadmin: updateTopic -c " + cluster + " -t "
                    + topic
                    + " -r " + most + " -w " + queues
                    + "), and when triad group show says that they are consumed: triad topic create " + topic
                    + " --queues " + queues + " --force");
        }
    }

    private String expanded(String group, int before) {
        return "expanded " + topic + " from " + before + " to " + queues + " queues in " + group;
    }

    private void say(String line) {
        Terminal.say(command, line);
    }
}
