package io.triadmq.chaos.upgrade;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.triadmq.ops.cluster.DirectoryTree;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A released version. Builds its commit from git history, once. */
public enum Release {
    V0_8_0("a0e2b0905", 8);

    public static final Release LAST = V0_8_0;

    /** Names the directory that keeps the builds, so that checkouts can share them. The default is this module's {@code target}. */
    private static final String PROPERTY = "triad.releases";

    private static final long BUILD_MINUTES = 15;

    final String commit;
    final int featureLevel;

    Release(String commit, int featureLevel) {
        this.commit = commit;
        this.featureLevel = featureLevel;
    }

    public String classPath() throws IOException, InterruptedException {
        return lib() + File.separator + "*";
    }

    public Path lib() throws IOException, InterruptedException {
        Path lib = checkout().resolve("ops/target/dist/lib");
        assertTrue(Files.isDirectory(lib), "no build of " + commit + " in " + lib);
        return lib;
    }

    /** Skips the calling test when git history does not have the commit. */
    public Path checkout() throws IOException, InterruptedException {
        Path module =
                Path.of(System.getProperty("basedir", ".")).toAbsolutePath().normalize();
        Path builds = Files.createDirectories(module.resolve(System.getProperty(PROPERTY, "target")));
        // Tests in other JVMs need the same build.
        try (FileChannel file = FileChannel.open(builds.resolve("released-" + commit + ".lock"), CREATE, WRITE);
                FileLock unused = file.lock()) {
            return build(module, builds);
        }
    }

    private Path build(Path module, Path builds) throws IOException, InterruptedException {
        Path checkout = builds.resolve("released-" + commit);
        Path complete = checkout.resolve("build-complete");
        if (Files.exists(complete)) {
            return checkout;
        }
        Path log = builds.resolve("released-" + commit + ".log");
        Files.deleteIfExists(log);
        Path root = module.resolve("../..").normalize();
        requireHistory(root, log);
        DirectoryTree.delete(checkout);
        Files.createDirectories(checkout);
        Path archive = checkout.resolve("sources.tar");
        require(root, log, List.of("git", "archive", "-o", archive.toString(), commit));
        require(checkout, log, List.of("tar", "-xf", archive.toString()));
        Files.delete(archive);
        String modules = "ops,testkit,client/spring-boot-starter";
        List<String> maven = new ArrayList<>(List.of(
                "sh", "mvnw", "-B", "-ntp", "-q", "-Dquick", "-Dmaven.test.skip", "-pl", modules, "-am", "package"));
        String repository = System.getProperty("maven.repo.local");
        if (repository != null) {
            maven.add("-Dmaven.repo.local=" + repository);
        }
        require(checkout, log, maven);
        Files.createFile(complete);
        return checkout;
    }

    private void requireHistory(Path root, Path log) throws InterruptedException {
        String missing = null;
        try {
            if (run(root, log, List.of("git", "cat-file", "-e", commit + "^{commit}")) != 0) {
                missing = "this checkout's git history does not have commit " + commit
                        + " (in a shallow clone, run git fetch --unshallow)";
            }
        } catch (IOException e) {
            missing = "git cannot be run: " + e.getMessage();
        }
        if (missing != null) {
            String reason = missing + "; -D" + PROPERTY + "=DIR names a directory with earlier builds";
            System.out.println(reason);
            assumeTrue(false, reason);
        }
    }

    private static void require(Path directory, Path log, List<String> command)
            throws IOException, InterruptedException {
        assertEquals(0, run(directory, log, command), String.join(" ", command) + " failed; see " + log);
    }

    private static int run(Path directory, Path log, List<String> command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(Redirect.appendTo(log.toFile()))
                .start();
        try {
            assertTrue(process.waitFor(BUILD_MINUTES, TimeUnit.MINUTES), command + " did not end; see " + log);
            return process.exitValue();
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
