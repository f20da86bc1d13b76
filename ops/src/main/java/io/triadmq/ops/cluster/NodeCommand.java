package io.triadmq.ops.cluster;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Builds the JVM command line of a local cluster's node. Keep its options in sync with {@code bin/jvm.sh}. */
final class NodeCommand {
    private static final List<String> SEARCH_PATH =
            List.of(System.getenv().getOrDefault("PATH", "/usr/bin:/bin").split(":"));

    /** Set by {@code bin/jvm.sh} to a directory that is not mounted noexec, as a node's directory may be. */
    static final String NATIVE_DIRECTORY = "triad.native.dir";

    /** The system properties that say where native libraries are unpacked. Nodes inherit them from this process. */
    private static final List<String> NATIVE_PROPERTIES =
            List.of(NATIVE_DIRECTORY, "io.netty.native.workdir", "ZstdTempFolder");

    private NodeCommand() {}

    static List<String> of(NodePlan node, ClusterPlan plan, JvmSpec jvm, boolean leashed) {
        List<String> command = new ArrayList<>(ownSession());
        command.add(jvm.javaHome().resolve("bin/java").toString());
        int heapMiB = node.isBroker() ? jvm.brokerHeapMiB() : jvm.nameServerHeapMiB();
        command.addAll(heapAndCollector(heapMiB, jvm));
        command.add("-XX:MaxDirectMemorySize=" + Math.min(2048, Math.max(64, heapMiB)) + "m");
        command.add("-XX:+ExitOnOutOfMemoryError");
        command.add("-XX:+PerfDisableSharedMem");
        command.add("-XX:ReservedCodeCacheSize=96m");
        command.addAll(List.of("-XX:FreqInlineSize=100", "-XX:MaxInlineLevel=9", "-XX:InlineSmallCode=1000"));
        command.add("-Djdk.nio.maxCachedBufferSize=262144");
        command.add("-Dio.netty.leakDetection.level=disabled");
        command.addAll(platformOptions());
        command.addAll(ClassArchive.of(jvm).map(ClassArchive::options).orElse(List.of()));
        command.add("-Dtriad.node=" + node.name());
        command.add("-Dtriad.logs=" + node.directory());
        command.add("-Dtriad.log.dir=" + node.directory());
        command.add("-Dtriad.log.name=" + node.kind().logName());
        command.add("-Dlogback.configurationFile=io/triadmq/ops/logback-server.xml");
        command.addAll(jvm.arguments());
        command.add("-cp");
        command.add(jvm.classPath());
        if (leashed) {
            command.add(LeashedMain.class.getName());
        }
        command.add(node.kind().mainClass());
        command.add("-c");
        command.add(node.configFile().toString());
        if (node.isBroker()) {
            command.add("-n");
            command.add(plan.nameServerAddresses());
        }
        return command;
    }

    /** Leaves out what contradicts the user's options: a JVM refuses two collectors, and an initial heap above the maximum. */
    private static List<String> heapAndCollector(int heapMiB, JvmSpec jvm) {
        List<String> later = new ArrayList<>(jvm.arguments());
        later.addAll(optionsIn("_JAVA_OPTIONS"));
        boolean hasMax = has(later, "-Xmx.*|-XX:MaxHeapSize=.*");
        boolean hasInitial = has(later, "-Xms.*|-XX:InitialHeapSize=.*");
        List<String> options = new ArrayList<>();
        if (!hasMax) {
            options.add("-Xms" + heapMiB / 2 + "m");
        }
        if (!hasInitial) {
            options.add("-Xmx" + heapMiB + "m");
        }
        if (!has(userOptions(jvm), "-XX:[+]Use\\w+GC")) {
            options.addAll(
                    heapMiB < 1024 ? List.of("-XX:+UseSerialGC") : List.of("-XX:+UseG1GC", "-XX:MaxGCPauseMillis=50"));
        }
        return options;
    }

    /** The options that the user gives a node, directly or in Java's own variables. */
    static List<String> userOptions(JvmSpec jvm) {
        List<String> all = new ArrayList<>(jvm.arguments());
        all.addAll(optionsIn("_JAVA_OPTIONS"));
        all.addAll(optionsIn("JAVA_TOOL_OPTIONS"));
        all.addAll(optionsIn("JDK_JAVA_OPTIONS"));
        return all;
    }

    private static List<String> optionsIn(String variable) {
        return List.of(System.getenv().getOrDefault(variable, "").split("\\s+"));
    }

    private static boolean has(List<String> options, String pattern) {
        return options.stream().anyMatch(option -> option.matches(pattern));
    }

    /**
     * A session of its own keeps Ctrl-C and a closing terminal away from the node. The benchmarks turn it off, because Linux
     * may share the CPU out by session, and the other systems run in one.
     */
    private static List<String> ownSession() {
        if (Boolean.getBoolean("triad.bench.sharedSession")) {
            return List.of();
        }
        return Stream.of("setsid", "nohup")
                .filter(NodeCommand::isInstalled)
                .limit(1)
                .toList();
    }

    private static boolean isInstalled(String tool) {
        return SEARCH_PATH.stream()
                .anyMatch(directory -> Files.isExecutable(Path.of(directory).resolve(tool)));
    }

    /** The options of {@code java_options} in {@code bin/jvm.sh}. A class archive fits only the JVMs that have them. */
    static List<String> platformOptions() {
        List<String> options = new ArrayList<>(JvmSpec.ACCESS_OPTIONS);
        options.add("-XX:+UseCompactObjectHeaders");
        options.add("--add-opens=java.base/java.nio=ALL-UNNAMED");
        for (String name : NATIVE_PROPERTIES) {
            if (System.getProperty(name) != null) {
                options.add("-D" + name + "=" + System.getProperty(name));
            }
        }
        return options;
    }
}
