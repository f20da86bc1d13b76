package io.triadmq.bench.measure;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** CPU times in seconds, and memory, out of {@code /proc}. */
public final class Proc {
    /** USER_HZ: what the kernel's interface counts in, 100 on every Linux that Java runs on. */
    private static final double TICKS_PER_SECOND = 100;

    private static final Logger LOG = LoggerFactory.getLogger(Proc.class);

    private Proc() {}

    /** User and system time of some processes together, their ended threads included; a dead process counts as 0. */
    public static double cpuSeconds(Collection<Long> pids) {
        double seconds = 0;
        for (long pid : pids) {
            seconds += cpuSeconds(Path.of("/proc", Long.toString(pid), "stat"));
        }
        return seconds;
    }

    /** Time that all CPUs together were not idle since boot; what a hypervisor took away counts too. */
    public static double busySeconds() {
        String[] fields =
                read(Path.of("/proc/stat")).lines().findFirst().orElse("").split("\\s+", -1);
        double ticks = 0;
        // user nice system [idle iowait] irq softirq steal; guest time is part of user time.
        for (int field : new int[] {1, 2, 3, 6, 7, 8}) {
            ticks += Long.parseLong(fields[field]);
        }
        return ticks / TICKS_PER_SECOND;
    }

    /** CPU time of each JIT compiler thread of some processes, by thread id. */
    public static Map<Long, Double> compilerSeconds(Collection<Long> pids) {
        Map<Long, Double> seconds = new HashMap<>();
        for (long pid : pids) {
            threadTimes(pid).forEach((id, time) -> {
                if (time.isCompiler()) {
                    seconds.put(id, time.nanos() / 1e9);
                }
            });
        }
        return seconds;
    }

    /** @param name the first 15 characters of the thread's name */
    record ThreadTime(String name, long nanos) {
        boolean isCompiler() {
            return name.startsWith("C1 Compiler") || name.startsWith("C2 Compiler");
        }
    }

    /** CPU time of each thread of a process, by thread id. */
    static Map<Long, ThreadTime> threadTimes(long pid) {
        Map<Long, ThreadTime> times = new HashMap<>();
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc", Long.toString(pid), "task"))) {
            for (Path thread : threads) {
                String exact = read(thread.resolve("schedstat"));
                // A kernel without scheduler statistics counts only ticks.
                long nanos = exact.isEmpty()
                        ? (long) (cpuSeconds(thread.resolve("stat")) * 1e9)
                        : Long.parseLong(exact.substring(0, exact.indexOf(' ')));
                times.put(
                        Long.parseLong(thread.getFileName().toString()),
                        new ThreadTime(read(thread.resolve("comm")).strip(), nanos));
            }
        } catch (NoSuchFileException e) {
            LOG.debug("process {} is gone, and its threads with it", pid);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return times;
    }

    /** Resident memory of some processes together but for mapped files, which the kernel takes back when it wants to. */
    public static long anonymousBytes(Collection<Long> pids) {
        return pids.stream()
                .flatMap(pid ->
                        read(Path.of("/proc", Long.toString(pid), "status")).lines())
                .filter(line -> line.startsWith("RssAnon:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")) << 10)
                .sum();
    }

    private static double cpuSeconds(Path stat) {
        String text = read(stat);
        int nameEnd = text.lastIndexOf(')');
        if (nameEnd < 0) {
            return 0;
        }
        String[] fields = text.substring(nameEnd + 2).split(" ", -1);
        // Fields 14 and 15 of the file: the name is field 2, and the state after it is index 0 here.
        return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) / TICKS_PER_SECOND;
    }

    /** Empty when the process or thread ended meanwhile. */
    private static String read(Path file) {
        try {
            return Files.readString(file, StandardCharsets.UTF_8);
        } catch (IOException e) {
            // Reading the files of a thread that ends fails with ENOENT or ESRCH.
            return "";
        }
    }
}
