package io.triadmq.ops.cli.context;

import static io.triadmq.ops.cli.context.ContextShell.assertSays;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Credentials;
import io.triadmq.client.Tls;
import io.triadmq.ops.cli.Triad;
import io.triadmq.ops.cli.input.DryRunOption;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The choice of a context, and its file. No command here opens a connection. */
final class ContextTest {
    private static final Credentials ALICE = new Credentials("alice", "secret-of-alice");

    @TempDir
    Path home;

    private ContextShell shell;

    /** Records what a command would connect with. */
    @Command(name = "probe")
    static final class Probe implements Runnable {
        @Spec
        CommandSpec command;

        @Mixin
        NameServerOption cluster;

        @Option(names = "--config")
        String config = "";

        @Nullable
        Credentials user;

        Tls tls = Tls.off();
        String said = "";

        @Override
        public void run() {
            user = Credentials.fromEnvironment();
            tls = Tls.fromEnvironment();
            Terminal.say(command, "next: triad status");
        }
    }

    @BeforeEach
    void addContexts() throws IOException {
        shell = new ContextShell(home);
        Files.writeString(home.resolve("secret"), "\uFEFF" + ALICE.secretKey() + "\r\n");
        shell.run(0, "context add prod -n prod.invalid --tls insecure --access-key alice --secret-file ~/secret");
        shell.run(0, "context add test -n test.invalid");
        shell.run(0, "context use prod");
    }

    @Test
    void currentContext_appliesWhole_untilTheCommandEnds() {
        Probe probe = probe("probe");

        assertEquals(ALICE, probe.user);
        assertEquals(Tls.insecure(), probe.tls);
        assertEquals("prod (prod.invalid:9876)", probe.cluster.describe());
        assertEquals(
                List.of("Context: prod (prod.invalid:9876)", "next: triad status"),
                probe.said.lines().toList());
        assertNull(Credentials.fromEnvironment());
    }

    @Test
    void anyVariable_winsOverTheCurrentContext_butNotOverTheOption() {
        for (String variable : List.of("NAMESRV_ADDR", "TRIAD_CLUSTER_DIR", "TRIAD_ACCESS_KEY", "TRIAD_TLS_CA")) {
            shell.environment.put(variable, "x");
            assertNoContext(probe("probe"));
            assertSays("unset " + variable, shell.run(0, "context use prod"));
            Probe requested = probe("--context prod probe");
            assertEquals(ALICE, requested.user);
            assertSays("add --context prod", requested.said);
            shell.environment.remove(variable);
        }
    }

    @Test
    void overriddenContext_isReportedByEveryCommand_withTheClusterThatItReaches() {
        for (String variable : List.of("NAMESRV_ADDR", "TRIAD_CLUSTER_DIR", "TRIAD_ACCESS_KEY")) {
            shell.environment.put(variable, "other.invalid");
            assertSays("the current context prod is ignored", probe("probe").said);
            shell.environment.remove(variable);
        }
        shell.environment.put("NAMESRV_ADDR", "other.invalid");
        assertSays("goes to other.invalid:9876", probe("probe").said);
    }

    @Test
    void variableThatNamesTheContextsCluster_isReportedOnlyIfTheContextHasMoreSettings() {
        shell.environment.put("NAMESRV_ADDR", "prod.invalid:9876");
        String withoutCredentials = probe("probe").said;
        assertSays("the current context prod is ignored", withoutCredentials);
        assertSays("without the context's credentials and TLS settings", withoutCredentials);

        shell.run(0, "context use test");
        shell.environment.put("NAMESRV_ADDR", "test.invalid:9876");
        assertEquals(List.of("next: triad status"), probe("probe").said.lines().toList());
    }

    /** Stands for a command that deletes. */
    @Command(name = "destroy")
    static final class Destroy implements Runnable {
        @Spec
        CommandSpec command;

        @Mixin
        NameServerOption cluster;

        @Mixin
        DryRunOption dryRun;

        @Override
        public void run() {
            Terminal.say(command, "destroyed");
        }
    }

    @Test
    void destructiveCommand_namesItsClusterFirst_unlessNoContextIsInPlay() {
        assertEquals(List.of("Context: test (test.invalid:9876)", "destroyed"), destroy("destroy --context test"));
        assertEquals(List.of("Cluster: other.invalid:9876", "destroyed"), destroy("destroy -n other.invalid"));

        shell.run(0, "context use --none");
        shell.environment.put("NAMESRV_ADDR", "other.invalid");
        assertEquals(List.of("destroyed"), destroy("destroy"));
    }

    /** Stands for the commands whose verb destroys something. */
    @Command(name = "purge")
    static final class Purge implements Runnable {
        @Mixin
        NameServerOption cluster;

        @Mixin
        DryRunOption dryRun;

        @Override
        public void run() {
            dryRun.say("purged");
        }
    }

    @Test
    void purge_isRefused_whileTheEnvironmentAndTheContextNameDifferentClusters() {
        shell.environment.put("NAMESRV_ADDR", "other.invalid");

        String refusal = shell.run(2, "purge", new Purge());

        assertSays("add --context prod, or -n 'other.invalid:9876'", refusal);
        assertFalse(refusal.contains("purged"), refusal);
        for (String command : List.of("purge -n other.invalid", "purge --context prod", "purge --dry-run")) {
            assertSays("purged", shell.run(0, command, new Purge()));
        }
        shell.environment.put("NAMESRV_ADDR", "prod.invalid");
        assertSays("purged", shell.run(0, "purge", new Purge()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "topic delete Orders",
                "dlq purge billing",
                "group reset billing --topic Orders --to begin",
                "topic copy Orders Relief --unread-by billing"
            })
    void realCommandThatDestroys_isRefusedToo(String command) {
        shell.environment.put("NAMESRV_ADDR", "127.0.0.1:1");
        assertSays("Name the cluster", shell.run(2, command));
    }

    private List<String> destroy(String command) {
        return shell.run(0, command, new Destroy()).lines().toList();
    }

    @Test
    void addressOnTheCommandLine_neverGetsAContext() {
        for (String command : List.of("probe -n other.invalid", "probe --config broker.conf")) {
            Probe probe = probe(command);
            assertNoContext(probe);
            assertSays("next commands go to the current context prod", probe.said);
            assertSays("--context excludes", shell.run(2, command + " --context prod", new Probe()));
        }
    }

    @Test
    void suggestions_getAWarning_onlyIfTheyWouldReachAnotherCluster() {
        assertSays("add --context test", probe("probe --context test").said);
        assertFalse(probe("probe --context prod").said.contains("Warning"));
        assertFalse(shell.run(0, "status --help").contains("Warning:"));
        assertSays(
                "go to the current context prod", shell.run(0, "init --hosts 10.0.0.1,10.0.0.2,10.0.0.3 --dir ~/new"));
    }

    @Test
    void childProcess_getsTheContextsAddress_andNoCredentials() {
        Map<String, String> child = new HashMap<>(Map.of("NAMESRV_ADDR", "other", "TRIAD_SECRET_KEY", "of-other"));
        probe("probe --context prod").cluster.directChild(child);
        assertEquals(Map.of("NAMESRV_ADDR", "prod.invalid:9876"), child);
    }

    @Test
    void removingTheCurrentContext_makesNoOtherOneCurrent() {
        assertSays("no context is current", shell.run(0, "context remove prod"));
        assertNoContext(probe("probe"));
        assertSays("the contexts are: test", shell.run(2, "probe --context prod", new Probe()));
        assertSays("no context ''", shell.run(2, "probe --context=", new Probe()));
    }

    @Test
    void file_hasAbsolutePathsAndNoSecret_andStaysALink() throws IOException {
        Files.createSymbolicLink(shell.file(), Files.move(shell.file(), home.resolve("dotfile")));
        Path relative = Path.of("").toAbsolutePath().relativize(home.resolve("secret"));
        shell.run(0, "context add prod --replace -n new.invalid --access-key alice --secret-file " + relative);

        assertSays(relative.toAbsolutePath().toString(), Files.readString(shell.file()));
        assertFalse(Files.readString(shell.file()).contains(ALICE.secretKey()));
        assertTrue(Files.isSymbolicLink(shell.file()));
        assertEquals(Tls.off(), probe("probe").tls);
    }

    @Test
    void secret_isReadByEachCommand() {
        shell.environment.put("BOB", "first ");
        assertSays(
                "ends with a space", shell.run(0, "context add bob -n test.invalid --access-key bob --secret-env BOB"));
        shell.environment.put("BOB", "second");
        assertEquals(new Credentials("bob", "second"), probe("probe --context bob").user);
        shell.environment.remove("BOB");
        assertSays("BOB, which is not set", shell.run(2, "probe --context bob", new Probe()));
    }

    @Test
    void wrongDefinitions_changeNothing() throws IOException {
        String before = Files.readString(shell.file());
        Map.of(
                        "prod -n a.invalid", "--replace",
                        "a;b -n a.invalid", "a name starts",
                        "a -n http://a.invalid:1", "HOST:PORT",
                        "a -n a.invalid --access-key bob", "secret-file or secret-env",
                        "a -n a.invalid --access-key bob --secret-env hunter2", "without $",
                        "a -n a.invalid --tls-ca ~/absent", "is missing",
                        "a -n a.invalid --tls-ca ~/secret", "context a: ")
                .forEach((options, error) -> assertSays(error, shell.run(2, "context add " + options)));
        assertEquals(before, Files.readString(shell.file()));
    }

    @Test
    void corruptFile_givesOneError_andIsNeverReplaced() throws IOException {
        String good = Files.readString(shell.file());
        for (String text : List.of(
                "",
                good.substring(0, good.length() / 2),
                good + good,
                good.replace("\"current\"", "\"curent\""),
                good.replace("\"tls\"", "\"tsl\""),
                good.replace("\"test\"", "\"prod\""),
                good.replaceFirst("prod", "gone"))) {
            Files.writeString(shell.file(), text);
            for (String command : List.of("probe", "probe --context test", "context use --none")) {
                String said = shell.run(2, command, new Probe());
                assertSays("cannot use the contexts in " + shell.file(), said);
                assertEquals(1, said.lines().count(), said);
            }
            assertEquals(text, Files.readString(shell.file()));
        }
        assertNoContext(probe("probe -n other.invalid"));
    }

    @Test
    void everyCommandThatTakesNameServers_takesAContext() {
        assertTakesContext(Triad.commandLine());
    }

    private static void assertTakesContext(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        if (!spec.name().equals("context")) {
            assertEquals(
                    spec.optionsMap().containsKey("--namesrv"),
                    spec.optionsMap().containsKey("--context"),
                    spec.qualifiedName());
            command.getSubcommands().values().forEach(ContextTest::assertTakesContext);
        }
    }

    private Probe probe(String command) {
        Probe probe = new Probe();
        probe.said = shell.run(0, command, probe);
        return probe;
    }

    private static void assertNoContext(Probe probe) {
        assertNull(probe.cluster.context());
        assertNull(probe.user);
        assertEquals(Tls.off(), probe.tls);
    }
}
