package io.triadmq.chaos.cli;

import picocli.CommandLine.Command;

/** {@code triad chaos}. */
@Command(
        name = "chaos",
        description = {
            "Inject faults and check the guarantees.",
            "Exit codes of run, verify, replay and check: 0 all checked guarantees held; 7 a guarantee was"
                    + " violated; 3 inconclusive; 1 the run failed; 2 wrong usage.",
            "With several runs, the worst result decides: 7, then 3, then 1."
        },
        synopsisSubcommandLabel = "COMMAND",
        mixinStandardHelpOptions = true,
        subcommands = {
            RunCommand.class,
            VerifyCommand.class,
            ReplayCommand.class,
            ListCommand.class,
            CheckCommand.class,
            CleanCommand.class
        })
final class ChaosCommand {}
