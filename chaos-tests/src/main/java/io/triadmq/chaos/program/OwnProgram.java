package io.triadmq.chaos.program;

import io.triadmq.ops.cluster.JvmSpec;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the command line for a {@link LineProcess} that runs one of the harness's main classes in a small JVM, on this
 * JVM's class path.
 */
public final class OwnProgram {
    /** The system properties that clients need in a secure run. The password is valid only for that run's cluster. */
    private static final List<String> INHERITED =
            List.of("tls.enable", "tls.config.file", "triad.accessKey", "triad.secretKey");

    private OwnProgram() {}

    /** The JVM options that let a client process into a secure run's cluster; empty in other runs. */
    public static List<String> securityOptions() {
        return INHERITED.stream()
                .filter(name -> System.getProperty(name) != null)
                .map(name -> "-D" + name + "=" + System.getProperty(name))
                .toList();
    }

    public static List<String> command(Class<?> main, String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(JvmSpec.ACCESS_OPTIONS);
        command.addAll(securityOptions());
        command.addAll(List.of(
                "-Xmx128m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:+PerfDisableSharedMem",
                "-Dlogback.configurationFile=io/triadmq/ops/logback-cli.xml",
                "-Dtriad.log.level=WARN",
                "-cp",
                System.getProperty("java.class.path"),
                main.getName()));
        command.addAll(List.of(arguments));
        return command;
    }
}
