package io.triadmq.testing;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Runs a main class of the test's class path in a JVM that denies the memory access of {@code sun.misc.Unsafe}.
 *
 * <p>JDK 23 and later have an option for that. An older JDK gets a patched {@code Unsafe}, whose methods for memory access throw the
 * same {@link UnsupportedOperationException}.
 */
public final class JvmWithoutUnsafe {
    private static final int FIRST_JDK_WITH_OPTION = 23;
    private static final int TIMEOUT_SECONDS = 120;

    /** Exactly the methods that JDK 25 denies. It still allows {@code arrayIndexScale} and {@code addressSize}. */
    private static final Pattern MEMORY_ACCESS = Pattern.compile(
            "(get(?!Unsafe|LoadAverage)|put|compareAndSwap|staticField).*|.*Memory|(arrayBase|objectField)Offset|invokeCleaner");

    public record Result(int exitCode, String out, String err) {}

    private JvmWithoutUnsafe() {}

    /** @param scratch takes the patch and the output */
    public static Result run(Path scratch, Class<?> main, String... arguments)
            throws IOException, InterruptedException {
        return run(scratch, denyingOptions(scratch), main, arguments);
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

    private static List<String> denyingOptions(Path scratch) throws IOException {
        if (Runtime.version().feature() >= FIRST_JDK_WITH_OPTION) {
            return List.of("--sun-misc-unsafe-memory-access=deny");
        }
        Path patch = scratch.resolve("patch");
        Files.write(Files.createDirectories(patch.resolve("sun/misc")).resolve("Unsafe.class"), denyingUnsafe());
        // The option also sets this property, which Netty reads.
        return List.of("--patch-module=jdk.unsupported=" + patch, "-Dsun.misc.unsafe.memory.access=deny");
    }

    private static byte[] denyingUnsafe() throws IOException {
        ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        ClassVisitor denier = new ClassVisitor(Opcodes.ASM9, writer) {
            @Override
            public @Nullable MethodVisitor visitMethod(
                    int access, String name, String descriptor, String signature, String[] exceptions) {
                MethodVisitor method = super.visitMethod(access, name, descriptor, signature, exceptions);
                if (!MEMORY_ACCESS.matcher(name).matches()) {
                    return method;
                }
                writeDenial(method, name);
                return null; // Drops the original body.
            }
        };
        try (InputStream original = ClassLoader.getSystemResourceAsStream("sun/misc/Unsafe.class")) {
            new ClassReader(original).accept(denier, 0);
        }
        return writer.toByteArray();
    }

    private static void writeDenial(MethodVisitor method, String name) {
        String exception = "java/lang/UnsupportedOperationException";
        method.visitCode();
        method.visitTypeInsn(Opcodes.NEW, exception);
        method.visitInsn(Opcodes.DUP);
        method.visitLdcInsn(name);
        method.visitMethodInsn(Opcodes.INVOKESPECIAL, exception, "<init>", "(Ljava/lang/String;)V", false);
        method.visitInsn(Opcodes.ATHROW);
        method.visitMaxs(0, 0);
        method.visitEnd();
    }
}
