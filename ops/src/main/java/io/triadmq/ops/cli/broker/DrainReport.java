package io.triadmq.ops.cli.broker;

import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupMembers;
import io.triadmq.ops.cli.output.Details;
import io.triadmq.ops.cli.output.Listing;
import io.triadmq.ops.cli.output.OutputFormat;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.protocol.cluster.DrainStatus;
import io.triadmq.protocol.cluster.DrainStatus.Item;
import io.triadmq.protocol.cluster.UserTopics;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Formats the output of {@code triad broker drain}: the messages left in the broker group, and the topics that are
 * writable in no other broker group.
 */
final class DrainReport {
    private static final int WRITE = 2;

    /** Advice for each kind of item that needs an operator's action. */
    private static final Map<String, String> ADVICE = Map.of(
            Item.NO_CONSUMER,
            "no consumer group has committed an offset; consume the topic, or abandon it with --ignore TOPIC",
            Item.NO_LANE,
            "they wait for a missing lane, or are not scanned yet; create the lane, which triad status names; or abandon the topic with --ignore TOPIC",
            Item.DEAD_LETTERS,
            "save them with triad dlq export GROUP FILE; then abandon the topic with --ignore TOPIC",
            Item.ORDERED_TOPIC,
            "the topic's entry in ORDER_TOPIC_CONFIG names this broker group; a drain moves its keys if the entry names another one too: triad topic expand TOPIC --queues N --group GROUP --keep-order.",
            Item.MEMBERSHIP,
            "no other broker group knows yet that this one leaves; start one, or remove a lost one with triad broker forget GROUP",
            Item.ONLY_HERE,
            "producers have no other broker group for the topic; add one with triad topic create TOPIC --group GROUP");

    /** The messages of these kinds can still become dead letters, which an earlier export would lack. */
    private static final Set<String> STILL_DELIVERED =
            Set.of(Item.UNREAD, Item.NO_LANE, Item.RETRIES, Item.IN_FLIGHT, Item.DELAYED, Item.UNRESOLVED);

    private final String group;
    private final DrainStatus status;
    private final List<Item> items;

    private DrainReport(String group, DrainStatus status, List<Item> items) {
        this.group = group;
        this.status = status;
        this.items = items;
    }

    static DrainReport of(Admin admin, String group, DrainStatus status) {
        List<Item> items = new ArrayList<>(status.items());
        items.addAll(onlyHere(admin, group));
        return new DrainReport(group, status, items);
    }

    /** Asks only the NameServers, so that another broker group without a leader does not fail the report. */
    private static List<Item> onlyHere(Admin admin, String group) {
        String cluster = admin.groups().stream()
                .filter(each -> each.brokerName().equals(group))
                .map(GroupMembers::cluster)
                .findFirst()
                .orElse("");
        List<Item> found = new ArrayList<>();
        admin.topicSettings(group).forEach((topic, settings) -> {
            if (UserTopics.includes(topic, cluster, group) && !isWritableElsewhere(admin, topic, group)) {
                found.add(new Item(Item.ONLY_HERE, topic, null, settings.writeQueueNums(), false));
            }
        });
        return found;
    }

    private static boolean isWritableElsewhere(Admin admin, String topic, String group) {
        return admin.route(topic).stream()
                .flatMap(route -> route.queueDatas().stream())
                .anyMatch(queues -> !queues.brokerName().equals(group)
                        && (queues.perm() & WRITE) != 0
                        && queues.writeQueueNums() > 0);
    }

    boolean canSwitchOff() {
        return status.state().equals(DrainStatus.DRAINED);
    }

    /** One sentence without a full stop. */
    String verdict() {
        long trashed = unreadInTrash();
        return canSwitchOff()
                ? group + " is drained and can be switched off"
                        + (trashed == 0 ? "" : ", which gives up " + trashed + " unread message(s) in its trash")
                : group + " cannot be switched off yet: " + obstacles(status);
    }

    private long unreadInTrash() {
        return items.stream()
                .filter(item -> item.kind().equals(Item.TRASH))
                .mapToLong(Item::count)
                .sum();
    }

    static String obstacles(DrainStatus status) {
        List<String> parts = new ArrayList<>();
        if (status.state().equals(DrainStatus.SERVING)) {
            parts.add("no drain was started");
        } else if (status.state().equals(DrainStatus.CLOSING)) {
            parts.add("it accepts sends for " + secondsLeft(status) + " s more");
        }
        Map<String, Long> counts = new TreeMap<>();
        status.items().stream()
                .filter(Item::blocks)
                .forEach(item -> counts.merge(
                        item.kind(), item.kind().equals(Item.ORDERED_TOPIC) ? 1 : item.count(), Long::sum));
        counts.forEach((kind, count) -> parts.add(count + " " + kind));
        return String.join(", ", parts);
    }

    private static long secondsLeft(DrainStatus status) {
        return (status.graceLeftMillis() + 999) / 1000;
    }

    void show(OutputOption output) {
        Listing listing = new Listing("kind", "topic", "consumer group", "count", "blocks");
        items.forEach(item -> listing.row(
                item.kind(), item.topic(), item.consumerGroup(), item.count(), item.blocks() ? "yes" : "no"));
        output.show(
                items.isEmpty() ? "Nothing is left in " + group + "." : listing.render(OutputFormat.TABLE),
                new Details()
                        .with("group", group)
                        .with("state", status.state())
                        .with("can switch off", canSwitchOff())
                        .with("grace left seconds", secondsLeft(status))
                        .with("items", items.stream().map(DrainReport::fields).toList()));
        Set<String> kinds = items.stream()
                .filter(item -> item.blocks() || item.kind().equals(Item.ONLY_HERE))
                .map(Item::kind)
                .collect(Collectors.toSet());
        Map<String, String> remedies = new TreeMap<>(ADVICE);
        if (!status.state().equals(DrainStatus.DRAINING) || kinds.stream().anyMatch(STILL_DELIVERED::contains)) {
            remedies.put(
                    Item.DEAD_LETTERS, "more can come until the other messages are consumed; export them after that");
        }
        if (unreadInTrash() > 0) {
            output.note(Item.TRASH
                    + ": their topic or consumer group was deleted (see triad trash list); to keep them, run triad broker drain "
                    + group + " --undo, and undelete it");
        }
        remedies.forEach((kind, advice) -> {
            if (kinds.contains(kind)) {
                output.note(kind + ": " + advice);
            }
        });
    }

    private static Map<String, @Nullable Object> fields(Item item) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("kind", item.kind());
        fields.put("topic", item.topic());
        fields.put("consumerGroup", item.consumerGroup());
        fields.put("count", item.count());
        fields.put("blocks", item.blocks());
        return fields;
    }
}
