package io.triadmq.ops.cluster;

import io.triadmq.ops.text.Texts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Creates the class archive of this JVM's JDK and class path, for {@code bin/classes.sh}. */
final class ClassArchiveMain {
    private static final long CLEANUP_TIMEOUT_SECONDS = 5;

    private ClassArchiveMain() {}

    /** @param args the archive's path */
    public static void main(String[] args) {
        Thread main = Thread.currentThread();
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        // When this JVM or the script is stopped, the interrupt ends the child process and deletes its files.
        Runnable cancel = () -> {
            main.interrupt();
            ended.completeOnTimeout(false, CLEANUP_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .join();
        };
        Runtime.getRuntime().addShutdownHook(new Thread(cancel, "cancel"));
        ProcessHandle.current().parent().ifPresent(script -> {
            var unused = script.onExit().thenRun(cancel);
        });
        try {
            ClassArchiveCache.create(
                    Path.of(args[0]),
                    new ClassArchiveDump(
                            Path.of(System.getProperty("java.home")), System.getProperty("java.class.path")));
        } catch (IOException | ClusterException e) {
            // The script judges by the file, and prints this reason on request.
            System.out.println(Texts.reason(e));
        } catch (InterruptedException stopped) {
            Runtime.getRuntime().halt(128 + 15);
        } finally {
            ended.complete(true);
        }
    }
}
