package io.triadmq.chaos.mqadmin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.admin.Admin;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.protocol.audit.AuditQuery;
import io.triadmq.protocol.audit.AuditRecord;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Every command of the stock tool 5.5.1: what it does here, or a clear word that it is not supported. */
@Tag("release")
final class MqadminIT {
    private static final Duration PATIENCE = Duration.ofSeconds(120);

    @TempDir
    static Path directory;

    private static LocalCluster cluster;
    private static StockMqadmin tool;

    @BeforeAll
    static void start() throws Exception {
        cluster =
                LocalCluster.start(ClusterSpec.in(directory.resolve("cluster")).build());
        cluster.awaitReady(PATIENCE);
        tool = new StockMqadmin(cluster.nameServerAddresses(), directory.resolve("tool"));
    }

    @AfterAll
    static void stop() throws Exception {
        if (tool != null) {
            tool.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @TestFactory
    Stream<DynamicTest> everyCommand_answersAsInItsTable() throws Exception {
        Scene scene = Scene.set(cluster, tool, directory.resolve("files"));
        List<Use> uses = CommandTable.uses(scene);
        assertEquals(
                new TreeSet<>(tool.names()),
                uses.stream().map(Use::command).collect(Collectors.toCollection(TreeSet::new)),
                "the table and the tool know different commands");
        CommandChapter chapter = new CommandChapter();
        Stream<DynamicTest> commands = uses.stream()
                .map(use -> DynamicTest.dynamicTest(use.command() + " " + use.arguments(), () -> check(use, chapter)));
        return Stream.concat(
                commands,
                Stream.of(
                        DynamicTest.dynamicTest("the page", chapter::check),
                        DynamicTest.dynamicTest("the audit trail", MqadminIT::checkAudit)));
    }

    private static void checkAudit() {
        try (Admin admin = new Admin(cluster.nameServerAddresses(), PATIENCE)) {
            Set<String> done =
                    admin.audit().search(new AuditQuery(0, Long.MAX_VALUE, "", "", "", "", 10_000)).records().stream()
                            .filter(record -> record.result().equals(AuditRecord.DONE))
                            .map(AuditRecord::action)
                            .collect(Collectors.toCollection(TreeSet::new));
            List<String> expected = List.of(
                    "topic.delete",
                    "group.delete",
                    "offset.reset",
                    "offset.set",
                    "config.update",
                    "user.create",
                    "acl.put",
                    "kv.put",
                    "write-ban.add");
            assertTrue(done.containsAll(expected), done::toString);
        }
    }

    private static void check(Use use, CommandChapter chapter) throws Exception {
        CommandRun run = tool.run(use.words(), use.patience());
        String problem = use.problemOf(run).orElse("");
        chapter.add(use, run, problem);
        assertTrue(problem.isEmpty(), problem);
    }
}
