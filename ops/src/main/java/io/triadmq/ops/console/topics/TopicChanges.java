package io.triadmq.ops.console.topics;

import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupMembers;
import io.triadmq.client.admin.KeyValues;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.route.OrderConf;
import io.triadmq.ops.console.forms.Form;
import io.triadmq.ops.console.forms.Inputs;
import io.triadmq.ops.console.history.InternalNames;
import io.triadmq.ops.console.web.Change;
import io.triadmq.ops.console.web.Formats;
import io.triadmq.ops.console.web.Links;
import io.triadmq.ops.console.web.Problem;
import io.triadmq.ops.console.web.Visit;
import io.triadmq.ops.console.web.Words;
import io.triadmq.protocol.body.TopicConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Creates, edits and deletes topics. */
public final class TopicChanges {
    private static final int MAX_QUEUES = 1024;
    private static final String[] PERMISSIONS = {"6", "4", "2", "0"};
    /** The permission bit that makes a topic a template for new ones. The form leaves it as it is. */
    private static final int INHERIT = 1;

    private TopicChanges() {}

    public static Form createForm(Visit visit) {
        List<String> brokers = brokerGroups(visit);
        return new Form(visit, "createTopic", "", "/topics")
                .input("name", "text", "")
                .input("queues", "number", TopicSpec.DEFAULT_QUEUES)
                .checkboxes("brokers", brokers, brokers)
                .select("permission", "6", PERMISSIONS)
                .input("attributes", "textarea", "");
    }

    public static Change create(Visit visit) {
        Admin admin = visit.admin();
        String name = Inputs.line(visit, "name");
        int queues = Inputs.number(visit, "queues", 1, MAX_QUEUES);
        List<String> brokers = Inputs.someOf(visit, "brokers", brokerGroups(visit));
        String permission = Inputs.oneOf(visit, "permission", PERMISSIONS);
        Map<String, String> attributes = attributes(visit);
        TopicSpec spec = new TopicSpec(name, queues, queues, Integer.valueOf(permission), null, attributes);
        refuseInternal(visit, name);
        if (admin.route(name).isPresent() || !admin.catalog().offline(name).isEmpty()) {
            throw Problem.badInput("exists", name);
        }
        return new Change.Builder(visit, "createTopic", name, "/topics")
                .fact("queues", queues)
                .fact("brokers", String.join(", ", brokers))
                .fact("permission", visit.say("permission." + permission))
                .fact("attributes", Inputs.lines(attributes))
                .doing(() -> {
                    admin.putTopic(spec, brokers);
                    admin.awaitRoute(name, brokers);
                    return new Change.Done(visit.say("created", name), Links.to("topics", name));
                });
    }

    public static Form editForm(Visit visit) {
        String name = visit.field("topic");
        SortedMap<String, TopicConfig> present = present(visit, name);
        TopicConfig now = present.values().iterator().next();
        return new Form(visit, "editTopic", name, Links.to("topics", name))
                .input("writeQueues", "number", now.writeQueueNums())
                .input("readQueues", "number", now.readQueueNums())
                .checkboxes("brokers", choices(visit, present), present.keySet())
                .hint("editBrokersHint")
                .select("permission", Integer.toString(now.perm() & ~INHERIT), PERMISSIONS)
                .input("attributes", "textarea", Inputs.lines(now.attributes()));
    }

    public static Change edit(Visit visit) {
        Admin admin = visit.admin();
        String name = visit.field("topic");
        SortedMap<String, TopicConfig> present = present(visit, name);
        int write = Inputs.number(visit, "writeQueues", 1, MAX_QUEUES);
        int read = Inputs.number(visit, "readQueues", write, MAX_QUEUES);
        List<String> brokers = Inputs.someOf(visit, "brokers", choices(visit, present));
        String permission = Inputs.oneOf(visit, "permission", PERMISSIONS);
        Map<String, String> attributes = attributes(visit);
        List<TopicConfig> replaced = brokers.stream()
                .flatMap(broker -> Stream.ofNullable(present.get(broker)))
                .toList();

        Map<String, TopicSpec> specs = new TreeMap<>();
        for (String broker : brokers) {
            TopicConfig now = present.get(broker);
            int bits = Integer.parseInt(permission) | (now == null ? 0 : now.perm() & INHERIT);
            specs.put(
                    broker,
                    new TopicSpec(
                            name,
                            read,
                            write,
                            bits,
                            null,
                            difference(now == null ? Map.of() : now.attributes(), attributes)));
        }
        boolean hidesQueues = replaced.stream().anyMatch(now -> now.readQueueNums() > read);
        boolean movesKeys =
                replaced.size() < brokers.size() || replaced.stream().anyMatch(now -> now.writeQueueNums() != write);
        boolean inOrder = movesKeys
                && !hidesQueues
                && admin.route(name).isPresent()
                && admin.layouts().isOrdered(name);
        return new Change.Builder(visit, "editTopic", name, Links.to("topics", name))
                .fact("brokers", String.join(", ", brokers))
                .changed(
                        "writeQueues", before(replaced, now -> Formats.text(now.writeQueueNums())), Formats.text(write))
                .changed("readQueues", before(replaced, now -> Formats.text(now.readQueueNums())), Formats.text(read))
                .changed(
                        "permission",
                        before(replaced, now -> permissionOf(now, visit.words())),
                        visit.say("permission." + permission))
                .changed(
                        "attributes", before(replaced, now -> Inputs.lines(now.attributes())), Inputs.lines(attributes))
                .warnIf(inOrder, "movesKeysInOrder")
                .warnIf(movesKeys && !inOrder, "movesKeys")
                .warnIf(movesKeys && !inOrder && hasOrderEntry(admin, name), "keepsOrderEntry", name)
                .warnIf(hidesQueues, "hidesQueues", hidesQueues ? hiddenMessages(admin, name, brokers, read) : 0)
                .mustType(hidesQueues ? name : "")
                .doing(() -> {
                    if (inOrder && admin.layouts().resizeIfOrdered(name, brokers, write) && read == write) {
                        // The change may have added a read queue for pending half messages.
                        specs.replaceAll((broker, spec) ->
                                new TopicSpec(name, null, null, spec.permission(), null, spec.attributes()));
                    }
                    specs.forEach((broker, spec) -> admin.putTopic(spec, List.of(broker)));
                    admin.awaitRoute(name, brokers);
                    return new Change.Done(visit.say("savedChange", name), Links.to("topics", name));
                });
    }

    public static Change delete(Visit visit) {
        Admin admin = visit.admin();
        String name = visit.field("topic");
        Set<String> brokers = present(visit, name).keySet();
        Set<String> offline = admin.catalog().offline(name).keySet();
        boolean ordered = !offline.isEmpty() || hasOrderEntry(admin, name);
        long messages =
                admin
                        .content(
                                name,
                                brokers.stream()
                                        .filter(broker -> !offline.contains(broker))
                                        .toList())
                        .stream()
                        .mapToLong(queue -> queue.endOffset() - queue.beginOffset())
                        .sum();
        return new Change.Builder(visit, "deleteTopic", name, Links.to("topics", name))
                .fact(
                        "brokers",
                        brokers.stream()
                                .map(broker -> label(visit, broker, offline))
                                .collect(Collectors.joining(", ")))
                .fact("messages", messages)
                .fact("groups", String.join(", ", admin.consumersOf(name)))
                .warnIf(true, "deletesMessages")
                .warnIf(
                        admin.transactions()
                                .anyPendingIn(
                                        name,
                                        brokers.stream()
                                                .filter(broker -> !offline.contains(broker))
                                                .toList()),
                        "deletesPending")
                .mustType(name)
                .doing(() -> {
                    admin.deleteTopic(name);
                    if (ordered) { // a later topic of this name would inherit the entry
                        admin.keyValues().delete(KeyValues.ORDERED_TOPICS, name);
                    }
                    return new Change.Done(visit.say("deleted", name), "/topics");
                });
    }

    static String permissionOf(TopicConfig topic, Words words) {
        return words.say("permission." + (topic.perm() & TopicSpec.READ_WRITE));
    }

    /** The topic's settings, by the broker groups that have it. */
    static SortedMap<String, TopicConfig> settingsOf(Visit visit, String name) {
        SortedMap<String, TopicConfig> present = visit.admin().catalog().placement(name);
        if (present.isEmpty()) {
            throw Problem.notFound("noSuchTopic", name);
        }
        return present;
    }

    private static SortedMap<String, TopicConfig> present(Visit visit, String name) {
        refuseInternal(visit, name);
        return settingsOf(visit, name);
    }

    private static void refuseInternal(Visit visit, String name) {
        if (new InternalNames(visit.admin().groups()).isTopic(name)) {
            throw Problem.badInput("isInternal", name);
        }
    }

    private static List<String> choices(Visit visit, Map<String, TopicConfig> present) {
        return Stream.concat(brokerGroups(visit).stream(), present.keySet().stream())
                .distinct()
                .sorted()
                .toList();
    }

    static String label(Visit visit, String broker, Set<String> offline) {
        return offline.contains(broker) ? visit.say("offlineGroup", broker) : broker;
    }

    private static List<String> brokerGroups(Visit visit) {
        return visit.admin().groups().stream().map(GroupMembers::brokerName).toList();
    }

    /** The request separates attributes with commas, and reads a leading minus as a removal. */
    private static Map<String, String> attributes(Visit visit) {
        Map<String, String> attributes = Inputs.pairs(visit, "attributes");
        attributes.forEach((name, value) -> {
            if (!name.matches("\\w[\\w.-]*") || value.contains(",")) {
                throw Problem.badInput("badAttribute", name + "=" + value);
            }
        });
        return attributes;
    }

    /** In the form that {@link TopicSpec} takes. */
    private static Map<String, String> difference(Map<String, String> now, Map<String, String> wanted) {
        Map<String, String> changes = new HashMap<>(wanted);
        changes.entrySet().removeAll(now.entrySet());
        now.keySet().stream().filter(name -> !wanted.containsKey(name)).forEach(name -> changes.put("-" + name, ""));
        return changes;
    }

    private static String before(List<TopicConfig> replaced, Function<TopicConfig, String> value) {
        return replaced.stream().map(value).distinct().collect(Collectors.joining(" / "));
    }

    private static boolean hasOrderEntry(Admin admin, String name) {
        return admin.routes(name).stream()
                .anyMatch(route -> !OrderConf.parse(route.orderTopicConf()).equals(OrderConf.NONE));
    }

    private static long hiddenMessages(Admin admin, String name, List<String> brokers, int readQueues) {
        return admin.content(name).stream()
                .filter(each -> brokers.contains(each.queue().brokerName())
                        && each.queue().queueId() >= readQueues)
                .mapToLong(each -> each.endOffset() - each.beginOffset())
                .sum();
    }
}
