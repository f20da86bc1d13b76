package io.triadmq.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.ops.cli.mqadmin.MqadminNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/**
 * Every {@code triad ...} command that a message, a script or a page names exists, with the long options that follow
 * it. The test is in this module because only here {@code triad chaos} is on the class path too.
 */
final class CommandHintsTest {
    private static final Path ROOT = Path.of("../..");
    private static final CommandLine TRIAD = Triad.commandLine();

    /** Up to the end of the sentence, the code span or the shell command; "ip triad" is a table of nftables. */
    private static final Pattern HINT =
            Pattern.compile("(?<![\\w.-])(?<!\\bip )triad +([a-z](?:(?!triad |\\. )[^\\n`;|&#()<])*)");
    /** Comments and character literals are matched too, so that their quotes start no string. */
    private static final Pattern JAVA_TOKEN = Pattern.compile(
            "(?s)//[^\\n]*+|/\\*.*?\\*/|'(?:\\\\.|[^'\\\\])++'|\"\"\"(.*?)\"\"\"|\"((?:\\\\.|[^\"\\\\])*+)\"");

    /** Words with which a sentence goes on behind "triad" or behind a family of commands. */
    private static final Set<String> PROSE =
            Set.of("and", "or", "command", "commands", "script", "for", "with", "to", "allows", "started");

    /** The commands that skip, replay, resend or delete messages, or give up their order. An export comes before a deletion. */
    private static final Pattern RISKY =
            Pattern.compile("triad (group (?:skip|reset|replay|dismiss|clone|delete|purge|prune)"
                    + "|dlq (?:resend|discard|purge|export)|topic (?:delete|purge|undelete|copy|barriers(?=\\s+--release))"
                    + "|transaction (?:commit|rollback)|message (?:import|deliver|cancel))");

    /** A command's help has examples, and no advice. */
    private static final Pattern HELP = Pattern.compile("@Command\\((?:\"(?:\\\\.|[^\"\\\\])*+\"|[^\")])*+\\)");

    /** The mentions of risky commands that need no test of their own, each with the reason. */
    private static final Map<String, String> NOT_FOLLOWED = Map.of(
            "OutcomeTable: transaction commit", "has no arguments; AdviceIT follows the manual's form",
            "MemberDecisions: topic undelete", "has no arguments, and only points to the command",
            "DeadLetterConditions: dlq export", "no deletion follows",
            "DeadLetters: dlq export", "no deletion follows",
            "KnownGroup: group delete", "corrects the deletion that the operator has just typed",
            "PerfResources: topic delete", "names only what triad perf has created",
            "PerfResources: group delete", "names only what triad perf has created",
            "PerfResources: transaction rollback", "names only what triad perf has created");

    @Test
    void riskyAdvice_isFollowedByATest() throws IOException {
        List<Path> files = files();
        String tests = Files.readString(ROOT.resolve("tests/simulation/src/test/java/io/triadmq/sim/AdviceIT.java"));
        Set<String> advice = new TreeSet<>();
        for (Path file : files) {
            String source = file.getFileName().toString().replace(".java", "");
            if (file.toString().contains("/src/main/") && !file.startsWith(ROOT.resolve("chaos-tests"))) {
                String words =
                        wordsOf(file, HELP.matcher(Files.readString(file)).replaceAll(""));
                // The declared remedies are templates of the commands that other classes print.
                String printer = source.equals("ConditionKind") ? "" : source;
                RISKY.matcher(words).results().forEach(command -> advice.add(printer + ": " + command.group(1)));
            }
        }
        assertTrue(advice.containsAll(NOT_FOLLOWED.keySet()), "an exemption is stale; found " + advice);
        advice.removeIf(each -> NOT_FOLLOWED.containsKey(each) || tests.contains(each + "\""));
        assertEquals(
                Set.of(), advice, "add a test to AdviceIT that runs this advice, and name the advice in its @Follows");
    }

    @Test
    void everyCommandThatIsNamed_exists() throws IOException {
        List<String> problems = new ArrayList<>();
        int hints = 0;
        for (Path file : files()) {
            String text = Files.readString(file);
            for (MatchResult hint : HINT.matcher(wordsOf(file, text)).results().toList()) {
                hints++;
                String problem = problemOf(hint.group(1));
                if (!problem.isEmpty()) {
                    problems.add(file + ": '" + hint.group() + "': " + problem);
                }
            }
        }
        assertEquals("", String.join("\n", problems));
        assertTrue(hints > 100, "only " + hints + " hints were found");
    }

    @Test
    void wrongHints_areFound() {
        assertEquals("no command log", problemOf("log --help"));
        assertEquals("no command make", problemOf("topic make Orders"));
        assertEquals("no option --kils", problemOf("demo --kils 5"));
        assertEquals("", problemOf("chaos run --help"));
        assertEquals("triad log\n", wordsOf(Path.of("A.java"), "/* \" */ x(\"triad \"\n + \"log\");"));
    }

    private static String problemOf(String hint) {
        CommandLine command = TRIAD;
        List<String> words = List.of(hint.split("[\\s,:.=\\[\\]'\"]+"));
        if (MqadminNames.all().containsKey(words.get(0))) {
            return "";
        }
        for (String word : words) {
            if (command.getSubcommands().isEmpty() || !word.matches("[a-z][\\w-]*") || PROSE.contains(word)) {
                break;
            }
            command = command.getSubcommands().get(word);
            if (command == null) {
                return "no command " + word;
            }
        }
        CommandLine.Model.CommandSpec spec = command.getCommandSpec();
        return words.stream()
                .filter(word -> word.matches("--[a-z][a-z-]*"))
                .filter(word -> !spec.optionsMap().containsKey(word)
                        && !spec.negatedOptionsMap().containsKey(word))
                .map(word -> "no option " + word)
                .collect(Collectors.joining(", "));
    }

    /** Of Java, the string literals, one per line; those that are added to each other are joined. */
    private static String wordsOf(Path file, String text) {
        if (!file.toString().endsWith(".java")) {
            return text;
        }
        return JAVA_TOKEN
                .matcher(text.replaceAll("(?<![\\\\'])\"\\s*\\+\\s*\"", ""))
                .results()
                .map(token -> token.group(1) != null ? token.group(1) : token.group(2))
                .filter(literal -> literal != null)
                .map(literal -> literal.replace("\\n", "\n") + "\n")
                .collect(Collectors.joining());
    }

    private static List<Path> files() throws IOException {
        List<Path> files = new ArrayList<>(List.of(ROOT.resolve("README.md"), ROOT.resolve("triad")));
        List<Path> roots = new ArrayList<>(List.of(ROOT.resolve("docs"), ROOT.resolve("bin"), ROOT.resolve("conf")));
        try (Stream<Path> modules = Files.list(ROOT)) {
            modules.flatMap(module -> Stream.of(module.resolve("src/main"), module.resolve("README.md")))
                    .filter(Files::exists)
                    .forEach(roots::add);
        }
        Stream.of("protocol/PROTOCOL.md", "raft-log/FORMAT.md", "broker/BACKUP-FORMAT.md", "ops/release/README.md")
                .map(ROOT::resolve)
                .forEach(files::add);
        for (Path root : roots) {
            try (Stream<Path> below = Files.walk(root)) {
                below.filter(Files::isRegularFile)
                        .filter(file -> file.getFileName()
                                .toString()
                                .matches("[^.]*|.*\\.(java|md|sh|properties|html|mustache|ya?ml|service)"))
                        .forEach(files::add);
            }
        }
        return files;
    }
}
