package io.triadmq.ops.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Writes the class archive of an installation: the JVM of a training run dumps the classes that it has loaded when it exits. */
record ClassArchiveDump(Path javaHome, String classPath) implements ClassArchiveCache.Source {
    /** Given by name, because its package imports this one. */
    private static final String TRAINING = "io.triadmq.ops.cli.ClassTraining";

    private static final long TIMEOUT_SECONDS = 90;

    /** Other variables may hold agents, or the addresses and credentials of a real cluster. */
    private static final Set<String> INHERITED_VARIABLES =
            Set.of("PATH", "LANG", "LC_ALL", "LC_CTYPE", "LD_LIBRARY_PATH");

    /** The exit codes after SIGHUP, SIGINT and SIGTERM, which a terminal or systemd sends to all processes of a job. */
    private static final Set<Integer> STOPPED = Set.of(129, 130, 143);

    @Override
    public Path writeInto(Path work) throws IOException, InterruptedException {
        Path archive = work.resolve("classes.jsa");
        run(
                work,
                List.of(
                        "-XX:ArchiveClassesAtExit=" + archive,
                        "-Duser.home=" + work,
                        "-Dtriad.log.dir=" + work,
                        "-Dlogback.configurationFile=io/triadmq/ops/logback-server.xml",
                        "-cp",
                        classPath,
                        ParentBoundMain.class.getName(),
                        TRAINING,
                        work.toString()));
        if (!Files.exists(archive)) {
            throw new IOException("this Java writes no class archive; it may lack its own in lib/server");
        }
        return archive;
    }

    private void run(Path work, List<String> arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                javaHome.resolve("bin/java").toString(),
                "-Xms64m",
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:+PerfDisableSharedMem",
                "-XX:ErrorFile=" + work.resolve("crash.log")));
        command.addAll(NodeCommand.platformOptions());
        command.addAll(arguments);
        Path output = work.resolve("output.txt");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().keySet().retainAll(INHERITED_VARIABLES);
        Process process = builder.start();
        try {
            if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException("the training run took more than " + TIMEOUT_SECONDS + " s");
            }
        } finally {
            process.destroyForcibly().waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }
        if (STOPPED.contains(process.exitValue())) {
            // Unlike an IOException, this does not keep the next start from trying again.
            throw new ClusterException("the training run was stopped");
        }
        if (process.exitValue() != 0) {
            String printed = new String(Files.readAllBytes(output), StandardCharsets.UTF_8).strip();
            throw new IOException("the training run ended with exit code " + process.exitValue() + ": "
                    + printed.substring(printed.lastIndexOf('\n') + 1));
        }
    }
}
