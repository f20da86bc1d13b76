package io.triadmq.ops.cli.config;

import io.triadmq.broker.remoting.topic.SettingsCheck;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.ConsumerGroups;
import io.triadmq.client.admin.GroupMembers;
import io.triadmq.client.admin.Layouts;
import io.triadmq.client.admin.TopicChange;
import io.triadmq.client.admin.TopicPlan;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.ops.cli.input.DryRunOption;
import io.triadmq.ops.cli.input.ImportFile;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.input.OnlyClusterOption;
import io.triadmq.ops.cli.input.StopSignal;
import io.triadmq.ops.cli.output.BarrierWarnings;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.CountProgress;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Terminal;
import io.triadmq.ops.imports.Findings;
import io.triadmq.ops.imports.SettingsFile;
import io.triadmq.ops.imports.SettingsFile.Entry;
import io.triadmq.protocol.attribute.GroupAttributes;
import io.triadmq.protocol.attribute.TopicAttributes;
import io.triadmq.protocol.body.Body;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.catalog.TopicUpdates;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Implements {@code triad config import}, which creates or updates topics and consumer groups from a file.
 *
 * <p>The command checks the whole file first, and lists up to ten errors. It exits with 2 for an unknown key, an
 * invalid value, a conflicting duplicate, or more write queues than read queues unless the topic has those counts
 * already. It exits with 1 if a topic would lose read queues. It skips, with a warning, system, retry, dead-letter and
 * template topics, the consumer groups of tools, RocketMQ's {@code forbiddenTable}, and static topic mappings.
 *
 * <p>A file is UTF-8, and may have comments, trailing commas, quoted numbers or one object per line. An entry without a
 * known broker group goes to every broker group that has no entry of its own. A new topic has 16 queues by default. If
 * its entry names only {@code readQueueNums} below 16, or only {@code writeQueueNums} above 16, that number is used for
 * both.
 */
@Command(
        name = "import",
        description = {
            "Import topic and consumer group settings.",
            "The file comes from triad config export or mqadmin exportMetadata, or is a list for"
                    + " mqadmin updateTopicList or updateSubGroupList.",
            "Each entry goes to the broker group that it names, or to all if that name is missing or"
                    + " unknown. Settings that the file omits keep their values.",
            "Nothing changes if the file has an unknown key or an invalid value, or if a topic would lose queues."
        },
        footer = "triad config import settings.json --dry-run",
        mixinStandardHelpOptions = true)
final class ConfigImportCommand implements Callable<Integer> {
    private static final String READ_QUEUES = "readQueueNums";
    private static final String WRITE_QUEUES = "writeQueueNums";

    /** Reported with the file's other errors. */
    private static final Set<TopicPlan.Problem> CHECKED_ALREADY = Set.of(TopicPlan.Problem.UNREADABLE_QUEUES);

    @Spec
    private CommandSpec command;

    @Mixin
    private NameServerOption nameServers;

    @Mixin
    private OnlyClusterOption onlyCluster;

    @Mixin
    private DryRunOption dryRun;

    @Option(
            names = "--allow-unreadable-queues",
            description = "Accept topics with more write queues than read queues. No consumer sees the extra queues.")
    private boolean allowUnreadable;

    @Parameters(paramLabel = "FILE", description = "File to import.")
    private Path file;

    /** @param brokers the broker groups that get this change */
    private record Step<T extends Body>(String name, SettingsChange<T> change, List<String> brokers) {}

    @Override
    public Integer call() {
        ImportFile input = new ImportFile(file);
        Findings findings = input.findings();
        SettingsFile content = input.read(SettingsFile::parse);
        List<Entry> topics = ofUsers("topics", content.topics(), ConfigImportCommand::isUsersTopic, findings);
        List<Entry> groups = ofUsers("consumer groups", content.groups(), ConfigImportCommand::isUsersGroup, findings);
        if (topics.isEmpty() && groups.isEmpty()) {
            input.printWarnings(command.commandLine().getErr());
            throw new CommandFailure(ExitCode.USAGE, file + " names neither topics nor consumer groups");
        }
        try (Admin admin = nameServers.admin()) {
            onlyCluster.require(admin);
            List<GroupMembers> brokers = admin.groups();
            List<String> known = brokers.stream().map(GroupMembers::brokerName).toList();
            if (known.isEmpty()) {
                throw new CommandFailure("the NameServers know no broker group yet; see triad status");
            }
            requireVisible(admin, groups);
            List<Step<TopicConfig>> topicSteps = planTopics(admin, topics, known, findings);
            List<Step<SubscriptionGroupConfig>> groupSteps = plan(
                    targets(groups, known, findings),
                    admin.consumerGroups()::settings,
                    (now, named) -> SettingsChange.of(now, named, SubscriptionGroupConfig.class));
            Map<String, List<Step<TopicConfig>>> byTopic = topicSteps.stream()
                    .collect(Collectors.groupingBy(Step::name, LinkedHashMap::new, Collectors.toList()));
            Map<String, TopicPlan> plans = new LinkedHashMap<>();
            CountProgress progress = new CountProgress(command, "checking", byTopic.size(), "topics");
            long checked = 0;
            for (List<Step<TopicConfig>> steps : byTopic.values()) {
                checkedPlan(admin, brokers, steps, findings).ifPresent(plan -> plans.put(steps.getFirst().name, plan));
                progress.update(++checked);
            }
            warnOfDifferentCopies(groups, findings);
            groupSteps.forEach(step -> checkGroup(step, findings));
            input.requireValid();
            plans.values().forEach(plan -> plan.check(CHECKED_ALREADY));
            input.printWarnings(command.commandLine().getErr());
            // A lane needs its parent.
            Comparator<Step<SubscriptionGroupConfig>> lanesLast = Comparator.comparing(ConfigImportCommand::isLane);
            return applyAll(
                    admin, byTopic, plans, groupSteps.stream().sorted(lanesLast).toList());
        }
    }

    /** Prints each change once it is made. Ctrl-C stops the import between two requests, so the output is complete. */
    private int applyAll(
            Admin admin,
            Map<String, List<Step<TopicConfig>>> byTopic,
            Map<String, TopicPlan> plans,
            List<Step<SubscriptionGroupConfig>> groups) {
        CountProgress progress =
                new CountProgress(command, "importing", (long) byTopic.size() + groups.size(), "entries");
        Predicate<String> movesKeys =
                topic -> plans.containsKey(topic) && plans.get(topic).movesKeys();
        List<IntSupplier> requests = new ArrayList<>();
        for (List<String> run : runsOf(byTopic.keySet(), (a, b) -> !movesKeys.test(a) && !movesKeys.test(b))) {
            requests.add(() -> applyTopics(admin, run, byTopic, plans));
        }
        for (List<Step<SubscriptionGroupConfig>> run :
                runsOf(groups, (a, b) -> isLane(a) == isLane(b) && a.brokers.equals(b.brokers))) {
            requests.add(() -> applyGroups(admin, run));
        }
        long done = 0;
        // After Ctrl-C, the JVM lives only until the signal is closed. So a thrown failure might not be printed.
        try (StopSignal stop = new StopSignal()) {
            for (IntSupplier request : requests) {
                if (stop.hasArrived()) {
                    Terminal.fail(command.commandLine().getErr(), "interrupted; only the listed changes were made");
                    return ExitCode.FAILED;
                }
                done += request.getAsInt();
                progress.update(done);
            }
        }
        return ExitCode.OK;
    }

    /** Splits the items into runs of up to 100 neighbours that can share a request. */
    private static <T> List<List<T>> runsOf(Collection<T> items, BiPredicate<T, T> share) {
        List<List<T>> runs = new ArrayList<>();
        for (T item : items) {
            if (runs.isEmpty()
                    || runs.getLast().size() == TopicUpdates.MAX_TOPICS
                    || !share.test(runs.getLast().getLast(), item)) {
                runs.add(new ArrayList<>());
            }
            runs.getLast().add(item);
        }
        return runs;
    }

    private static boolean isLane(Step<SubscriptionGroupConfig> step) {
        return !GroupAttributes.LANE_OF.isDefault(step.change.wanted().attributes());
    }

    /** Returns the number of topics. */
    private int applyTopics(
            Admin admin,
            List<String> topics,
            Map<String, List<Step<TopicConfig>>> byTopic,
            Map<String, TopicPlan> plans) {
        Deque<String> unreported = new ArrayDeque<>(topics);
        Runnable reportNext =
                () -> byTopic.getOrDefault(unreported.removeFirst(), List.of()).forEach(step -> say("topic", step));
        List<TopicPlan> changes =
                topics.stream().map(plans::get).filter(Objects::nonNull).toList();
        if (changes.size() == 1 || dryRun.isGiven()) {
            topics.forEach(topic -> {
                Optional.ofNullable(plans.get(topic)).ifPresent(plan -> apply(admin, topic, plan));
                reportNext.run();
            });
        } else {
            TopicPlan.applyAll(changes, CHECKED_ALREADY, _ -> {
                while (!plans.containsKey(unreported.getFirst())) {
                    reportNext.run();
                }
                reportNext.run();
            });
            while (!unreported.isEmpty()) {
                reportNext.run();
            }
        }
        return topics.size();
    }

    /** Returns the number of steps, which are all for the same broker groups. */
    private int applyGroups(Admin admin, List<Step<SubscriptionGroupConfig>> steps) {
        Deque<Step<SubscriptionGroupConfig>> unreported = new ArrayDeque<>(steps);
        List<ConsumerGroups.Update> updates = steps.stream()
                .filter(step -> !step.change.isNothing())
                .map(step -> new ConsumerGroups.Update(step.change.now(), SettingsChange.request(step.change)))
                .toList();
        if (!dryRun.isGiven() && !updates.isEmpty()) {
            admin.consumerGroups().updateAll(updates, steps.getFirst().brokers, _ -> {
                while (unreported.getFirst().change.isNothing()) {
                    say("group", unreported.removeFirst());
                }
                say("group", unreported.removeFirst());
            });
        }
        unreported.forEach(step -> say("group", step));
        return steps.size();
    }

    /** A consumer group that the user may not see is missing in the brokers' lists, and would be planned as a new one. */
    private static void requireVisible(Admin admin, List<Entry> groups) {
        Set<String> hidden = groups.stream().map(Entry::name).collect(Collectors.toCollection(TreeSet::new));
        admin.permissions().groupsWithGet(hidden).forEach(hidden::remove);
        // The brokers refuse this read, unless the user may list all consumer groups.
        hidden.stream().findFirst().ifPresent(admin.consumerGroups()::settingsOf);
    }

    private void apply(Admin admin, String topic, TopicPlan plan) {
        boolean inOrder = plan.movesKeysInOrder();
        if (inOrder) {
            BarrierWarnings.print(command, admin, topic);
        }
        if (!dryRun.isGiven()) {
            plan.apply(CHECKED_ALREADY);
        }
        if (inOrder) {
            dryRun.say("moved the keys of " + topic + " in order, and paused RocketMQ's remoting producers for "
                    + Layouts.DEFAULT_PAUSE.toSeconds() + " s");
        }
    }

    /**
     * Plans the topic changes. A broker group that is down gets updates of its topics, but no new topic. A topic that
     * exists only in such broker groups is not created elsewhere.
     */
    private static List<Step<TopicConfig>> planTopics(
            Admin admin, List<Entry> topics, List<String> running, Findings findings) {
        Map<String, SortedMap<String, TopicConfig>> present = admin.catalog().offlineTopics();
        running.forEach(broker -> present.put(broker, admin.topicSettings(broker)));
        Map<String, Map<String, Entry>> targets = targets(topics, List.copyOf(present.keySet()), findings);
        targets.forEach((name, byBroker) -> {
            List<String> holders = present.entrySet().stream()
                    .filter(each -> each.getValue().containsKey(name))
                    .map(Map.Entry::getKey)
                    .toList();
            boolean mayGrow = holders.isEmpty() || !Collections.disjoint(holders, running);
            for (String broker : List.copyOf(byBroker.keySet())) {
                if (!holders.contains(broker) && !(mayGrow && running.contains(broker))) {
                    byBroker.remove(broker);
                    findings.warn(
                            "topic '" + name + "'",
                            "not created in " + broker + " while " + (mayGrow ? broker : holders.get(0)) + " is down");
                }
            }
        });
        return plan(targets, broker -> present.getOrDefault(broker, new TreeMap<>()), ConfigImportCommand::topicChange);
    }

    private static void warnOfDifferentCopies(List<Entry> groups, Findings findings) {
        Map<String, JsonNode> seen = new HashMap<>();
        for (Entry entry : groups) {
            JsonNode other = seen.put(entry.name(), entry.settings());
            if (other != null && !other.equals(entry.settings())) {
                findings.warn(
                        "consumer group '" + entry.name() + "'",
                        "the file has several versions, and a cluster keeps one; check it with triad group settings");
            }
        }
    }

    /** Drops the system topics or system consumer groups, which RocketMQ's exports contain, and warns about them. */
    private static List<Entry> ofUsers(String kind, List<Entry> entries, Predicate<Entry> isUsers, Findings findings) {
        List<String> skipped = entries.stream()
                .filter(isUsers.negate())
                .map(Entry::name)
                .distinct()
                .toList();
        if (!skipped.isEmpty()) {
            findings.warn(
                    "skipped " + kind + " that brokers create themselves"
                            + (kind.equals("topics") ? " or that are templates (odd perm)" : ""),
                    String.join(", ", skipped));
        }
        return entries.stream().filter(isUsers).toList();
    }

    /** A topic with an impossible permission is kept, so that the check reports it. */
    private static boolean isUsersTopic(Entry entry) {
        TopicConfig topic = SettingsChange.read(entry.settings(), TopicConfig.class);
        return ConfigExportCommand.isMadeByUsers(topic) || topic.perm() < 0 || topic.perm() > 7;
    }

    private static boolean isUsersGroup(Entry entry) {
        return ConfigExportCommand.isMadeByUsers(SettingsChange.read(entry.settings(), SubscriptionGroupConfig.class));
    }

    /**
     * Maps each name and broker group to the entry that applies there. An entry that names the broker group has
     * priority.
     */
    private static Map<String, Map<String, Entry>> targets(List<Entry> entries, List<String> known, Findings findings) {
        Map<String, Map<String, Entry>> targets = new LinkedHashMap<>();
        for (Entry entry : entries) {
            Map<String, Entry> byBroker = targets.computeIfAbsent(entry.name(), name -> new LinkedHashMap<>());
            String named = entry.broker();
            if (named != null && known.contains(named)) {
                byBroker.put(named, entry);
                continue;
            }
            if (named != null) {
                findings.warn(
                        "broker group " + named, "it is not in this cluster, so its entries go to all broker groups");
            }
            for (String broker : known) {
                Entry earlier = byBroker.get(broker);
                if (earlier != null && broker.equals(earlier.broker())) {
                    continue;
                }
                if (earlier != null && !earlier.settings().equals(entry.settings())) {
                    findings.warn(
                            entry.name(),
                            "its settings differ between broker groups in the file; the last entry applies");
                }
                byBroker.put(broker, entry);
            }
        }
        return targets;
    }

    /** @param present returns a broker group's current settings by name */
    private static <T extends Body> List<Step<T>> plan(
            Map<String, Map<String, Entry>> targets,
            Function<String, SortedMap<String, T>> present,
            BiFunction<@Nullable T, JsonNode, SettingsChange<T>> changeOf) {
        Map<String, SortedMap<String, T>> settings = new HashMap<>();
        List<Step<T>> steps = new ArrayList<>();
        targets.forEach((name, byBroker) -> {
            Map<SettingsChange<T>, List<String>> changes = new LinkedHashMap<>();
            byBroker.forEach((broker, entry) -> {
                T now = settings.computeIfAbsent(broker, present).get(name);
                changes.computeIfAbsent(changeOf.apply(now, entry.settings()), change -> new ArrayList<>())
                        .add(broker);
            });
            changes.forEach((change, brokers) -> steps.add(new Step<>(name, change, brokers)));
        });
        return steps;
    }

    /** A new topic that names only one queue count gets it for both where the default would leave queues unreadable. */
    private static SettingsChange<TopicConfig> topicChange(@Nullable TopicConfig now, JsonNode named) {
        SettingsChange<TopicConfig> change = SettingsChange.of(now, named, TopicConfig.class);
        TopicConfig wanted = change.wanted();
        if (now != null
                || wanted.writeQueueNums() <= wanted.readQueueNums()
                || (named.has(READ_QUEUES) && named.has(WRITE_QUEUES))) {
            return change;
        }
        int queues = named.has(READ_QUEUES) ? wanted.readQueueNums() : wanted.writeQueueNums();
        ObjectNode both = (ObjectNode) named.deepCopy();
        return SettingsChange.of(null, both.put(READ_QUEUES, queues).put(WRITE_QUEUES, queues), TopicConfig.class);
    }

    /** Plans the steps of one topic as one change. Empty if nothing changes, or a value is invalid. */
    private Optional<TopicPlan> checkedPlan(
            Admin admin, List<GroupMembers> brokers, List<Step<TopicConfig>> steps, Findings findings) {
        String topic = steps.get(0).name;
        String where = "topic '" + topic + "'";
        Map<String, TopicSpec> specs = new TreeMap<>();
        for (Step<TopicConfig> step : steps) {
            if (step.change.isNothing()) {
                continue;
            }
            String problem = SettingsCheck.problemOf(step.change.wanted(), logHours(admin, brokers, step));
            if (problem != null) {
                findings.error(where, problem);
                return Optional.empty();
            }
            step.brokers.forEach(broker -> specs.put(broker, spec(step.change.now(), step.change.wanted())));
        }
        if (specs.isEmpty()) {
            return Optional.empty();
        }
        TopicPlan plan = admin.planTopic(TopicChange.of(topic, specs));
        plan.refusals().stream()
                .filter(refusal -> refusal.problem() == TopicPlan.Problem.UNREADABLE_QUEUES && !allowUnreadable)
                .map(refusal -> refusal.part().after())
                .findFirst()
                .ifPresent(wanted -> findings.error(
                        where,
                        "writeQueueNums " + wanted.writeQueueNums() + " is above readQueueNums "
                                + wanted.readQueueNums()
                                + ", so no consumer would see the messages in the extra queues (--allow-unreadable-queues"
                                + " imports it anyway)"));
        return Optional.of(plan);
    }

    private static void checkGroup(Step<SubscriptionGroupConfig> step, Findings findings) {
        String problem = SettingsCheck.problemOf(step.change.wanted());
        if (problem != null) {
            findings.error("consumer group '" + step.name + "'", problem);
        }
    }

    /** The shortest retention of the step's broker groups. It limits the attribute reserve.time, and is only asked for that. */
    private static long logHours(Admin admin, List<GroupMembers> brokers, Step<TopicConfig> step) {
        long hours = Integer.MAX_VALUE;
        if (!step.change.wanted().attributes().containsKey(TopicAttributes.RESERVE_TIME.name())) {
            return hours;
        }
        for (GroupMembers members : brokers) {
            String leader = members.leader();
            if (leader != null && step.brokers.contains(members.brokerName())) {
                hours = Math.min(hours, logHoursAt(admin, leader));
            }
        }
        return hours;
    }

    private static long logHoursAt(Admin admin, String node) {
        try {
            return admin.nodeStatus(node).restricted()
                    ? Integer.MAX_VALUE
                    : Long.parseLong(admin.nodes().settings(node).getOrDefault("fileReservedTime", ""));
        } catch (RequestFailedException | NumberFormatException e) {
            // The user may lack Get on the cluster. The broker still checks the topic.
            return Integer.MAX_VALUE;
        }
    }

    private void say(String kind, Step<?> step) {
        String what = kind + " " + step.name + " in " + String.join(", ", step.brokers);
        dryRun.say(step.change.isNothing() ? "left " + what + " as it is" : "put " + what + ": " + step.change.words());
    }

    /** Leaves out the settings that stay, so that the import does not undo a concurrent change of them. */
    private static TopicSpec spec(@Nullable TopicConfig now, TopicConfig wanted) {
        return new TopicSpec(
                wanted.topicName(),
                ifChanged(now, wanted, TopicConfig::readQueueNums),
                ifChanged(now, wanted, TopicConfig::writeQueueNums),
                ifChanged(now, wanted, TopicConfig::perm),
                ifChanged(now, wanted, TopicConfig::order),
                TopicSpec.attributeChanges(now == null ? Map.of() : now.attributes(), wanted.attributes()));
    }

    private static <T> @Nullable T ifChanged(
            @Nullable TopicConfig now, TopicConfig wanted, Function<TopicConfig, T> setting) {
        T value = setting.apply(wanted);
        return now != null && value.equals(setting.apply(now)) ? null : value;
    }
}
