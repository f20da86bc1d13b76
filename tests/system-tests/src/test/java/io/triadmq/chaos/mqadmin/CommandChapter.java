package io.triadmq.chaos.mqadmin;

import io.triadmq.chaos.compatibility.Chapter;
import io.triadmq.protocol.command.RequestCode;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Gathers what became of each command and request, for the page that tells users. */
final class CommandChapter {
    private static final Chapter CHAPTER = new Chapter("Commands of mqadmin 5.5.1");
    private static final String PASS = "pass";

    /** In the order of the alphabet, so that a new command moves no others. */
    private final Map<String, String> commands = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    private final Map<Integer, Boolean> answered = new TreeMap<>();

    /** @param problem empty when the outcome is as it should be */
    void add(Use use, CommandRun run, String problem) {
        String cell = problem.isEmpty() ? outcome(use, run) : "**fail**";
        commands.merge(use.command(), cell, (before, now) -> before.equals(PASS) ? now : before);
        for (CommandRun.Answer answer : run.answers()) {
            // No command sends this request. The rebalance thread of a command's consumer sends it on its own schedule.
            if (answer.requestCode() != RequestCode.GET_CONSUMER_LIST_BY_GROUP) {
                answered.putIfAbsent(answer.requestCode(), !answer.refusesTheCode());
            }
        }
    }

    private static String outcome(Use use, CommandRun run) {
        if (use.supported()) {
            return use.idle().isEmpty() ? PASS : use.idle();
        }
        return reason(run);
    }

    private static String reason(CommandRun run) {
        return run.refusedCodes().stream()
                // The suggested command names the test's own topic.
                .map(answer -> answer.remark().strip().replaceFirst("; run triad .*", ""))
                .findFirst()
                .orElse("not supported");
    }

    /** Fails when the page says something else. */
    void check() throws IOException {
        StringBuilder text = new StringBuilder(counts()).append("\n\n").append(Chapter.head(List.of("command", "")));
        commands.forEach((command, cell) -> text.append(Chapter.row(List.of(command, cell))));
        text.append("\n### Requests that these commands send\n\n");
        text.append("Answered: " + codes(true) + ".\n\nRefused, for the reasons above: " + codes(false) + ".\n");
        CHAPTER.requireSaying(text.toString());
    }

    private String codes(boolean wanted) {
        return answered.entrySet().stream()
                .filter(code -> code.getValue() == wanted)
                .map(code -> code.getKey().toString())
                .collect(Collectors.joining(", "));
    }

    private String counts() {
        Map<String, Integer> counts = new LinkedHashMap<>();
        commands.values()
                .forEach(cell -> counts.merge(
                        cell.equals(PASS) ? "pass" : cell.contains("fail") ? "fail" : "are not supported",
                        1,
                        Integer::sum));
        StringBuilder text = new StringBuilder("Of " + commands.size() + " commands");
        counts.forEach((kind, count) -> text.append(text.toString().endsWith("commands") ? " " : ", ")
                .append(count)
                .append(' ')
                .append(kind));
        return text.append('.').toString();
    }
}
