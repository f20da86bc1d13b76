package io.triadmq.ops.cli.outbox;

import picocli.CommandLine.Command;

/** Implements {@code triad outbox}, which serves applications that send by an INSERT into the outbox table. */
@Command(
        name = "outbox",
        description = "Send and inspect the rows of an outbox table.",
        synopsisSubcommandLabel = "COMMAND",
        mixinStandardHelpOptions = true,
        subcommands = {
            OutboxRelayCommand.class,
            OutboxStatusCommand.class,
            OutboxSchemaCommand.class,
            OutboxBindCommand.class,
        })
public final class OutboxCommand {}
