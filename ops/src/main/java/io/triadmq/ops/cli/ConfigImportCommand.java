package io.triadmq.ops.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupMembers;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.protocol.body.Body;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.command.BadRequestException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Creates topics and consumer groups as a file has them. */
@Command(
        name = "import",
        description = {
            "Creates the topics and consumer groups of a JSON file, or changes those that exist: what triad config export"
                    + " has written, the metadata.json of mqadmin exportMetadata, or a list for its updateTopicList or"
                    + " updateSubGroupList.",
            "Each goes to the broker group that the file names for it, or to all when it names none, or none that is there."
                    + " Of what exists only those settings change that the file names. Nothing is changed when a topic"
                    + " would lose queues."
        },
        mixinStandardHelpOptions = true)
final class ConfigImportCommand implements Callable<Integer> {
    @Mixin
    private NameServerOption nameServers;

    @Mixin
    private OnlyClusterOption onlyCluster;

    @Mixin
    private DryRunOption dryRun;

    @Parameters(paramLabel = "FILE", description = "The file.")
    private Path file;

    /**
     * A topic or a consumer group in the file.
     *
     * @param broker null when the file names none
     * @param settings those that the file names
     */
    private record Entry(@Nullable String broker, String name, JsonNode settings) {}

    /** @param brokers broker groups in which the same changes */
    private record Step<T extends Body>(String name, SettingsChange<T> change, List<String> brokers) {}

    private final List<Entry> topics = new ArrayList<>();
    private final List<Entry> groups = new ArrayList<>();

    @Override
    public Integer call() {
        try {
            collect(Json.read(Files.readAllBytes(file)), null);
        } catch (IOException | BadRequestException e) {
            throw new CommandFailure(ExitCode.USAGE, "cannot read " + file + ": " + e.getMessage());
        }
        if (topics.isEmpty() && groups.isEmpty()) {
            throw new CommandFailure(ExitCode.USAGE, file + " names neither topics nor consumer groups");
        }
        try (Admin admin = nameServers.admin()) {
            onlyCluster.require(admin);
            List<String> known =
                    admin.groups().stream().map(GroupMembers::brokerName).toList();
            if (known.isEmpty()) {
                throw new CommandFailure("the NameServers know no broker group yet; see triad status");
            }
            List<Step<TopicConfig>> topicSteps = plan(topics, known, TopicConfig.class, admin::topicSettings);
            List<Step<SubscriptionGroupConfig>> groupSteps =
                    plan(groups, known, SubscriptionGroupConfig.class, admin.consumerGroups()::settings);
            topicSteps.forEach(ConfigImportCommand::refuseToCut);
            topicSteps.forEach(step ->
                    take("topic", step, wanted -> admin.putTopic(spec(step.change.now(), wanted), step.brokers)));
            groupSteps.forEach(
                    step -> take("group", step, wanted -> admin.consumerGroups().put(wanted, step.brokers)));
        }
        return ExitCode.OK;
    }

    /** Finds settings by their names, however deep the file has them. */
    private void collect(JsonNode node, @Nullable String broker) {
        if (node.has("topicName")) {
            TopicConfig topic = SettingsChange.read(node, TopicConfig.class);
            if (ConfigExportCommand.isMadeByUsers(topic)) {
                topics.add(new Entry(broker, topic.topicName(), node));
            }
        } else if (node.has("groupName")) {
            SubscriptionGroupConfig group = SettingsChange.read(node, SubscriptionGroupConfig.class);
            if (ConfigExportCommand.isMadeByUsers(group)) {
                groups.add(new Entry(broker, group.groupName(), node));
            }
        } else {
            String named = node.path("broker").textValue();
            node.forEach(child -> collect(child, named == null ? broker : named));
        }
    }

    /** @param present the settings by name that a broker group has */
    private static <T extends Body> List<Step<T>> plan(
            List<Entry> entries, List<String> known, Class<T> type, Function<String, SortedMap<String, T>> present) {
        Map<String, SortedMap<String, T>> settings = new HashMap<>();
        List<Step<T>> steps = new ArrayList<>();
        for (Entry entry : entries) {
            Map<SettingsChange<T>, List<String>> changes = new LinkedHashMap<>();
            for (String broker : targets(entry, known)) {
                T now = settings.computeIfAbsent(broker, present).get(entry.name);
                changes.computeIfAbsent(SettingsChange.of(now, entry.settings, type), change -> new ArrayList<>())
                        .add(broker);
            }
            changes.forEach((change, brokers) -> steps.add(new Step<>(entry.name, change, brokers)));
        }
        return steps;
    }

    private static List<String> targets(Entry entry, List<String> known) {
        String broker = entry.broker;
        return broker != null && known.contains(broker) ? List.of(broker) : known;
    }

    private static void refuseToCut(Step<TopicConfig> step) {
        TopicConfig now = step.change.now();
        if (now != null) {
            int wanted = step.change.wanted().readQueueNums();
            TopicCreateCommand.refuseToCut(step.name, String.join(", ", step.brokers), now.readQueueNums(), wanted);
        }
    }

    private <T extends Body> void take(String kind, Step<T> step, Consumer<T> put) {
        String what = kind + " " + step.name + " in " + step.brokers;
        if (step.change.isNothing()) {
            dryRun.say("left " + what + " as it is");
        } else {
            dryRun.run("put " + what + ": " + step.change.words(), () -> put.accept(step.change.wanted()));
        }
    }

    private static TopicSpec spec(@Nullable TopicConfig now, TopicConfig wanted) {
        Map<String, String> changes = new HashMap<>(wanted.attributes());
        if (now != null) {
            now.attributes().keySet().stream()
                    .filter(name -> !wanted.attributes().containsKey(name))
                    .forEach(name -> changes.put("-" + name, ""));
        }
        return new TopicSpec(
                wanted.topicName(),
                wanted.readQueueNums(),
                wanted.writeQueueNums(),
                wanted.perm(),
                wanted.order(),
                changes);
    }
}
