package io.triadmq.chaos.console;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.triadmq.chaos.console.TwoTeams.Result;
import io.triadmq.ops.cli.Triad;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.console.Console;
import io.triadmq.ops.console.ConsoleConfig;
import io.triadmq.protocol.body.AclInfo;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * Uses every command and every route of the console as a user who has rights only on one team's topics and consumer groups. The lists
 * come from the declarations, so a new command or route fails here until it has a line.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
final class TeamUserIT {
    /** A team's own work, in order. Each line succeeds, shows the text after the arrow, and causes no refusal. */
    private static final String OWN_COMMANDS = """
            status => plain error
            status --team orders => Consumer lag: orders-
            topic list => orders-events
            topic show orders-events => broker-a
            topic route orders-events => broker-a
            topic stats => orders-billing
            topic allocate orders-events a,b => broker-a
            topic barriers orders-events
            topic create orders-new --queues 2 --team orders
            topic expand orders-new --queues 4 --no-keep-order
            topic writes orders-new off
            topic writes orders-new on
            topic copy orders-events orders-new
            message send orders-new hello --key key-9
            message probe orders-new --count 1
            message find orders-events key-1 => plain body
            message list orders-events => plain body
            message tail orders-events --from begin --max 1 => plain body
            message at orders-events broker-a 0 0 => plain body
            message show LETTER => plain body
            message scheduled => orders-events
            message scheduled orders-events => timeout-1
            message pending orders-events timeout-1 => plain timer
            explain key-1 => plain error
            explain price-1 => no currency
            transaction list => orders-payments
            transaction show TRANSACTION => orders-payments
            group list => orders-billing
            group show orders-billing => orders-events
            group show orders-pricing => prices
            group members orders-billing => orders-events
            group client orders-billing CLIENT
            group load orders-billing
            group filtered
            group settings orders-billing => orders
            group create orders-audit --retries 3 --team orders => Created
            group create orders-audit --retries 4 => Changed
            group reset orders-audit --topic orders-events --to begin
            group clone orders-audit orders-copy
            group mode orders-audit orders-events pull
            group replay orders-audit --topic orders-events
            group dismiss orders-audit --topic orders-events
            message deliver LETTER orders-search
            dlq list => orders-mail
            dlq list orders-mail => plain body
            dlq show orders-mail LETTER => plain reason
            dlq export orders-mail DIRECTORY/letters.jsonl
            message import DIRECTORY/letters.jsonl --topic orders-new
            dlq discard orders-mail LETTER
            dlq resend orders-mail LETTER --again
            dlq purge orders-mail --dry-run
            config export -o json --file DIRECTORY/settings.json --partial => lacks Get on the cluster
            config export => orders-billing
            config import DIRECTORY/settings.json => orders-audit
            group delete orders-audit
            trash list => orders-audit
            group undelete orders-audit
            group delete orders-audit
            group purge orders-audit
            topic delete orders-new
            topic undelete orders-new --as orders-renamed
            topic delete orders-renamed
            topic purge orders-renamed
            broker list => broker-a
            """;

    /** These end what the console's tests need, so they run after those. */
    private static final String LAST_OWN_COMMANDS = """
            group create orders-spare
            group delete orders-spare
            message cancel orders-events timeout-1
            group skip orders-pricing --topic prices --queue 0 --offset 0
            """;

    /** The operators' commands, and another team's work. Each line is refused. */
    private static final String REFUSED_COMMANDS = """
            topic show payroll-events
            topic stats payroll-events
            topic undelete payroll-old
            topic undelete payroll-old --as orders-taken
            group undelete orders-spare --as payroll-planted
            topic purge payroll-old
            topic create %DLQ%payroll-mail
            group undelete payroll-retired --as orders-taken
            group purge payroll-retired
            group create payroll-billing --retries 0
            group settings payroll-billing
            group show bonuses
            group prune --dry-run
            group filtered payroll-billing
            dlq purge payroll-mail --dry-run
            group clone payroll-billing orders-taken
            message list %DLQ%payroll-mail
            message scheduled %RETRY%payroll-mail
            message scheduled payroll-events
            message trace LETTER
            dlq list payroll-mail
            transaction list --topic payroll-payments
            transaction commit TRANSACTION
            transaction rollback TRANSACTION
            transaction recheck TRANSACTION
            broker clean NODE
            broker config NODE
            broker drain broker-a
            broker index NODE payroll-events 0 0
            broker lead broker-a
            broker producers
            broker promote broker-a
            broker show NODE
            broker terms broker-a
            user list
            user create eve --password=eve-password
            user update root --password=eve-password
            user delete root
            user drop-previous-password root
            acl list
            acl create ann Topic:* All
            acl delete ann
            quota list
            quota set topic orders-events --send-messages 1
            quota delete topic orders-events
            audit
            catalog status
            catalog own broker-a
            catalog adopt user/ann --from broker-a
            node list
            node confirm-clock broker-a
            """;

    /** These show what needs no right, or find nothing to do here. They only must show nothing of another team. */
    private static final String OTHER_COMMANDS = """
            doctor
            kv list ORDER_TOPIC_CONFIG
            broker add broker-a
            broker forget broker-a
            upgrade finalize
            migrate status
            """;

    /**
     * Commands, with their subcommands, that this cluster cannot serve: they work on files, processes, other servers or NameServers with
     * authentication. {@code RequestRightsTest} has the rights of their requests.
     */
    private static final Pattern ELSEWHERE = Pattern.compile(
            "(demo|dev|quick-?start|cluster|chaos|perf|init|cert|context|console|help|generate-completion"
                    + "|config check|outbox|store|backup|site|migrate|upgrade pods|user copy|acl (copy|import)|kv (put|delete)"
                    + "|broker (nameservers|writes)|node (add|remove|replace|recover|prepare-stop|safe-to-stop))( .*)?");

    /** The pages that a team opens, with a text that each shows. */
    private static final String OWN_PAGES = """
            / => plain error
            /?team=orders => Team orders: blocked
            /topics => orders-events
            /topics?system=on => %DLQ%orders-mail
            /topics/orders-events => that you may not see
            /groups => orders-billing
            /groups?system=on
            /groups/orders-billing => plain error
            /groups/orders-pricing => prices
            /messages?topic=orders-events => plain body
            /messages?topic=prices&key=price-1 => public
            /messages/LETTER => plain body
            /explain?q=key-1 => plain error
            /explain?q=price-1 => no currency
            /scheduled => orders-events
            /scheduled/orders-events => plain timer
            /dead-letters => orders-mail
            /dead-letters/orders-mail => plain reason
            /transactions => orders-payments
            /trash => orders-retired
            /charts/lag => orders-billing
            /charts/rates
            /charts/disk
            /assets/console.css
            """;

    /** The console turns these away without asking the brokers. */
    private static final String CLOSED_PAGES = """
            /failovers /producers /brokers /users /quotas /audit /topics/payroll-events /topics/prices /groups/payroll-billing /groups/bonuses
            /messages?topic=payroll-events /explain?q=key-1&topic=payroll-events /scheduled/payroll-events /dead-letters/payroll-mail
            /change/commit-transaction /change/rollback-transaction /change/recheck-transaction /change/create-user /change/edit-user
            /change/delete-user /change/add-rule /change/delete-rule /change/edit-setting /change/move-leader
            """;

    private final Set<String> visitedRoutes = new TreeSet<>(Set.of("sign-in", "change", "confirm"));
    private Path directory;
    private TwoTeams teams;
    private Console console;
    private Chromium browser;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        teams = new TwoTeams(ClusterSpec.in(directory.resolve("cluster")));
    }

    @AfterAll
    void stop() throws Exception {
        try (TwoTeams cluster = teams;
                Console server = console;
                Chromium chromium = browser) {
            // Closes those that have started, the last one first.
        }
    }

    @Test
    @Order(1)
    void everyCommand_hasALine() {
        List<String> lines = (OWN_COMMANDS + LAST_OWN_COMMANDS + REFUSED_COMMANDS + OTHER_COMMANDS)
                .lines()
                .toList();
        List<String> missing = leaves(Triad.commandLine(), "")
                .filter(command -> !ELSEWHERE.matcher(command).matches())
                .filter(command -> lines.stream().noneMatch(line -> (line + " ").startsWith(command + " ")))
                .toList();
        assertEquals(List.of(), missing);
    }

    private static Stream<String> leaves(CommandLine command, String path) {
        return command.getSubcommands().isEmpty()
                ? Stream.of(path)
                : command.getSubcommands().values().stream()
                        .distinct()
                        .flatMap(each -> leaves(each, (path + " " + each.getCommandName()).strip()));
    }

    @Test
    @Order(2)
    void ownCommands_succeed_withoutARefusal() throws Exception {
        long start = System.currentTimeMillis();
        assertAll(
                () -> assertAll(OWN_COMMANDS.lines().map(line -> () -> succeeds(line))),
                () -> assertFalse(run("status").output().contains(TwoTeams.FOREIGN_READER)),
                () -> assertFalse(run("topic stats").output().contains(TwoTeams.FOREIGN_READER)),
                () -> assertFalse(run("status --team orders").output().contains("a node reports")),
                () -> assertTrue(run("status").output().contains("a node reports listener-stalled")),
                () -> assertEquals(ExitCode.USAGE, run("status --team hr").exitCode()),
                () -> assertEquals(List.of(), teams.refusalsSince(start)));
    }

    private void succeeds(String line) {
        String[] sides = line.split(" => ", -1);
        Result result = run(sides[0]);
        assertEquals(ExitCode.OK, result.exitCode(), () -> line + ": " + result.output());
        assertTrue(sides.length == 1 || result.output().contains(sides[1]), () -> line + ": " + result.output());
        TwoTeams.assertNothingForeign(line, result.output());
    }

    @Test
    @Order(3)
    void everyRoute_servesTheTeam_withoutARefusal() throws Exception {
        assumeTrue(Chromium.isInstalled(), "needs chromium and chromedriver on the PATH");
        long start = System.currentTimeMillis();
        console = Console.start(new ConsoleConfig("127.0.0.1", 0, null, teams.nameServers()));
        browser = new Chromium(directory.resolve("profile"), console.address());
        browser.viewport(1360, 800);
        browser.open("/sign-in?next=/topics");
        fill("user", "ann");
        fill("password", "ann-password");
        browser.follow("#sign-in");
        assertEquals(
                List.of("/", "/topics", "/groups", "/messages", "/scheduled", "/dead-letters", "/transactions"),
                browser.script("return [...document.querySelectorAll('nav a')].map(a => a.getAttribute('href'))"));
        assertAll(
                () -> assertAll(OWN_PAGES.lines().map(line -> () -> shows(line))),
                () -> assertAll(Stream.of(CLOSED_PAGES.strip().split("\\s+")).map(link -> () -> isClosed(link))),
                this::changesTopics,
                this::changesConsumerGroups,
                this::handlesMessages,
                () -> assertEquals(List.of(), teams.refusalsSince(start)));
        browser.follow("#leave");
        visitedRoutes.add("sign-out");
        assertEquals(console.routes(), visitedRoutes);
    }

    private void shows(String line) {
        String[] sides = line.split(" => ", -1);
        open(sides[0]);
        assertEquals(200L, status(), () -> line + ": " + shownText());
        assertTrue(sides.length == 1 || shownText().contains(sides[1]), () -> line + ": " + shownText());
        TwoTeams.assertNothingForeign(line, html());
        assertFalse(html().contains(TwoTeams.FOREIGN_READER), line);
        if (browser.count("main") > 0) {
            assertTrue(browser.text("#which-cluster").contains("DefaultCluster"), line);
        }
    }

    private void isClosed(String link) {
        open(link);
        assertEquals(403L, status(), () -> link + ": " + shownText());
        assertFalse(html().contains("secret"), link);
    }

    private void changesTopics() {
        change("/change/create-topic", "Created orders-web", "name", "orders-web");
        change("/change/edit-topic?topic=orders-web", "orders-web", "team", "orders");
        change("/change/delete-topic?topic=orders-web", "Deleted orders-web");
        change(inTrash("undelete", "orders-web"), "orders-back", "name", "orders-back");
        change(inTrash("purge", "orders-old"), "orders-old");
    }

    private void changesConsumerGroups() {
        change("/change/create-group", "Created orders-web", "name", "orders-web");
        change("/change/edit-group?group=orders-web", "orders-web", "retries", "2");
        change("/change/resume-group?group=orders-web", "orders-web");
        change("/change/reset-offsets?group=orders-web&topic=orders-events&target=first", "orders-events");
        change("/change/delete-group?group=orders-web", "Deleted orders-web");
        change(inTrash("undelete", "orders-retired"), "orders-retired");
    }

    private void handlesMessages() {
        change("/change/send?topic=orders-back", "Stored message", "body", "hello");
        change("/change/resend-letter?group=orders-mail&id=LETTER", "1");
        change("/change/skip-message?group=orders-billing&topic=orders-events&broker=broker-a&queue=0&offset=0", "");
    }

    private String inTrash(String action, String name) {
        open("/trash");
        return browser.find("a[href^='/change/" + action + "?'][href*='deletedName=" + name + "&']")
                .getDomAttribute("href");
    }

    /** @param fields names and values in turn */
    private void change(String link, String notice, String... fields) {
        open(link);
        for (int i = 0; i < fields.length; i += 2) {
            fill(fields[i], fields[i + 1]);
        }
        if (browser.count("#review") > 0) {
            browser.follow("#review");
        }
        assertEquals(1, browser.count("#confirm"), () -> link + ": " + shownText());
        TwoTeams.assertNothingForeign(link, html());
        if (browser.count("[name=typed]") > 0) {
            fill("typed", browser.text("label.field b"));
        }
        browser.follow("#confirm");
        String shown = browser.text("main > .banner.good");
        assertTrue(!shown.isEmpty() && shown.contains(notice), () -> link + ": " + shownText());
    }

    private void open(String link) {
        browser.open(link.replace("LETTER", teams.letterId));
        String[] segments = (link.split("\\?", -1)[0] + "/").split("/", -1);
        visitedRoutes.add(segments[1].equals("change") ? "change/" + segments[2] : segments[1]);
    }

    private void fill(String name, String value) {
        browser.script("document.querySelector(`main [name=${arguments[0]}]`).value = arguments[1]", name, value);
    }

    private Object status() {
        return browser.script("return performance.getEntriesByType('navigation')[0].responseStatus");
    }

    private String shownText() {
        return browser.text("body").replaceAll("\\s+", " ");
    }

    private String html() {
        return (String) browser.script("return document.documentElement.outerHTML");
    }

    @Test
    @Order(4)
    void lastOwnCommands_succeed() throws Exception {
        // A skip needs Update on the topic too, and this one belongs to another team.
        teams.root()
                .users()
                .putRules(new AclInfo(
                        "User:ann",
                        List.of(new AclInfo.Policy(
                                null,
                                List.of(new AclInfo.Entry(
                                        "Topic:prices", List.of("Sub", "Update"), List.of(), "Allow"))))));
        assertAll(LAST_OWN_COMMANDS.lines().map(line -> () -> succeeds(line)));
    }

    @Test
    @Order(5)
    void otherCommands_areRefused_orShowNothingForeign() {
        assertAll(
                () -> assertAll(REFUSED_COMMANDS.lines().map(line -> () -> {
                    Result result = run(line);
                    assertEquals(ExitCode.FAILED, result.exitCode(), () -> line + ": " + result.output());
                    assertTrue(
                            Pattern.compile("has no right|super user|needs .* on the cluster")
                                    .matcher(result.output())
                                    .find(),
                            () -> line + ": " + result.output());
                    TwoTeams.assertNothingForeign(
                            line, line.contains("payroll") ? result.output().replace("payroll", "") : result.output());
                })),
                () -> assertAll(OTHER_COMMANDS
                        .lines()
                        .map(line -> () ->
                                TwoTeams.assertNothingForeign(line, run(line).output()))));
    }

    @Test
    @Order(6)
    void anotherTeamsName_getsTheAnswerOfAnUnusedOne() {
        assertAll((OWN_COMMANDS + LAST_OWN_COMMANDS + REFUSED_COMMANDS)
                .lines()
                .map(line -> line.split(" => ", -1)[0]
                        .replaceAll("orders-(events|new)", "payroll-events")
                        .replaceAll("orders-(billing|audit|pricing|spare)", "payroll-billing")
                        .replace("orders-mail", "payroll-mail"))
                .filter(line -> line.contains("payroll"))
                .distinct()
                .map(line -> () -> {
                    Result taken = run(line);
                    Result unused = run(line.replace("payroll", "nobodys"));
                    assertEquals(
                            unused, new Result(taken.exitCode(), taken.output().replace("payroll", "nobodys")), line);
                }));
    }

    private Result run(String line) {
        String client =
                teams.root().consumerGroups().members("orders-billing").get(0).clientId();
        String node =
                teams.root().groups().get(0).addresses().values().iterator().next();
        String[] words = Stream.of((line + " -n " + teams.nameServers()).split(" "))
                .map(word -> word.replace("LETTER", teams.letterId)
                        .replace("TRANSACTION", teams.transactionId)
                        .replace("CLIENT", client)
                        .replace("NODE", node)
                        .replace("DIRECTORY", directory.toString()))
                .toArray(String[]::new);
        return TwoTeams.runAsAnn(words);
    }
}
