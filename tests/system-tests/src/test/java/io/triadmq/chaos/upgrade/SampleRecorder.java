package io.triadmq.chaos.upgrade;

import static io.triadmq.chaos.upgrade.MixedGroup.Version.CURRENT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.chaos.program.OwnProgram;
import io.triadmq.chaos.upgrade.MixedGroup.Ended;
import io.triadmq.client.admin.Admin;
import io.triadmq.database.DatabaseServer;
import java.io.BufferedReader;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Records the sample of this build's feature level. No tier runs it; the {@code README.md} beside the samples has the command. */
final class SampleRecorder {
    static final List<DatabaseServer.Kind> DATABASES =
            List.of(DatabaseServer.Kind.POSTGRESQL, DatabaseServer.Kind.MARIADB);

    @Test
    void record(@TempDir Path directory) throws Exception {
        Path files = Files.createDirectory(directory.resolve("sample"));
        Path key = Files.writeString(files.resolve("cluster.key"), Sample.CLUSTER_KEY);
        try (MixedGroup group = new MixedGroup(directory, "", false, 1)) {
            group.archiveTo(files.resolve("archive"));
            group.startNameServer(CURRENT);
            group.start(
                    0,
                    CURRENT,
                    "mappedFileSizeCommitLog=" + Sample.SEGMENT_BYTES,
                    "fileReservedTime=" + Sample.RETENTION_HOURS,
                    "clusterKeyFile=" + key);
            group.awaitLevel(FeatureLevel.KNOWN);
            try (Admin admin = group.admin();
                    SampleWriter writer = new SampleWriter(group, admin)) {
                group.awaitCatalog(admin);
                writer.facts.add("setting", "separateGrpcNamespaces", true);
                writer.writeMessagesAndOffsets();
                writer.writeConsumption();
                writer.writeOpenTransactions();
                writer.writeUsersAndRights();
                writer.writeQuota();
                writer.writeChangedLayout();
                writer.writeTrash();
                writer.writeNamedTimer();
                writer.createSingleQueue("Sales");
                writer.createSingleQueue("Shipments");
                for (DatabaseServer.Kind kind : DATABASES) {
                    try (DatabaseServer server = DatabaseServer.start(kind)) {
                        String database = kind.name().toLowerCase(Locale.ROOT);
                        run(
                                OwnProgram.command(SampleShop.class, group.nameServer(), server.url(), database),
                                writer.facts);
                        dump(server, files.resolve(database + ".sql"));
                    }
                }
                Instant soon = Instant.now().plus(Duration.ofMinutes(1));
                writer.writeTimers(soon);
                Ended backup = group.triad(CURRENT, "backup", "create", group.name(), "--to", files + "/backup");
                assertEquals(0, backup.exitCode(), backup.output());
                group.await(
                        "a checkpoint in the archive",
                        () -> group.triad(CURRENT, "backup", "verify", files + "/archive")
                                        .exitCode()
                                == 0);
                group.stop(0);
                assertTrue(Instant.now().isBefore(soon), "the brokers stopped before the timers were due");
                Files.move(group.store(0), files.resolve(group.name()));
                new Sample("level-" + FeatureLevel.KNOWN).save(files, writer.facts);
            }
        }
    }

    static void run(List<String> shop, Facts facts) throws Exception {
        Process process =
                new ProcessBuilder(shop).redirectError(Redirect.INHERIT).start();
        try (BufferedReader output = process.inputReader()) {
            output.lines()
                    .filter(line -> line.startsWith(SampleShop.FACT))
                    .forEach(line -> facts.addLine(line.substring(SampleShop.FACT.length())));
        }
        assertEquals(0, process.waitFor(), "the shop's exit code");
    }

    static void dump(DatabaseServer server, Path file) throws Exception {
        int port = URI.create(server.url().substring("jdbc:".length())).getPort();
        String command = server.kind() == DatabaseServer.Kind.POSTGRESQL
                ? "pg_dump -h 127.0.0.1 -p " + port + " -U test --inserts --no-owner postgres"
                : "mariadb-dump --no-defaults -h 127.0.0.1 -P " + port + " -u test --compact --hex-blob test";
        Process process = new ProcessBuilder(command.split(" "))
                .redirectOutput(file.toFile())
                .redirectError(Redirect.INHERIT)
                .start();
        assertEquals(0, process.waitFor(), command);
    }
}
