package io.triadmq.ops.cli.topic;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupMembers;
import io.triadmq.client.admin.KeyValues;
import io.triadmq.client.admin.Layouts;
import io.triadmq.client.admin.QueueProgress;
import io.triadmq.client.admin.TopicChange;
import io.triadmq.client.admin.TopicLayout;
import io.triadmq.client.admin.TopicPlan;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.route.OrderConf;
import io.triadmq.ops.cli.input.DryRunOption;
import io.triadmq.ops.cli.input.KeyOrderOptions;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.BarrierWarnings;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Terminal;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.catalog.TopicUpdate;
import io.triadmq.protocol.internal.ShellWords;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Gives a topic more queues, or extends it to more broker groups.
 *
 * <p>During a change that keeps the order, the keyed sends of TriadMQ's and gRPC producers wait for a few log writes.
 * Orderly, FIFO and pull consumers wait at the barrier, and a new consumer group pauses there for a few seconds until
 * it has committed its offsets. Concurrent push consumers, unordered POP and broadcasting consumers do not wait, but
 * concurrent push consumers need a leader to cross it. {@code triad topic expand} warns of each pull consumer group
 * that has read the topic and has never committed its progress. Add {@code --dry-run} to see the warning before the
 * change. {@code triad topic create}, {@code triad config import} and the console warn too, but {@code triad broker
 * drain} does not.
 */
@Command(
        name = "expand",
        description = {
            "Add queues to a topic.",
            "More queues let more consumers work in parallel. Stored messages stay in their queues.",
            "The topic's order configuration (triad kv list " + KeyValues.ORDERED_TOPICS
                    + ") is updated to include the new queues.",
            "Most sharding keys move to another queue. For a topic with orderly consumers, the brokers keep each key's order, and sends continue."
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
    public Integer call() {
        TopicUpdate.KeyOrder keyOrder = order.choice()
                .map(keep -> keep ? TopicUpdate.KeyOrder.ALWAYS : TopicUpdate.KeyOrder.NEVER)
                .orElse(TopicUpdate.KeyOrder.IF_ORDERED);
        Duration pause = order.pauseOr(Layouts.DEFAULT_PAUSE);
        try (Admin admin = nameServers.admin()) {
            OrderConf entry = admin.orderEntry(topic);
            TopicPlan plan = admin.planTopic(TopicChange.of(topic, wanted(admin, entry))
                    .withKeyOrder(keyOrder, pause)
                    .withOrderEntry(!entry.equals(OrderConf.NONE)));
            plan.check(Set.of());
            if (plan.orderEntry().equals(entry)
                    && plan.parts().stream().allMatch(part -> part.after().equals(part.before()))) {
                say(topic + " has " + queues + " queues already");
            } else if (plan.movesKeysInOrder()) {
                BarrierWarnings.print(command, admin, topic);
                apply(plan);
                say(
                        "Each key keeps its order: consumer groups get newer messages after the older ones. See triad topic barriers "
                                + ShellWords.quote(topic));
                if (!pause.isZero()) {
                    dryRun.say("paused RocketMQ's remoting producers for " + pause.toSeconds() + " s");
                }
            } else if (keyOrder == TopicUpdate.KeyOrder.ALWAYS && plan.movesKeys()) {
                throw new CommandFailure(
                        "nothing is changed: not all brokers of " + topic + " can keep key order; use --no-keep-order");
            } else {
                String lag = lag(admin);
                apply(plan);
                if (!plan.orderEntry().equals(entry)) {
                    dryRun.say(
                            "told producers to use " + (dryRun.isGiven() ? plan.orderEntry() : admin.orderEntry(topic))
                                    + " instead of " + entry);
                }
                String effect =
                        "Most sharding keys move to another queue. These consumer groups may get a key's messages out of order until they catch up: ";
                say(lag.isEmpty() ? "No consumer group has lag on this topic." : effect + lag);
            }
        }
        return ExitCode.OK;
    }

    /** The settings of the broker groups that take the topic's keys now, and of the added ones. */
    private Map<String, TopicSpec> wanted(Admin admin, OrderConf entry) {
        Map<String, TopicConfig> present = present(admin);
        Map<String, TopicConfig> chosen = new TreeMap<>(present);
        TopicCreateCommand.removeFormerGroups(admin, topic, chosen);
        if (!Collections.disjoint(chosen.keySet(), entry.queues().keySet())) {
            chosen.keySet().retainAll(entry.queues().keySet());
        }
        Map<String, TopicSpec> specs = new TreeMap<>();
        for (String group :
                Stream.concat(chosen.keySet().stream(), added.stream()).toList()) {
            TopicConfig now = present.get(group);
            int read = now == null ? queues : Math.max(now.readQueueNums(), queues);
            if (now != null && now.writeQueueNums() > queues) {
                throw cannotCut(admin, group, Math.max(read, now.writeQueueNums()));
            }
            specs.put(group, new TopicSpec(topic, read, queues, null, null, Map.of()));
        }
        return specs;
    }

    private void apply(TopicPlan plan) {
        if (!dryRun.isGiven()) {
            plan.apply(Set.of());
            plan.awaitRoute();
        }
        plan.parts().stream()
                .filter(part -> !part.after().equals(part.before()))
                .forEach(part -> dryRun.say("expanded " + topic + " from " + part.writeQueuesBefore() + " to " + queues
                        + " queues in " + part.brokerName()));
    }

    /** For example "billing (lag 12), shipping (lag 3)"; empty if all consumer groups have consumed everything. */
    private String lag(Admin admin) {
        // No consumer drains the other queues, so waiting for their backlog would never end.
        Set<MessageQueue> readable = Set.copyOf(admin.topic(topic)
                .map(TopicLayout::readQueues)
                .orElseThrow(() -> new CommandFailure("topic " + topic + " has no route, so its lag is unknown")));
        StringJoiner lagging = new StringJoiner(", ");
        for (String group : admin.consumersOf(topic)) {
            long messages = admin.progress(group, topic).stream()
                    .filter(queue -> readable.contains(queue.queue()))
                    .mapToLong(QueueProgress::lag)
                    .sum();
            if (messages > 0) {
                lagging.add(group + " (lag " + messages + ")");
            }
        }
        return lagging.toString();
    }

    /** The topic's current settings, by broker group. */
    private Map<String, TopicConfig> present(Admin admin) {
        Map<String, TopicConfig> present = admin.catalog().placement(topic);
        if (present.isEmpty()) {
            throw new CommandFailure("there is no topic " + topic + "; create it with: triad topic create "
                    + ShellWords.quote(topic) + " -q " + queues);
        }
        return present;
    }

    private CommandFailure cannotCut(Admin admin, String group, int most) {
        String cluster = admin.groups().stream()
                .filter(each -> each.brokerName().equals(group))
                .map(GroupMembers::cluster)
                .findFirst()
                .orElse("CLUSTER");
        return new CommandFailure(topic + " has " + most + " queues in " + group
                + ", and expand cannot remove queues; nothing is changed. To remove queues, first stop writes to them with triad topic create "
                + ShellWords.quote(topic) + " --queues " + queues + " --read-queues " + most
                + " (Apache RocketMQ's own mqadmin: updateTopic -c " + cluster + " -t "
                + topic
                + " -r " + most + " -w " + queues
                + "), and when triad group show says that they are consumed: triad topic create "
                + ShellWords.quote(topic)
                + " --queues " + queues + " --force");
    }

    private void say(String line) {
        Terminal.say(command, line);
    }
}
