package io.triadmq.chaos.cli;

import io.triadmq.chaos.run.profile.Profile;
import io.triadmq.chaos.workload.base.Workload;
import io.triadmq.chaos.workload.pipeline.PipelineWorkload;
import io.triadmq.ops.jdbc.JdbcUrl;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The option that runs the pipeline workloads on the user's database. */
final class DatabaseOption {
    @Option(
            names = "--jdbc-url",
            paramLabel = "URL",
            description =
                    "Database of the pipeline workloads, which create and drop tables of their own. "
                            + JdbcUrl.PASSWORD_VARIABLE
                            + " can give the password, and TRIAD_JDBC_DRIVER the jar of MariaDB's or MySQL's driver. Default: H2 in memory.")
    private @Nullable String url;

    /** @throws ParameterException if the run cannot use the database */
    void check(CommandLine command, List<Workload> workloads, Profile profile) {
        if (url == null) {
            return;
        }
        if (workloads.stream().noneMatch(PipelineWorkload.class::isInstance)) {
            throw new ParameterException(command, "--jdbc-url needs the workload pipeline or pipeline-outbox");
        }
        try {
            JdbcUrl database = new JdbcUrl(url);
            if (database.isEmbedded() && profile.needs().contains(Profile.Need.CLIENTS)) {
                throw new ParameterException(
                        command,
                        "--jdbc-url: the processes of this run cannot share an embedded database; omit the option to use H2");
            }
            PipelineWorkload.requireUsable(database);
        } catch (IllegalArgumentException | SQLException e) {
            throw new ParameterException(command, "--jdbc-url: " + e.getMessage(), e);
        }
    }

    List<Workload> applyTo(List<Workload> workloads) {
        return workloads.stream()
                .map(workload -> url != null && workload instanceof PipelineWorkload pipeline
                        ? pipeline.on(new JdbcUrl(url))
                        : workload)
                .toList();
    }

    /** The option in the command that repeats the run. Reports show that command, so a variable stands for the URL. */
    String forRepeat() {
        return url == null ? "" : " --jdbc-url \"$JDBC_URL\"";
    }
}
