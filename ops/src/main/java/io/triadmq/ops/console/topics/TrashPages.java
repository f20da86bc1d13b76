package io.triadmq.ops.console.topics;

import io.triadmq.client.admin.ClusterTrash;
import io.triadmq.client.admin.DeletedItem;
import io.triadmq.ops.console.forms.Form;
import io.triadmq.ops.console.forms.Inputs;
import io.triadmq.ops.console.web.Change;
import io.triadmq.ops.console.web.ConsoleRequest;
import io.triadmq.ops.console.web.Formats;
import io.triadmq.ops.console.web.Links;
import io.triadmq.ops.console.web.Page;
import io.triadmq.ops.console.web.Problem;
import io.triadmq.ops.console.web.Reply;
import io.triadmq.ops.console.web.Templates;
import java.util.Comparator;
import java.util.List;

/** Lists, undeletes and purges deleted topics and consumer groups. */
public final class TrashPages implements Page {
    private final Templates templates;

    public TrashPages(Templates templates) {
        this.templates = templates;
    }

    record Row(
            String kind, String name, String deleted, String brokers, String messages, String expired, String query) {}

    record View(List<Row> rows) {}

    @Override
    public Reply answer(ConsoleRequest request) {
        List<Row> rows = request.admin().trash().list().stream()
                .sorted(Comparator.comparing(DeletedItem::deletedAt).reversed())
                .map(item -> new Row(
                        request.say(item.kind().word()),
                        item.name(),
                        timeOf(item),
                        String.join(", ", item.brokerGroups()),
                        Formats.text(item.messages()),
                        Formats.text(item.expired()),
                        "kind=" + item.kind().word() + "&deletedName=" + Links.encoded(item.name()) + "&id="
                                + item.id()))
                .toList();
        return templates.page(request, "trash", new View(rows));
    }

    private static String timeOf(DeletedItem item) {
        return Formats.text(item.deletedAt());
    }

    private static DeletedItem chosen(ConsoleRequest request) {
        String name = request.field("deletedName");
        DeletedItem.Kind kind = request.field("kind").equals(DeletedItem.Kind.GROUP.word())
                ? DeletedItem.Kind.GROUP
                : DeletedItem.Kind.TOPIC;
        return request.admin().trash().list(kind, name).stream()
                .filter(item -> Long.toString(item.id()).equals(request.field("id")))
                .findFirst()
                .orElseThrow(() -> Problem.notFound("notInTrash", name));
    }

    public static Form undeleteForm(ConsoleRequest request) {
        DeletedItem item = chosen(request);
        return new Form(request, "undelete", item.name(), "/trash")
                .input("name", "text", item.name())
                .hint("undelete.hint");
    }

    public static Change undelete(ConsoleRequest request) {
        DeletedItem item = chosen(request);
        String name = Inputs.line(request, "name");
        if (item.kind() == DeletedItem.Kind.GROUP) {
            request.cluster().requireRightOnGroup(name);
        } else {
            request.cluster().requireRightOnTopic(name);
        }
        ClusterTrash.Undelete plan =
                request.admin().trash().planUndelete(item.kind(), item.name(), item.id(), name, false);
        return describe(request, "undelete", item)
                .changed("name", item.name(), name)
                .warnIf(plan.expired() > 0, "partlyExpired", plan.expired())
                .doing(() -> {
                    plan.run();
                    return new Change.Done(
                            request.say("undeleted", name), Links.to(item.kind().word() + "s", name));
                });
    }

    public static Change purge(ConsoleRequest request) {
        DeletedItem item = chosen(request);
        return describe(request, "purge", item)
                .warnIf(true, "purgesData")
                .mustType(item.name())
                .doing(() -> {
                    ClusterTrash trash = request.admin().trash();
                    trash.purge(trash.planPurge(item.kind(), item.name(), item.id()));
                    return new Change.Done(request.say("purged", item.name()), "/trash");
                });
    }

    private static Change.Builder describe(ConsoleRequest request, String title, DeletedItem item) {
        return new Change.Builder(request, title, item.name(), "/trash")
                .fact("deletedAt", timeOf(item))
                .fact("brokers", String.join(", ", item.brokerGroups()))
                .dependsOn(timeOf(item), "deletedAt")
                .fact("messages", item.messages());
    }
}
