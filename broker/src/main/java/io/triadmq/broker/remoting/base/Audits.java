package io.triadmq.broker.remoting.base;

import static io.triadmq.protocol.audit.Audit.named;

import io.triadmq.broker.cluster.messaging.nameserver.TopicConfigList;
import io.triadmq.protocol.audit.Audit;
import io.triadmq.protocol.audit.AuditCode;
import io.triadmq.protocol.audit.AuditRecord;
import io.triadmq.protocol.audit.AuditValues;
import io.triadmq.protocol.audit.ResendRecords;
import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.body.Body;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.ConsumeStats;
import io.triadmq.protocol.body.GroupRoster;
import io.triadmq.protocol.body.Quota;
import io.triadmq.protocol.body.RequestModeRequest;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.protocol.catalog.AccountList;
import io.triadmq.protocol.catalog.DroppedTopics;
import io.triadmq.protocol.catalog.GroupDeletions;
import io.triadmq.protocol.catalog.ObjectFields;
import io.triadmq.protocol.catalog.TopicUpdates;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.HeaderFields;
import io.triadmq.protocol.command.PopModes;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.protocol.transaction.Resolutions;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Declares what the audit trail records for each administrative request. A declaration names the action and the changed
 * objects. {@code reading} names the request that fetches the objects' values for the record, and {@code keeping}
 * selects among those values by a pattern.
 */
public final class Audits {
    private static final String PENDING_VALUES = "messages.*(transactionId|topic|producerGroup|state|checks)";

    public static final Audit PUT_TOPICS = change("topic.put", request -> typed("Topic", topicsOf(request)))
            .readingAll(request -> reads(RequestCode.GET_TOPIC_CONFIG, "topic", topicsOf(request)))
            .when(unlessEmpty(Audits::topicsOf));

    public static final Audit PUT_GROUPS = change("group.put", request -> typed("Group", groupsOf(request)))
            .readingAll(request -> reads(RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG, "group", groupsOf(request)))
            .when(unlessEmpty(Audits::groupsOf));

    public static final Audit DELETE_GROUP = change("group.delete", named("Group", "groupName"))
            .reading(RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG, "group", "groupName");

    public static final Audit DELETE_GROUPS = change(
                    "group.delete", request -> typed("Group", deletedGroupsOf(request)))
            .readingAll(request -> reads(RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG, "group", deletedGroupsOf(request)))
            .when(unlessEmpty(Audits::deletedGroupsOf));

    public static final Audit DROP_TOPICS =
            change("group.drop-topic", Audits::objectsOfDrops).when(unlessEmpty(Audits::objectsOfDrops));

    /** The values before and after the change have the rules, so the parameters name only the new users and their types. */
    public static final Audit PUT_ACCOUNTS = change(
                    "user.import",
                    request -> accountsOf(request)
                            .map(AccountList.Account::subject)
                            .toList())
            .withParameters(Audits::newUsersOf)
            .readingAll(request -> reads(
                    RequestCode.AUTH_GET_ACL,
                    "subject",
                    accountsOf(request).map(AccountList.Account::subject).toList()))
            .withValues((request, answer) -> rulesIn(answer));

    public static final Audit SET_MODE = change(
                    "group.mode",
                    request -> List.of(
                            "Group:" + modeOf(request).consumerGroup(),
                            "Topic:" + modeOf(request).topic()))
            .readingAll(request -> List.of(Command.request(RequestCode.QUERY_TOPIC_CONSUME_BY_WHO)
                    .with("topic", modeOf(request).topic())
                    .with("alsoGroup", modeOf(request).consumerGroup())))
            .withValues((request, answer) -> {
                Integer others = PopModes.parse(answer.fields().get(PopModes.FIELD))
                        .get(modeOf(request).consumerGroup());
                return others == null ? Map.of("mode", "pull") : Map.of("mode", "pop", "others", others.toString());
            });

    public static final Audit CHANGE_LAYOUT = change("topic.layout", named("Topic", "topic"))
            .reading(ClusterCode.GET_LAYOUT, "topic", "topic")
            .keeping("layout|epoch|writeQueues|draining");

    public static final Audit RELEASE_BARRIERS = change("group.release", named("Group", "group", "Topic", "topic"))
            .reading(ClusterCode.GET_LAYOUT, "topic", "topic")
            .keeping("consumerGroups.*");

    public static final Audit CONFIGURE = change(
                    "config.update",
                    request -> typed(
                            "Setting",
                            AuditValues.of(request.copy().withFields(new HeaderFields()))
                                    .keySet()))
            .reading(RequestCode.GET_BROKER_CONFIG);

    public static final Audit FINALIZE =
            ofBrokerGroup("upgrade.finalize").reading(TriadCode.NODE_STATUS).keeping("featureLevel");

    public static final Audit MOVE_LEADER =
            ofBrokerGroup("leader.transfer").reading(TriadCode.LIST_MEMBERS).keeping("leaderId");

    public static final Audit PREPARE_STOP = ofBrokerGroup("member.prepare-stop");

    public static final Audit RESOLVE_TRANSACTION = Audit.of(
                    AuditRecord.CHANGE, "transaction.resolve", named("Transaction", "msgId"))
            .readingAll(request -> List.of(readOfPending(
                    request.fields().get("msgId"), request.fields().get("position"))))
            .keeping(PENDING_VALUES);

    public static final Audit RESOLVE_TRANSACTIONS = change(
                    "transaction.resolve", request -> typed("Transaction", resolvedIdsOf(request)))
            .readingAll(request -> resolutionsOf(request)
                    .map(item -> readOfPending(item.msgId(), Long.toString(item.position())))
                    .toList())
            .keeping(PENDING_VALUES)
            .when(unlessEmpty(Audits::resolvedIdsOf));

    public static final Audit CONSUME_DIRECTLY =
            Audit.of(AuditRecord.MESSAGING, "message.deliver", named("Group", "consumerGroup", "Message", "msgId"));

    /** Every release of {@code triad} resends under this producer group. The message's body and properties stay out of the record. */
    public static final Audit RESEND = Audit.of(AuditRecord.MESSAGING, AuditCode.RESEND, ResendRecords::objectsOf)
            .withParameters(ResendRecords::parametersOf)
            .when(request -> SystemTopic.ADMIN_GROUP.equals(request.fields().get("producerGroup"))
                    && SystemTopic.isRetry(String.valueOf(request.fields().get("topic"))));

    record GroupList(@Nullable List<SubscriptionGroupConfig> groupConfigList) implements Body {}

    private Audits() {}

    public static Audit change(String action, Function<Command, List<String>> objects) {
        return Audit.of(AuditRecord.CHANGE, action, objects);
    }

    public static Audit ofBrokerGroup(String action) {
        return change(action, named());
    }

    public static Audit topic(String action) {
        return change(action, named("Topic", "topic")).reading(RequestCode.GET_TOPIC_CONFIG, "topic", "topic");
    }

    public static Audit user(String action) {
        return change(action, named("User", "username")).reading(RequestCode.AUTH_GET_USER, "username", "username");
    }

    public static Audit acl(String action) {
        return change(action, request -> List.of(request.fields().required("subject")))
                .reading(RequestCode.AUTH_GET_ACL, "subject", "subject")
                .withValues((request, answer) -> rulesIn(answer));
    }

    /** One value for each resource, so that a deleted rule does not shift the others. */
    private static Map<String, String> rulesIn(Command answer) {
        Map<String, String> rules = new TreeMap<>();
        BodyCodec.decode(answer.body(), AclInfo.class)
                .policies()
                .forEach(policy -> policy.entries()
                        .forEach(rule -> rules.merge(
                                rule.resource(),
                                rule.decision() + " " + rule.actions()
                                        + (rule.sourceIps().isEmpty() ? "" : " from " + rule.sourceIps()),
                                (one, other) -> one + "; " + other)));
        return rules;
    }

    public static Audit quota(String action) {
        return change(action, request -> List.of(quotaOf(request)))
                .readingAll(request -> List.of(Command.request(TriadCode.LIST_QUOTAS)
                        .with("name", quotaOf(request).split(":", 2)[1])))
                .withValues((request, answer) -> BodyCodec.decodeList(answer.body(), Quota.class).stream()
                        .filter(quota -> object(quota.kind(), quota.name()).equals(quotaOf(request)))
                        .map(quota -> AuditValues.of(Command.request(0).withBody(quota.toJson())))
                        .findFirst()
                        .orElse(Map.of()));
    }

    public static Audit trash(String action) {
        return change(
                        action,
                        request -> Stream.of("name", "as")
                                .flatMap(field ->
                                        Stream.ofNullable(request.fields().get(field)))
                                .map(name -> object(
                                        Objects.requireNonNullElse(
                                                request.fields().get("kind"), "topic"),
                                        name))
                                .distinct()
                                .toList())
                .reading(ClusterCode.LIST_TRASH, "kind", "kind", "name", "name")
                .keeping("parts.*[.](id|messages|restoredAs)");
    }

    public static Audit members(String action) {
        return ofBrokerGroup(action)
                .reading(TriadCode.LIST_MEMBERS)
                .withValues((request, answer) -> BodyCodec.decode(answer.body(), GroupRoster.class).nodes().stream()
                        .collect(Collectors.toMap(
                                GroupRoster.Node::id,
                                node -> (node.voter() ? "voter at " : "learner at ") + node.raftAddress())));
    }

    public static Audit offsets(String action, String groupField) {
        return Audit.of(AuditRecord.MESSAGING, action, named("Group", groupField, "Topic", "topic"))
                .reading(RequestCode.GET_CONSUME_STATS, "consumerGroup", groupField, "topic", "topic")
                .withValues((request, answer) -> {
                    Map<String, String> offsets = new LinkedHashMap<>();
                    BodyCodec.decode(answer.body(), ConsumeStats.class)
                            .offsetTable()
                            .forEach((queue, offset) -> offsets.put(
                                    queue.topic() + "/" + queue.queueId(), Long.toString(offset.consumerOffset())));
                    return offsets;
                });
    }

    /** An empty list changes nothing and needs no right, so its record would let any user push out the records of changes. */
    private static Predicate<Command> unlessEmpty(Function<Command, List<String>> names) {
        return request -> {
            try {
                return !names.apply(request).isEmpty();
            } catch (RuntimeException malformed) {
                return true; // recorded as a failed change
            }
        };
    }

    private static String quotaOf(Command request) {
        if (request.code() == TriadCode.DELETE_QUOTA) {
            return object(request.fields().required("kind"), request.fields().required("name"));
        }
        Quota quota = BodyCodec.decode(request.body(), Quota.class);
        return object(quota.kind(), quota.name());
    }

    private static String object(String kind, String name) {
        return Character.toUpperCase(kind.charAt(0)) + kind.substring(1) + ":" + name;
    }

    private static RequestModeRequest modeOf(Command request) {
        return BodyCodec.decode(request.body(), RequestModeRequest.class);
    }

    private static List<String> topicsOf(Command request) {
        if (request.code() == ClusterCode.CHANGE_TOPICS) {
            return BodyCodec.decode(request.body(), TopicUpdates.class).topics();
        }
        return BodyCodec.decode(request.body(), TopicConfigList.class).topicConfigList().stream()
                .map(TopicConfig::topicName)
                .toList();
    }

    private static List<String> groupsOf(Command request) {
        List<SubscriptionGroupConfig> groups = request.code() == RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP
                ? List.of(BodyCodec.decode(request.body(), SubscriptionGroupConfig.class))
                : BodyCodec.decode(request.body(), GroupList.class).groupConfigList();
        return groups == null
                ? List.of()
                : groups.stream().map(SubscriptionGroupConfig::groupName).toList();
    }

    /** @param position null makes the leader read up to 1,000 messages in search of the id */
    private static Command readOfPending(@Nullable String id, @Nullable String position) {
        return Command.request(TriadCode.LIST_TRANSACTIONS)
                .with("id", id)
                .with("fromPosition", position)
                .with("maxRows", position == null ? null : "1");
    }

    private static Stream<Resolutions.Item> resolutionsOf(Command request) {
        return BodyCodec.decode(request.body(), Resolutions.class).messages().stream();
    }

    private static List<String> resolvedIdsOf(Command request) {
        return resolutionsOf(request).map(Resolutions.Item::msgId).toList();
    }

    private static List<String> deletedGroupsOf(Command request) {
        return BodyCodec.decode(request.body(), GroupDeletions.class).groupNames();
    }

    private static List<String> objectsOfDrops(Command request) {
        return BodyCodec.decode(request.body(), DroppedTopics.class).droppedTopics().stream()
                .flatMap(item -> Stream.of("Group:" + item.group(), "Topic:" + item.topic()))
                .distinct()
                .toList();
    }

    private static Stream<AccountList.Account> accountsOf(Command request) {
        return BodyCodec.decode(request.body(), AccountList.class).accounts().stream();
    }

    private static Map<String, String> newUsersOf(Command request) {
        Map<String, String> types = new LinkedHashMap<>();
        accountsOf(request).forEach(account -> {
            UserInfo user = account.user();
            if (user != null) {
                types.put(
                        account.subject() + ".userType",
                        ObjectFields.ofUser(user).getOrDefault("userType", ""));
            }
        });
        return types;
    }

    private static List<String> typed(String type, Collection<String> names) {
        return names.stream().map(name -> type + ":" + name).toList();
    }

    private static List<Command> reads(int code, String field, List<String> names) {
        return names.stream()
                .map(name -> Command.request(code).with(field, name))
                .toList();
    }
}
