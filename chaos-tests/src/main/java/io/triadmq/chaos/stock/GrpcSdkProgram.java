package io.triadmq.chaos.stock;

import io.triadmq.chaos.program.OwnProgram;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Commands that run an application of RocketMQ's gRPC SDK for Java. The SDK cannot share a class path with a broker.
 *
 * <p>The SDK runs on its default settings. It sends FIFO messages in the workload {@code log}, and normal ones in
 * {@code queue} and {@code pop}. In {@code queue}, two of its PushConsumers consume them. The SDK stays with a silent
 * node, even with a follower. So {@code progress-in-minority-faults} judges only faults that end a process or move the
 * leadership, and {@code follower-slows-nobody} is not checked.
 */
public final class GrpcSdkProgram {
    public static final String VERSION = "5.2.2";

    private static final String MODULE = "grpc-java-" + VERSION;

    private GrpcSdkProgram() {}

    /** Why the SDK cannot run here; empty when it can. */
    public static Optional<String> whyNot() {
        return StockProcess.home(MODULE).isPresent()
                ? Optional.empty()
                : Optional.of(
                        "the gRPC SDK is not built; in a checkout, build chaos-tests/clients/" + MODULE + " first");
    }

    /**
     * @param directory takes the SDK's log files
     * @param main a class of the SDK's module, or a source file
     */
    public static List<String> command(Path directory, String main, String... arguments) {
        Path home = StockProcess.home(MODULE)
                .orElseThrow(() -> new IllegalStateException(whyNot().orElse("no gRPC SDK")))
                .toAbsolutePath();
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Duser.home=" + directory,
                "-cp",
                home.resolve("classes") + ":" + home.resolve("lib") + "/*",
                main));
        command.addAll(1, OwnProgram.securityOptions());
        command.addAll(List.of(arguments));
        return command;
    }
}
