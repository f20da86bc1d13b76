package io.triadmq.ops.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * Lays out {@code --help}: the top-level commands in sections, and examples below every command.
 *
 * <p>The first line of a command's {@code description} is its summary. Each line of its {@code footer} is an example.
 */
final class HelpLayout {
    record Section(String title, List<String> commands) {}

    private static final List<Section> SECTIONS = List.of(
            new Section("Try", List.of("demo", "dev", "cluster", "chaos", "perf")),
            new Section("Deploy", List.of("init", "cert", "config", "migrate", "upgrade")),
            new Section(
                    "Manage",
                    List.of(
                            "status",
                            "context",
                            "topic",
                            "explain",
                            "message",
                            "group",
                            "dlq",
                            "transaction",
                            "outbox",
                            "trash",
                            "broker",
                            "user",
                            "acl",
                            "quota",
                            "audit",
                            "kv",
                            "console")),
            new Section("Repair", List.of("doctor", "catalog", "node", "site", "backup", "store")));

    private static final String ROOT_NOTES = """

            For a command's options and examples, run: triad COMMAND --help
            To choose a cluster, add -n HOST:PORT or --context NAME, or set NAMESRV_ADDR.
            With authentication on, set TRIAD_ACCESS_KEY and TRIAD_SECRET_KEY.
            For TLS, set TRIAD_TLS_CA; for mTLS, also TRIAD_TLS_CERT and TRIAD_TLS_KEY.
            The commands of mqadmin work too: triad topicRoute -t TOPIC
            Exit codes: 0 success; 1 error or failed check; 2 wrong usage or configuration.
            """;

    private HelpLayout() {}

    /** Call after all subcommands are added. */
    static void install(CommandLine root) {
        CommandLine helpCommand = root.getSubcommands().get("help");
        if (helpCommand != null) {
            helpCommand
                    .getCommandSpec()
                    .usageMessage()
                    .header(new String[0])
                    .description("Show the help of a command.")
                    .footer("triad help topic");
        }
        installExamples(root);
        root.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING, help -> "");
        root.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, help -> renderSections(root));
        root.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_FOOTER, help -> renderExamples(help) + ROOT_NOTES);
    }

    private static void installExamples(CommandLine command) {
        command.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_FOOTER, HelpLayout::renderExamples);
        command.getSubcommands().values().forEach(HelpLayout::installExamples);
    }

    /** The visible top-level commands. Commands that no section names come last. */
    static List<Section> sections(CommandLine root) {
        List<String> remaining = new ArrayList<>();
        root.getSubcommands().forEach((name, command) -> {
            if (!command.getCommandSpec().usageMessage().hidden()) {
                remaining.add(name);
            }
        });
        List<Section> sections = new ArrayList<>();
        for (Section section : SECTIONS) {
            sections.add(new Section(
                    section.title,
                    section.commands.stream().filter(remaining::contains).toList()));
            remaining.removeAll(section.commands);
        }
        sections.add(new Section("Other", remaining));
        return sections;
    }

    /** A command without examples of its own shows the first example of each subcommand. */
    static List<String> examples(CommandSpec command) {
        List<String> own = List.of(command.usageMessage().footer());
        return !own.isEmpty()
                ? own
                : command.subcommands().values().stream()
                        .distinct()
                        .flatMap(child ->
                                examples(child.getCommandSpec()).stream().limit(1))
                        .toList();
    }

    private static String renderSections(CommandLine root) {
        Map<String, String> summaries = root.getSubcommands().entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, entry -> summary(entry.getValue().getCommandSpec())));
        StringBuilder text = new StringBuilder();
        for (Section section : sections(root)) {
            text.append('\n').append(section.title).append(":\n");
            section.commands.forEach(name -> text.append("  %-21s%s\n".formatted(name, summaries.get(name))));
        }
        return text.toString();
    }

    static String summary(CommandSpec command) {
        return command.usageMessage().description()[0];
    }

    /** Examples are not wrapped, so that users can paste them. */
    private static String renderExamples(Help help) {
        return examples(help.commandSpec()).stream().collect(Collectors.joining("\n  ", "\nExamples:\n  ", "\n"));
    }
}
