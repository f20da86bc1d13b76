package io.triadmq.broker.remoting.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.remoting.RequestTable;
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
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the table of rights with the expected one for every request code, over every combination of relevant rights. */
final class RequestRightsTest {
    /**
     * Requests are about topic T and consumer group G in cluster C. A row lists codes and then alternatives, separated by
     * {@code |}. Rights joined by {@code +} are all required.
     */
    private static final String EXPECTED = """
            SEND_MESSAGE SEND_MESSAGE_V2 SEND_BATCH_MESSAGE RECALL_MESSAGE FENCE_PRODUCER MAKE_TOPIC = T.Pub
            END_TRANSACTION VIEW_MESSAGE_BY_ID SEND_REPLY_MESSAGE SEND_REPLY_MESSAGE_V2 CHECK_CLIENT_CONFIG = none
            NODE_STATUS PROBE_NODE_SECRET = none
            ROTATE_PASSWORD DROP_PREVIOUS_PASSWORD = C.Update
            SEND_HALF_MESSAGES SEND_DELAYED_HALF_MESSAGE GET_SEND_OFFSETS = T.Pub
            SEND_NAMED_MESSAGE GET_MOVED_NAMES = T.Pub
            GET_NAMED_MESSAGE = T.Sub | T.Get
            END_TRANSACTIONS LIST_ABANDONED_TRANSACTIONS = none
            LIST_TRANSACTIONS GET_CONSUMER_LAGS GET_BACKLOGS = C.Get | C.Update
            LIST_SCHEDULED_MESSAGES = T.Sub | T.Get
            COUNT_SCHEDULED_MESSAGES = T.Sub | T.Get | C.Get
            RESOLVE_TRANSACTION RESOLVE_TRANSACTIONS RESUME_CHECK_HALF_MESSAGE = C.Update
            PUT_QUOTA DELETE_QUOTA CHECK_ACCESS = C.Update
            APPEND_AUDIT = C.Update
            REPORT_AUDIT LIST_PERMITTED_NAMES EXPLAIN_MESSAGE = none
            GET_CONSUMER_STATES = none
            CHECK_SEND_FEATURES = T.Pub
            SEARCH_KEY = T.Sub | T.Get
            SEARCH_AUDIT LIST_QUOTAS = C.Get | C.Update
            PULL_MESSAGE LITE_PULL_MESSAGE POP_MESSAGE PEEK_MESSAGE NOTIFICATION ACK_MESSAGE = G.Sub+T.Sub
            BATCH_ACK_MESSAGE CHANGE_MESSAGE_INVISIBLETIME HEART_BEAT QUERY_ASSIGNMENT = G.Sub+T.Sub
            LOCK_BATCH_MQ UNLOCK_BATCH_MQ REPORT_DROP = G.Sub+T.Sub
            BACKUP_OPEN BACKUP_READ BACKUP_DIGEST BACKUP_CLOSE = none
            CONSUMER_SEND_MSG_BACK UNREGISTER_CLIENT CHECK_LANE GET_OLDEST_MESSAGE_TIME = G.Sub
            UPDATE_CONSUMER_OFFSET UPDATE_CONSUMER_OFFSETS = G.Sub+T.Sub | G.Sub+T.Update | G.Update+T.Sub | G.Update+T.Update
            QUERY_CONSUMER_OFFSET POLLING_INFO = G.Sub+T.Sub | G.Sub+T.Get | G.Get+T.Sub | G.Get+T.Get
            GET_CONSUMER_LIST_BY_GROUP = G.Sub | G.Get
            GET_MAX_OFFSET GET_MIN_OFFSET SEARCH_OFFSET_BY_TIMESTAMP GET_EARLIEST_MSG_STORETIME = T.Sub | T.Get
            QUERY_MESSAGE GET_QUEUE_SPANS = T.Sub | T.Get
            GET_TOPIC_CONFIG GET_TOPIC_STATS_INFO QUERY_TOPIC_CONSUME_BY_WHO = T.Get
            GET_CONSUMER_CONNECTION_LIST = G.Get | G.Delete
            GET_CONSUMER_RUNNING_INFO = G.Get
            GET_CONSUME_STATS GET_DELIVERY_STATE = G.Get+T.Get
            GET_SUBSCRIPTIONGROUP_CONFIG QUERY_TOPICS_BY_CONSUMER QUERY_SUBSCRIPTION_BY_CONSUMER = G.Get+T.Get | C.Update
            QUERY_CONSUME_TIME_SPAN QUERY_CONSUME_QUEUE = G.Get+T.Get | C.Update
            GET_ALL_TOPIC_CONFIG GET_ALL_SUBSCRIPTIONGROUP_CONFIG = C.Get
            UPDATE_AND_CREATE_TOPIC = T.Create
            DELETE_TOPIC_IN_BROKER = T.Delete
            DELETE_SUBSCRIPTIONGROUP = G.Delete
            SKIP_TO_TIME = G.Update+T.Update
            PLAN_RESET = G.Get+T.Get
            INVOKE_BROKER_TO_RESET_OFFSET REPLAY_PASSED_OVER DISMISS_PASSED_OVER DISMISS_PASSED_OVER_BEFORE SKIP_MESSAGE = G.Update+T.Update
            LIST_BLOCKING_MESSAGES = G.Get
            GET_DEAD_LETTER_STATES = T.Sub | T.Get
            MARK_DEAD_LETTERS = T.Update
            CLONE_GROUP_OFFSET = G.Update+T.Update+G.Get | C.Update
            UPDATE_AND_CREATE_TOPIC_LIST = T.Create | C.Update
            UPDATE_AND_CREATE_SUBSCRIPTIONGROUP UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST = G.Create | C.Update
            SET_MESSAGE_REQUEST_MODE = G.Update+T.Sub | C.Update
            CONSUME_MESSAGE_DIRECTLY = G.Sub | C.Update
            GET_BROKER_RUNTIME_INFO GET_BROKER_HA_STATUS VIEW_BROKER_STATS_DATA = C.Get
            GET_BROKER_CONFIG GET_BROKER_EPOCH_CACHE GET_BROKER_CONSUME_STATS = C.Get | C.Update
            GET_PRODUCER_CONNECTION_LIST GET_ALL_PRODUCER_INFO GET_SYSTEM_TOPIC_LIST_FROM_BROKER = C.Get | C.Update
            CONTROLLER_GET_METADATA_INFO CONTROLLER_GET_SYNC_STATE_DATA = C.Get | C.Update
            DRAIN_STATUS = C.Get | C.Update
            DRAIN_GROUP AWAIT_CATALOG FORGET_CATALOG_MEMBER = C.Update
            ADOPT_CATALOG_ENTRY CATALOG_CALL ADD_MEMBER PROMOTE_COPY PUT_ACCOUNTS = none
            PLACE_TOPIC = T.Create
            DELETE_CLUSTER_TOPIC = T.Delete
            DELETE_CLUSTER_GROUP DELETE_CLUSTER_GROUPS DROP_SUBSCRIPTION FORGET_SUBSCRIPTION FORGET_SUBSCRIPTIONS = G.Delete
            GET_CATALOG_TOPICS = T.Sub | T.Get | T.Pub
            CATALOG_STATUS = C.Get | C.Update
            LIST_TRASH = T.Delete | C.Get
            UNDELETE = T.Delete+T.Create
            PURGE_TRASH = T.Delete
            CHANGE_TOPIC CHANGE_TOPICS = T.Create
            MOVE_OWNER = C.Update
            CHANGE_LAYOUT = T.Create | C.Update
            GET_LAYOUT = T.Get | C.Update
            LIST_ORDERED_TOPICS = C.Get | C.Update
            RELEASE_BARRIERS = G.Update+T.Update
            GET_MIGRATION = C.Get | C.Update
            PUT_MIGRATION END_MIGRATION = C.Update
            AUTH_GET_USER AUTH_LIST_USER AUTH_GET_ACL AUTH_LIST_ACL = C.Get | C.Update
            AUTH_CREATE_USER AUTH_UPDATE_USER AUTH_DELETE_USER AUTH_CREATE_ACL AUTH_UPDATE_ACL AUTH_DELETE_ACL = C.Update
            UPDATE_BROKER_CONFIG DELETE_EXPIRED_COMMITLOG CLEAN_EXPIRED_CONSUMEQUEUE CLEAN_UNUSED_TOPIC = C.Update
            CONTROLLER_ELECT_MASTER TRANSFER_LEADER PREPARE_STOP FINALIZE_UPGRADE CONFIRM_CLOCK MEMBERSHIP_REPORT ZONE_REPORT = C.Update
            ADD_LEARNER PROMOTE_LEARNERS REMOVE_MEMBER = none
            SURVEY PAUSE SEAL VOID UNSEAL FORCE FOLLOW = none
            LIST_MEMBERS = C.Get | C.Update
            """;

    /** One body that every request can decode. */
    private static final String BODY = """
            {"groupName":"G","consumerGroup":"G","topic":"T","mqSet":[{"topic":"T"}],"acks":[{"c":"G","t":"T"}],
             "groupNames":["G"],"droppedTopics":[{"group":"G","topic":"T"}],
             "topicUpdates":[{"topic":"T","update":{"parts":{},"keyOrder":"NEVER"},"fields":{}}],
             "topicConfigList":[{"topicName":"T"}],"groupConfigList":[{"groupName":"G"}],"commits":[{"topic":"T"}],
             "consumerDataSet":[{"groupName":"G","subscriptionDataSet":[{"topic":"T"}]}]}
            """;

    private static final List<String> ACTIONS = List.of("Pub", "Sub", "Create", "Update", "Delete", "Get", "List");

    @Test
    void everyCode_requiresExactlyTheExpectedRights() throws Exception {
        List<String> all = Stream.of("T", "G", "C")
                .flatMap(resource -> ACTIONS.stream().map(action -> resource + "." + action))
                .toList();
        Set<Integer> checked = new TreeSet<>();
        for (String row : EXPECTED.lines().toList()) {
            String[] sides = row.split(" = ", -1);
            List<List<String>> alternatives = Stream.of(sides[1].split(" \\| ", -1))
                    .map(each -> each.equals("none") ? List.<String>of() : List.of(each.split("\\+", -1)))
                    .toList();
            List<String> relevant =
                    alternatives.stream().flatMap(List::stream).distinct().toList();
            for (String name : sides[0].split(" ", -1)) {
                checked.add(code(name));
                for (int subset = 0; subset < 1 << relevant.size(); subset++) {
                    List<String> held = new ArrayList<>();
                    for (int i = 0; i < relevant.size(); i++) {
                        if ((subset >> i & 1) == 1) {
                            held.add(relevant.get(i));
                        }
                    }
                    boolean expected = alternatives.stream().anyMatch(held::containsAll);
                    assertEquals(expected, allows(request(code(name), "T"), held), name + " with " + held);
                    all.stream().filter(right -> !relevant.contains(right)).forEach(held::add);
                    assertEquals(expected, allows(request(code(name), "T"), held), name + " with " + held);
                }
            }
        }
        assertEquals(new TreeSet<>(RequestTable.codes()), checked, "every declared code has a row in this test");
    }

    /** A request that needs more than the rights to read, produce and consume is an operator's change. */
    @Test
    void everyOperatorsRequest_declaresItsAuditRecord() throws Exception {
        List<String> routine = List.of("T.Get", "T.Sub", "T.Pub", "G.Get", "G.Sub", "C.Get");
        Set<Integer> readsOfSuperUsers = new TreeSet<>(Set.of(SiteCode.SURVEY));
        for (String name : List.of("BACKUP_OPEN", "BACKUP_READ", "BACKUP_DIGEST", "BACKUP_CLOSE")) {
            readsOfSuperUsers.add(code(name));
        }
        for (int code : RequestTable.codes()) {
            AccessRule.Senders senders = RequestTable.access(code).senders();
            boolean changes = senders == AccessRule.Senders.SUPER_USERS
                    ? !readsOfSuperUsers.contains(code)
                    : senders != AccessRule.Senders.NODES && !allows(request(code, "T"), routine);
            assertTrue(!changes || RequestTable.audit(code) != null, "declare code " + code + " with change(…)");
        }
    }

    @Test
    void retryAndDeadLetterTopics_areNotCreatedOrDeletedWithSub() {
        for (String topic : List.of("%DLQ%G", "%RETRY%G")) {
            assertFalse(allows(request(RequestCode.DELETE_TOPIC_IN_BROKER, topic), List.of("G.Sub")));
            assertFalse(allows(request(RequestCode.UPDATE_AND_CREATE_TOPIC, topic), List.of("G.Sub")));
            assertTrue(allows(request(RequestCode.DELETE_TOPIC_IN_BROKER, topic), List.of("G.Delete")));
            assertTrue(allows(request(RequestCode.GET_TOPIC_STATS_INFO, topic), List.of("G.Sub")));
            assertTrue(allows(request(RequestCode.GET_TOPIC_STATS_INFO, topic), List.of("G.Get")));
        }
    }

    @Test
    void undeleteUnderAnotherName_needsTheRightToRead() {
        Command topic = request(ClusterCode.UNDELETE, "T").with("as", "Mine");
        AclInfo.Entry mine = rule("Topic:Mine", "All", "Allow");
        assertFalse(allows(topic, mine, allowing("T.Delete")));
        assertTrue(allows(topic, mine, allowing("T.Delete"), allowing("T.Sub")));
        Command group = request(ClusterCode.PURGE_TRASH, "G").with("kind", "group");
        assertFalse(allows(group, rule("Topic:*", "All", "Allow")));
        assertTrue(allows(group, List.of("G.Delete")));
    }

    @Test
    void deadLetterTopic_followsTopicRulesToo() {
        Command delete = request(RequestCode.DELETE_TOPIC_IN_BROKER, "%DLQ%G");
        assertTrue(allows(delete, rule("Topic:%DLQ%G", "Delete", "Allow")));
        Command pull = request(RequestCode.PULL_MESSAGE, "%DLQ%G");
        assertTrue(allows(pull, rule("Group:G", "Sub", "Allow"), rule("Topic:*", "All", "Deny")));
        assertFalse(allows(pull, rule("Group:G", "Sub", "Allow"), rule("Topic:%DLQ%*", "Sub", "Deny")));
    }

    @Test
    void listOfAllTopicsOrGroups_needsARuleForAllOfThem() {
        Command topics = Command.request(RequestCode.GET_ALL_TOPIC_CONFIG);
        assertTrue(allows(topics, rule("Topic:*", "List", "Allow")));
        assertTrue(allows(topics, rule("Topic:*", "Get", "Allow")));
        assertFalse(allows(topics, rule("Topic:a*", "All", "Allow"), rule("Group:*", "All", "Allow")));
        assertTrue(allows(
                Command.request(RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG), rule("Group:*", "List", "Allow")));
    }

    @Test
    void get_allowsBrowsing_butNotSavingAnOffset() {
        Command browse = request(RequestCode.PULL_MESSAGE, "T").with("consumerGroup", "triad-admin");
        assertTrue(allows(browse.with("sysFlag", 4), List.of("T.Get")));
        assertFalse(allows(browse.with("sysFlag", 5), List.of("T.Get")));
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

    private static Command request(int code, String topic) {
        Command request = Command.request(code)
                .with("topic", topic)
                .with("b", topic)
                .with("name", topic)
                .with("as", topic);
        List.of("consumerGroup", "group", "groupName", "destGroup", "srcGroup")
                .forEach(field -> request.with(field, "G"));
        return request.withBody(BODY.getBytes(StandardCharsets.UTF_8));
    }

    private boolean allows(Command request, List<String> held) {
        return allows(request, held.stream().map(RequestRightsTest::allowing).toArray(AclInfo.Entry[]::new));
    }

    private boolean allows(Command request, AclInfo.Entry... entries) {
        Rules rules = new Rules(new AclInfo("User:a", List.of(new AclInfo.Policy(null, List.of(entries)))));
        return RequestTable.access(request.code()).rights().of(request, "C").missing(rules, "10.0.0.1") == null;
    }

    private static AclInfo.Entry allowing(String right) {
        String resource = switch (right.charAt(0)) {
            case 'T' -> "Topic:T";
            case 'G' -> "Group:G";
            default -> "Cluster:C";
        };
        return rule(resource, right.substring(2), "Allow");
    }

    private static AclInfo.Entry rule(String resource, String action, String decision) {
        return new AclInfo.Entry(resource, List.of(action), List.of(), decision);
    }
}
