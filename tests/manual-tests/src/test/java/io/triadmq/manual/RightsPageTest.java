package io.triadmq.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.remoting.RequestTable;
import io.triadmq.broker.remoting.access.AccessRule;
import io.triadmq.broker.remoting.access.Rights;
import io.triadmq.broker.service.access.Requirement;
import io.triadmq.broker.service.access.Rules;
import io.triadmq.protocol.audit.AuditCode;
import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.deadletter.DeadLetterCode;
import io.triadmq.protocol.internal.explain.ExplainCode;
import io.triadmq.protocol.internal.site.SiteCode;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Generates the table of rights from {@link RequestTable}. A request declares its rights as a function, so the generator
 * finds them by trial: it takes rights away from a user who has all, until the request is refused.
 */
final class RightsPageTest {
    /** The users' tasks, each with its request codes. Tasks that need the same rights share a row of the page. */
    private static final String TASKS = """
            send = SEND_MESSAGE SEND_MESSAGE_V2 SEND_BATCH_MESSAGE SEND_HALF_MESSAGES SEND_NAMED_MESSAGE
            recall a delayed message = RECALL_MESSAGE
            commit or roll back a transaction = END_TRANSACTION
            consume = HEART_BEAT PULL_MESSAGE POP_MESSAGE ACK_MESSAGE LOCK_BATCH_MQ QUERY_ASSIGNMENT
            send a message back for a retry = CONSUMER_SEND_MSG_BACK
            commit a consumer offset = UPDATE_CONSUMER_OFFSET
            read a consumer offset = QUERY_CONSUMER_OFFSET
            list a consumer group's members = GET_CONSUMER_LIST_BY_GROUP
            read a queue's offsets = GET_MAX_OFFSET GET_MIN_OFFSET SEARCH_OFFSET_BY_TIMESTAMP
            search a topic by key = SEARCH_KEY
            list scheduled messages = LIST_SCHEDULED_MESSAGES
            view a message by its position = VIEW_MESSAGE_BY_ID
            read a topic's settings or statistics = GET_TOPIC_CONFIG GET_TOPIC_STATS_INFO QUERY_TOPIC_CONSUME_BY_WHO
            read a consumer group's connections = GET_CONSUMER_CONNECTION_LIST
            read a running consumer's state = GET_CONSUMER_RUNNING_INFO
            read a consumer group's progress = GET_CONSUME_STATS
            create or change a topic = UPDATE_AND_CREATE_TOPIC CHANGE_TOPIC
            create or change a consumer group = UPDATE_AND_CREATE_SUBSCRIPTIONGROUP
            delete or purge a topic = DELETE_TOPIC_IN_BROKER DELETE_CLUSTER_TOPIC PURGE_TRASH
            delete a consumer group = DELETE_SUBSCRIPTIONGROUP DELETE_CLUSTER_GROUP
            undelete a topic = UNDELETE
            reset offsets = INVOKE_BROKER_TO_RESET_OFFSET SKIP_TO_TIME
            skip or replay messages = SKIP_MESSAGE REPLAY_PASSED_OVER
            release order barriers = RELEASE_BARRIERS
            list all topics or consumer groups = GET_ALL_TOPIC_CONFIG GET_ALL_SUBSCRIPTIONGROUP_CONFIG
            read a broker's statistics = GET_BROKER_RUNTIME_INFO
            list transactions = LIST_TRANSACTIONS
            read a broker's settings, users, rules or quotas = GET_BROKER_CONFIG AUTH_LIST_USER AUTH_LIST_ACL LIST_QUOTAS
            search the audit trail = SEARCH_AUDIT
            change settings, users, rules or quotas = UPDATE_BROKER_CONFIG AUTH_UPDATE_USER AUTH_UPDATE_ACL PUT_QUOTA
            resolve a transaction as an operator = RESOLVE_TRANSACTION
            move leadership = TRANSFER_LEADER
            drain or forget a broker group = DRAIN_GROUP FORGET_CATALOG_MEMBER
            finalize an upgrade = FINALIZE_UPGRADE
            change a migration = PUT_MIGRATION
            create a backup = BACKUP_OPEN
            add or remove nodes = ADD_LEARNER REMOVE_MEMBER
            add a broker group = ADD_MEMBER
            promote a restored copy = PROMOTE_COPY
            take over at a site = SEAL FORCE
            """;

    /** A body about topic T and consumer group G that every request can decode. */
    private static final String BODY = """
            {"groupName":"G","consumerGroup":"G","topic":"T","mqSet":[{"topic":"T"}],
             "consumerDataSet":[{"groupName":"G","subscriptionDataSet":[{"topic":"T"}]}]}
            """;

    private static final List<String> ACTIONS = List.of("Pub", "Sub", "Create", "Get", "List", "Update", "Delete");
    private static final List<String> RESOURCES = List.of("Group:G", "Topic:T", "Cluster:C");
    private static final Map<String, String> NOUNS =
            Map.of("Group:G", "the consumer group", "Topic:T", "the topic", "Cluster:C", "the cluster");
    private static final Right CLUSTER_UPDATE = new Right("Cluster:C", "Update");
    private static final List<Right> ALL = RESOURCES.stream()
            .flatMap(resource -> ACTIONS.stream().map(action -> new Right(resource, action)))
            .toList();

    private record Right(String resource, String action) {}

    @Test
    void page_matchesTheDeclaredRequests() throws IOException, ReflectiveOperationException {
        Map<String, List<String>> tasksByRights = new LinkedHashMap<>();
        for (String line : TASKS.lines().toList()) {
            String[] sides = line.split(" = ", -1);
            List<String> names = List.of(sides[1].split(" ", -1));
            String rights = rightsOf(code(names.getFirst()));
            for (String name : names) {
                assertEquals(rights, rightsOf(code(name)), name + " needs a task of its own");
            }
            tasksByRights.computeIfAbsent(rights, _ -> new ArrayList<>()).add(sides[0]);
        }
        StringBuilder table = new StringBuilder(GeneratedTables.header("to", "a user needs"));
        tasksByRights.forEach((rights, tasks) -> table.append(GeneratedTables.row(String.join("; ", tasks), rights)));
        GeneratedTables.check("docs/reference/rights.md", Map.of("REQUESTS", table.toString()));
    }

    private static String rightsOf(int code) {
        AccessRule rule = RequestTable.access(code);
        if (rule.senders() == AccessRule.Senders.SUPER_USERS) {
            return "to be a super user";
        }
        String onRequest = describe(rule.rights(), code);
        if (rule.message() == null) {
            return onRequest;
        }
        String onMessage = describe(rule.message().rights(), code).replace("the topic", "the message's topic");
        return onRequest.isEmpty() ? onMessage : onRequest + ", and " + onMessage;
    }

    /** Empty if every user may send the request. */
    private static String describe(Rights rights, int code) {
        Requirement requirement = rights.of(request(code), "C");
        Predicate<List<Right>> suffices = held -> requirement.missing(rulesAllowing(held), "10.0.0.1") == null;
        if (suffices.test(List.of())) {
            return "";
        }
        List<Right> belowCluster = without(ALL, "Cluster:C");
        boolean orAdministrator = suffices.test(List.of(CLUSTER_UPDATE)) && suffices.test(belowCluster);
        List<Right> candidates = orAdministrator ? belowCluster : ALL;
        List<String> needs = new ArrayList<>();
        List<Right> described = new ArrayList<>();
        for (String resource : RESOURCES) {
            List<Right> others = without(candidates, resource);
            if (suffices.test(others)) {
                continue;
            }
            List<String> anyOf = actions(resource, right -> suffices.test(plus(others, right)));
            List<String> allOf = actions(resource, right -> !suffices.test(minus(candidates, right)));
            boolean oneIsEnough = !anyOf.isEmpty();
            for (String action : oneIsEnough ? anyOf.subList(0, 1) : allOf) {
                described.add(new Right(resource, action));
            }
            String actions = oneIsEnough ? String.join(" or ", anyOf) : String.join(" and ", allOf);
            needs.add(actions + " on " + NOUNS.get(resource));
        }
        assertTrue(suffices.test(described), "the page cannot express the rights of request " + code);
        return String.join(", and ", needs) + (orAdministrator ? "; or Update on the cluster" : "");
    }

    private static List<String> actions(String resource, Predicate<Right> test) {
        return ACTIONS.stream()
                .filter(action -> test.test(new Right(resource, action)))
                .toList();
    }

    private static List<Right> plus(List<Right> rights, Right added) {
        return Stream.concat(rights.stream(), Stream.of(added)).toList();
    }

    private static List<Right> minus(List<Right> rights, Right removed) {
        return rights.stream().filter(right -> !right.equals(removed)).toList();
    }

    private static List<Right> without(List<Right> rights, String resource) {
        return rights.stream()
                .filter(right -> !right.resource().equals(resource))
                .toList();
    }

    private static Rules rulesAllowing(List<Right> held) {
        List<AclInfo.Entry> entries = held.stream()
                .collect(Collectors.groupingBy(Right::resource, Collectors.mapping(Right::action, Collectors.toList())))
                .entrySet()
                .stream()
                .map(each -> new AclInfo.Entry(each.getKey(), each.getValue(), List.of(), "Allow"))
                .toList();
        return new Rules(new AclInfo("User:a", List.of(new AclInfo.Policy(null, entries))));
    }

    private static Command request(int code) {
        Command request = Command.request(code);
        List.of("topic", "b", "name", "as").forEach(field -> request.with(field, "T"));
        List.of("consumerGroup", "group", "groupName").forEach(field -> request.with(field, "G"));
        return request.withBody(BODY.getBytes(StandardCharsets.UTF_8));
    }

    private static int code(String name) throws ReflectiveOperationException {
        for (Class<?> codes : List.of(
                RequestCode.class,
                TriadCode.class,
                ClusterCode.class,
                AuditCode.class,
                DeadLetterCode.class,
                ExplainCode.class,
                SiteCode.class)) {
            for (Field field : codes.getFields()) {
                if (field.getName().equals(name)) {
                    return field.getInt(null);
                }
            }
        }
        throw new NoSuchFieldException(name);
    }
}
