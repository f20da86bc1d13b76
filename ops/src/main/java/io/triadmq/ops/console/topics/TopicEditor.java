package io.triadmq.ops.console.topics;

import io.triadmq.broker.remoting.topic.SettingsCheck;
import io.triadmq.broker.service.catalog.topic.TopicValidator;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupMembers;
import io.triadmq.client.admin.TopicChange;
import io.triadmq.client.admin.TopicDeletion;
import io.triadmq.client.admin.TopicPlan;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.route.OrderConf;
import io.triadmq.ops.console.forms.Form;
import io.triadmq.ops.console.forms.Inputs;
import io.triadmq.ops.console.history.InternalNames;
import io.triadmq.ops.console.messages.ScheduledCounts;
import io.triadmq.ops.console.web.Change;
import io.triadmq.ops.console.web.ClusterClient;
import io.triadmq.ops.console.web.ConsoleRequest;
import io.triadmq.ops.console.web.Formats;
import io.triadmq.ops.console.web.Links;
import io.triadmq.ops.console.web.Problem;
import io.triadmq.ops.console.web.UiTexts;
import io.triadmq.protocol.attribute.TopicAttributes;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.internal.ShellWords;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The console's forms and actions that create, edit and delete topics. */
public final class TopicEditor {
    private static final int MAX_QUEUES = TopicValidator.MAX_QUEUES;
    private static final String[] PERMISSIONS = {"6", "4", "2", "0"};
    /** The permission bit that makes a topic a template for new ones. The form leaves it as it is. */
    private static final int INHERIT = 1;

    private TopicEditor() {}

    public static Form createForm(ConsoleRequest request) {
        List<String> brokers = brokerGroups(request);
        return new Form(request, "createTopic", "", "/topics")
                .input("name", "text", "")
                .input("team", "text", "")
                .input("queues", "number", TopicSpec.DEFAULT_QUEUES)
                .checkboxes("brokers", brokers, brokers)
                .select("permission", "6", PERMISSIONS)
                .input("attributes", "textarea", "");
    }

    public static Change create(ConsoleRequest request) {
        Admin admin = request.admin();
        String name = Inputs.line(request, "name");
        int queues = Inputs.number(request, "queues", 1, MAX_QUEUES);
        List<String> brokers = Inputs.someOf(request, "brokers", brokerGroups(request));
        String permission = Inputs.oneOf(request, "permission", PERMISSIONS);
        Map<String, String> attributes = attributes(request);
        TopicSpec spec = new TopicSpec(name, queues, queues, Integer.valueOf(permission), null, attributes);
        refuseInternal(request, name);
        request.cluster().requireRightOnTopic(name);
        if (admin.route(name).isPresent() || !admin.catalog().offline(name).isEmpty()) {
            throw Problem.badInput("exists", name);
        }
        TopicPlan plan = admin.planTopic(TopicChange.of(spec, brokers));
        if (plan.parts().stream().anyMatch(part -> part.before() != null)) {
            throw Problem.badInput("exists", name);
        }
        requireValid(request, plan);
        return new Change.Builder(request, "createTopic", name, "/topics")
                .fact("team", team(attributes))
                .fact("queues", queues)
                .fact("brokers", String.join(", ", brokers))
                .fact("permission", request.say("permission." + permission))
                .fact("attributes", otherAttributes(attributes))
                .doing(() -> {
                    plan.applyIfUnchanged(Set.of());
                    plan.awaitRoute();
                    return new Change.Done(request.say("created", name), Links.to("topics", name));
                });
    }

    public static Form editForm(ConsoleRequest request) {
        String name = request.field("topic");
        SortedMap<String, TopicConfig> present = present(request, name);
        TopicConfig now = present.values().iterator().next();
        return new Form(request, "editTopic", name, Links.to("topics", name))
                .input("team", "text", team(now.attributes()))
                .input("writeQueues", "number", now.writeQueueNums())
                .input("readQueues", "number", now.readQueueNums())
                .checkboxes("brokers", choices(request, present), present.keySet())
                .hint("editBrokersHint")
                .select("permission", Integer.toString(now.perm() & ~INHERIT), PERMISSIONS)
                .input("attributes", "textarea", otherAttributes(now.attributes()));
    }

    public static Change edit(ConsoleRequest request) {
        Admin admin = request.admin();
        String name = request.field("topic");
        SortedMap<String, TopicConfig> present = present(request, name);
        int write = Inputs.number(request, "writeQueues", 1, MAX_QUEUES);
        int read = Inputs.number(request, "readQueues", write, MAX_QUEUES);
        List<String> brokers = Inputs.someOf(request, "brokers", choices(request, present));
        String permission = Inputs.oneOf(request, "permission", PERMISSIONS);
        Map<String, String> attributes = attributes(request);
        // The form shows the first broker group's settings. If the user leaves a broker group out, the ticked ones get
        // all
        // those values. Otherwise a field that the user has not edited keeps its value in each broker group.
        boolean setsAll = !brokers.containsAll(present.keySet());
        Predicate<String> sets = field -> setsAll || Form.isEdited(request, field);
        Map<String, String> shown = present.values().iterator().next().attributes();
        Map<String, TopicSpec> specs = new TreeMap<>();
        for (String broker : brokers) {
            TopicConfig now = present.get(broker);
            specs.put(
                    broker,
                    now == null
                            ? new TopicSpec(name, read, write, Integer.valueOf(permission), null, attributes)
                            : new TopicSpec(
                                    name,
                                    sets.test("readQueues") ? read : null,
                                    sets.test("writeQueues") ? write : null,
                                    sets.test("permission")
                                            ? Integer.parseInt(permission) | (now.perm() & INHERIT)
                                            : null,
                                    null,
                                    TopicSpec.attributeChanges(setsAll ? now.attributes() : shown, attributes)));
        }
        TopicPlan plan = admin.planTopic(TopicChange.of(name, specs));
        requireValid(request, plan);
        Set<TopicPlan.Problem> confirmed = Set.of(TopicPlan.Problem.HIDES_QUEUES);
        plan.check(confirmed);
        boolean hidesQueues = plan.parts().stream().anyMatch(TopicPlan.Part::hidesQueues);
        boolean inOrder = plan.movesKeysInOrder();
        boolean unordered = plan.movesKeys() && !inOrder;
        Set<String> uncommitted = inOrder ? admin.layouts().uncommittedReaders(name) : Set.of();
        Change.Builder change = new Change.Builder(request, "editTopic", name, Links.to("topics", name))
                .fact("brokers", String.join(", ", brokers));
        compare(change, plan, "team", settings -> team(settings.attributes()));
        compare(change, plan, "writeQueues", settings -> Formats.text(settings.writeQueueNums()));
        compare(change, plan, "readQueues", settings -> Formats.text(settings.readQueueNums()));
        compare(change, plan, "permission", settings -> permissionOf(settings, request.words()));
        compare(change, plan, "attributes", settings -> otherAttributes(settings.attributes()));
        return change.warnIf(inOrder, "movesKeysInOrder")
                .warnIf(!uncommitted.isEmpty(), "stopsUncommitted", String.join(", ", uncommitted))
                .warnIf(unordered, "movesKeys")
                .warnIf(
                        unordered && !admin.orderEntry(name).equals(OrderConf.NONE),
                        "keepsOrderEntry",
                        ShellWords.quote(name))
                .warnIf(
                        hidesQueues,
                        "hidesQueues",
                        plan.parts().stream().mapToLong(plan::hiddenMessages).sum())
                .mustType(hidesQueues ? name : "")
                .doing(() -> {
                    plan.applyIfUnchanged(confirmed);
                    plan.awaitRoute();
                    return new Change.Done(request.say("savedChange", name), Links.to("topics", name));
                });
    }

    public static Change delete(ConsoleRequest request) {
        Admin admin = request.admin();
        String name = request.field("topic");
        refuseInternal(request, name);
        TopicDeletion plan = admin.planTopicDeletion(name).orElseThrow(() -> Problem.notFound("noSuchTopic", name));
        ScheduledCounts scheduled = ScheduledCounts.ofTopic(admin, name, ScheduledCounts.FULL_SCAN);
        return new Change.Builder(request, "deleteTopic", name, Links.to("topics", name))
                .fact(
                        "brokers",
                        plan.brokerGroups().stream()
                                .map(broker -> label(request, broker, plan.offline()))
                                .collect(Collectors.joining(", ")))
                .fact("messages", plan.messages())
                .fact("scheduled", scheduled.text(name))
                .fact("groups", String.join(", ", admin.consumersOf(name)))
                .warnIf(scheduled.foundIn(name), "deletesScheduled", scheduled.text(name))
                .warnIf(true, "deletesMessages")
                .warnIf(plan.pendingTransactions(), "deletesPending")
                .dependsOn(String.join(", ", plan.ids()), "topicId")
                .dependsOn(String.join(", ", plan.brokerGroups()), "brokers")
                .dependsOn(plan.messages() > 0 || scheduled.foundIn(name), "hasMessages")
                .mustType(name)
                .doing(() -> {
                    admin.deleteTopic(name, plan);
                    return new Change.Done(request.say("deleted", name), "/topics");
                });
    }

    static String permissionOf(TopicConfig topic, UiTexts words) {
        return words.say("permission." + (topic.perm() & TopicSpec.READ_WRITE));
    }

    /** The topic's settings, by the broker groups that have it. */
    static SortedMap<String, TopicConfig> settingsOf(ConsoleRequest request, String name) {
        SortedMap<String, TopicConfig> present = request.admin().catalog().placement(name);
        if (present.isEmpty()) {
            throw Problem.notFound("noSuchTopic", name);
        }
        return present;
    }

    private static SortedMap<String, TopicConfig> present(ConsoleRequest request, String name) {
        refuseInternal(request, name);
        return settingsOf(request, name);
    }

    private static void refuseInternal(ConsoleRequest request, String name) {
        if (new InternalNames(request.admin().groups()).isTopic(name)) {
            throw Problem.badInput("isInternal", name);
        }
    }

    private static List<String> choices(ConsoleRequest request, Map<String, TopicConfig> present) {
        return Stream.concat(brokerGroups(request).stream(), present.keySet().stream())
                .distinct()
                .sorted()
                .toList();
    }

    static String label(ConsoleRequest request, String broker, Set<String> offline) {
        return offline.contains(broker) ? request.say("offlineGroup", broker) : broker;
    }

    private static List<String> brokerGroups(ConsoleRequest request) {
        return request.admin().groups().stream().map(GroupMembers::brokerName).toList();
    }

    /** The request separates attributes with commas, and reads a leading minus as a removal. */
    private static Map<String, String> attributes(ConsoleRequest request) {
        Map<String, String> attributes = Inputs.pairs(request, "attributes");
        if (request.has("team")) {
            attributes.put(TopicAttributes.TEAM.name(), Inputs.attribute(request, TopicAttributes.TEAM));
        }
        attributes.forEach((name, value) -> {
            if (!name.matches("\\w[\\w.-]*") || value.contains(",")) {
                throw Problem.badInput("badAttribute", name + "=" + value);
            }
        });
        return attributes;
    }

    /** The team as it is written, so that the review page does not hide an invalid name. */
    private static String team(Map<String, String> attributes) {
        return attributes.getOrDefault(TopicAttributes.TEAM.name(), "");
    }

    /** The attributes as lines, without the team, which has its own field. */
    private static String otherAttributes(Map<String, String> attributes) {
        Map<String, String> others = new TreeMap<>(attributes);
        others.remove(TopicAttributes.TEAM.name());
        return Inputs.lines(others);
    }

    /** Shows a setting before and after the change. Values that differ between the broker groups are joined. */
    private static void compare(
            Change.Builder change, TopicPlan plan, String label, Function<TopicConfig, String> value) {
        String before = plan.parts().stream()
                .flatMap(part -> Stream.ofNullable(part.before()))
                .map(value)
                .distinct()
                .collect(Collectors.joining(" / "));
        String after = plan.parts().stream()
                .map(TopicPlan.Part::after)
                .map(value)
                .distinct()
                .collect(Collectors.joining(" / "));
        change.changed(label, before, after);
    }

    /** Runs the brokers' own checks of the attributes that the plan sets, so that a bad one gets no review. */
    private static void requireValid(ConsoleRequest request, TopicPlan plan) {
        for (TopicPlan.Part part : plan.parts()) {
            Map<String, String> set = new TreeMap<>(part.after().attributes());
            TopicConfig before = part.before();
            if (before != null) {
                set.entrySet().removeAll(before.attributes().entrySet());
            }
            long logHours = set.containsKey(TopicAttributes.RESERVE_TIME.name())
                    ? logHours(request, part.brokerName())
                    : Integer.MAX_VALUE;
            String problem = SettingsCheck.problemOf(
                    new TopicConfig(
                            part.after().topicName(),
                            1,
                            1,
                            TopicSpec.READ_WRITE,
                            TopicConfig.SINGLE_TAG,
                            0,
                            false,
                            set),
                    logHours);
            if (problem != null) {
                throw new IllegalArgumentException(problem);
            }
        }
    }

    /** Unlimited if the user may not read the broker group's settings. The brokers still check the topic. */
    private static long logHours(ConsoleRequest request, String broker) {
        Admin admin = request.admin();
        return admin.groups().stream()
                .filter(group ->
                        group.brokerName().equals(broker) && request.cluster().seesWholeCluster())
                .flatMap(group -> Stream.ofNullable(group.leader()))
                .flatMap(leader -> ClusterClient.ifAvailable(() -> admin.nodes().settings(leader)).stream())
                .flatMap(settings -> Stream.ofNullable(settings.get("fileReservedTime")))
                .filter(hours -> hours.matches("\\d{1,9}"))
                .mapToLong(Long::parseLong)
                .findFirst()
                .orElse(Integer.MAX_VALUE);
    }
}
