package io.triadmq.ops.doctor;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The heap that a broker is started with, beside the memory that there is. */
public final class Heap {
    private static final String CHECK = "memory";
    private static final long MIB = 1 << 20;

    /** With less a broker starts, and has no room for the files that it reads. */
    private static final long LEAST_MEMORY = 512 * MIB;

    private static final Pattern MAX = Pattern.compile("-Xmx(\\S+)");
    private static final Pattern SIZE = Pattern.compile("(\\d{1,15})([kmg]?)b?");

    private Heap() {}

    /**
     * @param memory bytes that this process may use, a container's limit counts
     * @param environment of whoever will start the broker
     */
    static Finding look(long memory, Map<String, String> environment) {
        String given = given(environment);
        String found = memory / MIB + " MiB";
        if (given.isEmpty()) {
            return memory + MIB < LEAST_MEMORY
                    ? Finding.warn(CHECK, found, "a broker needs " + LEAST_MEMORY / MIB + " MiB")
                    : Finding.ok(CHECK, found + ", from which the heap is sized");
        }
        long heap = bytes(given);
        found += ", heap " + given;
        if (heap < 0) {
            return Finding.fail(CHECK, found, "'" + given + "' is not a size; use a value such as 2g");
        }
        if (heap >= memory) {
            return Finding.fail(
                    CHECK, found, "the heap is larger than the memory; leave out -Xmx and MAX_POSSIBLE_HEAP");
        }
        return heap > memory / 2
                ? Finding.warn(CHECK, found, "the page cache needs the remaining memory; give the heap at most half")
                : Finding.ok(CHECK, found);
    }

    /** The heap in bytes that {@code bin/mqbroker} gives a broker on this machine, in this environment. */
    public static long ofBroker(Map<String, String> environment) {
        long given = bytes(given(environment));
        long memory =
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
        String sharing = environment.getOrDefault("TRIAD_BROKERS_ON_HOST", "");
        int brokers = sharing.matches("[1-9][0-9]?") ? Integer.parseInt(sharing) : 1;
        return given > 0 ? given : Math.max(128, Math.min(4096, memory / MIB / 4 / brokers)) * MIB;
    }

    /** Empty when the environment names no heap. */
    private static String given(Map<String, String> environment) {
        // In the order in which the start script adds them; the JVM takes the last one.
        String options = String.join(
                " ",
                Stream.of("JAVA_OPT", "JAVA_OPTS", "JAVA_OPT_EXT")
                        .map(name -> environment.getOrDefault(name, ""))
                        .toList());
        String given = environment.getOrDefault("MAX_POSSIBLE_HEAP", "");
        Matcher option = MAX.matcher(options);
        while (option.find()) {
            given = option.group(1);
        }
        return given;
    }

    /** Negative when it is no size. */
    private static long bytes(String text) {
        Matcher size = SIZE.matcher(text.toLowerCase(Locale.ROOT));
        if (!size.matches()) {
            return -1;
        }
        int shift =
                switch (size.group(2)) {
                    case "k" -> 10;
                    case "m" -> 20;
                    case "g" -> 30;
                    default -> 0;
                };
        return Math.multiplyExact(Long.parseLong(size.group(1)), 1L << shift);
    }
}
