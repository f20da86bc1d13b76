package io.triadmq.chaos.verify;

import io.triadmq.chaos.nemesis.base.FaultKind;
import io.triadmq.ops.cli.input.ImportFile;
import io.triadmq.ops.cluster.ClusterException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The user's shell commands that inject and undo faults: one {@code action = command} on each line.
 *
 * <p>Each line is {@code ACTION = COMMAND}, or a comment that starts with {@code #}. The run executes each command with
 * {@code sh} in the file's directory, and writes its output to {@code faults.log}. A command cannot prompt, and must
 * use one of its arguments. {@code $1} is the node's name, such as {@code broker-a-n0}. {@code $2} and {@code $3} are
 * the host and port of its Raft address, and {@code $4} and {@code $5} its broker group and node id. {@code
 * NAMESRV_ADDR} names the cluster. If the run uses a context, the commands get no credentials or TLS variables, so give
 * {@code --context} to any {@code triad} in them. The run refuses a name with characters other than letters, digits and
 * {@code _.:-}, because ssh would pass such characters to the remote shell unquoted.
 *
 * @param directory the commands' working directory
 * @param commands by action
 */
public record FaultsFile(Path directory, Map<String, String> commands) {
    private static final List<Fault> FAULTS = List.of(
            new Fault("stop", "start", FaultKind.KILL),
            new Fault("isolate", "heal", FaultKind.PARTITION),
            new Fault("pause", "resume", FaultKind.PAUSE));
    private static final List<String> ACTIONS = FAULTS.stream()
            .flatMap(fault -> Stream.of(fault.action(), fault.undo()))
            .toList();
    private static final Pattern LINE = Pattern.compile("(\\w+)\\h*[=:]\\h*(.*)");
    private static final Pattern NODE_ARGUMENT = Pattern.compile("\\$\\{?[1235@*]");
    /** Curly quotes, dashes, no-break spaces and invisible characters, which come with text copied from a document. */
    private static final Pattern TYPOGRAPHY = Pattern.compile("[\\p{Pi}\\p{Pf}\\p{Cf}\\p{Zs}\\p{Pd}&&[^ -]]");

    /** An action, and the action that undoes it. */
    record Fault(String action, String undo, FaultKind kind) {}

    /** @throws CommandFailure if the file is unreadable or wrong */
    public static FaultsFile read(Path file) {
        return new FaultsFile(
                file.toAbsolutePath().resolveSibling(""), new ImportFile(file).read((text, findings) -> parse(text)));
    }

    private static Map<String, String> parse(String text) throws IOException {
        Map<String, String> commands = new LinkedHashMap<>();
        int number = 0;
        for (String raw : text.lines().toList()) {
            String where = "line " + ++number + ": ";
            String line = raw.replaceAll("^\\h+|\\h+$", "");
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            Matcher parts = LINE.matcher(line);
            String action = parts.matches() ? parts.group(1).toLowerCase(Locale.ROOT) : "";
            if (!ACTIONS.contains(action)) {
                throw new IOException(where + "expected ACTION = COMMAND with one of " + String.join(", ", ACTIONS)
                        + ", found '" + line + "'");
            }
            if (commands.put(action, parts.group(2)) != null) {
                throw new IOException(where + action + " is given twice");
            }
            check(parts.group(2), where + "the " + action + " command ");
        }
        if (commands.isEmpty()) {
            throw new IOException("it has no command; see the samples in deploy/faults");
        }
        for (Fault fault : FAULTS) {
            if (commands.containsKey(fault.action()) != commands.containsKey(fault.undo())) {
                throw new IOException("give both " + fault.action() + " and " + fault.undo() + ", or neither");
            }
        }
        return commands;
    }

    private static void check(String command, String subject) throws IOException {
        Matcher odd = TYPOGRAPHY.matcher(command);
        if (odd.find()) {
            throw new IOException(subject + "has the character "
                    + Character.getName(odd.group().codePointAt(0)) + "; use ASCII quotes, hyphens and spaces");
        }
        if (command.endsWith("\\")) {
            throw new IOException(subject + "must be on one line");
        }
        if (!NODE_ARGUMENT.matcher(command).find()) {
            throw new IOException(subject + "names no node; use \"$1\" for its name, \"$2\" for its host, or \"$@\"");
        }
        Process syntax = new ProcessBuilder("sh", "-n", "-c", "--", command)
                .redirectErrorStream(true)
                .start();
        String complaint = new String(syntax.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (syntax.onExit().join().exitValue() != 0) {
            throw new IOException(subject + "is not valid in sh: " + complaint.strip());
        }
    }

    List<Fault> faults() {
        return FAULTS.stream()
                .filter(fault -> commands.containsKey(fault.action()))
                .toList();
    }

    /**
     * The commands and the arguments of each node, for the confirmation.
     *
     * @throws ClusterException if a broker group cannot spare a node, or a name is unsafe
     */
    public List<String> plan(LiveCluster cluster) {
        List<String> lines = new ArrayList<>(List.of("These commands will run in " + directory + ":"));
        commands.forEach((action, command) -> lines.add("  " + action + " = " + command));
        lines.add("They act on one node at a time, with these arguments:");
        for (String group : cluster.groups()) {
            GroupView view = cluster.latest(group);
            if (view.leader().orElseThrow().voters().size() < 3) {
                throw new ClusterException("--faults needs 3 or more voters in each broker group, and " + group
                        + " would lose its majority");
            }
            view.members()
                    .keySet()
                    .forEach(id -> lines.add(
                            "  " + String.join(" ", FaultTarget.of(view, id).arguments())));
        }
        return lines;
    }
}
