package io.triadmq.client.admin;

import io.triadmq.client.RequestFailedException;
import io.triadmq.protocol.catalog.DroppedTopics;
import io.triadmq.protocol.catalog.FieldChange;
import io.triadmq.protocol.catalog.GroupDeletions;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.message.SystemTopic;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Deletes consumer groups, or single topics of them. Thread-safe; blocks. */
final class GroupRemoval {
    private final AdminCalls calls;

    GroupRemoval(AdminCalls calls) {
        this.calls = calls;
    }

    void delete(String group, boolean withOffsets) {
        deleteGroup(group, withOffsets, newRequestId());
        deleteRetryTopic(group);
    }

    private void deleteGroup(String group, boolean withOffsets, long requestId) {
        calls.catalog()
                .change(
                        ClusterCode.DELETE_CLUSTER_GROUP,
                        RequestCode.DELETE_SUBSCRIPTIONGROUP,
                        request -> request.with("groupName", group)
                                .with("cleanOffset", Boolean.toString(withOffsets))
                                .with(FieldChange.REQUEST_ID, requestId),
                        "deleting group " + group);
    }

    private void deleteRetryTopic(String group) {
        new TopicSettings(calls).delete(SystemTopic.retryTopic(group), Set.of());
    }

    Map<String, RequestFailedException> deleteAll(List<String> groups) {
        return new Deletions().run(groups, GroupDeletions.MAX_GROUPS);
    }

    private final class Deletions extends BulkRemoval<String> {
        /** The single requests have the id of the shared one, so no consumer group is deleted twice. */
        private final long requestId = newRequestId();

        Deletions() {
            super(calls);
        }

        @Override
        Map<String, RequestFailedException> check(List<String> groups) {
            return new MemberGuard(calls).check(groups);
        }

        @Override
        void removeTogether(List<String> groups) {
            Command request = Command.request(ClusterCode.DELETE_CLUSTER_GROUPS)
                    .with(FieldChange.REQUEST_ID, requestId)
                    .withBody(new GroupDeletions(groups).toJson());
            try {
                calls.catalog().change(request::copy, "deleting consumer groups");
            } catch (RequestFailedException e) {
                if (e.code() != ResponseCode.REQUEST_CODE_NOT_SUPPORTED && e.code() != ResponseCode.NO_PERMISSION) {
                    touched.addAll(groups);
                }
                throw e;
            }
            groups.forEach(group -> calls.runtime().routes().forget(SystemTopic.retryTopic(group)));
        }

        @Override
        void removeAlone(String group) {
            touched.add(group);
            try {
                deleteGroup(group, /* withOffsets= */ true, requestId);
            } catch (RequestFailedException e) {
                if (!isOutage(e)) {
                    touched.remove(group); // the retry of a deletion that the shared request has made would succeed
                }
                throw e;
            }
            deleteRetryTopic(group);
        }
    }

    private static long newRequestId() {
        return Environment.current().random().nextLong();
    }

    void drop(DroppedTopics.Item item) {
        checkDrop(item);
        dropChecked(item);
    }

    private void dropChecked(DroppedTopics.Item item) {
        dropEverywhere(List.of(item));
        calls.catalog()
                .change(
                        () -> Command.request(ClusterCode.FORGET_SUBSCRIPTION)
                                .with("group", item.group())
                                .with("topic", item.topic()),
                        describe(item));
    }

    void checkDrop(DroppedTopics.Item item) {
        RequestFailedException refusal = refusalsOf(List.of(item)).get(item);
        if (refusal != null) {
            throw refusal;
        }
    }

    Map<DroppedTopics.Item, RequestFailedException> dropAll(List<DroppedTopics.Item> items) {
        return new Drops().run(items, DroppedTopics.MAX_ITEMS);
    }

    /** A drop takes a request in each broker group and one for the catalog, so any failure after the check may leave it half done. */
    private final class Drops extends BulkRemoval<DroppedTopics.Item> {
        Drops() {
            super(calls);
        }

        @Override
        Map<DroppedTopics.Item, RequestFailedException> check(List<DroppedTopics.Item> items) {
            return refusalsOf(items);
        }

        @Override
        void removeTogether(List<DroppedTopics.Item> items) {
            touched.addAll(items);
            dropEverywhere(items);
            Command request =
                    Command.request(ClusterCode.FORGET_SUBSCRIPTIONS).withBody(new DroppedTopics(items).toJson());
            calls.catalog().change(request::copy, "dropping topics");
        }

        @Override
        void removeAlone(DroppedTopics.Item item) {
            touched.add(item);
            dropChecked(item);
        }
    }

    private Map<DroppedTopics.Item, RequestFailedException> refusalsOf(List<DroppedTopics.Item> items) {
        Map<DroppedTopics.Item, RequestFailedException> refusals = new LinkedHashMap<>();
        for (GroupMembers brokers : calls.groups()) {
            calls.callAll(items.stream()
                    .map(item -> dropping(brokers, item, /* dryRun= */ true)
                            .onRefusal(refusal -> refusals.putIfAbsent(item, refusal)))
                    .toList());
        }
        return refusals;
    }

    private void dropEverywhere(List<DroppedTopics.Item> items) {
        for (GroupMembers brokers : calls.groups()) {
            calls.callAll(items.stream()
                    .map(item -> dropping(brokers, item, /* dryRun= */ false))
                    .toList());
        }
    }

    private static AdminCalls.Call dropping(GroupMembers brokers, DroppedTopics.Item item, boolean dryRun) {
        return new AdminCalls.Call(
                brokers.brokerName(),
                () -> Command.request(TriadCode.DROP_SUBSCRIPTION)
                        .with("group", item.group())
                        .with("topic", item.topic())
                        .with("dryRun", Boolean.toString(dryRun)),
                describe(item));
    }

    private static String describe(DroppedTopics.Item item) {
        return "dropping topic " + item.topic() + " of " + item.group();
    }
}
