package io.triadmq.sim;

import io.triadmq.sim.Cluster.Group;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Does what the errors of {@code triad status} tell an operator to do. */
final class Remedies {
    /** A command ends at a punctuation mark, or at the first word of the sentence's remainder. */
    private static final Pattern COMMAND = Pattern.compile(
            "\\btriad (?!status|doctor)[a-z]+ [^,;()\\n]*?(?=[,;()\\n]|[.:]?$|[.:] | (?:if|or|and|to|when|once|then|which) )");

    private static final Pattern ERROR = Pattern.compile("(?m)^ERROR .*\\R +Problem: (.*)\\R +Remedy: +(.*)");

    private Remedies() {}

    /** Returns whether anything was done. Remedies that give nothing up come first: a start, and room in a full budget. */
    static boolean carryOut(Cluster cluster, String status) {
        String errors = ERROR.matcher(status)
                .results()
                .map(error -> error.group(1) + ": " + error.group(2))
                .collect(Collectors.joining("; "));
        List<Group> stopped = cluster.groups.stream()
                .filter(group -> group.isDown() && errors.contains(group.name) && errors.contains("start"))
                .toList();
        stopped.forEach(Group::start);
        return !stopped.isEmpty()
                || (errors.contains("in the offset budget") && Greed.purgeGroups(cluster))
                || COMMAND.matcher(errors).results().anyMatch(command -> cluster.triad(command.group())
                        .ok());
    }
}
