package io.triadmq.ops.console.groups;

import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.DeletedItem;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.admin.QueueProgress;
import io.triadmq.ops.cluster.OpenLetters;
import io.triadmq.ops.console.forms.Form;
import io.triadmq.ops.console.forms.Inputs;
import io.triadmq.ops.console.history.InternalNames;
import io.triadmq.ops.console.web.Change;
import io.triadmq.ops.console.web.ClusterClient;
import io.triadmq.ops.console.web.ConsoleRequest;
import io.triadmq.ops.console.web.Links;
import io.triadmq.ops.console.web.Problem;
import io.triadmq.ops.console.web.UiTexts;
import io.triadmq.protocol.attribute.Attribute;
import io.triadmq.protocol.attribute.GroupAttributes;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import io.triadmq.protocol.message.NameRules;
import io.triadmq.protocol.message.SystemTopic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The console's forms and actions that create, edit and delete consumer groups, in all broker groups. */
public final class GroupChanges {
    private static final int MAX_RETRIES = 1000;
    private static final String DEFAULT_ORDER = "default";
    private static final String ORDERLY = "on";
    private static final String UNORDERED = "off";

    private GroupChanges() {}

    public static Form createForm(ConsoleRequest request) {
        return fields(
                new Form(request, "createGroup", "", "/groups").input("name", "text", request.field("name")),
                GroupSpec.of(""));
    }

    public static Form editForm(ConsoleRequest request) {
        GroupSpec now = GroupSpec.from(editable(request));
        return fields(new Form(request, "editGroup", now.name(), Links.to("groups", now.name())), now);
    }

    private static Form fields(Form form, GroupSpec now) {
        form.input("retries", "number", retriesOf(now))
                .toggle("consumes", now.consumes())
                .toggle("broadcasts", now.broadcasts())
                .select("orderly", orderOf(now), DEFAULT_ORDER, ORDERLY, UNORDERED);
        for (Attribute<?> attribute : GroupAttributes.ALL) {
            if (shown(attribute, now) instanceof Boolean on) {
                form.toggle(UiTexts.nameOf(attribute), on);
            } else {
                form.input(UiTexts.nameOf(attribute), "text", shown(attribute, now));
            }
        }
        return form;
    }

    /** A boolean for a switch, and else the attribute's text, which is empty while it is not set. */
    private static Object shown(Attribute<?> attribute, GroupSpec group) {
        Map<String, String> attributes = group.attributes();
        return attribute.isBoolean() ? attribute.read(attributes) : attributes.getOrDefault(attribute.name(), "");
    }

    /** Empty for the default, so that saving the form sets no limit by accident. */
    private static Object retriesOf(GroupSpec group) {
        return group.hasRetryLimit() ? group.retries() : "";
    }

    private static String orderOf(GroupSpec group) {
        if (Boolean.TRUE.equals(group.orderly())) {
            return ORDERLY;
        }
        return group.declinesOrder() ? UNORDERED : DEFAULT_ORDER;
    }

    public static Change create(ConsoleRequest request) {
        String name = Inputs.line(request, "name");
        String problem = NameRules.groupProblem(name);
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
        refuseInternal(name);
        request.cluster().requireRightOnGroup(name);
        if (settingsOf(request.admin(), name).isPresent()) {
            throw Problem.badInput("exists", name);
        }
        return put(request, new Change.Builder(request, "createGroup", name, "/groups"), null, wanted(request, name));
    }

    public static Change edit(ConsoleRequest request) {
        SubscriptionGroupConfig stored = editable(request);
        String name = stored.groupName();
        Change.Builder change = new Change.Builder(request, "editGroup", name, Links.to("groups", name));
        return put(request, change, stored, wanted(request, name));
    }

    public static Change resume(ConsoleRequest request) {
        String name = request.field("group");
        String link = Links.to("groups", name);
        return new Change.Builder(request, "resumeGroup", name, link)
                .changed("consumes", editable(request).consumeEnable(), true)
                .doing(() -> {
                    SubscriptionGroupConfig stored = editable(request);
                    GroupSpec resumed = new GroupSpec(
                            name, /* consumes= */ true, stored.consumeBroadcastEnable(), stored.retryMaxTimes());
                    request.admin().consumerGroups().putIfUnchanged(stored, resumed);
                    return new Change.Done(request.say("savedChange", name), link);
                });
    }

    private static GroupSpec wanted(ConsoleRequest request, String name) {
        Map<String, String> attributes = new HashMap<>();
        for (Attribute<?> attribute : GroupAttributes.ALL) {
            String field = UiTexts.nameOf(attribute);
            attributes.put(
                    attribute.name(),
                    attribute.isBoolean()
                            ? Boolean.toString(request.has(field))
                            : Inputs.attribute(request, attribute));
        }
        GroupSpec spec = new GroupSpec(
                name, request.has("consumes"), request.has("broadcasts"), GroupSpec.DEFAULT_RETRIES, null, attributes);
        spec = request.field("retries").isEmpty()
                ? spec.withDefaultRetries()
                : spec.withRetries(Inputs.number(request, "retries", 0, MAX_RETRIES));
        String order = request.field("orderly").isEmpty()
                ? DEFAULT_ORDER
                : Inputs.oneOf(request, "orderly", DEFAULT_ORDER, ORDERLY, UNORDERED);
        if (order.equals(ORDERLY) || spec.orderPerKey()) {
            return spec.withOrderly(true);
        }
        return order.equals(UNORDERED) ? spec.withOrderly(false) : spec.withDefaultOrder();
    }

    /** @param stored null for a new consumer group */
    private static Change put(
            ConsoleRequest request, Change.Builder change, @Nullable SubscriptionGroupConfig stored, GroupSpec wanted) {
        GroupSpec now = stored == null ? wanted : GroupSpec.from(stored);
        String done = stored == null ? "created" : "savedChange";
        change.changed("retries", retriesOf(now), retriesOf(wanted))
                .changed("consumes", now.consumes(), wanted.consumes())
                .changed("broadcasts", now.broadcasts(), wanted.broadcasts())
                .changed("orderly", request.say("orderly." + orderOf(now)), request.say("orderly." + orderOf(wanted)));
        for (Attribute<?> attribute : GroupAttributes.ALL) {
            change.changed(UiTexts.nameOf(attribute), shown(attribute, now), shown(attribute, wanted));
        }
        return change.warnIf(!wanted.consumes() && (stored == null || now.consumes()), "pausesGroup")
                .doing(() -> {
                    request.admin().consumerGroups().putIfUnchanged(stored, wanted);
                    return new Change.Done(request.say(done, wanted.name()), Links.to("groups", wanted.name()));
                });
    }

    public static Change delete(ConsoleRequest request) {
        Admin admin = request.admin();
        String name = editable(request).groupName();
        int members = admin.consumerGroups().members(name).size();
        long letters = OpenLetters.count(admin, name);
        return new Change.Builder(request, "deleteGroup", name, Links.to("groups", name))
                .fact("members", members)
                .fact(
                        "left",
                        admin.progress(name, null).stream()
                                .filter(queue -> !queue.queue().topic().equals(SystemTopic.retryTopic(name)))
                                .mapToLong(QueueProgress::lag)
                                .sum())
                .fact("retriesDropped", admin.consumerGroups().waitingRetries(name, null))
                .warnIf(letters > 0, "openLettersStay", letters)
                .warnIf(true, "deletesOffsets")
                .warnIf(members > 0, "groupComesBack")
                .dependsOn(members > 0, "hasMembers")
                .dependsOn(lastDeletion(admin, name), "lastDeleted")
                .mustType(name)
                .doing(() -> {
                    admin.consumerGroups().delete(name, true);
                    return new Change.Done(request.say("deleted", name), "/groups");
                });
    }

    /** A consumer group has no id, so its name's last deletion tells it from a later one. Empty if there is none. */
    private static Object lastDeletion(Admin admin, String name) {
        List<DeletedItem> deletions = ClusterClient.ifAvailable(
                        () -> admin.trash().list(DeletedItem.Kind.GROUP, name))
                .orElse(List.of());
        return deletions.isEmpty() ? "" : deletions.getLast().deletedAt();
    }

    /** The consumer group's settings, from the first broker group that has them. */
    public static Optional<GroupSpec> settingsOf(Admin admin, String name) {
        return admin.consumerGroups().settingsOf(name).values().stream()
                .findFirst()
                .map(GroupSpec::from);
    }

    private static SubscriptionGroupConfig editable(ConsoleRequest request) {
        String name = request.field("group");
        refuseInternal(name);
        return request.admin().consumerGroups().settingsOf(name).values().stream()
                .findFirst()
                .orElseThrow(() -> Problem.notFound("noSuchGroup", name));
    }

    private static void refuseInternal(String name) {
        if (InternalNames.isConsumerGroup(name)) {
            throw Problem.badInput("isInternal", name);
        }
    }
}
