package io.triadmq.ops.cli.config;

import io.triadmq.client.admin.Admin;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Json;
import io.triadmq.ops.cli.output.Listing;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.message.SystemTopic;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Shows the settings of all topics and consumer groups.
 *
 * <p>An export that fails leaves an existing file as it is.
 */
@Command(
        name = "export",
        description = {
            "Export topic and consumer group settings.",
            "System topics and system consumer groups are omitted.",
            "A file, JSON or YAML has the whole cluster, or the command fails; see --partial.",
            "triad config import reads each output format. --file replaces an existing file."
        },
        footer = "triad config export -o json --file settings.json",
        mixinStandardHelpOptions = true)
final class ConfigExportCommand implements Callable<Integer> {
    /** RocketMQ's PERM_INHERIT bit, which marks a template for automatically created topics. */
    private static final int TEMPLATE = 1;

    @Mixin
    private NameServerOption nameServers;

    @Mixin
    private OutputOption output;

    @Option(names = "--topics", description = "Topics only.")
    private boolean onlyTopics;

    @Option(names = "--groups", description = "Consumer groups only.")
    private boolean onlyGroups;

    @Option(
            names = "--partial",
            description = "Export a part if your user may not see everything, or if a broker group is down.")
    private boolean partial;

    @Override
    public Integer call() {
        try (Admin admin = nameServers.admin()) {
            Listing listing = read(admin);
            if ((hasTopics() && !admin.permissions().listsAllTopics())
                    || (hasGroups() && !admin.permissions().listsAllGroups())) {
                acceptPart("your user lacks Get on the cluster, so the export has only what that user may see");
            }
            for (String group : admin.catalog().offlineGroups()) {
                acceptPart("broker group " + group + " is down, so the export has only what the others know of it");
            }
            output.show(listing);
        }
        return ExitCode.OK;
    }

    private boolean hasTopics() {
        return onlyTopics || !onlyGroups;
    }

    private boolean hasGroups() {
        return onlyGroups || !onlyTopics;
    }

    /** A saved part looks like the whole, and would replace an earlier export. */
    private void acceptPart(String reason) {
        if (output.isSaved() && !partial) {
            throw new CommandFailure("nothing was exported: " + reason + ". To export that part, add --partial");
        }
        output.warn("Warning: " + reason + ".");
    }

    private Listing read(Admin admin) {
        Listing listing = new Listing("broker", "name", "settings");
        Map<String, SortedMap<String, TopicConfig>> topics = new TreeMap<>();
        if (hasTopics()) {
            topics.putAll(admin.catalog().readEach(admin::topicSettings));
            admin.catalog().offlineTopics().forEach(topics::putIfAbsent);
        }
        Map<String, SortedMap<String, SubscriptionGroupConfig>> groups =
                hasGroups() ? admin.catalog().readEach(admin.consumerGroups()::settings) : Map.of();
        Set<String> brokers = new TreeSet<>(topics.keySet());
        brokers.addAll(groups.keySet());
        for (String broker : brokers) {
            topics.getOrDefault(broker, Collections.emptySortedMap()).values().stream()
                    .filter(ConfigExportCommand::isMadeByUsers)
                    .forEach(topic -> listing.row(broker, topic.topicName(), Json.of(topic)));
            groups.getOrDefault(broker, Collections.emptySortedMap()).values().stream()
                    .filter(ConfigExportCommand::isMadeByUsers)
                    .forEach(group -> listing.row(broker, group.groupName(), Json.of(group)));
        }
        return listing;
    }

    static boolean isMadeByUsers(TopicConfig topic) {
        String name = topic.topicName();
        return !SystemTopic.isSystem(name)
                && !SystemTopic.isRetry(name)
                && !SystemTopic.isDeadLetter(name)
                && !name.endsWith(SystemTopic.REPLY_SUFFIX)
                && (topic.perm() & TEMPLATE) == 0;
    }

    static boolean isMadeByUsers(SubscriptionGroupConfig group) {
        return !SystemTopic.TOOL_GROUPS.contains(group.groupName());
    }
}
