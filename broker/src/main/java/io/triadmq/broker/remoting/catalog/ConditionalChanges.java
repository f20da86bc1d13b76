package io.triadmq.broker.remoting.catalog;

import io.triadmq.broker.cluster.messaging.nameserver.TopicConfigs;
import io.triadmq.broker.remoting.group.GroupConfigs;
import io.triadmq.broker.service.access.AclService;
import io.triadmq.broker.service.access.sealing.UserRecords;
import io.triadmq.broker.service.catalog.topic.TopicValidator;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.catalog.CatalogRecord;
import io.triadmq.broker.store.catalog.Topic;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.protocol.catalog.FieldChange;
import io.triadmq.protocol.catalog.ObjectFields;
import io.triadmq.protocol.catalog.TopicUpdate;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Resolves a request's {@link FieldChange} against the catalog's owner: it refuses a stale change, and completes any other
 * with the current values. Call it where no other change of the object can come between it and the request's own
 * decision. The methods throw {@link RefusedException}. Thread-safe.
 */
public final class ConditionalChanges {
    private final Catalog catalog;
    private final GroupTable groups;
    private final UserRecords users;
    private final AclService acls;

    public ConditionalChanges(Catalog catalog, GroupTable groups, UserRecords users, AclService acls) {
        this.catalog = catalog;
        this.groups = groups;
        this.users = users;
        this.acls = acls;
    }

    /**
     * Returns the update to apply to a topic.
     *
     * @param topic the topic as it is now; null if there is none
     */
    static TopicUpdate resolve(String name, @Nullable Topic topic, TopicUpdate update, FieldChange change) {
        Map<String, Topic.Part> parts = topic == null ? Map.of() : topic.parts();
        Map<String, TopicConfig> now = new TreeMap<>();
        parts.forEach((group, part) -> now.put(group, TopicConfigs.of(part.settings())));
        Map<String, TopicConfig> after = new TreeMap<>(now);
        Map<String, TopicConfig> resolved = new TreeMap<>();
        update.parts().forEach((group, requested) -> {
            Topic.Part part = parts.get(group);
            TopicConfig settings = part == null ? requested : merged(group, part, requested, change);
            resolved.put(group, settings);
            after.put(group, TopicConfigs.of(TopicValidator.changed(part == null ? null : part.settings(), settings)));
        });
        requireCurrent("topic " + name, change, ObjectFields.ofTopic(now), ObjectFields.ofTopic(after));
        return new TopicUpdate(resolved, update.keyOrder(), update.pauseMillis(), update.orderEntry());
    }

    /** The attributes of the request are changes already, so they need no merge. */
    private static TopicConfig merged(String group, Topic.Part part, TopicConfig requested, FieldChange change) {
        TopicConfig merged = change.merge(
                ObjectFields.prefixOf(group), TopicConfigs.of(part.settings()), requested, TopicConfig.class);
        return new TopicConfig(
                requested.topicName(),
                merged.readQueueNums(),
                merged.writeQueueNums(),
                merged.perm(),
                merged.topicFilterType(),
                merged.topicSysFlag(),
                merged.order(),
                requested.attributes());
    }

    /**
     * Returns the id of the topic to delete; empty if an earlier attempt has deleted the topic that the sender saw.
     *
     * @param seenIds the value of {@link FieldChange#TOPIC_IDS}
     */
    OptionalLong topicToDelete(String name, String seenIds) {
        List<String> ids = List.of(seenIds.split(",", -1));
        Topic topic = catalog.topic(name);
        if (topic != null && ids.contains(Long.toString(topic.id()))) {
            return OptionalLong.of(topic.id());
        }
        CatalogRecord.Deletion last = catalog.deletion(/* ofTopic= */ true, name);
        if (topic == null || (last != null && ids.contains(Long.toString(last.id())))) {
            return OptionalLong.empty();
        }
        throw stale("topic " + name, "it has been deleted and created again");
    }

    /** Returns the request to execute in place of one about a consumer group, a user or its rules. */
    Command resolve(Command request) {
        FieldChange change = FieldChange.in(request);
        if (change == null) {
            return request;
        }
        switch (request.code()) {
            case RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP -> {
                return request.copy()
                        .withBody(resolveGroup(BodyCodec.decode(request.body(), SubscriptionGroupConfig.class), change)
                                .toJson());
            }
            case RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST -> {
                List<SubscriptionGroupConfig> resolved = LaneRequests.groupsIn(request).stream()
                        .map(requested -> resolveGroup(requested, change.partOf(requested.groupName())))
                        .toList();
                return request.copy().withBody(new LaneRequests.GroupList(resolved).toJson());
            }
            case RequestCode.AUTH_UPDATE_USER, RequestCode.AUTH_DELETE_USER -> checkUser(request, change);
            case RequestCode.AUTH_UPDATE_ACL, RequestCode.AUTH_DELETE_ACL -> checkRules(request, change);
            default -> throw RefusedException.invalid("request " + request.code() + " takes no " + FieldChange.FIELD);
        }
        return request;
    }

    private SubscriptionGroupConfig resolveGroup(SubscriptionGroupConfig requested, FieldChange change) {
        String name = requested.groupName();
        CatalogRecord.ConsumerGroup recorded = catalog.group(name);
        GroupSettings stored = recorded == null ? groups.get(name) : recorded.settings();
        if (stored == null && catalog.deletion(/* ofTopic= */ false, name) == null) {
            // The consumer group is new, or a consumer has just created it in a member that has yet to report it.
            return requested;
        }
        SubscriptionGroupConfig now = stored == null ? null : GroupConfigs.of(stored);
        SubscriptionGroupConfig after =
                now == null ? requested : change.merge("", now, requested, SubscriptionGroupConfig.class);
        requireCurrent("consumer group " + name, change, ObjectFields.ofGroup(now), ObjectFields.ofGroup(after));
        return after;
    }

    /** The body of an update has only the changed fields already. */
    private void checkUser(Command request, FieldChange change) {
        String name = request.fields().required("username");
        UserInfo now = users.find(name);
        UserInfo after = null;
        if (now != null && request.code() == RequestCode.AUTH_UPDATE_USER) {
            UserInfo given = BodyCodec.decode(request.body(), UserInfo.class);
            after = new UserInfo(
                    name,
                    null,
                    given.userType() == null ? now.userType() : given.userType(),
                    given.userStatus() == null ? now.userStatus() : given.userStatus());
        }
        requireCurrent("user " + name, change, ObjectFields.ofUser(now), ObjectFields.ofUser(after));
    }

    private void checkRules(Command request, FieldChange change) {
        String subject = request.fields().required("subject");
        Map<String, String> now = ObjectFields.ofRules(acls.find(subject));
        Map<String, String> after = new TreeMap<>(now);
        if (request.code() == RequestCode.AUTH_UPDATE_ACL) {
            after.putAll(ObjectFields.ofRules(BodyCodec.decode(request.body(), AclInfo.class)));
        } else {
            after.keySet().removeAll(change.changed());
        }
        requireCurrent("the ACL of " + subject, change, now, after);
    }

    private static void requireCurrent(
            String object, FieldChange change, Map<String, String> now, Map<String, String> after) {
        String conflict = change.conflict(now, after);
        if (conflict != null) {
            throw stale(object, conflict);
        }
    }

    private static RefusedException stale(String object, String conflict) {
        return new RefusedException(Cause.STALE_CHANGE, object + " has changed since it was read: " + conflict);
    }
}
