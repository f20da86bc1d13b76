package io.triadmq.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs a main class of the test's class path in a JVM that denies the memory access of {@code sun.misc.Unsafe}. */
public final class JvmWithoutUnsafe {
    private static final int TIMEOUT_SECONDS = 120;

    public record Result(int exitCode, String out, String err) {}

    private JvmWithoutUnsafe() {}

    /** @param scratch takes the output */
    public static Result run(Path scratch, Class<?> main, String... arguments)
            throws IOException, InterruptedException {
        return run(scratch, List.of("--sun-misc-unsafe-memory-access=deny"), main, arguments);
    }

    /** As {@link #run}, in a JVM that lacks the class, as an image does that jlink has built without {@code jdk.unsupported}. */
    public static Result runWithoutModule(Path scratch, Class<?> main, String... arguments)
            throws IOException, InterruptedException {
        return run(scratch, List.of("--limit-modules=java.se"), main, arguments);
    }

    private static Result run(Path scratch, List<String> options, Class<?> main, String... arguments)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.add("--enable-native-access=ALL-UNNAMED");
        command.addAll(options);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
        command.addAll(List.of(arguments));
        Path out = scratch.resolve("out.txt");
        Path err = scratch.resolve("err.txt");
        Process process = new ProcessBuilder(command)
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        try {
            if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new AssertionError(main.getName() + " still runs after " + TIMEOUT_SECONDS + " s:\n"
                        + Files.readString(out) + Files.readString(err));
            }
            return new Result(process.exitValue(), Files.readString(out), Files.readString(err));
        } finally {
            process.destroyForcibly();
        }
    }
}
