package io.triadmq.client.admin;

import io.triadmq.client.RequestFailedException;
import io.triadmq.protocol.catalog.DroppedTopics;
import io.triadmq.protocol.catalog.FieldChange;
import io.triadmq.protocol.catalog.GroupDeletions;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.message.SystemTopic;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Gatherers;

/**
 * Deletes consumer groups, or single topics of them. Several share requests and log entries. If the brokers refuse a shared request,
 * single requests find the refused items; they also serve older brokers. Thread-safe; blocks.
 */
final class GroupRemoval {
    private final AdminCalls calls;

    GroupRemoval(AdminCalls calls) {
        this.calls = calls;
    }

    void delete(String group, boolean withOffsets) {
        delete(group, withOffsets, newRequestId());
    }

    private void delete(String group, boolean withOffsets, long requestId) {
        calls.catalog()
                .change(
                        ClusterCode.DELETE_CLUSTER_GROUP,
                        RequestCode.DELETE_SUBSCRIPTIONGROUP,
                        request -> request.with("groupName", group)
                                .with("cleanOffset", Boolean.toString(withOffsets))
                                .with(FieldChange.REQUEST_ID, requestId),
                        "deleting group " + group);
        new TopicSettings(calls).delete(SystemTopic.retryTopic(group), Set.of());
    }

    /** The single requests have the id of the shared one, so no consumer group is deleted twice. */
    Map<String, RequestFailedException> deleteAll(List<String> groups) {
        long requestId = newRequestId();
        return inParts(
                groups,
                GroupDeletions.MAX_GROUPS,
                part -> {
                    Command request = Command.request(ClusterCode.DELETE_CLUSTER_GROUPS)
                            .with(FieldChange.REQUEST_ID, requestId)
                            .withBody(new GroupDeletions(part).toJson());
                    calls.catalog().change(request::copy, "deleting consumer groups");
                    part.forEach(group -> calls.runtime().routes().forget(SystemTopic.retryTopic(group)));
                },
                group -> delete(group, /* withOffsets= */ true, requestId));
    }

    private static long newRequestId() {
        return Environment.current().random().nextLong();
    }

    void drop(DroppedTopics.Item item) {
        checkDrop(item);
        dropEverywhere(List.of(item), /* dryRun= */ false);
        calls.catalog()
                .change(
                        () -> Command.request(ClusterCode.FORGET_SUBSCRIPTION)
                                .with("group", item.group())
                                .with("topic", item.topic()),
                        describe(item));
    }

    void checkDrop(DroppedTopics.Item item) {
        dropEverywhere(List.of(item), /* dryRun= */ true);
    }

    Map<DroppedTopics.Item, RequestFailedException> dropAll(List<DroppedTopics.Item> items) {
        return inParts(
                items,
                DroppedTopics.MAX_ITEMS,
                part -> {
                    dropEverywhere(part, /* dryRun= */ true);
                    dropEverywhere(part, /* dryRun= */ false);
                    Command request = Command.request(ClusterCode.FORGET_SUBSCRIPTIONS)
                            .withBody(new DroppedTopics(part).toJson());
                    calls.catalog().change(request::copy, "dropping topics");
                },
                this::drop);
    }

    private void dropEverywhere(List<DroppedTopics.Item> items, boolean dryRun) {
        for (GroupMembers brokers : calls.groups()) {
            List<AdminCalls.Call> drops = new ArrayList<>();
            items.forEach(item -> drops.add(new AdminCalls.Call(
                    brokers.brokerName(),
                    () -> Command.request(TriadCode.DROP_SUBSCRIPTION)
                            .with("group", item.group())
                            .with("topic", item.topic())
                            .with("dryRun", Boolean.toString(dryRun)),
                    describe(item))));
            calls.callAll(drops);
        }
    }

    private static String describe(DroppedTopics.Item item) {
        return "dropping topic " + item.topic() + " of " + item.group();
    }

    /** Returns the refusals. Throws if the outcome of a shared request is unknown, because each single one would wait for a timeout. */
    private <T> Map<T, RequestFailedException> inParts(
            List<T> items, int partSize, Consumer<List<T>> together, Consumer<T> alone) {
        Map<T, RequestFailedException> failures = new LinkedHashMap<>();
        for (List<T> part :
                items.stream().gather(Gatherers.windowFixed(partSize)).toList()) {
            var _ = calls.groups(); // learns the NameServers' version
            if (part.size() > 1
                    && calls.answersUnknownRequests()
                    && CatalogCalls.isAccepted(() -> together.accept(part), "some of the consumer groups")) {
                continue;
            }
            for (T item : part) {
                try {
                    alone.accept(item);
                } catch (RequestFailedException e) {
                    failures.put(item, e);
                }
            }
        }
        return failures;
    }
}
