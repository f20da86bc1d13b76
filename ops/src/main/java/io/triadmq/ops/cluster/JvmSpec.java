package io.triadmq.ops.cluster;

import java.io.File;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The JDK, class path, heap sizes and JVM options of a local cluster's nodes.
 *
 * @param javaHome JDK of the nodes
 * @param classPath class path of the nodes
 * @param brokerHeapMiB heap of each broker in MiB, at least 64
 * @param nameServerHeapMiB heap of each NameServer in MiB, at least 32
 * @param arguments additional JVM options for every node, which override the defaults
 */
public record JvmSpec(
        Path javaHome, String classPath, int brokerHeapMiB, int nameServerHeapMiB, List<String> arguments) {
    /** Without these options, the JVM warns when a server or a tool loads a native library or uses {@code sun.misc.Unsafe}. */
    public static final List<String> ACCESS_OPTIONS =
            List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow");

    /** Enough for demonstrations and tests; a broker in production gets a quarter of its machine. */
    private static final int DEFAULT_BROKER_HEAP_MIB = 256;

    private static final int DEFAULT_NAME_SERVER_HEAP_MIB = 64;

    /**
     * The variable of {@code bin/jvm.sh} for extra options. Its other variables are ignored here, because they often
     * set a heap size.
     */
    private static final String OPTIONS_VARIABLE = "JAVA_OPT_EXT";

    public JvmSpec {
        if (brokerHeapMiB < 64 || nameServerHeapMiB < 32) {
            throw new IllegalArgumentException(
                    "the heap must be at least 64 MiB for a broker and 32 MiB for a NameServer; got " + brokerHeapMiB
                            + " and " + nameServerHeapMiB);
        }
        arguments = List.copyOf(arguments);
    }

    /** The Java and the class path of this process, and the options in {@code JAVA_OPT_EXT}. */
    public static JvmSpec likeThisOne() {
        return new JvmSpec(
                Path.of(System.getProperty("java.home")),
                ownClassPath(),
                DEFAULT_BROKER_HEAP_MIB,
                DEFAULT_NAME_SERVER_HEAP_MIB,
                Stream.ofNullable(System.getenv(OPTIONS_VARIABLE))
                        .flatMap(options -> Stream.of(options.strip().split("\\s+")))
                        .filter(option -> !option.isEmpty())
                        .toList());
    }

    /**
     * When this class comes from a jar, nodes get only the jars of the path. Directories belong to the calling program,
     * and a directory or a missing entry would keep the nodes from using a {@link ClassArchive}.
     */
    private static String ownClassPath() {
        String path = System.getProperty("java.class.path");
        boolean inJar = Files.isRegularFile(Path.of(URI.create(JvmSpec.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toString())));
        return inJar
                ? Stream.of(path.split(File.pathSeparator))
                        .filter(entry -> Files.isRegularFile(Path.of(entry)))
                        .collect(Collectors.joining(File.pathSeparator))
                : path;
    }

    public JvmSpec withJavaHome(Path value) {
        return new JvmSpec(value, classPath, brokerHeapMiB, nameServerHeapMiB, arguments);
    }

    public JvmSpec withClassPath(String value) {
        return new JvmSpec(javaHome, value, brokerHeapMiB, nameServerHeapMiB, arguments);
    }

    public JvmSpec withBrokerHeapMiB(int value) {
        return new JvmSpec(javaHome, classPath, value, nameServerHeapMiB, arguments);
    }

    public JvmSpec withArguments(List<String> value) {
        return new JvmSpec(javaHome, classPath, brokerHeapMiB, nameServerHeapMiB, value);
    }
}
