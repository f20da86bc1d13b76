package io.triadmq.ops.cli.output;

import io.triadmq.client.admin.Admin;
import picocli.CommandLine.Model.CommandSpec;

/** Warns of the consumer groups that will stop at the barrier which a command is about to add to a topic. */
public final class BarrierWarnings {
    private BarrierWarnings() {}

    public static void print(CommandSpec command, Admin admin, String topic) {
        for (String group : admin.layouts().uncommittedReaders(topic)) {
            Terminal.inform(
                    command,
                    "Warning: consumer group " + group + " pulls from " + topic
                            + " and has never committed its progress, so it gets no message that is sent after this change."
                            + " Make it commit its offsets to the brokers."
                            + " Otherwise, once it waits, triad status prints the command that lets it go on without key order.");
        }
    }
}
