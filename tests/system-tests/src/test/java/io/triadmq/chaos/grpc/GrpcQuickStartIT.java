package io.triadmq.chaos.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.chaos.program.LineProcess;
import io.triadmq.chaos.program.OwnProgram;
import io.triadmq.ops.cli.Triad;
import io.triadmq.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the programs in {@code examples/grpc} and {@code examples/go} against {@code triad dev}, with the steps of {@code docs/develop/grpc.md}. */
final class GrpcQuickStartIT {
    /** On default settings an SDK waits 3 s for a call, which an overloaded machine does not always keep. */
    private static final int ATTEMPTS = 4;

    @TempDir
    static Path directory;

    private static LineProcess dev;
    private static int nameServerPort;
    private static int grpcPort;

    private record Run(int exitCode, String output) {
        List<String> after(String prefix) {
            return output.lines()
                    .filter(line -> line.startsWith(prefix))
                    .map(line -> line.substring(prefix.length()))
                    .toList();
        }

        boolean timedOut() {
            return exitCode != 0
                    && Stream.of(
                                    "DEADLINE_EXCEEDED",
                                    "DeadlineExceeded",
                                    "context deadline exceeded",
                                    "TimeoutException",
                                    "Timeout expired",
                                    "request timeout")
                            .anyMatch(output::contains);
        }
    }

    @BeforeAll
    static void startDev() throws Exception {
        List<String> output = new CopyOnWriteArrayList<>();
        nameServerPort = TestPorts.freePort();
        grpcPort = TestPorts.freePort();
        dev = LineProcess.start(
                OwnProgram.command(
                        Triad.class,
                        "dev",
                        "--dir=" + directory.resolve("dev"),
                        "--port=" + nameServerPort,
                        "--console-port=0",
                        "--grpc-port=" + grpcPort,
                        "--set=listenPort=0",
                        "--set=raftPort=" + TestPorts.freePort()),
                directory.resolve("dev-errors.txt"),
                output::add);
        Operator.await("triad dev", () -> {
            assertTrue(!output.contains(LineProcess.ENDED), output::toString);
            return output.stream().anyMatch(line -> line.contains("GRPC_ENDPOINTS="));
        });
        Run created = run(OwnProgram.command(
                Triad.class, "topic", "create", "ExampleParcels", "-n", "127.0.0.1:" + nameServerPort));
        assertEquals(0, created.exitCode(), created.output());
    }

    @AfterAll
    static void stopDev() throws InterruptedException {
        if (dev != null) {
            dev.kill();
        }
    }

    @ParameterizedTest
    @EnumSource
    @Execution(ExecutionMode.CONCURRENT)
    @Tag("release")
    void quickStart_receivesWhatItSent(Sdk sdk) throws Exception {
        sdk.assumeInstalled();
        List<String> command = sdk.quickStart(directory, "127.0.0.1:" + grpcPort);
        Run run = run(command);
        for (int attempt = 1; attempt < ATTEMPTS && run.timedOut(); attempt++) {
            run = run(command);
        }

        assertEquals(0, run.exitCode(), run.output());
        assertEquals(3, run.after("sent ").size(), run.output());
        assertTrue(run.after("received ").containsAll(run.after("sent ")), run.output());
    }

    private static Run run(List<String> command) throws IOException, InterruptedException {
        Path output = Files.createTempFile(directory, "output", ".txt");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().put("GRPC_ENDPOINTS", "127.0.0.1:" + grpcPort);
        builder.environment().put("NAMESRV_ADDR", "127.0.0.1:" + nameServerPort);
        Process process = builder.start();
        try {
            process.waitFor(SdkDriver.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } finally {
            process.destroyForcibly();
        }
        return new Run(process.waitFor(), Files.readString(output));
    }
}
