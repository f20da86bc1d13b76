package io.triadmq.ops.cluster;

import io.triadmq.broker.config.DevelopmentMode;
import io.triadmq.ops.text.Texts;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the class data sharing (CDS) archive for the nodes of a local cluster, as {@code bin/classes.sh} does for the scripts.
 * An archive holds parsed and verified classes, and fits one JDK and one class path. Nodes also start without it.
 *
 * @param file the archive, which may not exist yet
 * @param classPath the jars of the archive; the class path of a JVM that loads the archive must begin with them
 */
record ClassArchive(Path file, Path javaHome, String classPath) {
    private static final Logger LOG = LoggerFactory.getLogger(ClassArchive.class);

    private static final Duration READY_TIMEOUT = Duration.ofSeconds(60);

    /** The system property in which {@code bin/triad} names the installation's archive. */
    private static final String OF_INSTALLATION = "triad.classArchive";

    /** JVM options that control class sharing themselves, or that the archive does not fit. */
    private static final Pattern CONFLICTING_OPTION = Pattern.compile(
            "-Xshare|-XX:[+-]?(\\w*Shared(Archive|Spaces)|ArchiveClasses|AOT|UseZGC)|-Djava[.]system[.]class[.]loader");

    /**
     * Empty if the class path has an entry that is not a jar, which CDS cannot archive, if the user has no home directory, or
     * if a JVM option rules the archive out.
     */
    static Optional<ClassArchive> of(JvmSpec jvm) {
        if (NodeCommand.userOptions(jvm).stream().anyMatch(CONFLICTING_OPTION.asPredicate())) {
            return Optional.empty();
        }
        return ofInstallation(jvm).or(() -> inHomeDirectory(jvm));
    }

    /** The scripts' archive has the jars in {@code lib}, without those of the chaos harness that follow them. */
    private static Optional<ClassArchive> ofInstallation(JvmSpec jvm) {
        String file = System.getProperty(OF_INSTALLATION);
        boolean likeThisJvm = jvm.javaHome().equals(Path.of(System.getProperty("java.home")))
                && jvm.classPath().equals(System.getProperty("java.class.path"));
        if (file == null || !likeThisJvm) {
            return Optional.empty();
        }
        String[] jars = jvm.classPath().split(File.pathSeparator, -1);
        Path first = Path.of(jars[0]);
        String inLib = Stream.of(jars)
                .takeWhile(
                        jar -> Path.of(jar).resolveSibling(first.getFileName()).equals(first))
                .collect(Collectors.joining(File.pathSeparator));
        return Optional.of(new ClassArchive(Path.of(file), jvm.javaHome(), inLib));
    }

    private static Optional<ClassArchive> inHomeDirectory(JvmSpec jvm) {
        StringBuilder key = new StringBuilder();
        try {
            key.append(jvm.javaHome())
                    .append(Files.getLastModifiedTime(jvm.javaHome().resolve("release")));
            for (String entry : jvm.classPath().split(File.pathSeparator)) {
                Path jar = Path.of(entry);
                if (!Files.isRegularFile(jar)) {
                    return Optional.empty();
                }
                key.append(jar).append(Files.size(jar)).append(Files.getLastModifiedTime(jar));
            }
        } catch (IOException e) {
            return Optional.empty();
        }
        Path home = Path.of(System.getProperty("user.home"));
        if (!home.isAbsolute()) {
            return Optional.empty();
        }
        UUID name = UUID.nameUUIDFromBytes(key.toString().getBytes(StandardCharsets.UTF_8));
        Path file = home.resolve(".cache/triadmq/classes").resolve(name + ".jsa");
        return Optional.of(new ClassArchive(file, jvm.javaHome(), jvm.classPath()));
    }

    /** The JVM options that load the archive; empty if there is no archive, or if another user could replace it. */
    List<String> options() {
        try {
            Path real = file.toRealPath();
            if (!ClassArchiveCache.isComplete(real) || !ClassArchiveCache.isProtected(real)) {
                return List.of();
            }
            return List.of("-XX:SharedArchiveFile=" + real, "-XX:+VerifySharedSpaces", "-Xlog:cds*=off,aot*=off");
        } catch (IOException missing) {
            return List.of();
        }
    }

    /** Creates the archive unless it exists. Takes several seconds. */
    void prepare(JvmSpec jvm) throws InterruptedException {
        try {
            boolean sharedWithScripts = file.toString().equals(System.getProperty(OF_INSTALLATION));
            ClassArchiveCache.create(
                    file,
                    sharedWithScripts ? new ClassArchiveDump(javaHome, classPath) : work -> dumpBroker(jvm, work));
        } catch (IOException | ClusterException e) {
            LOG.info("cannot create the class archive, so nodes start about 1 s slower: {}", Texts.reason(e));
        }
    }

    /** Archives only a broker's classes. This also works on the class path of an older release, which has no training run. */
    private static Path dumpBroker(JvmSpec jvm, Path work) throws InterruptedException {
        Path archive = work.resolve("classes.jsa");
        ClusterSpec alone = ClusterSpec.in(work.resolve("cluster"))
                .nodesPerGroup(1)
                .brokerProperty(DevelopmentMode.KEY, "true")
                .jvm(jvm.withArguments(List.of("-XX:ArchiveClassesAtExit=" + archive)))
                .build();
        try (LocalCluster cluster = LocalCluster.start(alone)) {
            cluster.awaitReady(READY_TIMEOUT);
            for (String group : cluster.groups()) {
                for (NodePlan broker : cluster.brokersOf(group)) {
                    cluster.stopNode(broker.name());
                }
            }
        }
        return archive;
    }
}
