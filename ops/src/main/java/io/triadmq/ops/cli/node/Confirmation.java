package io.triadmq.ops.cli.node;

import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.CommandFailure;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine.Model.CommandSpec;

/** Makes the operator type a name before a command that can lose messages. */
final class Confirmation {
    private Confirmation() {}

    /** @throws CommandFailure the operator has not typed the name */
    static void require(CommandSpec command, NameServerOption cluster, String kind, String name) {
        PrintWriter err = command.commandLine().getErr();
        err.println("Cluster: " + cluster.describe());
        err.print("Type the name of the " + kind + " to confirm: ");
        err.flush();
        String answer;
        try {
            answer = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
        } catch (IOException e) {
            answer = null;
        }
        if (answer == null) {
            err.println();
            throw new CommandFailure("nothing was changed: there was no answer; a script confirms with --yes");
        }
        if (!answer.strip().equals(name)) {
            throw new CommandFailure("nothing was changed: the answer was not " + name);
        }
    }
}
