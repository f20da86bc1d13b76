package io.triadmq.ops.cli.outbox;

import picocli.CommandLine.Option;

/** The option of the commands that write to the database. */
final class ReplicaOption {
    @Option(
            names = "--allow-replica",
            description =
                    "Write to a server that replicates from another, such as the active one of two primaries, or that"
                            + " does not show whether it replicates.")
    private boolean allowed;

    boolean isAllowed() {
        return allowed;
    }
}
