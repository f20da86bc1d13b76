package io.triadmq.ops.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.DeletedItem;
import io.triadmq.ops.cli.ClusterWaits;
import io.triadmq.ops.cli.TriadCli;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.audit.AuditQuery;
import io.triadmq.protocol.audit.AuditRecord;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.transport.RpcClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Submits every form of the console, and looks for its audit record. */
@Tag("release")
final class ConsoleAuditIT {
    private final Set<String> submitted = new TreeSet<>();
    private TestCluster cluster;
    private TriadCli triad;
    private Admin admin;
    private Operator operator;

    @Test
    void everyForm_leavesARecordWithTheConsolesUser(@TempDir Path root) throws Exception {
        try (TestCluster groups = new TestCluster(root, 2);
                Admin client = new Admin(groups.nameServers(), Waits.TIMEOUT)) {
            cluster = groups;
            triad = new TriadCli(cluster);
            admin = client;
            cluster.add("a", 3);
            ClusterWaits.awaitRegistered(cluster, "a");
            triad.until("all nodes", () -> admin.groups().get(0).addresses().size() == 3);
            try (Console console = Console.start(new ConsoleConfig("127.0.0.1", 0, null, cluster.nameServers()));
                    Operator browser = new Operator(console.address())) {
                operator = browser;
                operator.signIn("admin", "wrong");
                operator.open(console.signInLink().orElseThrow().toString());
                triad.until("both sign-ins", () -> records("reported.sign-in").size() == 2);
                assertEquals(
                        List.of("denied", "done"),
                        records("reported.sign-in").stream()
                                .map(AuditRecord::result)
                                .toList());
                submitAll();
                operator.open("/audit?object=Orders&user=admin")
                        .shows("topic.delete", "admin@127.0.0.1", "writeQueueNums: 1 → 2");
                operator.open("/audit?object=Orders&user=other").hides("topic.delete");
            }
            assertEquals(new TreeSet<>(Console.actions().keySet()), submitted, "submit each form in this test");
            triad.ok("audit --object Orders --action topic.delete --from 1h");
            assertTrue(
                    triad.printed().matches("(?s).*for admin@127.0.0.1.*topic.delete +Topic:Orders +done.*"),
                    triad.said());
            triad.ok("group create shell");
            triad.ok("audit --object shell -o json");
            assertTrue(
                    triad.printed().contains("\"onBehalfOf\" : \"" + System.getProperty("user.name") + "@shell\""),
                    triad.said());
            assertEquals(2, triad.run("audit --kind nonsense"));
        }
    }

    private void submitAll() throws Exception {
        submit("create-topic", "topic.put", "name", "Orders", "queues", "1");
        submit("edit-topic?topic=Orders", "topic", "writeQueues", "2", "readQueues", "2");
        submit("send?topic=Orders", "reported.send", "body", "x");
        submit("create-group", "group.put", "name", "billing");
        submit("edit-group?group=billing", "group.put", "retries", "2", "consumes", "off");
        confirm("resume-group?group=billing", "group.put", "");
        admin.setOffsets("billing", Map.of(new MessageQueue("Orders", "a", 0), 0L));
        submit("reset-offsets?group=billing", "offset", "target", "end");
        sendRaw("Orders", 0, "UNIQ_KEY\1bad\2");
        admin.setOffsets("stopped", Map.of(new MessageQueue("Orders", "a", 0), 0L));
        confirm("skip-message?group=stopped&topic=Orders&broker=a&queue=0&offset=0", "message.skip", "");
        sendRaw("Orders", 4, "TRAN_MSG\1true\2PGROUP\1shop\2UNIQ_KEY\1tx-1\2");
        sendRaw("Orders", 4, "TRAN_MSG\1true\2PGROUP\1shop\2UNIQ_KEY\1tx-2\2");
        confirm("recheck-transaction?id=tx-1", "transaction.resolve", "");
        confirm("commit-transaction?id=tx-1", "transaction.resolve", "tx-1");
        confirm("rollback-transaction?id=tx-2", "transaction.resolve", "tx-2");

        triad.ok("topic create %DLQ%billing --queues 1");
        sendRaw("%DLQ%billing", 0, "RETRY_TOPIC\1Orders\2UNIQ_KEY\1letter-1\2DLQ_REASON\1<b>no such card\2");
        sendRaw("%DLQ%billing", 0, "RETRY_TOPIC\1Orders\2UNIQ_KEY\1letter-2\2");
        operator.openUntil("/dead-letters/billing", "letter-2")
                .shows("<b>no such card")
                .hides("class=\"pill good");
        operator.fill("letter", "a:0:0").press("resend").press("confirm");
        assertEquals(1, records("dead-letter.resend").size());
        assertEquals(1, records("dead-letter.mark-resent").size());
        assertEquals(
                List.of("letter-1"),
                operator.text()
                        .lines()
                        .filter(line -> line.matches(".*resent \\d{4}.*letter-.*"))
                        .map(line -> line.replaceAll(".*(letter-\\d).*", "$1"))
                        .toList(),
                operator.text());
        confirm("resend-letter?group=billing&id=letter-2", "dead-letter.resend", "");

        confirm("delete-group?group=billing", "group.delete", "billing");
        confirm("delete-topic?topic=Orders", "topic.delete", "Orders");
        submit("undelete" + trashed(DeletedItem.Kind.TOPIC, "Orders"), "trash.undelete", "name", "Rescued");
        confirm("purge" + trashed(DeletedItem.Kind.GROUP, "billing"), "trash.purge", "billing");
        submit("create-user", "user.create", "userName", "ann", "password", "ann-secret");
        submit("edit-user?user=ann", "user.update", "enabled", "off");
        submit("add-rule?user=ann", "acl.put", "resourceName", "Ann*", "actions", "Create");
        confirm("delete-rule?user=ann&resource=Topic:Ann*", "acl.delete", "");
        confirm("delete-user?user=ann", "user.delete", "ann");
        submit("edit-setting?broker=a&key=deleteWhen", "config.update", "value", "05");
        String next = cluster.group("a").leaderId().equals("n0") ? "n1" : "n0";
        confirm("move-leader?broker=a&node=" + next, "leader.transfer", "");
        assertEquals(Map.of("leaderId", next), records("leader.transfer").get(0).after());
    }

    private String trashed(DeletedItem.Kind kind, String name) {
        return "?kind=" + kind.word() + "&deletedName=" + name + "&id="
                + admin.trash().list(kind, name).get(0).id();
    }

    private void submit(String form, String action, String... fields) throws Exception {
        operator.open("/change/" + form);
        for (int i = 0; i < fields.length; i += 2) {
            operator.fill(fields[i], fields[i + 1]);
        }
        operator.press("review");
        finish(form, action);
    }

    private void confirm(String form, String action, String typed) throws Exception {
        operator.open("/change/" + form);
        if (!typed.isEmpty()) {
            operator.fill("typed", typed);
        }
        finish(form, action);
    }

    private void finish(String form, String action) throws Exception {
        int before = records(action).size();
        operator.press("confirm");
        triad.until(
                "the record of " + form,
                () -> records(action).stream()
                        .skip(before)
                        .anyMatch(record -> record.result().equals(AuditRecord.DONE)));
        submitted.add(form.replaceFirst("[?].*", ""));
    }

    private List<AuditRecord> records(String action) {
        return admin.audit()
                .search(new AuditQuery(0, Long.MAX_VALUE, "admin", "", action, "", 100))
                .records();
    }

    private void sendRaw(String topic, int sysFlag, String properties) throws Exception {
        Command send = Command.request(RequestCode.SEND_MESSAGE)
                .with("producerGroup", "shop")
                .with("topic", topic)
                .with("defaultTopic", "TBW102")
                .with("defaultTopicQueueNums", 1)
                .with("queueId", 0)
                .with("sysFlag", sysFlag)
                .with("bornTimestamp", 1)
                .with("flag", 0)
                .with("properties", properties)
                .withBody(new byte[] {'x'});
        try (RpcClient rpc = RpcClients.create(null)) {
            Command answer = rpc.invoke(cluster.node("a/n0").broker().clientAddress(), send, Waits.TIMEOUT)
                    .get();
            assertEquals(0, answer.code(), answer.remark());
        }
    }
}
